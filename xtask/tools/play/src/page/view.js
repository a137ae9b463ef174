// What one example of the book shows. `course::lesson_view` says what a view is.

// How many readings of a clock count from its origin. Other numbers are far smaller or far greater.
const CLOCK_SPAN_MS = 900_000;

// The picture of a lesson, as an example with this view has it.
export function pictureOf(picture, view) {
  if (!picture || !view) return picture;
  return { ...picture, names: view.names ?? picture.names, clients: view.clients, nodes: view.nodes ?? picture.nodes,
    drawing: view.drawing ?? picture.drawing, words: [...picture.words, ...view.words],
    messages: { ...picture.messages, ...view.messages }, kinds: view.kinds, clock_origin_ms: view.clock_origin_ms };
}

// A reading of a wall clock as the example shows it.
export function clockReading({ status: { picture } }, time_ms) {
  const since_ms = time_ms - (picture?.clock_origin_ms ?? 0);
  return since_ms >= 0 && since_ms < CLOCK_SPAN_MS ? since_ms : time_ms;
}

// A text in which each reading of a wall clock counts from the origin.
export function withSmallClocks(session, text) {
  return session.status.picture?.clock_origin_ms
    ? text.replace(/\b\d{6,10}\b/g, (digits) => clockReading(session, Number(digits))) : text;
}
