// Shows when the page was written, and warns once it has been replaced or removed. `stamp.rs` explains the script
// beside the page, which calls `Stamp.compare`.
"use strict";

const Stamp = (() => {
  const { make, find } = Dom;
  const POLL_MS = 1000;
  const written_ms = Number(find("written").dataset.ms);

  function warn(...why) {
    const notice = find("outdated");
    const sentence = make("p", make("strong", "This page is out of date. "), ...why);
    // A screen reader would announce the same words again.
    if (notice.textContent !== sentence.textContent) notice.replaceChildren(sentence);
  }

  function compare(current_ms) {
    if (current_ms === written_ms) return;
    warn("A later run has replaced it. ", make("button", { onclick: () => location.reload() }, "Load the new page"));
  }

  // A page that has never had a stamp was mailed or copied by itself, so nothing is known about it.
  function poll(hadStamp) {
    const script = make("script", { src: location.href.replace(/\.html([?#].*)?$/, `.stamp.js?${Date.now()}`) });
    script.onload = script.onerror = ({ type }) => {
      script.remove();
      if (type === "error" && !hadStamp) return;
      if (type === "error") warn("It was removed, because the code has changed or the failure is gone.");
      setTimeout(poll, POLL_MS, true);
    };
    document.head.append(script);
  }

  if (written_ms > 0) {
    const date = new Date(written_ms);
    const words = date.toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
    Object.assign(find("written"), { dateTime: date.toISOString(), textContent: `written ${words}` });
    if (location.protocol === "file:" && location.pathname.endsWith(".html")) poll(false);
  }

  return { compare };
})();
