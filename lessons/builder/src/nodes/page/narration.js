// What has just happened, in words for somebody who is new to all this.

import { count, make, ms } from "./dom.js";
import { timerName } from "./offers.js";
import { isBetweenNodes, isTimer, messageOf, partsOf, reworded, wordsOf } from "./scene.js";

// Of how many nodes it tells, if several act at one moment.
const MAX_NODES = 3;

const capitalised = (words) => words.replace(/^(?!n\d)./, (first) => first.toUpperCase());
const listed = (words) => new Intl.ListFormat("en-GB").format(words);

// Without the numbers by which a checker tells requests apart.
const plain = (session, words) => reworded(session, words).replace(/ \((tag \d+|c\d+#\d+)\)/, "");

export const roleAt = (session, lane, event) => partsOf(session, lane, event).find(({ as }) => as === "role")?.text;

// What one node has done in these events, as parts of a sentence.
function deeds(session, { nodes }, events) {
  const { run } = session;
  const called = (message) => {
    const { kind, detail } = wordsOf(session, message);
    return `“${kind || detail}”`;
  };
  // One message to several nodes is told once.
  const receivers = (event) => {
    const messages = events.filter(({ kind }) => kind === event.kind).map((other) => messageOf(run, other));
    const alike = messages.filter((message) => message && isBetweenNodes(run, message) && called(message) === called(messageOf(run, event)));
    return listed(new Set(alike.map(({ to }) => nodes[to].id)));
  };
  const deed = (event) => {
    const message = messageOf(run, event);
    if (isTimer(event)) return `its timer ends (${timerName({ words: event.words.slice("timer ".length) }).split(" ")[0]})`;
    if (!message) return plain(session, event.words);
    if (!isBetweenNodes(run, message)) return plain(session, message.label);
    if (event.kind === "lost") return `its ${called(message)} to ${receivers(event)} is lost`;
    if (event.kind === "receive") return `receives ${called(message)} from ${nodes[message.from].id}`;
    return `sends ${called(message)} to ${receivers(event)}`;
  };
  const { lane, id } = events[0];
  const role = nodes[lane].life === "up" && roleAt(session, lane, session.event);
  const isNewRole = role && role !== roleAt(session, lane, id - 1);
  return [...new Set(events.map(deed)), ...(isNewRole ? [`is now ${role}`] : [])];
}

function sentences(session, scene, events) {
  const ofWorld = events.filter(({ lane }) => lane === null).map(({ words }) => make("span", `${capitalised(plain(session, words))}. `));
  const ofNodes = scene.nodes.map((node) => [node, events.filter(({ lane }) => lane === node.lane)]).filter(([, its]) => its.length > 0);
  const told = ofNodes.slice(0, MAX_NODES).map(([{ id }, its]) => make("span", make("b", `${id}: `), `${deeds(session, scene, its).join("; ")}. `));
  return [...ofWorld, ...told, ofNodes.length > MAX_NODES && `And so on, at ${count(ofNodes.length - MAX_NODES, "more node")}. `];
}

// The messages that have come and gone since the reader last saw the picture.
function passedOver({ run, time_us, undos }) {
  const from_us = undos.at(-1)?.time_us ?? time_us;
  const between = run.events.filter((event) => event.at_us > from_us && event.at_us < time_us && event.message !== undefined && isBetweenNodes(run, messageOf(run, event)));
  const [arrived, lost] = ["receive", "lost"].map((kind) => between.filter((event) => event.kind === kind).length);
  const parts = [arrived > 0 && `${count(arrived, "message")} arrived`, lost > 0 && `${count(lost, "message")} got lost`].filter(Boolean);
  return parts.length > 0 && make("span.soft", `Meanwhile, ${listed(parts)}.`);
}

// Whether nothing has been done, and nothing is under way.
export function isWaitingForMove({ moves, answer }, { nodes, messages }) {
  return moves.length + answer.schedule.length + messages.length === 0 && nodes.every(({ timers }) => timers.length === 0);
}

export function narration(session, scene) {
  const { run, answer, time_us } = session;
  const made = answer.moves[session.movesDone - 1];
  if (isWaitingForMove(session, scene)) return [make("b", "Begin with a move:"), " press a blue button of a node. Then let time pass, and see what comes of it."];
  if (!made && time_us === session.opens_us) {
    const given = answer.schedule.length > 0 && ` This will happen by itself: ${reworded(session, answer.schedule.join("; "))}.`;
    return [make("b", "Time stands still until you let it pass."), " Make a move with the blue buttons of a node, or first watch what the nodes do.", given];
  }
  const isJustMade = made?.move.at_us === time_us;
  const first = isJustMade ? (made.event ?? Infinity) : 0;
  const events = run.events.filter(({ id, at_us }) => at_us === time_us && id >= first && id <= session.event);
  const told = sentences(session, scene, events).filter(Boolean);
  if (isJustMade) return told.length > 0 ? told : [`Your move: ${plain(session, made.words)}.`];
  if (told.length > 0) return [...told, passedOver(session)];
  const since = made ? `Your last move was ${ms(Math.round((time_us - made.move.at_us) / 1000) * 1000)} ago. ` : "";
  return [`No node has anything new to report. ${since}`, passedOver(session)];
}
