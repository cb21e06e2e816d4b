//! Finds users with similar names, so that a user does not get a second account by mistake.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Index, IndexId, Level, Read as _, Stored, View};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::fields::is_assigned;
use super::parts::Name;
use super::record::{Status, User, Users};
use crate::ids::{RealmId, UserId};
use crate::tables;
use crate::text::fold;

/// The maximum number of words of a family name that are indexed. Each is an index entry.
const MAX_WORDS: usize = 4;

/// Splits a name into words without accents or case. Characters that Unicode has not assigned yet are omitted, because
/// their folded form may change, and the index with it.
fn words(name: &str) -> Vec<String> {
    let plain: String = fold::word(name).nfd().filter(|c| !is_combining_mark(*c)).collect();
    let words = plain.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty() && is_assigned(word));
    words.map(str::to_owned).collect()
}

/// Returns the keys that similar names share: the first word of the given name and one word of the family name, in
/// either order. So `Mira Vogt`, `Vogt, Mira`, `Mira Anna VOGT` and `Mira Vogt-Lund` are similar.
fn forms(name: &Name) -> BTreeSet<String> {
    let (mut given, mut family) = (words(&name.given), words(&name.family));
    if given.is_empty() && family.is_empty() {
        given = words(&name.formatted);
        family = given.split_off(given.len().min(1)).pop().into_iter().collect();
    }
    let Some(first) = given.first() else { return BTreeSet::new() };
    let pair = |last: &String| if first < last { format!("{first} {last}") } else { format!("{last} {first}") };
    family.iter().take(MAX_WORDS).map(pair).collect()
}

/// The index of users by the keys that similar names share.
#[derive(Clone, Copy, Debug)]
pub struct UsersByFullName;

impl Index for UsersByFullName {
    type Of = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USERS_BY_FULL_NAME;
    const NAME: &'static str = "people by full name";
    const UNIQUE: bool = false;
    const SINCE: Level = Level::PEOPLE;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        row.name.iter().flat_map(forms).map(|form| (realm.clone(), form)).collect()
    }
}

/// Finds at most `limit` users with a similar name. Finds none while the index is being filled after an upgrade.
///
/// # Errors
/// When storage fails.
pub fn called_alike(view: &View<'_>, realm: &RealmId, name: &Name, limit: usize) -> Result<Vec<Stored<Users>>, Abort> {
    let mut found: Vec<Stored<Users>> = Vec::new();
    if view.level() < UsersByFullName::SINCE {
        return Ok(found);
    }
    for form in forms(name) {
        let some = match view.page_index::<UsersByFullName>(&(realm.clone(), form), None, limit) {
            Err(abort) if abort.is_filling() => return Ok(Vec::new()),
            some => some?,
        };
        let some = some.into_iter().filter(|person| person.row.status != Status::Deleting.stored());
        for person in some {
            if found.iter().all(|known| known.key != person.key) {
                found.push(person);
            }
        }
    }
    found.truncate(limit);
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(given: &str, family: &str) -> Name {
        Name { given: given.into(), family: family.into(), ..Name::default() }
    }

    #[test]
    fn names_are_alike_in_another_order_and_without_accents() {
        let mira = name("Mira", "Vogt");
        let formatted = Name { formatted: "Mira A. Vogt".into(), ..Name::default() };
        for alike in [name("mira", "VOGT"), name("Vogt", "Mira"), name("Míra Anna", "Vogt-Lund"), formatted] {
            assert!(!forms(&mira).is_disjoint(&forms(&alike)), "{alike:?}");
        }
        for other in [name("Mirela", "Vogt"), name("Mira", "Vogts"), name("Mira", ""), name("", ""), name("-", "'")] {
            assert!(forms(&mira).is_disjoint(&forms(&other)), "{other:?}");
        }
    }
}
