// A play with a sentence at each step: the solution of a puzzle. `course::lesson_plays` says what a step is.

import { make, prose } from "./dom.js";
import { button } from "./panels.js";
import { drawTime, enqueue } from "./player.js";
import { movesOf } from "./recording.js";
import { spotlightOf } from "./spotlight.js";

// How long the run goes on after a step. As in `course::lesson_plays`.
const AFTER_MS = 1000;
// How long the picture takes to get to the next step, in real time.
const GLIDE_MS = 700;

// Whether two lists have the same moves, in whatever order their fields are.
function areSame(moves, others) {
  const text = (list) => JSON.stringify(list.map((move) => Object.entries(move).sort()));
  return text(moves) === text(others);
}

export class Walkthrough {
  index = 0;

  constructor(session, steps) {
    Object.assign(this, { session, steps });
  }

  // The command that goes a step on or back, unless the reader has left the walkthrough.
  walk(by) {
    return this.session.spotlight ? this.#go(by) : undefined;
  }

  #go(by) {
    return () => enqueue(() => this.steps[this.index + by] && this.goTo(this.index + by));
  }

  #movesUpTo(index) {
    return movesOf(this.steps.slice(0, index + 1));
  }

  // Whether the moves are the walkthrough's, and not the player's own.
  get isFollowed() {
    return areSame(this.session.moves, this.#movesUpTo(this.index));
  }

  get isAtEnd() {
    return this.index === this.steps.length - 1;
  }

  // Later moves are not made yet, so a player can leave the walkthrough at any step.
  async goTo(index) {
    const { session } = this;
    const { at_us, node } = this.steps[index];
    const until_ms = Math.floor(this.steps.at(-1).at_us / 1000) + AFTER_MS;
    const isNext = index === this.index + 1;
    if (!(await session.follow(this.#movesUpTo(index), until_ms))) return;
    if (isNext && !matchMedia("(prefers-reduced-motion)").matches)
      await this.#glide(this.steps[this.index].at_us, at_us);
    this.index = index;
    session.goToTime(at_us);
    session.node = node ?? session.node;
    session.spotlight = spotlightOf(session, this.steps, index);
  }

  async #glide(from_us, to_us) {
    const begun_ms = performance.now();
    for (let share = 0; share < 1; share = (performance.now() - begun_ms) / GLIDE_MS) {
      this.session.goToTime(Math.floor(from_us + share * (to_us - from_us)));
      drawTime();
      await new Promise(requestAnimationFrame);
    }
  }

  sentence() {
    const { index, steps } = this;
    // The key makes the present sentence a new element, which a screen reader announces.
    const sentence = ({ says }, its) =>
      make(its === index ? "p.now" : "p", { "data-key": `${its} ${its === index}` }, prose(says));
    return make("div.says", { "aria-live": "polite" }, steps.map(sentence));
  }

  buttons() {
    const { index, steps, session } = this;
    const isAtStep = this.isFollowed && session.time_us === steps[index].at_us;
    return [
      button("walkthrough-back", "Back", this.#go(-1), { isOff: index === 0 }),
      button("walkthrough-next", "Next", this.#go(1), { isOff: this.isAtEnd, class: !this.isAtEnd && "primary" }),
      make("span.soft", `Step ${index + 1} of ${steps.length}`),
      !isAtStep && button("walkthrough-return", "Return to this step", this.#go(0)),
    ];
  }
}
