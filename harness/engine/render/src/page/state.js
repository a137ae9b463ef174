// The bottom of the right pane of a failure's page: what a node holds after a step, and the messages in flight.
//
// Each value links to the step that last changed it. The track `memory` has a line for each field: see fields.rs.
"use strict";

const State = (() => {
  const { make, link, ms, shortName } = Dom;

  // A longer value is folded.
  const MAX_LETTERS = 400;
  const MAX_IN_FLIGHT = 100;
  // More nodes than this are chosen from a list.
  const MAX_TABS = 9;

  const cache = { tracks: [], steps: [], items: new Map() };
  const tracksOf = (run, lane) => (cache.tracks[lane] ??= Tracks.node(run.nodes[lane]));
  const stepsOf = (run,
    lane) => (cache.steps[lane] ??= run.steps.filter((step) =>
      step.lane === lane && step.state_at >= run.first_state_at
    ));
  const heldAfter = (run, lane, step) => tracksOf(run, lane)(step?.state_at ?? run.first_state_at);

  // All that a node holds, by a key that stays the same: { section, group, name, text }.
  function itemsOf({ memory, timers, disk }) {
    const items = new Map();
    let struct;
    for (const [kind, path, text] of Tracks.lines(memory)) {
      if (kind === "struct" && !path.startsWith(`${struct}.`)) struct = path;
      const group = path === struct || path.startsWith(`${struct}.`) ? struct : undefined;
      items.set(path, { section: "memory", group, name: group ? path.slice(group.length + 1) : path, text });
    }
    for (const { words, due_us } of timers)
      items.set(`timer ${words}`, { section: "timers", name: words, text: `due at ${ms(due_us)}` });
    for (const { name, words } of disk.values) items.set(`disk ${name}`, { section: "disk", name, text: words });
    for (const { name, records } of disk.logs)
      items.set(`log ${name}`, { section: "disk", name, text: `[${records.map((it) => it ?? "(torn)").join(", ")}]` });
    if (disk.unsynced.length > 0)
      items.set("unsynced writes", { section: "not synced", name: "", text: disk.unsynced.join("; ") });
    if (disk.lost.length > 0)
      items.set("lost writes", { section: "lost in the crash", name: "", text: disk.lost.join("; ") });
    return items;
  }

  function itemsAfter(run, lane, step) {
    const key = `${lane} ${step?.number}`;
    if (!cache.items.has(key)) cache.items.set(key, itemsOf(heldAfter(run, lane, step)));
    return cache.items.get(key);
  }

  // The last of a node's steps, up to the one with this index, that has changed an item.
  function lastChange(run, lane, index, key) {
    const steps = stepsOf(run, lane);
    const textAt = (nth) => itemsAfter(run, lane, steps[nth]).get(key)?.text;
    let nth = index;
    while (nth > 0 && textAt(nth - 1) === textAt(index)) nth -= 1;
    return nth > 0 || run.first_state_at < 0 || textAt(-1) !== textAt(index) ? steps[nth] : undefined;
  }

  function value(run, lane, index, key, text) {
    const step = lastChange(run, lane, index, key);
    const start = text.length > MAX_LETTERS ? `${text.slice(0, MAX_LETTERS / 4)} … ${text.slice(-MAX_LETTERS / 4)}`
      : text;
    const element = step
      ? Object.assign(link({ step: step.number, field: key }, start), { title: `Last changed at ${ms(step.at_us)}` })
      : make("span", start);
    const showAll = ({ target }) => {
      element.textContent = text;
      target.remove();
    };
    return [element, start !== text && make("button.more", { type: "button", onclick: showAll }, "show all")];
  }

  const isPartOf = (part, whole) => part.startsWith(`${whole}[`) || part.startsWith(`${whole}.`);

  // A collection of structs has one item while it is empty or long, and otherwise one for each field of its structs.
  const isStillThere = (key, items) =>
    items.has(key)
    || [...items].some(([other, { text }]) => isPartOf(other, key) || (isPartOf(key, other) && text.includes(" { ")));

  function sections(run, lane, index, isOwnStep) {
    const steps = stepsOf(run, lane);
    const now = itemsAfter(run, lane, steps[index]);
    const before = isOwnStep && steps[index].cause.kind !== "boot" ? itemsAfter(run, lane, steps[index - 1]) : now;
    const hadMemory = [...before.values()].some(({ section }) => section === "memory");
    const drawn = new Map();
    for (const [key, { section, group, name, text }] of now) {
      const old = before.get(key)?.text;
      const isChanged = old !== text && (section !== "memory" || hadMemory);
      const was = isChanged && old !== undefined && [make("del", value(run, lane, index - 1, key, old)), " → "];
      const item = make(`span.item.${isChanged ? "changed" : ""}`, name && make("span.name", `${name} `), was,
        value(run, lane, index, key, text));
      if (!drawn.has(section)) drawn.set(section, make("div.items"));
      const list = drawn.get(section);
      if (group && list.lastChild?.dataset.group !== group) list.append(make("span.group", make("b", group)));
      if (group) list.lastChild.dataset.group = group;
      (group ? list.lastChild : list).append(item);
    }
    const gone = [...before].filter(([key, { section }]) =>
      section === "memory" && drawn.has("memory") && !isStillThere(key, now)
    );
    drawn.get("memory")?.append(
      ...gone.map(([key, { text }]) =>
        make("span.item.changed", make("span.name", `${key} `), make("del", value(run, lane, index - 1, key, text)),
          " → gone")
      ),
    );
    return [...drawn].map(([section, list]) => make("section", make("h4", section), list));
  }

  function node(run, step, lane) {
    if (step.state_at < run.first_state_at)
      return [make("p.soft", "The run is long, so the states of this early step are not on the page.")];
    const steps = stepsOf(run, lane);
    const index = steps.findLastIndex(({ number }) => number <= step.number);
    const held = heldAfter(run, lane, steps[index]);
    const partsOf = ({ picture, life }) => JSON.parse((life !== "down" && picture) || "[]");
    const before = step.lane === lane ? heldAfter(run, lane, steps[index - 1]) : held;
    const remark = held.life === "down" ? "This node is down, and has only its disk."
      : held.life === "paused" ? `This node is paused. ${held.remark}` : held.remark;
    return [remark && make("p.soft", remark), partsOf(held).length > 0 && Shapes.draw(partsOf(held), partsOf(before)),
      sections(run, lane, index, step.lane === lane)];
  }

  function inFlight(run, step) {
    const isUnderWay = ({ kind, other, why_lost }) =>
      kind === "send" && why_lost === undefined && !(other?.[0] <= step.number);
    return run.steps.filter(({ number }) => number <= step.number).flatMap((sender) =>
      sender.effects.filter(isUnderWay).map((sent) => ({ sender, sent }))
    );
  }

  function network(run, step, messages) {
    const item = ({ sender, sent }) => {
      const names = `${shortName(run, sender.lane)} → ${shortName(run, sent.peer)} `;
      const end = sent.other
        && [", ",
          run.step(sent.other[0]) ? link({ step: sent.other[0] }, `arrives at ${ms(sent.other[1])}`)
            : `arrives at ${ms(sent.other[1])}`];
      return make("li", names, make("code", sent.words), " ",
        link({ step: sender.number }, `sent at ${ms(sender.at_us)}`), end);
    };
    const earlier = messages.length > MAX_IN_FLIGHT
      && make("li.soft", `${messages.length - MAX_IN_FLIGHT} earlier messages`);
    const list = messages.length > 0 && make("ul", earlier, messages.slice(-MAX_IN_FLIGHT).map(item));
    const lacksSteps = run.steps.filter(({ number }) => number <= step.number).length < step.number;
    const caveat = "The run is too long for this page. Messages from the steps that it leaves out are not listed.";
    return lacksSteps ? [list || "", make("p.soft", caveat)] : [list || make("p.soft", "No message is in flight.")];
  }

  // `tab` is a node's lane, or -1 for the network. A step opens with its own node.
  function draw(element, run, step,
    tab = step.lane !== null && step.lane < run.nodes.length ? step.lane : run.nodes.length > 0 ? 0 : -1)
  {
    element.hidden = run.lanes.length === 0;
    if (element.hidden) return;
    const messages = inFlight(run, step);
    const choose = (other) => {
      draw(element, run, step, other);
      element.querySelector("[aria-pressed=true], select").focus();
    };
    const button = (id, words) =>
      make("button", { type: "button", ariaPressed: String(id === tab), onclick: () => choose(id) }, words);
    const names = [...run.nodes.map((_, lane) => [lane, shortName(run, lane)]), [-1, `in flight: ${messages.length}`]];
    const option = ([value, words]) => make("option", { value, selected: value === tab }, words);
    const list = () =>
      make("select", { ariaLabel: "Node", onchange: ({ target }) => choose(Number(target.value)) }, names.map(option));
    const tabs = run.nodes.length > MAX_TABS ? list() : names.map(([id, words]) => button(id, words));
    const help = tab >= 0 && make("span.help", "Click a value to go to its last change.");
    const body = make("div.held", { tabIndex: 0 }, tab < 0 ? network(run, step, messages) : node(run, step, tab));
    // A handler that panics leaves no state to record.
    const panic = run.steps.find(({ panics, lane, number }) => panics && lane === tab && number <= step.number);
    const heading = !panic ? "After this step" : `Before ${panic === step ? "this handler" : "its last handler"}`;
    element.replaceChildren(make("div.tabs", make("h3", heading), tabs, help), body);
  }

  return { draw };
})();
