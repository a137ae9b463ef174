//! The address of a git repository in a browser, and that of a published book.

use std::fmt;
use std::str::FromStr;

use serde::Deserialize;

/// Such as `https://example.org/class/course`. It needs no quoting in TOML, HTML or a shell.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct WebAddress(String);

impl WebAddress {
    /// The address in a browser of what git calls `url`; none for a folder. A user name or a token in it is left out: the
    /// address goes into published pages.
    pub fn of(url: &str) -> Option<WebAddress> {
        let (scheme, server, path) = match url.trim().split_once("://") {
            Some((scheme, rest)) => rest.split_once('/').map(|(server, path)| (scheme, server, path))?,
            // `git@host:path`. Without the user, it could be a folder of Windows.
            None => {
                url.trim().split_once(':').filter(|(server, _)| server.contains('@')).map(|it| ("ssh", it.0, it.1))?
            }
        };
        let server = server.rsplit('@').next()?;
        let site = match scheme {
            "http" | "https" => format!("{scheme}://{server}"),
            "ssh" | "git" => format!("https://{}", server.split(':').next()?),
            _ => return None,
        };
        let path = path.split(['?', '#']).next()?.trim_matches('/').trim_end_matches(".git");
        let address = format!("{site}/{path}");
        (!server.is_empty() && !path.is_empty() && address.chars().all(is_plain)).then_some(WebAddress(address))
    }
}

impl FromStr for WebAddress {
    type Err = &'static str;

    fn from_str(url: &str) -> Result<Self, Self::Err> {
        WebAddress::of(url).ok_or("write the repository's address, as in https://example.org/class/course")
    }
}

impl TryFrom<String> for WebAddress {
    type Error = &'static str;

    fn try_from(url: String) -> Result<Self, Self::Error> {
        url.parse()
    }
}

impl fmt::Display for WebAddress {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

/// Such as `https://example.org/book/`, with the last slash. It needs no quoting in TOML, HTML or Markdown.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct SiteAddress(String);

impl FromStr for SiteAddress {
    type Err = &'static str;

    /// Also reads the address of any page at the top of the site, as a browser shows it.
    fn from_str(url: &str) -> Result<Self, Self::Err> {
        let url = url.trim().split(['?', '#']).next().unwrap_or_default();
        let page = url.rsplit_once('/').filter(|(_, page)| page.ends_with(".html"));
        let folder = page.map_or(url, |(folder, _)| folder).trim_end_matches('/');
        match folder.split_once("://") {
            Some(("http" | "https", rest)) if rest.starts_with(char::is_alphanumeric) && rest.chars().all(is_plain) => {
                Ok(SiteAddress(format!("{folder}/")))
            }
            _ => {
                Err("write the address of the site's first page, without a user name, as in https://example.org/book/")
            }
        }
    }
}

impl TryFrom<String> for SiteAddress {
    type Error = &'static str;

    fn try_from(url: String) -> Result<Self, Self::Error> {
        url.parse()
    }
}

impl fmt::Display for SiteAddress {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

fn is_plain(letter: char) -> bool {
    letter.is_alphanumeric() || "-._~%+:/".contains(letter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_is_named_by_its_folder_or_by_a_page_in_it() {
        let read = |url: &str| url.parse::<SiteAddress>().map(|site| site.to_string());
        for url in ["https://example.org/ds", "https://example.org/ds/", " https://example.org/ds/tour.html#crash"] {
            assert_eq!(read(url).as_deref(), Ok("https://example.org/ds/"), "{url}");
        }
        assert_eq!(read("http://ds.example.org").as_deref(), Ok("http://ds.example.org/"));
        for url in ["", "example.org", "https://", "javascript://a", "https://ann:secret@example.org", "https://a/\"b"]
        {
            assert!(read(url).is_err(), "{url}");
        }
    }

    #[test]
    fn a_remote_becomes_a_web_address_without_its_secrets() {
        for url in [
            "https://example.org/ds/course",
            "https://ann:secret@example.org/ds/course.git/",
            "https://example.org/ds/course.git?token=secret",
            "git@example.org:ds/course.git",
            "ssh://git@example.org:2222/ds/course.git",
        ] {
            assert_eq!(WebAddress::of(url), Some(WebAddress("https://example.org/ds/course".to_owned())), "{url}");
        }
        for url in ["", "../course", "/home/ann/course", r"C:\course", "file:///course", "https://example.org/\"a"] {
            assert_eq!(WebAddress::of(url), None, "{url}");
        }
    }
}
