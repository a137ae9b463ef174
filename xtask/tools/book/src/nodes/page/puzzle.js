// A puzzle: its task, its hint, its walkthrough, its verdict, and the same moves against the right code.

import { byId, make, prose } from "./dom.js";
import { focusOn } from "./keys.js";
import { happenings, moveButtons, timeButtons } from "./moments.js";
import { needsOf } from "./needs.js";
import { button, violation as checkerText } from "./panels.js";
import { commands, enqueue } from "./player.js";
import { sceneOf } from "./scene.js";
import { localStore } from "./storage.js";
import { verdictOf } from "./verdict.js";
import { Walkthrough } from "./walkthrough.js";

const storageKey = (exercise, { name }) => `faultlines solved ${exercise}/${name}`;

export const isSolved = (exercise, puzzle) => localStore.get(storageKey(exercise, puzzle)) !== null;

const action = (name, words, work, more) => button(name, words, () => enqueue(work), more);

// The verdict may be out of sight. A reader who uses Tab goes on from the verdict.
function goToVerdict(section) {
  if (document.activeElement.matches("button:focus-visible")) focusOn("#moments .solved");
  section?.scrollToMoral();
  byId("moments").scrollIntoView({ block: "nearest" });
}

// It shows only to a reader who comes by with Tab. It names the keys for messages where the first screen has moves on
// them.
function keysButton(needs) {
  const named = (key, words) => [" ", make("kbd", key), ` ${words}`];
  const ofMessages = needs?.offered.has("lose") && make("span", named("m", "message,"), named("l", "lose,"));
  return button("all-keys", ["Keys:", ofMessages, make("span", named("?", "all"))], commands.showKeys, {
    "aria-keyshortcuts": "?",
  });
}

const tag = (words, kind) => make("span.tag", { class: kind }, words);

// What stands above the picture: the title, the goal and the bug.
export function task(exercise, puzzle, { promise = puzzle.breaks.replaceAll("_", " "), isFixed = false } = {}) {
  const { title, bug, goal } = puzzle;
  const label = isFixed ? tag("Fixed", "good") : tag("Bug", "fault");
  return [
    make("div.heading", make("h2", title), isSolved(exercise, puzzle) ? tag("✓ Solved", "good tick") : tag("Puzzle")),
    make("p.goal", tag("Goal"), " ", make("span", goal ? prose(goal) : `Break the promise “${promise}”.`)),
    make("p.bug", { class: isFixed && "fixed" }, label, " ", make("span", prose(bug))),
  ];
}

// What stands below the picture: a status line, the main controls, and the lesser ones.
const below = (status, controls,
  lesser) => [make("div.status", status), make("div.controls", controls, make("div.lesser", lesser))];

export class Puzzle {
  #around;
  #hasHint = false;
  // Whether the reader has asked for all moves and panels.
  #isWorkbench = false;
  // Whether "Solved" was shown when the page was last drawn; null while a play is being opened.
  #wasSolved = null;
  // Whether this is the reader's own play. The walkthrough and a link are plays apart from it, and solve nothing.
  #isOwn = false;
  // The walkthrough that shows how to solve it, while it is shown.
  #walkthrough = null;

  // `around.open(name, token, mutant)` puts a play into the session. `around.next()` is what comes after this puzzle,
  // and `around.section` its section of the tour.
  // `around.earlier` are the puzzles before it there.
  constructor(session, puzzle, around) {
    Object.assign(this, { session, puzzle });
    this.#around = around;
  }

  // Goes to the reader's own play, where they have left it.
  async openOwnPlay() {
    [this.#isOwn, this.#walkthrough, this.#wasSolved] = [true, null, null];
    const { session, puzzle } = this;
    await this.#around.open(`puzzle ${puzzle.name}`, puzzle.start, puzzle.mutant);
    if (session.run) await session.openAt(puzzle.opens_at_us);
    if (session.run && session.moves.length === 0) session.node = this.#firstNode ?? session.node;
  }

  // Of several kinds of nodes, one whose menu matters. If that kind has a leader, the others would only refer a client
  // to it.
  get #firstNode() {
    const asked = this.puzzle.steps.flatMap(({ moves }) => moves).find(({ act }) => act === "ask");
    if (!asked) return undefined;
    const { nodes } = sceneOf(this.session);
    const isItsLeader = ({ role, menu }) => role?.text === "Leader" && menu.join() === nodes[asked.node].menu.join();
    return nodes.find(isItsLeader)?.lane ?? asked.node;
  }

  async #showWalkthrough() {
    [this.#isOwn, this.#walkthrough] = [false, new Walkthrough(this.session, this.puzzle.steps)];
    await this.#around.open(null, this.puzzle.start, this.puzzle.mutant);
    this.session.opens_us = this.puzzle.opens_at_us;
    await this.#walkthrough.goTo(0);
  }

  // The step of the solution that is shown, counted from 1. It is 0 in the reader's own play.
  get step() {
    return this.#walkthrough ? this.#walkthrough.index + 1 : 0;
  }

  async goToStep(step) {
    if (step === this.step) return;
    if (step === 0) return this.openOwnPlay();
    if (!this.#walkthrough || this.#isCompared) await this.#showWalkthrough();
    await this.#walkthrough.goTo(step - 1);
  }

  get #isLink() {
    return !this.#isOwn && !this.#walkthrough;
  }

  get isFirstScreen() {
    return !this.#isLink && !this.#isWorkbench;
  }

  // In a lesson, choosing among the requests is a part of the puzzle. The tour spares its reader that.
  get needs() {
    return needsOf(this.puzzle, this.session.answer, Boolean(this.#around.section), this.#around.earlier);
  }

  // Whether the panel says what has gone wrong, so that the picture need not.
  get tellsVerdict() {
    return !this.#isLink && Boolean(this.#violation);
  }

  // Whether the right code runs.
  get #isCompared() {
    return !this.session.status.mutant;
  }

  // Any promise counts: whoever breaks one has found the bug.
  get #violation() {
    const { session } = this;
    const past = session.run && !this.#isCompared
      ? session.violations.filter(({ broken }) => broken.event <= session.event) : [];
    return past.find(({ name }) => name === this.puzzle.breaks) ?? past[0];
  }

  // Notes that the puzzle is solved or its solution shown, if it is.
  remember() {
    const { section } = this.#around;
    const isSolvedNow = this.tellsVerdict && this.#isOwn;
    if (this.tellsVerdict) section?.revealMoral();
    if (isSolvedNow) {
      localStore.set(storageKey(this.session.status.exercise, this.puzzle), "");
      section?.markSolved();
    }
    if (isSolvedNow && this.#wasSolved === false) requestAnimationFrame(() => goToVerdict(section));
    if (this.session.run) this.#wasSolved = isSolvedNow;
  }

  // Plays the same moves with this mutant, or with the right code. If that fails, the last run and its code stay.
  async #runWith(mutant) {
    const { session } = this;
    const before = session.status.mutant;
    session.status.mutant = mutant;
    session.isPlaying = false;
    await session.replay();
    if (session.failure) session.status.mutant = before;
  }

  get walkthrough() {
    return this.#walkthrough;
  }

  panel() {
    const { session, puzzle } = this;
    const promise = session.answer.promises.find(({ name }) => name === puzzle.breaks)?.words;
    return task(session.status.exercise, puzzle, { promise, isFixed: this.#isCompared });
  }

  #compared() {
    const { session } = this;
    const isWalkthrough = this.#walkthrough?.isFollowed && this.#walkthrough.isAtEnd;
    // The link is on the page of the lesson, around this frame.
    const repository = window.frameElement?.ownerDocument.querySelector("a[title=\"Git repository\"]")?.href;
    const report = repository ? `report the link to this play at ${repository}`
      : "give the link to this play to whoever publishes the site";
    const verdict = session.violations.length === 0 ? "It keeps its promises."
      : `It breaks a promise, too. That is a bug of the course; please ${report}.`;
    const status = [
      make("p", { role: "status" }, make("b", "The right code, with the same moves. "), verdict),
      make("p", !isWalkthrough && make("span.soft", "With the moves of our solution: "), prose(this.puzzle.right)),
    ];
    const back = action("compare", "Back to the bug", () => this.#runWith(this.puzzle.mutant));
    if (this.#isLink) return below(status, [back], []);
    return below([...status, ...(session.needs ? happenings(session).slice(0, 1) : [])], [this.#next(false), back,
      session.needs && timeButtons(session)], [this.#more()]);
  }

  #next(isLeading) {
    const next = this.#around.next();
    return next && action("next", `${next.words} ›`, next.go, { class: isLeading && "primary" });
  }

  #more() {
    const words = [this.#isWorkbench ? "Fewer" : "More", make("span.if-wide", " controls")];
    return action("more", words, () => (this.#isWorkbench = !this.#isWorkbench), {
      "aria-expanded": String(this.#isWorkbench),
    });
  }

  // What has gone wrong as one sentence, and folded below it the checker's own words.
  #verdict(violation) {
    const { session, puzzle } = this;
    return [
      make("p.verdict", prose(verdictOf(session, puzzle, violation))),
      make("details.checker", make("summary", "What the checker says"),
        checkerText(session, sceneOf(session), commands)),
    ];
  }

  #solved(violation, compare) {
    const status = [
      make("p.solved", { role: "status", "data-key": "solved", tabindex: -1 }, "✓ Solved"),
      ...this.#verdict(violation),
      violation.name !== this.puzzle.breaks
      && make("p", "That is not the goal that was set, but it shows the bug, so it counts."),
    ];
    return below(status, [this.#next(true), compare], [button("again", "Start over", commands.startOver),
      this.#more()]);
  }

  #unsolved() {
    const { session, puzzle } = this;
    const { needs } = session;
    const hasBegun = session.moves.length > 0 || session.time_us !== session.opens_us;
    const again = hasBegun && button("again", "Start over", commands.startOver);
    const lesser = [
      needs && session.undos.length > 0
      && button("undo", "Undo", commands.undo, { title: "Takes back your last move or step" }),
      !needs && again,
      action("hint", "Hint", () => (this.#hasHint = !this.#hasHint), { "aria-expanded": String(this.#hasHint) }),
      this.#more(),
      keysButton(needs),
    ];
    const ways = [action("way", "Show a solution", () => this.#showWalkthrough()), " ", needs && again];
    const words = [make("b", "Hint: "), ...prose(puzzle.hint), " ", ...ways];
    // It comes last, so that no button moves when it opens.
    const hint = this.#hasHint && make("p.hint", { role: "status" }, words);
    return [
      ...(needs ? below(happenings(session), [...moveButtons(session), timeButtons(session)], lesser)
        : below([], [], lesser)),
      hint,
    ];
  }

  #shown(violation, compare, alone) {
    const { session, walkthrough } = this;
    // A reader who has left the steps goes on with the controls of the puzzle.
    const hasLeft = session.needs && !session.spotlight && !violation;
    const status = [walkthrough.sentence(), ...(violation ? this.#verdict(violation) : []),
      ...(hasLeft ? happenings(session) : [])];
    const controls = [...walkthrough.buttons(), compare, violation && this.#next(false),
      ...(hasLeft ? [...moveButtons(session), timeButtons(session)] : [])];
    return below(status, controls, [alone, this.#more()]);
  }

  // What stands below the picture.
  controls() {
    if (this.#isCompared) return this.#compared();
    const violation = this.#violation;
    const compare = violation
      && action("compare", "The same moves with the right code", () => this.#runWith(null), {
        class: !this.#isOwn && "primary",
      });
    const alone = action("way", "Try it yourself", () => this.openOwnPlay());
    if (this.#walkthrough) return this.#shown(violation, compare, alone);
    if (this.#isLink) return below([make("p", "These moves came with the link.")], [compare, alone], []);
    return violation ? this.#solved(violation, compare) : this.#unsolved();
  }
}
