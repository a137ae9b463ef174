// The slider of a failure's page: goes through the events of the diagram that is shown, marks the one it is at, and has the inspector
// show what nodes hold there. Without this script the page is its diagrams, and all that it adds stays hidden.
"use strict";

(() => {
  const find = (id) => document.getElementById(id);
  const [slider, said, held, views] = [find("slider"), find("said"), find("held"), find("views")];
  const run = Inspector.load(find("run").textContent);
  const violation = views.dataset.violation === undefined ? undefined : Number(views.dataset.violation);
  const because = views.dataset.because?.split(" ").map(Number) ?? [];
  // In pixels: the room below the violation when the page opens, and how much of the nodes is in sight then.
  const BELOW_VIOLATION = 48;
  const NODE_HEADINGS = run.nodes > 0 ? 40 : 0;
  // If the words above leave the diagram less than this share of the window, the page opens below them.
  const MIN_SHARE = 0.4;
  // The diagram that is shown, and those of its events that the run has here: { id, x, y }.
  let svg, stops;

  function useView(wanted) {
    svg = [...views.querySelectorAll("svg[data-places]")].find((svg) => svg.getBoundingClientRect().height > 0);
    const places = svg.dataset.places.split(",").map((place) => place.split(" ").map(Number));
    stops = places.map(([id, x, y]) => ({ id, x, y })).filter(({ id }) => run.event(id));
    slider.max = stops.length - 1;
    if (because.length > 0) find("to-earlier").hidden = earlierStops().length === 0;
    goToEvent(wanted, true);
  }

  const earlierStops = () => stops.filter(({ id }) => because.includes(id));

  // Each click goes one marked event further back, and from the first one to the last.
  function goToEarlier() {
    const [marked, now] = [earlierStops(), stops[slider.valueAsNumber].id];
    goToEvent((marked.findLast(({ id }) => id < now) ?? marked.at(-1)).id, true);
  }

  const goToEvent = (wanted, centred) => go(stops.findLastIndex(({ id }) => id <= wanted), centred);

  function go(place, centred = false) {
    slider.value = place;
    const { id, x, y } = stops[slider.valueAsNumber];
    const { at_us, lane, words } = run.event(id);
    said.textContent = `${Inspector.ms(at_us)} ms  ${lane === null ? "" : `${run.lanes[lane]}: `}${words}`;
    said.classList.toggle("bad", id === violation);
    slider.setAttribute("aria-valuetext", said.textContent);
    svg.querySelector(".cursor").setAttribute("transform", `translate(${x} ${y})`);
    reveal(stops[slider.valueAsNumber], centred);
    Inspector.draw(held, run, id);
  }

  // Scrolls the diagram, and never the page. The causes of an event are above it, so they get most of the room.
  function reveal({ id, x, y }, always) {
    const box = svg.parentElement;
    const [height, width] = [box.clientHeight, box.clientWidth];
    // The names of the lanes stay at the top of the box.
    const room = height - box.querySelector(".names").getBoundingClientRect().height;
    const below = id === violation ? BELOW_VIOLATION : room * 0.25;
    if (always || y < box.scrollTop + 30 || y > box.scrollTop + room - 35) box.scrollTop = y + below - room;
    if (always || x < box.scrollLeft + 20 || x > box.scrollLeft + width - 120) box.scrollLeft = x - width * 0.3;
  }

  // Gives the diagram all of the window that the words above it and the slider below it leave. If the words leave too
  // little, it gets their room as well. The page still opens at them, because they have the verdict.
  function fitWindow() {
    const [box, all] = [svg.parentElement.getBoundingClientRect(), document.documentElement.clientHeight];
    const free = all - (held.getBoundingClientRect().top - box.bottom) - NODE_HEADINGS;
    const belowWords = free - (box.top + scrollY);
    const isCrowded = belowWords < Math.min(all * MIN_SHARE, svg.parentElement.scrollHeight);
    const height = isCrowded ? free - (box.top - views.getBoundingClientRect().top) : belowWords;
    views.style.setProperty("--diagram-height", `${Math.floor(Math.max(height, all * MIN_SHARE))}px`);
    reveal(stops[slider.valueAsNumber], true);
  }

  // Somebody who steps through the run needs the diagram and the nodes more than the words above them.
  function bringIntoSight() {
    if (held.getBoundingClientRect().top > innerHeight - (run.nodes > 0 ? 120 : 0)) views.scrollIntoView();
  }

  function onKey(event) {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!by || event.altKey || event.ctrlKey || event.metaKey || event.target.type === "radio") return;
    event.preventDefault();
    go(slider.valueAsNumber + by * (event.shiftKey ? 10 : 1));
    bringIntoSight();
  }

  function onClick(event) {
    if (!svg.contains(event.target)) return;
    const { left, top } = svg.getBoundingClientRect();
    // Texts are to the right of their events, so the height says more.
    const distance = ({ x, y }) => Math.hypot((event.clientX - left - x) / 20, event.clientY - top - y);
    goToEvent(stops.reduce((one, other) => (distance(other) < distance(one) ? other : one)).id);
  }

  document.body.classList.add("scripted");
  slider.oninput = () => go(slider.valueAsNumber);
  find("back").onclick = () => go(slider.valueAsNumber - 1);
  find("forward").onclick = () => go(slider.valueAsNumber + 1);
  find("to-violation")?.addEventListener("click", () => goToEvent(violation, true));
  find("to-earlier")?.addEventListener("click", goToEarlier);
  for (const radio of views.querySelectorAll("input[type=radio]")) {
    radio.onchange = () => useView(stops[slider.valueAsNumber].id);
    // After a click the arrow keys go on through the run; a user who came by keyboard keeps the focus.
    radio.labels[0].onpointerup = () => setTimeout(() => slider.focus({ preventScroll: true }));
  }
  document.addEventListener("keydown", onKey);
  views.addEventListener("click", onClick);
  useView(violation ?? Infinity);
  fitWindow();
  addEventListener("resize", fitWindow);
})();
