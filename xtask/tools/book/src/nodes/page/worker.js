// Plays requests with a module. `harness/runners/web` says what a module exports.
"use strict";

// One serves until it panics. A browser has room for only about a hundred, and frees them late.
let instance = null;

function play(module, json) {
  instance ??= new WebAssembly.Instance(module);
  const { memory, buffer, play, written } = instance.exports;
  // The memory may grow in each call, so the view of it is made afterwards.
  const view = (length) => {
    const address = buffer(length);
    return new Uint8Array(memory.buffer, address, length);
  };
  const read = () => new TextDecoder().decode(view(written()));
  const bytes = new TextEncoder().encode(json);
  view(bytes.length).set(bytes);
  try {
    play();
  } catch (error) {
    instance = null;
    return { Err: `These moves lead to a panic, and only a terminal can show such a run: ${read() || error.message}` };
  }
  return JSON.parse(read());
}

onmessage = ({ data }) => postMessage(play(data.module, data.json));
