//! Strict JSON parsing, with error messages that are safe to return to callers.

use serde::de::DeserializeOwned;
use serde_path_to_error::Path;
use woad_admin_api::Object;

/// Some editors begin a file with this. JSON must be sent without it (RFC 8259 §8.1), and the parser's own error would
/// not name it as the cause.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// Maximum length of a member's path in an error message, in characters.
const MAX_PLACE: usize = 128;
/// Maximum length of the list of known names in an error message, in bytes. A longer list is omitted, because it would
/// not help.
const MAX_NAMES: usize = 160;

/// An error from parsing JSON. It mentions member names but never values, which may be secrets.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JsonError {
    /// The text is not valid JSON.
    #[error("line {line}, column {column}: {what}")]
    Text {
        /// The line number, starting at 1.
        line: usize,
        /// The column number, starting at 1.
        column: usize,
        /// A description of the problem.
        what: &'static str,
    },
    /// A member is unexpected, missing, or of the wrong type.
    #[error("{0}")]
    Member(String),
}

/// Parses a strict JSON object: UTF-8, at most 128 levels deep, with nothing after it. Types that deny unknown fields
/// reject them, and every derived type rejects a repeated field.
///
/// # Errors
/// See [`JsonError`].
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, JsonError> {
    if body.starts_with(BYTE_ORDER_MARK) {
        return Err(JsonError::Text { line: 1, column: 1, what: "a byte order mark is not allowed in JSON" });
    }
    let mut from = serde_json::Deserializer::from_slice(body);
    let Object(parsed) =
        serde_path_to_error::deserialize(&mut from).map_err(|error| fault(error.inner(), error.path()))?;
    from.end().map_err(|error| text(&error, "malformed JSON"))?;
    Ok(parsed)
}

fn text(error: &serde_json::Error, what: &'static str) -> JsonError {
    JsonError::Text { line: error.line(), column: error.column(), what }
}

fn fault(error: &serde_json::Error, path: &Path) -> JsonError {
    match error.classify() {
        serde_json::error::Category::Data => JsonError::Member(member(&error.to_string(), &place(path))),
        serde_json::error::Category::Eof => text(error, "unexpected end"),
        serde_json::error::Category::Syntax | serde_json::error::Category::Io => text(error, "malformed JSON"),
    }
}

/// Formats the path of a member, such as `client.redirect_uris[1]`. It is empty for the whole body.
fn place(path: &Path) -> String {
    if path.iter().len() == 0 {
        return String::new();
    }
    path.to_string().chars().take(MAX_PLACE).map(|c| if c.is_control() { '?' } else { c }).collect()
}

/// Describes the problem with a member. Takes only field names and the expected type from serde's message, since that
/// also quotes the submitted value.
fn member(words: &str, place: &str) -> String {
    let words = words.rsplit_once(" at line ").map_or(words, |(words, _)| words);
    let expected = words.rsplit_once(", expected ").map(|(_, expected)| expected);
    let named = |start| {
        let name = words.strip_prefix(start)?.strip_suffix('`')?;
        Some(if place.is_empty() { name.to_owned() } else { format!("{place}.{name}") })
    };
    if words.starts_with("unknown field") {
        let names = expected.filter(|names| names.len() <= MAX_NAMES);
        return names.map_or_else(
            || format!("unknown field `{place}`"),
            |names| format!("unknown field `{place}`, expected {names}"),
        );
    }
    if let Some(name) = named("missing field `") {
        return format!("missing field `{name}`");
    }
    if let Some(name) = named("duplicate field `") {
        return format!("repeated field `{name}`");
    }
    let place = if place.is_empty() { "the body".to_owned() } else { format!("`{place}`") };
    format!("{place}: {} is expected", expected.map_or("another value", in_words))
}

/// Translates serde's name of a type into JSON's terms.
fn in_words(expected: &str) -> &str {
    match expected {
        "u8" | "u16" | "u32" | "u64" | "i32" | "i64" => "a whole number",
        "f32" | "f64" => "a number",
        "a boolean" => "true or false",
        "a sequence" => "a list",
        "a map" => "an object",
        other if other.starts_with("struct ") => "an object",
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Default, serde::Deserialize)]
    #[serde(deny_unknown_fields, default)]
    struct Sample {
        a: String,
        n: u32,
        list: Vec<Object<Inner>>,
    }

    #[derive(Debug, serde::Deserialize)]
    #[serde(deny_unknown_fields)]
    #[expect(dead_code, reason = "only parsed")]
    struct Inner {
        kind: Kind,
    }

    #[derive(Debug, serde::Deserialize)]
    #[serde(rename_all = "lowercase")]
    enum Kind {
        Oidc,
        Saml,
    }

    fn told(body: &[u8]) -> String {
        parse::<Sample>(body).unwrap_err().to_string()
    }

    #[test]
    fn json_is_strict() {
        assert!(parse::<Sample>(br#"{"a":"x"}"#).is_ok());
        for (body, line, what) in [
            (&b""[..], 1, "unexpected end"),
            (b"{\n", 2, "unexpected end"),
            (b"{\"a\":\"x\"}\n x", 2, "malformed JSON"),
            (br#"{"n":1e999999}"#, 1, "malformed JSON"),
            (br#"{"a":"\ud800"}"#, 1, "malformed JSON"),
            (b"{\"a\":\"\xc0\xaf\"}", 1, "malformed JSON"),
            (b"{\"a\":\"\x00\"}", 1, "malformed JSON"),
            (b"\xef\xbb\xbf{}", 1, "a byte order mark is not allowed in JSON"),
        ] {
            let error = parse::<Sample>(body).unwrap_err();
            let JsonError::Text { line: found, what: told, .. } = error else { panic!("{error}") };
            assert_eq!((found, told), (line, what), "{}", String::from_utf8_lossy(body));
        }
        assert_eq!(told(b"[]"), "the body: an object is expected");
        let deep = format!("{{\"a\":{}1{}}}", "[".repeat(200), "]".repeat(200));
        assert_eq!(told(deep.as_bytes()), "`a`: a string is expected");
    }

    #[test]
    fn a_member_at_fault_is_named_and_its_value_is_not() {
        for (body, expected) in [
            (r#"{"b":"s3cret"}"#, "unknown field `b`, expected one of `a`, `n`, `list`"),
            (r#"{"list":[{"kind":"oidc"},{"kid":"s3cret"}]}"#, "unknown field `list[1].kid`, expected `kind`"),
            (r#"{"list":[{}]}"#, "missing field `list[0].kind`"),
            (r#"{"a":"x","a":"s3cret"}"#, "repeated field `a`"),
            (r#"{"n":"s3cret, expected s3cret"}"#, "`n`: a whole number is expected"),
            (r#"{"n":-1}"#, "`n`: a whole number is expected"),
            (r#"{"list":{"s3cret":1}}"#, "`list`: a list is expected"),
            (r#"{"list":[{"kind":"s3cret"}]}"#, "`list[0].kind`: `oidc` or `saml` is expected"),
            (r#"{"list":["s3cret"]}"#, "`list[0]`: an object is expected"),
        ] {
            assert_eq!(told(body.as_bytes()), expected, "{body}");
        }
        let long = told(format!(r#"{{"{}":1}}"#, "x\\n".repeat(500)).as_bytes());
        assert!(long.len() < 300 && !long.contains('\n'), "{long}");
    }
}
