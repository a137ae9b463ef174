// The top of the right pane of a failure's page: what causes a step, and what it does.
"use strict";

const Step = (() => {
  const { make, link, ms, shortName } = Dom;

  const typed = (words) => make("code", words);

  // The subject, the verb, and the value of a step's title.
  function titleParts(run, { lane, cause }) {
    const { kind, words, peer } = cause;
    if (lane === null) return kind === "call" ? ["", "", words] : ["", words, ""];
    const name = run.lanes[lane];
    if (kind === "message") return [name, " gets ", words];
    if (kind === "send") return [name, ` sends to ${run.lanes[peer]}: `, words];
    return [name, `: ${words}`, ""];
  }

  const title = (run, step) => titleParts(run, step).join("");

  // A step outside the page gets no link.
  const to = (run, place, words) => (run.step(place.step) ? link(place, words) : words);

  function origin(run, { cause }, code) {
    if (cause.peer === undefined || cause.kind === "send") return [];
    const from = `, from ${run.lanes[cause.peer]}`;
    if (!cause.other) return [from];
    const [step, at_us] = cause.other;
    const nth = run.step(step)?.effects.filter(({ kind }) => kind === "send").findIndex(({ sending }) =>
      sending === cause.sending
    );
    const [, line] = code?.steps[step]?.sends[nth] ?? [];
    const words = `sent it ${line ? `in line ${line} ` : ""}at ${ms(at_us)}`;
    return [`${from}, which `, to(run, { step, ...(line && { line }) }, words),
      cause.is_duplicate && ". This is a duplicate"];
  }

  function fate(run, { other, why_lost }) {
    if (why_lost !== undefined) return make("span.fault", why_lost.startsWith("lost") ? why_lost : `lost: ${why_lost}`);
    return make("span.soft", other ? to(run, { step: other[0] }, `arrives at ${ms(other[1])}`) : "still in flight");
  }

  // Sends of the same message that follow each other are one effect, with `copies`.
  function merged(effects) {
    const all = [];
    for (const effect of effects) {
      const last = all.at(-1);
      if (effect.kind === "send" && last?.kind === "send" && last.words === effect.words) last.copies.push(effect);
      else all.push({ ...effect, copies: [effect] });
    }
    return all;
  }

  const receiver = (run, sent,
    nth) => [nth > 0 ? ", " : " to ", `${shortName(run, sent.peer)} (`, fate(run, sent), ")"];

  const EFFECTS = {
    send: (run, { words, copies }) => ["sends ", typed(words), copies.flatMap((sent, nth) => receiver(run, sent, nth))],
    own_message: (_, { words }) => ["gets its own ", typed(words)],
    output: (run,
      { words, peer, tone }) => [peer !== undefined && `tells ${run.lanes[peer]}: `,
      make(`span.${tone ? "fault" : ""}`, words)],
    write: (_, { words }) => ["disk: ", typed(words)],
    sync: () => ["syncs its disk"],
    set_timer: (_, { words }) => [`sets timer ${words}`],
    cancel_timer: (_, { words }) => [`cancels timer ${words}`],
    crash: (_, { words }) => [make("span.fault", `in the middle of this handler, it ${words}`)],
    return: (_, { words }) => ["returns ", typed(words)],
  };

  function draw(head, body, run, step, code) {
    const [subject, verb, value] = titleParts(run, step);
    const when = step.cause.kind === "call" ? [`Call ${step.number}`]
      : [`At ${ms(step.at_us)}`, ...origin(run, step, code)];
    const mark = step.panics ? make("strong.fault", " Your code panics here.")
      : step.number === run.focus ? make("strong.fault", " The promise breaks here.")
      : step.is_reported && " The report shows this step.";
    head.replaceChildren(make("h2", make("b", subject), verb, value && typed(value)), make("p", when, ".", mark));
    const effects = merged(step.effects).map((effect) =>
      step.cause.kind === "send" ? [fate(run, effect)] : EFFECTS[effect.kind](run, effect)
    );
    if (step.runs_code && !step.effects.some(({ kind }) => kind === "send" || kind === "output"))
      effects.unshift([make("span.soft", "sends nothing")]);
    const prints = (step.prints ?? []).map((line) => [make("span.soft", "prints "), make("samp", line)]);
    const prevented = (step.prevented_prints ?? []).map((
      line,
    ) => [make("span.soft", "never gets to print "), make("del", make("samp", line))]);
    // Whatever was printed came before the crash.
    const crash = step.effects.at(-1)?.kind === "crash" ? effects.splice(-1) : [];
    body.replaceChildren(...[...effects, ...prints, ...crash, ...prevented].map((words) => make("li", words)));
  }

  return { title, draw };
})();
