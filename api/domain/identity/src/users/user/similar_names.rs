//! Finds users with similar names, so that a user does not get a second account by mistake.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, StoredRecord, View};
use regex::Regex;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::parts::NameParts;
use super::record::{User, UserStatus, Users};
use super::validation::is_assigned;
use crate::ids::{RealmId, UserId};
use crate::tables;
use crate::text::fold;

/// The maximum number of words of a family name that are indexed. Each is an index entry.
const MAX_WORDS: usize = 4;

/// The characters that Unicode 17 added, as part of a character class. The `regex` crate's tables end at Unicode 16.
const ADDED_IN_UNICODE_17: &str = r"
    \u{88F} \u{C5C} \u{CDC} \u{1ACF}-\u{1ADD} \u{1AE0}-\u{1AEB} \u{20C1} \u{2B96} \u{A7CE}-\u{A7CF} \u{A7D2}
    \u{A7D4} \u{A7F1} \u{FBC3}-\u{FBD2} \u{FD90}-\u{FD91} \u{FDC8}-\u{FDCE} \u{10940}-\u{10959} \u{10EC5}-\u{10EC7}
    \u{10ED0}-\u{10ED8} \u{10EFA}-\u{10EFB} \u{11B60}-\u{11B67} \u{11DB0}-\u{11DDB} \u{11DE0}-\u{11DE9}
    \u{16EA0}-\u{16EB8} \u{16EBB}-\u{16ED3} \u{16FF2}-\u{16FF6} \u{187F8}-\u{187FF} \u{18D09}-\u{18D1E}
    \u{18D80}-\u{18DF2} \u{1CCFA}-\u{1CCFC} \u{1CEBA}-\u{1CED0} \u{1CEE0}-\u{1CEF0} \u{1E6C0}-\u{1E6DE}
    \u{1E6E0}-\u{1E6F5} \u{1E6FE}-\u{1E6FF} \u{1F6D8} \u{1F777}-\u{1F77A} \u{1F8D0}-\u{1F8D8} \u{1FA54}-\u{1FA57}
    \u{1FA8A} \u{1FA8E} \u{1FAC8} \u{1FACD} \u{1FAEA} \u{1FAEF} \u{1FBFA} \u{2B73A}-\u{2B73F} \u{2CEA2}-\u{2CEAD}
    \u{323B0}-\u{33479}
";

/// Matches a character that Unicode 17 has not assigned.
#[expect(clippy::expect_used, reason = "the pattern is a constant, which the tests compile")]
static AFTER_UNICODE_17: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(&format!(r"(?x)[^\p{{Age=16.0}}{ADDED_IN_UNICODE_17}]")).expect("the pattern is valid")
});

/// Splits a name into words without accents or case, and omits the words that PRECIS does not allow.
///
/// The words are index keys, so they must not depend on the compiler's Unicode version. Characters after Unicode 17
/// therefore always separate words, as they did in release 0.3.
fn normalised_words(name: &str) -> Vec<String> {
    let mut unaccented_name: String = fold::word(name).nfd().filter(|c| !is_combining_mark(*c)).collect();
    if !unaccented_name.is_ascii() {
        unaccented_name = AFTER_UNICODE_17.replace_all(&unaccented_name, " ").into_owned();
    }
    let words =
        unaccented_name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty() && is_assigned(word));
    words.map(str::to_owned).collect()
}

/// Returns the keys that similar names share: the first word of the given name and one word of the family name, in
/// either order. So `Mira Vogt`, `Vogt, Mira`, `Mira Anna VOGT` and `Mira Vogt-Lund` are similar.
fn similarity_keys(name: &NameParts) -> BTreeSet<String> {
    let mut given_words = normalised_words(&name.given);
    let mut family = normalised_words(&name.family);
    if given_words.is_empty() && family.is_empty() {
        given_words = normalised_words(&name.formatted);
        family = given_words.split_off(given_words.len().min(1)).pop().into_iter().collect();
    }
    let Some(first) = given_words.first() else { return BTreeSet::new() };
    let format_pair = |last: &String| if first < last { format!("{first} {last}") } else { format!("{last} {first}") };
    family.iter().take(MAX_WORDS).map(format_pair).collect()
}

/// The index of users by the keys that similar names share.
#[derive(Clone, Copy, Debug)]
pub struct UsersByFullName;

impl Index for UsersByFullName {
    type Table = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USERS_BY_FULL_NAME;
    const NAME: &'static str = "people by full name";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        row.name.iter().flat_map(similarity_keys).map(|similarity_key| (realm.clone(), similarity_key)).collect()
    }
}

/// Finds at most `limit` users with a similar name. Finds none while the index is being filled after an upgrade.
///
/// # Errors
/// When storage fails.
pub fn find_by_similar_name(
    view: &View<'_>,
    realm: &RealmId,
    name: &NameParts,
    limit: usize,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut similar_users: Vec<StoredRecord<Users>> = Vec::new();
    if view.level() < UsersByFullName::SINCE {
        return Ok(similar_users);
    }
    for similarity_key in similarity_keys(name) {
        let page = match view.page_index::<UsersByFullName>(&(realm.clone(), similarity_key), None, limit) {
            Err(abort) if abort.is_backfilling() => return Ok(Vec::new()),
            page => page?,
        };
        let page = page.into_iter().filter(|user| user.row.status != UserStatus::Deleting.to_stored());
        for user in page {
            if similar_users.iter().all(|existing| existing.key != user.key) {
                similar_users.push(user);
            }
        }
    }
    similar_users.truncate(limit);
    Ok(similar_users)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(given: &str, family: &str) -> NameParts {
        NameParts { given: given.into(), family: family.into(), ..NameParts::default() }
    }

    #[test]
    fn letters_after_unicode_17_separate_words() {
        let later: Vec<char> = ('\0'..=char::MAX)
            .filter(|c| c.is_alphanumeric() && AFTER_UNICODE_17.is_match(c.encode_utf8(&mut [0; 4])))
            .collect();
        assert!(!later.is_empty(), "the compiler knows Unicode 18");
        // The others are folded into older letters.
        for letter in later.into_iter().filter(|letter| letter.nfkd().eq([*letter]) && !is_combining_mark(*letter)) {
            assert_eq!(normalised_words(&format!("Vogt{letter}Lund")), ["vogt", "lund"]);
        }
        // A letter of Unicode 17 belongs to its word, which PRECIS does not allow.
        assert_eq!(normalised_words("Vogt\u{323B0} Lund"), ["lund"]);
    }

    /// Newer tables would fold more characters, and change the keys of stored names that contain them.
    #[test]
    fn folding_uses_the_unicode_tables_of_release_0_3() {
        assert_eq!((unicode_normalization::UNICODE_VERSION, caseless::UNICODE_VERSION), ((18, 0, 0), (16, 0, 0)));
        assert_eq!(normalised_words("Vo\u{1ADE}gt"), ["vogt"], "a combining mark of Unicode 18");
    }

    #[test]
    fn names_are_similar_regardless_of_order_and_accents() {
        let mira = name("Mira", "Vogt");
        let formatted = NameParts { formatted: "Mira A. Vogt".into(), ..NameParts::default() };
        for similar in [name("mira", "VOGT"), name("Vogt", "Mira"), name("Míra Anna", "Vogt-Lund"), formatted] {
            assert!(!similarity_keys(&mira).is_disjoint(&similarity_keys(&similar)), "{similar:?}");
        }
        for other in [name("Mirela", "Vogt"), name("Mira", "Vogts"), name("Mira", ""), name("", ""), name("-", "'")] {
            assert!(similarity_keys(&mira).is_disjoint(&similarity_keys(&other)), "{other:?}");
        }
    }
}
