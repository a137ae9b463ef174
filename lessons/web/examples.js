// Turns each example into one frame: its title, its question, its picture with a caption for each step, the controls,
// and the folded answer. timeline.js draws the picture. It opens complete, and a reader may then step through it.
"use strict";

const Examples = (() => {
  // As in examples.css. A frame that is less wide has its captions below the picture.
  const WIDE_PX = 930;
  const PICTURE_PX = 610;
  const NUMBERS_PX = 14;
  const INSET_MARGIN_PX = 12;

  const { make } = Elements;

  const tag = (words) => make("span", { className: "tag" }, words);
  const contentOf = (block) => [...(block.querySelector("p") ?? block).childNodes];
  const isForPaper = () => Boolean(document.querySelector(".book-part"));

  let insetModule;

  async function loadInsetModule() {
    if (location.protocol === "file:") throw new Error("Insets need a server.");
    const address = (name) => new URL(`${path_to_root}nodes/${name}`, location.href).href;
    await new Promise((onload, onerror) =>
      document.head.append(make("script", { src: address("inspector.js"), onload, onerror }))
    );
    return import(address("insets.js"));
  }

  class Example {
    constructor(figure) {
      this.figure = figure;
      this.timeline = JSON.parse(figure.dataset.timeline);
      this.captions = [...figure.querySelectorAll(":scope > ol > li")].map((item) =>
        make("p", { className: "caption" }, ...item.childNodes)
      );
      this.hosts = this.timeline.steps.map(({ inset }) => inset && make("div", { className: "inset" }));
      // By step: the functions that put insets on the actors' lines, and the panels that hold all other insets.
      this.placers = [];
      this.panels = [];
      this.rows = this.captions.map((caption, index) => {
        const number = make("span", { className: "number" }, String(index + 1));
        const slice = make("div", { className: "slice" }, make("div"), this.hosts[index]);
        return make("tr", {}, make("td", {}, slice), make("td", {}, number, caption));
      });
      this.head = make("td");
      const [question, reply] = [".question", ".reply"].map((selector) => figure.querySelector(selector));
      [question, reply, ...this.captions].filter(Boolean).forEach((element) =>
        Timeline.colourText(this.timeline, element)
      );
      this.answer = reply
        && make("details", { className: "reply" }, make("summary", {}, tag("Answer")),
          make("p", {}, ...contentOf(reply)));
      const head = make("thead", {}, make("tr", {}, this.head, make("td")));
      const body = make("tbody", {}, ...this.rows);
      const table = make("table", { className: "timeline", role: "presentation" }, head, body);
      const item = (caption) => make("li", {}, ...caption.cloneNode(true).childNodes);
      this.list = make("ol", { className: "captions" }, ...this.captions.map(item));
      this.controls = this.#controls();
      figure.replaceChildren(
        make("header", {}, figure.querySelector("strong"),
          tag("bug" in figure.dataset ? "Example with a bug" : "Example")),
        ...(question ? [make("p", { className: "question" }, tag("Question"), " ", ...contentOf(question))] : []),
        make("div", { className: "steps", onclick: (event) => this.#onClick(event) }, make("div", {}, table, this.list),
          this.controls),
        ...(this.answer ? [this.answer] : []),
      );
      figure.classList.add("example");
      figure.example = this;
      this.showAll();
      if (this.answer) this.answer.open = isForPaper();
    }

    get #last() {
      return this.rows.length - 1;
    }

    get #isStepping() {
      return this.figure.classList.contains("stepping");
    }

    #controls() {
      const button = (className, onclick, words) => make("button", { className, onclick }, words);
      const onward = () => this.walk(this.#isStepping && this.index === this.#last ? -this.#last : 1);
      const stop = () => {
        this.showAll();
        this.next.focus();
      };
      this.back = button("back", () => this.walk(-1), "Back");
      this.next = button("main", onward);
      this.slider = make("input", { type: "range", min: 1, max: this.rows.length, ariaLabel: "Step",
        oninput: () => this.goTo(this.slider.value - 1) });
      this.place = make("span", { className: "place" });
      this.present = make("p", { className: "present", ariaLive: "polite" });
      const whole = location.protocol !== "file:"
        && make("button", { className: "whole-run", ariaExpanded: "false", onclick: () => this.#toggleRun(whole) },
          "Every message");
      // "Next" comes first, so that it stays where "Step through" was.
      const steppers = [this.next, this.back, this.slider, this.place, button("show-all", stop, "Show all")];
      return make("div", { className: "controls" }, this.present, ...steppers, whole);
    }

    // A step may scroll the controls away from under the pointer, so a click on the picture makes a step too.
    #onClick({ target, detail }) {
      const hasSelected = detail === 1 && getSelection().containsNode(target, true) && !getSelection().isCollapsed;
      if (this.#isStepping && !hasSelected && !target.closest("button, input, a, summary, .caption, .slide"))
        this.walk(1);
    }

    // The page of `play`, with the whole run up to this step. There the reader can take over.
    #toggleRun(button) {
      const open = this.figure.querySelector(".whole-run-frame");
      button.ariaExpanded = String(!open);
      if (open) return open.remove();
      const frame = Nodes.frameFor(this.figure, { step: this.index + 1 });
      this.figure.append(make("div", { className: "whole-run-frame" }, frame));
      frame.scrollIntoView({ block: "nearest" });
    }

    #show(index, isStepping) {
      this.index = index;
      this.figure.classList.toggle("stepping", isStepping);
      const mark = (element, its) => {
        element.classList.toggle("later", its > index);
        element.ariaCurrent = isStepping && its === index ? "step" : null;
      };
      this.rows.forEach(mark);
      this.panels.forEach(mark);
    }

    // The complete picture, in which no step stands out. The answer stays as it is.
    showAll() {
      this.#show(this.#last, false);
      this.next.textContent = "Step through";
      this.present.replaceChildren();
    }

    // Shows the steps up to this one. At -1 the picture is empty, and the last step unfolds the answer.
    goTo(index) {
      const last = this.#last;
      this.#show(Math.max(-1, Math.min(index, last)), true);
      this.back.disabled = this.index <= 0;
      this.next.textContent = this.index === last ? "Start over" : "Next";
      this.slider.value = this.index + 1;
      this.slider.style.setProperty("--part", `${(100 * Math.max(0, this.index)) / Math.max(1, last)}%`);
      this.place.textContent = `Step ${this.index + 1} of ${last + 1}`;
      this.present.replaceChildren(...(this.captions[this.index]?.cloneNode(true).childNodes ?? []));
      if (this.answer) this.answer.open = this.index === last;
    }

    // Goes some steps on or back, and keeps the step in view. After the complete picture comes the first step.
    walk(steps) {
      const hadFocus = document.activeElement === this.back;
      const nextTop = this.next.getBoundingClientRect().top;
      this.goTo(Math.max(0, (this.#isStepping || steps < 0 ? this.index : -1) + steps));
      // In a narrow frame, the captions above the buttons have changed their height.
      if (this.figure.matches(".narrow") && nextTop < innerHeight)
        scrollBy(0, this.next.getBoundingClientRect().top - nextTop);
      if (this.back.disabled && hadFocus) this.next.focus({ preventScroll: true });
      this.figure.style.setProperty("--controls-height", `${this.controls.offsetHeight}px`);
      const { index, answer, controls, panels, rows } = this;
      const inView = [index === this.#last && answer, panels[index], rows[index], controls];
      inView.filter(Boolean).forEach((element) => element.scrollIntoView({ block: "nearest" }));
    }

    // Draws the picture for the frame's width. Paper always gets the wide form, scaled down.
    layOut(isOnPaper = isForPaper()) {
      const { figure } = this;
      figure.classList.toggle("for-paper", isOnPaper);
      const isNarrow = !isOnPaper && figure.clientWidth < WIDE_PX;
      const width = isNarrow ? Math.min(PICTURE_PX, figure.clientWidth - NUMBERS_PX) : PICTURE_PX;
      if (width <= 0) return;
      figure.classList.toggle("narrow", isNarrow);
      figure.style.setProperty("--picture-width", `${width}px`);
      const captions = this.captions.map(({ offsetHeight }) => (isNarrow ? 0 : offsetHeight + 2));
      const draw = (insets) => Timeline.draw(this.timeline, { width, isNarrow, captions, insets });
      // The height of an inset depends on the room between the lines.
      const insets = this.placers.map((place) => place(draw([]).xs, width) + INSET_MARGIN_PX);
      const { head, xs, steps } = draw(insets);
      this.beginning?.place(xs, width);
      this.head.replaceChildren(head);
      steps.forEach(({ svg, insetTop }, index) => {
        this.rows[index].querySelector(".slice").firstChild.replaceWith(svg);
        this.hosts[index]?.style.setProperty("top", `${insetTop + INSET_MARGIN_PX / 2}px`);
      });
    }

    async drawInsets() {
      if (!this.hosts.some(Boolean)) return;
      const { nodes, example } = this.figure.dataset;
      const { drawInsets } = await (insetModule ??= loadInsetModule());
      const placers = await drawInsets(nodes, example, this.timeline, this.hosts);
      this.hosts.forEach((host, index) => {
        const title = `After step ${index + 1}`;
        if (placers[index]) this.placers[index] = placers[index];
        else if (host) this.panels[index] = make("div", { className: "panel" }, tag(title), host);
      });
      this.list.before(...this.panels.filter(Boolean));
      this.#show(this.index, this.#isStepping);
      this.layOut();
    }

    // For a slide: the nodes' states before the first step, as `this.beginning`. They stand over the rows to come.
    async drawBeginning() {
      const { nodes, example } = this.figure.dataset;
      const { drawBeginning } = await (insetModule ??= loadInsetModule());
      const host = make("div", { className: "beginning" });
      this.beginning = await drawBeginning(nodes, example, this.timeline, host);
      if (this.beginning) this.rows[0].querySelector(".slice").append(host);
    }
  }

  function followWidth(example) {
    let width = example.figure.clientWidth;
    new ResizeObserver(() => {
      if (example.figure.clientWidth === width || example.figure.classList.contains("for-paper")) return;
      width = example.figure.clientWidth;
      requestAnimationFrame(() => example.layOut());
    }).observe(example.figure);
    // The page with the whole book is laid out for paper already, and doing that again takes long.
    if (isForPaper()) return;
    addEventListener("beforeprint", () => example.layOut(true));
    addEventListener("afterprint", () => example.layOut());
  }

  // The figure in the middle of the window, or else the first example whose picture is in sight.
  function figureInSight() {
    const isInSight = ({ top, bottom }) => bottom > 0 && top < innerHeight;
    const pictures = [...document.querySelectorAll("figure.example tbody")];
    const picture = pictures.find((one) => isInSight(one.getBoundingClientRect()));
    return document.elementFromPoint(innerWidth / 2, innerHeight / 2)?.closest("figure.nodes") ?? picture;
  }

  // While nothing else has the focus, the arrow keys step through that example. mdBook would turn the page.
  document.addEventListener("keydown", (event) => {
    const steps = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!steps || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) return;
    const inside = event.target === document.body ? figureInSight() : event.target;
    const example = inside?.closest("figure.example")?.example;
    if (!example) return;
    event.stopPropagation();
    if (event.target !== example.slider) example.walk(steps);
  }, { capture: true });

  // Draws all examples of the page. Returns the exercises of those whose picture is missing or incomplete.
  async function drawAll() {
    const figures = [...document.querySelectorAll("figure.nodes[data-example]")];
    const examples = figures.filter(({ dataset }) => dataset.timeline).map((figure) => new Example(figure));
    const undrawn = new Set(figures.filter(({ dataset }) => !dataset.timeline).map(({ dataset }) => dataset.nodes));
    examples.forEach((example) => example.layOut());
    examples.forEach(followWidth);
    const withInsets = (example) => example.drawInsets().catch((error) => {
      console.info(`The example ${example.figure.id} lacks the states of its nodes.`, error);
      undrawn.add(example.figure.dataset.nodes);
    });
    await Promise.all(examples.map(withInsets));
    return [...undrawn];
  }

  return { drawAll };
})();
