// The panels around the picture. Each function returns the children of the element with its name.

import { count, make, ms, prose } from "./dom.js";
import * as offers from "./offers.js";
import { eventWords, isNotable, reworded, wordsOf } from "./scene.js";
import { SPEEDS } from "./session.js";

// How many lines of a node's requests and outputs are shown, and how many messages.
const [TALK, MESSAGES] = [5, 30];
// If nodes have more achievements than this, the timeline does not mark them.
const MAX_GOOD_MARKS = 60;

// `name` is its `data-key`. It is never disabled for the browser, because then it would lose the focus.
export function button(name, words, onclick, { key, isOff, ...more } = {}) {
  const attributes = { "data-key": name, "aria-keyshortcuts": key, "aria-disabled": Boolean(isOff) && "true",
    onclick: !isOff && onclick };
  return make("button", { ...attributes, ...more }, words, key && make("kbd", { "aria-hidden": "true" }, key));
}

export const offered = (commands) => (offer) =>
  button(offer.name, offer.words, () => commands.move(offer.act), { key: offer.key });

// Buttons behind a title; nothing if there are none.
export const row = (title, buttons) =>
  buttons.length > 0 && make("div.row", { "data-key": title }, title && make("span.soft", title), buttons);

const command = (session, name, token) => make("code.command", `cargo xtask ${name} ${token}${session.status.options}`);

const folded = (name, title, content) => make("details.soft", { "data-key": name }, make("summary", title), content);

const timeOf = ({ run }, event) => ms(run.event(event)?.at_us ?? 0);

export function header({ status }, commands) {
  const build = status.is_building ? "compiling…" : status.errors ? "does not compile" : "saving rebuilds it";
  return [
    make("h1", status.exercise, " ", make("span.soft", status.title)),
    make("p.soft", make("code", status.file), ": ",
      make("span", { id: "build", class: (status.is_building || status.errors) && "fault" }, build)),
    button("keys", "Keys", commands.showKeys, { key: "?" }),
  ];
}

export function troubles({ status, run, failure, isServerDown }, commands) {
  const box = (name, title, ...rest) => make("section.box.bad", { "data-key": name }, make("h2", title), rest);
  const old = run ? " The previous run is shown below." : "";
  return [
    isServerDown
    && box("gone", "The command `cargo xtask play` has ended.",
      make("p", "You can still go back and forth in this run.")),
    status.errors && box("errors", `The code does not compile.${old}`, make("pre", { tabindex: 0 }, status.errors)),
    failure && !isServerDown
    && box("failure", `This could not be played.${old}`, make("pre", { tabindex: 0 }, failure),
      button("afresh", "Start over", commands.startOver)),
    !run && !failure && !status.errors
    && make("p.waiting", "Compiling. The first time takes a while; the terminal shows the progress."),
  ];
}

export function controls(session, scene, commands) {
  const step = (name, sign, words, onclick) => button(name, sign, onclick, { "aria-label": words, title: words });
  return [
    button("play", session.isPlaying ? "Stop" : "Play", commands.playOrStop, { class: "primary" }),
    step("back", "‹", "A step back (←)", commands.back),
    button("forward", "Step ›", commands.forward, { title: "A step forward (→)" }),
    step("far-forward", "»", "On to the next announcement, request or fault (Shift →)", commands.farForward),
    button("wait", "+1 s", commands.wait, { title: "Lets a second pass at once (w)" }),
    button("undo", "Undo", commands.undo, { isOff: session.undos.length === 0,
      title: "Takes back the last change of the moves (u)" }),
    make("span", { id: "clock" }, ms(session.time_us)),
  ];
}

export function pace(session, scene, commands) {
  const speed = ({ words }, index) => make("option", { value: index, selected: index === session.speed && "" }, words);
  return [
    make("label.soft", "Speed: ",
      make("select", { id: "speed", onchange: (event) => commands.setSpeed(Number(event.target.value)) },
        SPEEDS.map(speed))),
  ];
}

export function marks(session, scene, commands) {
  const { run, answer, violations, slider_end_us } = session;
  // The keyboard reaches the same places from the lists of moves and promises.
  const mark = (kind, at_us, title, onclick) =>
    at_us <= slider_end_us
    && make(`button.mark.${kind}`, { style: `left: ${(100 * at_us) / Math.max(1, slider_end_us)}%`, tabindex: -1,
      "aria-label": title, title, onclick });
  const ofEvent = (kind, event, words) =>
    mark(kind, event.at_us, `${ms(event.at_us)}: ${words}`, () => commands.goToEvent(event.id));
  const good = run.events.filter((event) => event.tone === "good");
  return [
    ...(good.length > MAX_GOOD_MARKS ? [] : good).map((event) =>
      ofEvent("good", event, `${run.lanes[event.lane] ?? ""} ${reworded(session, event.words)}`)
    ),
    ...answer.moves.map((made) =>
      mark("fault", made.move.at_us, reworded(session, made.words), () => commands.goToMove(made))
    ),
    ...violations.filter(({ broken }) => run.event(broken.event)).map(({ words, broken }) =>
      ofEvent("bad", run.event(broken.event), `broken: ${words}`)
    ),
    session.hasPanicked && mark("bad", session.end_us, answer.end.words, () => commands.goToTime(Infinity)),
  ];
}

// The last step in words.
export function happening(session, { step }) {
  const { run, answer } = session;
  const given = answer.schedule.length > 0
    ? [make("span", ` This will happen by itself: ${reworded(session, answer.schedule.join("; "))}.`)] : [];
  if (step.length === 0)
    return [make("span.soft", "Click on a node, a link or a message to act on it. Step and Play let time pass."),
      ...given];
  const [first, ...rest] = step.filter((event) => event.lane === step[0].lane);
  // The picture shows the messages. Here many of them would crowd out what the node has announced.
  const sends = rest.filter((event) => event.kind === "send" && !isNotable(run, event));
  const told = sends.length > 1 ? rest.filter((event) => !sends.some((send) => send.message === event.message)) : rest;
  // The labels of a store's requests and answers have a verb of their own.
  const inWords = (event) => eventWords(session, event).replace(/^(receives (?=is asked)|sends (?=answers))/, "");
  const words = [first, ...told].map(inWords).concat(sends.length > 1 ? `sends ${count(sends.length, "message")}` : []);
  return [make("span.soft", `${ms(step[0].at_us)} `), make("b", run.lanes[step[0].lane] ?? ""),
    make("span", ` ${words.join("; ")}`)];
}

export function notice(session, scene, commands) {
  const { answer, event } = session;
  const isNear = ({ broken }) =>
    broken.event > event && session.stops.findLast((stop) => stop < broken.event) === event;
  const hasLater = session.movesDone < session.moves.length;
  return [
    answer.no_moves && make("p.box", reworded(session, answer.no_moves)),
    session.notice
    && make("p.box", { "data-key": "notice" }, reworded(session, session.notice), " ",
      hasLater && button("drop", "Drop the later moves", commands.dropLater)),
    !session.isPlaying && session.violations.some(isNear)
    && make("p.box.fault", { "data-key": "near" }, "A promise breaks in the next step."),
  ];
}

// The first violation says what has happened, as the picture shows it. Any others only name their promises.
export function violation(session, scene, commands) {
  const told = ({ name, words, broken }, index) => {
    if (index > 0)
      return make("p.bad", { "data-key": name }, `Also broken, at ${timeOf(session, broken.event)}: ${words}`);
    const values = [["expected", broken.expected], ["actual", broken.actual]].flatMap(([title, text]) =>
      text ? [make("dt", title), make("dd", prose(reworded(session, text)))] : []
    );
    const promise = session.status.is_project ? `That breaks “${words}”.`
      : `The contract forbids that, as a part of “${words}”.`;
    const details = [
      make("dl", values),
      commands.keep
      && make("div.row", button("keep-violation", "Keep as a test", commands.keep, { key: "k" }),
        command(session, "replay", broken.token)),
      commands.keep
      && folded(`as-test-${name}`, "These moves as Rust code", command(session, "replay", `${broken.token} --as-test`)),
    ];
    return make("div.bad", { "data-key": name },
      make("p", make("b", `Broken at ${timeOf(session, broken.event)}: `), prose(reworded(session, broken.happened)),
        "."), commands.keep ? [make("p", promise), ...details] : make("details", make("summary", promise), details));
  };
  const { end } = session.answer;
  const isShown = end && (session.hasPanicked ? session.event === session.stops.at(-1) : session.isAtEnd);
  return [
    ...session.violations.filter(({ broken }) => broken.event <= session.event).map(told),
    isShown
    && make(`p.${session.hasPanicked ? "bad" : "plain"}`, { "data-key": "end" }, make("b", "The run ends here. "),
      end.words),
  ];
}

export function messages(session, scene, commands) {
  const line = (message) => {
    const { id, from, to, nth, isHeld, due_us, lost_us } = message;
    const { kind, detail } = wordsOf(session, message);
    const end = due_us !== null ? `due at ${ms(due_us)}` : lost_us !== null && `lost at ${ms(lost_us)}`;
    const isSelected = id === session.message;
    const words = [
      make("span", `${scene.nodes[from].id} → ${scene.nodes[to].id}`),
      make("span.what", make("b", kind), ` ${detail}`),
      make(isHeld ? "span.fault" : "span.soft", isHeld ? "held" : end),
    ];
    const select = button(`message-${from}-${to}-${nth}`, words, () => commands.selectMessage(id), { class: "plain",
      "aria-pressed": String(isSelected) });
    return make("li", { "data-key": id }, select,
      isSelected && row("", offers.ofMessage(session, message).map(offered(commands))));
  };
  const shown = scene.messages.filter(({ id, isHeld }, place) => place < MESSAGES || isHeld || id === session.message);
  const more = scene.messages.length - shown.length;
  return [
    make("h2", "Messages in flight ", make("kbd", "m")),
    make("ul", shown.map(line)),
    (shown.length === 0 || more > 0) && make("p.soft", more > 0 ? `And ${more} more.` : "None."),
  ];
}

// The last requests and answers of the selected node.
export function talk(session, scene) {
  const { name, talk } = scene.nodes[session.node];
  const line = ({ event, words, kind }) =>
    make(`li.${kind}.${event.tone ?? "plain"}`, make("span.soft", ms(event.at_us)),
      make("span", kind === "asked" && !words.startsWith("is ") && "asked: ", reworded(session, words)));
  return [make("h2", `Requests and answers of ${name}`),
    talk.length > 0 ? make("ul", talk.slice(-TALK).map(line)) : make("p.soft", "None yet.")];
}

export function promises(session, scene, commands) {
  const { promises, unjudged } = session.answer;
  const line = ({ words, broken }) => {
    if (!broken) return make("li.kept", words);
    const isPast = broken.event <= session.event;
    const when = `${isPast ? "broken" : "will break"} at ${timeOf(session, broken.event)}`;
    return make(isPast ? "li.broken" : "li.ahead", words, " ",
      button("violation", when, () => commands.goToEvent(broken.event), { class: "plain" }));
  };
  const broken = session.violations.filter(({ broken }) => broken.event <= session.event).length;
  const why =
    "Each of these needs a special kind of run, which only `check` makes, or your moves go beyond what its deadline is promised for. A bug that breaks one of them may show here under another name.";
  const rest = make("details.soft", make("summary", `Not judged here: ${unjudged.length}`), make("p", why),
    make("ul", unjudged.map((words) => make("li", words))));
  return [
    make("h2", "Promises ",
      broken > 0 ? make("span.bad", `${broken} broken`)
        : make("span.soft", promises.length > 0 ? "kept so far" : "not judged")),
    make("ul", promises.map(line)),
    make("p.soft",
      session.status.is_project
        ? "What has to hold eventually is judged once the recovery time has passed since the last move, if no fault is left."
        : "A deadline counts from the last move, if no link is cut and no node is paused."),
    session.status.is_project
      ? make("p.soft", "This is one run. ", make("code", `cargo test -p ${session.status.exercise}`),
        " tests every promise in many runs.") : unjudged.length > 0 && rest,
  ];
}

// The rows of buttons that make a partition, if one is offered.
export function partition(session, scene, commands) {
  const [offer] = offers.ofPartition(session, scene);
  if (!offer) return [];
  const pick = ({ lane, id }) =>
    button(`side-${lane}`, id, () => commands.pick(lane), { "aria-pressed": String(session.side.has(lane)) });
  const isOff = [0, scene.nodes.length].includes(session.side.size);
  const split = button("partition", "Partition", () => commands.partition(offer.act), { isOff,
    title: "Cuts all links between the nodes that you pick and the others" });
  return [row("One side", scene.nodes.map(pick)), row("", [split])];
}

export function network(session, scene, commands) {
  const rows = partition(session, scene, commands);
  const late = scene.isAnyCut && make("p.soft", { "data-key": "late" }, "What was sent before a cut still arrives.");
  return [rows.length > 0 && make("h2", "Network"), ...rows, late,
    session.answer.limits !== "" && make("p.soft", { id: "limits" }, reworded(session, session.answer.limits))];
}

export function moves(session, scene, commands) {
  const { answer, movesDone } = session;
  const line = (made, place) =>
    make(place < movesDone ? "li" : "li.later",
      button("move", [reworded(session, made.words),
        made.no_effect && make("div.fault", `No effect: ${reworded(session, made.no_effect)}`)],
        () => commands.goToMove(made), { class: "plain" }),
      button("remove", "✕", () => commands.remove(place), { class: "plain",
        "aria-label": `Remove: ${reworded(session, made.words)}`, title: "Remove this move" }));
  const isEmpty = answer.moves.length === 0;
  return [
    make("h2", "Your moves"),
    isEmpty ? make("p.soft", "None yet.") : make("ol", answer.moves.map(line)),
    row("", [
      button("start-over", "Start over", commands.startOver, { isOff: isEmpty }),
      commands.keep
      && button("keep", "Keep", commands.keep, { key: "k", isOff: isEmpty && !answer.start,
        title: "Makes this run a test" }),
    ]),
    answer.schedule.length > 0
    && folded("schedule", "What happens by itself",
      make("ul", answer.schedule.map((words) => make("li", reworded(session, words))))),
    answer.token
    && folded("token", commands.keep || session.status.is_project ? "To open this again" : "The same run in a terminal",
      command(session, "play", answer.token)),
  ];
}
