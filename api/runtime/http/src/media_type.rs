//! Media types of request bodies.

use http::HeaderMap;
use http::header::{CONTENT_ENCODING, CONTENT_TYPE};

use crate::error::HttpRequestError;

/// A media type that some endpoint accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MediaType {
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
    EntityStatement,
}

impl MediaType {
    const fn names(self) -> &'static [&'static str] {
        match self {
            Self::Form => &["application/x-www-form-urlencoded"],
            Self::Multipart => &["multipart/form-data"],
            Self::Json => &["application/json"],
            Self::Token => &["text/plain", "application/json", "application/x-www-form-urlencoded"],
            Self::Scim => &["application/scim+json", "application/json"],
            Self::EntityStatement => &["application/entity-statement+jwt", "application/trust-chain+json"],
        }
    }

    /// Checks that a body is declared as this type, uses an ASCII-compatible charset, and is not compressed.
    ///
    /// # Errors
    /// [`HttpRequestError::UnsupportedMediaType`], [`HttpRequestError::UnsupportedEncoding`],
    /// [`HttpRequestError::ConflictingHeaders`].
    pub fn check(self, headers: &HeaderMap) -> Result<(), HttpRequestError> {
        let is_identity = |value: &http::HeaderValue| value.as_bytes().eq_ignore_ascii_case(b"identity");
        if !headers.get_all(CONTENT_ENCODING).iter().all(is_identity) {
            return Err(HttpRequestError::UnsupportedEncoding);
        }
        let mut values = headers.get_all(CONTENT_TYPE).iter();
        let value =
            values.next().and_then(|value| value.to_str().ok()).ok_or(HttpRequestError::UnsupportedMediaType)?;
        if values.next().is_some() {
            return Err(HttpRequestError::ConflictingHeaders);
        }
        let mut parts = value.split(';').map(str::trim);
        let is_expected =
            parts.next().is_some_and(|actual| self.names().iter().any(|name| actual.eq_ignore_ascii_case(name)));
        if is_expected && parts.all(is_ascii_compatible) { Ok(()) } else { Err(HttpRequestError::UnsupportedMediaType) }
    }
}

/// Name prefixes of charsets that are not ASCII-compatible: their characters have two or four bytes, or different byte
/// values, or `+` starts an escape sequence.
const NON_ASCII_CHARSETS: [&str; 7] =
    ["utf-16", "utf-32", "ucs-", "iso-10646-ucs-", "utf-7", "unicode-1-1-utf-7", "ebcdic"];

/// Returns whether a media type parameter is compatible with ASCII. A form is percent-encoded ASCII whatever charset it
/// declares (Apache `HttpClient` declares ISO-8859-1), and for JSON the parameter has no meaning (RFC 8259 §11). Other
/// parameters are ignored.
fn is_ascii_compatible(parameter: &str) -> bool {
    let Some((name, value)) = parameter.split_once('=') else { return parameter.is_empty() };
    let value = value.trim().trim_matches('"').to_ascii_lowercase();
    !name.trim().eq_ignore_ascii_case("charset") || !NON_ASCII_CHARSETS.iter().any(|other| value.starts_with(other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use http::HeaderValue;

    fn check(media: MediaType, value: &str) -> Result<(), HttpRequestError> {
        let mut headers = HeaderMap::new();
        headers.insert(CONTENT_TYPE, HeaderValue::from_str(value).unwrap());
        media.check(&headers)
    }

    #[test]
    fn expected_type_is_accepted_in_any_ascii_compatible_charset() {
        for good in ["application/json", "Application/JSON; charset=UTF-8", "application/json;charset=\"utf-8\";"] {
            assert_eq!(check(MediaType::Json, good), Ok(()), "{good}");
        }
        for media in [MediaType::Form, MediaType::Multipart, MediaType::Json, MediaType::Token, MediaType::Scim] {
            for charset in ["ISO-8859-1", "US-ASCII", "utf8", "\"windows-1252\"", ""] {
                let is_expected = format!("{}; charset={charset}", media.names()[0]);
                assert_eq!(check(media, &is_expected), Ok(()), "{is_expected}");
            }
            for charset in ["UTF-16", "utf-16le", "\"UTF-32\"", "ISO-10646-UCS-2", "utf-7"] {
                let is_expected = format!("{}; charset={charset}", media.names()[0]);
                assert_eq!(check(media, &is_expected), Err(HttpRequestError::UnsupportedMediaType), "{is_expected}");
            }
        }
        let bad = ["application/json; charset=utf-16", "text/json", "application/json, text/html", "", "json; x"];
        for bad in bad {
            assert_eq!(check(MediaType::Json, bad), Err(HttpRequestError::UnsupportedMediaType), "{bad}");
        }
        assert_eq!(check(MediaType::Scim, "application/scim+json"), Ok(()));
        assert_eq!(check(MediaType::Scim, "application/json"), Ok(()));
        assert_eq!(check(MediaType::Json, "application/scim+json"), Err(HttpRequestError::UnsupportedMediaType));
        assert_eq!(check(MediaType::Form, "application/json"), Err(HttpRequestError::UnsupportedMediaType));
        assert_eq!(MediaType::Form.check(&HeaderMap::new()), Err(HttpRequestError::UnsupportedMediaType));
    }

    #[test]
    fn compressed_bodies_are_rejected() {
        for encoding in ["gzip", "br", "deflate", "identity, gzip"] {
            let mut headers = HeaderMap::new();
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
            headers.insert(CONTENT_ENCODING, HeaderValue::from_str(encoding).unwrap());
            assert_eq!(MediaType::Json.check(&headers), Err(HttpRequestError::UnsupportedEncoding), "{encoding}");
        }
    }
}
