//! User names.

use std::borrow::Cow;

use precis_core::profile::PrecisFastInvocation;
use precis_profiles::UsernameCasePreserved;
use unicode_security::skeleton;

use super::validation::{InvalidUserError, limits};

/// A user name: RFC 8265's `UsernameCasePreserved`, at most [`limits::USER_NAME`] characters.
///
/// A non-ASCII name that looks like an ASCII one is rejected, whether or not a user has that ASCII name: anyone who
/// reads a list of names must be able to tell them apart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserName(String);

impl UserName {
    /// Validates a name and converts it to NFC, mapping full-width characters to ASCII.
    ///
    /// # Errors
    /// When the text is not a valid user name.
    pub fn parse(text: &str) -> Result<Self, InvalidUserError> {
        let invalid = |reason| InvalidUserError { field: "userName", reason };
        if text.is_empty() {
            return Err(invalid("must not be empty"));
        }
        // A character has at most four bytes, so longer text is rejected without being inspected.
        if text.len() > limits::USER_NAME * 4 || text.chars().count() > limits::USER_NAME {
            return Err(invalid("has more than 128 characters"));
        }
        crate::text::validate(text, 1, limits::USER_NAME)
            .map_err(|_| invalid("contains a character that is not allowed"))?;
        let enforce_profile = |text: &str| {
            let name = UsernameCasePreserved::enforce(text).map(Cow::into_owned);
            name.map_err(|_| invalid("contains a character that is not allowed"))
        };
        let name = enforce_profile(text)?;
        // RFC 8264 §7: a name is invalid if applying the rules again would change or reject it. NFC can compose
        // characters that are not allowed themselves.
        if enforce_profile(&name)? != name {
            return Err(invalid("contains a character that is not allowed"));
        }
        if name.chars().count() > limits::USER_NAME {
            return Err(invalid("has more than 128 characters"));
        }
        if !name.is_ascii() && skeleton(&name).all(|c| c.is_ascii()) {
            return Err(invalid("imitates an ASCII name with non-ASCII characters"));
        }
        Ok(Self(name))
    }

    /// Returns the name.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::text::fold;

    #[test]
    fn names_in_many_scripts_are_accepted() {
        for (input, expected) in [
            ("alice", "alice"),
            ("Alice.Liddell@example.org", "Alice.Liddell@example.org"),
            ("ａｄｍｉｎ", "admin"),
            ("jose\u{301}", "jos\u{e9}"),
            ("Ольга", "Ольга"),
            ("愛麗絲", "愛麗絲"),
            ("אליס", "אליס"),
            ("a$b_c-d+e", "a$b_c-d+e"),
        ] {
            assert_eq!(UserName::parse(input).unwrap().as_str(), expected, "{input}");
        }
        assert!(UserName::parse(&"x".repeat(limits::USER_NAME)).is_ok());
    }

    #[test]
    fn name_with_an_invalid_normal_form_is_rejected() {
        // Omega and a combining iota are each allowed, but they compose to U+1FFC, which is not.
        assert!(UserName::parse("\u{3b1}\u{3b2}\u{3a9}").is_ok());
        assert!(UserName::parse("\u{3b1}\u{3b2}\u{1ffc}").is_err());
        assert!(UserName::parse("\u{3b1}\u{3b2}\u{3a9}\u{345}").is_err());
    }

    #[test]
    fn deceptive_names_are_rejected() {
        for bad in [
            "",
            " alice",
            "a b",
            "a\0",
            "a\r\nb",
            "a\u{202e}b",
            "a\u{200b}b",
            "a\u{ad}b",
            "\u{feff}alice",
            "a\u{e0041}",
            "a\u{a0}b",
            "👩\u{200d}🚀",
            "ﬁnn",
            "Ⅷ",
            // Cyrillic and Greek characters that look like ASCII.
            "аdmin",
            "сосо",
            "rооt",
            "Αlice",
            "\u{378}",
            &"x".repeat(limits::USER_NAME + 1),
            &"x".repeat(10_000_000),
        ] {
            assert_eq!(UserName::parse(bad).map_err(|error| error.field), Err("userName"), "{bad:.40}");
        }
    }

    proptest! {
        #[test]
        fn any_text_is_a_canonical_name_or_rejected(text in prop_oneof![".{0,140}", "[a-zA-Z0-9._@-]{1,40}", any::<String>()]) {
            if let Ok(name) = UserName::parse(&text) {
                prop_assert_eq!(UserName::parse(name.as_str()), Ok(name.clone()));
                prop_assert_eq!(fold::user_name(&text), fold::user_name(name.as_str()));
                prop_assert!(!name.as_str().is_empty() && !name.as_str().contains(char::is_whitespace));
            }
        }
    }
}
