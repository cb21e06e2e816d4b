//! Identity sources: the directories and identity providers that users come from.
//!
//! This module holds their records, and the facts that sessions and tokens depend on: which source owns a user, and who
//! has suspended them. Their settings are interpreted in `woad-identity-sources`. A user without a
//! [`Managed`](crate::user::Managed) is a local user of the realm.

mod institute;
mod posted_answer;
mod record;
mod scim_key;
mod synchronisation;

#[cfg(test)]
mod golden_test;

use raft_store_core::{Abort, Level, Read, Stored};

pub use institute::{InstituteRecord, Institutes};
pub use posted_answer::{PostedAnswer, PostedAnswers};
pub use record::{IdentityManager, IdentityManagers, ManagersOfRealm};
pub use scim_key::{KeysOfManager, ScimKey, ScimKeys, key_counts, valid_key};
pub use synchronisation::{Feed, Report, Synchronisation, Synchronisations};

use crate::ids::{ManagerId, RealmId};
use crate::user::Users;

/// The cluster level from which identity sources exist. Nodes of 0.2 would let a source's users sign in with a local
/// password.
pub const SINCE: Level = Level::PEOPLE;

/// Returns the identity source with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: &ManagerId) -> Result<Option<Stored<IdentityManagers>>, Abort> {
    if read.level() < SINCE { Ok(None) } else { read.get::<IdentityManagers>(&(realm.clone(), id.clone())) }
}

/// Lists a realm's identity sources in order of ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<IdentityManagers>>, Abort> {
    if read.level() < SINCE { Ok(Vec::new()) } else { read.all::<ManagersOfRealm>(realm) }
}

/// Returns the identity source that verifies this user's password, or `None` if their password, if any, is stored
/// locally.
///
/// # Errors
/// When storage fails.
pub fn checker_of(read: &impl Read, person: &Stored<Users>) -> Result<Option<ManagerId>, Abort> {
    let Some(id) = person.row.manager()? else { return Ok(None) };
    Ok(get(read, &person.key.0, &id)?.is_some_and(|manager| manager.row.checks_passwords).then_some(id))
}

/// Returns whether a user's identity source is deleted, no longer lists them, or last authenticated them too long ago.
pub(crate) fn is_unconfirmed(read: &impl Read, person: &Stored<Users>) -> Result<bool, Abort> {
    let (Some(managed), Some(id)) = (&person.row.managed, person.row.manager()?) else { return Ok(false) };
    if managed.missing {
        return Ok(true);
    }
    Ok(match get(read, &person.key.0, &id)?.map(|manager| manager.row.vouches_for_ms) {
        None => true,
        Some(0) => false,
        Some(counts) => managed.vouched_ms.saturating_add(counts) <= read.now().0,
    })
}
