// Draws the picture of an example: a line for each actor, and a row for each mark. `course::timeline` makes the
// marks.
// The page of a failure embeds this script too, with marks of its own.
//
//   const drawing = Timeline.draw(timeline, { width, isNarrow, captions, insets, areStepsInstants });
//
// `captions` and `insets` are the heights that each step needs beside and below its rows. The result has `head`, an SVG
// with the actors' names; `xs`, their places; and `steps`, a slice for each step: { svg, height, insetTop }. An SVG is
// made when it is first asked for. Slices can be hidden, or printed on different sheets.
"use strict";

const Timeline = (() => {
  const WIDE = { text: 14, name: 15, row: 24, gutter: 66, minGap: 64 };
  const NARROW = { text: 13, name: 13, row: 27, gutter: 4, minGap: 44 };
  // How far an arrow falls on its way, and how far below its row's middle the row of a late arrival ends.
  const DROP = 6;
  const ARRIVAL_ROW = 13;
  const PADDING = 5;
  const HEAD_LINE = 16;

  const ruler = document.createElement("canvas").getContext("2d");

  function widthOf(text, size, style = "") {
    ruler.font = `${style} ${size}px ${getComputedStyle(document.documentElement).getPropertyValue("--serif")}`;
    return ruler.measureText(text).width;
  }

  function shape(tag, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes))
      element.setAttribute(name, typeof value === "number" ? value.toFixed(1) : value);
    element.append(...children.filter(Boolean));
    return element;
  }

  const line = (x1, y1, x2, y2, style) => shape("line", { x1, y1, x2, y2, class: style });
  const text = (x, y, words, style, anchor = "middle") =>
    shape("text", { x, y, dy: ".33em", class: style, "text-anchor": anchor }, ...[words].flat());
  const cross = (x, y, r) =>
    shape("path", { class: "cross fault", d: `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}` });
  const flagged = (words,
    flag) => [words, flag && shape("tspan", { class: "fault strong" }, words ? ` ${flag}` : flag)];

  // Colours.

  const escaped = (phrase) => phrase.replace(/[^\w ]/g, "\\$&");

  // Finds a name as a word of its own, also at the start of a sentence.
  function patternOf(name) {
    const first = /^[a-z]{3}/.test(name) ? `[${name[0]}${name[0].toUpperCase()}]` : escaped(name[0]);
    return `(?<![\\w·])${first}${escaped(name.slice(1))}(?![\\w·])`;
  }

  const classOf = (colour) => (colour ? `a${colour}` : "ink");
  const valueIn = ({ values }, words) =>
    values.find(({ name }) => new RegExp(patternOf(name)).test(words ?? ""))?.colour;

  function colourOf(timeline, mark) {
    const actors = [mark.at, mark.from, mark.to].map((column) => timeline.actors[column]?.colour);
    return classOf(mark.colour ?? valueIn(timeline, mark.says) ?? actors.find(Boolean));
  }

  function stateColourOf(timeline, mark) {
    const own = timeline.actors[mark.at ?? mark.to].colour;
    const colour = valueIn(timeline, mark.state) ?? (mark.holds || mark.kind === "event" ? mark.colour : undefined)
      ?? own;
    return colour || !mark.holds ? classOf(colour) : colourOf(timeline, mark);
  }

  // The colour of a value or an actor that these words name.
  const colourIn = ({ values, actors }, words) =>
    valueIn({ values: [...values, ...actors.filter(({ colour }) => colour)] }, words);

  // Gives the names of actors and values in an element's text their colours.
  function colourText({ actors, values }, element) {
    const named = [...actors, ...values].filter(({ colour }) => colour).toSorted((one, other) =>
      other.name.length - one.name.length
    );
    if (named.length === 0) return;
    const pattern = new RegExp(named.map(({ name }) => `(${patternOf(name)})`).join("|"), "g");
    const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    const nodes = [];
    while (walker.nextNode()) if (!walker.currentNode.parentElement.closest("a, code")) nodes.push(walker.currentNode);
    for (const node of nodes) {
      for (const found of [...node.data.matchAll(pattern)].toReversed()) {
        const word = node.splitText(found.index);
        word.splitText(found[0].length);
        const { colour } = named[found.slice(1).findIndex(Boolean)];
        word.replaceWith(
          Object.assign(document.createElement("b"), { className: classOf(colour), textContent: word.data }),
        );
      }
    }
  }

  // Columns.

  const pillWidth = (words, sizes) => (words ? widthOf(words, sizes.text - 1) + 14 : 0);
  const labelOf = (mark) => [mark.says, flagOf(mark)].filter(Boolean).join(" ");
  const flagOf = (mark) => mark.flag ?? { lost: "lost", in_flight: "delayed" }[mark.fate];

  // A name of several words gets two lines if the names don't fit side by side.
  function nameLines(actors, width, sizes) {
    const isTight =
      actors.reduce((sum, { name }) => sum + widthOf(name, sizes.name, "bold") + 26, sizes.gutter) > width;
    return actors.map(({ name }) => (isTight && name.includes(" ") ? name.split(/ (?=\S+$)/) : [name]));
  }

  // The x of each actor. Each gap grows to fit its labels, and then all are scaled to the width.
  function columnsOf({ steps, nodes }, marks, ends, nameWidths, width, sizes) {
    const count = nameWidths.length;
    const least = nameWidths.slice(1).map((own, gap) => Math.max(sizes.minGap / 2, (nameWidths[gap] + own) / 2 + 3));
    const wanted = least.map((gap) => Math.max(sizes.minGap, gap + 6));
    const want = (gap, room) => gap in wanted && (wanted[gap] = Math.max(wanted[gap], room));
    const edges = [nameWidths[0] / 2, nameWidths.at(-1) / 2];
    const hasCards = steps.some(({ inset }) => inset?.fields.length > 0);
    if (hasCards) wanted.forEach((_, gap) => nodes[gap] !== null && nodes[gap + 1] !== null && want(gap, 100));
    for (const mark of marks) {
      const pill = pillWidth(mark.state, sizes);
      const label = widthOf(labelOf(mark), sizes.text, mark.kind === "message" ? "" : "bold");
      const column = mark.at ?? mark.to;
      if (ends.has(mark) && Math.abs(mark.from - mark.to) === 1) want(Math.min(mark.from, mark.to), label + 110);
      if (column === 0) edges[0] = Math.max(edges[0], pill / 2);
      if (column === count - 1) edges[1] = Math.max(edges[1], pill / 2);
      if (mark.kind === "links") mark.torn.forEach((gap) => want(gap, 100));
      else if (mark.kind === "message" && Math.abs(mark.from - mark.to) === 1)
        want(Math.min(mark.from, mark.to), label + pill / 2 + (mark.fate === "arrives" ? 38 : 56));
      else if (mark.at !== undefined) want(Math.min(column, count - 2), Math.min(label, 150) + pill / 2 + 14);
    }
    const left = sizes.gutter + edges[0];
    const room = width - left - edges[1] - 8;
    const sum = (gaps) => gaps.reduce((total, gap) => total + gap, 0);
    // Spare room is shared out. Missing room is taken from the labels, which may cross a line, and not from the names.
    const spare = Math.min((room - sum(wanted)) / wanted.length, 150);
    const share = (room - sum(least)) / Math.max(1, sum(wanted) - sum(least));
    const gaps = wanted.map((gap,
      index) => (spare >= 0 ? gap + spare
        : share >= 0 ? least[index] + (gap - least[index]) * share : (least[index] * room) / sum(least))
    );
    const start = left + (count === 1 ? 90 : (room - sum(gaps)) / 2);
    return nameWidths.map((_, column) => Math.round(start + sum(gaps.slice(0, column))));
  }

  // Rows.

  const isOnlyAState = (mark) => mark.kind === "event" && !labelOf(mark);
  const isInFlight = (mark) => mark.fate === "in_flight";

  // Gives each mark its `y`. Returns the top, the top of the inset, and the bottom of each step.
  function rowsOf(steps, messages, xs, { captions, insets }, sizes) {
    let y = 0;
    return steps.map(({ marks }, index) => {
      const top = y;
      y += PADDING;
      for (const [place, mark] of marks.entries()) {
        // Actors that have the same state share a row, if their pills fit side by side.
        const before = marks[place - 1];
        const fits = () => xs[mark.at] - xs[before.at] >= pillWidth(mark.state, sizes);
        if (isOnlyAState(mark) && before && isOnlyAState(before) && before.state === mark.state && fits()) {
          mark.y = before.y;
          continue;
        }
        const isBare = mark.kind === "arrival" && !mark.is_copy && !messages.get(mark.of).state;
        const height = isBare ? ARRIVAL_ROW : sizes.row;
        mark.y = y + height / 2;
        y += height;
      }
      const insetTop = y - top;
      if (index === steps.length - 1 && steps.some((step) => step.marks.some(isInFlight))) y += sizes.row;
      y = Math.ceil(Math.max(y + PADDING + (insets[index] ?? 0), top + captions[index]));
      return { top, insetTop, bottom: y };
    });
  }

  // An event that "sends" just before a message is where its arrow begins, and one that "receives" is where it ends.
  // Returns a map from each such message to { sending, receipt, isDirect }, and from each such event to the side of
  // its arrow: -1 or 1.
  function endsOf(marks, messages) {
    const ends = new Map();
    const join = (message, event, other, end) => {
      ends.set(message, { ...ends.get(message), ...end });
      ends.set(event, Math.sign(other - event.at));
    };
    const messageOf = (mark) => (mark?.kind === "arrival" ? messages.get(mark.of) : mark);
    const arrives = (mark) => (mark.kind === "arrival" ? !mark.is_copy : mark.fate === "arrives");
    marks.forEach((event, place) => {
      if (event.kind !== "event") return;
      const next = marks[place + 1];
      if (/^sends\b/.test(event.says) && next?.from === event.at) join(next, event, next.to, { sending: event });
      if (!/^receives\b/.test(event.says)) return;
      const isOnLine = (mark) => [mark.at, mark.from, arrives(mark) && messageOf(mark).to].includes(event.at);
      const last = marks.slice(0, place).findLast(isOnLine);
      const message = messageOf(last);
      if (message?.to !== event.at || message.state) return;
      join(message, event, message.from, { receipt: event, isDirect: marks[place - 1] === message });
    });
    return ends;
  }

  // Shapes. Each function adds to the layers of a `Sheet`: { timeline, xs, width, bottom, sizes, isNarrow, add(layer,
  // top, bottom, shape) }.

  function pill(sheet, mark, column, y) {
    const width = pillWidth(mark.state, sheet.sizes);
    const x = sheet.xs[column];
    const box = shape("rect", { x: x - width / 2, y: y - 9.5, width, height: 19, rx: 9.5 });
    sheet.add("front", y, y,
      shape("g", { class: `pill ${stateColourOf(sheet.timeline, mark)}` }, box, text(x, y, mark.state, "")));
    sheet.states.push({ column, y, mark });
  }

  // Words beside a line, on the side that has room for them. They avoid the side `taken` by an arrow, if they can.
  function beside(sheet, column, y, distance, words, flag, style, taken, dodge = 0) {
    const x = sheet.xs[column];
    const width = widthOf([words, flag].filter(Boolean).join(" "), sheet.sizes.text, "bold");
    const prefersLeft = taken === 1 && x - distance - width >= sheet.left;
    const isRight = !prefersLeft && x + distance + width <= sheet.width - 2;
    const start = isRight ? x + distance : Math.max(2, x - distance - width);
    const at = [isRight ? start : start + width, taken === (isRight ? 1 : -1) ? y + dodge : y];
    sheet.add("labels", y, y, text(...at, flagged(words, flag), `halo ${style}`, isRight ? "start" : "end"));
  }

  // Where an arrow touches an event, on its left or right (`side`), and above, beside or below its middle (`level`).
  function touchOf({ xs, sizes }, { at, y, state }, side, level) {
    const half = pillWidth(state, sizes) / 2;
    const [across, down] = !state ? [4, 1] : level === 0 ? [half + 1, 0] : [half / 2, 10];
    return { x: xs[at] + side * across, y: y + level * down };
  }

  function tip(sheet, { x, y }, angle, colour) {
    const transform = `translate(${x} ${y})rotate(${angle})`;
    sheet.add("front", y, y, shape("path", { class: `solid ${colour}`, transform, d: "M0 0l-9-4 2 4-2 4z" }));
  }

  // A message that is still in flight at the end falls like a late one, beside its addressee's line and pills.
  function flight(sheet, mark) {
    const { xs, sizes, marks, bottom } = sheet;
    const way = Math.sign(mark.to - mark.from);
    const colour = colourOf(sheet.timeline, mark);
    const pills = marks.filter((other) => (other.at ?? other.to) === mark.to && other.y > mark.y);
    const clearance = pills.reduce((most, { state }) => Math.max(most, pillWidth(state, sizes) / 2 + 14), 22);
    const x = xs[mark.to] - way * Math.min(clearance, Math.abs(xs[mark.to] - xs[mark.to - way]) / 2);
    const [y, end] = [mark.y + 5, bottom - PADDING];
    const path = `M${xs[mark.from]} ${y}H${x - way * 20}Q${x} ${y} ${x} ${y + 20}V${end - 6}`;
    sheet.add("arrows", y, end, shape("path", { d: path, class: `message in-flight ${colour}` }));
    tip(sheet, { x, y: end }, 90, colour);
    const half = widthOf(labelOf(mark), sizes.text) / 2;
    const middle = Math.max(half + 2, Math.min((xs[mark.from] + xs[mark.to]) / 2, sheet.width - half - 2));
    sheet.add("labels", y, y, text(middle, y - 9, flagged(mark.says, flagOf(mark)), `halo ${colour}`));
    if (mark !== marks.find(isInFlight)) return;
    const note = text(x - way * 9, end - 9, "still in flight", `halo event ${colour}`, way > 0 ? "end" : "start");
    sheet.add("labels", end, end, note);
  }

  function arrow(sheet, mark, rowOfArrival, isCopy) {
    const { xs, sizes } = sheet;
    const way = Math.sign(mark.to - mark.from);
    const colour = colourOf(sheet.timeline, mark);
    const arrives = mark.fate !== "lost";
    const { sending, receipt, isDirect } = (!isCopy && sheet.ends.get(mark)) || {};
    const arrivalY = receipt && !isDirect ? receipt.y : rowOfArrival;
    const isFalling = arrivalY !== undefined;
    const short = !arrives ? Math.min(22, Math.abs(xs[mark.to] - xs[mark.from]) / 4)
      : mark.state && !isCopy ? pillWidth(mark.state, sizes) / 2 + 2 : 3;
    const level = { x: xs[mark.from], y: mark.y + (sheet.isNarrow ? 5 : -DROP / 2) };
    const start = sending ? touchOf(sheet, sending, way, 1) : level;
    const from = isFalling ? level : start;
    const onLine = { x: xs[mark.to] - way * short, y: arrivalY ?? level.y + (sheet.isNarrow ? DROP / 2 : DROP) };
    const to = receipt ? touchOf(sheet, receipt, -way, isFalling ? 0 : -1) : onLine;
    const label = widthOf(labelOf(mark), sizes.text);
    // The label stands in the first gap in which it fits, and a late message falls only in the last gap.
    const gaps = Array.from({ length: Math.abs(mark.to - mark.from) },
      (_,
        nth) => [xs[mark.from + way * nth],
        mark.from + way * (nth + 1) === mark.to ? to.x - way * 8 : xs[mark.from + way * (nth + 1)]]);
    // Near its start, a slanted arrow passes the words of its event.
    if (sending && !isFalling) gaps.reverse();
    const [near, far] = gaps.find(([one, other]) => Math.abs(other - one) >= label + 12) ?? [from.x, to.x - way * 8];
    const centre = isFalling && Math.abs(far - near) > label + 30 ? near + way * (label / 2 + 14) : (near + far) / 2;
    const middle = Math.max(label / 2 + 2, Math.min(centre, sheet.width - label / 2 - 2));
    const heightAt = (x) => (isFalling ? from.y : from.y + ((to.y - from.y) * (x - from.x)) / (to.x - from.x));
    const knee = way
      * Math.max(way * from.x,
        Math.min(Math.max(way * middle + label / 2 + 5, way * xs[mark.to - way] + 12), way * to.x - 26));
    const lead = `M${start.x} ${start.y}Q${start.x} ${from.y} ${knee} ${from.y}`;
    const [out, back] = [0.7, 0.1].map((share) => knee + (to.x - knee) * share);
    const fall = `${lead}C${out} ${from.y} ${back} ${to.y} ${to.x - way * 7} ${to.y}`;
    const path = isFalling ? fall : `M${from.x} ${from.y}L${to.x - way * 5} ${heightAt(to.x - way * 5)}`;
    if (arrives) sheet.add("bridges", from.y, to.y, shape("path", { d: path, class: "bridge" }));
    const style = `message ${colour} ${arrives ? "" : "broken"}`;
    sheet.add("arrows", start.y, to.y, shape("path", { d: path, class: style }));
    const angle = isFalling ? 90 - 90 * way : (180 * Math.atan2(to.y - from.y, to.x - from.x)) / Math.PI;
    if (arrives) tip(sheet, to, angle, colour);
    else sheet.add("front", to.y, to.y, cross(to.x, to.y, 4.5));
    const isSlanted = !isFalling && (sending || receipt);
    if (isCopy) return beside(sheet, mark.to, to.y, 8, "", "duplicate", "");
    // A label that would leave too little of its arrow stands above it.
    const isAbove = (sheet.isNarrow && !isSlanted) || label + 22 > Math.abs(to.x - from.x);
    const y = heightAt(middle) - (isAbove && !isSlanted ? 9 : 1);
    if (!isAbove)
      sheet.add("gaps", y, y,
        line(middle - label / 2 - 4, heightAt(middle - label / 2 - 4), middle + label / 2 + 4,
          heightAt(middle + label / 2 + 4), "gap"));
    sheet.add("labels", y, y, text(middle, y, flagged(mark.says, flagOf(mark)), `halo ${colour}`));
    if (mark.state && arrives) pill(sheet, mark, mark.to, to.y);
  }

  const DRAW = {
    message: (sheet, mark) => (isInFlight(mark) ? flight(sheet, mark) : mark.fate !== "late" && arrow(sheet, mark)),
    arrival: (sheet, mark) => arrow(sheet, sheet.messages.get(mark.of), mark.y, mark.is_copy),
    event(sheet, mark) {
      const colour = colourOf(sheet.timeline, mark);
      if (mark.state) pill(sheet, mark, mark.at, mark.y);
      else
        sheet.add("front", mark.y, mark.y,
          shape("circle", { class: `solid ${colour}`, cx: sheet.xs[mark.at], cy: mark.y, r: 4 }));
      if (!labelOf(mark)) return;
      const distance = Math.max(10, pillWidth(mark.state, sheet.sizes) / 2 + 6);
      const dodge = (/^sends/.test(mark.says) ? -1 : 1) * (mark.state ? 2 : 8);
      const taken = sheet.ends.get(mark);
      beside(sheet, mark.at, mark.y, distance, mark.says ?? "", mark.flag, `event ${colour}`, taken, dodge);
    },
    life(sheet, { at, life, says, y }) {
      const x = sheet.xs[at];
      sheet.add("front", y, y,
        life === "down" ? cross(x, y, 7)
          : shape("circle", { class: life === "up" ? "solid ink" : "solid fault", cx: x, cy: y, r: 4 }));
      beside(sheet, at, y, 14, says, "", life === "up" ? "event ink" : "fault strong");
    },
    links: () => {},
    remark: (sheet, { says, y }) =>
      sheet.add("labels", y, y,
        text((sheet.xs[0] + sheet.xs.at(-1)) / 2 + (sheet.xs.length === 1 ? 120 : 0), y, says, "halo event soft")),
  };

  // A partition is a strip whose two torn edges would fit together.
  function band(sheet, gap, top, bottom) {
    const inset = Math.max(9, (sheet.xs[gap + 1] - sheet.xs[gap] - 120) / 2);
    const count = Math.max(2, Math.round((bottom - top) / 11));
    const tear = Array.from({ length: count + 1 },
      (_, nth) => [[-2, 3, -3, 1, -1, 3, -3, 2][nth % 8], top + ((bottom - top) * nth) / count]);
    const edge = (x, points) => points.map(([by, y]) => `${x + by} ${y.toFixed(1)}`).join("L");
    const left = edge(sheet.xs[gap] + inset, tear);
    const right = edge(sheet.xs[gap + 1] - inset, tear.toReversed());
    sheet.add("bands", top, bottom,
      shape("g", {}, shape("path", { class: "band", d: `M${left}L${right}z` }),
        shape("path", { class: "tear", d: `M${left}M${right}` })));
  }

  function partitions(sheet, marks) {
    const changes = marks.filter(({ kind }) => kind === "links");
    const reach = sheet.sizes.row / 2 - 2;
    changes.forEach(({ torn, says, y }, index) => {
      const next = changes[index + 1];
      const until = next ? next.y + (next.torn.length > 0 ? -reach : reach) : sheet.bottom;
      torn.forEach((gap) => band(sheet, gap, y - reach, until));
      const gaps = torn.length > 0 ? torn : (changes[index - 1]?.torn ?? []);
      const places = gaps.length > 0 && !says.includes(":") ? gaps.map((gap) => (sheet.xs[gap] + sheet.xs[gap + 1]) / 2)
        : [(sheet.xs[0] + sheet.xs.at(-1)) / 2];
      places.forEach((x) =>
        sheet.add("labels", y, y,
          text(x, y, says, `fault ${torn.length > 0 ? "strong" : "event"} ${gaps.length > 0 ? "" : "halo"}`))
      );
    });
  }

  // An actor's line is dotted while it is down, and thick while it holds a state.
  function lifelines(sheet, marks) {
    sheet.xs.forEach((x, column) => {
      const lives = [{ life: "up", y: 0 }, ...marks.filter(({ kind, at }) => kind === "life" && at === column)];
      lives.forEach(({ life, y }, index) => {
        const until = lives[index + 1]?.y ?? sheet.bottom;
        const style = life === "up" ? `life ${classOf(sheet.timeline.actors[column].colour)}` : `${life} fault`;
        sheet.add("lines", y, until, line(x, life === "down" ? y + 12 : y, x, until, style));
      });
      const states = sheet.states.filter((state) => state.column === column).toSorted((one, other) => one.y - other.y);
      states.forEach(({ y, mark }, index) => {
        const crash = lives.find((one) => one.life === "down" && one.y > y);
        const until = Math.min(states[index + 1]?.y ?? sheet.bottom, (crash?.y ?? Infinity) - 8);
        if (mark.holds)
          sheet.add("lines", y, until, line(x, y, x, until, `held ${stateColourOf(sheet.timeline, mark)}`));
      });
    });
  }

  // The line of a snapshot, through the moment at which each actor has recorded its state.
  function cut(sheet, marks) {
    const points = marks.filter(({ is_on_cut }) => is_on_cut).toSorted((one, other) => one.at - other.at).map((
      { at, y },
    ) => [sheet.xs[at], y]);
    if (points.length < 2) return;
    const whole = [[Math.max(0, points[0][0] - 30), points[0][1]], ...points, [
      Math.min(sheet.width, points.at(-1)[0] + 30),
      points.at(-1)[1],
    ]];
    sheet.add("bands", 0, sheet.bottom, shape("polyline", { class: "cut", points: whole.join(" ") }));
  }

  function head({ actors }, names, nameWidths, xs, width, sizes) {
    const height = HEAD_LINE * Math.max(...names.map(({ length }) => length)) + 10;
    const actor = ({ colour }, column) => {
      const lines = names[column].map((words, nth, all) =>
        text(xs[column], 6 + height / 2 + (nth - (all.length - 1) / 2) * HEAD_LINE, words, "")
      );
      const box = shape("rect", { x: xs[column] - nameWidths[column] / 2, y: 6, width: nameWidths[column], height,
        rx: 13 });
      return shape("g", { class: `pill actor ${classOf(colour)}`, style: `font-size: ${sizes.name}px` }, box, ...lines);
    };
    return shape("svg", { viewBox: `0 0 ${width} ${height + 8}`, width, height: height + 8, role: "img",
      "aria-label": actors.map(({ name }) => name).join(", ") }, ...actors.map(actor));
  }

  // What a step shows, for a reader who can't see it.
  function inWords({ actors }, marks) {
    const name = (column) => actors[column].name;
    const sentence = (mark) => {
      const state = mark.state ? `, state ${mark.state}` : "";
      if (mark.kind === "message") return `${name(mark.from)} to ${name(mark.to)}: ${labelOf(mark)}${state}`;
      return mark.at === undefined ? mark.says : `${name(mark.at)}: ${labelOf(mark)}${state}`;
    };
    return marks.map(sentence).filter(Boolean).join(". ") || "No message";
  }

  const LAYERS = ["bands", "bridges", "lines", "arrows", "gaps", "labels", "front"];
  // How far a shape may reach beyond the heights that it was added with.
  const OVERHANG = 12;

  function draw(timeline, options) {
    const { width, isNarrow } = options;
    const sizes = isNarrow ? NARROW : WIDE;
    const marks = timeline.steps.flatMap((step) => step.marks);
    const messages = new Map(marks.filter(({ kind }) => kind === "message").map((mark) => [mark.id, mark]));
    const names = nameLines(timeline.actors, width, sizes);
    const nameWidths = names.map((lines) =>
      Math.max(...lines.map((words) => widthOf(words, sizes.name, "bold"))) + (isNarrow ? 12 : 22)
    );
    // The words on a failure's page are those of a learner's code, which follows no such convention.
    const ends = options.areStepsInstants ? new Map() : endsOf(marks, messages);
    const xs = columnsOf(timeline, marks, ends, nameWidths, width, sizes);
    const rows = rowsOf(timeline.steps, messages, xs, options, sizes);
    const shapes = [];
    const add = (layer, top, bottom, element) => shapes.push({ layer: LAYERS.indexOf(layer), top, bottom, element });
    const sheet = { timeline, xs, width, bottom: rows.at(-1).bottom, sizes, isNarrow, messages, states: [], add };
    const hasTimes = timeline.steps.some(({ at_ms }) => at_ms !== null);
    Object.assign(sheet, { marks, ends, left: hasTimes ? sizes.gutter : 2 });
    marks.forEach((mark) => DRAW[mark.kind](sheet, mark));
    for (const drawAll of [partitions, lifelines, cut]) drawAll(sheet, marks);
    shapes.sort((one, other) => one.layer - other.layer);
    const picture = ({ top, bottom }, index) => {
      const { at_ms, marks: own } = timeline.steps[index];
      const within = shapes.filter((one) => one.top - OVERHANG < bottom && one.bottom + OVERHANG > top).map((
        { element },
      ) => element.cloneNode(true));
      // The time of an example's step is that at which it ends, so it stands beside the last row.
      const timeY = own.at(options.areStepsInstants ? 0 : -1)?.y ?? top + 15;
      const time = !isNarrow && at_ms !== null
        && text(sizes.gutter - 6, timeY, `${at_ms.toLocaleString("en-US")} ms`, "time soft", "end");
      const attributes = { viewBox: `0 ${top} ${width} ${bottom - top}`, width, height: bottom - top,
        style: `font-size: ${sizes.text}px`, role: "img", "aria-label": inWords(timeline, own) };
      return shape("svg", attributes, time, ...within);
    };
    const slice = (row, index) => {
      let svg;
      return { height: row.bottom - row.top, insetTop: row.insetTop, get svg() {
        return (svg ??= picture(row, index));
      } };
    };
    return { head: head(timeline, names, nameWidths, xs, width, sizes), xs, steps: rows.map(slice) };
  }

  return { draw, colourText, colourIn };
})();
