//! Protects the values that only a user's identity source may change, and lists a source's users.

use raft_store_core::{Abort, Stored, Taken, Tx, View};

use super::origin::{MEMBER, Managed};
use super::parts::Provenance;
use super::record::{Status, User, UserByLinkedIdentity, Users};
use crate::access::Caller;
use crate::ids::{ManagerId, RealmId, UserId};
use crate::password::Passwords;

/// The error for changing a value that the user's identity source manages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0} is managed by the user's identity source: change it there")]
pub struct Owned(pub &'static str);

/// Returns whether the user has an identity source and the caller is not that source.
pub(crate) fn is_of_another(row: &User, caller: &Caller) -> bool {
    row.managed.as_ref().is_some_and(|managed| caller.manager().is_none_or(|id| id.as_str() != managed.manager))
}

/// Checks that a change to these fields does not touch values that the user's identity source manages.
pub(super) fn check(old: &User, new: &User, changed: &[&'static str], caller: &Caller) -> Result<(), Owned> {
    let Some(managed) = old.managed.as_ref().filter(|_| is_of_another(old, caller)) else { return Ok(()) };
    if let Some(field) = changed.iter().find(|field| managed.fields.iter().any(|owned| owned == **field)) {
        return Err(Owned(field));
    }
    let mut theirs = old.attributes.iter().filter(|one| one.provenance == Provenance::Upstream.stored());
    if theirs.all(|one| new.attributes.contains(one)) { Ok(()) } else { Err(Owned("an attribute")) }
}

impl User {
    /// Returns whether the user's identity source has suspended them.
    pub(crate) fn is_suspended_by_source(&self) -> bool {
        self.managed.as_ref().is_some_and(|managed| managed.suspended)
    }

    /// Returns whether the user stays inactive even if their identity source resumes them.
    pub(crate) fn is_suspended_locally(&self) -> bool {
        match &self.managed {
            Some(managed) if managed.suspended => managed.suspended_here,
            _ => self.status != Status::Active.stored(),
        }
    }
}

/// Returns the status that results when the caller activates or suspends a user, and records in `row` who has suspended
/// them. The identity source and local administrators can each lift only their own suspension.
pub(super) fn status_for(row: &mut User, active: bool, caller: &Caller) -> Result<Status, Owned> {
    let (is_local, here) = (is_of_another(row, caller), row.is_suspended_locally());
    let is_active = match &mut row.managed {
        None => active,
        Some(managed) if is_local => {
            if managed.suspended && active {
                return Err(Owned("the suspension"));
            }
            managed.suspended_here = managed.suspended;
            active
        }
        Some(managed) => {
            (managed.suspended, managed.suspended_here) = (!active, !active && here);
            active && !here
        }
    };
    Ok(if is_active { Status::Active } else { Status::Suspended })
}

/// Writes a user's link to an identity source; `None` makes them a local user. The modification time is unchanged,
/// because nothing visible to others changes.
///
/// # Errors
/// Returns an inner error if the identity source already has another user with that ID or name, and the outer error
/// when storage fails.
pub fn set_managed(
    tx: &mut Tx<'_>,
    person: &Stored<Users>,
    managed: Option<Managed>,
) -> Result<Result<Stored<Users>, Taken>, Abort> {
    let managed = managed.map(Box::new);
    if person.row.managed == managed {
        return Ok(Ok(person.clone()));
    }
    let (key, row) = (person.key.clone(), User { managed, ..person.row.clone() });
    Ok(tx.put::<Users>(key.clone(), row.clone())?.map(|()| Stored::uncommitted(key, row)))
}

/// Deletes the local password of a user who moves to an identity source. Sessions and tokens obtained with it remain
/// valid.
///
/// # Errors
/// When storage fails.
pub fn forget_password(tx: &mut Tx<'_>, person: &Stored<Users>) -> Result<(), Abort> {
    tx.delete::<Passwords>(&person.key).map(drop)
}

/// Lists at most `limit` users of an identity source in order of ID, starting after `after`. The read is unguarded, so
/// use it only for listings.
///
/// # Errors
/// When storage fails.
pub fn of_manager(
    view: &View<'_>,
    realm: &RealmId,
    manager: &ManagerId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<Stored<Users>>, Abort> {
    let after = after.map(|id| ((realm.clone(), MEMBER, manager.to_string(), id.to_string()), (realm.clone(), id)));
    let from = after.as_ref().map(|(found_by, record)| (found_by, record));
    view.page_index::<UserByLinkedIdentity>(&(realm.clone(), MEMBER, manager.to_string()), from, limit)
}
