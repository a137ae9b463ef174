// Gets a page ready for printing. paper.css has the styles.
//
// The page with the whole book also becomes an edition for paper: all of the book, or with `?chapters` in its address
// only the chapters and the glossary. xtask/tools/book/src/frame/whole_book.rs writes its sections, and `book --pdf` supplies
// the page numbers.
"use strict";

const Paper = (() => {
  addEventListener("beforeprint", () => {
    const closed = document.querySelectorAll("main details:not([open])");
    const setOpen = (isOpen) => closed.forEach((fold) => fold.toggleAttribute("open", isOpen));
    setOpen(true);
    addEventListener("afterprint", () => setOpen(false), { once: true });
  });

  // A block with more lines than this may be split. Kept whole, it would leave most of a sheet empty.
  const MAX_UNSPLIT_LINES = 35;

  const isChapters = new URLSearchParams(location.search).has("chapters");
  const all = (selector, within = document) => [...within.querySelectorAll(selector)];
  const targetOf = (link) => document.getElementById(decodeURIComponent(link.hash.slice(1)));
  const linkTo = ({ id }, text, className = "") => make("a", { href: `#${id}`, className }, text);

  const { make } = Elements;

  // The elements between this one and the heading of its section, the nearest first.
  function elementsBefore(element) {
    const before = element.previousElementSibling;
    return before && !before.matches("h1, h2") ? [before, ...elementsBefore(before)] : [];
  }

  // The chapters alone. What a chapter marks with the class `for-exercises` is left out too.

  // Of the section with the exercises, their list is left, and the text if it introduces a figure or a box.
  // `cargo xtask stubs` writes the comment above it.
  function shortenExercises(chapter) {
    const list = [...chapter.childNodes].find(({ data }) => data?.startsWith(" exercises: begin"))?.nextElementSibling;
    if (!list?.matches("ol")) return;
    const above = elementsBefore(list);
    const teaches = above.some((element) => element.matches("figure, .box"));
    above.filter((element) => !teaches || element.matches("pre")).forEach((element) => element.remove());
    list.classList.add("exercise-list");
    list.before(make("p", {}, "These programming exercises go with the chapter. The whole book has their lessons."));
  }

  // An entry of the glossary names its chapter first, and that is enough. One without a chapter says where it is
  // explained.
  function shortenEntry(link) {
    const before = link.previousSibling;
    if (before.data === ", " && before.previousSibling?.matches("a")) [before, link].forEach((node) => node.remove());
    else link.replaceWith(make("i", { className: "elsewhere" }, "In the whole book: ", ...link.childNodes));
  }

  function keepOnlyChapters() {
    const leftOut = ".book-part:not([data-kind=chapter], [data-kind=glossary]), .for-exercises";
    all("[data-kind=chapter]").forEach(shortenExercises);
    for (const link of all("main a[href^='#']").filter((one) => targetOf(one)?.closest(leftOut))) {
      if (link.closest(".contents")) link.remove();
      else if (link.closest("[data-kind=glossary] li")) shortenEntry(link);
      else link.replaceWith(...link.childNodes);
    }
    all(leftOut).forEach((element) => element.remove());
    const legend =
      "Each term refers to the page that explains it. If only the whole book explains a term, its entry says where.";
    document.querySelector("[data-kind=glossary] > p")?.replaceChildren(legend);
    const rest = ["The whole book also has the lessons of the programming exercises, and case studies. The command ",
      make("code", {}, "cargo xtask book"), " opens it."];
    document.querySelector(".title-page").append(make("p", {}, make("b", {}, "The chapters")),
      make("p", { className: "the-rest" }, ...rest));
  }

  // Both editions.

  // An example in an element of the class `on-screen` has a figure that stands for it on paper.
  const printedExamples = (within) => all("figure.nodes[data-example]:not(.on-screen *)", within);

  // A link to such an example leads to its place.
  function dropScreenExamples() {
    for (const figure of all(".on-screen figure.nodes[data-example]")) {
      figure.closest(".on-screen").before(make("div", { id: figure.id }));
      figure.remove();
    }
  }

  // Each chapter prints the examples that it has, so that it can be read by itself. The pages after it refer to those.
  function printExamplesOncePerChapter() {
    const printed = new Map();
    for (const part of all(".book-part")) {
      if (part.dataset.kind === "chapter") printed.clear();
      for (const figure of printedExamples(part)) {
        const name = `${figure.dataset.nodes}/${figure.dataset.example}`;
        if (printed.has(name)) {
          referTo(printed.get(name), figure);
        } else {
          // An id is only the name of an example, which other chapters and exercises may have too.
          if (document.getElementById(figure.id) !== figure) figure.id += `-of-${figure.dataset.nodes}-in-${part.id}`;
          printed.set(name, figure);
        }
      }
    }
  }

  function referTo(first, figure) {
    const { number, head } = first.closest(".book-part").dataset;
    const where = linkTo(first, number ? `chapter ${number}` : head);
    figure.replaceWith(
      make("p", { id: figure.id, className: "printed-earlier" }, "The example ", figure.querySelector("strong"),
        " is printed in ", where, "."),
    );
  }

  // What an answer is called, and the element that begins its question.
  function questionOf(fold, { dataset }) {
    const practice = fold.closest(".practice");
    if (practice) return { name: `Practice ${dataset.number}`, question: practice };
    const earlier = elementsBefore(fold);
    const previous = earlier.findIndex((element) => element.matches("details"));
    const own = previous < 0 ? earlier : earlier.slice(0, previous);
    const question = own.findLast((element) => element.matches("p") && element.firstChild.nodeName === "STRONG")
      ?? fold.parentElement;
    const title = question.querySelector("strong")?.textContent ?? "Question";
    const number = /^(\d+)\. /.exec(title)?.[1];
    return { name: number && dataset.number ? `Self-test ${dataset.number}.${number}` : title, question };
  }

  // Leaves a link to the answer in its place, and returns the answer with a link back.
  function takeAnswer({ fold, name, question }, id) {
    question.id ||= `${id}-question`;
    fold.querySelector("summary").remove();
    const answer = make("div", { id, className: "moved-answer" },
      make("p", { className: "answer-to" }, linkTo(question, name)), ...fold.childNodes);
    fold.replaceWith(make("p", { className: "to-answer" }, "Answer: ", linkTo(answer, name)));
    return answer;
  }

  function moveAnswersToTheEnd() {
    const groups = all(".book-part").flatMap((part) => {
      const folds = all("details:not(.reply)", part).filter((fold) =>
        fold.querySelector("summary")?.textContent === "Answer"
      );
      const questions = folds.map((fold) => ({ fold, ...questionOf(fold, part) }));
      const answers = questions.map((question, index) => takeAnswer(question, `${part.id}-answer-${index + 1}`));
      return answers.length > 0 ? [make("h2", {}, part.dataset.head), ...answers] : [];
    });
    if (groups.length === 0) return;
    const part = make("section", { id: "book-part-answers", className: "book-part" }, make("h1", {}, "Answers"),
      ...groups);
    Object.assign(part.dataset, { kind: "answers", head: "Answers" });
    document.querySelector("main").append(part);
    document.querySelector(".contents").append(linkTo(part, "Answers"));
  }

  function listSections() {
    for (const entry of all(".contents .of-chapter")) {
      const headings = all(":scope > :is(h2, h3)[id]", targetOf(entry));
      entry.after(
        ...headings.map((heading) =>
          linkTo(heading, heading.textContent, heading.matches("h2") ? "of-section" : "of-subsection")
        ),
      );
    }
  }

  // Marks the links that get a page number. Citations, the items of a contract and the fine print are near their links.
  function markReferences() {
    for (const link of all("main a[href^='#']:not(.header)")) {
      // A PDF names the target of a link with this form of its address.
      link.setAttribute("href", link.hash);
      link.classList.toggle("paged", !link.closest(".contents") && !/^#(sources|item-|fine-print)/.test(link.hash));
    }
  }

  // Chromium can't copy a heading into the margin, so each part has a kind of page of its own.
  function addRunningHeads() {
    const rules = all(".book-part").map(({ id, dataset }) =>
      `#${id} { page: ${id}; } @page ${id} { @top-center { content: ${JSON.stringify(dataset.head)}; } }`
    );
    document.head.append(make("style", {}, rules.join("\n")));
  }

  function arrangeEdition() {
    if (isChapters) keepOnlyChapters();
    dropScreenExamples();
    printExamplesOncePerChapter();
    moveAnswersToTheEnd();
    listSections();
    markReferences();
    addRunningHeads();
  }

  async function offerToPrint(status) {
    status.textContent = "Drawing the diagrams of the examples…";
    const lacks = (await drawn).length > 0
      ? " Some pictures are missing or incomplete, because this copy of the book lacks their recordings, or comes from no server."
      : "";
    const button = make("button", { onclick: () => print() },
      isChapters ? "Print the chapters" : "Print the whole book");
    const other = isChapters ? [" You can also print ", make("a", { href: "?" }, "the whole book"), "."]
      : [" It has several hundred pages. You can also print ", make("a", { href: "?chapters" }, "the chapters alone"),
        "."];
    status.replaceChildren(button, ...other,
      ` To print one chapter or lesson, open it and use your browser's Print command.${lacks}`);
  }

  all("main pre").forEach((block) =>
    block.classList.toggle("long", block.textContent.split("\n").length > MAX_UNSPLIT_LINES)
  );
  if (document.querySelector(".book-part")) arrangeEdition();
  // A browser waits for nothing once it prints, so the examples are drawn in advance.
  const drawn = Examples.drawAll();
  document.querySelectorAll("#print-status").forEach(offerToPrint);
  return { drawn };
})();
