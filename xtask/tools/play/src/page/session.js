// All state of the page: the moves, the resulting run, and where in it we are.

import { count } from "./dom.js";
import { loadRun } from "./names.js";
import { sessionStore } from "./storage.js";

// A run is asked for up to here at first, and made longer when time comes near its end.
const FIRST_MS = 1000;
const WAIT_US = 1_000_000;
// How many changes of the moves can be undone.
const MAX_UNDOS = 50;

// Milliseconds of the run per real second. Messages take a few milliseconds and timers hundreds: no single speed shows
// both.
export const SPEEDS = [
  { words: "1/500", rate: 2 },
  { words: "1/100", rate: 10 },
  { words: "slow for messages", rate: 8, skipsSilence: true },
  { words: "1/10", rate: 100 },
  { words: "real time", rate: 1000 },
  { words: "5 times", rate: 5000 },
];
// How long a silence takes where it is skipped, in seconds.
const SILENCE_S = 0.7;

// The events at which a step ends: those of one handler, or one by itself. -1 comes before all of them.
function stopsOf({ events }) {
  const isLast = (event) => {
    const next = events[event.id + 1];
    if (!next) return true;
    // A request of a client is sent and arrives in one instant.
    if (event.kind === "send" && next.message === event.message && next.at_us === event.at_us) return false;
    return (next.step ?? next.id) !== (event.step ?? event.id);
  };
  return [-1, ...events.filter(isLast).map((event) => event.id)];
}

export class Session {
  // What a reload keeps.
  token = null;
  moves = [];
  until_ms = FIRST_MS;
  // Where the player went last. A run that ends early is shown at its end, and once the code is fixed it goes on from
  // here.
  wanted_us = null;
  event = -1;
  node = 0;
  speed = SPEEDS.findIndex((speed) => speed.skipsSilence);
  undos = [];

  // What is played (the server's `Status`), the last `Answer`, and the run in that.
  status;
  answer = null;
  run = null;
  stops = [];
  time_us = 0;
  isPlaying = false;
  // The id of the selected message, and the nodes that are picked for a partition.
  message = null;
  side = new Set();
  // What the sentence of a walkthrough speaks of, while the run is at that sentence. See walkthrough.js.
  spotlight = null;
  // The moment at which a puzzle opens, and the moves that its first screen offers. See needs.js in the book's page.
  opens_us = 0;
  needs = null;
  // Whether the diagram goes back to the beginning of the run, however long that is.
  hasWholeDiagram = false;
  // Whether this is the cluster on the first page of the book.
  isDemo = false;
  // Why the last request brought no run, and what else the player is told until the next move.
  failure = null;
  notice = null;
  // Whether the server has stopped answering.
  isServerDown = false;
  #idleAt = null;
  #name = null;
  #ask;

  // `play` answers a request, or throws a message for the player.
  constructor(status, play) {
    this.status = status;
    this.#ask = play;
  }

  // Goes on where the play of this name was left in this tab, or else begins at the token. Without a name, nothing is
  // kept.
  resume(name, token) {
    this.#name = name;
    const fresh = { token, moves: [], until_ms: FIRST_MS, wanted_us: null, event: -1, node: 0, undos: [] };
    Object.assign(this, fresh, JSON.parse((name && sessionStore.get(name)) ?? "{}"), { run: null, isPlaying: false,
      notice: null, opens_us: 0, needs: null });
    this.side.clear();
  }

  store() {
    const { token, moves, until_ms, wanted_us, event, node, speed, undos } = this;
    if (this.#name)
      sessionStore.set(this.#name, JSON.stringify({ token, moves, until_ms, wanted_us, event, node, speed, undos }));
  }

  // The run.

  // Plays these moves. If that yields no run, nothing changes.
  async #play(moves, until_ms = this.until_ms) {
    try {
      this.answer = await this.#ask({ token: this.token, moves, until_ms });
    } catch (error) {
      Object.assign(this, { failure: error.message, isPlaying: false });
      return false;
    }
    this.failure = this.spotlight = null;
    this.token = this.answer.start;
    this.moves = this.answer.moves.map((made) => made.move);
    this.until_ms = Math.max(until_ms, this.answer.until_ms);
    this.run = loadRun(this.answer, this.status.picture);
    // A recording in the book may go on with moves that this play has not made. See recording.js there.
    this.run.events = this.run.events.slice(0, this.answer.valid_events);
    this.stops = stopsOf(this.run);
    return true;
  }

  // With the code as it is now: at first, after a reload, and after a save.
  async replay() {
    const [isReload, { event, wanted_us }] = [!this.run, this];
    if (!(await this.#play(this.moves))) return;
    this.message = null;
    if (wanted_us === null) return this.#open();
    this.goToTime(wanted_us);
    if (isReload && this.stops.includes(event) && this.#timeOf(event) === this.#timeOf(this.event)) this.event = event;
    this.wanted_us = wanted_us;
  }

  #open() {
    const { open_at } = this.answer;
    if (this.violations.length > 0 || this.hasPanicked) {
      this.goToEvent(this.stops.findLast((stop) => stop <= open_at));
      const next = this.run.event(this.#stopAt(this.event + 1));
      this.node = [this.run.event(next?.step)?.lane, next?.lane].find((lane) => (lane ?? Infinity) < this.run.nodes)
        ?? 0;
    } else if (this.moves.length > 0) {
      this.goToEvent(open_at);
    } else {
      this.goToTime(0);
      this.node = Math.max(0, this.answer.nodes.findIndex(({ menu }) => menu.length > 0));
    }
  }

  get hasPanicked() {
    return ["todo", "panic"].includes(this.answer.end?.kind);
  }

  get end_us() {
    const last_us = this.run.events.at(-1)?.at_us ?? 0;
    return Math.max(last_us, Math.round(this.answer.until_ms * 1000));
  }

  // Where the slider ends. The moves of a short run break a promise within the first millisecond, and on a slider for
  // the whole run they would all be in one place. So until time goes beyond them, the slider covers only them.
  get slider_end_us() {
    const broken_us = this.#timeOf(this.violations[0]?.broken.event);
    const isInShortRun = broken_us > 0 && broken_us < 1000 && this.time_us <= broken_us;
    return isInShortRun ? broken_us : this.end_us;
  }

  get isAtEnd() {
    return this.time_us >= this.end_us && this.event === this.stops.at(-1);
  }

  // The promises that break somewhere in the run, the earliest first.
  get violations() {
    return this.answer.promises.filter((promise) => promise.broken).sort((one, other) =>
      one.broken.event - other.broken.event
    );
  }

  get canExtend() {
    return !this.answer.end && !this.failure;
  }

  async extend() {
    if (this.canExtend) await this.#play(this.moves, this.until_ms + Math.max(FIRST_MS, Math.round(this.until_ms / 2)));
  }

  // Time.

  #timeOf(event) {
    return this.run.event(event)?.at_us ?? 0;
  }

  #stopAt(event) {
    return this.stops.find((stop) => stop >= event) ?? this.stops.at(-1);
  }

  // To the end of the step of which this event is a part.
  goToEvent(event) {
    this.spotlight = null;
    this.event = this.#stopAt(event);
    this.time_us = this.wanted_us = this.#timeOf(this.event);
  }

  // To after all that happens up to and at this time.
  goToTime(time_us) {
    this.spotlight = null;
    this.time_us = this.wanted_us = Math.min(time_us, this.end_us);
    this.event = this.stops.findLast((stop) => this.#timeOf(stop) <= this.time_us);
  }

  // To the next event that `fits`, and no further than a violation.
  async forward(fits = () => true) {
    const isWanted = (event) => fits(event) || this.violations.some(({ broken }) => broken.event === event.id);
    const next = () => this.run.events.find((event) => event.id > this.event && isWanted(event));
    if (!next()) await this.extend();
    if (next()) this.goToEvent(next().id);
    else this.goToTime(this.end_us);
  }

  // Lets a second pass at once, or the time until a promise breaks.
  async wait() {
    const to_us = this.time_us + WAIT_US;
    if (this.end_us < to_us) await this.extend();
    this.#passTime(to_us);
  }

  // Lets time pass until the next event that `fits` or breaks a promise, and for a second at most. Undo takes that
  // back.
  // `stretch` may put off the end of that second.
  async passUntil(fits, stretch = (end_us) => end_us) {
    const limit_us = stretch(this.time_us + WAIT_US);
    const next = () => this.run.events.find((event) => event.id > this.event && event.at_us <= limit_us && fits(event));
    if (!next() && this.end_us < limit_us) await this.extend();
    if (!this.isAtEnd) this.#keepForUndo({ moves: this.moves, time_us: this.time_us });
    Object.assign(this, { isPlaying: false, notice: null });
    this.#passTime(next()?.at_us ?? limit_us);
  }

  // Goes on to this time, or to a promise that breaks before it. Returns whether one has.
  #passTime(exact_us) {
    // Rounded before it is compared, or the rounding could carry the clock past a violation.
    const to_us = Math.ceil(exact_us);
    const violation = this.violations.find(({ broken }) => broken.event > this.event)?.broken;
    const isBroken = Boolean(violation) && this.#timeOf(violation.event) <= to_us;
    if (isBroken) this.goToEvent(violation.event);
    else this.goToTime(to_us);
    return isBroken;
  }

  back(fits = () => true) {
    const isBetween = this.time_us > this.#timeOf(this.event);
    const latest = isBetween ? this.event : (this.stops.findLast((stop) => stop < this.event) ?? -1);
    this.goToEvent(this.run.events.findLast((event) => event.id <= latest && fits(event))?.id ?? -1);
  }

  // Advances by this many real seconds while playing. Stops at a broken promise.
  advance(seconds, isSilent) {
    const { rate, skipsSilence } = SPEEDS[this.speed];
    let to_us = this.time_us + rate * 1000 * seconds;
    if (skipsSilence && isSilent) {
      const next_us = this.run.event(this.event + 1)?.at_us ?? this.end_us;
      to_us = Math.max(to_us,
        Math.min(next_us, this.time_us + ((next_us - this.#timeOf(this.event)) * seconds) / SILENCE_S));
    }
    const isBroken = this.#passTime(to_us);
    if (isBroken || (this.isAtEnd && !this.canExtend)) this.isPlaying = false;
  }

  // Stops where nothing more happens by itself, or the rest of the run would be gone in a second. A player who presses
  // Play again wants time to pass.
  stopIfIdle({ nodes, messages }) {
    const isOver = this.event === this.stops.at(-1) && this.movesDone === this.moves.length && this.canExtend;
    const isStill = nodes.every(({ timers }) => timers.length === 0) && messages.every(({ isHeld }) => isHeld);
    const place = `${this.moves.length} ${this.event}`;
    if (!isOver || !isStill || this.token || this.#idleAt === place) return;
    this.#idleAt = place;
    this.isPlaying = false;
    this.notice =
      "No timer is set and no message is in flight. Ask a node for something, or press Play again to let time pass.";
  }

  // Moves.

  // How many moves are in the past. A move of this instant counts if its events are.
  get movesDone() {
    const isAhead = ({ move, event }) =>
      move.at_us > this.time_us || (move.at_us === this.time_us && event > this.event);
    const first = this.answer.moves.findIndex(isAhead);
    return first < 0 ? this.moves.length : first;
  }

  // Makes a move now. Later moves keep their times.
  async move(act) {
    const [place, before] = [this.movesDone, this.event];
    if (!(await this.#change(this.moves.toSpliced(place, 0, { at_us: this.time_us, ...act })))) return;
    const [made, ...later] = this.answer.moves.slice(place);
    const next = later.find(({ move, event }) => move.at_us === this.time_us && event !== null);
    if (next) this.event = this.stops.findLast((stop) => stop < next.event);
    const violation = this.violations.find(({ broken }) => broken.event > before && broken.event <= this.event);
    this.isPlaying = !violation && (this.isPlaying || this.isDemo);
    if (made.no_effect) this.notice = `That had no effect: ${made.no_effect}`;
    else if (later.length > 0)
      this.notice = `This changes what follows. The ${
        count(later.length, "later move")
      } will still be made, at the same times.`;
  }

  async remove(place) {
    await this.#change(this.moves.toSpliced(place, 1));
  }

  async dropLater() {
    if (this.movesDone < this.moves.length) await this.#change(this.moves.slice(0, this.movesDone));
  }

  async startOver() {
    if (await this.#change([], this.#firstUntil_ms)) this.goToTime(this.opens_us);
  }

  get #firstUntil_ms() {
    return Math.ceil(this.opens_us / 1000) + FIRST_MS;
  }

  // Makes this the moment at which the play opens, and goes there unless the player has begun.
  async openAt(opens_us) {
    this.opens_us = opens_us;
    const hasBegun = this.moves.length > 0 || this.time_us >= opens_us;
    if (!hasBegun && (await this.#play([], this.#firstUntil_ms))) this.goToTime(opens_us);
  }

  // Replaces all moves with those of a walkthrough, which Undo does not take back.
  async follow(moves, until_ms) {
    Object.assign(this, { undos: [], message: null, notice: null, isPlaying: false });
    return this.#play(moves, until_ms);
  }

  async #change(moves, until_ms = Math.max(this.until_ms, Math.ceil(this.time_us / 1000) + FIRST_MS / 2)) {
    const before = { moves: this.moves, time_us: this.time_us };
    if (!(await this.#play(moves, until_ms))) return false;
    this.#keepForUndo(before);
    this.notice = null;
    this.goToTime(this.time_us);
    return true;
  }

  #keepForUndo(before) {
    this.undos = [...this.undos, before].slice(-MAX_UNDOS);
  }

  // Undoes the last change of the moves or the last `passUntil`, and goes to where it was made.
  async undo() {
    const before = this.undos.at(-1);
    if (!before || !(await this.#play(before.moves, Math.max(this.until_ms, Math.ceil(before.time_us / 1000))))) return;
    this.undos.pop();
    Object.assign(this, { notice: null, isPlaying: false });
    this.goToTime(before.time_us);
  }
}
