// What has just happened, in words for somebody who is new to all this.

import { exchangeOf, exchangesByRequest } from "./clients.js";
import { count, make, ms } from "./dom.js";
import { namedSentence } from "./names.js";
import { timerName } from "./offers.js";
import { colourOf, crossesCut, isBetweenNodes, isNotable, isTimer, messageOf, partsOf, reworded, rewordedValue,
  wordsOf } from "./scene.js";

// Of how many nodes it tells, if several act at one moment. Those that do the same count as one.
const MAX_NODES = 3;
// A message without a name is quoted if it has no more letters than this.
const MAX_QUOTED = 30;

const capitalised = (words) => words.replace(/^(?!n\d)./, (first) => first.toUpperCase());
const listed = (words) => new Intl.ListFormat("en-GB").format(words);

// Without the numbers by which a checker tells requests apart.
const plain = (session, words) => reworded(session, words).replace(/ \((tag \d+|c\d+#\d+)\)/, "");

const quoted = (words) => (words.startsWith("\"") ? words : `“${words}”`);

// A crash names what the disk has lost, and a note may be any text. Here both become what a node does: "crashes".
function predicate(session, { words, step, id, kind }) {
  const text = plain(session, words).replace(/^#\d+:? | \(#\d+\)/, "");
  const [, lost] = /^crashes, (\d+) unsynced/.exec(text) ?? [];
  if (lost) return `crashes and loses ${count(Number(lost), "write")} that it had not synced`;
  if (kind === "life" || /^(no longer )?(must|[a-z]+s)( |:|$)/.test(text)) {
    return text.replace(/^(\w+): (.+)$/, (_, verb, said) => `${verb} ${quoted(said)}`);
  }
  return `${step === id ? "gets the request" : "reports"} ${quoted(text.replace(/^asked: /, ""))}`;
}

export const roleAt = (session, lane, event) => partsOf(session, lane, event).find(({ as }) => as === "role")?.text;

// What a message between nodes is called.
function called(session, message) {
  const { kind, detail } = wordsOf(session, message);
  if (kind) return `“${kind}”`;
  return detail.length <= MAX_QUOTED && !detail.includes("[") ? `“${detail}”` : "a message";
}

// Whether a node's memory and disk are the same after an event as before its step.
function changesNothing(run, { lane, id, step }) {
  const [before, after] = [step - 1, id].map((event) => run.node(lane, event));
  return before.memory === after.memory && JSON.stringify(before.disk) === JSON.stringify(after.disk);
}

// What a node hears from a client, or tells it.
function toClient(session, event, message) {
  const { run } = session;
  const exchange = exchangeOf(run, message);
  if (!exchange) return predicate(session, { words: message.label, step: event.step, id: event.id });
  const [client, said] = [run.lanes[exchange.client], reworded(session, exchange.said)];
  const asks = exchangesByRequest(run).get(exchange.id).filter((one) => one.isRequest && one.event.id <= event.id);
  if (exchange.isRequest) return `is asked ${asks.length > 1 ? "again " : ""}by ${client} to ${said}`;
  const isRepeated = asks.length > 1 && said === "done" && event.step === asks.at(-1).event.id + 1
    && changesNothing(run, event);
  return `${isRepeated ? "has already applied that request, so it only " : ""}answers ${client} with ${quoted(said)}`;
}

// The events of a node that are worth telling. Its messages to itself are not, and beside news, neither are those
// without a name.
function worthTelling(session, events, isNewRole) {
  const { run } = session;
  const hasNews = isNewRole || events.some((event) => isNotable(run, event));
  return events.filter((event) => {
    const message = messageOf(run, event);
    if (!message || !isBetweenNodes(run, message)) return true;
    return message.from !== message.to && (!hasNews || wordsOf(session, message).kind);
  });
}

// What one node has done in these events, as parts of sentences. One that begins with "its" has a subject of its own.
function deeds(session, { nodes }, all) {
  const { run } = session;
  const { lane, id } = all[0];
  const role = nodes[lane].life === "up" && roleAt(session, lane, session.event);
  const isNewRole = role && role !== roleAt(session, lane, id - 1);
  const events = worthTelling(session, all, isNewRole);
  // One message to several nodes is told once.
  const receivers = (event) => {
    const messages = events.filter(({ kind }) => kind === event.kind).map((other) => messageOf(run, other));
    const alike = messages.filter((message) =>
      message && isBetweenNodes(run, message) && called(session, message) === called(session, messageOf(run, event))
    );
    return listed(new Set(alike.map(({ to }) => nodes[to].id)));
  };
  const deed = (event) => {
    const message = messageOf(run, event);
    if (isTimer(event)) {
      const [name] = timerName({ words: rewordedValue(session, event.words.slice("timer ".length)) }).split(" ");
      return name === "timer" ? "its timer fires" : `its “${name}” timer fires`;
    }
    if (!message) return predicate(session, event);
    if (!isBetweenNodes(run, message)) return toClient(session, event, message);
    if (event.kind === "lost")
      return `its ${wordsOf(session, message).kind ? called(session, message) : "message"} to ${
        receivers(event)
      } is lost`;
    if (event.kind === "receive") return `receives ${called(session, message)} from ${nodes[message.from].id}`;
    return `sends ${called(session, message)} to ${receivers(event)}`;
  };
  const told = [...new Set(events.map(deed))];
  const newRole = isNewRole && role.toLowerCase();
  if (newRole && !told.some((words) => words.includes(` ${newRole}`))) told.push(`is now ${newRole}`);
  return told.length > 0 ? told : ["handles a message to itself"];
}

// The deeds of these nodes as sentences: "n1's timer fires. It sends “Prepare” to n2 and is now preparing."
function sentencesOf({ run }, nodes, done) {
  const names = nodes.map((node) => [namedSentence(run, node.code), node]);
  const subject = names.flatMap(([name, node], place) => [
    place > 0 && (place === names.length - 1 ? " and " : ", "),
    make(`b.actor.picture-${colourOf(run, node.lane)}`, names.length === 1 ? capitalised(name) : name),
  ]);
  const isSeveral = nodes.length > 1;
  const pronoun = isSeveral ? "Each" : /^[A-Z]/.test(nodes[0].id) ? nodes[0].id : "It";
  const isClause = (words) => words.startsWith("its ");
  // A timer comes before what it causes, and a loss after it.
  const [opening, rest] = isClause(done[0]) ? [done[0].slice("its ".length), done.slice(1)] : [undefined, done];
  const predicates = listed(rest.filter((words) => !isClause(words)));
  const closing = rest.filter(isClause).map((words) => `${capitalised(words)}. `);
  if (!opening) return [isSeveral && "Each of ", ...subject, ` ${predicates}. `, ...closing];
  const first = isSeveral ? ["At each of ", ...subject, `, the ${opening}. `] : [...subject, `’s ${opening}. `];
  return [...first, predicates && `${pronoun} ${predicates}. `, ...closing];
}

function sentences(session, scene, events) {
  const ofWorld = events.filter(({ lane }) => lane === null).map(({ words }) =>
    make("span", `${capitalised(plain(session, words))}. `)
  );
  const doers = new Map();
  for (const node of scene.nodes) {
    const its = events.filter((event) => event.lane === node.lane);
    const done = its.length > 0 && deeds(session, scene, its).join("\n");
    if (done) doers.set(done, [...(doers.get(done) ?? []), node]);
  }
  const tell = ([done, nodes]) => make("span", sentencesOf(session, nodes, done.split("\n")));
  const told = [...doers].slice(0, MAX_NODES).map(tell);
  const others = [...doers.values()].slice(MAX_NODES).flat().length;
  return [...ofWorld, ...told, others > 0 && `And so on, at ${count(others, "more node")}. `];
}

// A cut stops only what is sent after it.
function stillArriving(scene) {
  const number = scene.messages.filter((message) => crossesCut(scene, message)).length;
  return number > 0
    && make("span.fault",
      `${count(number, "message")} ${number === 1 ? "was" : "were"} sent before the cut, and will still arrive. `);
}

// The messages that have come and gone since the reader last saw the picture.
function passedOver({ run, time_us, undos }) {
  const from_us = undos.at(-1)?.time_us ?? time_us;
  const isOnLink = (message) => message && isBetweenNodes(run, message) && message.from !== message.to;
  const between = run.events.filter((event) =>
    event.at_us > from_us && event.at_us < time_us && isOnLink(messageOf(run, event))
  );
  const [arrived, lost] = ["receive", "lost"].map((kind) => between.filter((event) => event.kind === kind).length);
  const parts = [arrived > 0 && `${count(arrived, "message")} arrived`,
    lost > 0 && `${count(lost, "message")} got lost`].filter(Boolean);
  return parts.length > 0 && make("span.soft", `Meanwhile, ${listed(parts)}.`);
}

// Whether nothing has been done, and nothing is under way.
export function isWaitingForMove({ moves, answer }, { nodes, messages }) {
  return moves.length + answer.schedule.length + messages.length === 0
    && nodes.every(({ timers }) => timers.length === 0);
}

export function narration(session, scene) {
  const { run, answer, time_us } = session;
  const made = answer.moves[session.movesDone - 1];
  if (isWaitingForMove(session, scene))
    return [make("b", "Begin with a move:"), " click a node, and choose one of its moves below. Then let time pass."];
  if (!made && time_us === session.opens_us) {
    const given = answer.schedule.length > 0
      && ` ${session.opens_us > 0 ? "This has happened or will happen" : "This will happen"} by itself: ${
        reworded(session, answer.schedule.join("; "))
      }.`;
    return [make("b", "Time stands still until you let it pass."), " Click a node to see its moves below.", given];
  }
  const isJustMade = made?.move.at_us === time_us;
  // The first event of a fired timer is the jump of the node's clocks by which the simulator does it.
  const first = isJustMade ? (made.event ?? Infinity) + Number(made.move.act === "timer") : 0;
  const events = run.events.filter(({ id, at_us }) => at_us === time_us && id >= first && id <= session.event);
  const told = sentences(session, scene, events).filter(Boolean);
  if (isJustMade)
    return [...(told.length > 0 ? told : [`Your move: ${plain(session, made.words)}. `]), stillArriving(scene)];
  if (told.length > 0) return [...told, passedOver(session)];
  const since = made ? `Your last move was ${ms(Math.round((time_us - made.move.at_us) / 1000) * 1000)} ago. ` : "";
  return [`No node has answered or changed its role. ${since}`, passedOver(session)];
}
