// The status line and the controls on the first screen of a puzzle.
// Time goes from one moment at which the reader may want to act to the next, so no move needs a slider or a quick hand.

import { moves } from "./cards.js";
import { clientLines } from "./clients.js";
import { countdown, withGrace } from "./countdown.js";
import { make, ms } from "./dom.js";
import { isWaitingForMove, narration, roleAt } from "./narration.js";
import { hasMovesOnMessages, instructions } from "./needs.js";
import { button, partition } from "./panels.js";
import { commands, onRun } from "./player.js";
import { isNotable, sceneOf } from "./scene.js";

const hasNewRole = (session, { id, lane }) =>
  (lane ?? Infinity) < session.run.nodes && roleAt(session, lane, id) !== roleAt(session, lane, id - 1);

// The events at which each button stops, by its name.
const STOPS = {
  // So every message is seen in flight.
  forward: () => true,
  // An answer, an announcement, a fault, or a new role.
  onward: (session, event) => isNotable(session.run, event) || hasNewRole(session, event),
};

export const pass = (session, name) =>
  session.passUntil((event) => STOPS[name](session, event), (end_us) => withGrace(session, end_us));

// What has just happened, where the moves on messages are, and what is being waited for.
export function happenings(session) {
  const scene = sceneOf(session);
  const told = make("span.narration", { "aria-live": session.isPlaying ? "off" : "polite" }, narration(session, scene));
  return [
    make("p", make("span.elapsed", ms(session.time_us)), told, " ", make("span.soft", instructions(session.needs))),
    ...clientLines(session, scene),
    countdown(session, scene),
  ];
}

// The moves of the selected node, and a partition if the puzzle needs one.
export function moveButtons(session) {
  const scene = sceneOf(session);
  return [moves(session, scene, scene.nodes[session.node], commands),
    make("div.partition", partition(session, scene, commands))];
}

export function timeButtons(session) {
  const leading = !isWaitingForMove(session, sceneOf(session))
    && (hasMovesOnMessages(session.needs) ? "forward" : "onward");
  const passing = (name, words, title) =>
    button(name, words, onRun(() => pass(session, name)), { title, class: name === leading && "primary" });
  return make("div.passing", passing("forward", "Next event", "Until a message arrives or a timer fires"),
    passing("onward", "Let time pass",
      "Until a node answers, reports something or changes its role, and for a second at most"));
}
