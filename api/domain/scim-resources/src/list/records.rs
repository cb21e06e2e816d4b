//! Reads users and groups through a common interface.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::ReadAccess;
use woad_identity::users::group::Groups;
use woad_identity::users::user::Users;
use woad_identity::{GroupId, RecordKey as _, UserId};

use crate::filter::IndexLookup;
use crate::limits::MAX_SCANNED;
use crate::render::{RenderedResource, Renderer, TooManyMembersError};
use crate::schema::{GROUPS, ResourceType};

/// The stored record of a user or a group.
pub enum ResourceRecord {
    /// A user's record.
    User(Box<StoredRecord<Users>>),
    /// A group's record.
    Group(Box<StoredRecord<Groups>>),
}

impl ResourceRecord {
    /// Returns the record's ID.
    pub(super) fn id(&self) -> [u8; 16] {
        match self {
            Self::User(stored) => stored.id().0,
            Self::Group(stored) => stored.id().0,
        }
    }

    /// Renders the record as a SCIM resource.
    ///
    /// # Errors
    /// Inner error: when it has too many members or groups for this response. Outer error: when storage fails.
    pub fn render(&self, renderer: &Renderer<'_>) -> Result<Result<RenderedResource, TooManyMembersError>, AbortError> {
        match self {
            Self::User(stored) => renderer.render_user(stored),
            Self::Group(stored) => renderer.render_group(stored),
        }
    }
}

/// A reader for the records of one resource type in one realm.
pub struct RecordReader<'a> {
    /// The caller's read access.
    pub access: ReadAccess<'a, View<'a>>,
    /// The resource type.
    pub resource_type: &'static ResourceType,
}

impl RecordReader<'_> {
    fn is_group(&self) -> bool {
        self.resource_type.name == GROUPS.name
    }

    /// Returns the record with this ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get(&self, id: [u8; 16]) -> Result<Option<ResourceRecord>, AbortError> {
        Ok(if self.is_group() {
            self.access.group(GroupId(id))?.map(Box::new).map(ResourceRecord::Group)
        } else {
            self.access.user(UserId(id))?.map(Box::new).map(ResourceRecord::User)
        })
    }

    /// Returns at most `limit` records with IDs greater than `after`, sorted by ID.
    pub(super) fn list_after(&self, after: Option<[u8; 16]>, limit: usize) -> Result<Vec<ResourceRecord>, AbortError> {
        Ok(if self.is_group() {
            let page = self.access.groups(after.map(GroupId), limit)?;
            page.into_iter().map(Box::new).map(ResourceRecord::Group).collect()
        } else {
            let page = self.access.users(after.map(UserId), limit)?;
            page.into_iter().map(Box::new).map(ResourceRecord::User).collect()
        })
    }

    /// Returns at most `limit` members of a group with IDs greater than `after`, sorted by ID.
    pub(super) fn list_group_members(
        &self,
        group: &str,
        after: Option<[u8; 16]>,
        limit: usize,
    ) -> Result<Vec<ResourceRecord>, AbortError> {
        let Ok(group) = GroupId::parse(group) else { return Ok(Vec::new()) };
        let mut out = Vec::new();
        for member in self.access.members(group, after.map(UserId), limit)? {
            out.extend(self.get(member.user_id().0)?);
        }
        Ok(out)
    }

    /// Returns the records that the index lookups find, without duplicates. For a group with more than [`MAX_SCANNED`]
    /// members, only one more than that is returned.
    pub(super) fn find_by_lookups(&self, lookups: &[IndexLookup]) -> Result<Vec<ResourceRecord>, AbortError> {
        let mut seen_ids = BTreeSet::new();
        let mut out = Vec::new();
        for lookup in lookups {
            let records = if self.is_group() { self.find_groups(lookup)? } else { self.find_users(lookup)? };
            out.extend(records.into_iter().filter(|record| seen_ids.insert(record.id())));
        }
        Ok(out)
    }

    fn find_users(&self, lookup: &IndexLookup) -> Result<Vec<ResourceRecord>, AbortError> {
        let matched_users = match lookup {
            IndexLookup::Id(text) => match UserId::parse(text) {
                Ok(id) => self.access.user(id)?.into_iter().collect(),
                Err(_) => Vec::new(),
            },
            IndexLookup::UserName(name) => self.access.user_by_name(name)?.into_iter().collect(),
            IndexLookup::Email(email) => self.access.users_by_email(email)?,
            IndexLookup::ExternalId(id) => self.access.users_by_external_id(id)?,
            IndexLookup::InGroup(text) => match GroupId::parse(text) {
                Ok(id) => {
                    let members = self.access.members(id, None, MAX_SCANNED + 1)?;
                    let mut users = Vec::with_capacity(members.len());
                    for member in members {
                        users.extend(self.access.user(member.user_id())?);
                    }
                    users
                }
                Err(_) => Vec::new(),
            },
            IndexLookup::WithMember(_) => Vec::new(),
        };
        Ok(matched_users.into_iter().map(Box::new).map(ResourceRecord::User).collect())
    }

    fn find_groups(&self, lookup: &IndexLookup) -> Result<Vec<ResourceRecord>, AbortError> {
        let matched_groups = match lookup {
            IndexLookup::Id(text) => match GroupId::parse(text) {
                Ok(id) => self.access.group(id)?.into_iter().collect(),
                Err(_) => Vec::new(),
            },
            IndexLookup::ExternalId(id) => self.access.groups_by_external_id(id)?,
            IndexLookup::WithMember(text) => match UserId::parse(text) {
                Ok(id) => {
                    let mut groups = Vec::new();
                    for membership in self.access.user_memberships(id)? {
                        groups.extend(self.access.group(membership.group_id())?);
                    }
                    groups
                }
                Err(_) => Vec::new(),
            },
            IndexLookup::UserName(_) | IndexLookup::Email(_) | IndexLookup::InGroup(_) => Vec::new(),
        };
        Ok(matched_groups.into_iter().map(Box::new).map(ResourceRecord::Group).collect())
    }
}
