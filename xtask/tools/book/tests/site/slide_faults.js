// The faults of the lecture on this page, at every step of every slide: what does not fit, and what is too small to
// read from the back of a hall. Sizes are in pixels of a slide, which is 720 high.
(async () => {
  const MIN_TEXT_PX = 22;
  const MIN_LABEL_PX = 16;
  const MIN_STATE_PX = 18;
  const { presentation } = document.querySelector(".deck");
  const faults = new Set();
  const overflows = (box) => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1;

  // The smallest visible type in an element. `scaleOf` says by how much an element is magnified.
  function smallestType(within, scaleOf) {
    const hasText = (element) =>
      [...element.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
    const isRead = (element) => !element.closest("small, sub, sup, .time, .tag, .strip > p, title, desc, style");
    const isVisible = (element) => element.checkVisibility({ visibilityProperty: true });
    const elements = [...within.querySelectorAll("*")].filter((it) => hasText(it) && isRead(it) && isVisible(it));
    return Math.min(...elements.map((it) => parseFloat(getComputedStyle(it).fontSize) * scaleOf(it)));
  }

  async function smallestLabel(picture) {
    if (!picture.src.endsWith(".svg")) return Infinity;
    const host = document.body.appendChild(document.createElement("div"));
    const inside = host.attachShadow({ mode: "open" });
    inside.innerHTML = await (await fetch(picture.src)).text();
    const { width, height } = inside.querySelector("svg").viewBox.baseVal;
    const size = smallestType(inside, () => Math.min(picture.clientWidth / width, picture.clientHeight / height));
    host.remove();
    return size;
  }

  // The cards with the nodes' first states: each is on its line, large enough, whole, and clear of the others.
  function checkBeginning(figure, fault, atLeast) {
    const { beginning, timeline } = figure.example;
    const hasNodes = timeline.nodes.some((lane) => lane !== null);
    if (!beginning) return hasNodes && fault("its nodes begin without a state");
    const { shadowRoot } = figure.querySelector(".beginning");
    atLeast(smallestType(shadowRoot, (it) => it.currentCSSZoom), MIN_STATE_PX, "first states");
    const view = figure.querySelector(".steps > div").getBoundingClientRect();
    const names = [...figure.querySelectorAll("thead .actor rect")].map((name) => name.getBoundingClientRect());
    const lines = names.map(({ x, width }) => x + width / 2);
    let taken = view.left;
    for (const card of shadowRoot.querySelectorAll(".card")) {
      const { left, right, bottom } = card.getBoundingClientRect();
      const covered = lines.flatMap((x, column) => (left < x && x < right ? column : []));
      const of = `the first state of ${card.ariaLabel}`;
      if (!card.checkVisibility({ visibilityProperty: true })) fault(`${of} is hidden`);
      if (covered.join() !== card.dataset.first) fault(`${of} is not on its own line alone`);
      if (left < taken || right > view.right || bottom > view.bottom || overflows(card)) fault(`${of} does not fit`);
      if (hasBrokenWord(card)) fault(`${of} has a broken word`);
      taken = right;
    }
  }

  function hasBrokenWord(element) {
    const texts = [...element.querySelectorAll("*")].flatMap(({ childNodes }) => [...childNodes]);
    return texts.filter(({ nodeType }) => nodeType === Node.TEXT_NODE).some((text) =>
      [...text.data.matchAll(/\w+/g)].some(({ index, 0: word }) => {
        const range = new Range();
        range.setStart(text, index);
        range.setEnd(text, index + word.length);
        return range.getClientRects().length > 1;
      })
    );
  }

  for (const [index, { element, steps }] of presentation.slides.entries()) {
    const title = element.querySelector("h1, h2");
    const fault = (words) => faults.add(`slide ${index + 1} (${title.textContent}): ${words}`);
    const atLeast = (size, least, what) => size < least - 0.5 && fault(`${what} of ${Math.round(size)} px`);
    const figure = element.querySelector(".is-example figure, .is-puzzle figure, .is-sliders [data-turn]");
    if (title.offsetHeight > (index === 0 ? 200 : 120)) fault("its title has more than two lines");
    if (element.matches(".is-example") && !figure.example) fault("its example has no picture");
    // A step of a puzzle would have its nodes compiled.
    for (let step = 0; step <= (element.matches(".is-puzzle") ? 0 : steps); step++) {
      presentation.goTo(index, step);
      const text = element.querySelector(figure ? ".side" : ".body");
      if (text && overflows(text)) fault("its text does not fit");
      if (text) atLeast(smallestType(text, (it) => (it.closest("pre, code") ? 1.2 : 1)), MIN_TEXT_PX, "text");
      if (!figure?.example) continue;
      if (step === 0) checkBeginning(figure, fault, atLeast);
      atLeast(smallestType(figure, (it) => it.currentCSSZoom), MIN_LABEL_PX, "labels");
      for (const { shadowRoot } of figure.querySelectorAll("[aria-current] .inset")) {
        if (shadowRoot) atLeast(smallestType(shadowRoot, (it) => it.currentCSSZoom), MIN_STATE_PX, "states");
      }
      const row = figure.querySelector("tr[aria-current]")?.getBoundingClientRect();
      const top = figure.querySelector("thead").getBoundingClientRect().bottom;
      const bottom = figure.querySelector(".panel[aria-current]")?.getBoundingClientRect().top
        ?? element.getBoundingClientRect().bottom;
      if (row && (row.top < top - 2 || row.bottom > bottom + 2)) fault(`step ${step} is not wholly in view`);
    }
    for (const picture of element.querySelectorAll("img:not(.img-wrapper *)")) {
      if (picture.naturalWidth === 0) fault("a picture is missing");
      else atLeast(await smallestLabel(picture), MIN_LABEL_PX, "a picture with labels");
    }
  }
  return [...faults];
})();
