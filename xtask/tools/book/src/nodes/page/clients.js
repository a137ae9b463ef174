// The clients of a store. They are no nodes, so the ring does not show them, but they wait and ask again by themselves.

import { make, ms } from "./dom.js";
import { isBetweenNodes, memo, messageOf, reworded } from "./scene.js";

// Of how many requests the first screen tells.
const MAX_REQUESTS = 3;

// A run has only the label of what a client and a node tell each other: the id of the request, and then what is said.
const CLIENT_LABEL = /\((c\d+#\d+)\): (.*)$/;

// What a message between a client and a node says: { id, said, isRequest, client, node }. The last two are lanes.
export function exchangeOf(run, message) {
  const [, id, said] = (!isBetweenNodes(run, message) && CLIENT_LABEL.exec(message.label)) || [];
  const isRequest = message.to < run.nodes;
  const [client, node] = isRequest ? [message.from, message.to] : [message.to, message.from];
  return id && { id, said, isRequest, client, node };
}

// For the id of each request, all its exchanges in the whole run. Each also has the `event` at which it is sent.
export function exchangesByRequest(run) {
  return memo(run, "exchanges", () => {
    const requests = new Map();
    for (const event of run.events.filter(({ kind }) => kind === "send")) {
      const exchange = exchangeOf(run, messageOf(run, event));
      if (exchange) requests.set(exchange.id, [...(requests.get(exchange.id) ?? []), { ...exchange, event }]);
    }
    return requests;
  });
}

// { first, last, asks, next }: `asks` counts how often the client has asked so far, and `next` is when it will if no
// move is made.
function stateOf(session, exchanges) {
  const past = exchanges.filter(({ event }) => event.id <= session.event);
  const next = exchanges[past.length];
  return { first: past[0], last: past.at(-1), asks: past.filter(({ isRequest }) => isRequest).length,
    next: next?.isRequest ? next : undefined };
}

const isOpen = ({ last, next }) => last.isRequest || Boolean(next);

function progress(session, { nodes }, { last, asks, next }) {
  const node = nodes[last.node].id;
  const said = reworded(session, last.said);
  if (next) {
    const left_us = Math.ceil((next.event.at_us - session.time_us) / 1000) * 1000;
    const heard = last.isRequest ? `has no answer from ${node}` : `was told “${said}” by ${node}`;
    return `${heard}, and will ask ${nodes[next.node].id}${next.node === last.node ? " again" : ""} in ${ms(left_us)}`;
  }
  if (last.isRequest) return `has no answer from ${node} yet`;
  return `has its answer from ${node}${asks > 1 ? `, after asking ${asks} times` : ""}: ${said}`;
}

// A line for each of the latest requests. An open one is preferred to one that has its answer.
export function clientLines(session, scene) {
  const states = [...exchangesByRequest(session.run).values()].map((exchanges) => stateOf(session, exchanges)).filter((
    { first },
  ) => first);
  const lastAnswered = states.filter((state) => !isOpen(state)).sort((one, other) =>
    one.last.event.id - other.last.event.id
  ).at(-1);
  const line = (state) => {
    const { id, client, said } = state.first;
    const words = ` (${reworded(session, said)}) ${progress(session, scene, state)}.`;
    return make("p.client", { "data-key": id, class: isOpen(state) && "open" },
      make("b", `Client ${session.run.lanes[client]}`), words);
  };
  return states.filter((state) => isOpen(state) || state === lastAnswered).slice(-MAX_REQUESTS).map(line);
}
