//! Finds users with similar names, so that a user does not get a second account by mistake.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Read as _, StoredRecord, View};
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

/// Splits a name into words without accents or case. Characters that Unicode has not assigned yet are omitted, because
/// their folded form may change, and the index with it.
fn normalised_words(name: &str) -> Vec<String> {
    let unaccented_name: String = fold::word(name).nfd().filter(|c| !is_combining_mark(*c)).collect();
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
