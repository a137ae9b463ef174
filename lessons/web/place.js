// Keeps the reader's place: after Back, after a reload, and when the search is closed.
// The browser's own memory is a number of pixels, which it applies before the examples have their heights.
"use strict";

(() => {
  const BLOCKS = "main :is(h1, h2, h3, h4, p, li, pre, tr, figure, details):not(:is(figure, .practice, [data-turn]) *)";
  const search = document.getElementById("mdbook-search-wrapper");

  // A block's name counts from the last id above it, because the served book inserts the learner's progress.
  function nameBlocks() {
    const named = new Map();
    let id = "";
    let count = 0;
    for (const block of document.querySelectorAll(BLOCKS)) {
      count = block.id ? 0 : count + 1;
      id = block.id || id;
      named.set(`${id} ${count}`, block);
    }
    return named;
  }

  const blocks = nameBlocks();
  const topOf = (block) => block.getBoundingClientRect().top;
  const isSearching = () => search?.getBoundingClientRect().bottom > 0;

  // A place is the block at the top of the window, its distance from there, and the folds that are open.
  function presentPlace() {
    const shown = [...blocks].filter(([, block]) => block.checkVisibility());
    const [name, block] = shown.findLast(([, one]) => topOf(one) <= 0) ?? shown[0] ?? [];
    return block && { name, top: topOf(block), unfolded: shown.filter(([, one]) => one.open).map(([its]) => its) };
  }

  function goTo({ name, top, unfolded }) {
    for (const fold of unfolded) blocks.get(fold)?.setAttribute("open", "");
    if (blocks.has(name)) scrollBy(0, topOf(blocks.get(name)) - top);
  }

  const key = () => `faultlines place ${location.href}`;

  function storedPlace() {
    if (!["reload", "back_forward"].includes(performance.getEntriesByType("navigation")[0]?.type)) return null;
    try {
      return JSON.parse(sessionStorage.getItem(key()));
    } catch {
      // The reader forbids storage.
      return null;
    }
  }

  let place = storedPlace();

  // The search and the slides cover the text, so the place stays what it was before them.
  function remember() {
    if (!isSearching() && !document.querySelector(".deck")) place = presentPlace();
    try {
      if (place) sessionStorage.setItem(key(), JSON.stringify(place));
    } catch {
      // The place is then kept only until the page is left.
    }
  }

  function arrive() {
    let hasMoved = false;
    for (const kind of ["wheel", "touchmove", "keydown", "pointerdown"])
      addEventListener(kind, () => (hasMoved = true), { once: true, passive: true, capture: true });
    const go = () => {
      if (hasMoved || isSearching()) return;
      if (place) goTo(place);
      else document.querySelector(":target")?.scrollIntoView();
    };
    // Practice problems, images and the pictures of the examples each move what stands below them.
    addEventListener("DOMContentLoaded", go);
    addEventListener("load", go);
    Paper.drawn.then(go);
  }

  // mdBook opens its search at the top of the page, and stays there when it closes.
  function returnFromSearch() {
    const isOpen = () => !search.classList.contains("hidden");
    let wasOpen = isOpen();
    new MutationObserver(() => {
      // If Back has closed it, the browser is about to scroll too.
      if (wasOpen && !isOpen()) requestAnimationFrame(() => place && goTo(place));
      wasOpen = isOpen();
    }).observe(search, { attributeFilter: ["class"] });
    // A link within the page closes the search too, and leads to a place of its own.
    document.addEventListener("click", ({ target }) => {
      if (target.closest("a[href]:not(#mdbook-searchresults *)")) place = null;
    });
  }

  for (const kind of ["click", "keydown", "pagehide", "visibilitychange"])
    addEventListener(kind, remember, { capture: true });
  arrive();
  if (search) returnFromSearch();
})();
