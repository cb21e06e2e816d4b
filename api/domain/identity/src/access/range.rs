//! What an identity manager sees of a realm: its own people and groups, as it knows them.

use raft_store_core::{Abort, Read, Stored, View};

use super::caller::{Caller, Shown};
use crate::group::{self, Groups};
use crate::ids::{GroupId, MAX_MANAGER_ID, ManagerId, RealmId};
use crate::text::fold;
use crate::user::{self, Managed, Status, Users};

/// Groups that are read at once.
const STEP: usize = 500;

/// An identity manager's id, filled with zeros so that it can be copied.
#[derive(Clone, Copy, Debug)]
pub(super) struct Range([u8; MAX_MANAGER_ID]);

impl Range {
    /// That of a caller with a key; `None`: the caller sees everybody.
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
        ManagerId::parse(self.name()).map_err(|_| Abort::corrupt("identity manager"))
    }

    /// A person of the manager, with the name and the status that it gave them: it would take any other for its own.
    pub(super) fn person(&self, mut person: Stored<Users>) -> Option<Stored<Users>> {
        let managed = person.row.managed.as_ref().filter(|managed| managed.manager == self.name())?;
        person.row.status = if managed.suspended { Status::Suspended } else { Status::Active }.stored();
        person.row.user_name.clone_from(&managed.login);
        Some(person)
    }

    /// The person whom the manager knows by this name.
    pub(super) fn by_name(
        &self,
        read: &impl Read,
        realm: &RealmId,
        name: &str,
    ) -> Result<Option<Stored<Users>>, Abort> {
        let found = match user::by_identity(read, realm, Managed::by_login(&self.manager()?, name))? {
            // Somebody whose account was made at a sign-in.
            None => user::by_name(read, realm, name)?,
            sent => sent,
        };
        let is_named = |person: &Stored<Users>| fold::user_name(&person.row.user_name) == fold::user_name(name);
        Ok(found.and_then(|person| self.person(person)).filter(is_named))
    }

    /// A group of the manager. One that lies right below a group of the realm has no parent.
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

    /// At most `limit` of its groups by id, after `after`.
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
