//! What the readers of a released site have: links to plays, and solved puzzles. See `xtask/tests/released/README.md`.

use crate::site::Site;
use testkit::browser::key;
use testkit::recorded;

#[test]
#[ignore = "full tier: opens every released link in Chromium"]
fn a_released_link_shows_its_moves_and_the_promise_that_they_break() {
    let (site, browser) = Site::visited();
    for recorded::Link { address, moves, broken } in recorded::links() {
        browser.open(&site.address(&address));
        browser.finds("#link, #troubles .bad");
        browser.settle();
        assert_eq!(browser.text("#troubles"), "", "{address}");
        browser.press(key::END);
        assert_eq!(browser.count("#moves li"), moves, "{address}");
        let shown = browser.value("all('#violation .bad').map((it) => it.dataset.key)");
        let shown = shown.as_array().expect("a list");
        let is_same = broken.as_ref().map_or(shown.is_empty(), |name| shown.iter().any(|it| it == name));
        assert!(is_same, "{address} broke {broken:?}, and breaks {shown:?}");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn puzzles_that_were_solved_in_a_released_site_show_as_solved() {
    let (site, browser) = Site::visited();
    let open = |id: &str| {
        browser.open(&site.address(&format!("nodes/index.html?exercise={id}")));
        browser.finds("nav button");
    };
    let is_solved = |name: &str| browser.text(&format!("nav [data-key=puzzle-{name}]")).contains("✓ solved");
    for file in recorded::all("puzzles", "storage.json") {
        let storage = recorded::json(&file);
        let solved = recorded::solved_puzzles(&storage);
        let (id, name) = solved[0];
        open(id);
        assert!(!is_solved(name), "`{id}/{name}` is solved in an empty browser");
        browser.value(&format!("Object.entries({storage}).forEach((item) => localStorage.setItem(...item))"));
        for puzzles in solved.chunk_by(|one, next| one.0 == next.0) {
            open(puzzles[0].0);
            puzzles.iter().for_each(|(id, name)| assert!(is_solved(name), "`{id}/{name}` is not shown as solved"));
        }
        browser.value("localStorage.clear()");
    }
}
