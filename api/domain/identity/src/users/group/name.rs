//! Validation of a group's leaf name and other fields.

use raft_store_core::ClusterLevel;
use unicode_normalization::UnicodeNormalization;

use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::text::{self, InvalidTextError};
use crate::users::user::{self, Attribute, is_assigned};

/// The maximum number of characters in a leaf name.
pub const MAX_LEAF_NAME: usize = 255;
/// The maximum number of characters in a full name, including `/`. This is the size of INDIGO IAM's database column.
pub const MAX_FULL_NAME: usize = 512;
/// The maximum depth of the group tree. Joining a group writes a membership for each level.
pub const MAX_DEPTH: usize = 16;
/// The cluster level from which groups have attributes.
const ATTRIBUTES_SINCE: ClusterLevel = ClusterLevel(2);
/// The maximum number of characters in a description.
pub(super) const MAX_DESCRIPTION: usize = 1024;
/// The maximum number of characters in an external ID.
pub(super) const MAX_EXTERNAL_ID: usize = 256;

/// A field of a group has an invalid value. The error names the field, as SCIM does, and never the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid {field}: {reason}")]
pub struct InvalidGroupError {
    /// The SCIM name of the attribute.
    pub field: &'static str,
    /// The reason why the value is invalid.
    pub reason: &'static str,
}

impl ClassifiedError for InvalidGroupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Invalid, "invalid-group")
    }

    fn field(&self) -> Option<&'static str> {
        Some(self.field)
    }
}

/// A leaf name: 1 to [`MAX_LEAF_NAME`] characters, with no `/` and no leading `.`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupName(String);

impl GroupName {
    /// Validates a name and converts it to NFC.
    ///
    /// # Errors
    /// When the text is not a valid leaf name.
    pub fn parse(text: &str) -> Result<Self, InvalidGroupError> {
        let invalid = |reason| InvalidGroupError { field: "displayName", reason };
        // A character has at most four bytes, so longer text is rejected without being inspected.
        if text.is_empty() || text.len() > MAX_LEAF_NAME * 4 {
            return Err(invalid("must have 1 to 255 characters"));
        }
        let name: String = text.nfc().collect();
        text::validate(&name, 1, MAX_LEAF_NAME).map_err(|reason| match reason {
            InvalidTextError::InvalidLength => invalid("must have 1 to 255 characters"),
            InvalidTextError::InvalidCharacter => invalid("contains a character that is not allowed"),
        })?;
        if !is_assigned(&name) || name.trim() != name {
            return Err(invalid("contains a character that is not allowed"));
        }
        // Also reject characters that compare equal to a slash or a dot.
        let compatible: String = name.nfkc().collect();
        if compatible.contains('/') {
            return Err(invalid("must not contain /"));
        }
        if compatible.starts_with('.') {
            return Err(invalid("must not begin with a dot"));
        }
        Ok(Self(name))
    }

    /// Replaces the slashes and the leading dot that names may have in systems where they are not paths.
    #[must_use]
    pub fn adapt(name: &str) -> String {
        let name = name.trim().replace('/', "-");
        name.strip_prefix('.').map_or_else(|| name.clone(), |rest| format!("_{rest}"))
    }

    /// Returns the values for a record's `name` and `name_at_source`. Only a source's names are adapted.
    pub(super) fn parse_fields(text: &str, is_from_source: bool) -> Result<(String, String), InvalidGroupError> {
        match Self::parse(text) {
            Ok(name) => Ok((name.0, String::new())),
            Err(_) if is_from_source => Ok((Self::parse(&Self::adapt(text))?.0, text.trim().to_owned())),
            Err(error) => Err(error),
        }
    }

    /// Returns the name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

pub(super) fn check_description(text: &str) -> Result<(), InvalidGroupError> {
    let invalid = |_| InvalidGroupError {
        field: "description",
        reason: "is too long, or contains a character that is not allowed",
    };
    text::validate(text, 0, MAX_DESCRIPTION).map_err(invalid)
}

pub(super) fn check_external_id(text: &str) -> Result<(), InvalidGroupError> {
    let invalid = |_| InvalidGroupError {
        field: "externalId",
        reason: "is too long, or contains a character that is not allowed",
    };
    text::validate(text, 0, MAX_EXTERNAL_ID).map_err(invalid)
}

/// Validates the attributes of a group. A node at the first cluster level does not know them, and would drop them when
/// it updates the group.
pub(super) fn check_attributes(attributes: &[Attribute], level: ClusterLevel) -> Result<(), InvalidGroupError> {
    if !attributes.is_empty() && level < ATTRIBUTES_SINCE {
        let reason = "can be set once the cluster's upgrade is finalised";
        return Err(InvalidGroupError { field: "attributes", reason });
    }
    if attributes.iter().any(Attribute::is_self_entered) {
        return Err(InvalidGroupError { field: "attributes", reason: "only a user's attribute can be self-entered" });
    }
    user::validate_attributes(attributes)
        .map_err(|invalid| InvalidGroupError { field: invalid.field, reason: invalid.reason })?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::text::fold;

    #[test]
    fn leaf_names_allow_anything_but_a_slash() {
        for (input, expected) in [
            ("analysis", "analysis"),
            ("Role=pilot", "Role=pilot"),
            ("My Group 2", "My Group 2"),
            ("caf\u{65}\u{301}", "caf\u{e9}"),
            ("группа", "группа"),
            ("a.b", "a.b"),
        ] {
            assert_eq!(GroupName::parse(input).unwrap().as_str(), expected, "{input}");
        }
        assert!(GroupName::parse(&"x".repeat(MAX_LEAF_NAME)).is_ok());
    }

    #[test]
    fn invalid_leaf_names_are_rejected() {
        let long = "x".repeat(MAX_LEAF_NAME + 1);
        let huge = "x".repeat(10_000_000);
        for bad in [
            "",
            ".",
            "..",
            ".hidden",
            "a/b",
            "/a",
            "a/",
            "a／b",
            "℀",
            "․a",
            " a",
            "a ",
            "a\nb",
            "a\0",
            "a\u{202e}b",
            "a\u{200b}",
            "\u{378}",
            &long,
            &huge,
        ] {
            assert!(GroupName::parse(bad).is_err(), "{bad:.20?}");
        }
    }

    proptest! {
        #[test]
        fn any_text_is_a_canonical_leaf_name_or_rejected(text in prop_oneof![".{0,300}", "[a-z./ ]{0,12}", any::<String>()]) {
            if let Ok(name) = GroupName::parse(&text) {
                prop_assert_eq!(GroupName::parse(name.as_str()), Ok(name.clone()));
                prop_assert!(!fold::group_name(name.as_str()).contains('/'));
                prop_assert!(!fold::group_name(name.as_str()).is_empty());
            }
        }
    }
}
