// The tour: the contents tick off solved puzzles, and the text after a puzzle, its moral, stays folded until the reader
// has seen the solution.
// The frame of a puzzle finds its section with `window.tourSectionOf`.
"use strict";

(() => {
  if (!/\/tour(\.html)?$/.test(location.pathname)) return;

  const { make } = Elements;

  // The elements beside a figure in one direction, and the heading at which they end.
  function upToHeading(figure, direction) {
    const elements = [];
    let element = figure[direction];
    for (; element && !element.matches("h2"); element = element[direction]) elements.push(element);
    return { elements, heading: element };
  }

  class Section {
    #isSolvedHere = false;
    #fold = make("details", { className: "moral" });

    constructor(figure) {
      const after = upToHeading(figure, "nextElementSibling");
      this.figure = figure;
      this.heading = upToHeading(figure, "previousElementSibling").heading;
      this.nextHeading = after.heading;
      this.closing = after.elements;
      this.#fold.append(make("summary", { textContent: "What this puzzle shows (it gives the solution away)" }));
      // A reader who has come from the search is looking for words that may be in the moral.
      this.#fold.open = new URLSearchParams(location.search).has("highlight");
    }

    // The exercise of the first later puzzle that has other nodes.
    get nextNodes() {
      const later = sections.slice(sections.indexOf(this)).map(({ figure }) => figure.dataset.nodes);
      return later.find((nodes) => nodes !== later[0]);
    }

    // The puzzles before this one: [{ nodes, puzzle }].
    get earlier() {
      return sections.slice(0, sections.indexOf(this)).map(({ figure }) => figure.dataset);
    }

    get isLast() {
      return this === sections.at(-1);
    }

    get isSolved() {
      const { nodes, puzzle } = this.figure.dataset;
      try {
        return this.#isSolvedHere || localStorage.getItem(`faultlines solved ${nodes}/${puzzle}`) !== null;
      } catch {
        // The reader forbids storage.
        return false;
      }
    }

    // Without nodes there is nothing to give away, and the text stays as it is.
    foldMoral() {
      if (this.#fold.isConnected || !this.figure.querySelector("iframe") || this.closing.length === 0) return;
      this.figure.after(this.#fold);
      this.#fold.append(...this.closing);
    }

    revealMoral() {
      this.#fold.open = true;
      this.#fold.firstChild.textContent = "What this puzzle shows";
    }

    scrollToMoral() {
      this.#fold.scrollIntoView({ block: "nearest" });
    }

    markSolved() {
      this.#isSolvedHere = true;
      this.draw();
    }

    draw() {
      if (!this.isSolved) return;
      this.revealMoral();
      const entry = document.querySelector(`.header-in-summary[href="#${this.heading.id}"]`);
      if (entry && !entry.querySelector(".tick"))
        entry.append(make("span", { className: "tick", role: "img", ariaLabel: "solved", textContent: "✓" }));
    }

    goOn() {
      location.hash = this.nextHeading.id;
      this.nextHeading.scrollIntoView();
      this.nextHeading.querySelector("a").focus({ preventScroll: true });
    }
  }

  const sections = [...document.querySelectorAll("figure.nodes[data-puzzle]")].map((figure) => new Section(figure));
  window.tourSectionOf = (frame) => sections.find(({ figure }) => figure.contains(frame));

  for (const section of sections) {
    section.foldMoral();
    new MutationObserver(() => section.foldMoral()).observe(section.figure, { childList: true, subtree: true });
  }

  // mdBook lists the headings once the document is loaded. A puzzle may also be solved in another tab.
  for (const name of ["DOMContentLoaded", "pageshow", "storage"])
    addEventListener(name, () => sections.forEach((section) => section.draw()));
})();
