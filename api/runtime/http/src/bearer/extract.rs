//! Extracts the access token from a request.

use http::HeaderMap;
use http::header::AUTHORIZATION;

use super::error::BearerError;
use crate::form::Form;
use crate::limits::MAX_BEARER_BYTES;

/// The form field that may contain a token (RFC 6750 §2.2).
pub(super) const ACCESS_TOKEN_FIELD: &str = "access_token";

/// Returns whether the `Authorization` header uses the `DPoP` scheme, for tokens bound to a key (RFC 9449 §7.1).
pub(super) fn is_dpop(headers: &HeaderMap) -> bool {
    let scheme = headers.get(AUTHORIZATION).and_then(|value| value.as_bytes().get(..5));
    scheme.is_some_and(|scheme| scheme.eq_ignore_ascii_case(b"dpop "))
}

/// Returns the token in the `Authorization` header, or `None` if the header is absent or its scheme is neither `Bearer`
/// nor `DPoP`.
///
/// # Errors
/// When the header is repeated, or its value is not a syntactically valid token.
pub fn token_from_header(headers: &HeaderMap) -> Result<Option<&str>, BearerError> {
    let mut values = headers.get_all(AUTHORIZATION).iter();
    let Some(value) = values.next() else { return Ok(None) };
    if values.next().is_some() {
        return Err(BearerError::MultipleTokens);
    }
    let value = value.as_bytes();
    let (scheme, token) = match value.iter().position(|byte| *byte == b' ') {
        Some(space) => value.split_at_checked(space).unwrap_or((value, &[])),
        None => (value, &[][..]),
    };
    if !scheme.eq_ignore_ascii_case(b"bearer") && !is_dpop(headers) {
        return Ok(None);
    }
    if token.len() > MAX_BEARER_BYTES {
        return Err(BearerError::TooLong);
    }
    let token = std::str::from_utf8(token).map_err(|_| BearerError::Malformed)?;
    validate_syntax(token.trim_start_matches(' ')).map(Some)
}

/// Returns the request's only token, which must be in the header or in the form, but not in both.
pub(super) fn extract_token<'a>(headers: &'a HeaderMap, form: Option<&'a Form>) -> Result<&'a str, BearerError> {
    let header = token_from_header(headers)?;
    let in_form = form.and_then(|form| form.get(ACCESS_TOKEN_FIELD));
    match (header, in_form) {
        (Some(_), Some(_)) => Err(BearerError::MultipleTokens),
        (Some(token), None) => Ok(token),
        (None, Some(token)) if token.len() > MAX_BEARER_BYTES => Err(BearerError::TooLong),
        (None, Some(token)) => validate_syntax(token),
        (None, None) => Err(BearerError::Missing),
    }
}

/// Validates the `b64token` syntax of RFC 6750 §2.1.
fn validate_syntax(token: &str) -> Result<&str, BearerError> {
    let is_token_char =
        |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~' | b'+' | b'/' | b'=');
    if !token.is_empty() && token.bytes().all(is_token_char) { Ok(token) } else { Err(BearerError::Malformed) }
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use proptest::prelude::*;

    use super::*;

    fn extract(lines: &[&str], form: Option<&str>) -> Result<String, BearerError> {
        let mut headers = HeaderMap::new();
        for line in lines {
            headers.append(AUTHORIZATION, HeaderValue::from_bytes(line.as_bytes()).unwrap());
        }
        let form = form.map(|text| Form::parse(text.as_bytes()).unwrap());
        extract_token(&headers, form.as_ref()).map(str::to_owned)
    }

    #[test]
    fn token_is_read_from_header_or_form() {
        for line in ["Bearer a.b-_~+/=", "bearer a.b-_~+/=", "BEARER  a.b-_~+/="] {
            assert_eq!(extract(&[line], None).unwrap(), "a.b-_~+/=", "{line}");
        }
        assert_eq!(extract(&[], Some("access_token=abc&x=y")).unwrap(), "abc");
    }

    #[test]
    fn each_invalid_presentation_has_its_own_error() {
        use BearerError::{Malformed, Missing, MultipleTokens, TooLong};
        let oversized_header = format!("Bearer {}", "a".repeat(MAX_BEARER_BYTES + 1));
        let long_form = format!("access_token={}", "a".repeat(MAX_BEARER_BYTES + 1));
        for (lines, form, error) in [
            (&[][..], None, Missing),
            (&[], Some("x=y"), Missing),
            (&["Basic YTpi"], None, Missing),
            (&["Bearerabc"], None, Missing),
            (&["Bearer"], None, Malformed),
            (&["Bearer "], None, Malformed),
            (&["Bearer a b"], None, Malformed),
            (&["Bearer a,b"], None, Malformed),
            (&["Bearer \"a\""], None, Malformed),
            (&["Bearer \u{e9}"], None, Malformed),
            (&[], Some("access_token=a+b"), Malformed),
            (&["Bearer a", "Bearer a"], None, MultipleTokens),
            (&["Bearer a"], Some("access_token=a"), MultipleTokens),
            (&[oversized_header.as_str()], None, TooLong),
            (&[], Some(long_form.as_str()), TooLong),
        ] {
            assert_eq!(extract(lines, form), Err(error), "{lines:.40?} {form:.40?}");
        }
    }

    proptest! {
        #[test]
        fn no_header_panics(line: Vec<u8>) {
            if let Ok(value) = HeaderValue::from_bytes(&line) {
                let mut headers = HeaderMap::new();
                headers.insert(AUTHORIZATION, value);
                let _ = token_from_header(&headers);
            }
        }
    }
}
