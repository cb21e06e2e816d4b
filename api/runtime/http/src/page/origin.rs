//! Checks a browser's origin headers to determine whether one of our own pages sent a request.

use http::header::ORIGIN;
use http::{HeaderMap, HeaderName};
use url::Url;
use woad_identity::realm::{HostName, Realm};

/// Fetch metadata (W3C).
const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

/// Returns whether the origin headers, if present, refer to this realm's own pages. A request without them passes, and
/// so does the origin `null`, which a page without a referrer (like ours) sends even to itself. The form's CSRF proof
/// decides in those cases.
pub(crate) fn is_own(headers: &HeaderMap, realm: &Realm) -> bool {
    let site = headers.get(FETCH_SITE).is_none_or(|site| site == "same-origin" || site == "none");
    let mut origins = headers.get_all(ORIGIN).iter();
    let origin = match (origins.next(), origins.next()) {
        (None, _) => true,
        (Some(origin), None) => origin == "null" || origin.to_str().is_ok_and(|origin| names(origin, realm)),
        (Some(_), Some(_)) => false,
    };
    site && origin
}

/// Returns whether the browser positively confirms that one of this realm's pages sent the request. This is required
/// when there is no CSRF proof: older browsers also send no headers, or the origin `null`, for pages on other sites.
pub(crate) fn is_surely_own(headers: &HeaderMap, realm: &Realm) -> bool {
    let same_origin = headers.get(FETCH_SITE).is_some_and(|site| site == "same-origin");
    let named = headers.get(ORIGIN).and_then(|origin| origin.to_str().ok()).is_some_and(|origin| names(origin, realm));
    is_own(headers, realm) && (same_origin || named)
}

/// Returns whether an origin is one of the realm's hosts. The port is ignored, because it is unknown when a proxy
/// terminates TLS.
fn names(origin: &str, realm: &Realm) -> bool {
    let Ok(origin) = Url::parse(origin) else { return false };
    let host = origin.host_str().and_then(|host| HostName::parse(host).ok());
    matches!(origin.scheme(), "https" | "http")
        && host.is_some_and(|host| realm.hosts.iter().any(|own| without_port(own) == host.as_str()))
}

/// Removes the port from one of a realm's host names.
fn without_port(host: &str) -> &str {
    match host.rsplit_once(':') {
        // The colons of an IPv6 address are inside brackets.
        Some((name, port)) if !port.ends_with(']') => name,
        _ => host,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    fn own(pairs: &[(&HeaderName, &'static str)]) -> bool {
        of(&["iam.example"], pairs)
    }

    fn of(hosts: &[&str], pairs: &[(&HeaderName, &'static str)]) -> bool {
        let mut headers = HeaderMap::new();
        for (name, value) in pairs {
            headers.append(*name, HeaderValue::from_static(value));
        }
        is_own(&headers, &Realm { hosts: hosts.iter().map(|host| (*host).into()).collect(), ..Realm::default() })
    }

    #[test]
    fn pages_of_a_realm_at_a_port_are_its_own() {
        for (host, origin) in [
            ("iam.example:8443", "https://iam.example:8443"),
            ("iam.example:8443", "https://iam.example"),
            ("[::1]:8443", "https://[::1]:8443"),
            ("[::1]", "https://[::1]"),
        ] {
            assert!(of(&[host], &[(&ORIGIN, origin)]), "{host} {origin}");
            assert!(!of(&[host], &[(&ORIGIN, "https://evil.example:8443")]), "{host}");
        }
    }

    #[test]
    fn other_sites_are_told_apart() {
        for good in [
            &[][..],
            &[(&ORIGIN, "https://iam.example")],
            &[(&ORIGIN, "https://iam.example:8443")],
            &[(&FETCH_SITE, "same-origin"), (&ORIGIN, "https://iam.example")],
            &[(&FETCH_SITE, "same-origin"), (&ORIGIN, "null")],
        ] {
            assert!(own(good), "{good:?}");
        }
        for bad in [
            &[(&ORIGIN, "https://evil.example")][..],
            &[(&ORIGIN, "https://iam.example.evil.example")],
            &[(&FETCH_SITE, "cross-site"), (&ORIGIN, "null")],
            &[(&ORIGIN, "")],
            &[(&ORIGIN, "file://iam.example")],
            &[(&ORIGIN, "https://iam.example"), (&ORIGIN, "https://iam.example")],
            &[(&FETCH_SITE, "cross-site")],
            &[(&FETCH_SITE, "same-site")],
            &[(&FETCH_SITE, "cross-site"), (&ORIGIN, "https://iam.example")],
            &[(&FETCH_SITE, "same-origin"), (&ORIGIN, "https://evil.example")],
        ] {
            assert!(!own(bad), "{bad:?}");
        }
    }
}
