// Presents slides of 1280 by 720 pixels, scaled to the window. On the page of a lecture, builder/src/lectures has
// written them. On any other page, an example, a figure or a puzzle becomes one slide: `PAGE.html?slide=ID`.
"use strict";

(() => {
  const WIDTH = 1280;
  const HEIGHT = 720;
  // Text shrinks from the first size to the second, and what still does not fit goes to another slide.
  const TEXT_PX = [38, 26];
  const CODE_PX = [32, 22];
  const CAPTION_PX = [32, 24];
  const MAX_COLUMN_CHARACTERS = 44;

  function make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children.filter(Boolean));
    return element;
  }

  const all = (selector, within = document) => [...within.querySelectorAll(selector)];
  const copyOf = (element) => [...(element?.cloneNode(true).childNodes ?? [])];
  const fits = (box) => box.scrollHeight <= box.clientHeight + 1 && box.scrollWidth <= box.clientWidth + 1;

  function shrink(box, [largest, smallest]) {
    for (let size = largest; size >= smallest; size--) {
      box.style.fontSize = `${size}px`;
      if (fits(box)) return true;
    }
    return false;
  }

  // Each kind of slide becomes a list of { element, steps, show(step) }. Step 0 is what the class sees first.

  function ofText(element, sizes = TEXT_PX) {
    const body = element.querySelector(".body");
    const rest = [];
    while (!shrink(body, sizes) && body.children.length > 1) {
      rest.unshift(body.removeChild(body.lastElementChild));
    }
    const withheld = all(":scope > :is(blockquote, details):not(:first-child), .strip li + li, .choices", body);
    const show = (step) => withheld.forEach((part, index) => part.classList.toggle("withheld", index >= step));
    const slide = { element, steps: withheld.length, show };
    if (rest.length === 0) return [slide];
    const next = element.cloneNode(true);
    next.querySelector(".body").replaceChildren(...rest);
    element.after(next);
    return [slide, ...ofText(next, sizes)];
  }

  function ofQuestion(element) {
    const choices = element.querySelector(".choices");
    choices?.querySelectorAll("button")[choices.dataset.right].click();
    all("details", element).forEach((answer) => (answer.open = true));
    return ofText(element);
  }

  // A rule begins with a line that is not indented, and is never split.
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

  // The picture keeps its size and follows the present step. The caption, and then the answer, stand beside it.
  function ofExample(element) {
    const figure = element.querySelector("figure");
    const { example } = figure;
    if (!example) return ofText(element);
    const { rows, panels, captions, answer } = example;
    const question = copyOf(figure.querySelector(".question")).slice(1);
    const side = make("div", { className: "side", ariaLive: "polite" });
    element.append(side);
    const said = (label, nodes) => [make("small", {}, label), make("p", {}, ...nodes)];
    function show(step) {
      const index = Math.min(step, rows.length) - 1;
      example.layOut();
      example.goTo(index);
      const text = step === 0 ? said("Question", question)
        : step > rows.length ? said("Answer", copyOf(answer.querySelector("p")))
        : said(`Step ${step} of ${rows.length}`, copyOf(captions[index]));
      side.replaceChildren(make("h3", {}, ...copyOf(element.querySelector("h2"))), ...text);
      // The answer comes with its question, if there is room.
      const reminder = make("p", { className: "asked" }, ...copyOf(figure.querySelector(".question")).slice(1));
      if (step > rows.length) side.firstChild.after(reminder);
      if (!shrink(side, CAPTION_PX)) reminder.remove();
      shrink(side, CAPTION_PX);
      const view = figure.querySelector(".steps > div");
      const scale = element.getBoundingClientRect().height / HEIGHT;
      const edge = (panels[index] ?? view).getBoundingClientRect()[panels[index] ? "top" : "bottom"];
      view.scrollTop += ((rows[index]?.getBoundingClientRect().bottom ?? -1e6) - edge) / scale;
    }
    return [{ element, steps: rows.length + (answer ? 1 : 0), show }];
  }

  // A puzzle or a figure with sliders keeps the book's layout, and is magnified as far as it fits.
  function ofLiveFigure(element) {
    const body = element.querySelector(".body");
    const figure = body.firstElementChild;
    new ResizeObserver(() => {
      figure.style.scale = Math.min(body.clientWidth / figure.offsetWidth, body.clientHeight / figure.offsetHeight);
    }).observe(figure);
    return [{ element, steps: 0, show() {} }];
  }

  const KINDS = { question: ofQuestion, code: ofCode, example: ofExample, puzzle: ofLiveFigure, sliders: ofLiveFigure };

  class Presentation {
    constructor(deck, wayOut) {
      const prepare = (element) => (KINDS[element.dataset.kind] ?? ofText)(element);
      this.slides = all(".slide", deck).flatMap(prepare);
      this.wayOut = wayOut;
      this.place = make("span", { className: "place" });
      deck.append(this.#toolbar());
      const scale = () => deck.style.setProperty("--scale", Math.min(innerWidth / WIDTH, innerHeight / HEIGHT));
      addEventListener("resize", scale);
      scale();
      addEventListener("keydown", (event) => this.#onKey(event), { capture: true });
      // A clicker has to work after a click into a puzzle, too.
      const listenIn = ({ contentWindow }) =>
        contentWindow?.addEventListener("keydown", (event) => {
          if (event.isTrusted && /^(Page|Escape)/.test(event.key)) this.#onKey(event);
        }, { capture: true });
      deck.addEventListener("load", ({ target }) => listenIn(target), { capture: true });
      all("iframe", deck).forEach(listenIn);
      addEventListener("beforeprint", () => {
        this.slides.filter(({ element }) => !element.matches(".is-example")).forEach((it) => it.show(it.steps));
        all("details", deck).forEach((answer) => (answer.open = true));
      });
      addEventListener("afterprint", () => this.goTo(this.index, this.step));
      const goToHash = () => this.goTo(Number(/^#slide-(\d+)$/.exec(location.hash)?.[1] ?? 1) - 1, 0);
      addEventListener("hashchange", goToHash);
      goToHash();
    }

    #toolbar() {
      const button = (words, title, act) =>
        make("button", { title, onclick: ({ target }) => {
          target.blur();
          act();
        } }, words);
      const isLecture = this.slides.length > 1;
      return make("nav", { ariaLabel: "Slides" }, button("Back", "Page Up or ←", () => this.walk(-1)),
        button("Next", "Page Down, space or →", () => this.walk(1)), button("Full screen", "F", toggleFullScreen),
        isLecture && button("Notes", "N", () => this.#openNotes()),
        isLecture && button("Print", "Choose Save as PDF", () => print()), make("a", { href: this.wayOut }, "Leave"),
        isLecture && this.place);
    }

    goTo(index, step) {
      this.index = Math.max(0, Math.min(index, this.slides.length - 1));
      this.step = step;
      this.slides.forEach(({ element }, its) => element.classList.toggle("current", its === this.index));
      this.slides[this.index].show(step);
      this.place.textContent = `${this.index + 1} / ${this.slides.length}`;
      if (this.slides.length > 1) history.replaceState(null, "", `#slide-${this.index + 1}`);
      if (this.notes && !this.notes.closed) this.#writeNotes();
    }

    walk(way) {
      const { element, steps } = this.slides[this.index];
      const neighbour = this.slides[this.index + way];
      if (this.step + way >= 0 && this.step + way <= steps) this.goTo(this.index, this.step + way);
      else if (neighbour) this.goTo(this.index + way, way > 0 ? 0 : neighbour.steps);
      // On its own, a puzzle steps through time.
      else if (this.slides.length === 1) {
        const press = new KeyboardEvent("keydown", { key: way > 0 ? "ArrowRight" : "ArrowLeft", bubbles: true });
        element.querySelector("iframe")?.contentDocument.body.dispatchEvent(press);
      }
    }

    #onKey(event) {
      const { key, target } = event;
      const way = { PageDown: 1, " ": 1, ArrowRight: 1, ArrowDown: 1, PageUp: -1, ArrowLeft: -1, ArrowUp: -1 }[key];
      const act = way ? () => this.walk(way)
        : { f: toggleFullScreen, n: () => this.#openNotes(),
          Escape: () => this.slides.length === 1 && location.assign(this.wayOut) }[key];
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      // A control that has the focus keeps its keys, and mdBook's shortcuts get none.
      const isOfControl = target.matches?.(key === " " ? "input, select, button" : "input, select, [role=slider]");
      if (isOfControl && !key.startsWith("Page") || key === "Tab" || key === "Enter") return;
      event.stopImmediatePropagation();
      if (!act) return;
      event.preventDefault();
      act();
    }

    #openNotes() {
      this.notes = open("", "notes", "width=700,height=800");
      if (!this.notes) return;
      this.notes.document.title = "Speaker's notes";
      this.notes.document.body.style.font = "20px/1.4 serif";
      this.notes.onkeydown = (event) => this.#onKey(event);
      this.#writeNotes();
    }

    #writeNotes() {
      const [slide, next] = this.slides.slice(this.index).map(({ element }) => element);
      const titleOf = (element) => element?.querySelector("h1, h2").textContent ?? "the end";
      const section = slide.querySelector("template")?.content.cloneNode(true);
      section?.querySelectorAll("img").forEach((picture) => picture.remove());
      section?.querySelectorAll("a").forEach((link) => link.replaceWith(...link.childNodes));
      const answer = slide.querySelector(".reply p")?.textContent;
      const lines = [answer && `Answer: ${answer}`, `Next: ${titleOf(next)}`].filter(Boolean);
      const head = [make("h1", {}, titleOf(slide)), ...lines.map((line) => make("p", {}, line)), make("hr")];
      this.notes.document.body.replaceChildren(...head, section ?? "");
    }
  }

  function toggleFullScreen() {
    const request = document.fullscreenElement ? document.exitFullscreen()
      : document.documentElement.requestFullscreen?.();
    // Where the browser refuses, the slides still fill the window.
    request?.catch(() => {});
  }

  async function present(deck, wayOut) {
    deck.closest("main").classList.add("presenting");
    await Paper.drawn;
    await Promise.allSettled(all("img", deck).map((picture) => picture.decode()));
    deck.presentation = new Presentation(deck, wayOut);
  }

  // The elements of a page that can fill the screen, each with its id, the kind of its slide and its title.
  function figuresOfThePage() {
    const pictures = all("main .checkbox-label > img:not(.strip *, .on-paper *)").map((picture) => {
      const name = picture.getAttribute("src").replace(/^.*\/|\.\w+$/g, "");
      return { element: picture.closest("p"), id: `figure-${name}`, kind: "figure" };
    });
    const nodes = all("main figure.nodes").map((element) => ({ element,
      id: element.id || `puzzles-${element.dataset.nodes}`, kind: element.dataset.example ? "example" : "puzzle",
      title: element.querySelector("strong")?.textContent })
    );
    const sliders = all("main [data-turn]").map((element) => {
      return { element, id: `sliders-${element.dataset.turn}`, kind: "sliders" };
    });
    const strips = all("main .strip").map((element) => ({ element, id: "incident", kind: "incident" }));
    return [...pictures, ...nodes, ...sliders, ...strips].filter(({ element }) => element);
  }

  // Leaving loads the page again, so nothing has to be put back.
  function fillScreen({ element, id, kind, title }) {
    const body = make("div", { className: "body" }, element);
    const slide = make("section", { className: `slide is-${kind}` }, make("h2", {}, title), body);
    slide.dataset.kind = kind;
    const deck = make("div", { className: "deck" }, slide);
    document.querySelector("main").append(deck);
    addEventListener("popstate", () => location.reload());
    present(deck, `${location.pathname}#${id}`);
  }

  function offerFullScreen(figure) {
    const link = make("a", { className: "full-screen", href: `?slide=${figure.id}` }, "Full screen");
    link.addEventListener("click", (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      history.pushState(null, "", link.href);
      fillScreen(figure);
      toggleFullScreen();
    });
    figure.element.id ||= figure.id;
    if (figure.element.example) figure.element.example.controls.append(link);
    else figure.element.before(link);
  }

  const lecture = document.querySelector(".deck");
  if (lecture) present(lecture, "index.html");
  else if (!document.querySelector(".book-part")) {
    const figures = figuresOfThePage();
    const asked = figures.find(({ id }) => id === new URLSearchParams(location.search).get("slide"));
    if (asked) fillScreen(asked);
    else figures.forEach(offerFullScreen);
  }
})();
