//! The text of a file that an instructor brings.
//!
//! It is UTF-8, or UTF-16 with a byte order mark. The bytes of anything else don't say which code page they are in, so the
//! user has to [name it](CodePage::assume).

use std::path::Path;
use std::str::FromStr;
use std::sync::OnceLock;

use encoding_rs::{Encoding, UTF_8};
use intake::{Limit, Refused};

/// The value of `--encoding`. Like a locale, it holds for the whole process.
static CODE_PAGE: OnceLock<CodePage> = OnceLock::new();

/// An encoding, by one of its [labels](https://encoding.spec.whatwg.org/#names-and-labels).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CodePage(&'static Encoding);

impl FromStr for CodePage {
    type Err = &'static str;

    fn from_str(label: &str) -> Result<CodePage, Self::Err> {
        let known = Encoding::for_label_no_replacement(label.as_bytes());
        known
            .map(CodePage)
            .ok_or("name a code page, such as windows-1252, windows-1250, windows-1251, shift_jis or gbk")
    }
}

impl CodePage {
    /// From now on, a file that is not Unicode is read in this code page.
    pub fn assume(self) {
        CODE_PAGE.get_or_init(|| self);
    }
}

/// The text of a file, without a byte order mark.
///
/// # Errors
/// Those of [`intake::read_bytes`] and [`decode`].
pub fn read(path: &Path, limit: Limit) -> Result<String, Refused> {
    decode(&intake::read_bytes(path, limit)?)
}

/// Reads bytes as text.
///
/// # Errors
/// If they are neither Unicode nor in the code page that was named.
pub fn decode(bytes: &[u8]) -> Result<String, Refused> {
    decode_with(bytes, CODE_PAGE.get().copied())
}

fn decode_with(bytes: &[u8], named: Option<CodePage>) -> Result<String, Refused> {
    // One command reads several files, and the code page is only that of those which need one.
    let needed = named.filter(|_| intake::text(bytes).is_err());
    let (text, _, has_errors) = needed.map_or(UTF_8, |it| it.0).decode(bytes);
    if intake::is_zip(bytes) {
        Err(Refused::Zipped)
    } else if has_errors || intake::is_wide(text.as_bytes()) {
        Err(Refused::UnknownEncoding)
    } else {
        Ok(text.into_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "name;mark\r\nŁucja Żółć;7\r\n";

    fn utf_16(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    #[test]
    fn unicode_is_read_whatever_code_page_is_named() {
        let marked = format!("\u{feff}{TEXT}");
        for named in [None, "windows-1251".parse().ok()] {
            for bytes in [TEXT.as_bytes(), marked.as_bytes(), &utf_16(&marked)] {
                assert_eq!(decode_with(bytes, named).unwrap(), TEXT);
            }
        }
    }

    #[test]
    fn anything_else_is_refused_with_both_ways_out_until_it_is_named() {
        for (bytes, label) in
            [(encoding_rs::WINDOWS_1250.encode(TEXT).0.into_owned(), "cp1250"), (utf_16(TEXT), "utf-16le")]
        {
            let message = decode_with(&bytes, None).unwrap_err().to_string();
            assert!(message.contains("CSV UTF-8") && message.contains("--encoding"), "{message}");
            assert_eq!(decode_with(&bytes, label.parse().ok()).unwrap(), TEXT);
        }
        assert!(matches!(decode_with(b"PK\x03\x04\xff", "latin1".parse().ok()), Err(Refused::Zipped)));
        assert!("polish".parse::<CodePage>().is_err());
    }
}
