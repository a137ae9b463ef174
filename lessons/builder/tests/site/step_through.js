(async () => {
  // A browser test evaluates this in the page of an example, or of a puzzle's walkthrough.
  const [labels, ids, faults] = [new Set(), new Set(), new Set()];
  const next = () => document.querySelector("[data-key=walkthrough-next]");

  // Whether an ancestor hides a part of this box, or it leaves its section.
  function isCut(box, element) {
    for (let outer = element; outer !== document.body; outer = outer.parentElement) {
      const { left, right, top, bottom } = outer.getBoundingClientRect();
      const isBoundary = outer.matches("section") || getComputedStyle(outer).overflow !== "visible";
      if (isBoundary && (box.left < left - 1 || box.right > right + 1 || box.top < top - 1 || box.bottom > bottom + 1)) return true;
    }
    return false;
  }

  function inspect(section, step) {
    const texts = document.createTreeWalker(section, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const { data, parentElement } = texts.currentNode;
      const range = document.createRange();
      range.selectNode(texts.currentNode);
      const box = range.getBoundingClientRect();
      const isDebugText = /…|\w \{ \w+:|Some\(|\d+ items?\b|: (true|false)\b|undefined|NaN/.test(data);
      if (box.width > 0 && (isDebugText || isCut(box, parentElement))) faults.add(`step ${step}: ${data}`);
    }
  }

  const all = (selector) => [...document.querySelectorAll(selector)];
  const hues = new Map();

  function checkColours(step) {
    for (const { dataset, style } of all(".flight, .pill")) {
      const hue = style.getPropertyValue("--hue");
      if (!hues.has(dataset.kind)) hues.set(dataset.kind, hue);
      if (hues.get(dataset.kind) !== hue) faults.add(`step ${step}: ${dataset.kind} changes its colour`);
    }
    if (new Set(hues.values()).size < hues.size) faults.add("two kinds of messages have the same colour");
  }

  // Points of the window along each arrow of the diagram, and in the middle of each arrow of the ring.
  function arrowPoints() {
    const along = (line) => {
      const { a, d, e, f } = line.getScreenCTM();
      const [x1, y1, x2, y2] = ["x1", "y1", "x2", "y2"].map((name) => Number(line.getAttribute(name)));
      return Array.from({ length: 51 }, (_, index) => ({ x: e + a * (x1 + ((x2 - x1) * index) / 50), y: f + d * (y1 + ((y2 - y1) * index) / 50) }));
    };
    const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
    return [...all(".flight line").flatMap(along), ...all(".pill").map((pill) => middle(pill.getBoundingClientRect()))];
  }

  function checkLabels(step) {
    const points = arrowPoints();
    for (const label of all(".label")) {
      const { left, right, top, bottom } = label.getBoundingClientRect();
      if (points.some(({ x, y }) => x > left && x < right && y > top && y < bottom)) faults.add(`step ${step}: ${label.textContent} covers an arrow`);
    }
    for (const label of all(".pill:not(.spoken, .held) .label")) faults.add(`step ${step}: the sentence does not name ${label.textContent}`);
    if (all("#diagram .label").length > 4) faults.add(`step ${step}: the diagram has more than four labels`);
  }

  // The ids of nodes in all texts, also in folded ones and in tooltips. Only the state as Rust prints it is left out.
  function collectIds() {
    for (const element of all("#guide *, main *").filter((element) => !element.closest("#held, .command"))) {
      const own = [...element.childNodes].filter(({ nodeType }) => nodeType === Node.TEXT_NODE).map(({ data }) => data);
      const texts = [...own, element.getAttribute("title"), element.getAttribute("aria-label")];
      for (const id of texts.join(" ").match(/\bn\d+\b/g) ?? []) ids.add(id);
    }
  }

  for (let steps = 1; ; steps++) {
    document.querySelectorAll("#guide, #stage, #history").forEach((section) => inspect(section, steps));
    document.querySelectorAll(".picture-label").forEach((label) => labels.add(label.textContent));
    collectIds();
    checkColours(steps);
    checkLabels(steps);
    if (next().ariaDisabled) {
      sessionStorage.clear();
      return { steps, labels: [...labels], ids: [...ids], faults: [...faults] };
    }
    next().click();
    while (document.body.ariaBusy === "true") await new Promise((resolve) => setTimeout(resolve, 2));
  }
})()
