// The page of a failure: chooses a step, and has the three panes show it. The other scripts of the page come before
// this one.
//
// The element `run` has the JSON that `run.rs` and `steps.rs` write:
//
//   lanes, nodes    the names of all lanes, and the tracks of those that are nodes (tracks.js)
//   steps           [{ number, row, lane, at_us, state_at, runs_code, is_reported, has_led_there,
//                      cause, effects, prints, prevented_prints, panics, links }]
//                     row: in the diagram of a short run. lane: null for the world
//                     Without lanes, each step is a call of a plain function
//                     state_at: the event at which to read the tracks
//                     cause and each effect: { kind, words, name, peer, other, sending, why_lost,
//                       is_duplicate, tone, life }
//                     of a message, `peer` is the lane at its other end, and `other` the number and
//                       the time of the step there
//   last, focus, opening   the numbers of the run's last step, of the violation, and of the step that is shown first
//   first_state_at  the tracks know nothing before this event
//
// Whatever a learner's code says becomes text in the page and never markup.
"use strict";

(() => {
  const { make, find, link, grouped } = Dom;
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  const useScheme = () => (document.documentElement.className = `js ${scheme.matches ? "navy" : "light"}`);
  scheme.onchange = useScheme;
  useScheme();

  const code = Code.load(JSON.parse(find("code").textContent));
  const run = JSON.parse(find("run").textContent);
  const isCut = run.lanes.length > 0 && (run.first_state_at >= 0 || run.last - run.steps.at(-1)?.number > 1);
  const note = [
    isCut
    && "The run is long, so this page has only the steps near the violation, the faults, and the steps of the report.",
    run.lanes.length === 0 && run.steps.length < run.last
    && `The test makes ${grouped(run.last)} calls, of which this page has ${grouped(run.steps.length)}.`,
    code?.note,
  ];
  Object.assign(find("note"), { textContent: note.filter(Boolean).join(" "), hidden: !note.some(Boolean) });
  if (run.steps.length === 0) return;
  find("stepper").hidden = false;
  document.body.classList.add("has-steps");
  const byNumber = new Map(run.steps.map((step) => [step.number, step]));
  run.step = (number) => byNumber.get(number);

  const views = new Map([["all", { name: "All steps", has: () => true }]]);
  const offer = (id, name, has) => run.steps.some(has) && !run.steps.every(has) && views.set(id, { name, has });
  offer("led", "What led there", (step) => step.has_led_there);
  offer("reported", "Steps of the report", (step) => step.is_reported && run.lanes.length > 0);
  const chooser = find("view");
  // The step that is shown, and those that the arrow keys go through.
  let current, shown;

  function useView(id) {
    chooser.replaceChildren(...[...views].map(([value, { name }]) => make("option", { value }, name)));
    chooser.value = id;
    chooser.hidden = views.size === 1;
    shown = run.steps.filter(views.get(id).has);
    Lanes.draw(find("timeline"), run, shown);
  }

  function show(step, isJump, place) {
    if (!shown.includes(step)) useView("all");
    current = step;
    Lanes.select(find("timeline"), step, isJump);
    Step.draw(find("step"), find("did"), run, step, code);
    Code.draw(find("listing"), code, run, step, showStepsOfLine);
    State.draw(find("state"), run, step);
    find("middle").scrollTop = 0;
    Code.reveal(find("listing"), code?.steps[step.number], place);
    find("place").textContent = step.row ? `Step ${step.row}` : `${grouped(step.number)} of ${grouped(run.last)}`;
    find("back").disabled = step === shown[0];
    find("next").disabled = step === shown.at(-1);
  }

  // Only a link is worth an entry in the browser's history.
  function go(step, isJump = false) {
    history.replaceState(null, "", `#step=${step.number}`);
    show(step, isJump);
  }

  const nearestShown = () => shown.findLast(({ number }) => number <= current.number) ?? shown[0];
  const move = (by) => go(shown[Math.max(0, Math.min(shown.length - 1, shown.indexOf(current) + by))]);

  function showStepsOfLine(file, line) {
    views.set("line", { name: `Steps that ran line ${line}`, has: (step) => code.hasRun(step.number, file, line) });
    useView("line");
    go(nearestShown(), true);
  }

  function opening() {
    const step = run.step(run.opening);
    if (!code || code.steps[step.number] || run.lanes.length === 0) return step;
    const withCode = run.steps.filter(({ number }) => code.steps[number]);
    return withCode.findLast(({ number }) => number <= (run.focus ?? run.last)) ?? withCode[0] ?? step;
  }

  function followAddress() {
    const asked = new URLSearchParams(location.hash.slice(1));
    show(run.step(Number(asked.get("step"))) ?? opening(), true, Object.fromEntries(asked));
  }

  function onKey(event) {
    if (event.altKey || event.ctrlKey || event.metaKey || event.target.closest("select, details[open]")) return;
    // Up and down scroll any other pane that has the focus.
    const isOurs = event.target === document.body || event.target.closest("#lanes");
    const by =
      { ArrowLeft: -1, ArrowRight: 1,
        ...(isOurs && { ArrowUp: -1, ArrowDown: 1, Home: -Infinity, End: Infinity }) }[event.key];
    if (!by) return;
    event.preventDefault();
    move(by * (event.shiftKey ? 10 : 1));
  }

  find("back").onclick = () => move(-1);
  find("next").onclick = () => move(1);
  chooser.onchange = () => {
    useView(chooser.value);
    go(nearestShown(), true);
  };
  find("timeline").onclick = ({ target }) => {
    const row = target.closest("[data-step]");
    if (row) go(run.step(Number(row.dataset.step)));
  };
  if (run.step(run.focus)) find("to-violation").append(link({ step: run.focus }, "Violation"));
  document.addEventListener("keydown", onKey);
  addEventListener("hashchange", followAddress);
  addEventListener("resize", () => {
    useView(chooser.value);
    Lanes.select(find("timeline"), current, true);
  });
  document.body.style.setProperty("--lanes", Lanes.usedLanes(run).length);
  useView("all");
  followAddress();
})();
