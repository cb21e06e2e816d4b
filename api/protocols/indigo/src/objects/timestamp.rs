//! Timestamps in the formats that INDIGO IAM and its clients use.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};
use time::format_description::BorrowedFormatItem;
use time::format_description::well_known::{Iso8601, Rfc3339};
use time::macros::format_description;
use time::{Date, OffsetDateTime, PrimitiveDateTime, Time};

const OUTPUT_FORMAT: &[BorrowedFormatItem<'_>] =
    format_description!("[year]-[month]-[day]T[hour]:[minute]:[second].[subsecond digits:3]Z");

/// Formats a cluster time given in ms.
#[must_use]
pub(crate) fn format_timestamp(ms: u64) -> String {
    let date_time = OffsetDateTime::from_unix_timestamp_nanos(i128::from(ms) * 1_000_000);
    // Only times after the year 9999 cannot be formatted. Cluster time is bounded, so they do not occur.
    date_time.unwrap_or(OffsetDateTime::UNIX_EPOCH).format(OUTPUT_FORMAT).unwrap_or_default()
}

/// A timestamp from a request, in ms. It is sent as ISO 8601 text (UTC if it has no zone) or as a number of ms. Null
/// and the empty string become `None`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TimestampInput(pub(crate) Option<u64>);

impl TimestampInput {
    /// Parses a timestamp, and returns `None` if it is invalid.
    #[must_use]
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        if text.is_empty() {
            return Some(Self(None));
        }
        // VOMS Admin and humans write a space where the standard has a T.
        let normalized = text.replacen(' ', "T", 1);
        let parse_date =
            || Some(PrimitiveDateTime::new(Date::parse(&normalized, &Iso8601::PARSING).ok()?, Time::MIDNIGHT));
        let zoned = OffsetDateTime::parse(&normalized, &Rfc3339)
            .or_else(|_| OffsetDateTime::parse(&normalized, &Iso8601::PARSING));
        let date_time = zoned.ok().or_else(|| {
            let local = PrimitiveDateTime::parse(&normalized, &Iso8601::PARSING).ok().or_else(parse_date)?;
            Some(local.assume_utc())
        })?;
        let ms = u64::try_from(date_time.unix_timestamp_nanos() / 1_000_000).ok()?;
        Some(Self(Some(ms)))
    }
}

struct TimestampVisitor;

impl Visitor<'_> for TimestampVisitor {
    type Value = TimestampInput;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a time such as 2027-01-31T12:00:00Z")
    }

    fn visit_unit<E: Error>(self) -> Result<TimestampInput, E> {
        Ok(TimestampInput(None))
    }

    fn visit_u64<E: Error>(self, ms: u64) -> Result<TimestampInput, E> {
        // Reject times after the year 9999.
        if ms > 253_402_300_799_999 {
            Err(E::invalid_value(Unexpected::Unsigned(ms), &self))
        } else {
            Ok(TimestampInput(Some(ms)))
        }
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<TimestampInput, E> {
        TimestampInput::parse(text).ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
    }
}

impl<'de> Deserialize<'de> for TimestampInput {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TimestampVisitor)
    }
}

impl JsonSchema for TimestampInput {
    fn schema_name() -> Cow<'static, str> {
        "Moment".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": ["string", "integer", "null"],
            "description": "An ISO 8601 time (UTC if it has no zone), or ms since 1970; null or an empty string means no time"
        })
    }
}
