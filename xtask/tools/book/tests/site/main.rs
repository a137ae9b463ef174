//! The built site of this checkout, on a plain server, in Chromium.
//!
//! The tests are ignored, because they need `chromedriver`, Node.js, the WebAssembly target, or what `.ci/js-tools`
//! installs. The first test to begin builds the site.

mod accessibility;
mod examples;
mod figures;
mod first_screen;
mod frame;
mod js_tools;
mod lectures;
mod pages;
mod paper;
mod pictures;
mod place;
mod players;
mod practice;
mod presenting;
mod puzzles;
mod recordings;
mod released;
mod served;
mod site;
mod tokens;
mod tour;
mod verdicts;
