// Lets the nodes of a lesson run: a `figure.nodes` gets the small page of `play` in a frame, when the reader comes near
// it. An example that has a picture gets it only on request.
// Where the book has no nodes, or comes from no server, the figure keeps its text. Paper always gets the text.
"use strict";

const Nodes = (() => {
  const folder = `${path_to_root}nodes`;

  // How often a server that does not answer is asked again.
  const RETRY_MS = 2000;

  const { make } = Elements;
  const pause = () => new Promise((resolve) => setTimeout(resolve, RETRY_MS));

  // Puts the text of a figure and the reason in the place of its frame. The frame's own page says the same: see its
  // server.js.
  function tellNoAnswer(figure) {
    if (figure.querySelector(".no-answer")) return;
    const note = make("p", { className: "no-answer", role: "status" });
    const isLocal = ["127.0.0.1", "localhost"].includes(location.hostname);
    const remedy = isLocal ? ["Start ", make("code", { textContent: "cargo xtask book" }), " again."]
      : ["Check your connection."];
    note.append(make("b", { textContent: "The book's server does not answer. " }), ...remedy,
      " These nodes start by themselves when the server is back.");
    figure.prepend(note);
  }

  // Asks for a file of the nodes until the server answers.
  async function fetchFor(figure, name) {
    for (;;) {
      const response = await fetch(`${folder}/${name}`, { cache: "no-cache" }).catch(() => null);
      if (response) {
        figure.querySelector(".no-answer")?.remove();
        return response;
      }
      tellNoAnswer(figure);
      await pause();
    }
  }

  function fitHeight(frame) {
    const { body } = frame.contentDocument;
    const fit = () => {
      const isDelayed = Boolean(body.querySelector(".compiling, .no-answer"));
      const hasFailed = body.querySelector("main[hidden]") && body.querySelector(".box.bad");
      // While the nodes can't run, the reader gets the text of the figure.
      frame.parentElement.classList.toggle("with-text", Boolean(hasFailed || body.querySelector(".no-answer")));
      if (isDelayed || !body.querySelector(".waiting"))
        frame.style.height = `${Math.ceil(body.getBoundingClientRect().height)}px`;
    };
    new frame.contentWindow.ResizeObserver(fit).observe(body);
    new MutationObserver(fit).observe(body.querySelector("#troubles"), { childList: true, subtree: true });
  }

  // The frame's styles go by the system's scheme, and the book has a menu of themes.
  function followTheme(page) {
    const rules = [...page.styleSheets].flatMap((sheet) => [...sheet.cssRules]);
    const dark = rules.filter((rule) => rule.media?.mediaText === "(prefers-color-scheme: dark)");
    const follow = () => {
      const { colorScheme } = getComputedStyle(document.documentElement);
      page.documentElement.style.colorScheme = colorScheme;
      for (const { media } of dark) media.mediaText = colorScheme === "dark" ? "screen" : "not all";
    };
    new MutationObserver(follow).observe(document.documentElement, { attributeFilter: ["class"] });
    follow();
  }

  function frameFor(figure, more = {}) {
    const { dataset } = figure;
    const frame = document.createElement("iframe");
    const query = new URLSearchParams({ exercise: dataset.nodes, ...(dataset.example && { example: dataset.example }),
      ...more });
    if (dataset.puzzle) query.set("puzzle", dataset.puzzle);
    frame.title = `The nodes of ${dataset.nodes}: ${
      (dataset.example ?? dataset.puzzle)?.replaceAll("_", " ") ?? "puzzles"
    }`;
    // A frame would show the browser's error page, and keep it.
    async function open() {
      await fetchFor(figure, "index.html");
      frame.src = `${folder}/index.html?${query}`;
    }
    frame.addEventListener("load", () => {
      if (!frame.src) return;
      // The server has gone before the page and its scripts had arrived.
      if (!frame.contentDocument?.querySelector("#header > *, #troubles > *")) {
        tellNoAnswer(figure);
        pause().then(open);
        return;
      }
      fitHeight(frame);
      followTheme(frame.contentDocument);
    });
    const near = new IntersectionObserver((entries) => {
      if (!entries.some((entry) => entry.isIntersecting)) return;
      near.disconnect();
      open();
    }, { rootMargin: "300px" });
    near.observe(frame);
    return frame;
  }

  // While nothing else has the focus, the arrow keys step through the frame that is in the middle of the window.
  document.addEventListener("keydown", ({ key, target, altKey, ctrlKey, metaKey }) => {
    const frame = document.elementFromPoint(innerWidth / 2, innerHeight / 2)?.closest("figure.nodes iframe");
    const isPlain = target === document.body && !(altKey || ctrlKey || metaKey);
    if (isPlain && ["ArrowLeft", "ArrowRight"].includes(key)) {
      frame?.contentDocument.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    }
  }, { capture: true });

  async function addFrame(figure) {
    const isServed = location.protocol !== "file:";
    const about = isServed && (await fetchFor(figure, `${figure.dataset.nodes}.json`));
    if (!about.ok || (await about.json()).runner === "recording") return;
    const text = make("div", { className: "on-paper" });
    text.append(...figure.childNodes);
    figure.append(frameFor(figure), text);
  }

  // The page with the whole book is only for printing.
  if (!document.querySelector(".title-page"))
    document.querySelectorAll("figure.nodes:not([data-example])").forEach(addFrame);

  return { frameFor };
})();
