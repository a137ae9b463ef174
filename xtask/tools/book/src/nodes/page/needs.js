// Which moves the first screen of a puzzle offers: the kinds that its solution makes, on every node and message alike.
// In the tour, it also offers those of the puzzles before it, as far as there is room.

import { deadlineOf } from "./countdown.js";

// What takes a fault back is always offered. It shows only after the fault, which a key may have made.
const REPAIRS = ["restart", "resume", "release", "heal"];

// The kinds that come with a kind, because they do much the same, or because one is of no use without the other.
const RELATED = { cut: ["mend", "isolate"], mend: ["cut", "isolate"], partition: ["isolate"], lose_disk: ["crash"],
  duplicate: ["hold"] };

// How many buttons a node has for its moves, unless the solution needs more. Two buttons for time stand beside them.
const MAX_BUTTONS = 4;
// The faults that have a button there, each with its act.
const BUTTONS = { crash: "crash", lose_disk: "lose_disk", pause: "pause", timer: "timer", isolate: "partition" };

// The kind of a move is its act. A partition with one node on a side has a button of its own.
function kindOf({ act, side }, nodes) {
  return act === "partition" && [1, nodes - 1].includes(side.length) ? "isolate" : act;
}

const movesOf = ({ steps }) => steps.flatMap(({ moves }) => moves);

function kindsOf(moves, nodes) {
  const made = moves.map((move) => kindOf(move, nodes));
  return new Set([...REPAIRS, ...made, ...made.flatMap((kind) => RELATED[kind] ?? [])]);
}

// { kinds, offered, has(offer), deadline_us, goal }. With `isMenuNarrowed`, or if a menu is too long, it has only the
// requests that the solution makes of some node. The faults that the reader has learnt in `earlier` puzzles stay on
// offer, the latest first, but are not among the `kinds` that this one needs.
export function needsOf(puzzle, { nodes }, isMenuNarrowed, earlier = []) {
  const moves = movesOf(puzzle);
  const kinds = kindsOf(moves, nodes.length);
  // Links that are restored one by one need no button for all of them.
  if (kinds.has("mend") && moves.every(({ act }) => act !== "heal")) kinds.delete("heal");
  const requestOf = ({ node, item }) => nodes[node].menu[item];
  const requests = moves.filter(({ act }) => act === "ask").map(requestOf);
  const fits = (offered, isOnMenu) => nodes.every(({ acts, menu }) => {
    const faults = [...offered].filter((kind) => acts.includes(BUTTONS[kind]));
    return faults.length + (offered.has("ask") ? menu.filter(isOnMenu).length : 0) <= MAX_BUTTONS;
  });
  const isWholeMenu = !isMenuNarrowed && fits(kinds, () => true);
  const isOnMenu = (request) => isWholeMenu || requests.includes(request);
  const offered = new Set(kinds);
  for (const kind of kindsOf(earlier.toReversed().flatMap(movesOf), nodes.length)) {
    if (!REPAIRS.includes(kind) && (!BUTTONS[kind] || fits(new Set([...offered, kind]), isOnMenu))) offered.add(kind);
  }
  const has = ({ name, act }) => {
    if (act.act === "ask") return offered.has("ask") && isOnMenu(requestOf(act));
    return offered.has(name === "isolate" ? name : act.act);
  };
  return { kinds, offered, has, deadline_us: deadlineOf(puzzle), goal: puzzle.goal ?? "" };
}

// What can be done to a message, by kind.
const OF_MESSAGES = { lose: "lose it", hold: "hold it back", duplicate: "duplicate it" };

const wordsFor = (kinds) => Object.entries(OF_MESSAGES).filter(([kind]) => kinds.has(kind)).map(([, words]) => words);

export const hasMovesOnMessages = ({ kinds }) => wordsFor(kinds).length > 0;

// Names the moves that are offered on a message or a link, because no button shows them.
export function instructions({ kinds, offered }) {
  const words = wordsFor(offered);
  const choice = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(words);
  const ofMessages = words.length > 0 && `Click a message (an arrow) to ${choice}.`;
  return [ofMessages, kinds.has("cut") && "Click a link to cut or restore it."].filter(Boolean).join(" ");
}
