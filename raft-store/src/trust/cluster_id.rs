//! The cluster ID.

use std::fmt;
use std::str::FromStr;

use uuid::{Builder, Uuid};

use super::{FillRandom, random_bytes};

/// The permanent ID of a cluster: a UUID, written only in lower case with hyphens.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClusterId(Uuid);

/// The text is not a cluster ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a cluster ID")]
pub struct ParseClusterIdError;

impl ClusterId {
    /// Generates a new ID (RFC 9562 version 4).
    #[must_use]
    pub fn generate(fill_random: FillRandom<'_>) -> Self {
        Self(Builder::from_random_bytes(random_bytes(fill_random)).into_uuid())
    }
}

impl FromStr for ClusterId {
    type Err = ParseClusterIdError;

    fn from_str(text: &str) -> Result<Self, ParseClusterIdError> {
        let id = Self(Uuid::try_parse(text).map_err(|_| ParseClusterIdError)?);
        if id.to_string() == text { Ok(id) } else { Err(ParseClusterIdError) }
    }
}

impl fmt::Display for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.hyphenated().fmt(f)
    }
}

impl fmt::Debug for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_canonical_form_parses() {
        let id = ClusterId::generate(&|bytes| bytes.fill(0xab));
        assert_eq!(id.to_string().parse(), Ok(id));
        let text = id.to_string();
        for wrong in [text.to_uppercase(), text.replace('-', ""), format!("{{{text}}}"), format!("urn:uuid:{text}")] {
            assert_eq!(wrong.parse::<ClusterId>(), Err(ParseClusterIdError), "{wrong}");
        }
        assert_eq!("".parse::<ClusterId>(), Err(ParseClusterIdError));
    }
}
