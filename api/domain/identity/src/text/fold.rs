//! The folded forms in which names are compared. The stored form is the original input, in NFC.
//!
//! These forms are index keys, so the folded form of a name must never change. Names contain only characters that were
//! assigned when the name was accepted, and Unicode guarantees stability for those.

use caseless::Caseless;
use unicode_normalization::UnicodeNormalization;

/// Folds compatibility characters and case (NFKC and full case folding), so that no two names differ only in those.
/// This is Unicode's compatibility caseless matching (D146), in composed form.
#[must_use]
fn fold(text: &str) -> String {
    text.nfd().default_case_fold().nfkd().default_case_fold().nfkc().collect()
}

/// Folds a user name for comparison.
#[must_use]
pub fn user_name(text: &str) -> String {
    fold(text)
}

/// Folds an email address for comparison.
#[must_use]
pub fn email(text: &str) -> String {
    fold(text)
}

/// Folds a group's leaf name for comparison with those of its siblings.
#[must_use]
pub fn group_name(text: &str) -> String {
    fold(text)
}

/// Folds any other word for comparison.
#[must_use]
pub fn word(text: &str) -> String {
    fold(text)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::users::user::is_assigned;

    #[test]
    fn names_that_differ_only_in_case_or_width_are_equal() {
        for (left, right) in [
            ("Admin", "admin"),
            ("ａｄｍｉｎ", "ADMIN"),
            ("Straße", "STRASSE"),
            ("STRAẞE", "strasse"),
            ("ΌΔΟΣ", "όδος"),
            ("όδοσ", "όδος"),
            ("İ", "i\u{307}"),
            ("ﬁnn", "FINN"),
            ("Ⅷ", "viii"),
            ("caf\u{e9}", "CAFE\u{301}"),
            ("\u{1fb3}", "\u{3b1}\u{3b9}"),
            ("K", "k"),
            ("\u{ab70}", "\u{13a0}"),
        ] {
            assert_eq!(fold(left), fold(right), "{left} {right}");
        }
        for (left, right) in [("o", "ö"), ("ı", "i"), ("l", "1"), ("o", "о"), ("rn", "m")] {
            assert_ne!(fold(left), fold(right), "{left} {right}");
        }
    }

    #[test]
    fn folding_is_idempotent_for_every_assigned_character() {
        let names = ('\0'..=char::MAX).map(String::from).filter(|text| is_assigned(text));
        for c in names {
            let folded = fold(&c);
            assert_eq!(fold(&folded), folded, "{c:?}");
            assert_eq!(fold(&c.to_lowercase()), folded, "{c:?}");
        }
    }

    proptest! {
        #[test]
        fn folding_is_idempotent(text in any::<String>()) {
            let once = fold(&text);
            prop_assert_eq!(fold(&once), once);
        }

        #[test]
        fn case_and_normal_form_do_not_matter(text in any::<String>()) {
            let once = fold(&text);
            prop_assert_eq!(&fold(&text.nfc().collect::<String>()), &once);
            prop_assert_eq!(&fold(&text.nfkd().collect::<String>()), &once);
        }
    }
}
