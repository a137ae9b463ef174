// The speaker's notes, in a window of their own: the page Lectures with `?notes=CHANNEL`. The two windows talk over
// that channel, so either of them can be loaded again.
"use strict";

const SlideNotes = (() => {
  const { make } = Elements;

  // Each tab has a channel of its own, which outlasts its pages.
  function nameOfChannel() {
    const fresh = `notes-${Math.random().toString(36).slice(2)}`;
    try {
      return (sessionStorage.notesChannel ??= fresh);
    } catch {
      return fresh;
    }
  }

  // The side of the slides. `onKey` is given each key that is pressed in the notes.
  function connect(onKey) {
    const channel = new BroadcastChannel(nameOfChannel());
    let latest;
    channel.onmessage = ({ data }) => (data.key ? onKey(data.key) : channel.postMessage(latest));
    function write({ slide, step, place, next }) {
      const titleOf = ({ element }) => element.querySelector("h1, h2").textContent;
      const section = make("div", {}, slide.element.querySelector("template")?.content.cloneNode(true) ?? "");
      section.querySelectorAll("img").forEach((picture) => picture.remove());
      const steps = slide.steps > 0 ? `, step ${step} of ${slide.steps}` : "";
      const head = make("div", {}, make("h1", {}, titleOf(slide)), make("p", {}, `Slide ${place}${steps}`),
        ...slide.answers(step), make("p", {}, make("b", {}, "Next: "), next ? titleOf(next) : "the end"), make("hr"));
      latest = { place, html: head.innerHTML + section.innerHTML };
      channel.postMessage(latest);
    }
    const address = `${path_to_root}lectures/index.html?notes=${channel.name}`;
    return { write, open: () => open(address, channel.name, "width=700,height=800") };
  }

  // The side of the notes. It hands these keys to the slides.
  function show(name, keys) {
    const channel = new BroadcastChannel(name);
    const main = document.querySelector("main");
    document.title = "Speaker's notes";
    main.classList.add("notes");
    main.replaceChildren(make("p", {}, "The notes appear when the window that opened them shows a lecture."));
    channel.onmessage = ({ data: { place, html } }) => {
      if (!html) return;
      main.innerHTML = html;
      main.querySelectorAll("a").forEach((link) => link.replaceWith(...link.childNodes));
      main.querySelectorAll("details").forEach((fold) => (fold.open = true));
      if (main.dataset.place !== place) scrollTo(0, 0);
      main.dataset.place = place;
    };
    addEventListener("keydown", (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      // mdBook's shortcuts would leave the page.
      event.stopImmediatePropagation();
      if (!keys.includes(event.key)) return;
      event.preventDefault();
      channel.postMessage({ key: event.key });
    }, { capture: true });
    channel.postMessage({});
  }

  return { connect, show };
})();
