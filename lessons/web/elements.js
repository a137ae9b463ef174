// Makes elements for the other scripts of a page, so it is loaded before them.
"use strict";

const Elements = {
  // A child that is missing or false is left out.
  make(tag, properties, ...children) {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children.filter(Boolean));
    return element;
  },
};
