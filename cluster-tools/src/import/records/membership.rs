//! Parses membership and manager records: a user, a group and, for a membership, its period.

use serde_json::{Map, Value};

use super::record_line::RecordKind;
use crate::timestamp::{EpochMillis, parse_timestamp};

/// The maximum number of characters of a field name that an error quotes.
const MAX_QUOTED_CHARS: usize = 64;
/// The two accepted names of each timestamp field. The second is the one that the node accepts.
const PERIOD_FIELDS: [(&str, &str); 2] = [("starts", "starts_ms"), ("ends", "ends_ms")];

/// The content of a membership or manager record.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct UserGroupRecord {
    pub(super) user: String,
    pub(super) group: String,
    /// The start and end of a membership, under the node's field names. Empty if the record has neither.
    pub(super) period: Map<String, Value>,
}

impl UserGroupRecord {
    /// Parses a record. Unknown fields are rejected, because they would otherwise be lost.
    pub(super) fn parse(kind: RecordKind, mut record: Map<String, Value>) -> Result<Self, String> {
        let mut take_name = |field: &str| match record.shift_remove(field) {
            Some(Value::String(text)) if !text.is_empty() => Ok(text),
            _ => Err("user and group are required, each as a name or id".to_owned()),
        };
        let user = take_name("user")?;
        let group = take_name("group")?;
        let period =
            if kind == RecordKind::Membership { take_timestamps(&mut record, &PERIOD_FIELDS)? } else { Map::new() };
        let Some(unknown) = record.keys().next() else { return Ok(Self { user, group, period }) };
        let unknown: String =
            unknown.chars().take(MAX_QUOTED_CHARS).map(|c| if c.is_control() { '?' } else { c }).collect();
        let fields = if kind == RecordKind::Membership { "user, group, starts and ends" } else { "user and group" };
        Err(format!("unknown field `{unknown}`: a {} has {fields}", kind.name()))
    }
}

/// Removes timestamps from a record, each under either of its two names. A value is an RFC 3339 string or, under the
/// name that ends in `_ms`, a number of milliseconds.
pub(super) fn take_timestamps(
    record: &mut Map<String, Value>,
    names: &[(&str, &str)],
) -> Result<Map<String, Value>, String> {
    let mut timestamps = Map::new();
    for (text_field, in_ms) in names {
        let plain_value = record.shift_remove(*text_field);
        let ms_value = record.shift_remove(*in_ms);
        let value = match (plain_value, ms_value) {
            (None, None) => continue,
            (Some(_), Some(_)) => return Err(format!("{text_field} and {in_ms} are the same field; give only one")),
            (None, Some(value @ Value::Number(_))) => value,
            (Some(Value::String(text)), None) | (None, Some(Value::String(text))) => {
                let EpochMillis(millis) = parse_timestamp(&text).map_err(|reason| format!("{text_field}: {reason}"))?;
                millis.into()
            }
            _ => {
                return Err(format!(
                    "{text_field}: expected a timestamp such as 2027-01-31T12:00:00Z, or milliseconds in {in_ms}"
                ));
            }
        };
        timestamps.insert((*in_ms).to_owned(), value);
    }
    Ok(timestamps)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn parse_period(kind: RecordKind, record: &Value) -> Result<Value, String> {
        UserGroupRecord::parse(kind, record.as_object().unwrap().clone()).map(|pair| Value::Object(pair.period))
    }

    #[test]
    fn membership_end_is_read_from_the_record() {
        let end_ms = 1_801_396_800_000_u64;
        for (extra, period) in [
            (json!({}), json!({})),
            (json!({"ends": "2027-01-31T12:00:00Z"}), json!({"ends_ms": end_ms})),
            (json!({"ends_ms": "2027-01-31T13:00:00+01:00"}), json!({"ends_ms": end_ms})),
            (json!({"ends_ms": end_ms, "starts_ms": 5}), json!({"starts_ms": 5, "ends_ms": end_ms})),
        ] {
            let mut record = json!({"user": "a", "group": "g"});
            record.as_object_mut().unwrap().extend(extra.as_object().unwrap().clone());
            assert_eq!(parse_period(RecordKind::Membership, &record), Ok(period), "{record}");
        }
    }

    #[test]
    fn unknown_field_is_rejected_by_name() {
        for (kind, extra, reason) in [
            (
                RecordKind::Membership,
                json!({"end_ms": 5}),
                "unknown field `end_ms`: a membership has user, group, starts and ends",
            ),
            (RecordKind::Manager, json!({"ends_ms": 5}), "unknown field `ends_ms`: a manager has user and group"),
            (RecordKind::Membership, json!({"ends": 5}), "ends: expected a timestamp such as"),
            (RecordKind::Membership, json!({"ends": "31.1.2027"}), "ends: expected a date such as"),
            (RecordKind::Membership, json!({"ends_ms": null}), "ends: expected a timestamp such as"),
            (
                RecordKind::Membership,
                json!({"ends": "2027-01-31T12:00:00Z", "ends_ms": 5}),
                "ends and ends_ms are the same",
            ),
            (RecordKind::Membership, json!({"user": 7}), "user and group are required"),
            (RecordKind::Manager, json!({"group": ""}), "user and group are required"),
        ] {
            let mut record = json!({"user": "a", "group": "g"});
            record.as_object_mut().unwrap().extend(extra.as_object().unwrap().clone());
            let message = parse_period(kind, &record).unwrap_err();
            assert!(message.starts_with(reason), "{record}: {message}");
        }
    }
}
