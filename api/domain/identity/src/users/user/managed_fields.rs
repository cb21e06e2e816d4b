//! Protects the values that only a user's identity source may change, and lists a source's users.

use raft_store_core::{AbortError, DuplicateKeyError, StoredRecord, Tx, View};

use super::parts::Provenance;
use super::record::{User, UserByLinkedIdentity, UserStatus, Users};
use super::source_link::{MEMBER, SourceLink};
use crate::access::Caller;
use crate::authentication::password::Passwords;
use crate::ids::{RealmId, SourceId, UserId};

/// The error for changing a value that the user's identity source manages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0} is managed by the user's identity source: change it there")]
pub struct ManagedBySourceError(pub &'static str);

/// Returns whether the user has an identity source and the caller is not that source.
pub(crate) fn is_managed_by_other(row: &User, caller: &Caller) -> bool {
    row.managed.as_ref().is_some_and(|managed| caller.source_id().is_none_or(|id| id.as_str() != managed.source_id))
}

/// Checks that a change to these fields does not touch values that the user's identity source manages.
pub(super) fn check_source_fields(
    old: &User,
    new: &User,
    changed: &[&'static str],
    caller: &Caller,
) -> Result<(), ManagedBySourceError> {
    let Some(managed) = old.managed.as_ref().filter(|_| is_managed_by_other(old, caller)) else { return Ok(()) };
    if let Some(field) = changed.iter().find(|field| managed.fields.iter().any(|source_field| source_field == **field))
    {
        return Err(ManagedBySourceError(field));
    }
    let mut from_source =
        old.attributes.iter().filter(|attribute| attribute.provenance == Provenance::IdentitySource.to_stored());
    if from_source.all(|attribute| new.attributes.contains(attribute)) {
        Ok(())
    } else {
        Err(ManagedBySourceError("an attribute"))
    }
}

impl User {
    /// Returns whether the user's identity source has suspended them.
    pub(crate) fn is_suspended_by_source(&self) -> bool {
        self.managed.as_ref().is_some_and(|managed| managed.suspended)
    }

    /// Returns whether the user stays inactive even if their identity source resumes them.
    pub(crate) fn is_suspended_locally(&self) -> bool {
        match &self.managed {
            Some(managed) if managed.suspended => managed.suspended_locally,
            _ => self.status != UserStatus::Active.to_stored(),
        }
    }
}

/// Returns the status that results when the caller activates or suspends a user, and records in `row` who has suspended
/// them. The identity source and local administrators can each lift only their own suspension.
pub(super) fn resolve_status(
    row: &mut User,
    active: bool,
    caller: &Caller,
) -> Result<UserStatus, ManagedBySourceError> {
    let is_local = is_managed_by_other(row, caller);
    let suspended_locally = row.is_suspended_locally();
    let is_active = match &mut row.managed {
        None => active,
        Some(managed) if is_local => {
            if managed.suspended && active {
                return Err(ManagedBySourceError("the suspension"));
            }
            managed.suspended_locally = managed.suspended;
            active
        }
        Some(managed) => {
            managed.suspended = !active;
            managed.suspended_locally = !active && suspended_locally;
            active && !suspended_locally
        }
    };
    Ok(if is_active { UserStatus::Active } else { UserStatus::Suspended })
}

/// Writes a user's link to an identity source; `None` makes them a local user. The modification time is unchanged,
/// because nothing visible to others changes.
///
/// # Errors
/// Returns an inner error if the identity source already has another user with that ID or name, and the outer error
/// when storage fails.
pub fn set_source_link(
    tx: &mut Tx<'_>,
    user: &StoredRecord<Users>,
    managed: Option<SourceLink>,
) -> Result<Result<StoredRecord<Users>, DuplicateKeyError>, AbortError> {
    let managed = managed.map(Box::new);
    if user.row.managed == managed {
        return Ok(Ok(user.clone()));
    }
    let key = user.key.clone();
    let row = User { managed, ..user.row.clone() };
    Ok(tx.put::<Users>(key.clone(), row.clone())?.map(|()| StoredRecord::uncommitted(key, row)))
}

/// Deletes the local password of a user who moves to an identity source. Sessions and tokens obtained with it remain
/// valid.
///
/// # Errors
/// When storage fails.
pub fn delete_password(tx: &mut Tx<'_>, user: &StoredRecord<Users>) -> Result<(), AbortError> {
    tx.delete::<Passwords>(&user.key).map(drop)
}

/// Lists at most `limit` users of an identity source in order of ID, starting after `after`. The read is unguarded, so
/// use it only for listings.
///
/// # Errors
/// When storage fails.
pub fn list_by_source(
    view: &View<'_>,
    realm: &RealmId,
    source: &SourceId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let after = after.map(|id| ((realm.clone(), MEMBER, source.to_string(), id.to_string()), (realm.clone(), id)));
    let from = after.as_ref().map(|(index_key, record)| (index_key, record));
    view.page_index::<UserByLinkedIdentity>(&(realm.clone(), MEMBER, source.to_string()), from, limit)
}
