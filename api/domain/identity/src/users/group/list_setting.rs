//! Lists of groups in realm settings, such as the groups that users can request at registration and the default groups.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::lookup::{find_by_full_name, get};
use super::name::{GroupName, MAX_DEPTH, MAX_FULL_NAME};
use super::record::Groups;
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId};
use crate::realms::realm::{self, Realm};

/// A comma-separated list of groups, each given by full name or ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupList<'a>(Vec<&'a str>);

/// The error for a list that contains an invalid group name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a list of groups")]
pub struct InvalidGroupListError;

impl<'a> GroupList<'a> {
    /// Parses the value of a setting.
    ///
    /// # Errors
    /// When an entry is not a valid group name.
    pub fn parse(text: &'a str) -> Result<Self, InvalidGroupListError> {
        let entries: Vec<&str> = text.split(',').map(str::trim).filter(|entry| !entry.is_empty()).collect();
        let is_name = |entry: &&str| {
            let leaves = entry.split('/').take(MAX_DEPTH + 1).collect::<Vec<_>>();
            leaves.len() <= MAX_DEPTH
                && entry.chars().count() <= MAX_FULL_NAME
                && leaves.iter().all(|leaf| GroupName::parse(leaf).is_ok())
        };
        if entries.iter().all(is_name) { Ok(Self(entries)) } else { Err(InvalidGroupListError) }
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
    pub fn resolve(
        &self,
        read: &dyn Read,
        realm: &RealmId,
    ) -> Result<(Vec<StoredRecord<Groups>>, Vec<&'a str>), AbortError> {
        let mut found: Vec<StoredRecord<Groups>> = Vec::new();
        let mut missing = Vec::new();
        for entry in &self.0 {
            let by_id = GroupId::parse(entry).map_or(Ok(None), |id| get(read, realm, id))?;
            match by_id.map_or_else(|| find_by_full_name(read, realm, entry), |group| Ok(Some(group)))? {
                Some(group) if found.iter().any(|existing| existing.key == group.key) => {}
                Some(group) => found.push(group),
                None => missing.push(*entry),
            }
        }
        Ok((found, missing))
    }
}

impl Realm {
    /// Returns the groups that users can request when they register.
    #[must_use]
    pub fn registration_groups(&self) -> GroupList<'_> {
        // The setting was validated when it was set.
        GroupList::parse(&self.registration_groups).unwrap_or(GroupList(Vec::new()))
    }

    /// Returns the groups that every new user joins.
    #[must_use]
    pub fn default_groups(&self) -> GroupList<'_> {
        GroupList::parse(&self.default_groups).unwrap_or(GroupList(Vec::new()))
    }

    /// Returns the groups whose members must have a second factor.
    #[must_use]
    pub fn second_factor_groups(&self) -> GroupList<'_> {
        GroupList::parse(&self.second_factor_groups).unwrap_or(GroupList(Vec::new()))
    }
}

/// Returns whether users can request this group when they register.
pub(crate) fn is_registration_group(read: &dyn Read, realm: &RealmId, id: GroupId) -> Result<bool, AbortError> {
    let Some(stored) = realm::get(read, realm)? else { return Ok(false) };
    let (groups, _) = stored.row.registration_groups().resolve(read, realm)?;
    Ok(groups.iter().any(|group| group.id() == id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_are_separated_by_commas() {
        for (text, entries) in [
            ("", vec![]),
            (" , ", vec![]),
            ("cms", vec!["cms"]),
            (" cms/Data analysis ,\nLHCb, ", vec!["cms/Data analysis", "LHCb"]),
        ] {
            assert_eq!(GroupList::parse(text), Ok(GroupList(entries)), "{text:?}");
        }
        for bad in ["/cms", "cms/", "a//b", ".a", "a\0", &"a/".repeat(99)] {
            assert_eq!(GroupList::parse(bad), Err(InvalidGroupListError), "{bad:?}");
        }
    }
}
