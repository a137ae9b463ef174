(async () => {
  // A browser test evaluates this in the page of a puzzle's walkthrough.
  const ids = new Set();
  const next = () => document.querySelector("[data-key=walkthrough-next]");

  // The ids of nodes in all texts, even in folded ones and in tooltips. Only the state as Rust prints it is left out.
  function collectIds() {
    for (const element of [...document.querySelectorAll("#guide *, main *")].filter((one) =>
      !one.closest("#held, .command")
    )) {
      const own = [...element.childNodes].filter(({ nodeType }) => nodeType === Node.TEXT_NODE).map(({ data }) => data);
      const texts = [...own, element.getAttribute("title"), element.getAttribute("aria-label")];
      for (const id of texts.join(" ").match(/\bn\d+\b/g) ?? []) ids.add(id);
    }
  }

  for (collectIds(); !next().ariaDisabled; collectIds()) {
    next().click();
    while (document.body.ariaBusy === "true") await new Promise((resolve) => setTimeout(resolve, 2));
  }
  sessionStorage.clear();
  return [...ids];
})();
