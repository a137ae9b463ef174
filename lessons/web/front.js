// Writes the reader's progress into the map of the first page. xtask/tools/book/src/frame gives it the chapters and their
// puzzles.
"use strict";

(() => {
  const data = document.getElementById("map-data");
  if (!data) return;

  function isSolved(puzzle) {
    try {
      return localStorage.getItem(`faultlines solved ${puzzle}`) !== null;
    } catch {
      // The reader forbids storage.
      return false;
    }
  }

  const { make } = Elements;
  const count = (number, noun) => `${number} ${noun}${number === 1 ? "" : "s"}`;

  function progressOf({ warm_ups, exercises, puzzles }) {
    const solved = puzzles.map(isSolved);
    const tally = puzzles.length > 0
      ? ` · ${solved.filter(Boolean).length} of ${count(puzzles.length, "puzzle")} solved` : "";
    const first = warm_ups > 0 ? `${count(warm_ups, "warm-up")}, ` : "";
    const cells = make("span", { className: "puzzles" });
    cells.append(...solved.map((is) => make("span", { className: is ? "solved" : "" })));
    return [make("small", { textContent: first + count(exercises, "exercise") + tally }), cells];
  }

  function draw() {
    document.querySelectorAll(".map :is(small, .puzzles)").forEach((old) => old.remove());
    for (const chapter of JSON.parse(data.textContent)) {
      document.querySelector(`.map a[href="${chapter.page}"]`)?.closest("li").append(...progressOf(chapter));
    }
  }

  draw();
  // A puzzle may be solved in another tab, or before the reader comes back to this page.
  addEventListener("storage", draw);
  addEventListener("pageshow", draw);
})();
