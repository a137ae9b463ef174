// What has gone wrong in a puzzle, as one sentence.
//
// A puzzle's `verdict` names a pattern: `course::lesson_plays::Verdict` lists them. Each has a function here
// that looks for it in the run up to the violation. It returns a sentence with the ids of nodes, or nothing if the
// reader has broken a promise in another way.

import { exchangesByRequest } from "./clients.js";
import { messageOf, reworded } from "./scene.js";

const idOf = (lane) => `n${lane + 1}`;
const lanesOf = (run) => Array.from({ length: run.nodes }, (_, lane) => lane);
const listed = (words) => new Intl.ListFormat("en-GB").format(words);
const times = (count) => (count === 2 ? "twice" : `${count} times`);
const eventsUpTo = (run, event) => run.events.slice(0, event + 1);

// A field of a node after an event. A node that is down has none.
const fieldOf = (run, lane, event, path) => Values.at(Values.tree(run.node(lane, event).memory), path);
const itemsOf = (run, lane, event, path) => fieldOf(run, lane, event, path)?.items.map(({ value }) => value.text) ?? [];

function repeatedDeposit(run, event) {
  const amounts = new Map();
  for (const arrival of eventsUpTo(run, event).filter(({ kind }) => kind === "receive")) {
    const balance = (at) => Number(fieldOf(run, arrival.lane, at, "kept.ledger.balances.0")?.text);
    const amount = balance(arrival.id) - balance(arrival.id - 1);
    if (!(amount > 0)) continue;
    const { from, label } = messageOf(run, arrival);
    const request = `${from} ${Values.at(Values.tree(label), "number").text}`;
    if (amounts.has(request))
      return `${idOf(arrival.lane)} made one deposit of ${amount} twice, although ${idOf(from)} wanted it only once`;
    amounts.set(request, amount);
  }
  return undefined;
}

function missingValue(run, event) {
  const running = lanesOf(run).filter((lane) => run.node(lane, event).life === "up");
  const valuesOf = (lane) => itemsOf(run, lane, event, "values");
  const value = running.flatMap(valuesOf).find((value) => running.some((lane) => !valuesOf(lane).includes(value)));
  if (!value) return undefined;
  const having = running.filter((lane) => valuesOf(lane).includes(value)).map(idOf);
  const lacking = running.map(idOf).filter((id) => !having.includes(id));
  const [lack, have] = [lacking.length > 1 ? "lack" : "lacks", having.length > 1 ? "have" : "has"];
  return `${listed(lacking)} still ${lack} the value ${value}, although ${
    listed(having)
  } ${have} it and all links work`;
}

// A node that does not lead sends the client on, and that is no answer.
const ANSWER = /^(written|done|nil|\d+|".*")$/;

// The answered requests, in the order of their answers: [{ isRead, values, lane, asked, answered }]. `values` are the
// numbers that were written or read, the latest last. `asked` and `answered` are events.
function operationsOf(run, event) {
  const operations = [...exchangesByRequest(run).values()].flatMap(([request, ...later]) => {
    const answer = later.find((one) => !one.isRequest && one.event.id <= event && ANSWER.test(one.said));
    if (!answer) return [];
    const written = request.said.match(/\d+/g);
    return { isRead: !written, values: written ?? answer.said.match(/\d+/g) ?? [], lane: answer.node,
      asked: request.event.id, answered: answer.event.id };
  });
  return operations.sort((one, other) => one.answered - other.answered);
}

// The operations that were finished before a read began, and have a newer value than it has returned.
function missedBy(read, operations) {
  const before = ({ asked }) => operations.filter(({ answered }) => answered < asked);
  const isLater = (other) =>
    read.values.length === 0 || before(other).some(({ values }) => values.includes(read.values.at(-1)));
  return before(read).filter((other) =>
    other.values.length > 0 && !read.values.includes(other.values.at(-1)) && isLater(other)
  );
}

// `subject` is what the lesson calls the thing that is read, and `written` writes the numbers in it as the cards do.
const staleRead = (subject, written) => (run, event) => {
  const operations = operationsOf(run, event);
  const read = operations.findLast((one) => one.isRead && missedBy(one, operations).length > 0);
  if (!read) return undefined;
  const missed = missedBy(read, operations);
  const { isRead, lane, values } = missed.findLast((one) => !one.isRead) ?? missed.at(-1);
  const isEmpty = read.values.length === 0;
  const who = lane === read.lane ? "it" : idOf(lane);
  const earlier = isRead ? `already answered an earlier read with ${isEmpty ? "" : "the newer "}`
    : `confirmed the ${isEmpty ? "" : "later "}write of `;
  return `${idOf(read.lane)} answered that ${subject} is ${
    isEmpty ? "empty" : written(read.values)
  }, although ${who} had ${earlier}${written(values)}`;
};

const quoted = (values) => `“${values.join(" ")}”`;

function twoLeaders(run, event) {
  const leaders = lanesOf(run).filter((lane) =>
    run.node(lane, event).life === "up" && fieldOf(run, lane, event, "followed")?.text === "None"
  );
  return leaders.length > 1
    ? `${listed(leaders.map(idOf))} ${
      leaders.length > 2 ? "all" : "both"
    } still lead, although they can hear each other` : undefined;
}

function twoVotes(run, event) {
  const { lane, step } = run.event(event);
  if (step === undefined) return undefined;
  const [before, after] = [step - 1, event].map((at) => ({ term: fieldOf(run, lane, at, "term")?.text,
    vote: fieldOf(run, lane, at, "vote")?.text })
  );
  if (before.term !== after.term || before.vote === after.vote || [before.vote, after.vote].includes("None"))
    return undefined;
  const candidate = ({ vote }) => (vote === idOf(lane) ? "itself" : vote);
  return `${idOf(lane)} voted twice in term ${after.term}: first for ${candidate(before)}, and then for ${
    candidate(after)
  }`;
}

function lostEntry(run, event) {
  const leader = run.event(event).lane;
  if (leader === null || fieldOf(run, leader, event, "role")?.text !== "Leader") return undefined;
  const log = itemsOf(run, leader, event, "log");
  // A node announces each entry that it applies.
  for (const { id, lane } of eventsUpTo(run, event).filter(({ kind, step, id }) => kind === "note" && step !== id)) {
    const applied = itemsOf(run, lane, id, "log").slice(0, Number(fieldOf(run, lane, id, "applied")?.text));
    // An entry is written as "c2/1": command 2, of term 1.
    const command = applied.find((entry) => !log.includes(entry))?.match(/^c(\d+)\//)?.[1];
    if (command)
      return `${idOf(leader)} became the leader without command ${command} in its log, although ${
        idOf(lane)
      } had already applied that command`;
  }
  return undefined;
}

function repeatedAppend(run, event) {
  for (const lane of lanesOf(run)) {
    const values = fieldOf(run, lane, event, "state.strings")?.items[0]?.value.text.match(/\d+/g) ?? [];
    const repeated = values.find((value, place) => values.indexOf(value) < place);
    const count = values.filter((value) => value === repeated).length;
    if (repeated)
      return `${idOf(lane)} wrote ${quoted([repeated])} into x ${
        times(count)
      }, although the client wanted it only once`;
  }
  return undefined;
}

const staleGet = staleRead("x", quoted);

const PATTERNS = { repeated_deposit: repeatedDeposit, missing_value: missingValue,
  stale_read: staleRead("the value", String), two_leaders: twoLeaders, two_votes: twoVotes, lost_entry: lostEntry,
  stale_get: staleGet, repeated_append: (run, event) => repeatedAppend(run, event) ?? staleGet(run, event) };

// For a run that does not have the pattern of its puzzle. The name of one promise needs a chapter to explain it.
function plainly({ name, words }) {
  return name === "every_history_is_linearizable"
    ? "a client got an answer that does not fit the other requests and answers"
    : `the nodes broke their promise “${words}”`;
}

// The id of a node keeps its small letter.
const capitalised = (text) => text.replace(/^[a-z](?=[a-z]*\b)/, (letter) => letter.toUpperCase());

// The checker tells requests apart by tags of its own, which the picture does not show: "(tag 0)", or "(tag 0, +100 to
// account 1)".
const withoutTags = (text) => text.replace(/ \(tag \d+\)/g, "").replace(/\(tag \d+, /g, "(");

// `violation` is one of the session's, and has already happened.
export function verdictOf(session, puzzle, violation) {
  const { event, happened } = violation.broken;
  const sentence = puzzle.verdict ? (PATTERNS[puzzle.verdict](session.run, event) ?? plainly(violation)) : happened;
  return `${capitalised(reworded(session, withoutTags(sentence)))}.`;
}
