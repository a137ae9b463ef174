// The state at the event that is shown: what the run says, with what only the moves know.

const SOON_US = 30_000;

const isTimer = (event) => event.kind === "note" && event.step === event.id && event.words.startsWith("timer ");

// Whether an event is more than nodes talking to each other and timers firing.
export function isNotable(run, event) {
  if (event.message === undefined) return !isTimer(event);
  return !isBetweenNodes(run, messageOf(run, event));
}

let last = null;

// { nodes, messages, isCut(from, to), isAnyCut, step }, where step is the events of the last step.
// A node's id is "n1", and its name may say more: "n1 (g1)".
export function sceneOf({ run, answer, event }) {
  if (last?.run !== run || last.event !== event) {
    const { nodes, messages } = run.at(event);
    const cuts = answer.cuts.findLast((cuts) => cuts.event <= event)?.links ?? [];
    const first = run.event(event)?.step ?? event;
    const talk = nodeLogsOf(run, event);
    last = {
      run,
      event,
      nodes: nodes.map((node, lane) => ({ ...node, lane, id: `n${lane + 1}`, ...answer.nodes[lane], talk: talk[lane] })),
      messages: [...messages, ...heldCopies(run, messages, answer, event)]
        .filter((message) => isBetweenNodes(run, message))
        .map((message) => withMoves(message, answer, event)),
      isCut: (from, to) => cuts.some((link) => link[0] === from && link[1] === to),
      isAnyCut: cuts.length > 0,
      step: run.events.slice(Math.max(first, 0), event + 1),
    };
  }
  return last;
}

// Whether no message is about to arrive: those that are held, very late, or wait for a paused node are not worth watching.
export function isSilent({ nodes, messages }, time_us) {
  const isSoon = ({ due_us, lost_us }) => (due_us ?? lost_us ?? Infinity) - time_us < SOON_US;
  return messages.every((message) => message.isHeld || nodes[message.to].life === "paused" || !isSoon(message));
}

export const isBetweenNodes = (run, { from, to }) => from < run.nodes && to < run.nodes;

// A run has its messages in the order of their ids, and all of them.
export const messageOf = (run, event) => run.messages[event.message];

// For each node what it was asked for, what it has answered or announced, and its crashes: [{ event, words, kind }].
function nodeLogsOf(run, until) {
  const talk = Array.from({ length: run.nodes }, () => []);
  for (const event of run.events.slice(0, until + 1)) {
    const message = event.kind === "send" && messageOf(run, event);
    if (message && !isBetweenNodes(run, message)) {
      talk[message.to]?.push({ event, words: message.label, kind: "asked" });
      talk[message.from]?.push({ event, words: message.label, kind: "said" });
    } else if (event.kind === "life") {
      talk[event.lane]?.push({ event, words: event.words, kind: "life" });
    } else if (event.kind === "note" && !isTimer(event)) {
      const kind = event.step === event.id ? "asked" : event.tone === "fault" ? "life" : "said";
      talk[event.lane]?.push({ event, words: event.words, kind });
    }
  }
  return talk;
}

// For a run, a message that has arrived is not in flight. But a copy of it may still be held back.
function heldCopies(run, inFlight, answer, event) {
  if (!answer.moves.some(({ move }) => move.act === "hold")) return [];
  const listed = new Set(inFlight.map(({ id }) => id));
  const isMissing = (message) => message.sent <= event && !listed.has(message.id) && withMoves(message, answer, event).isHeld;
  return run.messages.filter(isMissing).map((message) => ({ ...message, due_us: null, lost_us: null }));
}

// Adds `isHeld`, and `stopped_us`: when a move stops it on its way, even if that is later.
function withMoves(message, answer, event) {
  const concerns = ({ move }) => move.from === message.from && move.to === message.to && move.nth === message.nth;
  const moves = answer.moves.filter((made) => made.event !== null && concerns(made));
  const done = (...acts) => moves.filter((made) => made.event <= event && acts.includes(made.move.act)).length;
  const stop = moves.find(({ move }) => ["hold", "lose"].includes(move.act));
  return { ...message, isHeld: done("hold") > done("release", "lose"), stopped_us: stop?.move.at_us ?? null };
}
