// The nodes of an exercise. As WebAssembly they run in a worker, so that a long run does not stop the page.

import { loadFromServer, respond, retrying } from "./server.js";

// How long a run may take. Code with a bug may never end.
const TIMEOUT_MS = 30_000;

// With `showWaiting`, it waits for a server that does not answer.
export async function fetchFile(name, showWaiting) {
  const response = await retrying(() => respond(name), showWaiting);
  if (response.status === 404)
    throw new Error(`This book has no nodes of an exercise called “${name.split(".")[0]}”. The link may be damaged.`);
  if (!response.ok) throw new Error(`${name} can't be loaded. Check your connection, and reload the page.`);
  return response;
}

// A function that plays a request with a mutant (null: with the solution), one at a time. It throws a message for the
// player.
// `showWaiting` is given what to show while the nodes are being compiled, or the server does not answer.
export async function load({ id, runner }, showWaiting) {
  if (runner === "recording") throw new Error("This copy of the book has only recordings of these nodes.");
  return runner === "server" ? loadFromServer(id, showWaiting) : loadModule(id, showWaiting);
}

async function loadModule(exercise, showWaiting) {
  // Not `compileStreaming`, which needs a server that knows the type of the file.
  const module = await WebAssembly.compile(await (await fetchFile(`${exercise}.wasm`, showWaiting)).arrayBuffer());
  let worker = null;
  return (mutant, request) =>
    new Promise((resolve, reject) => {
      const fail = (why) => {
        clearTimeout(timer);
        worker.terminate();
        worker = null;
        reject(new Error(why));
      };
      const timer = setTimeout(fail, TIMEOUT_MS,
        `The run did not end within ${TIMEOUT_MS / 1000} seconds. Try other moves.`);
      worker ??= new Worker(new URL("worker.js", import.meta.url));
      worker.onerror = (error) =>
        fail(`The nodes can't run in this browser: ${error.message ?? "their worker does not start"}.`);
      worker.onmessage = ({ data }) => {
        clearTimeout(timer);
        if (data.Ok) resolve(data.Ok);
        else reject(new Error(data.Err));
      };
      worker.postMessage({ module, json: JSON.stringify([mutant, request]) });
    });
}
