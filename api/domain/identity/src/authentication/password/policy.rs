//! Checks new passwords. There are no composition rules (NIST SP 800-63B), unless a realm sets a pattern.

use super::block_list;
use super::hash::normalise;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::realms::realm::Realm;
use crate::realms::realm::setting_validators::compile_pattern;
use crate::text::fold;
use crate::users::user::User;

/// Some editors on Windows begin files with this character. Users cannot type it, so they could not sign in with a
/// password that contains it.
const BYTE_ORDER_MARK: char = '\u{feff}';
/// Names with fewer letters than this may be the basis of a password: `al` says little about the user.
const MIN_PERSONAL_CHARS: usize = 3;

/// The reason why a password was rejected. It never contains the password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordError {
    /// The password has fewer characters than the realm requires.
    #[error("the password is shorter than {0} characters")]
    TooShort(u32),
    /// The password is longer than [`super::MAX_PASSWORD_BYTES`].
    #[error("the password is longer than {} bytes", super::MAX_PASSWORD_BYTES)]
    TooLong,
    /// The password contains a control character or a byte order mark.
    #[error("the password contains a control character or a byte order mark")]
    InvalidCharacter,
    /// The password is one of the common ones that attackers try first.
    #[error("the password is too common")]
    TooCommon,
    /// The password is the user's own name or email address.
    #[error("the password is based on the user's own name or email address")]
    BasedOnPersonalData,
    /// The password does not match the realm's pattern.
    #[error("the password does not match the organisation's password pattern")]
    PatternMismatch,
    /// There was not enough memory to hash the password.
    #[error("the password could not be hashed")]
    HashingFailed,
}

impl ClassifiedError for PasswordError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::HashingFailed => (ErrorClass::Unavailable, "unavailable"),
            _ => (ErrorClass::Invalid, "password-refused"),
        }
    }
}

/// Checks a new password. `user` is the user's record as it will be when the password is set.
///
/// # Errors
/// See [`PasswordError`].
pub fn check_policy(realm: &Realm, user: &User, password: &str) -> Result<(), PasswordError> {
    if password.contains(BYTE_ORDER_MARK) {
        return Err(PasswordError::InvalidCharacter);
    }
    let prepared = normalise(password)?;
    let characters = prepared.chars().count();
    if usize::try_from(realm.password_min_length).is_ok_and(|min_length| characters < min_length) {
        return Err(PasswordError::TooShort(realm.password_min_length));
    }
    let folded = fold::word(&prepared);
    if block_list::contains(&folded) {
        return Err(PasswordError::TooCommon);
    }
    if is_personal(user, &folded) {
        return Err(PasswordError::BasedOnPersonalData);
    }
    if !realm.password_pattern.is_empty() {
        // A pattern that does not compile is rejected when it is set.
        let matches = compile_pattern(&realm.password_pattern).is_some_and(|pattern| pattern.is_match(&prepared));
        return if matches { Ok(()) } else { Err(PasswordError::PatternMismatch) };
    }
    Ok(())
}

/// Returns whether the password is a name or email address of the user, with only digits and symbols around it.
fn is_personal(user: &User, folded: &str) -> bool {
    let name = user.name.clone().unwrap_or_default();
    let mut personal_values = vec![user.user_name.clone(), user.display_name.clone(), user.nick_name.clone()];
    personal_values.extend([name.given.clone(), name.family.clone(), format!("{}{}", name.given, name.family)]);
    personal_values.extend([format!("{}{}", name.family, name.given), format!("{} {}", name.given, name.family)]);
    for email in &user.emails {
        personal_values.extend(email.value.split('@').map(str::to_owned));
        personal_values.push(email.value.clone());
    }
    let core = trim_non_letters(folded);
    personal_values.iter().map(|word| fold::word(word)).any(|word| {
        word == folded || {
            let word = trim_non_letters(&word);
            word.chars().count() >= MIN_PERSONAL_CHARS && word == core
        }
    })
}

/// Returns the text from its first letter to its last.
fn trim_non_letters(text: &str) -> &str {
    text.trim_matches(|c: char| !c.is_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::users::user::{Email, NameParts};

    fn alice() -> User {
        User {
            user_name: "alice".into(),
            emails: vec![Email { value: "al.liddell@example.org".into(), ..Email::default() }],
            name: Some(NameParts { given: "Alice".into(), family: "Liddell".into(), ..NameParts::default() }),
            ..User::default()
        }
    }

    fn check_for_alice(realm: &Realm, password: &str) -> Result<(), PasswordError> {
        check_policy(realm, &alice(), password)
    }

    fn realm() -> Realm {
        Realm { password_min_length: 8, ..Realm::default() }
    }

    #[test]
    fn password_policy_has_no_composition_rules() {
        for good in ["tea-pot at 5", "jabberwocky", "ｐaßwörter", "🫠🤔🐒🫠🤔🐒🫠🤔", &"x y".repeat(341)]
        {
            assert_eq!(check_for_alice(&realm(), good), Ok(()), "{good}");
        }
        for (bad, reason) in [
            ("", PasswordError::TooShort(8)),
            ("1234567", PasswordError::TooShort(8)),
            ("ääääää\u{308}", PasswordError::TooShort(8)),
            (&"x".repeat(1025), PasswordError::TooLong),
            ("tea-pot\nat 5", PasswordError::InvalidCharacter),
            ("\u{feff}tea-pot at 5", PasswordError::InvalidCharacter),
        ] {
            assert_eq!(check_for_alice(&realm(), bad), Err(reason), "{bad:?}");
        }
        let strict = Realm { password_min_length: 15, ..Realm::default() };
        assert_eq!(check_for_alice(&strict, "fourteen chars"), Err(PasswordError::TooShort(15)));
    }

    #[test]
    fn common_passwords_are_rejected_in_any_case_and_width() {
        for bad in ["password", "PassWord1", "12345678", "qwertyuiop", "ｐａｓｓｗｏｒｄ", "Iloveyou", "aaaaaaaa"]
        {
            assert_eq!(check_for_alice(&realm(), bad), Err(PasswordError::TooCommon), "{bad}");
        }
    }

    #[test]
    fn own_name_is_rejected_as_a_password() {
        for bad in
            ["alice1984!", "AL.Liddell", "al.liddell@example.org", "Alice Liddell", "42liddellalice", "ａｌｉｃｅ!!!!!"]
        {
            assert_eq!(check_for_alice(&realm(), bad), Err(PasswordError::BasedOnPersonalData), "{bad}");
        }
        assert_eq!(check_for_alice(&realm(), "alice in wonderland"), Ok(()));
        let nameless = User { nick_name: "al".into(), ..User::default() };
        assert_eq!(check_policy(&realm(), &nameless, "0000al0000al"), Ok(()));
    }

    #[test]
    fn realm_can_require_a_pattern() {
        let realm = Realm { password_pattern: ".*[0-9].*".into(), ..realm() };
        assert_eq!(check_for_alice(&realm, "tea-pot at five"), Err(PasswordError::PatternMismatch));
        assert_eq!(check_for_alice(&realm, "tea-pot at 5"), Ok(()));
        let anchored = Realm { password_pattern: "a|[a-z -]+".into(), ..realm };
        assert_eq!(
            check_for_alice(&anchored, "tea-pot at 5"),
            Err(PasswordError::PatternMismatch),
            "the whole password must match the pattern"
        );
    }
}
