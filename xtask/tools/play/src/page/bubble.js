// The selected message in full, with what can be done to it.

import { make } from "./dom.js";
import { ofMessage } from "./offers.js";
import { offered } from "./panels.js";
import { wordsOf } from "./scene.js";

// `point` is where the message is drawn, and `gap` the distance to keep from it.
export function bubble(session, scene, layout, { message, point, gap }, commands) {
  const { kind, detail } = wordsOf(session, message);
  const side = point.y < layout.height / 2 ? `top: ${point.y + gap}px;` : `bottom: ${layout.height - point.y + gap}px;`;
  const moves = ofMessage(session, message).map((offer) => offered(commands)({ ...offer, name: `pill-${offer.name}` }));
  const close = make("button.plain.close", { "data-key": "pill-close", "aria-label": "Close", onclick: () => commands.selectMessage(null) }, "✕");
  const words = make("p", `${scene.nodes[message.from].id} → ${scene.nodes[message.to].id}: `, make("b", kind), ` ${detail}`);
  return make("div.bubble", { style: side }, close, words, make("div.row", moves));
}
