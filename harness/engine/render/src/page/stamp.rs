//! When a page was written, and how it learns that it is out of date.
//!
//! A page that is opened as a file can't read other files, but it can load a script. So a *stamp* lies beside it: a script
//! with the time at which the current page of that name was written. `stamp.js` compares that with the page's own time.

/// The time of a page that has none yet. It has as many digits as a real one, so stamping does not make a page larger.
pub(super) const SLOT: &str = r#"<time id="written" data-ms="0000000000000"></time>"#;

/// What tells a page from earlier and later ones of the same name.
#[derive(Clone, Copy, Debug)]
pub struct Stamp<'a> {
    /// When the page was written, in milliseconds since 1970.
    pub written_ms: u128,
    /// The fingerprint of the code whose failure it shows; empty if that is not known.
    pub source: &'a str,
}

impl Stamp<'_> {
    /// The page with this time.
    pub fn put_on(&self, page: &str) -> String {
        page.replacen(SLOT, &SLOT.replace("0000000000000", &self.written_ms.to_string()), 1)
    }

    /// The text of the script. `cargo xtask` removes a story whose script does not end with the current fingerprint.
    pub fn script(&self) -> String {
        format!("Stamp.compare({}); // {}", self.written_ms, self.source)
    }
}
