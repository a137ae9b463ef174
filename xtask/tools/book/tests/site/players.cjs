// Runs the site's worker in Node.js: `node players.cjs WORKER MODULE`. Each line of the input is the JSON
// `[mutant or null, request]`, and the worker's answer is a line of the output.
"use strict";

const { readFileSync } = require("node:fs");
const { createInterface } = require("node:readline");
const { createContext, runInContext } = require("node:vm");

// As in the page's `module.js`.
const TIMEOUT_MS = 30_000;

const [workerFile, moduleFile] = process.argv.slice(2);
const compiled = new WebAssembly.Module(readFileSync(moduleFile));
const postMessage = (answer) => process.stdout.write(`${JSON.stringify(answer)}\n`);
const worker = createContext({ TextDecoder, TextEncoder, onmessage: null, postMessage });
runInContext(readFileSync(workerFile, "utf8"), worker, workerFile);

createInterface({ input: process.stdin }).on("line", (json) => {
  worker.event = { data: { module: compiled, json } };
  runInContext("onmessage(event)", worker, { timeout: TIMEOUT_MS });
});
