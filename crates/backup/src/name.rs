//! Names of backups, parts and segments. They sort by time, and a segment's name shows which entries it covers, so a
//! listing is enough to find it.

use time::format_description::BorrowedFormatItem;
use time::macros::format_description;
use time::{OffsetDateTime, PrimitiveDateTime};

/// The timestamp format. It has no colons, which some file systems reject.
const TIMESTAMP_FORMAT: &[BorrowedFormatItem<'_>] =
    format_description!("[year]-[month]-[day]T[hour]-[minute]-[second]Z");
/// Maximum length of a cluster ID or a section name.
const MAX_COMPONENT_LEN: usize = 64;

/// The components of a backup's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BackupName {
    /// The cluster time, truncated to whole seconds.
    pub(crate) time_ms: u64,
    pub(crate) index: u64,
}

/// The components of a segment's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SegmentName {
    /// The cluster time of the last entry, truncated to whole seconds.
    pub(crate) last_entry_at_ms: u64,
    pub(crate) first_index: u64,
    pub(crate) last_index: u64,
}

impl BackupName {
    /// Formats a name such as `2026-12-18T10-00-04Z-0000000000012345-kdwqmzab`. Returns `None` if the time is out of
    /// range.
    pub(crate) fn format(self, random: [u8; 8]) -> Option<String> {
        Some(format!("{}-{:016}-{}", format_timestamp(self.time_ms)?, self.index, format_suffix(random)))
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (time_ms, rest) = parse_timestamp(text)?;
        let (index, suffix) = rest.split_once('-')?;
        is_valid_suffix(suffix).then_some(Self { time_ms, index: parse_index(index)? })
    }
}

impl SegmentName {
    /// Formats a name such as `2026-12-18T10-00-04Z-0000000000012346-0000000000012400-kdwqmzab`.
    pub(crate) fn format(self, random: [u8; 8]) -> Option<String> {
        let Self { last_entry_at_ms: last_ms, first_index, last_index } = self;
        Some(format!("{}-{first_index:016}-{last_index:016}-{}", format_timestamp(last_ms)?, format_suffix(random)))
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (last_ms, rest) = parse_timestamp(text)?;
        let (first, rest) = rest.split_once('-')?;
        let (last, suffix) = rest.split_once('-')?;
        let name = Self { last_entry_at_ms: last_ms, first_index: parse_index(first)?, last_index: parse_index(last)? };
        Some(name).filter(|name| name.first_index <= name.last_index && is_valid_suffix(suffix))
    }
}

/// Returns whether the text is valid as a cluster's directory name or a section name: lower-case letters, digits and
/// hyphens.
pub(crate) fn is_valid_component(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    !text.is_empty() && text.len() <= MAX_COMPONENT_LEN && !text.starts_with('-') && text.bytes().all(is_allowed)
}

fn format_timestamp(ms: u64) -> Option<String> {
    let time = OffsetDateTime::from_unix_timestamp(i64::try_from(ms / 1000).ok()?).ok()?;
    time.format(TIMESTAMP_FORMAT).ok()
}

/// Parses the leading timestamp, and returns it with the text after the following hyphen.
fn parse_timestamp(text: &str) -> Option<(u64, &str)> {
    let end = text.find('Z')? + 1;
    let (timestamp, rest) = text.split_at(end);
    let seconds = PrimitiveDateTime::parse(timestamp, TIMESTAMP_FORMAT).ok()?.assume_utc().unix_timestamp();
    Some((u64::try_from(seconds).ok()?.checked_mul(1000)?, rest.strip_prefix('-')?))
}

fn parse_index(text: &str) -> Option<u64> {
    // `parse` on its own would accept a sign.
    text.bytes().all(|byte| byte.is_ascii_digit()).then(|| text.parse().ok())?
}

fn format_suffix(random: [u8; 8]) -> String {
    random.iter().map(|byte| char::from(b'a' + byte % 26)).collect()
}

fn is_valid_suffix(text: &str) -> bool {
    text.len() == 8 && text.bytes().all(|byte| byte.is_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_encode_their_range_and_sort_by_time() {
        let backup = BackupName { time_ms: 1_797_588_004_000, index: 12345 };
        let text = backup.format([0, 1, 2, 3, 25, 26, 27, 255]).unwrap();
        assert_eq!(text, "2026-12-18T10-00-04Z-0000000000012345-abcdzabv");
        assert_eq!(BackupName::parse(&text), Some(backup));
        assert!(BackupName { time_ms: 1_797_588_005_000, index: 1 }.format([0; 8]).unwrap() > text);

        let segment = SegmentName { last_entry_at_ms: 1_797_588_004_000, first_index: 7, last_index: 1 << 60 };
        assert_eq!(SegmentName::parse(&segment.format([9; 8]).unwrap()), Some(segment));
        assert_eq!(BackupName::parse(&segment.format([9; 8]).unwrap()), None);
        assert_eq!(BackupName { time_ms: u64::MAX, index: 1 }.format([0; 8]), None);
    }

    #[test]
    fn malformed_names_are_rejected() {
        for text in [
            "",
            "Z",
            "Z-",
            "2026-12-18T10-00-04Z",
            "2026-12-18T10-00-04Z-1",
            "2026-13-18T10-00-04Z-1-abcdefgh",
            "2026-12-18T10-00-04Z-+1-abcdefgh",
            "2026-12-18T10-00-04Z-1-abcdefg",
            "2026-12-18T10-00-04Z-1-abcdefgh.part",
            "1969-12-18T10-00-04Z-1-abcdefgh",
            "é2026-12-18T10-00-04Z-1-abcdefgh",
        ] {
            assert_eq!(BackupName::parse(text), None, "{text}");
        }
        assert_eq!(SegmentName::parse("2026-12-18T10-00-04Z-9-8-abcdefgh"), None);
        assert!(
            is_valid_component("0b1c-state")
                && !is_valid_component("")
                && !is_valid_component("-a")
                && !is_valid_component("..")
                && !is_valid_component("a/b")
        );
    }
}
