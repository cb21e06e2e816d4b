//! Checks a browser's origin headers to determine whether one of our own pages sent a request.

use http::header::ORIGIN;
use http::{HeaderMap, HeaderName};
use url::Url;
use woad_identity::realms::realm::{HostName, Realm};

/// Fetch metadata (W3C).
const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");

/// Returns whether the origin headers, if present, refer to this realm's own pages. A request without them passes, and
/// so does the origin `null`, which a page without a referrer (like ours) sends even to itself. The form's CSRF proof
/// decides in those cases.
pub(crate) fn may_be_same_origin(headers: &HeaderMap, realm: &Realm) -> bool {
    let site = headers.get(FETCH_SITE).is_none_or(|site| site == "same-origin" || site == "none");
    let mut origins = headers.get_all(ORIGIN).iter();
    let origin = match (origins.next(), origins.next()) {
        (None, _) => true,
        (Some(origin), None) => origin == "null" || origin.to_str().is_ok_and(|origin| is_realm_origin(origin, realm)),
        (Some(_), Some(_)) => false,
    };
    site && origin
}

/// Returns whether the browser positively confirms that one of this realm's pages sent the request. This is required
/// when there is no CSRF proof: older browsers also send no headers, or the origin `null`, for pages on other sites.
pub(crate) fn is_same_origin(headers: &HeaderMap, realm: &Realm) -> bool {
    let same_origin = headers.get(FETCH_SITE).is_some_and(|site| site == "same-origin");
    let origin_matches = headers
        .get(ORIGIN)
        .and_then(|origin| origin.to_str().ok())
        .is_some_and(|origin| is_realm_origin(origin, realm));
    may_be_same_origin(headers, realm) && (same_origin || origin_matches)
}

/// Returns whether an origin is one of the realm's hosts. The port is ignored, because it is unknown when a proxy
/// terminates TLS.
fn is_realm_origin(origin: &str, realm: &Realm) -> bool {
    let Ok(origin) = Url::parse(origin) else { return false };
    let host = origin.host_str().and_then(|host| HostName::parse(host).ok());
    matches!(origin.scheme(), "https" | "http")
        && host.is_some_and(|host| realm.hosts.iter().any(|realm_host| strip_port(realm_host) == host.as_str()))
}

/// Removes the port from one of a realm's host names.
fn strip_port(host: &str) -> &str {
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

    fn is_allowed(pairs: &[(&HeaderName, &'static str)]) -> bool {
        is_allowed_for(&["iam.example"], pairs)
    }

    fn is_allowed_for(hosts: &[&str], pairs: &[(&HeaderName, &'static str)]) -> bool {
        let mut headers = HeaderMap::new();
        for (name, value) in pairs {
            headers.append(*name, HeaderValue::from_static(value));
        }
        may_be_same_origin(
            &headers,
            &Realm { hosts: hosts.iter().map(|host| (*host).into()).collect(), ..Realm::default() },
        )
    }

    #[test]
    fn realm_host_with_port_is_same_origin() {
        for (host, origin) in [
            ("iam.example:8443", "https://iam.example:8443"),
            ("iam.example:8443", "https://iam.example"),
            ("[::1]:8443", "https://[::1]:8443"),
            ("[::1]", "https://[::1]"),
        ] {
            assert!(is_allowed_for(&[host], &[(&ORIGIN, origin)]), "{host} {origin}");
            assert!(!is_allowed_for(&[host], &[(&ORIGIN, "https://evil.example:8443")]), "{host}");
        }
    }

    #[test]
    fn cross_site_requests_are_detected() {
        for good in [
            &[][..],
            &[(&ORIGIN, "https://iam.example")],
            &[(&ORIGIN, "https://iam.example:8443")],
            &[(&FETCH_SITE, "same-origin"), (&ORIGIN, "https://iam.example")],
            &[(&FETCH_SITE, "same-origin"), (&ORIGIN, "null")],
        ] {
            assert!(is_allowed(good), "{good:?}");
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
            assert!(!is_allowed(bad), "{bad:?}");
        }
    }
}
