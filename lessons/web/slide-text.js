// Fits text to a slide. It shrinks first, and what still does not fit goes on to further slides.
"use strict";

const SlideText = (() => {
  // The room that the last line of a block needs below it, as for the padding of code.
  const BELOW_LINE_PX = 16;

  const all = (selector, within) => [...within.querySelectorAll(selector)];
  const isTooWide = (box) => box.scrollWidth > box.clientWidth + 1;
  const fits = (box) => box.scrollHeight <= box.clientHeight + 1 && !isTooWide(box);

  // Gives the box the largest type in which its text fits, and returns whether there is one.
  function shrink(box, [largest, smallest]) {
    for (let size = largest; size >= smallest; size--) {
      box.style.fontSize = `${size}px`;
      if (fits(box)) return true;
    }
    return false;
  }

  // Markdown joins pictures and the lines around them into one paragraph. Here the text gets paragraphs of its own, and
  // pictures that follow each other share a row.
  function separatePictures(body) {
    const wrap = (tag, ...children) => {
      const element = document.createElement(tag);
      element.append(...children);
      return element;
    };
    all(":scope > img", body).forEach((picture) => picture.replaceWith(wrap("p", picture.cloneNode())));
    for (const paragraph of all(":scope > p:has(img)", body)) {
      const runs = [];
      for (const node of Array.from(paragraph.childNodes)) {
        const hasText = Boolean(node.textContent.trim());
        const isPicture = !hasText && Boolean(node.matches?.("img, :has(img)"));
        if ((isPicture || hasText) && runs.at(-1)?.matches(".pictures") !== isPicture) {
          runs.push(wrap("p"));
          runs.at(-1).classList.toggle("pictures", isPicture);
        }
        if (isPicture) runs.at(-1).append(wrap("span", node));
        else if (runs.at(-1)?.matches(":not(.pictures)")) runs.at(-1).append(node);
      }
      paragraph.replaceWith(...runs);
    }
  }

  // The pieces of a block, as ranges.

  function around(element) {
    const range = new Range();
    range.selectNode(element);
    return range;
  }

  // The pieces of text that match a pattern.
  function matchesIn(block, pattern) {
    const walker = document.createTreeWalker(block, NodeFilter.SHOW_TEXT);
    const nodes = [];
    while (walker.nextNode()) nodes.push(walker.currentNode);
    return nodes.flatMap((node) =>
      [...node.data.matchAll(pattern)].map(({ index, 0: text }) => {
        const range = new Range();
        range.setStart(node, index);
        range.setEnd(node, index + text.length);
        return range;
      })
    );
  }

  // Whether a break before this range would leave anything on the slide.
  function followsSomething(body, { startContainer, startOffset }) {
    const before = new Range();
    before.setStart(body, 0);
    before.setEnd(startContainer, startOffset);
    const content = before.cloneContents();
    all("thead", content).forEach((head) => head.remove());
    return Boolean(content.textContent.trim() || content.querySelector("img"));
  }

  // Where the next slide begins: at the first block that sticks out, if that has room on a slide of its own. Otherwise
  // at its first such point or row, and failing that at a line. Nothing is returned if no break would help.
  function breakIn(body) {
    const room = body.getBoundingClientRect();
    const follows = (range) => followsSomething(body, range);
    const sticksOut = (piece, below = 0) => {
      const { bottom, right } = piece.getBoundingClientRect();
      return bottom + below > room.bottom + 1 || right > room.right + 1;
    };
    // Code in two columns may reach across both.
    const heightOf = (piece) => [...piece.getClientRects()].reduce((sum, { height }) => sum + height, 0);
    const block = [...body.children].find((child) => sticksOut(child)) ?? body.lastElementChild;
    const parts = all("li, tbody tr, p", block).filter((part) => sticksOut(part));
    const whole = [block, ...parts].find((piece) => heightOf(piece) <= room.height && follows(around(piece)));
    if (whole) return around(whole);
    // A line of code keeps its indentation.
    const lines = matchesIn(block, block.matches("pre") ? /.+/g : /\S+/g);
    return lines.find((line) => sticksOut(line, BELOW_LINE_PX) && follows(line));
  }

  // Takes all from the start of the range out of the body. A table repeats its head, and a list goes on counting.
  function cutOff(body, range) {
    const start = range.startContainer;
    const inside = start.closest ? start : start.parentElement;
    range.setEnd(body, body.childNodes.length);
    const rest = range.extractContents();
    const head = inside.closest("table")?.tHead;
    if (head) rest.querySelector("table").prepend(head.cloneNode(true));
    const list = inside.closest(".body > ol");
    const isWithinPoint = inside !== list;
    if (list) rest.firstElementChild.start = list.start + list.children.length - Number(isWithinPoint);
    return rest;
  }

  // Returns this slide and those that it has added after it. `sizes` are the largest and the smallest type.
  function spread(slide, sizes) {
    const body = slide.querySelector(".body");
    if (!shrink(body, sizes) && isTooWide(body) && !body.matches(".two-columns")) body.classList.add("wrapped");
    const range = !shrink(body, sizes) && breakIn(body);
    if (!range) return [slide];
    const rest = cutOff(body, range);
    const next = slide.cloneNode(true);
    next.querySelector(".body").replaceChildren(rest);
    slide.after(next);
    shrink(body, sizes);
    return [slide, ...spread(next, sizes)];
  }

  return { shrink, separatePictures, spread };
})();
