//! Media types of request bodies.

use http::HeaderMap;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};

use crate::error::RequestRejected;

/// A media type that some endpoint accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Media {
    /// `application/x-www-form-urlencoded`.
    Form,
    /// `multipart/form-data`.
    Multipart,
    /// `application/json`.
    Json,
    /// A bare token, with any of the media types that clients use for it.
    Token,
    /// `application/scim+json`, or `application/json` (RFC 7644 §3.1).
    Scim,
    /// An OpenID Federation entity statement, or a trust chain that begins with one.
    Statement,
}

impl Media {
    const fn names(self) -> &'static [&'static str] {
        match self {
            Self::Form => &["application/x-www-form-urlencoded"],
            Self::Multipart => &["multipart/form-data"],
            Self::Json => &["application/json"],
            Self::Token => &["text/plain", "application/json", "application/x-www-form-urlencoded"],
            Self::Scim => &["application/scim+json", "application/json"],
            Self::Statement => &["application/entity-statement+jwt", "application/trust-chain+json"],
        }
    }

    /// Checks that a body is declared as this type, uses an ASCII-compatible charset, and is not compressed.
    ///
    /// # Errors
    /// [`RequestRejected::MediaType`], [`RequestRejected::ContentEncoding`], [`RequestRejected::ConflictingHeaders`].
    pub fn check(self, headers: &HeaderMap) -> Result<(), RequestRejected> {
        let identity = |value: &http::HeaderValue| value.as_bytes().eq_ignore_ascii_case(b"identity");
        if !headers.get_all(CONTENT_ENCODING).iter().all(identity) {
            return Err(RequestRejected::ContentEncoding);
        }
        let mut all = headers.get_all(CONTENT_TYPE).iter();
        let value = all.next().and_then(|value| value.to_str().ok()).ok_or(RequestRejected::MediaType)?;
        if all.next().is_some() {
            return Err(RequestRejected::ConflictingHeaders);
        }
        let mut parts = value.split(';').map(str::trim);
        let named = parts.next().is_some_and(|given| self.names().iter().any(|name| given.eq_ignore_ascii_case(name)));
        if named && parts.all(holds_ascii) { Ok(()) } else { Err(RequestRejected::MediaType) }
    }
}

/// Name prefixes of charsets that are not ASCII-compatible: their characters have two or four bytes, or different byte
/// values, or `+` starts an escape sequence.
const NOT_ASCII: [&str; 7] = ["utf-16", "utf-32", "ucs-", "iso-10646-ucs-", "utf-7", "unicode-1-1-utf-7", "ebcdic"];

/// Returns whether a media type parameter is compatible with ASCII. A form is percent-encoded ASCII whatever charset it
/// declares (Apache `HttpClient` declares ISO-8859-1), and for JSON the parameter has no meaning (RFC 8259 §11). Other
/// parameters are ignored.
fn holds_ascii(parameter: &str) -> bool {
    let Some((name, value)) = parameter.split_once('=') else { return parameter.is_empty() };
    let value = value.trim().trim_matches('"').to_ascii_lowercase();
    !name.trim().eq_ignore_ascii_case("charset") || !NOT_ASCII.iter().any(|other| value.starts_with(other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    fn check(media: Media, value: &str) -> Result<(), RequestRejected> {
        let mut headers = HeaderMap::new();
        headers.insert(CONTENT_TYPE, HeaderValue::from_str(value).unwrap());
        media.check(&headers)
    }

    #[test]
    fn the_endpoints_own_type_is_taken_in_any_charset_that_holds_ascii() {
        for good in ["application/json", "Application/JSON; charset=UTF-8", "application/json;charset=\"utf-8\";"] {
            assert_eq!(check(Media::Json, good), Ok(()), "{good}");
        }
        for media in [Media::Form, Media::Multipart, Media::Json, Media::Token, Media::Scim] {
            for charset in ["ISO-8859-1", "US-ASCII", "utf8", "\"windows-1252\"", ""] {
                let named = format!("{}; charset={charset}", media.names()[0]);
                assert_eq!(check(media, &named), Ok(()), "{named}");
            }
            for charset in ["UTF-16", "utf-16le", "\"UTF-32\"", "ISO-10646-UCS-2", "utf-7"] {
                let named = format!("{}; charset={charset}", media.names()[0]);
                assert_eq!(check(media, &named), Err(RequestRejected::MediaType), "{named}");
            }
        }
        let bad = ["application/json; charset=utf-16", "text/json", "application/json, text/html", "", "json; x"];
        for bad in bad {
            assert_eq!(check(Media::Json, bad), Err(RequestRejected::MediaType), "{bad}");
        }
        assert_eq!(check(Media::Scim, "application/scim+json"), Ok(()));
        assert_eq!(check(Media::Scim, "application/json"), Ok(()));
        assert_eq!(check(Media::Json, "application/scim+json"), Err(RequestRejected::MediaType));
        assert_eq!(check(Media::Form, "application/json"), Err(RequestRejected::MediaType));
        assert_eq!(Media::Form.check(&HeaderMap::new()), Err(RequestRejected::MediaType));
    }

    #[test]
    fn compressed_bodies_are_refused() {
        for encoding in ["gzip", "br", "deflate", "identity, gzip"] {
            let mut headers = HeaderMap::new();
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
            headers.insert(CONTENT_ENCODING, HeaderValue::from_str(encoding).unwrap());
            assert_eq!(Media::Json.check(&headers), Err(RequestRejected::ContentEncoding), "{encoding}");
        }
    }
}
