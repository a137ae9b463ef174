// What each kind of slide shows at each of its steps. slides.js presents them.
//
// The element of a slide becomes a list of { element, steps, show(step), answers(step), beforePrint?(), start?() }.
// Step 0 is what the class sees first. `answers` makes elements for the speaker's notes, and `start` gets ready what
// takes too long for `beforePrint`.
"use strict";

const SlideKinds = (() => {
  // The largest and the smallest type.
  const TEXT_PX = [38, 26];
  const CODE_PX = [32, 22];
  const CAPTION_PX = [32, 24];
  const PHONE_CAPTION_PX = [20, 14];
  const MAX_COLUMN_CHARACTERS = 44;
  // A printed example is scaled between these to fit below its title. One that is still too tall takes more sheets.
  const PAPER_ZOOM = [1.23, 0.7];
  const PAPER_ROOM_PX = 610;

  const { make } = Elements;

  const all = (selector, within) => [...within.querySelectorAll(selector)];
  const copyOf = (element) => [...(element?.cloneNode(true).childNodes ?? [])];
  const answerOf = (nodes) => make("div", { className: "answer" }, make("b", {}, "Answer: "), ...nodes);

  // Text.

  function answersIn(body) {
    const right = body.querySelector(".choices .is-right");
    const answers = right ? [right] : all(":scope > :is(blockquote, details)", body);
    return answers.map((answer) => answerOf(copyOf(answer).filter(({ nodeName }) => nodeName !== "SUMMARY")));
  }

  function ofText(first, sizes = TEXT_PX) {
    SlideText.separatePictures(first.querySelector(".body"));
    const answers = answersIn(first.querySelector(".body"));
    // On a phone, what does not fit scrolls.
    const elements = first.closest(".on-phone") ? [first] : SlideText.spread(first, sizes);
    return elements.map((element) => {
      // Turning to a slide that begins with the answer is the click that reveals it.
      const answer = element === first ? ":is(blockquote, details)" : ":is(blockquote, details):not(:first-child)";
      const withheld = all(`.body > ${answer}, .strip li + li, .choices`, element);
      const show = (step) => withheld.forEach((part, index) => part.classList.toggle("withheld", index >= step));
      return { element, steps: withheld.length, show, answers: () => answers, beforePrint: () => show(Infinity) };
    });
  }

  function ofQuestion(element) {
    const choices = element.querySelector(".choices");
    choices?.querySelectorAll("button")[choices.dataset.right].click();
    all("details", element).forEach((answer) => (answer.open = true));
    return ofText(element);
  }

  // A rule begins with a line that is not indented, and is split only if it is longer than a slide.
  function ofCode(element) {
    const body = element.querySelector(".body");
    const lines = body.querySelector("code").textContent.trimEnd().split("\n");
    const indent = Math.min(...lines.filter((line) => line.trim()).map((line) => line.search(/\S/)));
    const rules = lines.map((line) => line.slice(indent)).join("\n").trim().split(/\n+(?=\S)/);
    const isNarrow = lines.every((line) => line.length - indent <= MAX_COLUMN_CHARACTERS);
    body.classList.toggle("two-columns", isNarrow && lines.length > 14);
    body.replaceChildren(...rules.map((rule) => make("pre", {}, rule)));
    return ofText(element, CODE_PX);
  }

  // Examples.

  // Of the steps that are still to come, a slide shows the actors' lines, and the states in which the actors begin:
  // a card from the recording, or else the state that the example's first rows give.
  function markWhatIsKnown({ timeline, head, rows, beginning }) {
    const slices = rows.map((row) => row.querySelector(".slice > svg"));
    for (const name of all(".actor", head)) {
      const { x, width } = name.querySelector("rect");
      for (const slice of slices) {
        const { y, height } = slice.viewBox.baseVal;
        const line = document.createElementNS(slice.namespaceURI, "path");
        line.setAttribute("d", `M${x.baseVal.value + width.baseVal.value / 2} ${y}v${height}`);
        line.classList.add("ahead", [...name.classList].at(-1));
        slice.prepend(line);
      }
    }
    const isOnlyAState = ({ kind, says, flag }) => kind === "event" && !says && !flag;
    const { marks } = timeline.steps[0];
    const count = [...marks, {}].findIndex((mark) => !isOnlyAState(mark));
    all(".pill", slices[0]).slice(0, count).forEach((state, place) =>
      state.classList.toggle("initial", !beginning?.columns.includes(marks[place].at))
    );
  }

  // The earliest rows make room for the present one. They go whole, so that no label is cut in half.
  function keepInView({ figure, rows, panels }, index) {
    const view = figure.querySelector(".steps > div");
    const limit = () => view.getBoundingClientRect().bottom - (panels[index]?.getBoundingClientRect().height ?? 0);
    rows.forEach((row) => row.classList.remove("passed"));
    for (const row of rows.slice(0, Math.max(0, index))) {
      if (rows[index].getBoundingClientRect().bottom > limit() + 1) row.classList.add("passed");
    }
  }

  // The picture keeps its size and follows the present step. The caption, and then the answer, stand beside it.
  function ofExample(element) {
    const figure = element.querySelector("figure");
    const { example } = figure;
    if (!example) return ofText(element);
    const { rows, captions, answer } = example;
    const question = () => copyOf(figure.querySelector(".question")).slice(1);
    const reply = () => copyOf(answer.querySelector("p"));
    const side = make("div", { className: "side", ariaLive: "polite" });
    element.append(side);
    // The picture is drawn afresh at each step, and whenever its width changes.
    new MutationObserver(() => markWhatIsKnown(example)).observe(example.head, { childList: true });
    const said = (label, nodes) => [make("small", {}, label), make("p", {}, ...nodes)];
    function show(step) {
      const index = Math.min(step, rows.length) - 1;
      example.layOut();
      example.goTo(index);
      keepInView(example, index);
      const text = step === 0 ? said("Question", question())
        : step > rows.length ? said("Answer", reply())
        : said(`Step ${step} of ${rows.length}`, copyOf(captions[index]));
      // The answer comes with its question, if there is room.
      const reminder = step > rows.length ? [make("p", { className: "asked" }, ...question())] : [];
      const bug = "bug" in figure.dataset && make("small", {}, "Example with a bug");
      side.replaceChildren(make("h3", {}, ...copyOf(element.querySelector("h2")), bug), ...reminder, ...text);
      const sizes = element.closest(".on-phone") ? PHONE_CAPTION_PX : CAPTION_PX;
      if (!SlideText.shrink(side, sizes)) reminder[0]?.remove();
      SlideText.shrink(side, sizes);
    }
    // examples.js has laid the figure out for paper by then.
    function beforePrint() {
      example.showAll();
      if (answer) answer.open = true;
      const [largest, smallest] = PAPER_ZOOM;
      figure.style.setProperty("--zoom", Math.max(smallest, Math.min(PAPER_ROOM_PX / figure.offsetHeight, largest)));
    }
    const answers = () => (answer ? [answerOf(reply())] : []);
    return [{ element, steps: rows.length + (answer ? 1 : 0), show, answers, beforePrint }];
  }

  // Puzzles and sliders.

  // It keeps the book's layout, and is magnified as far as it fits. One that is too tall scrolls, and never shrinks.
  function ofLiveFigure(element) {
    const body = element.querySelector(".body");
    const figure = body.firstElementChild;
    new ResizeObserver(() => {
      const fitting = Math.min(body.clientWidth / figure.offsetWidth, body.clientHeight / figure.offsetHeight);
      figure.style.scale = Math.max(1, fitting);
    }).observe(figure);
    return [{ element, steps: 0, show() {}, answers: () => [] }];
  }

  // The puzzle of a lecture's slide, as xtask/tools/book/src/nodes describes it; nothing where its nodes can't run.
  async function puzzleOf(element) {
    const figure = element.querySelector("figure[data-puzzle]");
    if (!figure || location.protocol === "file:") return undefined;
    const response = await fetch(`${path_to_root}nodes/${figure.dataset.nodes}.json`).catch(() => null);
    const lesson = response?.ok && (await response.json());
    if (!lesson || lesson.runner === "recording") return undefined;
    return lesson.puzzles.find(({ name }) => name === figure.dataset.puzzle);
  }

  // The steps of the solution, of which this one is marked, and what the right code does.
  function solutionOf({ steps, right }, step) {
    const prose = (text) => text.split("`").map((part, place) => (place % 2 ? make("code", {}, part) : part));
    const item = ({ says }, index) => make("li", { ariaCurrent: index + 1 === step ? "step" : null }, ...prose(says));
    return make("div", { className: "solution" }, make("h3", {}, "A solution"), make("ol", {}, ...steps.map(item)),
      make("p", {}, make("b", {}, "The right code: "), ...prose(right)));
  }

  // At step 0 the class plays, and the further steps are those of the solution. xtask/tools/book/src/nodes/page/slide.js is the
  // other side: it reads the figure's `data-step`, and is told to look at it again by an event.
  function ofPuzzle(element, puzzle) {
    const [slide] = ofLiveFigure(element);
    if (!puzzle) return [slide];
    const figure = element.querySelector("figure");
    const tell = (what) => figure.querySelector("iframe")?.contentWindow?.dispatchEvent(new Event(what));
    function show(step) {
      figure.dataset.step = step;
      tell("slidestep");
    }
    async function start() {
      const isThrough = () =>
        figure.querySelector("iframe")?.contentDocument?.querySelector("#stage .node, .box.bad, .no-answer")
        || figure.querySelector(".no-answer");
      while (!isThrough()) {
        tell("slideprint");
        await new Promise((resolve) => setTimeout(resolve, 200));
      }
    }
    element.append(solutionOf(puzzle));
    figure.dataset.step = 0;
    return [{ element, steps: puzzle.steps.length, show, answers: (step) => [solutionOf(puzzle, step)], start }];
  }

  const KINDS = { question: ofQuestion, code: ofCode, example: ofExample, sliders: ofLiveFigure };

  async function slidesOf(deck, isLecture) {
    const elements = all(".slide", deck);
    // Without a server, or without its recording, an example begins with the lines alone.
    const withoutStates = (error) => console.info("An example lacks the first states of its nodes.", error);
    await Promise.all(all("figure.example", deck).map(({ example }) => example.drawBeginning().catch(withoutStates)));
    const puzzles = await Promise.all(elements.map((element) => isLecture && puzzleOf(element)));
    return elements.flatMap((element, index) => {
      const { kind } = element.dataset;
      return kind === "puzzle" ? ofPuzzle(element, puzzles[index]) : (KINDS[kind] ?? ofText)(element);
    });
  }

  return { slidesOf };
})();
