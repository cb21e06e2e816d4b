//! Lists of groups in realm settings, such as the groups that users can request at registration and the default groups.

use raft_store_core::{Abort, Read, Stored};

use super::lookup::{by_full_name, get};
use super::name::{GroupName, MAX_DEPTH, MAX_FULL_NAME};
use super::record::Groups;
use crate::ids::{GroupId, RealmId};
use crate::realm::{self, Realm};

/// A comma-separated list of groups, each given by full name or ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupWords<'a>(Vec<&'a str>);

/// The error for a list that contains an invalid group name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a list of groups")]
pub struct InvalidWords;

impl<'a> GroupWords<'a> {
    /// Parses the value of a setting.
    ///
    /// # Errors
    /// When an entry is not a valid group name.
    pub fn parse(text: &'a str) -> Result<Self, InvalidWords> {
        let words: Vec<&str> = text.split(',').map(str::trim).filter(|word| !word.is_empty()).collect();
        let is_name = |word: &&str| {
            let leaves = word.split('/').take(MAX_DEPTH + 1).collect::<Vec<_>>();
            leaves.len() <= MAX_DEPTH
                && word.chars().count() <= MAX_FULL_NAME
                && leaves.iter().all(|leaf| GroupName::parse(leaf).is_ok())
        };
        if words.iter().all(is_name) { Ok(Self(words)) } else { Err(InvalidWords) }
    }

    /// Returns the number of entries.
    pub(crate) const fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the listed groups without duplicates, and the entries that match no group, since groups can be deleted
    /// and renamed.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find(&self, read: &impl Read, realm: &RealmId) -> Result<(Vec<Stored<Groups>>, Vec<&'a str>), Abort> {
        let (mut found, mut missing): (Vec<Stored<Groups>>, _) = (Vec::new(), Vec::new());
        for word in &self.0 {
            let by_id = GroupId::parse(word).map_or(Ok(None), |id| get(read, realm, id))?;
            match by_id.map_or_else(|| by_full_name(read, realm, word), |group| Ok(Some(group)))? {
                Some(group) if found.iter().any(|known| known.key == group.key) => {}
                Some(group) => found.push(group),
                None => missing.push(*word),
            }
        }
        Ok((found, missing))
    }
}

impl Realm {
    /// Returns the groups that users can request when they register.
    #[must_use]
    pub fn registration_groups(&self) -> GroupWords<'_> {
        // The setting was validated when it was set.
        GroupWords::parse(&self.registration_groups).unwrap_or(GroupWords(Vec::new()))
    }

    /// Returns the groups that every new user joins.
    #[must_use]
    pub fn default_groups(&self) -> GroupWords<'_> {
        GroupWords::parse(&self.default_groups).unwrap_or(GroupWords(Vec::new()))
    }

    /// Returns the groups whose members must have a second factor.
    #[must_use]
    pub fn second_factor_groups(&self) -> GroupWords<'_> {
        GroupWords::parse(&self.second_factor_groups).unwrap_or(GroupWords(Vec::new()))
    }
}

/// Returns whether users can request this group when they register.
pub(crate) fn takes_applications(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<bool, Abort> {
    let Some(stored) = realm::get(read, realm)? else { return Ok(false) };
    let (groups, _) = stored.row.registration_groups().find(read, realm)?;
    Ok(groups.iter().any(|group| group.key.1 == id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_stand_between_commas() {
        for (text, words) in [
            ("", vec![]),
            (" , ", vec![]),
            ("cms", vec!["cms"]),
            (" cms/Data analysis ,\nLHCb, ", vec!["cms/Data analysis", "LHCb"]),
        ] {
            assert_eq!(GroupWords::parse(text), Ok(GroupWords(words)), "{text:?}");
        }
        for bad in ["/cms", "cms/", "a//b", ".a", "a\0", &"a/".repeat(99)] {
            assert_eq!(GroupWords::parse(bad), Err(InvalidWords), "{bad:?}");
        }
    }
}
