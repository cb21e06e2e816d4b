//! Restricts an identity source's view of a realm to its own users and groups, in the form in which the source knows
//! them.

use raft_store_core::{AbortError, Read, StoredRecord, View};

use super::caller::{Caller, CallerCredential};
use crate::RecordKey as _;
use crate::ids::{GroupId, MAX_SOURCE_ID, RealmId, SourceId};
use crate::text::fold;
use crate::users::group::{self, Groups};
use crate::users::user::{self, SourceLink, UserStatus, Users};

/// Number of groups read per batch.
const GROUP_BATCH_SIZE: usize = 500;

/// An identity source's ID, zero-padded into an array so that it is `Copy`.
#[derive(Clone, Copy, Debug)]
pub(super) struct SourceFilter([u8; MAX_SOURCE_ID]);

impl SourceFilter {
    /// Returns the filter for a caller with a SCIM key. `None` means that the caller's view is unrestricted.
    pub(super) fn for_caller(caller: &Caller) -> Option<Self> {
        let id = caller.source_id().filter(|_| matches!(caller.credential, CallerCredential::ScimKey(..)))?;
        let mut bytes = [0; MAX_SOURCE_ID];
        bytes.iter_mut().zip(id.as_str().bytes()).for_each(|(to, from)| *to = from);
        Some(Self(bytes))
    }

    fn name(&self) -> &str {
        std::str::from_utf8(&self.0).unwrap_or_default().trim_end_matches('\0')
    }

    pub(super) fn source_id(&self) -> Result<SourceId, AbortError> {
        SourceId::parse(self.name()).map_err(|_| AbortError::corrupt("identity source"))
    }

    /// Returns the user if they belong to the source, with the name and status that the source gave them. The source
    /// would mistake any other values for its own.
    pub(super) fn filter_user(&self, mut user: StoredRecord<Users>) -> Option<StoredRecord<Users>> {
        let managed = user.row.managed.as_ref().filter(|managed| managed.source_id == self.name())?;
        user.row.status = if managed.suspended { UserStatus::Suspended } else { UserStatus::Active }.to_stored();
        user.row.user_name.clone_from(&managed.login);
        Some(user)
    }

    /// Finds the user whom the source knows by this name.
    pub(super) fn find_user_by_name(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        name: &str,
    ) -> Result<Option<StoredRecord<Users>>, AbortError> {
        let stored = match user::find_by_identity(read, realm, SourceLink::login_key(&self.source_id()?, name))? {
            // A user whose account was created at sign-in.
            None => user::find_by_name(read, realm, name)?,
            provisioned => provisioned,
        };
        let has_name = |user: &StoredRecord<Users>| fold::user_name(&user.row.user_name) == fold::user_name(name);
        Ok(stored.and_then(|user| self.filter_user(user)).filter(has_name))
    }

    /// Returns the group if it belongs to the source. A group directly below one that is not the source's is returned
    /// without a parent.
    pub(super) fn filter_group(
        &self,
        read: &dyn Read,
        mut group: StoredRecord<Groups>,
    ) -> Result<Option<StoredRecord<Groups>>, AbortError> {
        if group.row.source != self.name() {
            return Ok(None);
        }
        let parent = group.row.parent().map(|id| group::get(read, &group.key.0, id)).transpose()?.flatten();
        if parent.is_some_and(|parent| parent.row.source != self.name()) {
            group.row.parent.clear();
        }
        // A node of release 0.3 may have renamed the group and kept the field.
        if group::GroupName::parse(&group::GroupName::adapt(&group.row.name_at_source))
            .is_ok_and(|name| name.as_str() == group.row.name)
        {
            group.row.name.clone_from(&group.row.name_at_source);
        }
        Ok(Some(group))
    }

    /// Lists at most `limit` of the source's groups after `after`, ordered by ID.
    pub(super) fn list_groups(
        &self,
        view: &View<'_>,
        realm: &RealmId,
        mut after: Option<GroupId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
        let mut users = Vec::new();
        while users.len() < limit {
            let page = group::list(view, realm, after, GROUP_BATCH_SIZE)?;
            let Some(last) = page.last() else { break };
            after = Some(last.id());
            for group in page {
                users.extend(self.filter_group(view, group)?);
            }
        }
        users.truncate(limit);
        Ok(users)
    }
}
