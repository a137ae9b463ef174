// The middle of the right pane of a failure's page: the lines of the learner's code that ran in a step.
//
// `cargo xtask debug` fills the element `code`, which is otherwise null:
//
//   note     a sentence that says why something is missing, or null
//   files    [{ name, lines }]
//   panic_line   the line at which the learner's code panics, or null
//   steps    by the number of a step: { functions: [{ at_ms, file, rows }], sends, timers, writes }
//              a row is { kind, line, notes: [{ kind, text }] }. Its kind is ran, skipped, unmarked if no probe tells,
//                prevented by a crash, stopped with the `words` for a crash or a panic, or folded up to line `last`
//              sends has [file, line] or null for each message; timers and writes have the places of these effects
"use strict";

const Code = (() => {
  const { make, grouped } = Dom;

  const LEGEND = { ran: "ran", skipped: "did not run", unmarked: "not known", prevented: "prevented by the crash" };

  const isReached = ({ kind }) => kind === "ran" || kind === "stopped";

  function load(json) {
    if (!json) return null;
    // For each line of each file, the numbers of the steps that ran it.
    const steps = json.files.map(() => new Map());
    for (const [number, { functions }] of Object.entries(json.steps)) {
      for (const { file, rows } of functions) {
        for (const { line } of rows.filter(isReached)) {
          if (!steps[file].has(line)) steps[file].set(line, new Set());
          steps[file].get(line).add(Number(number));
        }
      }
    }
    const stepsOf = (file, line) => steps[file].get(line) ?? new Set();
    // An accessor, for example, runs between the steps.
    const hasStop = ({ functions }) => functions.some(({ rows }) => rows.some(({ kind }) => kind === "stopped"));
    const panic = json.panic_line && json.files.length > 0 && !Object.values(json.steps).some(hasStop)
      && `Your code panics in line ${json.panic_line}, outside the steps that are shown.`;
    const note = [json.note, panic].filter(Boolean).join(" ");
    return { ...json, note, stepsOf, hasRun: (number, file, line) => stepsOf(file, line).has(number) };
  }

  const indentOf = (text) => /^\s*/.exec(text)[0].replaceAll("\t", "    ").length;

  // Indentation is halved, which leaves more room for the notes.
  function row({ code, onLine }, file, { kind, line, notes = [], words }, margin) {
    const text = code.files[file].lines[line - 1];
    const count = code.stepsOf(file, line).size;
    const title = `Show the ${count === 1 ? "step" : `${grouped(count)} steps`} that ran line ${line}`;
    const number = count > 0
      ? make("button.number", { type: "button", title, ariaLabel: title, onclick: () => onLine(file, line) }, `${line}`)
      : make("span.number", `${line}`);
    const source = make("span.source", make("code", text.trim()),
      notes.map((note) => make(`span.note.${note.kind}`, note.text)), words && make("strong.stop", `╳ ${words}`));
    source.style.setProperty("--indent", Math.max(0, indentOf(text) - margin) / 2);
    const element = make(`div.line.${kind}`, number, source);
    Object.assign(element.dataset, { file, line });
    return element;
  }

  function fold(view, file, { line, last }, margin) {
    const lines = Array.from({ length: last - line + 1 }, (_, nth) => ({ kind: "skipped", line: line + nth }));
    const unfold = () => element.replaceWith(...lines.map((one) => row(view, file, one, margin)));
    const element = make("div.line.folded", make("span.number"),
      make("span.source",
        make("button.more", { type: "button", onclick: unfold }, `${lines.length} lines that did not run`)));
    element.lastChild.style.setProperty("--indent",
      Math.max(0, indentOf(view.code.files[file].lines[line - 1]) - margin) / 2);
    return element;
  }

  function excerpt(view, { at_ms, file, rows }) {
    const { files } = view.code;
    const margin = indentOf(files[file].lines[rows[0].line - 1]);
    const heading = [at_ms !== undefined && `at ${grouped(at_ms)} ms`, files.length > 1 && files[file].name].filter(
      Boolean,
    ).join(", in ");
    return make("div.function", heading && make("p.when", heading),
      rows.map((one) => (one.kind === "folded" ? fold : row)(view, file, one, margin)));
  }

  // A whole file, with the lines and the notes of this step. Async code may enter a function several times in it.
  function wholeFile(view, file, functions) {
    const rank = (one) => ["unmarked", "prevented", "ran", "stopped"].indexOf(one.kind);
    const rows = functions.filter((it) => it.file === file).flatMap((it) => it.rows).filter((one) => rank(one) >= 0);
    const marked = new Map(rows.toSorted((one, other) => rank(one) - rank(other)).map((it) => [it.line, it]));
    return make("div.function",
      view.code.files[file].lines.map((_, nth) =>
        row(view, file, marked.get(nth + 1) ?? { kind: "skipped", line: nth + 1 }, 0)
      ));
  }

  // Explains the marks that a listing has.
  function legend(functions, isWhole) {
    const kinds = new Set(functions.flatMap(({ rows }) => rows.map(({ kind }) => kind)));
    if (isWhole || kinds.has("folded")) kinds.add("skipped");
    const entries = Object.entries(LEGEND).filter(([kind]) => kinds.has(kind));
    return make("span.legend", entries.map(([kind, words]) => make(`span.is-${kind}`, words)));
  }

  // `wanted` is the index of a file to show whole. Without the code, the element keeps the command that adds it.
  function draw(element, code, run, step, onLine, wanted) {
    if (!code) return;
    const view = { code, onLine };
    const functions = code.steps[step.number]?.functions ?? [];
    const choose = (file) => {
      draw(element, code, run, step, onLine, file);
      (element.querySelector(".stopped") ?? element.querySelector(".ran"))?.scrollIntoView({ block: "center" });
    };
    const button = (file, words) => make("button.more", { type: "button", onclick: () => choose(file) }, words);
    const files = code.files.map(({ name, lines }, file) =>
      lines.length > 0 && file !== wanted && button(file, `All of ${name.split(/[\\/]/).at(-1)}`)
    );
    const isOfEvents = run.nodes.length === 0 && run.lanes.length > 0;
    const heading = make("h3", isOfEvents ? "Your code since the previous step" : "Your code");
    const head = make("div.tabs", heading, legend(functions, wanted !== undefined),
      make("span.help", wanted !== undefined && button(undefined, "Only what ran"), files));
    const none = make("p.soft",
      isOfEvents ? "None of your code has run since the previous step." : "None of your code ran in this step.");
    const body = wanted !== undefined ? wholeFile(view, wanted, functions)
      : functions.length > 0 ? functions.map((it) => excerpt(view, it)) : none;
    document.body.classList.toggle("has-code", code.files.length > 0);
    element.replaceChildren(...(code.files.length > 0 ? [head, body].flat() : []));
  }

  // The lines that may have changed an item of the state. `field` is its key in state.js.
  function changing(lines, listing, field) {
    const [, kind, name] = /^(timer|disk|log|unsynced) (.*)$/.exec(field) ?? [];
    if (kind) {
      const places = listing?.[kind === "timer" ? "timers" : "writes"] ?? [];
      const isAt = ({ dataset }, [file, line]) => Number(dataset.file) === file && Number(dataset.line) === line;
      const all = lines.filter((one) => places.some((place) => isAt(one, place)));
      const word = /\w*/.exec(name)[0].toLowerCase();
      const named = all.filter((one) => one.querySelector("code").textContent.toLowerCase().includes(word));
      return named.length > 0 ? named : all;
    }
    // If nothing assigns the field itself, something assigns what contains it.
    const names = field.replaceAll(/\[[^\]]*\]/g, "").match(/\w+/g) ?? [];
    const assigns = (one, part) =>
      [...one.querySelectorAll(".note.value")].some((note) =>
        new RegExp(`^[^=]*\\.${part}(\\[[^\\]]*\\])* = `).test(note.textContent)
      );
    const found = names.map((part) => lines.filter((one) => assigns(one, part)));
    return found.findLast(({ length }) => length > 0) ?? [];
  }

  // Marks a line, or those that have changed a field. Without either, it shows the crash or the panic of the step.
  function reveal(element, listing, { line, field } = {}) {
    const reached = [...element.querySelectorAll(".line.ran, .line.stopped")];
    const lines = field ? changing(reached, listing, field) : reached.filter((one) => one.dataset.line === line);
    lines.forEach((one) => one.classList.add("meant"));
    (lines[0] ?? element.querySelector(".stopped"))?.scrollIntoView({ block: "center" });
  }

  return { load, draw, reveal };
})();
