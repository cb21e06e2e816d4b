//! LDAP search filters (RFC 4515). Every value that comes from a user or from the directory is escaped here.

use std::fmt::Write as _;

use time::OffsetDateTime;
use uuid::Uuid;
use woad_identity_sources::{Source, setting};

use super::entry::{BINARY, GUID};

fn escaped(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        if byte.is_ascii_alphanumeric() {
            text.push(char::from(*byte));
        } else {
            let _ = write!(text, "\\{byte:02x}");
        }
        text
    })
}

/// Builds a filter that matches an attribute against a string.
pub(super) fn equal(name: &str, value: &str) -> String {
    format!("({name}={})", escaped(value.as_bytes()))
}

/// Builds a filter that matches an attribute against a value read from an entry, which may be a textual encoding of
/// bytes.
pub(super) fn equal_to_read(name: &str, value: &str) -> String {
    let guid =
        Uuid::parse_str(value).ok().filter(|_| name.eq_ignore_ascii_case(GUID)).map(|guid| guid.to_bytes_le().to_vec());
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).ok()?, 16).ok();
    let bytes = guid.or_else(|| value.strip_prefix(BINARY)?.as_bytes().chunks(2).map(byte).collect());
    format!("({name}={})", escaped(bytes.as_deref().unwrap_or(value.as_bytes())))
}

/// Builds a filter that requires a configured filter and any one of the alternatives.
pub(super) fn and_any(filter: &str, any: impl IntoIterator<Item = String>) -> String {
    format!("(&{filter}(|{}))", any.into_iter().collect::<String>())
}

/// Builds a filter that requires a configured filter and a modification since the given time.
pub(crate) fn changed_since(source: &Source, filter: &str, ms: u64) -> String {
    let at = i64::try_from(ms / 1000).ok().and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    let at = at.unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let day = format!("{:04}{:02}{:02}", at.year(), u8::from(at.month()), at.day());
    let end = if source.is_on(setting::ACTIVE_DIRECTORY) { ".0Z" } else { "Z" };
    let name = source.text(setting::CHANGED_ATTRIBUTE);
    format!("(&{filter}({name}>={day}{:02}{:02}{:02}{end}))", at.hour(), at.minute(), at.second())
}

#[cfg(test)]
mod tests {
    use proptest::proptest;

    use super::*;

    #[test]
    fn bytes_are_asked_for_as_they_were_read() {
        let filter = equal_to_read("objectGUID", "04030201-0605-0807-090a-0b0c0d0e0f41");
        assert_eq!(filter, r"(objectGUID=\01\02\03\04\05\06\07\08\09\0a\0b\0c\0d\0e\0fA)");
        assert_eq!(equal_to_read("objectSid", "hex:00ff"), r"(objectSid=\00\ff)");
    }

    proptest! {
        #[test]
        fn no_text_changes_what_a_filter_asks(typed in r"[*()\\\x00|&=a ü]{1,12}|.+") {
            let filter = equal("uid", &typed);
            assert!(ldap3::parse_filter(&filter).is_ok());
            let value = filter.strip_prefix("(uid=").unwrap().strip_suffix(')').unwrap();
            assert!(!value.contains(['*', '(', ')']));
            assert_eq!(ldap3::ldap_unescape(value).unwrap(), typed);
        }
    }
}
