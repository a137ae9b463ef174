// Turns the state of a node into the parts that shapes.js draws. A plain script.
//
// Parts come from what the contract exposes, and from the node's fields. A lesson says how the fields of our solution
// look (`course::lesson_picture`); other fields get a shape by their structure.
//
//   Picture.partsOf(node, options)    the parts of one of `run.at(event).nodes`
//                                       options: { lesson, names, isVariant, timerShare }
//   Picture.message(label, lesson)    { kind, detail } of a message
//   Picture.draw(parts, before, isSpoken)   an element, in which what differs from `before` is marked
"use strict";

const Picture = (() => {
  const { tree, inner, at, words, fill } = Values;

  // As in `report::picture`.
  const MAX_CELLS = 40;

  const exposed = (node) => JSON.parse(node.picture || "[]");

  function lastCells(cells, compacted = 0) {
    return { as: "cells", cells: cells.slice(-MAX_CELLS), before: compacted + Math.max(0, cells.length - MAX_CELLS) };
  }

  // Fields that a lesson says nothing about.

  function byStructure(label, value, isVariant) {
    const isWrapper = value.kind === "tuple" && value.name && !isVariant(value.name);
    const { kind, name, items } = isWrapper ? inner(value) : value;
    const text = (part) => words(part, label, isVariant);
    if (kind === "struct" && !isVariant(name))
      return items.flatMap(({ key, value }) => byStructure(key, value, isVariant));
    if (kind === "list") return [{ label, ...lastCells(items.map(({ value }) => ({ text: text(value) }))) }];
    if (kind === "set") return [{ label, as: "set", items: items.map(({ value }) => text(value)) }];
    if (kind === "map")
      return [{ label, as: "table", rows: items.map(({ key, value }) => [text(tree(key)), text(value)]) }];
    return [{ label, as: "value", text: text(value) }];
  }

  // The disk as one value, with a field for each name. A log is a list.
  function diskOf({ disk }) {
    const item = (key, value) => ({ key, value });
    const list = (records) => ({ kind: "list", name: "",
      items: records.map((text, index) => item(String(index), tree(text ?? "torn"))) });
    const items = [...disk.values.map(({ name, words }) => item(name, tree(words))),
      ...disk.logs.map(({ name, records }) => item(name, list(records)))];
    return { kind: "struct", name: "", items };
  }

  // Fields that a lesson describes. Each function gets the value at the path `of`, and may return nothing.

  const itemText = ({ each = "{}" }) => (value) =>
    [each].flat().map((template, index, all) => fill(template, value, index === all.length - 1)).find((text) =>
      text !== undefined
    ) ?? words(value);

  const SHAPES = {
    role(look, value) {
      const [text, colour] = look.roles[value.name] ?? look.roles["*"] ?? [];
      return text && { as: "role", text, colour };
    },
    value: (look, value) => ({ as: "value", text: itemText(look)(value) }),
    set: (look, value) => ({ as: "set", items: inner(value).items.map((item) => itemText(look)(item.value)) }),
    table(look, value) {
      const key = itemText({ each: look.key });
      const rows = inner(value).items.filter((item) => !look.with || hasItems(at(item.value, look.with)));
      if (look.with && rows.length === 0) return undefined;
      return { as: "table", rows: rows.map((item) => [key(tree(item.key)), itemText(look)(item.value)]) };
    },
    cells(look, value, { state }) {
      const number = (path) => (path && at(state, path) ? Number(at(state, path).text) : undefined);
      const cell = ({ value }) => {
        // The entries of a log may be written as text, a slash and the term.
        const [, text, term] = /^(.*)\/(\d+)$/.exec(itemText(look)(value)) ?? [];
        const isMarked = look.marked && at(value, look.marked)?.text === "true";
        return term ? { text: text === "-" ? "–" : text, term: Number(term) }
          : { text: itemText(look)(value), isMarked };
      };
      return { ...lastCells(inner(value).items.map(cell), number(look.compacted)), committed: number(look.committed) };
    },
    // One cell for each node, from a list or a map.
    vector(look, value, { names }) {
      const { kind, items } = inner(value);
      const cell = (label, index) => {
        const own = (kind === "list" ? items[index] : items.find(({ key }) => key === label))?.value;
        const isMarked = own && look.marked && at(own, look.marked)?.text === "true";
        return { label, text: own ? itemText(look)(own) : "0", isMarked };
      };
      return { as: "cells", cells: names.map(cell), before: 0 };
    },
    bar(look, value) {
      const amount = value.kind === "atom" ? Number(value.text) : value.items.length;
      return { as: "bar", share: Math.min(1, amount / look.full), text: String(amount) };
    },
  };

  const hasItems = (value) =>
    value !== undefined && value.text !== "None" && (value.kind === "atom" || inner(value).items.length > 0);

  function ofTimer(look, node, { timerShare }) {
    const timer = node.timers.find(({ words }) => words === look.of);
    return timer
      && { as: "bar", share: timerShare(timer),
        text: `until ${Math.floor(timer.due_us / 1000).toLocaleString("en-US")} ms` };
  }

  function byLook(look, node, context) {
    const value = look.as !== "timer" && at(context.state, look.of);
    const isThere = value && (!look.optional || hasItems(value));
    const shape = look.as === "timer" ? ofTimer(look, node, context) : isThere && SHAPES[look.as](look, value, context);
    const field = look.of.split(".").findLast((key) => !/^\d+$/.test(key));
    return shape ? [{ label: look.as === "role" ? "role" : (look.label ?? field), field, ...shape }] : [];
  }

  // A node that is down has only its disk.
  function partsOf(node, { lesson, isVariant = () => false, ...options }) {
    const [memory, disk] = [tree(node.memory), diskOf(node)];
    const state = { kind: "struct", name: "", items: [...memory.items, { key: "disk", value: disk }] };
    const described = (looks) => looks.flatMap((look) => byLook(look, node, { ...options, state }));
    const fields = ({ items }) => items.flatMap(({ key, value }) => byStructure(key, value, isVariant));
    if (node.life === "down") {
      const parts = described(lesson?.down ?? []);
      return parts.length > 0 ? parts : fields(disk);
    }
    const given = exposed(node).filter(({ label }) => !lesson?.hidden.includes(label));
    if (lesson) {
      const parts = described(lesson.nodes);
      return [...given.filter(({ label }) => parts.every((part) => part.label !== label)), ...parts];
    }
    const isKnown = ({ label, text }) =>
      given.some((part) => part.label === label) || (["me", "id"].includes(label) && node.name.split(" ")[0] === text);
    const own = memory.kind === "struct" ? fields(memory) : node.memory ? byStructure("state", memory, isVariant) : [];
    return [...given, ...own.filter((part) => !isKnown(part))];
  }

  // Of a name in a message, nothing more is known than what its field is called.
  const mayBeVariant = () => true;

  function message(label, lesson) {
    // A message may have its number on its link in front.
    const value = tree(label.replace(/^#\d+ (?=[A-Z])/, ""));
    const templates = lesson?.messages ?? {};
    if (!/^[A-Z]\w*$/.test(value.name)) {
      const entry = lesson?.entries.length > 0 ? itemText({ each: lesson.entries })
        : (item) => words(item, "entries", mayBeVariant);
      // A Debug that is written by hand is a sentence, which may end in a list.
      const [, kind = "", rest] = /^(?:([A-Z]\w*) )?(.*)$/s.exec(label);
      // A long list is cut off within its last item.
      const entries = (list) =>
        tree(list).items.map(({ value }, index,
          all) => (list.endsWith("…") && index === all.length - 1 ? "…" : entry(value))
        );
      return { kind, detail: rest.replace(/\[.*[\]…]$/, (list) => `[${entries(list).join(", ")}]`) };
    }
    const kind = value.name === "Message" ? "" : value.name;
    const described = value.name in templates ? fill(templates[value.name], value) : undefined;
    const field = (
      { key, value: part },
    ) => (value.kind === "struct" ? `${key} ${words(part, key, mayBeVariant, true)}`
      : words(part, value.name, mayBeVariant, value.items.length > 1));
    return { kind, detail: described ?? value.items.map(field).join(", ") };
  }

  return { partsOf, message, draw: Shapes.draw };
})();
