// How much time is left until the deadline of a puzzle whose goal is that something lasts.

import { make } from "./dom.js";

// A contract's time is a multiple of this.
const UNIT_US = 100_000;
// A play is judged so much later, when the messages that were in flight have arrived. As in `harness::play::Deadline`.
const [MIN_GRACE_US, MAX_GRACE_US] = [13_000, 14_000];

// The time that the nodes get after the last move, if the puzzle has a deadline. The last step of its solution is then
// at that deadline.
export function deadlineOf({ steps }) {
  const wait_us = steps.at(-1).at_us - steps.findLast(({ moves }) => moves.length > 0).at_us;
  const grace_us = wait_us % UNIT_US;
  return wait_us > UNIT_US && grace_us >= MIN_GRACE_US && grace_us <= MAX_GRACE_US ? wait_us - grace_us : undefined;
}

// Whether the deadline is over after this time, and the play not yet judged.
const isInGrace = (passed_us, deadline_us) => passed_us >= deadline_us && passed_us < deadline_us + MAX_GRACE_US;

// A click that would end at the deadline goes on until the play is judged.
export function withGrace(session, end_us) {
  const { deadline_us } = session.needs;
  const last = session.moves[session.movesDone - 1];
  return deadline_us && last && isInGrace(end_us - last.at_us, deadline_us) ? last.at_us + deadline_us + MAX_GRACE_US
    : end_us;
}

const seconds = (time_us) => `${Math.ceil(time_us / UNIT_US) / 10} s`;

// Nothing before the first move.
export function countdown(session, { isAnyCut, nodes }) {
  const { deadline_us } = session.needs;
  const last = session.moves[session.movesDone - 1];
  if (!deadline_us || !last) return undefined;
  const line = (passed_us, words) =>
    make("p.countdown", make("progress", { max: deadline_us, value: passed_us, "aria-hidden": "true" }), words);
  if (isAnyCut) return line(0, `The ${seconds(deadline_us)} begin when all links work.`);
  if (nodes.some(({ life }) => life === "paused"))
    return line(0, `The ${seconds(deadline_us)} begin when no node is paused.`);
  const passed_us = session.time_us - last.at_us;
  if (isInGrace(passed_us, deadline_us))
    return line(deadline_us, `The ${seconds(deadline_us)} are over. Let the last messages arrive.`);
  if (passed_us > deadline_us)
    return line(deadline_us, `The ${seconds(deadline_us)} are over, and the goal is not reached. Try other moves.`);
  return line(passed_us, [make("b", `${seconds(deadline_us - passed_us)} to go. `),
    `Each move starts the ${seconds(deadline_us)} again.`]);
}
