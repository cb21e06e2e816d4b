//! Strict JSON parsing: no duplicate keys (compared case-insensitively) and a bounded depth. On its own, `serde_json`
//! keeps the last of two duplicate keys.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use crate::limits::MAX_JSON_DEPTH;

/// The position at which parsing a JSON object failed. Never includes the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the JSON object is malformed, has a duplicate key or is nested too deeply at line {line}, column {column}")]
pub(crate) struct JsonError {
    /// The 1-based line, or 0 if the input is empty.
    pub(crate) line: usize,
    /// The 1-based column.
    pub(crate) column: usize,
}

/// Parses a JSON object, skipping a leading byte order mark (RFC 8259 §8.1).
///
/// # Errors
/// See [`JsonError`].
pub(crate) fn parse(bytes: &[u8]) -> Result<Map<String, Value>, JsonError> {
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let mut deserializer = serde_json::Deserializer::from_slice(bytes);
    let value =
        StrictVisitor { depth: 0 }.deserialize(&mut deserializer).and_then(|value| deserializer.end().map(|()| value));
    match value {
        Ok(Value::Object(object)) => Ok(object),
        Ok(_) => Err(JsonError { line: 1, column: 1 }),
        Err(error) => Err(JsonError { line: error.line(), column: error.column() }),
    }
}

#[derive(Clone, Copy)]
struct StrictVisitor {
    depth: usize,
}

impl StrictVisitor {
    fn descend<E: Error>(self) -> Result<Self, E> {
        if self.depth == MAX_JSON_DEPTH {
            Err(E::custom("nested too deeply"))
        } else {
            Ok(Self { depth: self.depth + 1 })
        }
    }
}

impl<'de> DeserializeSeed<'de> for StrictVisitor {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for StrictVisitor {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Value, A::Error> {
        let inner = self.descend()?;
        let mut out = Vec::new();
        while let Some(value) = seq.next_element_seed(inner)? {
            out.push(value);
        }
        Ok(out.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Value, A::Error> {
        let inner = self.descend()?;
        let mut names = std::collections::BTreeSet::new();
        let mut out = Map::new();
        while let Some(name) = map.next_key::<String>()? {
            if !names.insert(name.to_ascii_lowercase()) {
                return Err(A::Error::custom("duplicate key"));
            }
            out.insert(name, map.next_value_seed(inner)?);
        }
        Ok(out.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_well_formed_objects_are_accepted() {
        assert_eq!(parse(br#"{"a":[1,-2,0.5,true,null,"x"],"b":{"a":1}}"#).unwrap().len(), 2);
        assert_eq!(parse("\u{feff}{}".as_bytes()), Ok(Map::new()));
        let nested_json = |n: usize| format!("{{\"a\":{}1{}}}", "[".repeat(n), "]".repeat(n));
        assert!(parse(nested_json(MAX_JSON_DEPTH - 1).as_bytes()).is_ok());
        for bad in [
            "",
            "{",
            "[]",
            "1",
            "null",
            r#"{"a":1,"a":1}"#,
            r#"{"a":1,"A":1}"#,
            r#"{"b":{"a":1,"a":2}}"#,
            r#"{"a":1} x"#,
            r#"{"a":1e999}"#,
            r#"{"a":"\ud800"}"#,
            "\u{feff}\u{feff}{}",
            &nested_json(MAX_JSON_DEPTH),
            &nested_json(100_000),
        ] {
            assert!(parse(bad.as_bytes()).is_err(), "{bad:.40}");
        }
        assert!(parse(b"{\"a\":\"\xff\"}").is_err());
    }
}
