//! The files of the page that shows the nodes. `page/small.js` has an overview.

/// The files that only the small form of the page has, by name.
const OWN_FILES: [(&str, &str); 17] = [
    ("index.html", include_str!("page/index.html")),
    ("small.css", include_str!("page/small.css")),
    ("small.js", include_str!("page/small.js")),
    ("walkthrough.js", include_str!("page/walkthrough.js")),
    ("slide.js", include_str!("page/slide.js")),
    ("puzzle.js", include_str!("page/puzzle.js")),
    ("needs.js", include_str!("page/needs.js")),
    ("moments.js", include_str!("page/moments.js")),
    ("narration.js", include_str!("page/narration.js")),
    ("clients.js", include_str!("page/clients.js")),
    ("countdown.js", include_str!("page/countdown.js")),
    ("verdict.js", include_str!("page/verdict.js")),
    ("module.js", include_str!("page/module.js")),
    ("recording.js", include_str!("page/recording.js")),
    ("insets.js", include_str!("page/insets.js")),
    ("worker.js", include_str!("page/worker.js")),
    ("server.js", include_str!("page/server.js")),
];

/// All files of the page, each with its name.
pub(super) fn files() -> impl Iterator<Item = (&'static str, String)> {
    OWN_FILES.into_iter().chain(play::page::SHARED).map(|(name, text)| (name, play::page::with_stage(text)))
}
