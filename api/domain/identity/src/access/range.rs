//! Restricts an identity source's view of a realm to its own users and groups, in the form in which the source knows
//! them.

use raft_store_core::{Abort, Read, Stored, View};

use super::caller::{Caller, Shown};
use crate::group::{self, Groups};
use crate::ids::{GroupId, MAX_MANAGER_ID, ManagerId, RealmId};
use crate::text::fold;
use crate::user::{self, Managed, Status, Users};

/// Number of groups read per batch.
const STEP: usize = 500;

/// An identity source's id, zero-padded into an array so that it is `Copy`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Range([u8; MAX_MANAGER_ID]);

impl Range {
    /// Returns the filter for a caller with a SCIM key. `None` means that the caller's view is unrestricted.
    pub(super) fn of(caller: &Caller) -> Option<Self> {
        let id = caller.manager().filter(|_| matches!(caller.shown, Shown::ScimKey(..)))?;
        let mut bytes = [0; MAX_MANAGER_ID];
        bytes.iter_mut().zip(id.as_str().bytes()).for_each(|(to, from)| *to = from);
        Some(Self(bytes))
    }

    fn name(&self) -> &str {
        std::str::from_utf8(&self.0).unwrap_or_default().trim_end_matches('\0')
    }

    pub(super) fn manager(&self) -> Result<ManagerId, Abort> {
        ManagerId::parse(self.name()).map_err(|_| Abort::corrupt("identity source"))
    }

    /// Returns the user if they belong to the source, with the name and status that the source gave them. The source
    /// would mistake any other values for its own.
    pub(super) fn person(&self, mut person: Stored<Users>) -> Option<Stored<Users>> {
        let managed = person.row.managed.as_ref().filter(|managed| managed.manager == self.name())?;
        person.row.status = if managed.suspended { Status::Suspended } else { Status::Active }.stored();
        person.row.user_name.clone_from(&managed.login);
        Some(person)
    }

    /// Finds the user whom the source knows by this name.
    pub(super) fn by_name(
        &self,
        read: &impl Read,
        realm: &RealmId,
        name: &str,
    ) -> Result<Option<Stored<Users>>, Abort> {
        let found = match user::by_identity(read, realm, Managed::by_login(&self.manager()?, name))? {
            // A user whose account was created at sign-in.
            None => user::by_name(read, realm, name)?,
            sent => sent,
        };
        let is_named = |person: &Stored<Users>| fold::user_name(&person.row.user_name) == fold::user_name(name);
        Ok(found.and_then(|person| self.person(person)).filter(is_named))
    }

    /// Returns the group if it belongs to the source. A group directly below one that is not the source's is returned
    /// without a parent.
    pub(super) fn group(&self, read: &impl Read, mut group: Stored<Groups>) -> Result<Option<Stored<Groups>>, Abort> {
        if group.row.manager != self.name() {
            return Ok(None);
        }
        let parent = group.row.parent().map(|id| group::get(read, &group.key.0, id)).transpose()?.flatten();
        if parent.is_some_and(|parent| parent.row.manager != self.name()) {
            group.row.parent.clear();
        }
        Ok(Some(group))
    }

    /// Lists at most `limit` of the source's groups after `after`, ordered by id.
    pub(super) fn groups(
        &self,
        view: &View<'_>,
        realm: &RealmId,
        mut after: Option<GroupId>,
        limit: usize,
    ) -> Result<Vec<Stored<Groups>>, Abort> {
        let mut found = Vec::new();
        while found.len() < limit {
            let page = group::list(view, realm, after, STEP)?;
            let Some(last) = page.last() else { break };
            after = Some(last.key.1);
            for group in page {
                found.extend(self.group(view, group)?);
            }
        }
        found.truncate(limit);
        Ok(found)
    }
}
