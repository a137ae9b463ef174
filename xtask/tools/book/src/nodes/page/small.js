// The page of `play` in a small form, with nodes that run in the browser. A lesson has it in a frame, and a link opens
// it by itself.
//
//   ?exercise=ID&example=NAME   every message of an example, from its recording; see recording.js
//   …&step=N                    the same up to a step, counted from 1; without it, up to the last
//   ?exercise=ID&demo           the right code, running by itself; only links from outside the book lead here
//   ?exercise=ID                the puzzles, and the right code to play with
//   ?exercise=ID&puzzle=NAME    one puzzle, for the tour or a chapter
//   ?play=TOKEN&mutant=NAME     a play; without a mutant, of the right code
//
// puzzle.js has a puzzle. Its first screen is made of needs.js (the moves), moments.js (the controls), narration.js
// (what has happened), clients.js (who waits for an answer) and countdown.js (the time until a deadline).
// slide.js connects it to a lecture.

import { byId, make, show } from "./dom.js";
import { fetchFile, load } from "./module.js";
import { button } from "./panels.js";
import { commands, enqueue, start } from "./player.js";
import { isSolved, Puzzle, task } from "./puzzle.js";
import { beginningWith, movesOf, recordedAnswer } from "./recording.js";
import { areUnderWay, prepare } from "./server.js";
import { Session } from "./session.js";
import { followSlide, isOnSlide, tellSlide, whenSlideNeedsNodes } from "./slide.js";
import { pictureOf } from "./view.js";

const query = new URLSearchParams(location.search);
const exercise = query.get("exercise") ?? query.get("play")?.split("/")[0] ?? "";
const isFramed = window.parent !== window;

// What the builder has written about the exercise: { title, chapter, picture, examples, puzzles }.
let lesson;
let earlierPuzzles;
let session;
// What is said around the picture: { puzzle?, walkthrough?, isFirstScreen?, needs?, tellsVerdict?, remember?(),
// panel?(), controls?() }.
let guide;

const errorBox = (title, words, ...more) => make("section.box.bad", make("h2", title), make("p", words), more);

// What can be opened.

async function open(name, token, mutant) {
  session.store();
  session.resume(name && `${location.pathname} ${exercise} ${name}`, token);
  session.status.mutant = mutant;
  await session.replay();
}

// The steps of an example up to the one that the address names.
function stepsOfQuery({ steps }) {
  const number = Number.parseInt(query.get("step"), 10);
  return number >= 1 ? steps.slice(0, number) : steps;
}

async function openExample(example) {
  const steps = stepsOfQuery(example);
  const { at_us, node } = steps.at(-1);
  // In a chapter, the example itself stands above this frame.
  guide = {};
  session.resume(null, example.start);
  session.status.mutant = example.mutant;
  const until_ms = Math.max(session.until_ms, Math.ceil(at_us / 1000), example.recording?.until_ms ?? 0);
  Object.assign(session, { moves: movesOf(steps), until_ms, wanted_us: at_us, node: node ?? 0, hasWholeDiagram: true });
  await session.replay();
}

async function openDemo() {
  guide = { panel: () => [
    make("p", make("b", "Three nodes run Raft here. "), "Crash the leader, and watch the others elect a new one."),
  ] };
  session.isDemo = true;
  await open(null, null, null);
  session.isPlaying = Boolean(session.run) && !matchMedia("(prefers-reduced-motion)").matches;
}

const hasTabs = !["example", "demo", "puzzle"].some((key) => query.has(key));

// The section of the tour around this frame, if there is one. See tour.js of the book.
const tourSection = () => window.frameElement?.ownerDocument.defaultView.tourSectionOf?.(window.frameElement);

// What comes after a puzzle: { words, go() }, or nothing.
function nextAfter(puzzle) {
  const section = tourSection();
  if (section?.nextHeading)
    return { words: section.isLast ? section.nextHeading.textContent : "Next puzzle", go: () => section.goOn() };
  if (!hasTabs) return undefined;
  const place = lesson.puzzles.indexOf(puzzle);
  const next = lesson.puzzles[place + 1]
    ?? lesson.puzzles.find((other) => other !== puzzle && !isSolved(exercise, other));
  return next ? { words: "Next puzzle", go: () => openPuzzle(next) }
    : { words: "Play with the right code", go: openFree };
}

// The puzzles that come before this one in the tour. One that can't be loaded only takes its moves off the first
// screen.
async function loadEarlierPuzzles() {
  const named = async ({ nodes, puzzle }) =>
    (await (await fetchFile(`${nodes}.json`)).json()).puzzles.filter(({ name }) => name === puzzle);
  const loaded = await Promise.allSettled(Array.from(tourSection()?.earlier ?? [], named));
  return loaded.flatMap(({ value }) => value ?? []);
}

const puzzleGuide = (puzzle) =>
  new Puzzle(session, puzzle, { open, section: tourSection(), earlier: earlierPuzzles, next: () => nextAfter(puzzle) });

async function openPuzzle(puzzle) {
  guide = puzzleGuide(puzzle);
  await guide.openOwnPlay();
}

const freeTask = () => [
  make("p", "These nodes run the right code. Crash them, cut their links, hold their messages back."),
];

async function openFree() {
  guide = { isFree: true, panel: freeTask };
  await open("free", null, null);
}

async function openLink(token, mutant) {
  const code = mutant ? "nodes that have a bug" : "the right code";
  guide = { panel: () => [make("p", `A play with ${code}. Step through it, or make moves of your own.`)] };
  await open(null, token, mutant);
  const puzzle = lesson.puzzles.find((puzzle) => puzzle.mutant === mutant);
  if (!puzzle || !session.run) return;
  // Without moves, it is an invitation to the puzzle.
  if (session.moves.length === 0 && session.token === puzzle.start) await openPuzzle(puzzle);
  else guide = puzzleGuide(puzzle);
}

const exampleOfQuery = () => lesson.examples.find(({ name }) => name === query.get("example"));

function puzzleOfQuery() {
  const named = lesson.puzzles.find(({ name }) => name === query.get("puzzle"));
  return named ?? lesson.puzzles.find((puzzle) => !isSolved(exercise, puzzle)) ?? lesson.puzzles[0];
}

function openFromQuery() {
  if (query.has("play")) return openLink(query.get("play"), query.get("mutant"));
  if (query.has("demo")) return openDemo();
  if (exampleOfQuery()) return openExample(exampleOfQuery());
  const puzzle = puzzleOfQuery();
  return puzzle ? openPuzzle(puzzle) : openFree();
}

// Drawing.

function link() {
  const { mutant } = session.status;
  // A token has only characters that may stand in an address.
  const href = `index.html?play=${session.answer.token}${mutant ? `&mutant=${mutant}` : ""}`;
  return make("a", { id: "link", href, target: "_blank",
    title: "Opens it in a tab of its own. Copy the address to share it." }, "Link to this play");
}

function tabs() {
  const tab = (name, words, isOpen, work) =>
    button(name, words, () => enqueue(work), { "aria-pressed": String(Boolean(isOpen)) });
  const ofPuzzle = (puzzle, place) => {
    const words = [`${place + 1}. `, make("span.title", puzzle.title),
      isSolved(exercise, puzzle) && make("span.good", " ✓", make("span.title", " solved"))];
    return tab(`puzzle-${puzzle.name}`, words, guide?.puzzle === puzzle, () => openPuzzle(puzzle));
  };
  return make("nav", { "aria-label": "Puzzles" }, lesson.puzzles.map(ofPuzzle),
    tab("free", "Right code", guide?.isFree, openFree));
}

// Outside a lesson, the page says where it belongs.
function masthead() {
  const title = lesson ? make("a", { href: `../${lesson.chapter}/${exercise}.html` }, lesson.title) : "A play";
  const course = [make("a", { href: "../index.html" }, "Faultlines"), ", a course in distributed systems. ",
    make("a", { href: "../get-the-course.html" }, "Get the course")];
  return isFramed ? [make("h1.unseen", title.textContent ?? title)] : [make("h1", title), make("p.soft", course)];
}

function drawSurroundings() {
  const { run, failure, status } = session;
  status.options = status.mutant ? ` --mutant ${status.mutant}` : " --solutions";
  const isFirstScreen = Boolean(run && guide.isFirstScreen);
  session.needs = isFirstScreen ? guide.needs : null;
  document.body.classList.toggle("first-screen", isFirstScreen);
  document.body.classList.toggle("verdict-told", Boolean(guide?.tellsVerdict));
  guide?.remember?.();
  if (run && !failure) tellSlide(guide);
  show(byId("header"), masthead(), hasTabs && tabs());
  show(byId("guide"), run && guide.panel?.());
  show(byId("moments"), run && guide.controls?.());
  show(byId("footer"), session.answer?.token && link(), button("keys", "Keys", commands.showKeys, { key: "?" }));
  const afresh = session.moves.length > 0 && button("afresh", "Start over", commands.startOver);
  // What a command is waiting for stays until the command is through.
  if (document.body.ariaBusy === "true" && document.querySelector(".waiting")) return;
  show(byId("troubles"), failure && errorBox("This could not be played.", failure, afresh));
}

const showWaiting = (...words) => show(byId("troubles"), make("p.waiting", words));

// A reader who only scrolls past has nothing compiled. So this shows the task, and unless the nodes are under way, it
// waits until the reader asks to play, here or in another frame with the same nodes.
async function invite() {
  const puzzle = puzzleOfQuery();
  const words = puzzle ? task(exercise, puzzle) : freeTask();
  show(byId("header"), masthead());
  show(byId("guide"), words);
  if (await areUnderWay(exercise, showWaiting)) return;
  const others = new BroadcastChannel(`faultlines nodes ${exercise}`);
  show(byId("troubles"));
  document.body.ariaBusy = "false";
  const cost = make("span.soft", "Your computer compiles its nodes first, once.");
  await new Promise((resolve) => {
    const play = button("begin", puzzle ? "Play this puzzle" : "Play", resolve, { class: "primary" });
    show(byId("guide"), words, make("p.invitation", play, cost));
    others.onmessage = resolve;
    whenSlideNeedsNodes(resolve);
  });
  others.postMessage("play");
  others.close();
  document.body.ariaBusy = "true";
  document.querySelector(".invitation").remove();
  showWaiting("Loading the nodes…");
}

document.body.classList.toggle("framed", isFramed);
document.body.classList.toggle("on-slide", isOnSlide);
showWaiting("Loading the nodes…");
try {
  if (!/^\w+$/.test(exercise))
    throw new Error("This address names no exercise. Open a lesson of the book, and begin there.");
  lesson = await (await fetchFile(`${exercise}.json`, showWaiting)).json();
  earlierPuzzles = await loadEarlierPuzzles();
  const example = exampleOfQuery();
  if (isFramed && !example && lesson.runner === "server") await invite();
  const canRun = lesson.runner !== "recording";
  const recorded = example && recordedAnswer(example, stepsOfQuery(example), canRun);
  const loadNodes = () => load(lesson, showWaiting);
  const play = recorded ? beginningWith(recorded, loadNodes) : await loadNodes();
  session = new Session({ exercise, mutant: null, picture: pictureOf(lesson.picture, example?.view) },
    (request) => play(session.status.mutant, request));
  document.title = `${lesson.title} - Faultlines`;
  document.body.classList.toggle("of-example", Boolean(example));
  document.body.classList.toggle("recorded", Boolean(example?.run));
  document.body.classList.toggle("demo", query.has("demo"));
  commands.walk = (by) => guide?.walkthrough?.walk(by);
  byId("hands").open = !example;
  byId("hands").classList.toggle("always", !example);
  byId("hands").hidden = !canRun;
  start(session, drawSurroundings);
  enqueue(openFromQuery);
  followSlide(() => guide);
  // Whoever plays a puzzle of the tour is likely to go on to the next.
  const next = lesson.runner === "server" && tourSection()?.nextNodes;
  if (next) byId("moments").addEventListener("click", () => prepare([next]), { once: true });
} catch (error) {
  show(byId("header"), masthead());
  show(byId("guide"));
  show(byId("troubles"), errorBox("The nodes can't run.", error.message, error.details));
  document.body.ariaBusy = "false";
}
