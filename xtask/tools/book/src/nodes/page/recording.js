// An example opens from its recording, so that nobody waits for a compiler just to look at it.

const WATCH_ONLY = "This copy of the book has only a recording of this example, so you can make no moves in it.";

// The moves that these steps make.
export const movesOf = (steps) => steps.flatMap(({ at_us, moves }) => moves.map((act) => ({ at_us, ...act })));

// A recording has all moves of its example. For a play with only the first ones, it holds until just before the next.
function withFirstMoves(recording, number, at_us) {
  const next = recording.moves[number];
  if (!next) return recording;
  const until_us = Math.max(at_us, next.move.at_us - 1);
  const valid_events =
    Inspector.load(recording.run).events.filter((event) =>
      event.at_us <= until_us && event.id < (next.event ?? Infinity)
    ).length;
  const promises = recording.promises.map((promise) =>
    promise.broken?.event < valid_events ? promise : { ...promise, broken: null }
  );
  return { ...recording, moves: recording.moves.slice(0, number), until_ms: until_us / 1000, valid_events, promises,
    end: null, token: null };
}

// What the nodes would answer for an example up to the last of these steps, or nothing if it has no recording.
export function recordedAnswer({ run, recording }, steps, canRun) {
  const { at_us } = steps.at(-1);
  // An example of chapter 1 has no nodes that run here, and only a diagram.
  if (run)
    return { run, until_ms: Math.ceil(at_us / 1000), end: { kind: "bound" }, moves: [], nodes: [], cuts: [],
      promises: [] };
  if (!recording) return undefined;
  const answer = withFirstMoves(structuredClone(recording), movesOf(steps).length, at_us);
  return canRun ? answer
    : { ...answer, no_moves: WATCH_ONLY,
      end: answer.end ?? { kind: "bound", words: "The recording goes no further." } };
}

// A function like that of `load` in module.js. It gives this answer first, and calls `loadNodes` only when it is asked
// for more.
export function beginningWith(answer, loadNodes) {
  const unused = [answer];
  let play;
  return async (mutant, request) => unused.pop() ?? (play ??= await loadNodes())(mutant, request);
}
