//! Finds the differences between two responses. It ignores what differs between any two servers: creation and
//! modification times, versions, and the order of lists.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

/// The keys whose values always differ.
const VOLATILE_KEYS: [&str; 10] =
    ["created", "creationTime", "lastModified", "lastUpdateTime", "version", "iat", "nbf", "exp", "jti", "last_used"];
/// Substrings of the keys whose values are never shown.
const SECRET_KEY_PARTS: [&str; 3] = ["secret", "password", "access_token"];
/// The keys that identify an entry of a list.
const ID_KEYS: [&str; 6] = ["id", "client_id", "uuid", "kid", "value", "name"];
/// The maximum number of characters shown of a value.
const MAX_VALUE_CHARS: usize = 120;

/// Returns a short hash in place of a body that is not JSON and could contain anything. It is enough to tell two bodies
/// apart.
pub(super) fn fingerprint_body(text: &str) -> Value {
    let hash = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes());
    format!("text {}", data_encoding::HEXLOWER.encode(hash.as_ref().get(..4).unwrap_or_default())).into()
}

/// Returns whether a text looks like a token, which is a secret whatever its key is.
fn is_token(text: &str) -> bool {
    text.starts_with("eyJ") || text.starts_with("wr1.")
}

fn describe_value(path: &str, value: Option<&Value>) -> String {
    let name = path.rsplit('.').next().unwrap_or_default().to_lowercase();
    match value {
        None => "nothing".to_owned(),
        Some(Value::Object(_)) => "an object".to_owned(),
        Some(Value::Array(items)) => format!("a list of {}", items.len()),
        Some(Value::String(text)) if is_token(text) || SECRET_KEY_PARTS.iter().any(|part| name.contains(part)) => {
            "a secret".to_owned()
        }
        Some(value) => value.to_string().chars().take(MAX_VALUE_CHARS).collect(),
    }
}

/// Indexes the entries of a list by their identifying value.
fn index_by_id(items: &[Value]) -> BTreeMap<String, &Value> {
    let mut indexed = BTreeMap::new();
    for (index, element) in items.iter().enumerate() {
        let id = if element.is_object() {
            ID_KEYS.iter().find_map(|name| element.get(name))
        } else {
            Some(element).filter(|element| !element.is_array())
        };
        let id = id.map(|id| id.as_str().map_or_else(|| id.to_string(), str::to_owned));
        indexed.insert(
            id.filter(|id| !is_token(id) && !indexed.contains_key(id)).unwrap_or_else(|| format!("#{index}")),
            element,
        );
    }
    indexed
}

fn collect_differences(path: &str, value_pair: [Option<&Value>; 2], differences: &mut Vec<[String; 3]>) {
    let is_empty = |value: &&Value| value.is_null() || value.as_array().is_some_and(Vec::is_empty);
    match value_pair.map(|value| value.filter(|value| !is_empty(value))) {
        [old, new] if old == new => {}
        [Some(Value::Object(old)), Some(Value::Object(new))] => {
            let names: BTreeSet<&String> =
                old.keys().chain(new.keys()).filter(|name| !VOLATILE_KEYS.contains(&name.as_str())).collect();
            for name in names {
                collect_differences(&format!("{path}.{name}"), [old.get(name), new.get(name)], differences);
            }
        }
        [Some(Value::Array(old)), Some(Value::Array(new))] => {
            let old = index_by_id(old);
            let new = index_by_id(new);
            let ids: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
            for id in ids {
                collect_differences(
                    &format!("{path}[{id}]"),
                    [old.get(id).copied(), new.get(id).copied()],
                    differences,
                );
            }
        }
        [Some(Value::String(old)), Some(Value::String(new))] if path.rsplit('.').next() == Some("scope") => {
            let [old, new] = [old, new].map(|scopes| scopes.split_whitespace().collect::<Value>());
            collect_differences(path, [Some(&old), Some(&new)], differences);
        }
        // The same time in another time zone, or with milliseconds.
        [Some(Value::String(old)), Some(Value::String(new))]
            if parse_epoch_second(old).is_some() && parse_epoch_second(old) == parse_epoch_second(new) => {}
        [old, new] => differences.push([
            path.trim_start_matches('.').to_owned(),
            describe_value(path, old),
            describe_value(path, new),
        ]),
    }
}

fn parse_epoch_second(text: &str) -> Option<i64> {
    text.parse().ok().map(jiff::Timestamp::as_second)
}

/// Returns all differences. If the status codes differ, that is the only one reported.
pub(super) fn find_differences(request: &str, old: &Value, new: &Value) -> Vec<Value> {
    let mut differences = Vec::new();
    let statuses = [old.get("status"), new.get("status")];
    collect_differences("status", statuses, &mut differences);
    if differences.is_empty() {
        collect_differences("", [Some(old), Some(new)], &mut differences);
    }
    differences
        .into_iter()
        .map(|[path, old, new]| json!({ "request": request, "at": path, "old": old, "new": new }))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_and_time_zones_are_ignored_and_secrets_are_hidden() {
        let old = json!({ "scope": "a b", "all": [{ "id": 1, "at": "2027-01-01T01:00:00+01:00" }, { "id": 2 }], "client_secret": "x", "v": "eyJa" });
        let new = json!({ "scope": "b a", "all": [{ "id": 2 }, { "id": 1, "at": "2027-01-01T00:00:00.123Z" }], "client_secret": "y", "v": 1 });
        let differences = find_differences("/r", &old, &new);
        let expected = [("client_secret", "a secret"), ("v", "1")]
            .map(|(path, new)| json!({ "request": "/r", "at": path, "old": "a secret", "new": new }));
        assert_eq!(differences, expected);
    }
}
