window.wayOnFirstScreen = async (exercise, puzzleName, isOfTour, maxTimeClicks) => {
  // A browser test calls this in the page of the nodes. It looks for a way to make the moves of a puzzle's solution
  // with the first screen alone: only its offers, and only at the moments at which its two buttons stop.
  // The result is the `data-key`s of the buttons to press, or null.
  const [{ load }, { Session }, { pass }, { needsOf }, offers, { sceneOf }] = await Promise.all(
    ["module", "session", "moments", "needs", "offers", "scene"].map((name) =>
      import(new URL(`${name}.js`, location.href))
    ),
  );
  // How many moments are tried for the moves of all steps together.
  const MAX_TRIES = 150;
  // The searches, the cheapest first: how often "Next event" may be pressed in a row, and how often a move may be made
  // at another than its likeliest moment.
  // The likeliest moment is as long after the last move as in the solution, or, `byClock`, at the solution's time.
  const SEARCHES = [
    { maxSteps: 0, departures: 0 },
    { maxSteps: 0, departures: 1 },
    { maxSteps: 14, departures: 0 },
    { maxSteps: 14, departures: 0, byClock: true },
    { maxSteps: 14, departures: 1 },
    { maxSteps: 14, departures: 2 },
  ];

  const lesson = await (await fetch(`${exercise}.json`)).json();
  const play = await load(lesson, () => {});
  const save = (session) => ({ ...session });
  const isSolved = ({ violations, event }) => violations.some(({ broken }) => broken.event <= event);
  const isSame = (one, other) =>
    JSON.stringify(Object.entries(one).sort()) === JSON.stringify(Object.entries(other).sort());

  // The clicks that make a move now, and the act that they make; nothing if the screen does not offer it.
  function offerFor(session, move) {
    const scene = sceneOf(session);
    const ofNode = (node) =>
      [
        ...offers.ofLife(session, node),
        ...offers.ofMenu(session, node),
        ...offers.ofTimers(session, node),
        ...offers.ofIsolation(session, scene, node),
        ...offers.ofHealing(session, scene),
        ...scene.nodes.flatMap(({ lane }) => offers.ofLink(session, scene, node.lane, lane)),
      ].map(({ name, act }) => ({ act, clicks: [`disc-${node.lane}`, name] }));
    const ofMessage = (message) =>
      offers.ofMessage(session, message).map(({ name, act }) => ({ act,
        clicks: [`pill-${message.from}-${message.to}-${message.nth}`, `pill-${name}`] })
      );
    const rest = move.side
      && { ...move, side: scene.nodes.map(({ lane }) => lane).filter((lane) => !move.side.includes(lane)) };
    const found = [...scene.nodes.flatMap(ofNode), ...scene.messages.flatMap(ofMessage)].find(({ act }) =>
      isSame(act, move) || (rest && isSame(act, rest))
    );
    const canPartition = move.side && offers.ofPartition(session, scene).length > 0;
    return found ?? (canPartition && { act: move, clicks: [...move.side.map((lane) => `side-${lane}`), "partition"] });
  }

  // The moments that the buttons reach, up to the first one after `horizon_us`, each with the fewest clicks. The
  // earliest comes first.
  async function reachable({ session, maxSteps }, horizon_us, maxClicks) {
    const found = new Map([[session.time_us, { state: save(session), clicks: [], steps: 0 }]]);
    for (const { state, clicks, steps } of found.values()) {
      if (state.time_us > horizon_us || clicks.length === maxClicks || isSolved(Object.assign(session, state)))
        continue;
      for (const name of ["onward", ...(steps < maxSteps ? ["forward"] : [])]) {
        // The session keeps the longest run so far.
        Object.assign(session, { time_us: state.time_us, event: state.event,
          ...(state.until_ms > session.until_ms && state) });
        await pass(session, name);
        if (!found.has(session.time_us))
          found.set(session.time_us, { state: save(session), clicks: [...clicks, name],
            steps: name === "forward" ? steps + 1 : 0 });
      }
    }
    return [...found.values()].sort((one, other) => one.state.time_us - other.state.time_us);
  }

  // The moments on either side of each target; then the same of those that need no single steps.
  function nearest(moments, targets_us) {
    const around = (list) =>
      targets_us.flatMap((
        at_us,
      ) => [list.findLast(({ state }) => state.time_us <= at_us), list.find(({ state }) => state.time_us > at_us)]);
    const strides = moments.filter(({ clicks }) => !clicks.includes("forward"));
    return [...new Set([...around(moments), ...around(strides), moments[0]])].filter(Boolean);
  }

  async function finish(session, wait_us, maxClicks) {
    const clicks = [];
    const limit_us = session.time_us + wait_us + 2_000_000;
    while (!isSolved(session) && clicks.length < maxClicks && session.time_us < limit_us) {
      await pass(session, "onward");
      clicks.push("onward");
    }
    return isSolved(session) ? clicks : null;
  }

  async function make(session, moves) {
    const clicks = [];
    for (const move of moves) {
      // The verdict takes the place of the moves.
      if (isSolved(session)) break;
      const offer = offerFor(session, move);
      if (!offer) return null;
      await session.move(offer.act);
      clicks.push(...offer.clicks);
    }
    return clicks;
  }

  // Tries the likeliest moment for each step, and departs from that at most `departures` times. `last_us` is when the
  // solution has made its last move.
  async function search(context, [step, ...later], last_us, maxClicks, departures) {
    const { session, end_us } = context;
    if (isSolved(session)) return [];
    if (!step) return finish(session, end_us - last_us, maxClicks);
    const targets_us = [session.time_us + step.at_us - last_us, step.at_us];
    if (context.byClock) targets_us.reverse();
    const moments = (await reachable(context, Math.max(...targets_us), maxClicks)).filter(({ state }) =>
      offerFor(Object.assign(session, state), step.moves[0])
    );
    for (const [place, { state, clicks }] of nearest(moments, targets_us).entries()) {
      if ((place > 0 && departures === 0) || context.tries++ >= MAX_TRIES) break;
      const made = await make(Object.assign(session, state), step.moves);
      const rest = made
        && (await search(context, later, step.at_us, maxClicks - clicks.length, departures - Math.sign(place)));
      if (rest) return [...clicks, ...made, ...rest];
    }
    return null;
  }

  async function solve(puzzle) {
    const session = new Session({ exercise, mutant: puzzle.mutant, picture: lesson.picture },
      (request) => play(puzzle.mutant, request));
    session.resume(null, puzzle.start);
    await session.replay();
    await session.openAt(puzzle.opens_at_us);
    session.needs = needsOf(puzzle, session.answer, isOfTour);
    const opening = save(session);
    const context = { session, end_us: puzzle.steps.at(-1).at_us, tries: 0 };
    const steps = puzzle.steps.filter(({ moves }) => moves.length > 0);
    for (const { maxSteps, departures, byClock } of SEARCHES) {
      Object.assign(session, opening);
      const clicks = await search(Object.assign(context, { maxSteps, byClock }), steps, puzzle.opens_at_us,
        maxTimeClicks, departures);
      if (clicks) return clicks;
    }
    return null;
  }

  return solve(lesson.puzzles.find(({ name }) => name === puzzleName));
};
