//! Which requests are answered. Another site's page shows in `Origin`, or in `Host` if it has made its own name point
//! here.

use std::fmt;
use std::str::FromStr;

use axum::http::header::{HOST, ORIGIN};
use axum::http::{HeaderMap, HeaderValue};

const LOOPBACK_NAMES: [&str; 2] = ["127.0.0.1", "localhost"];

/// The name of a host in lower case, and perhaps a port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Host {
    name: String,
    port: Option<u16>,
}

impl FromStr for Host {
    type Err = String;

    fn from_str(text: &str) -> Result<Host, String> {
        let refuse = |why| format!("{why}. Give one name, such as book.example.org or book.example.org:8443");
        if text.contains("://") {
            return Err(refuse("leave out the scheme, such as https://"));
        }
        if text.contains(['/', '?', '#']) {
            return Err(refuse("leave out the slash and the path"));
        }
        if text.contains('*') || text.starts_with('.') {
            return Err(refuse("a wildcard would let in the pages of other people"));
        }
        let (name, port) = text.split_once(':').map_or((text, None), |(name, port)| (name, Some(port)));
        let is_label = |label: &str| {
            !label.is_empty() && label.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_".contains(&letter))
        };
        if !name.split('.').all(is_label) {
            return Err(refuse("this is not the name of a host"));
        }
        let number = |port: &str| port.parse().ok().filter(|port| *port != 0);
        let port = port.map(|port| number(port).ok_or_else(|| refuse("a port is a number from 1 to 65535")));
        Ok(Host { name: name.to_ascii_lowercase(), port: port.transpose()? })
    }
}

impl fmt::Display for Host {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.name)?;
        self.port.map_or(Ok(()), |port| write!(out, ":{port}"))
    }
}

impl Host {
    fn of(headers: &HeaderMap) -> Option<Host> {
        headers.get(HOST)?.to_str().ok()?.parse().ok()
    }

    fn is_loopback(&self) -> bool {
        LOOPBACK_NAMES.contains(&self.name.as_str())
    }

    /// Whether `origin` is a page at this name and port. An origin leaves out the default port of its scheme.
    fn is_host_of(&self, origin: &HeaderValue) -> bool {
        [("http", 80), ("https", 443)].into_iter().any(|(scheme, default_port)| {
            let shown = Host { name: self.name.clone(), port: self.port.filter(|port| *port != default_port) };
            *origin == format!("{scheme}://{shown}")
        })
    }
}

/// Decides which requests come from our own page.
#[derive(Clone, Debug)]
pub(crate) struct Guard {
    /// The port that this server listens on.
    pub port: u16,
    /// The value of `--allow-host`.
    pub proxy: Option<Host>,
}

impl Guard {
    pub(crate) fn allows(&self, headers: &HeaderMap) -> bool {
        is_direct(headers) || self.proxy.as_ref().is_some_and(|proxy| self.is_through(proxy, headers))
    }

    /// A proxy may replace its name by our own address in `Host`, in `Origin`, or in both. That of GitHub Codespaces
    /// replaces an `Origin` only if it is that of the forwarded port, so other sites still show.
    fn is_through(&self, proxy: &Host, headers: &HeaderMap) -> bool {
        let Some(host) = Host::of(headers).filter(|host| host.is_loopback() || host.name == proxy.name) else {
            return false;
        };
        let mut pages = LOOPBACK_NAMES.map(|name| Host { name: name.to_owned(), port: Some(self.port) }).to_vec();
        pages.push(proxy.clone());
        if proxy.port.is_none() && host.name == proxy.name {
            pages.push(host);
        }
        headers.get(ORIGIN).is_none_or(|origin| pages.iter().any(|page| page.is_host_of(origin)))
    }

    /// The text of a refusal. It does not suggest the name in the request, because another site may have chosen that.
    pub(crate) fn refusal(&self) -> String {
        let also = self.proxy.as_ref().map(|proxy| format!(", or at {proxy}")).unwrap_or_default();
        format!(
            "This server only answers its own page, at 127.0.0.1 or localhost{also}.\n\n\
             If you reach it through a proxy of your own, as in GitHub Codespaces, start it again with \
             --allow-host NAME, where NAME is the host in the proxy's address.\n"
        )
    }
}

/// Whether a request comes from our page at the loopback address. Any port is accepted, because a tunnel changes it.
fn is_direct(headers: &HeaderMap) -> bool {
    let Some(host) = headers.get(HOST).and_then(|host| host.to_str().ok()) else { return false };
    let name = host.split_once(':').map_or(host, |(name, _)| name);
    LOOPBACK_NAMES.contains(&name) && headers.get(ORIGIN).is_none_or(|origin| *origin == format!("http://{host}"))
}

/// Whether a request that was allowed has come through a proxy. Its browser then can't reach our other ports.
pub fn is_proxied(headers: &HeaderMap) -> bool {
    !is_direct(headers) || headers.contains_key("x-forwarded-host")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_answered(proxy: Option<&str>, host: &str, origin: Option<&str>) -> bool {
        let headers = [(HOST, host)].into_iter().chain(origin.map(|origin| (ORIGIN, origin)));
        let guard = Guard { port: 4000, proxy: proxy.map(|proxy| proxy.parse().unwrap()) };
        guard.allows(&headers.map(|(name, value)| (name, value.parse().unwrap())).collect())
    }

    #[test]
    fn only_the_page_of_this_server_is_answered() {
        for proxy in [None, Some("book.test")] {
            assert!(is_answered(proxy, "127.0.0.1:4000", None));
            assert!(is_answered(proxy, "localhost:9", Some("http://localhost:9")));
            assert!(!is_answered(proxy, "127.0.0.1:4000", Some("https://example.com")));
            assert!(!is_answered(proxy, "127.0.0.1:4000", Some("http://127.0.0.1:4001")));
            assert!(!is_answered(proxy, "127.0.0.1:4000", Some("null")));
            assert!(!is_answered(proxy, "localhost.example.com:4000", Some("http://localhost.example.com:4000")));
        }
        assert!(!Guard { port: 4000, proxy: "book.test".parse().ok() }.allows(&HeaderMap::new()));
    }

    #[test]
    fn a_proxy_is_answered_only_if_it_is_named_whichever_headers_it_replaces() {
        for (host, origin) in [
            ("book.test", None),
            ("book.test", Some("https://book.test")),
            ("book.test:8080", Some("http://book.test:8080")),
            ("localhost:4000", Some("https://book.test")),
            ("book.test", Some("http://localhost:4000")),
            ("localhost:4000", Some("https://localhost:4000")),
        ] {
            assert!(is_answered(Some("Book.test"), host, origin), "{host} {origin:?}");
            assert!(!is_answered(None, host, origin), "{host} {origin:?}");
        }
    }

    #[test]
    fn the_neighbours_of_a_named_proxy_are_refused() {
        for other in ["other.test", "a.book.test", "book.test.example.com", "notbook.test"] {
            assert!(!is_answered(Some("book.test"), other, None), "{other}");
            assert!(!is_answered(Some("book.test"), other, Some("https://book.test")), "{other}");
            assert!(!is_answered(Some("book.test"), "book.test", Some(&format!("https://{other}"))), "{other}");
        }
        for origin in ["https://book.test:8443", "http://localhost:4001", "null"] {
            assert!(!is_answered(Some("book.test"), "book.test", Some(origin)), "{origin}");
        }
    }

    #[test]
    fn a_named_port_is_the_only_one_whose_pages_are_answered() {
        assert!(is_answered(Some("book.test:8443"), "book.test", Some("https://book.test:8443")));
        assert!(is_answered(Some("book.test:443"), "book.test", Some("https://book.test")));
        assert!(!is_answered(Some("book.test:443"), "book.test", Some("http://book.test")));
        assert!(!is_answered(Some("book.test:8443"), "book.test:9", Some("https://book.test:9")));
    }

    #[test]
    fn a_value_that_is_not_one_name_is_refused_with_the_reason() {
        for (value, reason) in [
            ("https://book.test/", "scheme"),
            ("book.test/", "path"),
            ("*.book.test", "wildcard"),
            (".book.test", "wildcard"),
            ("", "not the name"),
            ("a.test,b.test", "not the name"),
            ("me@book.test", "not the name"),
            ("book.test:0", "a port is"),
            ("book.test:https", "a port is"),
        ] {
            assert!(value.parse::<Host>().is_err_and(|error| error.contains(reason)), "{value}");
        }
    }
}
