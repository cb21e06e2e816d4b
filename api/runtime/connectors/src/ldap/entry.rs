//! LDAP entries and distinguished names.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use ldap3::asn1::StructureTag;
use uuid::Uuid;
use woad_identity_sources::Claims;

use crate::error::ConnectorError;

/// The prefix of a hex-encoded value that is not text.
pub(super) const BINARY_PREFIX: &str = "hex:";
/// Active Directory's immutable ID, which is formatted as Active Directory's own tools show it.
pub(super) const GUID: &str = "objectguid";
/// Active Directory's security identifier, whose last four bytes are the relative ID within the domain.
pub(super) const SID: &str = "objectsid";
/// The bit of `userAccountControl` that disables an account.
const ACCOUNT_DISABLED_FLAG: i64 = 0x2;
/// The milliseconds from the Windows epoch (1601) to the Unix epoch (1970).
const WINDOWS_EPOCH_MS: u64 = 11_644_473_600_000;

pub(super) fn malformed_response() -> ConnectorError {
    ConnectorError::BadResponse("the directory's response is malformed".to_owned())
}

/// An entry returned by an LDAP search.
#[derive(Clone, Debug, Default)]
pub(crate) struct LdapEntry {
    pub(crate) dn: String,
    /// The attribute values, keyed by lower-case name.
    attributes: BTreeMap<String, Vec<String>>,
    /// The attributes that were returned only in part, each with the index of its next value.
    pub(super) pending_ranges: Vec<(String, u64)>,
}

fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}

fn decode_value(name: &str, value: Vec<u8>) -> String {
    match <[u8; 16]>::try_from(value.as_slice()) {
        Ok(guid) if name == GUID => Uuid::from_bytes_le(guid).to_string(),
        _ if name == SID => format!("{BINARY_PREFIX}{}", to_hex(&value)),
        _ => String::from_utf8(value).unwrap_or_else(|error| format!("{BINARY_PREFIX}{}", to_hex(error.as_bytes()))),
    }
}

impl LdapEntry {
    /// Parses a `SearchResultEntry` (RFC 4511 §4.5.2).
    pub(super) fn parse(tag: StructureTag) -> Option<Self> {
        let mut parts = tag.match_id(4)?.expect_constructed()?.into_iter();
        let mut entry = Self { dn: String::from_utf8(parts.next()?.expect_primitive()?).ok()?, ..Self::default() };
        for attribute in parts.next()?.expect_constructed()? {
            let mut parts = attribute.expect_constructed()?.into_iter();
            let description = String::from_utf8(parts.next()?.expect_primitive()?).ok()?.to_ascii_lowercase();
            let name = match description.split_once(";range=") {
                None => &description,
                Some((name, range)) if range.ends_with("-*") => name,
                Some((name, range)) => {
                    entry
                        .pending_ranges
                        .push((name.to_owned(), range.split_once('-')?.1.parse::<u64>().ok()?.checked_add(1)?));
                    name
                }
            };
            let values = entry.attributes.entry(name.to_owned()).or_default();
            for value in parts.next()?.expect_constructed()? {
                values.push(decode_value(name, value.expect_primitive()?));
            }
        }
        Some(entry)
    }

    /// Appends a further range of attribute values.
    pub(super) fn extend(&mut self, part: Self) {
        self.pending_ranges.extend(part.pending_ranges);
        for (name, values) in part.attributes {
            self.attributes.entry(name).or_default().extend(values);
        }
    }

    pub(super) fn has_attribute(&self, name: &str) -> bool {
        self.attributes.contains_key(&name.to_ascii_lowercase())
    }

    pub(super) fn values(&self, name: &str) -> &[String] {
        self.attributes.get(&name.to_ascii_lowercase()).map_or(&[], Vec::as_slice)
    }

    pub(super) fn first(&self, name: &str) -> Option<&str> {
        self.values(name).first().map(String::as_str)
    }

    /// Returns whether the Active Directory account is disabled or has expired.
    pub(super) fn is_disabled(&self, now_ms: u64) -> bool {
        let flags = self.first("userAccountControl").and_then(|flags| flags.parse::<i64>().ok());
        // In units of 100 ns; zero means that the account never expires.
        let expires = self
            .first("accountExpires")
            .and_then(|expires| expires.parse::<u64>().ok())
            .filter(|expires| *expires != 0);
        flags.is_some_and(|flags| flags & ACCOUNT_DISABLED_FLAG != 0)
            || expires.is_some_and(|expires| expires / 10_000 <= now_ms + WINDOWS_EPOCH_MS)
    }

    /// Returns the security identifier of the entry's primary group, whose members Active Directory does not list.
    pub(super) fn primary_group(&self) -> Option<String> {
        let sid = self.first(SID)?;
        let rid = self.first("primaryGroupID")?.parse::<u32>().ok()?;
        Some(format!("{}{}", sid.get(..sid.len().checked_sub(8)?)?, to_hex(&rid.to_le_bytes())))
    }

    pub(super) fn into_claims(self) -> Claims {
        Claims::from_attributes(self.attributes.into_iter().chain([("dn".to_owned(), vec![self.dn])]))
    }
}

/// Splits a distinguished name (RFC 4514) into `type=value` components, without escapes or insignificant spaces.
pub(super) fn split_dn(dn: &str) -> Vec<String> {
    let mut parts = Vec::new();
    let mut part = Vec::new();
    let mut rest = dn.as_bytes();
    let hex_digit = |byte: &u8| char::from(*byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok());
    loop {
        rest = match rest {
            [b'\\', high, low, rest @ ..] if hex_digit(high).and(hex_digit(low)).is_some() => {
                part.extend(hex_digit(high).zip(hex_digit(low)).map(|(high, low)| high * 16 + low));
                rest
            }
            [b',', rest @ ..] => {
                parts.push(std::mem::take(&mut part));
                rest
            }
            [b'\\', byte, rest @ ..] | [byte, rest @ ..] => {
                part.push(*byte);
                rest
            }
            [] => break,
        };
    }
    let normalise = |part: Vec<u8>| {
        let part = String::from_utf8_lossy(&part);
        let (kind, value) = part.split_once('=').unwrap_or(("", &part));
        format!("{}={}", kind.trim(), value.trim())
    };
    parts.into_iter().chain([part]).map(normalise).collect()
}

#[cfg(test)]
mod tests {
    use proptest::proptest;

    use super::*;

    fn entry(attributes: &[(&str, &str)]) -> LdapEntry {
        let attributes = attributes.iter().map(|(name, value)| (name.to_ascii_lowercase(), vec![(*value).to_owned()]));
        LdapEntry { attributes: attributes.collect(), ..LdapEntry::default() }
    }

    #[test]
    fn disabled_flag_or_past_expiry_disables_the_account() {
        let now_ms = 1_800_000_000_000;
        for (name, value, disabled) in [
            ("userAccountControl", "512", false),
            ("userAccountControl", "514", true),
            ("userAccountControl", "546", true),
            ("userAccountControl", "66048", false),
            ("accountExpires", "0", false),
            ("accountExpires", "9223372036854775807", false),
            ("accountExpires", "134444736000000000", true),
            ("accountExpires", "134444736000010000", false),
        ] {
            assert_eq!(entry(&[(name, value)]).is_disabled(now_ms), disabled, "{name}: {value}");
        }
    }

    #[test]
    fn the_primary_group_is_in_the_same_domain() {
        let user = entry(&[(SID, "hex:010500000000000515000000aa4f040000"), ("primaryGroupID", "513")]);
        assert_eq!(user.primary_group().unwrap(), "hex:010500000000000515000000aa01020000");
    }

    #[test]
    fn dn_components_do_not_depend_on_escaping() {
        let parts = ["cn=Müller, Jö (x)", "dc=org"];
        assert_eq!(split_dn(r"cn=Müller\, Jö (x),dc=org"), parts);
        assert_eq!(split_dn(r"cn = M\C3\BCller\2C J\c3\b6 (x), dc=org"), parts);
        assert_ne!(split_dn(r"cn=a\,dc=org"), split_dn("cn=a,dc=org"));
    }

    proptest! {
        #[test]
        fn any_string_splits_into_components(dn in r"[\\,=a1 é]{0,12}") {
            assert!(!split_dn(&dn).is_empty());
        }
    }
}
