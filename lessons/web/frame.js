// Makes mdBook's page work with a keyboard and a screen reader.
"use strict";

(() => {
    document.getElementById("mdbook-menu-bar").setAttribute("role", "banner");
    document.getElementById("mdbook-search-wrapper")?.setAttribute("role", "search");
    document.getElementById("mdbook-searchbar")?.setAttribute("aria-label", "Search this book");

    // The switch of the sidebar is a label, which takes neither the focus nor keys.
    const toggle = document.getElementById("mdbook-sidebar-toggle");
    toggle.setAttribute("role", "button");
    toggle.tabIndex = 0;
    toggle.addEventListener("keydown", (event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        toggle.click();
    });

    // A block that scrolls sideways needs the focus, so that the arrow keys can scroll it.
    const sizes = new ResizeObserver((entries) => {
        for (const { target } of entries) {
            if (target.scrollWidth > target.clientWidth) target.tabIndex = 0;
            else target.removeAttribute("tabindex");
        }
    });
    // The width of a text is known once its font is there.
    document.fonts.ready.then(() => {
        document.querySelectorAll("main pre > code, main .table-wrapper").forEach((block) => sizes.observe(block));
    });

    function isInSight(element) {
        const { top, bottom } = element.getBoundingClientRect();
        return bottom > 0 && top < innerHeight;
    }

    // mdBook turns the page when an arrow key reaches the document. A reader who has nodes in sight, or the focus in the
    // text, means those.
    document.body.addEventListener("keydown", (event) => {
        if (event.key !== "ArrowLeft" && event.key !== "ArrowRight") return;
        const hasNodes = [...document.querySelectorAll("figure.nodes iframe")].some(isInSight);
        if (hasNodes || event.target.matches("main :not(a)")) event.stopPropagation();
    });
})();
