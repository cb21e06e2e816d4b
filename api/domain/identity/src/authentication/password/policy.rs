//! Checks new passwords. There are no composition rules (NIST SP 800-63B), unless a realm sets a pattern.

use super::block_list;
use super::hash::prepare;
use crate::domain_error::{Class, Refusal};
use crate::realm::Realm;
use crate::realm::limits::pattern;
use crate::text::fold;
use crate::user::User;

/// Some editors on Windows begin files with this character. Users cannot type it, so they could not sign in with a
/// password that contains it.
const BYTE_ORDER_MARK: char = '\u{feff}';
/// Names with fewer letters than this may be the basis of a password: `al` says little about the user.
const MIN_PERSONAL: usize = 3;

/// The reason why a password was rejected. It never contains the password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordFault {
    /// The password has fewer characters than the realm requires.
    #[error("the password is shorter than {0} characters")]
    TooShort(u32),
    /// The password is longer than [`super::MAX_PASSWORD_BYTES`].
    #[error("the password is longer than {} bytes", super::MAX_PASSWORD_BYTES)]
    TooLong,
    /// The password contains a control character or a byte order mark.
    #[error("the password contains a control character or a byte order mark")]
    Character,
    /// The password is one of the common ones that attackers try first.
    #[error("the password is too common")]
    Common,
    /// The password is the user's own name or email address.
    #[error("the password is based on the user's own name or email address")]
    Personal,
    /// The password does not match the realm's pattern.
    #[error("the password does not match the organisation's password pattern")]
    Pattern,
    /// There was not enough memory to hash the password.
    #[error("the password could not be hashed")]
    NotHashed,
}

impl Refusal for PasswordFault {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotHashed => (Class::Unavailable, "unavailable"),
            _ => (Class::Invalid, "password-refused"),
        }
    }
}

/// Checks a new password. `person` is the user's record as it will be when the password is set.
///
/// # Errors
/// See [`PasswordFault`].
pub fn check_policy(realm: &Realm, person: &User, password: &str) -> Result<(), PasswordFault> {
    if password.contains(BYTE_ORDER_MARK) {
        return Err(PasswordFault::Character);
    }
    let prepared = prepare(password)?;
    let characters = prepared.chars().count();
    if usize::try_from(realm.password_min_length).is_ok_and(|least| characters < least) {
        return Err(PasswordFault::TooShort(realm.password_min_length));
    }
    let folded = fold::word(&prepared);
    if block_list::holds(&folded) {
        return Err(PasswordFault::Common);
    }
    if is_personal(person, &folded) {
        return Err(PasswordFault::Personal);
    }
    if !realm.password_pattern.is_empty() {
        // A pattern that does not compile is rejected when it is set.
        let matches = pattern(&realm.password_pattern).is_some_and(|pattern| pattern.is_match(&prepared));
        return if matches { Ok(()) } else { Err(PasswordFault::Pattern) };
    }
    Ok(())
}

/// Returns whether the password is a name or email address of the user, with only digits and symbols around it.
fn is_personal(person: &User, folded: &str) -> bool {
    let name = person.name.clone().unwrap_or_default();
    let mut words = vec![person.user_name.clone(), person.display_name.clone(), person.nick_name.clone()];
    words.extend([name.given.clone(), name.family.clone(), format!("{}{}", name.given, name.family)]);
    words.extend([format!("{}{}", name.family, name.given), format!("{} {}", name.given, name.family)]);
    for email in &person.emails {
        words.extend(email.value.split('@').map(str::to_owned));
        words.push(email.value.clone());
    }
    let core = letters_within(folded);
    words.iter().map(|word| fold::word(word)).any(|word| {
        word == folded || {
            let word = letters_within(&word);
            word.chars().count() >= MIN_PERSONAL && word == core
        }
    })
}

/// Returns the text from its first letter to its last.
fn letters_within(text: &str) -> &str {
    text.trim_matches(|c: char| !c.is_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::user::{Email, Name};

    fn alice() -> User {
        User {
            user_name: "alice".into(),
            emails: vec![Email { value: "al.liddell@example.org".into(), ..Email::default() }],
            name: Some(Name { given: "Alice".into(), family: "Liddell".into(), ..Name::default() }),
            ..User::default()
        }
    }

    fn checked(realm: &Realm, password: &str) -> Result<(), PasswordFault> {
        check_policy(realm, &alice(), password)
    }

    fn realm() -> Realm {
        Realm { password_min_length: 8, ..Realm::default() }
    }

    #[test]
    fn passwords_need_length_and_nothing_else() {
        for good in ["tea-pot at 5", "jabberwocky", "ｐaßwörter", "🫠🤔🐒🫠🤔🐒🫠🤔", &"x y".repeat(341)]
        {
            assert_eq!(checked(&realm(), good), Ok(()), "{good}");
        }
        for (bad, why) in [
            ("", PasswordFault::TooShort(8)),
            ("1234567", PasswordFault::TooShort(8)),
            ("ääääää\u{308}", PasswordFault::TooShort(8)),
            (&"x".repeat(1025), PasswordFault::TooLong),
            ("tea-pot\nat 5", PasswordFault::Character),
            ("\u{feff}tea-pot at 5", PasswordFault::Character),
        ] {
            assert_eq!(checked(&realm(), bad), Err(why), "{bad:?}");
        }
        let strict = Realm { password_min_length: 15, ..Realm::default() };
        assert_eq!(checked(&strict, "fourteen chars"), Err(PasswordFault::TooShort(15)));
    }

    #[test]
    fn passwords_that_are_tried_first_are_refused_in_any_case_and_width() {
        for bad in ["password", "PassWord1", "12345678", "qwertyuiop", "ｐａｓｓｗｏｒｄ", "Iloveyou", "aaaaaaaa"]
        {
            assert_eq!(checked(&realm(), bad), Err(PasswordFault::Common), "{bad}");
        }
    }

    #[test]
    fn ones_own_name_is_no_password() {
        for bad in
            ["alice1984!", "AL.Liddell", "al.liddell@example.org", "Alice Liddell", "42liddellalice", "ａｌｉｃｅ!!!!!"]
        {
            assert_eq!(checked(&realm(), bad), Err(PasswordFault::Personal), "{bad}");
        }
        assert_eq!(checked(&realm(), "alice in wonderland"), Ok(()));
        let nameless = User { nick_name: "al".into(), ..User::default() };
        assert_eq!(check_policy(&realm(), &nameless, "0000al0000al"), Ok(()));
    }

    #[test]
    fn a_realm_may_want_a_form() {
        let realm = Realm { password_pattern: ".*[0-9].*".into(), ..realm() };
        assert_eq!(checked(&realm, "tea-pot at five"), Err(PasswordFault::Pattern));
        assert_eq!(checked(&realm, "tea-pot at 5"), Ok(()));
        let anchored = Realm { password_pattern: "a|[a-z -]+".into(), ..realm };
        assert_eq!(checked(&anchored, "tea-pot at 5"), Err(PasswordFault::Pattern), "the whole must match");
    }
}
