//! Strict JSON parsing, with error messages that are safe to return to callers.

use serde::de::DeserializeOwned;
use serde_path_to_error::Path;
use woad_admin_api::JsonObject;

/// Some editors begin a file with this. JSON must be sent without it (RFC 8259 §8.1), and the parser's own error would
/// not name it as the cause.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// Maximum length of a member's path in an error message, in characters.
const MAX_PATH_CHARS: usize = 128;
/// Maximum length of the list of known names in an error message, in bytes. A longer list is omitted, because it would
/// not help.
const MAX_NAME_LIST_BYTES: usize = 160;

/// An error from parsing JSON. It mentions member names but never values, which may be secrets.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JsonError {
    /// The text is not valid JSON.
    #[error("line {line}, column {column}: {message}")]
    Syntax {
        /// The line number, starting at 1.
        line: usize,
        /// The column number, starting at 1.
        column: usize,
        /// A description of the problem.
        message: &'static str,
    },
    /// A member is unexpected, missing, or of the wrong type.
    #[error("{0}")]
    InvalidMember(String),
}

/// Parses a strict JSON object: UTF-8, at most 128 levels deep, with nothing after it. Types that deny unknown fields
/// reject them, and every derived type rejects a repeated field.
///
/// # Errors
/// See [`JsonError`].
pub fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, JsonError> {
    if body.starts_with(BYTE_ORDER_MARK) {
        return Err(JsonError::Syntax { line: 1, column: 1, message: "a byte order mark is not allowed in JSON" });
    }
    let mut deserializer = serde_json::Deserializer::from_slice(body);
    let JsonObject(parsed) = serde_path_to_error::deserialize(&mut deserializer)
        .map_err(|error| convert_error(error.inner(), error.path()))?;
    deserializer.end().map_err(|error| syntax_error(&error, "malformed JSON"))?;
    Ok(parsed)
}

fn syntax_error(error: &serde_json::Error, message: &'static str) -> JsonError {
    JsonError::Syntax { line: error.line(), column: error.column(), message }
}

fn convert_error(error: &serde_json::Error, path: &Path) -> JsonError {
    match error.classify() {
        serde_json::error::Category::Data => {
            JsonError::InvalidMember(describe_member_error(&error.to_string(), &format_path(path)))
        }
        serde_json::error::Category::Eof => syntax_error(error, "unexpected end"),
        serde_json::error::Category::Syntax | serde_json::error::Category::Io => syntax_error(error, "malformed JSON"),
    }
}

/// Formats the path of a member, such as `client.redirect_uris[1]`. It is empty for the whole body.
fn format_path(path: &Path) -> String {
    if path.iter().len() == 0 {
        return String::new();
    }
    path.to_string().chars().take(MAX_PATH_CHARS).map(|c| if c.is_control() { '?' } else { c }).collect()
}

/// Describes the problem with a member. Takes only field names and the expected type from serde's message, since that
/// also quotes the submitted value.
fn describe_member_error(serde_message: &str, member_path: &str) -> String {
    let serde_message =
        serde_message.rsplit_once(" at line ").map_or(serde_message, |(serde_message, _)| serde_message);
    let expected = serde_message.rsplit_once(", expected ").map(|(_, expected)| expected);
    let field_after = |start| {
        let name = serde_message.strip_prefix(start)?.strip_suffix('`')?;
        Some(if member_path.is_empty() { name.to_owned() } else { format!("{member_path}.{name}") })
    };
    if serde_message.starts_with("unknown field") {
        let names = expected.filter(|names| names.len() <= MAX_NAME_LIST_BYTES);
        return names.map_or_else(
            || format!("unknown field `{member_path}`"),
            |names| format!("unknown field `{member_path}`, expected {names}"),
        );
    }
    if let Some(name) = field_after("missing field `") {
        return format!("missing field `{name}`");
    }
    if let Some(name) = field_after("duplicate field `") {
        return format!("repeated field `{name}`");
    }
    let member_path = if member_path.is_empty() { "the body".to_owned() } else { format!("`{member_path}`") };
    format!("{member_path}: {} is expected", expected.map_or("another value", to_json_type_name))
}

/// Translates serde's name of a type into JSON's terms.
fn to_json_type_name(expected: &str) -> &str {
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
        list: Vec<JsonObject<Inner>>,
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

    fn error_message(body: &[u8]) -> String {
        parse::<Sample>(body).unwrap_err().to_string()
    }

    #[test]
    fn json_is_strict() {
        assert!(parse::<Sample>(br#"{"a":"x"}"#).is_ok());
        for (body, line, message) in [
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
            let JsonError::Syntax { line: found, message: told, .. } = error else { panic!("{error}") };
            assert_eq!((found, told), (line, message), "{}", String::from_utf8_lossy(body));
        }
        assert_eq!(error_message(b"[]"), "the body: an object is expected");
        let deep = format!("{{\"a\":{}1{}}}", "[".repeat(200), "]".repeat(200));
        assert_eq!(error_message(deep.as_bytes()), "`a`: a string is expected");
    }

    #[test]
    fn error_names_the_member_but_not_its_value() {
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
            assert_eq!(error_message(body.as_bytes()), expected, "{body}");
        }
        let long = error_message(format!(r#"{{"{}":1}}"#, "x\\n".repeat(500)).as_bytes());
        assert!(long.len() < 300 && !long.contains('\n'), "{long}");
    }
}
