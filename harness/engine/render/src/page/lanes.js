// The left pane of a failure's page: its steps as marks of the book's timeline (timeline.js).
"use strict";

const Lanes = (() => {
  const { make, grouped, ms, shortName } = Dom;

  // As in the terminal, a message is delayed if it takes more than this many times the median.
  const DELAY_FACTOR = 5;
  // A step has at most this many marks for its effects.
  const MAX_EFFECTS = 4;
  // In pixels: the least room of a lane, that of the times, and that of a letter.
  const LANE_WIDTH = 46;
  const GUTTER = 80;
  const LETTER_WIDTH = 7;
  const MAX_RESULT_LETTERS = 80;
  const CLIENT_COLOUR = 2;
  const OUTPUT_COLOUR = 3;

  // The right pane has all the words.
  function fitted(words, max) {
    if (words.length <= max) return words;
    const start = words.slice(0, max);
    return `${start.slice(0, start.lastIndexOf(" ") > 0 ? start.lastIndexOf(" ") : max)} …`;
  }

  function usualLatencyUs({ steps }) {
    const arrivals = steps.filter(({ cause }) => cause.kind === "message" && cause.other);
    const times_us = arrivals.map(({ at_us, cause }) => at_us - cause.other[1]).sort((one, other) => one - other);
    return Math.max(1000, times_us[times_us.length >> 1] ?? 0);
  }

  // Returns a function that gives the marks of each step that is drawn.
  function marker(run, drawn, letters) {
    const numbers = new Set(drawn.map(({ number }) => number));
    const max_us = DELAY_FACTOR * usualLatencyUs(run);
    const hasHandlers = run.steps.some(({ runs_code }) => runs_code);
    const lastCrashes = new Map(run.steps.filter(isDown).map(({ lane, number }) => [lane, number]));
    // The messages that are drawn from the row of their sending. All others are drawn where they arrive.
    const falling = new Set();
    // Words beside a line have most room if there are few lanes.
    const beside = (words) => fitted(words, Math.floor(letters * (run.lanes.length <= 2 ? 0.95 : 0.65)));
    const event = (at, words, tone) => {
      const isBad = tone === "bad" || tone === "fault";
      return { kind: "event", at, ...(isBad ? { flag: beside(words) } : { says: beside(words) }) };
    };
    const label = ({ name, words }) => (/^[A-Z]/.test(words) ? name : fitted(words, Math.floor(letters * 0.75)));

    function ofCause({ lane, at_us, cause, links }) {
      const { kind, peer, words, other, sending, is_duplicate } = cause;
      if (links) return [{ kind: "links", ...links }];
      if (lane === null) return [{ kind: "remark", says: fitted(words, letters) }];
      if (kind === "send") return [];
      if (kind === "life") return [{ kind: "life", at: lane, life: cause.life, says: beside(words.split(",")[0]) }];
      if (peer === undefined) return [event(lane, words, cause.tone)];
      if (peer === lane) return [event(lane, `gets its own ${cause.name}`)];
      if (falling.has(sending)) return [{ kind: "arrival", of: sending, is_copy: is_duplicate }];
      const flag = is_duplicate ? "duplicate" : other && at_us - other[1] > max_us ? "delayed" : undefined;
      return [{ kind: "message", from: peer, to: lane, says: label(cause), fate: "arrives", flag }];
    }

    function ofSend({ lane, at_us }, sent) {
      const message = (fate, flag) => ({ kind: "message", id: sent.sending, from: lane, to: sent.peer,
        says: label(sent), fate, flag });
      if (sent.peer === lane) return event(lane, `sends itself ${sent.name}`);
      if (sent.why_lost !== undefined) return message("lost");
      if (!numbers.has(sent.other?.[0]))
        return !hasHandlers && (sent.other ? message("arrives") : message("in_flight", "in flight"));
      if (hasHandlers && sent.other[1] - at_us <= max_us) return false;
      falling.add(sent.sending);
      return message("late");
    }

    function ofEffect(step, effect) {
      if (effect.kind === "send") return ofSend(step, effect);
      if (effect.kind !== "output") return false;
      if (effect.peer === undefined) return { colour: OUTPUT_COLOUR, ...event(step.lane, effect.words, effect.tone) };
      return { kind: "message", from: step.lane, to: effect.peer, says: beside(effect.words), fate: "arrives" };
    }

    // Writes matter to the picture if the node crashes later.
    function ofDisk({ lane, number, effects }) {
      const last = effects.findLast(({ kind }) => kind === "write" || kind === "sync");
      if (!last || !(lastCrashes.get(lane) >= number)) return [];
      return [{ kind: "event", at: lane, state: "disk", says: last.kind === "sync" ? "synced" : "not synced" }];
    }

    return (step) => {
      const cause = ofCause(step);
      const effects = step.lane === null ? [] : step.effects.map((effect) => ofEffect(step, effect)).filter(Boolean);
      const kept = effects.filter((mark, index) => index < MAX_EFFECTS || mark.fate === "late");
      const crash = step.effects.at(-1)?.kind === "crash"
        ? [{ kind: "life", at: step.lane, life: "down", says: "crashes" }] : [];
      return [...cause, ...ofDisk(step), ...kept, ...crash];
    };
  }

  const isDown = ({ cause, effects }) => cause.life === "down" || effects.at(-1)?.kind === "crash";
  const shapesTheLines = (step) => step.links || step.cause.kind === "life" || isDown(step);

  // The nodes, and the clients that take part.
  function usedLanes({ lanes, nodes, steps }) {
    const used = new Set(
      steps.flatMap(({ lane, cause, effects }) => [lane, cause.peer, ...effects.map(({ peer }) => peer)]),
    );
    return [...lanes.keys()].filter((lane) => lane < Math.max(1, nodes.length) || used.has(lane));
  }

  function inColumns(mark, lanes) {
    for (const end of ["at", "from", "to"].filter((name) => name in mark)) mark[end] = lanes.indexOf(mark[end]);
    return mark;
  }

  function row(run, step, ...children) {
    const classes = [step.is_reported && "reported", step.number === run.focus && "violation"].filter(Boolean).join(
      ".",
    );
    const element = make(`div.row.${classes}`, { id: `step-${step.number}`, role: "option", ariaSelected: "false" },
      ...children);
    element.dataset.step = step.number;
    return element;
  }

  // The calls of plain functions with their results, and how many calls are left out between them.
  function calls(run, shown) {
    return shown.flatMap((step, index) => {
      const missing = shown.length === run.steps.length ? step.number - (shown[index - 1]?.number ?? 0) - 1 : 0;
      const words = `${grouped(missing)} ${missing === 1 ? "call is" : "calls are"} left out`;
      const result = step.panics ? "panics"
        : step.effects[0] && `→ ${fitted(step.effects[0].words, MAX_RESULT_LETTERS)}`;
      const call = make("span", step.cause.words, result && make("span.result", ` ${result}`));
      const one = row(run, step, make("p.call", make("span.soft", `${step.number}`), call));
      return missing > 0 ? [make("p.left-out", { ariaHidden: "true" }, words), one] : [one];
    });
  }

  // A timeline that is wider than its pane scrolls its times and labels out of sight. These stay at its left edge.
  function sticker(run, step) {
    const { name, peer } = step.cause;
    const label = name && peer !== undefined && make("span.label", ` ${name} from ${shortName(run, peer)}`);
    return make("span.sticker", { ariaHidden: "true" }, ms(step.at_us), step.cause.kind !== "send" && label);
  }

  // A long run has thousands of rows, so each gets its picture when it comes near the screen.
  let observer;

  function draw(element, run, shown) {
    observer?.disconnect();
    if (run.lanes.length === 0) return element.replaceChildren(...calls(run, shown));
    const isShown = new Set(shown);
    const drawn = run.steps.filter((step) => isShown.has(step) || shapesTheLines(step));
    const lanes = usedLanes(run);
    const width = Math.max(element.clientWidth - 16, GUTTER + LANE_WIDTH * lanes.length);
    const marksOf = marker(run, drawn, Math.floor((Math.min(width, element.clientWidth) - GUTTER) / LETTER_WIDTH));
    const isCrowded = lanes.length > 6;
    const actor = (lane) => ({ name: isCrowded ? shortName(run, lane) : run.lanes[lane],
      colour: lane >= run.nodes.length && run.nodes.length > 0 ? CLIENT_COLOUR : undefined });
    const steps = drawn.map((step) => ({ at_ms: Math.floor(step.at_us / 1000),
      marks: marksOf(step).map((mark) => inColumns(mark, lanes)) })
    );
    const drawing = Timeline.draw({ actors: lanes.map(actor), values: [], steps }, { width,
      captions: steps.map(() => 0), insets: [], areStepsInstants: true });
    const slices = new Map();
    const rows = drawn.map((step, index) => {
      const one = row(run, step, step.row && make("span.number", `${step.row}`),
        make("span.spoken", Step.title(run, step)), width > element.clientWidth && sticker(run, step));
      Object.assign(one.style, { width: `${width}px`, height: `${drawing.steps[index].height}px` });
      one.dataset.x = drawing.xs[lanes.indexOf(step.lane)] ?? 0;
      slices.set(one, drawing.steps[index]);
      return one;
    });
    const fill = ({ target, isIntersecting }) =>
      isIntersecting && !target.querySelector("svg")
      && target.append(Object.assign(slices.get(target).svg, { ariaHidden: "true" }));
    observer = new IntersectionObserver((entries) => entries.forEach(fill), { root: element, rootMargin: "800px" });
    element.replaceChildren(make("div.names", { ariaHidden: "true" }, drawing.head), ...rows);
    rows.forEach((one) => observer.observe(one));
    element.onscroll = () => element.classList.toggle("scrolled", element.scrollLeft > 0);
  }

  // The causes of a step are above it, so after a jump they get most of the room.
  function select(element, { number }, isJump) {
    element.querySelector("[aria-selected=true]")?.setAttribute("aria-selected", "false");
    const one = Dom.find(`step-${number}`);
    one.ariaSelected = "true";
    element.setAttribute("aria-activedescendant", one.id);
    const top = one.offsetTop - element.scrollTop;
    const [names, height] = [element.querySelector(".names")?.offsetHeight ?? 0, element.clientHeight];
    if (isJump && (top < names || top + one.offsetHeight > height)) element.scrollTop = one.offsetTop - height * 0.6;
    else if (top < names + 30) element.scrollTop = one.offsetTop - names - 30;
    else if (top + one.offsetHeight > height - 30) element.scrollTop = one.offsetTop + one.offsetHeight - height + 30;
    const left = Number(one.dataset.x) - element.scrollLeft;
    if (left < 30 || left > element.clientWidth - 40) element.scrollLeft += left - element.clientWidth / 2;
  }

  return { draw, select, usedLanes };
})();
