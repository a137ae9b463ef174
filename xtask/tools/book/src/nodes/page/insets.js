// What a step of an example shows besides its rows: parts of the nodes' states, or the drawing of an algorithm.
// States and quorums stand on the actors' lines. examples.js puts any other inset below the picture.
// A slide also shows the states in which the nodes begin.
// It runs in the page of the book. Each inset has a shadow root, in which the styles of the page of `play` apply.

import { make } from "./dom.js";
import { drawingOfCluster, drawingOfNode } from "./drawings.js";
import { fetchFile } from "./module.js";
import { loadRun } from "./names.js";
import { partsOf, sceneOf, titleOf } from "./scene.js";
import { Session } from "./session.js";
import { pictureOf } from "./view.js";

// The least distance between a card and the next card or line, and how far a quorum's band reaches beyond its lines.
const CLEARANCE_PX = 6;
const REACH_PX = 44;
// How many parts a node shows at the beginning of an example, besides its role.
const MAX_FIRST_PARTS = 2;

// `--own` is the colour of the actor or the value that an element shows. It replaces the colours of `play`.
// A slide sets `--small-type` and `--card-type`, because its labels have to be read from the back of a hall.
const STYLES = `
  :host, .picture-parts, #drawing { font-family: inherit; }
  :host { --own: var(--fg); display: block; font-size: 14px; line-height: 1.3; }
  :host * {
    --accent: var(--own); --good: var(--fg); --role-shade: var(--own); --role-rim: var(--own);
    --role-tint: color-mix(in srgb, var(--own) 12%, var(--panel));
  }
  :is(b, .branch > span)[data-lane], [data-lane] > b, .tally, .member, .band { color: var(--own); }
  .picture-head, .vote { font-size: var(--small-type, 11px); }
  .axis { font-size: min(13px, var(--small-type, 12px)); }
  @media (min-width: 641px) { .branch { font-size: var(--small-type, 11px); } }
  .picture-entry .picture-head { color: var(--soft); }
  .coloured, .coloured .picture-head { color: var(--own); }
  .picture-entry, .coloured, .vote, .quorums .band { border-color: var(--own); }
  .picture-entry:not(.picture-open), .vote:not(.missing, .of-liar), .interval:not(.bad), .clock-bar,
  .band > span { background-color: var(--role-tint); }
  .picture-bar { background: linear-gradient(to right, var(--role-tint) calc(var(--share) * 100%), transparent 0); }
  #drawing { padding: 0; border: 0; background: none; }
  .timestamp-line { border-color: var(--rail); }
  .axis span > span { background: var(--row-bg); }
  .quorums .band { background: color-mix(in srgb, var(--own) 12%, transparent); }
  .band > span { padding: 1px 3px; }
  .states { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: 5px 12px; align-items: center; }

  .on-lines.on-lines { display: grid; grid-template-columns: 100%; grid-template-rows: none; max-width: none; }
  .on-lines > * { grid-column: 1 !important; justify-self: start !important; }
  .quorums.on-lines { grid-auto-rows: auto; min-height: 0; font-size: 13px; }
  .quorums.on-lines .member { margin-block: 4px; padding-block: 4px; }
  .quorums.on-lines .above { padding-bottom: 42px; }
  .quorums.on-lines .below { padding-top: 42px; }
  .card {
    display: grid; grid-row: 1; align-self: start; justify-items: center; gap: 2px; width: max-content;
    padding: 2px 4px 4px; border: 1px solid var(--rail); border-radius: 6px; background: var(--panel);
    text-align: center;
  }
  .card.down { border: 1px dotted var(--fault); }
  .card > i { color: var(--fault); }
  .card > i, .card .picture-label, .card .picture-empty { font-size: var(--small-type, 12px); }
  .card > .picture-head { width: 0; min-width: 100%; }
  .card:has(> .picture-head) { grid-template-columns: minmax(0, max-content); }
  .card:has(> .picture-head)::after { content: ""; width: calc(6 * var(--small-type, 11px)); max-width: 100%; }
  .card :is(.picture-parts, .picture-part, .tallies) { flex-flow: column; gap: 1px; font-size: var(--card-type, 13px); }
  .card :is(.picture-body, .tally, .votes) { justify-content: center; }
  .card .picture-parts:has(> .picture-is-ring) { justify-content: center; }
  :host(.beginning) .card { box-sizing: border-box; }
  :host(.beginning) .card .picture-parts { gap: 6px; }
  .stacked { --card-type: initial; }
  .stacked .card { padding-inline: 2px; }
  .stacked .picture-cell { padding-inline: 1px; }
  .stacked :is(.picture-body, .tally) { flex-flow: column; align-items: stretch; }
  .stacked .picture-body { max-width: 100%; font-size: var(--small-type, 11px); }
  .stacked .picture-row { flex-flow: column; gap: 0; padding: 0; }`;

// The style sheets go by the system's scheme, and the book has a theme of its own.
async function loadStyles() {
  const texts = await Promise.all(["inspector.css", "play.css"].map(async (name) => (await fetchFile(name)).text()));
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(texts.join("\n").replaceAll(":root", ":host") + STYLES);
  const dark = [...sheet.cssRules].filter((rule) => rule.media?.mediaText.includes("prefers-color-scheme: dark"));
  const follow = () => {
    const isDark = getComputedStyle(document.documentElement).colorScheme === "dark";
    for (const { media } of dark) media.mediaText = isDark ? "screen" : "not all";
  };
  new MutationObserver(follow).observe(document.documentElement, { attributeFilter: ["class"] });
  follow();
  return sheet;
}

let styles;
const lessons = new Map();

function lessonOf(exercise) {
  if (!lessons.has(exercise)) lessons.set(exercise, fetchFile(`${exercise}.json`).then((response) => response.json()));
  return lessons.get(exercise);
}

const lastEventOf = ({ run }, { at_us }) => run.events.findLast((one) => one.at_us <= at_us)?.id ?? -1;

// Puts the session at the end of a step, and returns the scene there.
function goTo(session, step) {
  return sceneOf(Object.assign(session, { event: lastEventOf(session, step), time_us: step.at_us }));
}

// What each node shows: [{ node, column, parts }]. `column` is -1 for a node that has no line.
function statesOf(session, scene, { fields, nodes, drawing }, timeline) {
  const state = (lane) => {
    const node = scene.nodes[lane];
    const parts = Picture.draw(partsOf(session, lane, session.event).filter(({ label }) => fields.includes(label)));
    if (drawing) parts.append(...drawingOfNode(session, scene, node).filter(Boolean));
    return { node, column: timeline.nodes.indexOf(lane), parts };
  };
  const lanes = nodes ?? [...new Set(timeline.nodes)].filter((lane) => lane !== null);
  return lanes.map(state).filter(({ parts }) => parts.hasChildNodes());
}

const onDisk = ({ life }) => life === "down" && make("i", "on disk");

function cards(states) {
  const card = ({ node, column, parts }) => {
    const legend = parts.querySelector(".picture-body > .picture-head");
    const attributes = { class: node.life, "data-first": column, role: "group", "aria-label": node.id };
    return make("div.card", attributes, parts, legend, !/disk/.test(parts.textContent) && onDisk(node));
  };
  const all = make("div.on-lines", states.toSorted((one, other) => one.column - other.column).map(card));
  // One legend serves all logs.
  [...all.querySelectorAll(".card > .picture-head")].slice(1).forEach((legend) => legend.remove());
  return all;
}

function rows(states) {
  const name = (node) => make("div", { "data-lane": node.lane }, make("b", node.id), " ", onDisk(node));
  return make("div.states", states.flatMap(({ node, parts }) => [name(node), parts]));
}

// Gives each element the colour that the example has for what it shows.
function paint(root, timeline) {
  const { actors, nodes, steps } = timeline;
  const messages = steps.flatMap(({ marks }) => marks).filter(({ kind }) => kind === "message");
  const ofLane = (lane) => Timeline.colourIn(timeline, actors[nodes.indexOf(lane)]?.name);
  // A quorum whose label names nobody has the colour of the client for which its node collects it.
  const ofClient = (lane) => {
    const request = messages.find(({ from, to }) => nodes[from] === null && nodes[to] === lane);
    return actors[request?.from]?.colour;
  };
  const items = ".picture-cell, .picture-item, .picture-row, .stamp";
  for (const element of root.querySelectorAll(`[data-lane], [data-about], ${items}`)) {
    const { lane, about, asked } = element.dataset;
    // A log entry has the colour of its value, and not that of a node which it mentions. A dash is a no-op.
    const entry = element.matches(".picture-entry") && element.lastChild.textContent.replace(/^–$/, "no-op");
    const words = about ?? [...element.childNodes].map(({ textContent }) => textContent).join(" ");
    const named = entry ? Timeline.colourIn({ ...timeline, actors: [] }, entry) : Timeline.colourIn(timeline, words);
    const colour = lane ? ofLane(Number(lane)) : (named ?? ofClient(Number(asked)));
    if (!colour) continue;
    element.style.setProperty("--own", `var(--a${colour})`);
    element.classList.toggle("coloured", element.matches(items));
  }
}

// Puts the children of `.on-lines` on the lines at `xs`. A card may take the room up to the next line, or half of it
// if that has a card too. If one is too wide for its room, all cards list their items downwards.
function place(onLines, xs, width) {
  const children = [...onLines.children];
  const taken = children.map(({ dataset }) => Number(dataset.first));
  const limit = (column, side) => {
    const next = xs[column + side];
    if (next === undefined) return side < 0 ? 2 : width - 2;
    const isHalved = onLines.matches(".quorums") || taken.includes(column + side);
    return isHalved ? (xs[column] + next - side * CLEARANCE_PX) / 2 : next - side * CLEARANCE_PX;
  };
  const roomOf = (place) => limit(taken[place], 1) - limit(taken[place], -1);
  children.forEach(({ style }) => Object.assign(style, { marginInline: 0, maxWidth: "none" }));
  onLines.classList.remove("stacked");
  const isTooWide = (child, place) => child.matches(".card") && child.offsetWidth > roomOf(place);
  onLines.classList.toggle("stacked", children.some(isTooWide));
  children.forEach((child, place) => {
    const [first, last] = [taken[place], Number(child.dataset.last ?? taken[place])];
    const [from, to] = [limit(first, -1), limit(last, 1)];
    if (child.matches(".band")) {
      const [left, right] = [Math.max(from, xs[first] - REACH_PX), Math.min(to, xs[last] + REACH_PX)];
      return Object.assign(child.style, { marginLeft: `${left}px`, width: `${right - left}px` });
    }
    child.style.maxWidth = `${to - from}px`;
    const own = child.offsetWidth;
    child.style.marginLeft = `${Math.max(from, Math.min(xs[first] - own / 2, to - own))}px`;
  });
  return onLines.offsetHeight;
}

// An example's steps and view, its recorded run in a session, and the style sheet of its insets.
async function load(exercise, name) {
  const [lesson, sheet] = await Promise.all([lessonOf(exercise), styles ??= loadStyles()]);
  const { run, recording, mutant, view, steps } = lesson.examples.find((example) => example.name === name);
  const picture = pictureOf(lesson.picture, view);
  const session = new Session({ exercise, mutant, picture }, null);
  session.answer = run ? { run } : structuredClone(recording);
  session.run = loadRun(session.answer, picture);
  return { session, steps, view, sheet };
}

// If the contents stand on the actors' lines, returns a function that is given their places and the picture's width,
// and returns the height.
function fill(host, sheet, timeline, contents) {
  const root = host.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = [sheet];
  root.append(...contents.filter(Boolean));
  paint(root, timeline);
  const onLines = root.querySelector(".on-lines");
  return onLines && ((xs, width) => place(onLines, xs, width));
}

// Fills the hosts, of which there is one for each step that has an inset. Returns the result of `fill` for each.
export async function drawInsets(exercise, name, timeline, hosts) {
  const { session, steps, sheet } = await load(exercise, name);
  return timeline.steps.map(({ inset }, index) => {
    if (!inset) return undefined;
    const scene = goTo(session, steps[index]);
    const states = statesOf(session, scene, inset, timeline);
    const lines = states.length === 0 && timeline.nodes;
    const drawing = inset.drawing ? drawingOfCluster(session, { ...scene, lines }) : [];
    const haveLines = drawing.length === 0 && states.every(({ column }) => column >= 0);
    return fill(hosts[index], sheet, timeline, [drawing.length > 0 && make("div", { id: "drawing" }, drawing),
      states.length > 0 && (haveLines ? cards(states) : rows(states))]);
  });
}

// The beginning of an example.

const ringAsSet = ({ label, slices }) => ({ as: "set", label,
  items: slices.flatMap((isOwn, index) => (isOwn ? String(index) : [])) });

// The parts of each node's card after this event: its role, and the few that matter most. Those are the parts that the
// example has chosen or the contract exposes, or else those that change. A node whose picture is still empty shows
// those of its fields that change.
function firstPartsOf({ session, steps, view }, timeline, nodes, event) {
  const pictured = (lane, when) => partsOf(session, lane, when);
  const fields = (lane, when) => Picture.partsOf(session.run.node(lane, when), {});
  const changing = (partsAt, lane) => {
    const ends = steps.map((step) => lastEventOf(session, step));
    const later = ends.filter((end) => session.run.node(lane, end).life !== "down").map((end) => partsAt(lane, end));
    const isAmong = (parts, part) => parts.some((other) => JSON.stringify(other) === JSON.stringify(part));
    return partsAt(lane, event).filter((part) => !later.every((parts) => isAmong(parts, part)));
  };
  // Nodes of one kind show the same parts, even if only one of them changes.
  const changed = nodes.flatMap(({ lane }) => changing(pictured, lane)).map(({ label }) => label);
  const inInsets = timeline.steps.flatMap(({ inset }) => inset?.fields ?? []);
  const isChanged = ({ label }) => changed.includes(label);
  const isChosen = ({ label, field }) => inInsets.includes(label) || Boolean(field && view?.nodes);
  const isExposed = ({ field }) => !field;
  const byWeight = (one, other) => isChosen(other) - isChosen(one) || isChanged(other) - isChanged(one);
  return nodes.map((node) => {
    const all = pictured(node.lane, event);
    if (all.length === 0) return changing(fields, node.lane).slice(0, MAX_FIRST_PARTS);
    const parts = all.filter(({ as }) => as !== "role");
    const candidates = [parts.filter((part) => isChosen(part) || isExposed(part)), parts.filter(isChanged), parts];
    const shown = (candidates.find(({ length }) => length > 0) ?? []).toSorted(byWeight).slice(0, MAX_FIRST_PARTS);
    const { role } = titleOf({ ...node, id: timeline.actors[node.column].name });
    return [role, ...parts.filter((part) => shown.includes(part))].filter(Boolean).map((part) =>
      part.as === "ring" ? ringAsSet(part) : part
    );
  });
}

// Fills the host with a card for each node, as it is just before the example's first event. Returns the result of
// `fill` and the columns that have a card, or nothing if the recording has no state to show.
export async function drawBeginning(exercise, name, timeline, host) {
  const example = await load(exercise, name);
  const { session, sheet } = example;
  if (session.run.nodes === 0) return undefined;
  const first = session.run.event(timeline.first_event);
  const event = (first.step ?? first.id) - 1;
  const scene = sceneOf(Object.assign(session, { event, time_us: first.at_us }));
  // The state of a node that plays several actors is that of none of them.
  const isOneActor = (lane) => lane !== null && timeline.nodes.indexOf(lane) === timeline.nodes.lastIndexOf(lane);
  const nodes = timeline.nodes.flatMap((lane, column) => (isOneActor(lane) ? { ...scene.nodes[lane], column } : []));
  const states = firstPartsOf(example, timeline, nodes, event).flatMap((parts, index) =>
    parts.length > 0 ? { node: nodes[index], column: nodes[index].column, parts: Picture.draw(parts) } : []
  );
  if (states.length === 0) return undefined;
  return { place: fill(host, sheet, timeline, [cards(states)]), columns: states.map(({ column }) => column) };
}
