//! Parses, formats and checks `xs:dateTime` values.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::error::SamlError;
use crate::xml::Element;

/// The tolerated difference between another server's clock and ours, in seconds. The `SAML2Int` profile
/// (SDP-G01) requires three to five minutes, and INDIGO IAM allows five.
pub(crate) const CLOCK_SKEW_SECS: u64 = 300;

/// Parses the time in an attribute, or returns `None` if the attribute is absent. A time without a zone is in UTC.
pub(crate) fn parse_optional(element: &Element, attribute: &'static str) -> Result<Option<u64>, SamlError> {
    let Some(text) = element.attribute(attribute).map(str::trim) else { return Ok(None) };
    let parsed =
        OffsetDateTime::parse(text, &Rfc3339).or_else(|_| OffsetDateTime::parse(&format!("{text}Z"), &Rfc3339));
    let parsed = parsed.map_err(|_| SamlError::InvalidXml(format!("{attribute} is not a valid time")))?;
    Ok(Some(u64::try_from(parsed.unix_timestamp()).unwrap_or(1)))
}

/// Parses the time in a required attribute.
pub(crate) fn parse_required(element: &Element, attribute: &'static str) -> Result<u64, SamlError> {
    parse_optional(element, attribute)?.ok_or(SamlError::NotExactlyOne(attribute))
}

/// Checks `NotBefore` and `NotOnOrAfter`, if the element has them.
pub(crate) fn check_window(element: &Element, now_secs: u64) -> Result<(), SamlError> {
    check_validity(
        parse_optional(element, "NotBefore")?.unwrap_or_default(),
        parse_optional(element, "NotOnOrAfter")?.unwrap_or(u64::MAX),
        now_secs,
    )
}

/// Checks that `now_secs` is between two times from another server's clock, allowing for skew.
pub(crate) const fn check_validity(not_before: u64, not_on_or_after: u64, now_secs: u64) -> Result<(), SamlError> {
    if not_before > now_secs + CLOCK_SKEW_SECS {
        Err(SamlError::NotYetValid)
    } else if not_on_or_after.saturating_add(CLOCK_SKEW_SECS) <= now_secs {
        Err(SamlError::Expired)
    } else {
        Ok(())
    }
}

pub(crate) fn to_datetime(seconds: u64) -> OffsetDateTime {
    let datetime = i64::try_from(seconds).ok().and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    datetime.unwrap_or(OffsetDateTime::UNIX_EPOCH)
}

pub(crate) fn format_datetime(seconds: u64) -> String {
    to_datetime(seconds).format(&Rfc3339).unwrap_or_default()
}
