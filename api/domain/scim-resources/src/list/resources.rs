//! Reads users and groups through a common interface.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Stored, View};
use woad_identity::access::Seen;
use woad_identity::group::Groups;
use woad_identity::user::Users;
use woad_identity::{GroupId, UserId};

use crate::filter::Lookup;
use crate::limits::MAX_SCANNED;
use crate::render::{Renderer, Shown, TooManyMembers};
use crate::schema::{GROUPS, ResourceType};

/// The stored record of a user or a group.
pub enum Record {
    /// A user's record.
    User(Box<Stored<Users>>),
    /// A group's record.
    Group(Box<Stored<Groups>>),
}

impl Record {
    /// Returns the record's ID.
    pub(super) const fn id(&self) -> [u8; 16] {
        match self {
            Self::User(stored) => stored.key.1.0,
            Self::Group(stored) => stored.key.1.0,
        }
    }

    /// Renders the record as a SCIM resource.
    ///
    /// # Errors
    /// Inner: when it has too many members or groups for this response. Outer: when storage fails.
    pub fn show(&self, renderer: &Renderer<'_>) -> Result<Result<Shown, TooManyMembers>, Abort> {
        match self {
            Self::User(stored) => renderer.user(stored),
            Self::Group(stored) => renderer.group(stored),
        }
    }
}

/// A reader for the records of one resource type in one realm.
pub struct Records<'a> {
    /// The caller's read access.
    pub seen: Seen<'a, View<'a>>,
    /// The resource type.
    pub kind: &'static ResourceType,
}

impl Records<'_> {
    fn is_group(&self) -> bool {
        self.kind.name == GROUPS.name
    }

    /// Returns the record with this ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(&self, id: [u8; 16]) -> Result<Option<Record>, Abort> {
        Ok(if self.is_group() {
            self.seen.group(GroupId(id))?.map(Box::new).map(Record::Group)
        } else {
            self.seen.user(UserId(id))?.map(Box::new).map(Record::User)
        })
    }

    /// Returns at most `limit` records with IDs greater than `after`, sorted by ID.
    pub(super) fn after(&self, after: Option<[u8; 16]>, limit: usize) -> Result<Vec<Record>, Abort> {
        Ok(if self.is_group() {
            let page = self.seen.groups(after.map(GroupId), limit)?;
            page.into_iter().map(Box::new).map(Record::Group).collect()
        } else {
            let page = self.seen.users(after.map(UserId), limit)?;
            page.into_iter().map(Box::new).map(Record::User).collect()
        })
    }

    /// Returns at most `limit` members of a group with IDs greater than `after`, sorted by ID.
    pub(super) fn in_group(&self, group: &str, after: Option<[u8; 16]>, limit: usize) -> Result<Vec<Record>, Abort> {
        let Ok(group) = GroupId::parse(group) else { return Ok(Vec::new()) };
        let mut out = Vec::new();
        for member in self.seen.members(group, after.map(UserId), limit)? {
            out.extend(self.get(member.key.1.0)?);
        }
        Ok(out)
    }

    /// Returns the records that the index lookups find, without duplicates. For a group with more than [`MAX_SCANNED`]
    /// members, only one more than that is returned.
    pub(super) fn found(&self, lookups: &[Lookup]) -> Result<Vec<Record>, Abort> {
        let mut seen = BTreeSet::new();
        let mut out = Vec::new();
        for lookup in lookups {
            let found = if self.is_group() { self.groups(lookup)? } else { self.users(lookup)? };
            out.extend(found.into_iter().filter(|record| seen.insert(record.id())));
        }
        Ok(out)
    }

    fn users(&self, lookup: &Lookup) -> Result<Vec<Record>, Abort> {
        let found = match lookup {
            Lookup::Id(text) => match UserId::parse(text) {
                Ok(id) => self.seen.user(id)?.into_iter().collect(),
                Err(_) => Vec::new(),
            },
            Lookup::UserName(name) => self.seen.user_by_name(name)?.into_iter().collect(),
            Lookup::Email(email) => self.seen.users_by_email(email)?,
            Lookup::ExternalId(id) => self.seen.users_by_external_id(id)?,
            Lookup::InGroup(text) => match GroupId::parse(text) {
                Ok(id) => {
                    let members = self.seen.members(id, None, MAX_SCANNED + 1)?;
                    let mut users = Vec::with_capacity(members.len());
                    for member in members {
                        users.extend(self.seen.user(member.key.1)?);
                    }
                    users
                }
                Err(_) => Vec::new(),
            },
            Lookup::WithMember(_) => Vec::new(),
        };
        Ok(found.into_iter().map(Box::new).map(Record::User).collect())
    }

    fn groups(&self, lookup: &Lookup) -> Result<Vec<Record>, Abort> {
        let found = match lookup {
            Lookup::Id(text) => match GroupId::parse(text) {
                Ok(id) => self.seen.group(id)?.into_iter().collect(),
                Err(_) => Vec::new(),
            },
            Lookup::ExternalId(id) => self.seen.groups_by_external_id(id)?,
            Lookup::WithMember(text) => match UserId::parse(text) {
                Ok(id) => {
                    let mut groups = Vec::new();
                    for membership in self.seen.memberships_of(id)? {
                        groups.extend(self.seen.group(membership.key.2)?);
                    }
                    groups
                }
                Err(_) => Vec::new(),
            },
            Lookup::UserName(_) | Lookup::Email(_) | Lookup::InGroup(_) => Vec::new(),
        };
        Ok(found.into_iter().map(Box::new).map(Record::Group).collect())
    }
}
