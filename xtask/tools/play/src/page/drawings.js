// The drawings that belong to one algorithm each. `Drawing` in `course::lesson_picture` says what they read.
// The larger ones have a file of their own, and spacetime.js draws a `cut`.
// `data-lane` and `data-about` say whom or what an element shows, so that an example can give it that colour.

import { clocks, intervals } from "./clocks.js";
import { make, percent } from "./dom.js";
import { feed } from "./feed.js";
import { namedSentence, namedValue } from "./names.js";
import { quorums } from "./quorums.js";
import { isBetweenNodes, rewordedValue } from "./scene.js";

const { at, fill, inner, tree } = Values;

const memoryOf = (node, path) => at(tree(node.memory), path);
const itemsOf = (value) => (value ? inner(value).items : []);

// The hash trees of two replicas, one laid over the other.

// The branches from the root down to a leaf, with their siblings: [{ branches, opened }]. A difference is followed
// first.
function levelsOf([ours, theirs], children) {
  const levels = [{ branches: [0], opened: 0 }];
  for (let first = 1; first < ours.length; first = levels.at(-1).opened * children + 1) {
    const branches = Array.from({ length: children }, (_, index) => first + index);
    const differing = branches.find((branch) => ours[branch].text !== theirs[branch].text);
    levels.push({ branches, opened: differing ?? branches.find((branch) => ours[branch].text !== "0") ?? first });
  }
  return levels;
}

function hashTree({ run, event }, { nodes }, { children }) {
  const isDelivered = ({ ends }) => ends.every(([, , arrives]) => arrives);
  const last = run.messages.findLast((message) =>
    message.sent <= event && isBetweenNodes(run, message) && isDelivered(message)
  );
  const pair = last ? nodes.filter(({ lane }) => lane === last.from || lane === last.to) : nodes.slice(0, 2);
  const trees = pair.map((node) => itemsOf(memoryOf(node, "tree.hashes")).map(({ value }) => value));
  if (trees.length < 2 || trees[0].length === 0 || trees[0].length !== trees[1].length)
    return [make("p.legend", "The trees are drawn while both replicas of the last comparison are up.")];
  const sent = (field) => last && Number(at(tree(last.label), field)?.text);
  const middle = ({ branches }, branch) => percent((branches.indexOf(branch) + 0.5) / branches.length);
  const box = (branch, _, [first]) => {
    const classes = [trees[0][branch].text !== trees[1][branch].text && "differs",
      (sent("first") === first || sent("leaf") === branch) && "sent"];
    const hash = (hashes, place) => make("span", { "data-lane": pair[place].lane }, fill("{:hash}", hashes[branch]));
    return make("span.branch", { class: classes.filter(Boolean).join(" ") }, trees.map(hash));
  };
  const row = (level, depth, levels) => {
    const above = levels[depth - 1];
    const edge = (branch) =>
      make("path", { d: `M${parseFloat(middle(above, above.opened))} 0V1H${parseFloat(middle(level, branch))}V2` });
    return [
      above
      && make("svg.edges", { viewBox: "0 0 100 2", preserveAspectRatio: "none", "aria-hidden": "true" },
        level.branches.map(edge)),
      make("span.level-name", depth === 0 ? "root" : depth === levels.length - 1 ? "leaves" : "branches"),
      make("div.level", level.branches.map(box)),
    ];
  };
  const legend = [`Each box has the hash of ${pair[0].id} above that of ${pair[1].id}. `,
    make("span.key.differs", "they differ"), " ", make("span.key.sent", "in the last message")];
  return [make("div.tree", levelsOf(trees, children).flatMap(row)), make("p.legend", legend)];
}

// Tallies of votes.

// Successive values differ in colour and in shape.
const VALUE_HUES = [195, 330, 60];

function tally({ key, value: voters }, needed, { run, nodes }) {
  const value = inner(tree(key)).text;
  const ids = voters.items.map((item) => item.value.text);
  const vote = (id) =>
    make("span.vote", { class: nodes.some((node) => node.code === id && node.isLiar) && "of-liar" },
      namedValue(run, id));
  const missing = Array.from({ length: Math.max(0, needed - ids.length) }, () => make("span.vote.missing"));
  const attributes = { class: value % 2 === 1 && "round", style: `--hue: ${VALUE_HUES[value % VALUE_HUES.length]};`,
    title: `${ids.length} of the ${needed} votes that are needed` };
  const votes = make("span.votes", ids.map(vote), missing);
  return make("span.tally", { ...attributes, "data-about": value }, make("b", `for ${value}`), votes);
}

function tallies(session, scene, node) {
  const faults = Number(memoryOf(node, "faults")?.text);
  const quorums = { echoes: Math.floor((scene.nodes.length + faults) / 2) + 1, readies: 2 * faults + 1 };
  const broadcasts = itemsOf(memoryOf(node, "broadcasts"));
  const row = (state) => ([field, needed]) => {
    const votes = itemsOf(at(state, field)).map((item) => tally(item, needed, scene));
    const attributes = { class: field, "data-about": field === "echoes" ? "Echo" : "Ready" };
    return make("div.tallies", attributes, make("span.picture-label", field),
      votes.length > 0 ? votes : make("span.picture-empty", "none"));
  };
  const title = (key) =>
    broadcasts.length > 1
    && make("p.soft", namedSentence(session.run, fill("broadcast {number} of {origin}", tree(key)) ?? key));
  return broadcasts.flatMap(({ key, value }) => [title(key), ...Object.entries(quorums).map(row(value))]);
}

// The locks of a group.

// A transaction holds its keys in the shards that it has visited, and waits for those in the next one.
function transactionsOf({ run }, node, shards) {
  const own = itemsOf(memoryOf(node, "state.shards")).map(({ key }) => key);
  return itemsOf(memoryOf(node, "state.journeys")).map(({ value }) => {
    const [id, ...ahead] = value.text.match(/c\d+#\d+|s\d+/g) ?? [];
    const request = run.events.find(({ words }) => words.includes(`is asked (${id})`))?.words ?? "";
    const keys = Object.keys(shards).filter((key) => own.includes(shards[key]) && request.split(/\W/).includes(key));
    return { id, held: keys.filter((key) => !ahead.includes(shards[key])),
      wanted: keys.filter((key) => shards[key] === ahead[0]) };
  });
}

function locks(session, scene, node, { shards, not_in }) {
  if (not_in.includes(session.status.mutant)) return [];
  const transactions = transactionsOf(session, node, shards);
  const padlock = () =>
    make("svg", { viewBox: "0 0 12 14", "aria-hidden": "true" }, make("path", { d: "M3 7V4a3 3 0 0 1 6 0v3" }),
      make("rect", { x: 1, y: 6, width: 10, height: 8, rx: 1 }));
  const reword = (text) => rewordedValue(session, text);
  const waiters = (key) =>
    transactions.filter(({ wanted }) => wanted.includes(key)).map(({ id }) =>
      make("span.waiter", `${reword(id)} waits`)
    );
  return transactions.flatMap(({ id, held }) =>
    held.map((key) =>
      make("p.locks", make("span.lock", padlock(), make("b", reword(key)), ` is locked by ${reword(id)}`), waiters(key))
    )
  );
}

// What is drawn where.

const OF_CLUSTER = { intervals, hash_tree: hashTree, feed, quorums, clocks };
const OF_NODE = { tallies, locks };

// The elements below the cluster.
export function drawingOfCluster(session, scene) {
  const drawing = session.status.picture?.drawing;
  return OF_CLUSTER[drawing?.as]?.(session, scene, drawing) ?? [];
}

// The elements on the card of a node.
export function drawingOfNode(session, scene, node) {
  const drawing = session.status.picture?.drawing;
  return OF_NODE[drawing?.as]?.(session, scene, node, drawing) ?? [];
}
