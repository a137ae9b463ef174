// A browser test evaluates this in a lecture. It lays out slides that an instructor might write, and returns what is
// lost, cut off or covered in them.
(async () => {
  const times = (count, piece) => Array.from({ length: count }, (_, index) => piece(index + 1)).join("");
  const points = (count) => times(count, (nth) => `<li>Point ${nth}</li>`);
  const picture = "<img src='../ch05/abd.svg'>";
  const bodies = { list: `<p>Before</p><ol>${points(30)}</ol><blockquote><p>Answer</p></blockquote>`,
    nested: `<ul><li>Outer<ul>${points(20)}</ul></li></ul>`,
    table: `<table><thead><tr><th>Head</th></tr></thead>${times(30, (nth) => `<tr><td>Row ${nth}</td></tr>`)}</table>`,
    code: `<pre><code>${times(50, (nth) => `    line(${nth});\n`)}</code></pre>`,
    wide: `<pre><code>fn wide(${times(20, (nth) => `argument_${nth}: u64, `)})</code></pre>`,
    paragraph: `<p>${times(500, (nth) => `word${nth} `)}</p>`,
    pictures: `<p>Above\n${picture}\n${picture}\nOur three racks</p>`,
    point: `<ul><li>First ${picture}</li>${points(3)}</ul>` };

  const all = (selector, within) => [...within.querySelectorAll(selector)];
  const letters = (element) => element.textContent.replace(/\s|Head/g, "");
  const overlap = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1
    && Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1;

  function coversSomething(body) {
    const walker = document.createTreeWalker(body, NodeFilter.SHOW_TEXT);
    const boxes = all("img", body).map((one) => one.getBoundingClientRect());
    const pictures = [...boxes];
    while (walker.nextNode()) {
      const range = new Range();
      range.selectNode(walker.currentNode);
      boxes.push(...range.getClientRects());
    }
    return pictures.some((one) => boxes.some((other) => one !== other && overlap(one, other)));
  }

  async function faultsOf(name, html) {
    const host = document.querySelector(".deck").appendChild(document.createElement("div"));
    host.innerHTML = `<section class="slide is-text"><h2>${name}</h2><div class="body">${html}</div></section>`;
    await Promise.all(all("img", host).map((one) => one.decode()));
    const typed = letters(host.querySelector(".body"));
    await SlideKinds.slidesOf(host, true);
    const shown = all(".body", host);
    const isMisnumbered = (list) => list.firstElementChild.textContent !== `Point ${list.start}`;
    return [
      shown.map(letters).join("") !== typed && "text is lost",
      shown.some((it) => it.scrollHeight > it.clientHeight + 1 || it.scrollWidth > it.clientWidth + 1) && "is cut off",
      shown.length > 5 && `takes ${shown.length} slides`,
      shown.some(coversSomething) && "a picture covers something",
      all("ol", host).some(isMisnumbered) && "the numbers start again",
      all("table", host).some(({ tHead }) => !tHead) && "a table has no head",
    ].filter(Boolean).map((fault) => `${name}: ${fault}`);
  }

  const faults = await Promise.all(Object.entries(bodies).map(([name, html]) => faultsOf(name, html)));
  return faults.flat();
})();
