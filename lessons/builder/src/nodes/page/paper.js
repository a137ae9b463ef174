// Draws the examples of a lesson for paper. It runs in the page of the book, and `lessons/web/paper.css` has its styles.
//
// An example becomes a table with a row for each step: a slice of the space-time diagram, and beside it the sentence and the
// nodes whose state has changed. Time runs downwards, so a long example can go on on the next sheet. Only the order of events
// is true to scale.

import { make, ms } from "./dom.js";
import { drawingOfNode } from "./drawings.js";
import { fetchFile, load } from "./module.js";
import { loadRun } from "./names.js";
import { eventWords, isBetweenNodes, isDrawn, isTimer, partsOf, sceneOf, wordsOf } from "./scene.js";
import { Session } from "./session.js";
import { briefOf, hasField, hasLane, pictureOf } from "./view.js";

// How long the run goes on after the last step. As in `xtask::course::lesson_plays`.
const AFTER_MS = 1000;
// The sizes of `.steps` in paper.css.
const WIDTH_PX = 410;
const FONT = "10.5px sans-serif";
const LINE_PX = 12;
const MARGIN_PX = 30;
const PADDING_PX = 8;
const MAX_LABEL_PX = 270;
// The distance between two instants, and the height that all instants of a step share if they are many.
const INSTANT_PX = 10;
const ALL_INSTANTS_PX = 70;
const MAX_LABELS = 5;
// In a step with more messages than this, those that the sentence does not speak of are pale.
const MAX_STRONG = 8;
// How far across a message gets that is lost or still in flight.
const PART_WAY = 0.6;
// Half of the width of a bold text, as a share of its plain width.
const HALF_IN_BOLD = 0.6;

const ruler = Object.assign(document.createElement("canvas").getContext("2d"), { font: FONT });
const widthOf = (text) => ruler.measureText(text).width;

function wrap(text, width_px) {
  const lines = [];
  for (const word of text.split(" ")) {
    const fits = lines.length > 0 && widthOf(`${lines.at(-1)} ${word}`) <= width_px;
    lines.push(fits ? `${lines.pop()} ${word}` : word);
  }
  return lines;
}

const messageOf = (run, event) => run.messages.find(({ id }) => id === event.message);

function textOf(session, event) {
  const message = messageOf(session.run, event);
  if (!message) return eventWords(session, event);
  const { kind, detail } = wordsOf(session, message);
  return [kind, detail].filter(Boolean).join(": ") + (message.from === message.to ? " (to itself)" : "");
}

// The labels of a step, as a map from an event to its text: first what the sentence speaks of, then faults, then the rest.
// `labelled` has the messages that have a label already.
function labelsOf(session, { events, isSpoken, isBusy }, labelled) {
  const isFault = ({ kind }) => kind === "life" || kind === "world";
  const notes = events.filter((event) => event.kind === "note" && !isTimer(event));
  const sendings = (isWanted) => events.filter((event) => event.kind === "send" && isWanted(messageOf(session.run, event)));
  const ofClients = sendings((message) => !isBetweenNodes(session.run, message));
  const others = sendings(({ from, to }) => from !== to && !isBusy);
  const labels = new Map();
  const seen = new Set();
  for (const event of [...events.filter(isSpoken).slice(0, MAX_LABELS - 2), ...events.filter(isFault), ...ofClients, ...notes, ...others]) {
    const text = textOf(session, event);
    const key = `${messageOf(session.run, event)?.from ?? event.lane} ${text}`;
    if ((labels.size >= MAX_LABELS && !isFault(event)) || seen.has(key) || labelled.has(event.message)) continue;
    seen.add(key);
    labels.set(event, text);
    if (event.message !== undefined) labelled.add(event.message);
  }
  return labels;
}

// The events of each step.
function bandsOf(session, steps) {
  const { run } = session;
  return steps.map(({ at_us, shows, says }, index) => {
    const events = run.events.filter((event) => event.at_us > (steps[index - 1]?.at_us ?? -1) && event.at_us <= at_us && isDrawn(session, event));
    const isNamed = (event) => event.kind === "send" && says.match(/\w+/g)?.includes(wordsOf(session, messageOf(run, event)).kind);
    const shown = events.filter(({ words }) => shows && words.includes(shows));
    const matches = (shown.length > 0 ? shown : events.filter(isNamed)).slice(-MAX_STRONG);
    const isSpoken = (event) => matches.some((match) => match === event || (match.message !== undefined && match.message === event.message));
    const isBusy = events.filter(({ kind }) => kind === "send").length > MAX_STRONG;
    return { events, isSpoken, isBusy };
  });
}

// Gives each event its height, and each band its `top`, `bottom` and `labels`. A label has lines of its own, so none covers another.
// A band is at least as high as its caption, or the diagram would have gaps.
function layOut(session, steps, captions_px) {
  const heights = new Map();
  const labelled = new Set();
  let y = 0;
  const bands = bandsOf(session, steps).map((band, place) => {
    const top = y;
    const texts = labelsOf(session, band, labelled);
    const instants = band.events.filter((event, index) => event.at_us !== band.events[index - 1]?.at_us);
    const labels = [];
    for (const event of band.events) {
      if (instants.includes(event)) y += Math.min(INSTANT_PX, ALL_INSTANTS_PX / instants.length);
      heights.set(event.id, y);
      if (!texts.has(event)) continue;
      const lines = wrap(texts.get(event), MAX_LABEL_PX);
      y += lines.length * LINE_PX + 4;
      // An arrow comes from above and leaves downwards, so its label stands below its arrival or above its sending.
      if (event.kind !== "receive") heights.set(event.id, y);
      labels.push({ event, lines, y, isSpoken: band.isSpoken(event) });
    }
    y = Math.ceil(Math.max(y, top + captions_px[place]) + PADDING_PX);
    return { ...band, top, bottom: y, labels };
  });
  return { bands, heights, bottom: y };
}

// Each flight of a message: from its sending to its arrival, its loss, or the end of the example.
function flightsOf(run, { bands, heights, bottom }, x) {
  const strong = new Set(bands.flatMap(({ events, isBusy, isSpoken }) => events.filter((event) => isSpoken(event) || (!isBusy && event.kind === "send"))).map(({ message }) => message));
  return run.messages.filter(({ sent, from, to }) => heights.has(sent) && from !== to).flatMap(({ id, sent, from, to, ends }) => {
    const start = { x: x(from), y: heights.get(sent) };
    const partWay = (y) => ({ x: x(to) - (1 - PART_WAY) * Math.sign(to - from) * x.gap_px, y: Math.max(y, start.y + 4) });
    const flight = (state, end) => ({ start, end, state, isStrong: strong.has(id) });
    const shown = ends.filter(([event]) => heights.has(event));
    if (shown.length === 0) return flight("flying", partWay(bottom - 3));
    return shown.map(([event, , arrives]) => (arrives ? flight("arrived", { x: x(to), y: heights.get(event) }) : flight("lost", partWay(heights.get(event)))));
  });
}

function arrow({ start, end, state, isStrong }) {
  const angle = (180 * Math.atan2(end.y - start.y, end.x - start.x)) / Math.PI;
  const tip = make("path", { d: state === "lost" ? "M-3 -3 L3 3 M-3 3 L3 -3" : "M-1 0 L-7 -2 L-7 2 Z", transform: `translate(${end.x} ${end.y}) rotate(${angle})` });
  return make(`g.flight.${state}`, { class: isStrong && "strong" }, make("line", { x1: start.x, y1: start.y, x2: end.x, y2: end.y }), tip);
}

// The stretches in which a lane is down or paused.
function outages(run, { heights, bottom }, x) {
  const lives = run.events.filter(({ id, kind }) => kind === "life" && heights.has(id));
  return lives.filter(({ state }) => state !== "up").map(({ id, lane }) => {
    const next = lives.find((other) => other.lane === lane && other.id > id);
    return make("line.outage", { x1: x(lane), x2: x(lane), y1: heights.get(id), y2: heights.get(next?.id) ?? bottom });
  });
}

// The label of a message is on the side of its arrow.
function label(run, { event, lines, y, isSpoken }, x) {
  const message = messageOf(run, event);
  const width_px = Math.max(...lines.map(widthOf));
  const isOfTheWorld = event.lane === null;
  const at = isOfTheWorld ? 0 : x(event.lane);
  const isLeft = message ? Math.min(message.from, message.to) < event.lane : at + width_px + 8 > WIDTH_PX;
  const left = Math.max(2, Math.min(isLeft ? at - width_px - 6 : at + 6, WIDTH_PX - width_px - 2));
  return make(
    "g.label",
    { class: `${message ? "of-message" : ""} ${isSpoken ? "spoken" : ""}` },
    make("rect", { x: left - 1, y: y - 1 - lines.length * LINE_PX, width: width_px + 2, height: lines.length * LINE_PX }),
    lines.map((line, index) => make("text", { x: left, y: y - 4 - (lines.length - 1 - index) * LINE_PX }, line)),
    isOfTheWorld ? make("line.world", { x1: 0, x2: WIDTH_PX, y1: y, y2: y }) : !message && make("circle", { cx: at, cy: event.kind === "life" ? y : y - 7, r: 2.5 }),
  );
}

const slice = (top, height, ...shapes) => make("svg", { viewBox: `0 ${top} ${WIDTH_PX} ${height}`, width: WIDTH_PX, "aria-hidden": "true" }, ...shapes);

function laneNames(run, lanes, x) {
  const names = lanes.map((lane) => wrap(run.lanes[lane], Math.min(x.gap_px - 4, 2 * MARGIN_PX)));
  // A long name at the edge moves inwards.
  const middle = (lane, line) => Math.max(widthOf(line) * HALF_IN_BOLD, Math.min(x(lane), WIDTH_PX - widthOf(line) * HALF_IN_BOLD));
  const texts = names.flatMap((lines, place) => lines.map((line, index) => make("text.lane", { x: middle(lanes[place], line), y: (index + 1) * LINE_PX }, line)));
  return slice(0, LINE_PX * Math.max(...names.map(({ length }) => length)) + 4, texts);
}

// What the card of a node shows after all events up to this time: { life, parts, drawing }.
function stateAt(session, lane, time_us) {
  const event = session.run.events.findLast(({ at_us }) => at_us <= time_us)?.id ?? -1;
  const scene = sceneOf(Object.assign(session, { event, time_us }));
  const node = scene.nodes[lane];
  return { life: node.life, parts: partsOf(session, lane, event).filter(({ as, label }) => as === "role" || hasField(session, label)), drawing: drawingOfNode(session, scene, node).filter(Boolean) };
}

// A running timer is no change, or every heartbeat would bring all cards back.
function hasChanged({ status }, before, now) {
  const isTimerBar = ({ as, field }) => as === "bar" && status.picture?.nodes.some((look) => look.as === "timer" && look.of === field);
  const text = ({ life, parts, drawing }) => JSON.stringify([life, parts.filter((part) => !isTimerBar(part)), drawing.map(({ outerHTML }) => outerHTML)]);
  return text(before) !== text(now);
}

// All of a card but the name of its node.
function cardBody(before, { life, parts, drawing }) {
  const role = life !== "down" && parts.find(({ as }) => as === "role");
  const shown = parts.filter(({ as }) => as !== "role");
  const body = Picture.draw(shown, before?.parts);
  body.append(...drawing);
  const isNewRole = role && before && before.parts.every(({ as, text }) => as !== "role" || text !== role.text);
  if (role) body.prepend(make("span.picture-role", { class: isNewRole && "picture-new" }, role.text));
  if (life !== "up") body.prepend(make("i", life === "down" && shown.length > 0 ? "down, with this on its disk:" : life));
  return body;
}

// The cards of a step: all in the first step, and then those that have changed or that the sentence speaks of. Nodes that
// look alike share a card.
function cardsOf(session, steps, index) {
  const { run } = session;
  const cards = new Map();
  for (let lane = 0; lane < run.nodes; lane++) {
    const before = index > 0 ? stateAt(session, lane, steps[index - 1].at_us) : undefined;
    const now = stateAt(session, lane, steps[index].at_us);
    const isSpoken = lane === steps[index].node;
    if (!hasLane(session, lane) || (before && !isSpoken && !hasChanged(session, before, now))) continue;
    const body = cardBody(before, now);
    // A node that has come back may have nothing else to show.
    if (!body.hasChildNodes() && before && before.life !== now.life) body.append(make("i", now.life));
    if (!body.hasChildNodes()) continue;
    cards.set(body.outerHTML, { body, names: [...(cards.get(body.outerHTML)?.names ?? []), run.lanes[lane]] });
  }
  return [...cards.values()].map(({ body, names }) => {
    body.prepend(make("b", names.join(", ")));
    return make("div.state", body);
  });
}

// What stands beside the diagram in a step.
function captionOf(session, steps, index, sentence) {
  const words = [...sentence.cloneNode(true).childNodes];
  const time = make("small", `(${ms(steps[index].at_us)})`);
  return make("div.beside", make("b", `${index + 1}. `), words, " ", time, make("div.states", cardsOf(session, steps, index)));
}

// How high these captions are on paper. The figure itself may be hidden on the screen.
function heightsOf(captions) {
  const gauge = make("div.steps.gauge", captions);
  document.querySelector("main").append(gauge);
  const heights_px = captions.map(({ offsetHeight }) => offsetHeight);
  gauge.remove();
  return heights_px;
}

// `sentences` are the items of the example's list.
function tableOf(session, steps, sentences) {
  const { run } = session;
  const captions = steps.map((_, index) => captionOf(session, steps, index, sentences[index]));
  const layout = layOut(session, steps, heightsOf(captions));
  const isUsed = (lane) => lane < run.nodes || run.events.some((event) => event.lane === lane) || run.messages.some(({ to }) => to === lane);
  const lanes = [...run.lanes.keys()].filter((lane) => isUsed(lane) && hasLane(session, lane));
  const gap_px = (WIDTH_PX - 2 * MARGIN_PX) / Math.max(1, lanes.length - 1);
  const x = Object.assign((lane) => MARGIN_PX + lanes.indexOf(lane) * gap_px, { gap_px });
  const flights = flightsOf(run, layout, x).sort((one, other) => one.isStrong - other.isStrong);
  const row = ({ top, bottom, labels }, index) => {
    const lifelines = lanes.map((lane) => make("line.lifeline", { x1: x(lane), x2: x(lane), y1: top, y2: bottom }));
    const arrows = flights.filter(({ start, end }) => start.y < bottom && end.y > top).map(arrow);
    const diagram = slice(top, bottom - top, lifelines, outages(run, layout, x), arrows, labels.map((one) => label(run, one, x)));
    return make("tr", make("td", diagram), make("td", captions[index]));
  };
  const key = make("small", "Time runs downwards. × is a lost message.", run.nodes > 0 && " Boxes show nodes after a step; what is new is shaded.");
  return make("table.steps", make("thead", make("tr", make("td", laneNames(run, lanes, x)), make("td", key))), make("tbody", layout.bands.map(row)));
}

// Replaces the list of sentences in each of these figures, which are examples of one exercise.
export async function drawExamples(exercise, figures) {
  const lesson = await (await fetchFile(`${exercise}.json`)).json();
  const { examples } = lesson;
  const play = examples.some(({ run, recording }) => !run && !recording) && (await load(lesson));
  await document.fonts.ready;
  for (const figure of figures) {
    const { run, recording, mutant, start, view, steps } = examples.find(({ name }) => name === figure.dataset.example);
    const picture = pictureOf(lesson.picture, view);
    const moves = steps.flatMap(({ at_us, moves }) => moves.map((act) => ({ at_us, ...act })));
    const request = { token: start, moves, until_ms: Math.floor(steps.at(-1).at_us / 1000) + AFTER_MS };
    const session = new Session({ exercise, mutant, picture }, null);
    if ("brief" in figure.dataset) session.brief = briefOf(view);
    session.answer = run ? { run } : structuredClone(recording) ?? (await play(mutant, request));
    session.run = loadRun(session.answer, picture);
    const list = figure.querySelector("ol");
    list.replaceWith(tableOf(session, steps, list.children));
  }
}
