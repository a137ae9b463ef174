[...document.querySelectorAll("figure.nodes[data-example]")].flatMap((figure) => {
  // A browser test evaluates this in a page of the book. It returns what is wrong with the picture of each example.
  const name = `${figure.dataset.nodes}/${figure.dataset.example}`;
  if (!figure.example) return [`${name} has no picture`];

  // Each step's slice has all of the picture, and shows only its own rows.
  const labels = [...figure.querySelectorAll("svg text:not(.time)")].map((text) => ({ words: text.textContent,
    box: text.getBoundingClientRect(), slice: text.ownerSVGElement.getBoundingClientRect() })
  ).filter(({ box, slice }) => box.top + box.height / 2 >= slice.top && box.top + box.height / 2 < slice.bottom);
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1
    && Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 8;

  const faults = labels.flatMap(({ words, box, slice }, index) => [
    (box.left < slice.left - 1 || box.right > slice.right + 1) && `"${words}" is cut off`,
    /\w \{ \w+:|Some\(|undefined|NaN/.test(words) && `"${words}" is no English`,
    ...labels.slice(index + 1).map((other) => overlap(box, other.box) && `"${words}" overlaps "${other.words}"`),
  ]);

  const all = (css, within = figure) => [...within.querySelectorAll(css)];
  const boxOf = (element) => element.getBoundingClientRect();
  const lines = all("thead .actor rect").map(boxOf).map(({ left, right }) => (left + right) / 2);
  for (const host of all(".inset")) {
    const root = host.shadowRoot;
    if (!root?.querySelector("#drawing > :not(.legend), .picture-parts")) faults.push("an inset is empty");
    if (!root || !host.closest("tbody")) continue;
    const parts = all(".card, .member", root);
    for (const part of parts.length > 0 ? parts : [host]) {
      const { left, right } = boxOf(part);
      const covered = lines.filter((x) => left < x && x < right).length;
      if (covered !== 1) faults.push(`an inset lies on ${covered} lines`);
      if (part.scrollWidth > part.clientWidth + 1) faults.push(`"${part.textContent}" is wider than its card`);
    }
  }

  // The ends of arrows, and the marks that they lead to, in the coordinates that all slices share.
  const endsOf = (path) => [0, path.getTotalLength()].map((length) => path.getPointAtLength(length));
  const isNear = (point, { x, y, width, height }, reach) =>
    point.x > x - reach && point.x < x + width + reach && point.y > y - reach && point.y < y + height + reach;
  for (const path of all(".message.broken")) {
    const isLost = all(".cross").some((cross) => isNear(endsOf(path)[1], cross.getBBox(), 6));
    if (!isLost) faults.push("a message that is not lost is dashed");
  }
  for (const label of all("text.event").filter(({ textContent }) => /^receives\b/.test(textContent))) {
    const words = label.getBBox();
    const isItsEvent = (box) => isNear({ x: words.x + words.width / 2, y: box.y + box.height / 2 }, words, 1);
    const events = all(".pill:not(.actor) rect, circle").map((shape) => shape.getBBox()).filter(isItsEvent);
    const isTouched = all(".message").some((path) => events.some((box) => isNear(endsOf(path)[1], box, 9)));
    if (!isTouched) faults.push(`no arrow ends at "${label.textContent}"`);
  }
  return faults.filter(Boolean).map((fault) => `${name}: ${fault}`);
});
