// Presents slides of 1280 by 720 pixels, scaled to the window. On the page of a lecture, xtask/tools/book/src/lectures has
// written them. On any other page, an example, a figure or a puzzle becomes one slide: `PAGE.html?slide=ID`.
//
// slide-kinds.js has the steps of each kind of slide, slide-text.js fits text, and slide-notes.js has the notes.
"use strict";

(() => {
  const WIDTH = 1280;
  const HEIGHT = 720;
  // Below this scale a single slide takes the shape of the window instead, so that a phone can show it.
  const MIN_SCALE = 0.6;
  // How far a finger moves in a swipe at least, and in a tap at most.
  const SWIPE_PX = 40;
  const TAP_PX = 10;
  const WAYS = { PageDown: 1, " ": 1, ArrowRight: 1, ArrowDown: 1, PageUp: -1, ArrowLeft: -1, ArrowUp: -1 };

  const { make } = Elements;

  const all = (selector, within = document) => [...within.querySelectorAll(selector)];
  const lecture = document.querySelector(".deck");

  // Sets the scale and the layout of the deck for the present window.
  function fitToWindow(deck) {
    const scaleFor = (height) => Math.min(innerWidth / WIDTH, height / HEIGHT);
    const isOnPhone = !lecture && scaleFor(innerHeight) < MIN_SCALE;
    deck.classList.toggle("on-phone", isOnPhone);
    const bar = Number.parseFloat(getComputedStyle(deck).getPropertyValue("--bar"));
    deck.style.setProperty("--scale", scaleFor(innerHeight - bar));
  }

  // A swipe to the left or a tap goes on. A swipe to the right, or a tap on the left quarter, goes back.
  function listenToFingers(deck, walk) {
    let start;
    deck.addEventListener("pointerdown", (event) => {
      const isOnControl = event.target.closest("nav, .is-puzzle .body, .is-sliders .body");
      start = event.pointerType === "touch" && event.isPrimary && !isOnControl && event;
    });
    deck.addEventListener("pointerup", ({ clientX, clientY }) => {
      if (!start) return;
      const [across, down] = [clientX - start.clientX, clientY - start.clientY];
      if (Math.hypot(across, down) <= TAP_PX) walk(clientX < innerWidth / 4 ? -1 : 1);
      else if (Math.abs(across) >= Math.max(SWIPE_PX, Math.abs(down))) walk(-Math.sign(across));
    });
  }

  class Presentation {
    constructor(deck, slides, wayOut) {
      Object.assign(this, { deck, slides, wayOut });
      this.notes = lecture && SlideNotes.connect((key) => this.walk(WAYS[key]));
      this.place = make("span", { className: "place" });
      deck.append(this.#toolbar());
      addEventListener("resize", () => {
        fitToWindow(deck);
        if (!matchMedia("print").matches) this.slides[this.index].show(this.step);
      });
      this.#listenToKeys();
      listenToFingers(deck, (way) => this.walk(way));
      deck.addEventListener("solutionstep", ({ target, detail }) => {
        if (target.closest(".current")) this.goTo(this.index, detail);
      });
      addEventListener("beforeprint", () => slides.forEach((slide) => slide.beforePrint?.()));
      addEventListener("afterprint", () => this.goTo(this.index, this.step));
      const goToHash = () => {
        const [, slide = 1, step = 0] = /^#slide-(\d+)(?:-step-(\d+))?$/.exec(location.hash) ?? [];
        this.goTo(slide - 1, Number(step));
      };
      addEventListener("hashchange", goToHash);
      goToHash();
    }

    #toolbar() {
      const button = (words, title, act) =>
        make("button", { title, onclick: ({ target }) => {
          target.blur();
          act();
        } }, words);
      const canStep = lecture || this.slides[0].steps > 0 || this.deck.querySelector(".is-puzzle");
      return make("nav", { ariaLabel: "Slides" }, canStep && button("Back", "Page Up or ←", () => this.walk(-1)),
        canStep && button("Next", "Page Down, space or →", () => this.walk(1)),
        document.fullscreenEnabled && button("Full screen", "F", toggleFullScreen),
        lecture && button("Notes", "N", this.notes.open),
        lecture && button("Print", "Choose Save as PDF", () => this.#print()),
        make("a", { href: this.wayOut }, "Leave"), lecture && this.place);
    }

    goTo(index, step) {
      this.index = Math.max(0, Math.min(index, this.slides.length - 1));
      const [slide, next] = this.slides.slice(this.index);
      this.step = Math.min(step, slide.steps);
      this.slides.forEach(({ element }) => element.classList.toggle("current", element === slide.element));
      // The frame of a puzzle would keep the keys, even when it is hidden.
      if (document.activeElement.closest(".slide:not(.current)")) document.activeElement.blur();
      slide.show(this.step);
      const place = `${this.index + 1} / ${this.slides.length}`;
      this.place.textContent = place;
      history.replaceState(history.state, "", `#slide-${this.index + 1}${this.step > 0 ? `-step-${this.step}` : ""}`);
      this.notes?.write({ slide, step: this.step, place, next });
    }

    walk(way) {
      const { element, steps } = this.slides[this.index];
      const neighbour = this.slides[this.index + way];
      if (this.step + way >= 0 && this.step + way <= steps) this.goTo(this.index, this.step + way);
      else if (neighbour) this.goTo(this.index + way, way > 0 ? 0 : neighbour.steps);
      // On its own, a puzzle steps through time.
      else if (!lecture) {
        const press = new KeyboardEvent("keydown", { key: way > 0 ? "ArrowRight" : "ArrowLeft", bubbles: true });
        element.querySelector("iframe")?.contentDocument.body.dispatchEvent(press);
      }
    }

    // Paper gets the picture of a puzzle only if its nodes run. If they have to be compiled, its slide says so.
    async #print() {
      const { index, step } = this;
      for (const [its, { start }] of this.slides.entries()) {
        if (!start) continue;
        this.goTo(its, 0);
        await start();
      }
      this.goTo(index, step);
      print();
    }

    #listenToKeys() {
      const { deck } = this;
      addEventListener("keydown", (event) => this.#onKey(event), { capture: true });
      // A clicker has to work after a click into a puzzle, too. Some send arrows.
      const isOfClicker = ({ key, shiftKey }) => /^(Page|Escape)/.test(key) || (lecture && key in WAYS && !shiftKey);
      const listenIn = ({ contentWindow }) =>
        contentWindow?.addEventListener("keydown", (event) => {
          if (event.isTrusted && isOfClicker(event) && !event.target.closest("dialog")) this.#onKey(event);
        }, { capture: true });
      deck.addEventListener("load", ({ target }) => listenIn(target), { capture: true });
      all("iframe", deck).forEach(listenIn);
      for (const kind of ["pointermove", "pointerdown"]) addEventListener(kind, () => deck.classList.remove("by-keys"));
    }

    #onKey(event) {
      const { key, target } = event;
      const act = key in WAYS ? () => this.walk(WAYS[key])
        : { f: toggleFullScreen, n: this.notes?.open, Escape: () => !lecture && location.assign(this.wayOut) }[key];
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      // A control that has the focus keeps its keys, and mdBook's shortcuts get none.
      const isOfControl = target.matches?.(key === " " ? "input, select, button" : "input, select, [role=slider]");
      if (isOfControl && !key.startsWith("Page") || key === "Tab" || key === "Enter") return;
      event.stopImmediatePropagation();
      if (!act) return;
      event.preventDefault();
      this.deck.classList.add("by-keys");
      act();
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
    fitToWindow(deck);
    deck.presentation = new Presentation(deck, await SlideKinds.slidesOf(deck, Boolean(lecture)), wayOut);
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

  function tellNoSuchSlide(id) {
    const words = `This page has no example, figure or puzzle “${id}”. Each link “Full screen” has the right address.`;
    document.querySelector("main").prepend(make("p", { className: "no-such-slide", role: "alert" }, words));
  }

  const query = new URLSearchParams(location.search);
  if (query.has("notes")) SlideNotes.show(query.get("notes"), Object.keys(WAYS));
  else if (lecture) present(lecture, "index.html");
  else if (!document.querySelector(".book-part")) {
    const figures = figuresOfThePage();
    const asked = figures.find(({ id }) => id === query.get("slide"));
    if (asked) fillScreen(asked);
    else figures.forEach(offerFullScreen);
    if (!asked && query.has("slide")) tellNoSuchSlide(query.get("slide"));
  }
})();
