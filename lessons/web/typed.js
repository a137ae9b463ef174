// Compares what a reader has typed with an answer of the crate `problems`. The question's `Notation`, from the same
// crate, has the words that may be used. No other word is accepted, and none is guessed.
// `problems::reading` does the same for `sheet mark`, so change the two together.
//
// A verdict is { isRight, isNearMiss, reading, why }. It has no `isRight` if the text can't be read as such an answer.
// `reading` is the same for all spellings of one answer. `why` is a sentence for the reader, if there is one to say.
"use strict";

const Typed = (() => {
  // Without brackets and a final full stop, and with the characters of ASCII for digits, spaces and minus signs.
  function plain(text) {
    const ascii = text.normalize("NFKC").toLowerCase().replace(/[‐‒–—−]/g, "-").replace(/[-=]+>/g, "→");
    const bare = ascii.replace(/[\s.]+$/, "").replace(/(^|[=:])\s*<(.*)>$/, "$1$2").replace(/[()[\]{}⟨⟩]/g, " ");
    return bare.replace(/(^|[,;:=≈~])\s*-\s+/g, "$1-");
  }

  // A single number may have decimals and groups of digits. In a list, commas and spaces separate the numbers.
  const SINGLE = /[+-]?[.,]?\d+(?:[.,'’_ ]\d+)*|\p{L}+|\S/gu;
  const SEVERAL = /[+-]?\d+|\p{L}+|\.{2,}|\S/gu;

  // A dash that touches the end of a word or a number is no minus sign.
  const piecesOf = (text, pattern) => plain(text).replace(/([\p{L}\d])-/gu, "$1 - ").match(pattern) ?? [];

  // The text as tokens. A phrase is [its text, its token], and the longest that fits is taken. Any other piece is a
  // token { text }. The notation's words are left out.
  function tokensOf(text, pattern, words, phrases) {
    const all = [...phrases, ...words.map((word) => [word, null])];
    const known = all.map(([phrase, token]) => [piecesOf(phrase, pattern), token]).filter(([parts]) =>
      parts.length > 0
    );
    known.sort(([one], [other]) => other.length - one.length);
    const pieces = piecesOf(text, pattern);
    const tokens = [];
    while (pieces.length > 0) {
      const [parts, token] = known.find(([phrase]) => phrase.every((part, at) => part === pieces[at]))
        ?? [[pieces[0]], {}];
      pieces.splice(0, parts.length);
      if (token) tokens.push({ ...token, text: parts.join(" ") });
    }
    // This is what remains of "δ =".
    while (["=", ":", "≈", "~"].includes(tokens[0]?.text)) tokens.shift();
    return tokens;
  }

  const namesOf = ({ names }) => names.map(([name, value]) => [name, { value, isName: true }]);
  const unreadable = (expected) => ({ why: `This can't be read. Type ${expected}.` });

  const OTHER_SPELLINGS = { "%": ["percent", "per cent"], ms: ["msec", "millisecond", "milliseconds"],
    s: ["sec", "second", "seconds"] };

  // The numbers that the digits can mean. "1,200" and "1.200" have two, because either sign may group digits or begin
  // the decimals.
  function readingsOf(digits) {
    const forms = [
      /^([+-]?\d*)(?:[.,](\d+))?$/,
      /^([+-]?[1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?$/,
      /^([+-]?[1-9]\d{0,2}(?:\.\d{3})+)(?:,(\d+))?$/,
      /^([+-]?[1-9]\d{0,2}(?:[ '’_]\d{3})+)(?:[.,](\d+))?$/,
    ];
    const matches = /\d/.test(digits) ? forms.map((form) => form.exec(digits)).filter(Boolean) : [];
    return matches.map(([, whole, decimals = ""]) => ({ value: Number(`${whole.replace(/[^\d-]/g, "")}.${decimals}0`),
      places: decimals.length })
    );
  }

  // Whether the number is the answer, rounded or cut off after the places that it has.
  function agrees({ value, places }, answer) {
    const shown = Math.min(places, answer.places);
    const exact = answer.scaled / 10 ** (answer.places - shown);
    return [Math.round(exact), Math.trunc(exact)].includes(Math.round(value * 10 ** shown));
  }

  // What is wrong with a number that is right in all but its form.
  function nearMissOf({ value, places }, answer) {
    const digits = answer.places === 1 ? "1 decimal place" : `${answer.places} decimal places`;
    if (places < answer.places && agrees({ value, places }, answer))
      return `That is close, but the answer needs ${digits}.`;
    const percentage = { value: 100 * value, places: Math.max(places - 2, 0) };
    if (answer.unit === "%" && value < 1 && agrees(percentage, answer))
      return `That is a fraction of 1. Give it as a percentage, with ${digits}.`;
    return undefined;
  }

  // More decimal places than were asked for are rounded. A whole number has to be exact: 12.3 workers are not 12.
  function judgeNumber(text, answer, notation) {
    const { scaled, places, unit } = answer;
    const tokens = tokensOf(text, SINGLE, [unit, ...(OTHER_SPELLINGS[unit] ?? []), ...notation.words],
      namesOf(notation));
    const readings = tokens.flatMap((token) =>
      token.isName ? [{ value: token.value, places: 0 }] : readingsOf(token.text)
    );
    if (tokens.length !== 1 || readings.length === 0)
      return unreadable(`one number, such as ${places > 0 ? (2.5).toFixed(places) : "12"} ${unit}`.trim());
    const values = readings.map(({ value }) => (places === 0 ? value : Math.round(value * 10 ** places)));
    const reading = String(values.at(-1));
    if (values.includes(scaled)) return { isRight: true, reading };
    const why = readings.map((number) => nearMissOf(number, answer)).find(Boolean);
    if (why) return { isRight: false, isNearMiss: true, reading, why };
    return { isRight: false, reading,
      why: values.some(Number.isInteger) ? undefined : "The answer is a whole number." };
  }

  const SEPARATORS = [",", ";", "→", "and", "then", "to"];
  const LINKS = [":", "="];

  // The tokens of a list, without separators. A token may have a `value`, the `place` in the answer that it labels, or
  // both, as the 1 in "1: 30" has. An event has its `node` and its `rank` there.
  function itemsOf(text, notation) {
    const labels = notation.labels.flatMap((spellings, place) => spellings.map((label) => [label, { place }]));
    const events = notation.events.flatMap((names, node) => names.map((name, at) => [name, { node, rank: at + 1 }]));
    // "67-93" is a range, but "-93 -67" is two negative numbers.
    const spelled = notation.is_range && !/-\d+\s+-\d/.test(plain(text))
      ? plain(text).replace(/(\d)\s*(?:-|\.{2,})/, "$1 to ") : text;
    const tokens = tokensOf(spelled, SEVERAL, notation.words, [...namesOf(notation), ...labels, ...events]);
    for (const token of tokens) if (/^[+-]?\d+$/.test(token.text)) token.value = Number(token.text);
    // Anywhere else, as in "3 - 5", a dash may be a minus sign.
    const joins = (at) =>
      ["-", "<"].includes(tokens[at].text) && tokens[at - 1]?.value !== undefined
      && (notation.is_range || tokens[at + 1]?.isName);
    return tokens.filter((token, at) => !SEPARATORS.includes(token.text) && !joins(at));
  }

  // Each of these readers gives the numbers in the order of the answer, or null if the items are not of its form.

  // "2, 0, 1" or "n4, n1".
  function inOrder(items) {
    return items.length > 0 && items.every(({ value }) => value !== undefined) ? items.map(({ value }) => value) : null;
  }

  // "y = 0, x = 2, z = 1", with each label once.
  function byLabel(items, count) {
    if (items.length !== 2 * count) return null;
    const values = Array.from({ length: count },
      (_, place) => items.find((_item, at) => at % 2 === 1 && items[at - 1].place === place)?.value);
    return values.includes(undefined) ? null : values;
  }

  // "15 Election, 6 Answer". A label that is a number could be a value too, so it has to come first.
  function byLabelBehind(items, count) {
    const reversed = items.toReversed();
    return reversed.every(({ value }, at) => at % 2 === 1 || value === undefined) ? byLabel(reversed, count) : null;
  }

  // "a, b, d" or "n1: a, n2: d". Events that are no cut give NaN, which no answer has.
  function byEvents(items, count) {
    const events = items.filter(({ rank }) => rank !== undefined);
    if (events.length === 0 || items.some(({ rank, place }) => rank === undefined && place === undefined)) return null;
    const isMislabelled = ({ node }, at) =>
      node !== undefined && (items.slice(0, at).findLast(({ place }) => place !== undefined)?.place ?? node) !== node;
    const ranks = Array.from({ length: count },
      (_, place) => new Set(events.filter(({ node }) => node === place).map(({ rank }) => rank)));
    const isCut = ranks.every(({ size }) => size <= 1) || ranks.every((set) => set.size === Math.max(0, ...set));
    return ranks.map((set) => (isCut && !items.some(isMislabelled) ? Math.max(0, ...set) : NaN));
  }

  function expectedOf(count, { names, is_range }) {
    if (is_range) return "the two ends of the range, such as 10 to 20";
    return names.length > 0 ? `${count} names such as ${names[0][0]}, or their numbers`
      : `${count} whole numbers, separated by commas`;
  }

  function judgeNumbers(text, numbers, notation) {
    const count = numbers.length;
    // "-178.0" is a whole number, but "1.000" may be a thousand.
    const items = itemsOf(text.replace(/(?<=\d)\.00?(?!\d)/g, ""), notation);
    const unlinked = items.filter((item) => !LINKS.includes(item.text));
    const values = byLabel(unlinked, count) ?? byLabelBehind(unlinked, count) ?? byEvents(unlinked, count)
      ?? inOrder(items);
    if (!values) return unreadable(expectedOf(count, notation));
    const reading = values.some(Number.isNaN) ? unlinked.map((item) => item.text).join() : values.join();
    const why = values.length === count ? undefined : `The answer has ${count} parts, and yours has ${values.length}.`;
    return { isRight: reading === numbers.join(), reading, why };
  }

  return { judgeNumber, judgeNumbers };
})();
