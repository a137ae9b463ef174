// Nodes in a page. `cargo xtask play` starts this from main.js, and the book from small.js.
//
//   session.js   the moves, the resulting run, and where in it we are; storage.js keeps that
//   scene.js     the state at that event; spotlight.js: what the sentence of a step speaks of
//   offers.js    what the player can do then
//   cluster.js   the ring of nodes; cards.js: what they hold; spacetime.js: the diagram; labels.js: room for labels
//   drawings.js  what only one lesson draws, such as a tree; feed.js, clocks.js and quorums.js: the larger ones
//   names.js     what nodes are called; view.js: what one example of the book shows
//   panels.js    all around these; keys.js: the keyboard; dom.js: making elements
//
// Here they are put together: a command changes the session, and then all is drawn from it.

import { narrowBubble } from "./bubble.js";
import { drawCards } from "./cards.js";
import { drawCluster } from "./cluster.js";
import { byId, ms, show } from "./dom.js";
import { drawingOfCluster } from "./drawings.js";
import { focusOn, keepingFocus, listenToKeys } from "./keys.js";
import { ofKey } from "./offers.js";
import * as panels from "./panels.js";
import { isNotable, isSilent, sceneOf } from "./scene.js";
import { SPEEDS } from "./session.js";
import { drawSpaceTime } from "./spacetime.js";

// A frame counts for no longer than this: time does not jump when the tab comes back.
const FRAME_MS = 100;
// While time runs, the panels are drawn this often; the picture and the clock in every frame.
const PANELS_MS = 100;

const PANELS = ["marks", "happening", "notice", "violation", "pace", "messages", "talk", "promises", "network",
  "moves"];

let session, drawSurroundings;

// Commands.

let queue = Promise.resolve();
let waiting = 0;

// Runs a command after all earlier ones, so that each key acts on the result of the previous key, however fast one
// types.
export function enqueue(work) {
  waiting += 1;
  document.body.ariaBusy = "true";
  queue = queue.then(work).catch(reportError).then(() => {
    waiting -= 1;
    document.body.ariaBusy = String(waiting > 0);
    session.store();
    draw();
  }).catch(reportError);
}

export const onRun = (work) => (...args) => enqueue(() => session.run && work(...args));

// A command that jumps in time, or picks a message, stops the clock.
const stopping = (work) => onRun((...args) => {
  session.isPlaying = false;
  return work(...args);
});

const notable = (event) => isNotable(session.run, event);
const around = (place, length) => (place + length) % length;

function nextMessage(by) {
  const { messages } = sceneOf(session);
  const place = messages.findIndex(({ id }) => id === session.message);
  session.message = messages[around(place < 0 && by < 0 ? -1 : place + by, messages.length)]?.id ?? null;
}

function moveByKey(key) {
  if (session.run.nodes === 0) return undefined;
  const offer = ofKey(session, sceneOf(session), key);
  if (offer) return session.move(offer.act);
  session.notice = `The key ${key} does nothing right now. ? lists the keys.`;
}

function setSpeed(place) {
  session.speed = Math.max(0, Math.min(place, SPEEDS.length - 1));
  byId("speed").value = session.speed;
}

export const commands = {
  playOrStop: onRun(() => Object.assign(session, { isPlaying: !session.isPlaying, notice: null })),
  setSpeed: onRun(setSpeed),
  changeSpeed: onRun((by) => setSpeed(session.speed + by)),
  forward: stopping(() => session.forward()),
  back: stopping(() => session.back()),
  wait: stopping(() => session.wait()),
  farForward: stopping(() => session.forward(notable)),
  farBack: stopping(() => session.back(notable)),
  goToTime: stopping((time_us) => session.goToTime(time_us)),
  goToEvent: stopping((event) => session.goToEvent(event)),
  goToMove: stopping(({ move, event }) => (event === null ? session.goToTime(move.at_us) : session.goToEvent(event))),
  selectNode: onRun((lane) => lane < session.run.nodes && Object.assign(session, { node: lane, message: null })),
  nextNode: onRun((by) => (session.node = around(session.node + by, session.run.nodes))),
  selectMessage: stopping((id) => (session.message = id)),
  nextMessage: stopping(nextMessage),
  pick: onRun((lane) => session.side.delete(lane) || session.side.add(lane)),
  move: onRun((act) => session.move(act)),
  moveByKey: onRun(moveByKey),
  partition: onRun((act) => session.move(act).then(() => session.side.clear())),
  remove: onRun((place) => session.remove(place)),
  dropLater: onRun(() => session.dropLater()),
  undo: onRun(() => session.undo()),
  startOver: () => enqueue(() => session.startOver()),
  // On the first screen of a puzzle, the moves of a node or a message are not next to it in the order of Tab.
  focusMoves: (place) => queue.then(() => session.needs && focusOn(`${place} .row button`)),
  showKeys() {
    byId("keys").showModal();
    // In a lesson, the page is in a frame that may be taller than the window.
    byId("keys").scrollIntoView({ block: "nearest" });
  },
};

// Drawing.

let inspected = {};

export const drawTime = () => keepingFocus(drawMoment);

function drawMoment() {
  const scene = sceneOf(session);
  if (scene.nodes.length === 0) return;
  // The cards come first, because they may decide how high the ring is.
  drawCards(session, scene, commands);
  drawCluster(byId("ring"), session, scene, commands);
  show(byId("narrow-bubble"), narrowBubble(session, scene, commands));
  // The first screen of a puzzle has its own buttons for time.
  show(byId("controls"), !session.needs && panels.controls(session, scene, commands));
  // In this order: a slider cuts its value down to its end.
  Object.assign(byId("slider"), { max: session.slider_end_us, value: session.time_us,
    ariaValueText: ms(session.time_us) });
}

export function draw() {
  const width = document.body.clientWidth;
  keepingFocus(drawOnce);
  // The page has become so long or so short that a scrollbar has come or gone.
  if (document.body.clientWidth !== width) keepingFocus(drawOnce);
  if (session.isPlaying && !isAnimating) startAnimating();
}

function drawOnce() {
  drawSurroundings();
  const { run, event, node } = session;
  document.querySelector("main").hidden = !run;
  if (!run) return;
  drawSpaceTime(byId("diagram"), session);
  // A recorded run of chapter 1 has only its diagram.
  if (run.nodes === 0) return;
  show(byId("drawing"), drawingOfCluster(session, sceneOf(session)));
  drawMoment();
  byId("happening").ariaLive = session.isPlaying ? "off" : "polite";
  for (const name of PANELS) show(byId(name), panels[name](session, sceneOf(session), commands));
  if (inspected.run !== run || inspected.event !== event || inspected.node !== node) {
    inspected = { run, event, node };
    Inspector.drawNode(byId("held"), run, event, node);
  }
}

// Time.

let [frame_ms, panels_ms] = [0, 0];
// Frames are requested only while time runs, because even empty ones keep the browser busy.
let isAnimating = false;

function startAnimating() {
  isAnimating = true;
  requestAnimationFrame((now_ms) => {
    frame_ms = now_ms;
    requestAnimationFrame(frame);
  });
}

function frame(now_ms) {
  isAnimating = session.isPlaying;
  if (!isAnimating) return;
  requestAnimationFrame(frame);
  const seconds = Math.min(now_ms - frame_ms, FRAME_MS) / 1000;
  frame_ms = now_ms;
  if (waiting > 0) return;
  session.advance(seconds, isSilent(sceneOf(session), session.time_us));
  if (session.isPlaying) session.stopIfIdle(sceneOf(session));
  if (session.isPlaying && session.isAtEnd) enqueue(() => session.extend());
  if (session.isPlaying && now_ms - panels_ms < PANELS_MS) return drawTime();
  panels_ms = now_ms;
  draw();
}

// Shows this session from now on. `around` draws what only the caller's page has.
export function start(shown, around) {
  [session, drawSurroundings] = [shown, around];
  listenToKeys(commands);
  byId("slider").addEventListener("input", (event) => commands.goToTime(Number(event.target.value)));
  addEventListener("resize", draw);
  addEventListener("pagehide", () => session.store());
}
