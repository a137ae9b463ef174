window.controlsUnderBubbles = async () => {
  // A browser test calls this in the page of a lesson's puzzles. In each puzzle, with few and with all moves, it
  // selects messages at several places of their way. The result is { bubbles, covered }: how many bubbles it has seen,
  // and the controls that one of them covers.
  const STEPS = 2;
  const MAX_MESSAGES = 2;
  const all = (selector) => [...document.querySelectorAll(selector)];
  const result = { bubbles: 0, covered: [] };

  async function send(element, event) {
    element?.dispatchEvent(event);
    while (document.body.ariaBusy === "true") await new Promise((resolve) => setTimeout(resolve, 2));
  }
  const click = (element) => send(element, new MouseEvent("click"));
  const press = (key) => send(document.body, new KeyboardEvent("keydown", { key, bubbles: true }));

  async function inspect(pill) {
    await send(pill, new PointerEvent("pointerdown"));
    const bubble = document.querySelector(".bubble");
    const its = bubble.getBoundingClientRect();
    const isUnder = ({ left, right, top, bottom }) =>
      left < its.right && right > its.left && top < its.bottom && bottom > its.top;
    const controls = all("button, input, select, summary, a").filter((control) =>
      !bubble.contains(control) && control.checkVisibility()
    );
    result.bubbles += 1;
    result.covered.push(
      ...controls.filter((control) => isUnder(control.getBoundingClientRect())).map((control) => control.outerHTML),
    );
  }

  for (const tab of all("nav [data-key^=puzzle-]")) {
    await click(tab);
    await press("a");
    for (let step = 0; step < STEPS; step++) {
      for (const pill of all(".pill").slice(0, MAX_MESSAGES)) await inspect(pill);
      await click(document.querySelector("[data-key=more]"));
      await press("ArrowRight");
    }
  }
  return result;
};
