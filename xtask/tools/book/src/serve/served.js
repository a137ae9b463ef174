// What only a served book does: it marks the chapters that pass on the map of the first page, and draws the learner's
// own figures.
"use strict";

for (const { href } of document.querySelectorAll(".standing .chapters a.kept")) {
  const link = [...document.querySelectorAll(".map a")].find((link) => link.href === href);
  link?.after(Object.assign(document.createElement("span"), { className: "passed", textContent: "✓ passed" }));
}

// A figure is asked for after the page is there, because compiling and running the learner's code takes time, and may
// fail.
for (const slot of document.querySelectorAll("[data-figure]")) {
  drawInto(slot, slot.dataset.figure);
}

async function drawInto(slot, exercise) {
  const caption = document.createElement("p");
  caption.setAttribute("role", "status");
  caption.textContent = `Drawing the same figure from your ${exercise}. The first time it has to be compiled…`;
  slot.append(caption);
  try {
    const response = await fetch(`/figures/${exercise}`, { method: "POST" });
    const { svg, captionHtml } = await response.json();
    caption.innerHTML = captionHtml;
    if (svg) {
      slot.append(picture(svg));
    }
  } catch {
    caption.textContent = "Your figure can't be drawn: the book's server does not answer. Start it again, and reload.";
  }
}

// As an image, like ours: nothing in it can run, and the two look alike.
function picture(svg) {
  const image = new Image();
  image.alt = new DOMParser().parseFromString(svg, "image/svg+xml").querySelector("desc")?.textContent ?? "";
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  return image;
}
