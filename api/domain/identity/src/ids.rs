//! Identifier types, which are validated once at the boundary.

use std::fmt;

use raft_store_core::{AbortError, Key, KeyReader, KeyWriter, Timestamp, key_newtype};

/// Maximum length of a client ID: the size of INDIGO IAM's column. The ID is included in every token.
pub const MAX_CLIENT_ID: usize = 256;
/// Maximum length of a realm ID, which is the prefix of every key.
pub const MAX_REALM_ID: usize = 63;
/// Maximum length of an identity source's ID, which appears in URLs and as a suffix of user names.
pub const MAX_SOURCE_ID: usize = 32;
/// Maximum length of a key ID, which is included in every token's header.
pub const MAX_KID: usize = 64;
/// Maximum length of a VO name. It is the prefix of every FQAN, which has at most 255 characters.
pub const MAX_VO_NAME: usize = 100;

/// The text is not a valid identifier of the given kind. The message does not echo the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a valid {0}")]
pub struct InvalidIdError(&'static str);

macro_rules! id {
    ($(#[$doc:meta])* $name:ident, $what:literal, $valid:expr) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(String);

        impl $name {
            /// Validates and wraps an identifier.
            ///
            /// # Errors
            /// When the text is not a valid identifier of this kind.
            pub fn parse(text: &str) -> Result<Self, InvalidIdError> {
                let valid: fn(&str) -> bool = $valid;
                if valid(text) { Ok(Self(text.to_owned())) } else { Err(InvalidIdError($what)) }
            }

            /// The identifier's text.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl std::str::FromStr for $name {
            type Err = InvalidIdError;
            fn from_str(text: &str) -> Result<Self, InvalidIdError> {
                Self::parse(text)
            }
        }
    };
}

id!(
    /// A realm ID: lower-case letters, digits and inner hyphens, at most [`MAX_REALM_ID`] characters.
    RealmId,
    "realm id",
    |text| {
        (1..=MAX_REALM_ID).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
            && !text.starts_with('-')
            && !text.ends_with('-')
    }
);
id!(
    /// A client ID: visible ASCII (RFC 6749 appendix A.1 without the space, since audiences are split at spaces), at
    /// most [`MAX_CLIENT_ID`] characters. `.` and `..` are excluded, because a URL would treat them as relative path
    /// segments.
    ClientId,
    "client id",
    |text| {
        (1..=MAX_CLIENT_ID).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_graphic())
            && !matches!(text, "." | "..")
    }
);
id!(
    /// A signing key ID: letters, digits, `-`, `_` and `.`, at most [`MAX_KID`] characters.
    Kid,
    "key id",
    |text| {
        (1..=MAX_KID).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.'))
    }
);
id!(
    /// The VOMS name of a virtual organisation: dot-separated labels of letters, digits, underscores and hyphens, none
    /// starting with a hyphen, at most [`MAX_VO_NAME`] characters. FQANs keep its letter case.
    VoName,
    "name of a virtual organisation",
    |text| {
        let rest = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        let label = |label: &str| label.starts_with(|first| first != '-') && label.bytes().all(rest);
        text.len() <= MAX_VO_NAME && text.split('.').all(label)
    }
);

id!(
    /// An identity source ID: lower-case letters, digits and inner hyphens, at most [`MAX_SOURCE_ID`] characters.
    /// `local` is reserved for users without a source, and `new` for a page.
    SourceId,
    "identity source id",
    |text| text.len() <= MAX_SOURCE_ID && RealmId::parse(text).is_ok() && !matches!(text, "local" | "new")
);

impl Kid {
    /// Creates the ID of a new key from its algorithm and fresh random bytes.
    #[must_use]
    pub fn from_random(alg: &str, random: [u8; 8]) -> Self {
        Self(format!("{}-{:016x}", alg.to_ascii_lowercase(), u64::from_be_bytes(random)))
    }
}

impl ClientId {
    /// Creates a version 4 UUID from fresh random bytes.
    #[must_use]
    pub fn from_random(random: [u8; 16]) -> Self {
        Self(UserId::from_random(random).to_string())
    }

    /// Derives a UUID from a seed. The same seed gives the same ID, but no seed can be found for a given ID.
    #[must_use]
    pub fn from_seed(seed: &str) -> Self {
        let hash = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, seed.as_bytes());
        Self::from_random(hash.as_ref().first_chunk().copied().unwrap_or_default())
    }
}

macro_rules! uuid_id {
    ($(#[$doc:meta])* $name:ident, $what:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub [u8; 16]);

        impl $name {
            /// Creates a version 4 UUID from fresh random bytes.
            #[must_use]
            pub fn from_random(random: [u8; 16]) -> Self {
                Self(uuid::Builder::from_random_bytes(random).into_uuid().into_bytes())
            }

            /// Parses the hyphenated form that [`fmt::Display`] writes, ignoring case.
            ///
            /// # Errors
            /// When the text is not in that form.
            pub fn parse(text: &str) -> Result<Self, InvalidIdError> {
                if text.len() != 36 {
                    return Err(InvalidIdError($what));
                }
                uuid::Uuid::try_parse(text).map(|id| Self(id.into_bytes())).map_err(|_| InvalidIdError($what))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                uuid::Uuid::from_bytes(self.0).hyphenated().fmt(f)
            }
        }

        impl std::str::FromStr for $name {
            type Err = InvalidIdError;
            fn from_str(text: &str) -> Result<Self, InvalidIdError> {
                Self::parse(text)
            }
        }
    };
}

uuid_id!(
    /// The ID of a user or service account, which is the `sub` of its tokens.
    UserId,
    "user id"
);
uuid_id!(
    /// The ID of a group.
    GroupId,
    "group id"
);
uuid_id!(
    /// The ID of an invitation or an invitation link.
    InvitationId,
    "invitation id"
);
uuid_id!(
    /// The ID of a registration request or a group membership request.
    RequestId,
    "request id"
);
uuid_id!(
    /// The ID of an outbox message. The recipient can use it to detect repeated deliveries.
    MessageId,
    "message id"
);

impl MessageId {
    /// Creates the ID of a message that is queued at this time: a version 7 UUID, so that IDs are ordered by age.
    #[must_use]
    pub fn from_timestamp(now: Timestamp, random: [u8; 10]) -> Self {
        Self(uuid::Builder::from_unix_timestamp_millis(now.0, &random).into_uuid().into_bytes())
    }
}

impl Key for RealmId {
    const IS_PARTITIONED: bool = true;

    fn write(&self, to: &mut KeyWriter) {
        self.0.write(to);
    }

    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        String::read(from).map(Self)
    }
}

key_newtype!(SourceId, ClientId, Kid, VoName, UserId, GroupId, MessageId, InvitationId, RequestId);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn realm_ids_are_lower_case_labels() {
        for good in ["a", "wlcg", "vo-2", "0"] {
            assert!(RealmId::parse(good).is_ok(), "{good}");
        }
        let long = "a".repeat(64);
        for bad in ["", "A", "-a", "a-", "a.b", "a b", "ä", "a\0", long.as_str()] {
            assert!(RealmId::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn client_ids_are_visible_ascii() {
        let longest = "x".repeat(MAX_CLIENT_ID);
        for good in ["host:se.example.org", "7b9…".trim_end_matches('…'), longest.as_str(), "a/b%c"] {
            assert!(ClientId::parse(good).is_ok(), "{good}");
        }
        let long = "x".repeat(MAX_CLIENT_ID + 1);
        for bad in ["", " ", ".", "..", "a b", "a\n", "a\0", "a\u{202e}b", "a\u{200b}", long.as_str()] {
            assert!(ClientId::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn names_of_organisations_are_labels_between_dots() {
        let longest = "v".repeat(MAX_VO_NAME);
        for good in ["CMS", "test.vo", "vo.cta.in2p3.fr", "a", "a-", "x-1.y", "test_0", "vo.0", "1a", longest.as_str()]
        {
            assert!(VoName::parse(good).is_ok(), "{good}");
        }
        let long = "v".repeat(MAX_VO_NAME + 1);
        for bad in ["", ".a", "a.", "a..b", "-a", "a/b", "a b", "ä", "a\0", long.as_str()] {
            assert!(VoName::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn key_ids_cannot_escape_their_directory() {
        for bad in ["", "../../dev/null", "a'b", "a b"] {
            assert!(Kid::parse(bad).is_err(), "{bad:?}");
        }
        assert_eq!(Kid::parse("es256-1").unwrap().as_str(), "es256-1");
    }
}
