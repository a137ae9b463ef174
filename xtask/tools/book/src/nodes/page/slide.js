// A puzzle on a slide of a lecture, where a clicker steps through its solution. `lessons/web/slide-kinds.js` is the
// other side. Step 0 is the class's own play.

import { enqueue } from "./player.js";

// Only the page of a lecture has a title slide.
const figure = window.frameElement?.closest(".is-title ~ .slide figure");

export const isOnSlide = Boolean(figure);

const stepOfSlide = () => Number(figure?.dataset.step ?? 0);

// Calls `begin` when the slide needs the nodes to run: for a step of the solution, or for printing.
export function whenSlideNeedsNodes(begin) {
  const check = () => stepOfSlide() > 0 && begin();
  addEventListener("slidestep", check);
  addEventListener("slideprint", begin);
  check();
}

// `guideOf()` is the puzzle that is open.
export function followSlide(guideOf) {
  const follow = () => enqueue(() => guideOf()?.goToStep?.(stepOfSlide()));
  addEventListener("slidestep", follow);
  if (stepOfSlide() > 0) follow();
}

// The puzzle's own buttons step too, and the clicker goes on from where they have left it.
export function tellSlide({ step } = {}) {
  const isSettled = document.body.ariaBusy !== "true" && step !== undefined;
  if (isSettled && figure?.dataset.step && step !== stepOfSlide())
    figure.dispatchEvent(new CustomEvent("solutionstep", { bubbles: true, detail: step }));
}
