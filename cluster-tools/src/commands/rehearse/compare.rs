//! Finds the differences between two responses. It ignores what differs between any two servers: creation and
//! modification times, versions, and the order of lists.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

/// The keys whose values always differ.
const VOLATILE: [&str; 10] =
    ["created", "creationTime", "lastModified", "lastUpdateTime", "version", "iat", "nbf", "exp", "jti", "last_used"];
/// Substrings of the keys whose values are never shown.
const SECRET: [&str; 3] = ["secret", "password", "access_token"];
/// The keys that identify an entry of a list.
const IDS: [&str; 6] = ["id", "client_id", "uuid", "kid", "value", "name"];
/// The maximum number of characters shown of a value.
const SHOWN: usize = 120;

/// Returns a short hash in place of a body that is not JSON and could contain anything. It is enough to tell two bodies
/// apart.
pub(super) fn opaque(text: &str) -> Value {
    let hash = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes());
    format!("text {}", data_encoding::HEXLOWER.encode(hash.as_ref().get(..4).unwrap_or_default())).into()
}

/// Returns whether a text looks like a token, which is a secret whatever its key is.
fn is_token(text: &str) -> bool {
    text.starts_with("eyJ") || text.starts_with("wr1.")
}

fn shown(at: &str, value: Option<&Value>) -> String {
    let name = at.rsplit('.').next().unwrap_or_default().to_lowercase();
    match value {
        None => "nothing".to_owned(),
        Some(Value::Object(_)) => "an object".to_owned(),
        Some(Value::Array(all)) => format!("a list of {}", all.len()),
        Some(Value::String(text)) if is_token(text) || SECRET.iter().any(|part| name.contains(part)) => {
            "a secret".to_owned()
        }
        Some(value) => value.to_string().chars().take(SHOWN).collect(),
    }
}

/// Indexes the entries of a list by their identifying value.
fn keyed(all: &[Value]) -> BTreeMap<String, &Value> {
    let mut keyed = BTreeMap::new();
    for (place, one) in all.iter().enumerate() {
        let id = if one.is_object() {
            IDS.iter().find_map(|name| one.get(name))
        } else {
            Some(one).filter(|one| !one.is_array())
        };
        let id = id.map(|id| id.as_str().map_or_else(|| id.to_string(), str::to_owned));
        keyed.insert(
            id.filter(|id| !is_token(id) && !keyed.contains_key(id)).unwrap_or_else(|| format!("#{place}")),
            one,
        );
    }
    keyed
}

fn walk(at: &str, both: [Option<&Value>; 2], found: &mut Vec<[String; 3]>) {
    let is_empty = |value: &&Value| value.is_null() || value.as_array().is_some_and(Vec::is_empty);
    match both.map(|value| value.filter(|value| !is_empty(value))) {
        [old, new] if old == new => {}
        [Some(Value::Object(old)), Some(Value::Object(new))] => {
            let names: BTreeSet<&String> =
                old.keys().chain(new.keys()).filter(|name| !VOLATILE.contains(&name.as_str())).collect();
            for name in names {
                walk(&format!("{at}.{name}"), [old.get(name), new.get(name)], found);
            }
        }
        [Some(Value::Array(old)), Some(Value::Array(new))] => {
            let (old, new) = (keyed(old), keyed(new));
            let ids: BTreeSet<&String> = old.keys().chain(new.keys()).collect();
            for id in ids {
                walk(&format!("{at}[{id}]"), [old.get(id).copied(), new.get(id).copied()], found);
            }
        }
        [Some(Value::String(old)), Some(Value::String(new))] if at.rsplit('.').next() == Some("scope") => {
            let [old, new] = [old, new].map(|scopes| scopes.split_whitespace().collect::<Value>());
            walk(at, [Some(&old), Some(&new)], found);
        }
        // The same time in another time zone, or with milliseconds.
        [Some(Value::String(old)), Some(Value::String(new))] if second(old).is_some() && second(old) == second(new) => {
        }
        [old, new] => found.push([at.trim_start_matches('.').to_owned(), shown(at, old), shown(at, new)]),
    }
}

fn second(text: &str) -> Option<i64> {
    text.parse().ok().map(jiff::Timestamp::as_second)
}

/// Returns all differences. If the status codes differ, that is the only one reported.
pub(super) fn differences(request: &str, old: &Value, new: &Value) -> Vec<Value> {
    let (mut found, statuses) = (Vec::new(), [old.get("status"), new.get("status")]);
    walk("status", statuses, &mut found);
    if found.is_empty() {
        walk("", [Some(old), Some(new)], &mut found);
    }
    found.into_iter().map(|[at, old, new]| json!({ "request": request, "at": at, "old": old, "new": new })).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_and_zones_are_no_difference_and_no_secret_is_shown() {
        let old = json!({ "scope": "a b", "all": [{ "id": 1, "at": "2027-01-01T01:00:00+01:00" }, { "id": 2 }], "client_secret": "x", "v": "eyJa" });
        let new = json!({ "scope": "b a", "all": [{ "id": 2 }, { "id": 1, "at": "2027-01-01T00:00:00.123Z" }], "client_secret": "y", "v": 1 });
        let found = differences("/r", &old, &new);
        let expected = [("client_secret", "a secret"), ("v", "1")]
            .map(|(at, new)| json!({ "request": "/r", "at": at, "old": "a secret", "new": new }));
        assert_eq!(found, expected);
    }
}
