//! Parses membership and manager records: a user, a group and, for a membership, its period.

use serde_json::{Map, Value};

use super::line::Kind;
use crate::moment::{Moment, moment};

/// The maximum number of characters of a field name that an error quotes.
const SHOWN: usize = 64;
/// The two accepted names of each timestamp field. The second is the one that the node accepts.
const SPAN: [(&str, &str); 2] = [("starts", "starts_ms"), ("ends", "ends_ms")];

/// The content of a membership or manager record.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Pair {
    pub(super) user: String,
    pub(super) group: String,
    /// The start and end of a membership, under the node's field names. Empty if the record has neither.
    pub(super) span: Map<String, Value>,
}

impl Pair {
    /// Parses a record. Unknown fields are rejected, because they would otherwise be lost.
    pub(super) fn read(kind: Kind, mut record: Map<String, Value>) -> Result<Self, String> {
        let mut name = |field: &str| match record.shift_remove(field) {
            Some(Value::String(text)) if !text.is_empty() => Ok(text),
            _ => Err("user and group are required, each as a name or id".to_owned()),
        };
        let (user, group) = (name("user")?, name("group")?);
        let span = if kind == Kind::Membership { moments(&mut record, &SPAN)? } else { Map::new() };
        let Some(unknown) = record.keys().next() else { return Ok(Self { user, group, span }) };
        let unknown: String = unknown.chars().take(SHOWN).map(|c| if c.is_control() { '?' } else { c }).collect();
        let fields = if kind == Kind::Membership { "user, group, starts and ends" } else { "user and group" };
        Err(format!("unknown field `{unknown}`: a {} has {fields}", kind.name()))
    }
}

/// Removes timestamps from a record, each under either of its two names. A value is an RFC 3339 string or, under the
/// name that ends in `_ms`, a number of milliseconds.
pub(super) fn moments(record: &mut Map<String, Value>, names: &[(&str, &str)]) -> Result<Map<String, Value>, String> {
    let mut found = Map::new();
    for (plain, in_ms) in names {
        let (one, other) = (record.shift_remove(*plain), record.shift_remove(*in_ms));
        let value = match (one, other) {
            (None, None) => continue,
            (Some(_), Some(_)) => return Err(format!("{plain} and {in_ms} are the same field; give only one")),
            (None, Some(value @ Value::Number(_))) => value,
            (Some(Value::String(text)), None) | (None, Some(Value::String(text))) => {
                let Moment(millis) = moment(&text).map_err(|why| format!("{plain}: {why}"))?;
                millis.into()
            }
            _ => {
                return Err(format!(
                    "{plain}: expected a timestamp such as 2027-01-31T12:00:00Z, or milliseconds in {in_ms}"
                ));
            }
        };
        found.insert((*in_ms).to_owned(), value);
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(kind: Kind, record: &Value) -> Result<Value, String> {
        Pair::read(kind, record.as_object().unwrap().clone()).map(|pair| Value::Object(pair.span))
    }

    #[test]
    fn a_membership_ends_when_its_record_says() {
        let at = 1_801_396_800_000_u64;
        for (more, span) in [
            (json!({}), json!({})),
            (json!({"ends": "2027-01-31T12:00:00Z"}), json!({"ends_ms": at})),
            (json!({"ends_ms": "2027-01-31T13:00:00+01:00"}), json!({"ends_ms": at})),
            (json!({"ends_ms": at, "starts_ms": 5}), json!({"starts_ms": 5, "ends_ms": at})),
        ] {
            let mut record = json!({"user": "a", "group": "g"});
            record.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            assert_eq!(read(Kind::Membership, &record), Ok(span), "{record}");
        }
    }

    #[test]
    fn what_a_record_says_beyond_that_is_refused_by_name() {
        for (kind, more, why) in [
            (
                Kind::Membership,
                json!({"end_ms": 5}),
                "unknown field `end_ms`: a membership has user, group, starts and ends",
            ),
            (Kind::Manager, json!({"ends_ms": 5}), "unknown field `ends_ms`: a manager has user and group"),
            (Kind::Membership, json!({"ends": 5}), "ends: a moment such as"),
            (Kind::Membership, json!({"ends": "31.1.2027"}), "ends: a day such as"),
            (Kind::Membership, json!({"ends_ms": null}), "ends: a moment such as"),
            (Kind::Membership, json!({"ends": "2027-01-31T12:00:00Z", "ends_ms": 5}), "ends and ends_ms are the same"),
            (Kind::Membership, json!({"user": 7}), "user and group are needed"),
            (Kind::Manager, json!({"group": ""}), "user and group are needed"),
        ] {
            let mut record = json!({"user": "a", "group": "g"});
            record.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            let told = read(kind, &record).unwrap_err();
            assert!(told.starts_with(why), "{record}: {told}");
        }
    }
}
