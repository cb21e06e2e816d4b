//! Parses, formats and checks `xs:dateTime` values.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::fault::Fault;
use crate::xml::Element;

/// The tolerated difference between another server's clock and ours, in seconds.
pub(crate) const LEEWAY: u64 = 60;

/// Parses the time in an attribute, or returns `None` if the attribute is absent. A time without a zone is in UTC.
pub(crate) fn of(element: &Element, attribute: &'static str) -> Result<Option<u64>, Fault> {
    let Some(text) = element.attribute(attribute).map(str::trim) else { return Ok(None) };
    let parsed =
        OffsetDateTime::parse(text, &Rfc3339).or_else(|_| OffsetDateTime::parse(&format!("{text}Z"), &Rfc3339));
    let parsed = parsed.map_err(|_| Fault::Xml(format!("{attribute} is not a valid time")))?;
    Ok(Some(u64::try_from(parsed.unix_timestamp()).unwrap_or(1)))
}

/// Parses the time in a required attribute.
pub(crate) fn needed(element: &Element, attribute: &'static str) -> Result<u64, Fault> {
    of(element, attribute)?.ok_or(Fault::NotOne(attribute))
}

/// Checks `NotBefore` and `NotOnOrAfter`, if the element has them.
pub(crate) fn check_window(element: &Element, now: u64) -> Result<(), Fault> {
    check(of(element, "NotBefore")?.unwrap_or_default(), of(element, "NotOnOrAfter")?.unwrap_or(u64::MAX), now)
}

/// Checks that `now` is between two times from another server's clock, allowing for skew.
pub(crate) const fn check(begins: u64, ends: u64, now: u64) -> Result<(), Fault> {
    if begins > now + LEEWAY {
        Err(Fault::Early)
    } else if ends.saturating_add(LEEWAY) <= now {
        Err(Fault::Expired)
    } else {
        Ok(())
    }
}

pub(crate) fn moment(seconds: u64) -> OffsetDateTime {
    let moment = i64::try_from(seconds).ok().and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    moment.unwrap_or(OffsetDateTime::UNIX_EPOCH)
}

pub(crate) fn write(seconds: u64) -> String {
    moment(seconds).format(&Rfc3339).unwrap_or_default()
}
