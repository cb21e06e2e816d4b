//! Validation of a group's leaf name and other fields.

use raft_store_core::Level;
use unicode_normalization::UnicodeNormalization;

use crate::domain_error::{Class, Refusal};
use crate::text::{self, TextFault};
use crate::user::{self, Attribute, is_assigned};

/// The maximum number of characters in a leaf name.
pub const MAX_LEAF: usize = 255;
/// The maximum number of characters in a full name, including `/`. This is the size of INDIGO IAM's database column.
pub const MAX_FULL_NAME: usize = 512;
/// The maximum depth of the group tree. Joining a group writes a membership for each level.
pub const MAX_DEPTH: usize = 16;
/// The cluster level from which groups have attributes.
const ATTRIBUTES_SINCE: Level = Level(2);
/// The maximum number of characters in a description.
pub(super) const MAX_DESCRIPTION: usize = 1024;
/// The maximum number of characters in an external ID.
pub(super) const MAX_EXTERNAL_ID: usize = 256;

/// A field of a group has an invalid value. The error names the field, as SCIM does, and never the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid {field}: {why}")]
pub struct InvalidGroup {
    /// The SCIM name of the attribute.
    pub field: &'static str,
    /// The reason why the value is invalid.
    pub why: &'static str,
}

impl Refusal for InvalidGroup {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Invalid, "invalid-group")
    }

    fn field(&self) -> Option<&'static str> {
        Some(self.field)
    }
}

/// A leaf name: 1 to [`MAX_LEAF`] characters, with no `/` and no leading `.`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupName(String);

impl GroupName {
    /// Validates a name and converts it to NFC.
    ///
    /// # Errors
    /// When the text is not a valid leaf name.
    pub fn parse(text: &str) -> Result<Self, InvalidGroup> {
        let fault = |why| InvalidGroup { field: "displayName", why };
        // A character has at most four bytes, so longer text is rejected without being inspected.
        if text.is_empty() || text.len() > MAX_LEAF * 4 {
            return Err(fault("must have 1 to 255 characters"));
        }
        let name: String = text.nfc().collect();
        text::check(&name, 1, MAX_LEAF).map_err(|why| match why {
            TextFault::Length => fault("must have 1 to 255 characters"),
            TextFault::Character => fault("contains a character that is not allowed"),
        })?;
        if !is_assigned(&name) || name.trim() != name {
            return Err(fault("contains a character that is not allowed"));
        }
        // Also reject characters that compare equal to a slash or a dot.
        let compatible: String = name.nfkc().collect();
        if compatible.contains('/') {
            return Err(fault("must not contain /"));
        }
        if compatible.starts_with('.') {
            return Err(fault("must not begin with a dot"));
        }
        Ok(Self(name))
    }

    /// Returns the name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

pub(super) fn check_description(text: &str) -> Result<(), InvalidGroup> {
    let fault = |_| InvalidGroup { field: "description", why: "is too long, or contains a character that is not allowed" };
    text::check(text, 0, MAX_DESCRIPTION).map_err(fault)
}

pub(super) fn check_external_id(text: &str) -> Result<(), InvalidGroup> {
    let fault = |_| InvalidGroup { field: "externalId", why: "is too long, or contains a character that is not allowed" };
    text::check(text, 0, MAX_EXTERNAL_ID).map_err(fault)
}

/// Validates the attributes of a group. A node at the first cluster level does not know them, and would drop them when
/// it updates the group.
pub(super) fn check_attributes(attributes: &[Attribute], level: Level) -> Result<(), InvalidGroup> {
    if !attributes.is_empty() && level < ATTRIBUTES_SINCE {
        let why = "can be set once the cluster's upgrade is finalised";
        return Err(InvalidGroup { field: "attributes", why });
    }
    user::check_attributes(attributes).map_err(|invalid| InvalidGroup { field: invalid.field, why: invalid.why })?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::text::fold;

    #[test]
    fn leaf_names_are_anything_without_a_slash() {
        for (given, kept) in [
            ("analysis", "analysis"),
            ("Role=pilot", "Role=pilot"),
            ("My Group 2", "My Group 2"),
            ("caf\u{65}\u{301}", "caf\u{e9}"),
            ("группа", "группа"),
            ("a.b", "a.b"),
        ] {
            assert_eq!(GroupName::parse(given).unwrap().as_str(), kept, "{given}");
        }
        assert!(GroupName::parse(&"x".repeat(MAX_LEAF)).is_ok());
    }

    #[test]
    fn what_is_no_leaf_name_is_refused() {
        let (long, huge) = ("x".repeat(MAX_LEAF + 1), "x".repeat(10_000_000));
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
        fn any_text_is_a_leaf_name_in_one_form_or_refused(text in prop_oneof![".{0,300}", "[a-z./ ]{0,12}", any::<String>()]) {
            if let Ok(name) = GroupName::parse(&text) {
                prop_assert_eq!(GroupName::parse(name.as_str()), Ok(name.clone()));
                prop_assert!(!fold::group_name(name.as_str()).contains('/'));
                prop_assert!(!fold::group_name(name.as_str()).is_empty());
            }
        }
    }
}
