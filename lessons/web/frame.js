// Connects the line of navigation to mdBook's scripts, and makes mdBook's page work with a keyboard and a screen
// reader.
"use strict";

(() => {
  const root = document.documentElement;

  // mdBook's sidebar is a panel below the bar. The browser opens and closes it, so mdBook's ways of hiding it are
  // undone.
  function connectContents() {
    const contents = document.getElementById("mdbook-sidebar");
    contents.popover = "auto";
    contents.removeAttribute("style");
    contents.removeAttribute("aria-hidden");
    contents.querySelectorAll("a").forEach((link) => link.removeAttribute("tabindex"));
    // mdBook would hide it again on a swipe.
    document.body.addEventListener("touchstart", (event) => event.stopPropagation(), { passive: true });
    contents.addEventListener("toggle", ({ newState }) => {
      const active = contents.querySelector(".active");
      if (newState === "open" && active) contents.scrollTop = active.offsetTop - contents.clientHeight / 2;
    });

    const print = document.querySelector("#mdbook-menu-bar a[href$='print.html']");
    if (print)
      contents.append(
        Object.assign(document.createElement("a"), { className: "whole-book", href: print.href,
          textContent: "Print the book" }),
      );
  }

  function connectSearch() {
    const button = document.querySelector(".open-search");
    const field = document.getElementById("mdbook-searchbar");
    if (!button) return;
    document.getElementById("mdbook-search-wrapper").setAttribute("role", "search");
    field.setAttribute("aria-label", "Search this book");
    button.addEventListener("click", () => document.getElementById("mdbook-search-toggle").click());
    field.addEventListener("keydown", ({ key }) => {
      if (key === "Escape") setTimeout(() => button.focus({ preventScroll: true }));
    });
  }

  // A reader who switches back to the scheme of their system follows the system again.
  function connectTheme() {
    const button = document.querySelector(".switch-theme");
    const isDark = () => root.matches(".navy, .coal, .ayu");
    const show = () => button.setAttribute("aria-pressed", isDark());
    button.addEventListener("click", () => {
      const other = isDark() ? "light" : "navy";
      const differsFromSystem = isDark() !== matchMedia("(prefers-color-scheme: dark)").matches;
      document.getElementById(`mdbook-theme-${differsFromSystem ? "default_theme" : other}`).click();
    });
    new MutationObserver(show).observe(root, { attributeFilter: ["class"] });
    show();
  }

  connectContents();
  connectSearch();
  connectTheme();

  // A link to a place on this page would leave its panel open over that place.
  for (const panel of document.querySelectorAll("[popover]")) {
    panel.addEventListener("click", ({ target }) => {
      if (target.closest("a[href]")) panel.hidePopover();
    });
  }

  // mdBook's search takes every Escape that reaches the document, and the browser would then leave a panel open.
  document.body.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && document.querySelector(":popover-open")) event.stopPropagation();
  });

  // Code whose lines are too long for the text gets the width of a frame.
  const measure = parseFloat(getComputedStyle(root).getPropertyValue("--content-max-width"));
  const tooLong = [...document.querySelectorAll(":is(main, .book-part) > pre > code")].filter((code) =>
    code.scrollWidth > measure
  );
  for (const code of tooLong) code.parentElement.classList.add("long-lines");

  // A formula such as 2f + 1 stays on one line.
  const texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode;
    const joined = text.data.replace(/\b(\d*[A-Za-z]) ([+−<>≤≥]) (?=\w)/g, "$1\u00a0$2\u00a0");
    if (joined !== text.data && !text.parentElement.closest("code, pre, script, style")) text.data = joined;
  }

  // The page in each frame has the same landmarks, so a screen reader needs the frame's title to tell them apart.
  document.addEventListener("load", ({ target }) => {
    for (const landmark of target.contentDocument?.querySelectorAll("header, main, section[aria-label]") ?? []) {
      landmark.ariaLabel = [landmark.ariaLabel, target.title].filter(Boolean).join(". ");
    }
  }, { capture: true });

  // A block that scrolls sideways needs the focus, so that the arrow keys can scroll it.
  const sizes = new ResizeObserver((entries) => {
    for (const { target } of entries) {
      if (target.scrollWidth > target.clientWidth) target.tabIndex = 0;
      else target.removeAttribute("tabindex");
    }
  });
  document.querySelectorAll("main pre > code, main .table-wrapper").forEach((block) => sizes.observe(block));

  function isInSight(element) {
    const { top, bottom } = element.getBoundingClientRect();
    return bottom > 0 && top < innerHeight;
  }

  // mdBook turns the page when an arrow key reaches the document. A reader who has an example or nodes in sight, or
  // the focus in the text, means those.
  document.body.addEventListener("keydown", (event) => {
    if (event.key !== "ArrowLeft" && event.key !== "ArrowRight") return;
    const hasNodes = [...document.querySelectorAll("figure.example, figure.nodes iframe")].some(isInSight);
    if (hasNodes || event.target.matches("main :not(a)")) event.stopPropagation();
  });
})();
