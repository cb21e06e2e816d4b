//! Times, as `xs:dateTime`.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::fault::Fault;
use crate::xml::Element;

/// By how many seconds another server's clock may differ from ours.
pub(crate) const LEEWAY: u64 = 60;

/// The time in an attribute; `None`: there is no such attribute. One without a zone is in UTC.
pub(crate) fn of(element: &Element, attribute: &'static str) -> Result<Option<u64>, Fault> {
    let Some(text) = element.attribute(attribute).map(str::trim) else { return Ok(None) };
    let parsed =
        OffsetDateTime::parse(text, &Rfc3339).or_else(|_| OffsetDateTime::parse(&format!("{text}Z"), &Rfc3339));
    let parsed = parsed.map_err(|_| Fault::Xml(format!("{attribute} is no time")))?;
    Ok(Some(u64::try_from(parsed.unix_timestamp()).unwrap_or(1)))
}

/// The time in an attribute that has to be there.
pub(crate) fn needed(element: &Element, attribute: &'static str) -> Result<u64, Fault> {
    of(element, attribute)?.ok_or(Fault::NotOne(attribute))
}

/// Checks `NotBefore` and `NotOnOrAfter`, where an element has them.
pub(crate) fn check_window(element: &Element, now: u64) -> Result<(), Fault> {
    check(of(element, "NotBefore")?.unwrap_or_default(), of(element, "NotOnOrAfter")?.unwrap_or(u64::MAX), now)
}

/// Checks that `now` lies between two times of another server's clock.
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
