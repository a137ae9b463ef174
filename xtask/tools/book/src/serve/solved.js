// Merges the solved puzzles of this browser with those in the server's file, in both directions. The other scripts know
// only `localStorage`, as on a static site. The server appends a call of this function, with the contents of the file.
"use strict";

function mergeSolvedPuzzles({ solved, problem }) {
  const PREFIX = "faultlines solved ";
  const inFile = new Set(solved);

  async function sendNew() {
    const puzzles = Object.keys(localStorage).filter((key) => key.startsWith(PREFIX)).map((key) =>
      key.slice(PREFIX.length)
    );
    const unsent = puzzles.filter((puzzle) => !inFile.has(puzzle));
    if (unsent.length === 0) return;
    // With `keepalive`, the reader may leave the page at once.
    const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(unsent),
      keepalive: true };
    try {
      const response = await fetch("/solved", request);
      if (response.ok) unsent.forEach((puzzle) => inFile.add(puzzle));
      else show(await response.text());
    } catch {
      console.info("The book's server does not answer. The next page sends it the solved puzzles.");
    }
  }

  function show(text) {
    if (document.readyState === "loading") return addEventListener("DOMContentLoaded", () => show(text));
    document.getElementById("solved-problem")?.remove();
    const note = Object.assign(document.createElement("p"), { id: "solved-problem", role: "alert", textContent: text });
    (document.querySelector(".content main") ?? document.body).prepend(note);
  }

  try {
    const inBrowser = new Set(Object.keys(localStorage));
    for (const puzzle of solved) if (!inBrowser.has(PREFIX + puzzle)) localStorage.setItem(PREFIX + puzzle, "");
  } catch {
    // The reader forbids storage.
    return;
  }
  // The page around a frame gets an event for its writes, and speaks for it.
  if (window !== top) return;
  if (problem) show(problem);
  sendNew();
  addEventListener("storage", sendNew);

  // A document gets no event for its own writes, and a puzzle may be open without a page around it.
  const { setItem } = Storage.prototype;
  Storage.prototype.setItem = function(key, value) {
    setItem.call(this, key, value);
    if (String(key).startsWith(PREFIX)) sendNew();
  };
}
