// The nodes of an exercise, run by the server of `cargo xtask book`. `nodes/routes.rs` says what it answers.

import { make, prose } from "./dom.js";

// How often the server is asked whether the nodes are compiled.
const POLL_MS = 250;
// How often a server that does not answer is asked again. As in nodes.js of the book.
const RETRY_MS = 2000;

const sleep = (time_ms) => new Promise((resolve) => setTimeout(resolve, time_ms));

class NoAnswer extends Error {}

// The response to a request for a file or a route of this folder, whatever its status is.
export const respond = (path, options) =>
  fetch(new URL(path, import.meta.url), options).catch(() =>
    Promise.reject(new NoAnswer("The book's server does not answer."))
  );

// Does this work again until the server answers. Without `showWaiting`, nobody could be told of the delay, so it fails
// at once.
export async function retrying(work, showWaiting) {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof NoAnswer && showWaiting)) throw error;
      const remedy = ["127.0.0.1", "localhost"].includes(location.hostname) ? "Start `cargo xtask book` again."
        : "Check your connection.";
      showWaiting(make("b.no-answer", error.message), " ", ...prose(remedy),
        " These nodes go on by themselves when the server is back.");
      await sleep(RETRY_MS);
    }
  }
}

async function ask(path, options) {
  const response = await respond(path, options);
  if (!response.ok) throw new Error(await response.text());
  return response;
}

const post = (path, body) =>
  ask(path, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });

const statusOf = async (id) => (await ask(`${id}/status`)).json();

// Whether the nodes are compiled, or somebody has asked for that.
export async function areUnderWay(id, showWaiting) {
  const { state } = await retrying(() => statusOf(id), showWaiting);
  return state === "ready" || state === "building";
}

// Has these lessons compiled with the processor time that is left over. If that fails, each can still be asked for.
export const prepare = (ids) => post("prepare", ids).catch(() => undefined);

function isInSight() {
  const box = window.frameElement?.getBoundingClientRect();
  return !document.hidden && (!box || (box.bottom > 0 && box.top < parent.innerHeight));
}

async function build(id, showWaiting) {
  await (showWaiting ? post(`${id}/build`) : post("prepare", [id]));
  const begun_ms = performance.now();
  for (;;) {
    const { state, activity, why } = await statusOf(id);
    if (state === "ready") return;
    if (state === "failed") {
      const error = new Error("They could not be compiled. When the cause is removed, reload the page to try again.");
      throw Object.assign(error, { details: make("pre", { tabindex: 0 }, why) });
    }
    // The server goes by the latest request, which may be that of a box that the reader has scrolled past.
    if (state === "idle" || (showWaiting && isInSight())) await post(`${id}/build`);
    const progress = [`${Math.floor((performance.now() - begun_ms) / 1000)} s`, activity].filter(Boolean).join(", ");
    const told = [make("b.compiling", "These nodes are being compiled. "), "They start by themselves, so read on."];
    showWaiting?.(...told, make("br"), make("span.soft", progress));
    await sleep(POLL_MS);
  }
}

// As `load` in module.js. Without `showWaiting`, nobody waits, and the server compiles what is in sight first.
export async function loadFromServer(id, showWaiting) {
  const play = async (body) => (await post(`${id}/play`, body)).json();
  // A server that has been started again runs no nodes until they are asked for.
  async function playOrBuild(body) {
    try {
      return await play(body);
    } catch (error) {
      if (!(error instanceof NoAnswer) && (await statusOf(id)).state === "ready") throw error;
      await build(id, showWaiting);
      return play(body);
    }
  }
  await retrying(() => build(id, showWaiting), showWaiting);
  return (mutant, request) => retrying(() => playOrBuild([mutant, request]), showWaiting);
}
