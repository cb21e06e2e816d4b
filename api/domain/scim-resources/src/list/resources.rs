//! Reads users and groups in the same way.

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

/// A record.
pub enum Record {
    /// A person's.
    User(Box<Stored<Users>>),
    /// A group's.
    Group(Box<Stored<Groups>>),
}

impl Record {
    /// Its id.
    pub(super) const fn id(&self) -> [u8; 16] {
        match self {
            Self::User(stored) => stored.key.1.0,
            Self::Group(stored) => stored.key.1.0,
        }
    }

    /// The record as a SCIM resource.
    ///
    /// # Errors
    /// Inner: it has too many members or groups for this answer. Outer: when storage fails.
    pub fn show(&self, renderer: &Renderer<'_>) -> Result<Result<Shown, TooManyMembers>, Abort> {
        match self {
            Self::User(stored) => renderer.user(stored),
            Self::Group(stored) => renderer.group(stored),
        }
    }
}

/// The records of one type in one realm.
pub struct Records<'a> {
    /// What the caller may see.
    pub seen: Seen<'a, View<'a>>,
    /// The type.
    pub kind: &'static ResourceType,
}

impl Records<'_> {
    fn is_group(&self) -> bool {
        self.kind.name == GROUPS.name
    }

    /// The record with this id.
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

    /// At most `limit` records with ids greater than `after`, ordered by id.
    pub(super) fn after(&self, after: Option<[u8; 16]>, limit: usize) -> Result<Vec<Record>, Abort> {
        Ok(if self.is_group() {
            let page = self.seen.groups(after.map(GroupId), limit)?;
            page.into_iter().map(Box::new).map(Record::Group).collect()
        } else {
            let page = self.seen.users(after.map(UserId), limit)?;
            page.into_iter().map(Box::new).map(Record::User).collect()
        })
    }

    /// At most `limit` members of a group with ids greater than `after`, ordered by id.
    pub(super) fn in_group(&self, group: &str, after: Option<[u8; 16]>, limit: usize) -> Result<Vec<Record>, Abort> {
        let Ok(group) = GroupId::parse(group) else { return Ok(Vec::new()) };
        let mut out = Vec::new();
        for member in self.seen.members(group, after.map(UserId), limit)? {
            out.extend(self.get(member.key.1.0)?);
        }
        Ok(out)
    }

    /// The records that the indexes find, without duplicates. Of a group with more than [`MAX_SCANNED`] members, only
    /// one more than that is returned.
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
