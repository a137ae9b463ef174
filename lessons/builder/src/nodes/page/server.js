// The nodes of an exercise, run by the server of `cargo xtask book`. `nodes/routes.rs` says what it answers.

import { make } from "./dom.js";

// How often the server is asked whether the nodes are compiled.
const POLL_MS = 250;

async function ask(path, options) {
  const response = await fetch(new URL(path, import.meta.url), options).catch(() => null);
  if (!response) throw new Error("The book's server does not answer. Start `cargo xtask book` again, and go on in the page that it opens.");
  if (!response.ok) throw new Error(await response.text());
  return response;
}

const post = (path, body) => ask(path, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });

async function awaitBuild(id, showWaiting) {
  const begun_ms = performance.now();
  for (;;) {
    const { state, activity, why } = await (await ask(`${id}/status`)).json();
    if (state === "ready") return;
    if (state === "failed") {
      const error = new Error("They could not be compiled. When the cause is removed, reload the page to try again.");
      throw Object.assign(error, { details: make("pre", { tabindex: 0 }, why) });
    }
    const progress = [`${Math.floor((performance.now() - begun_ms) / 1000)} s`, activity].filter(Boolean).join(", ");
    showWaiting?.(make("b.compiling", "These nodes are being compiled. "), "They start by themselves, so you can read on. The first ones may take a minute, and later ones a few seconds.", make("br"), make("span.soft", progress));
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

// As `load` in module.js. Without `showWaiting`, nobody waits, and the server compiles what is in sight first.
export async function loadFromServer(id, showWaiting) {
  await (showWaiting ? post(`${id}/build`) : post("prepare", [id]));
  await awaitBuild(id, showWaiting);
  return async (mutant, request) => (await post(`${id}/play`, [mutant, request])).json();
}
