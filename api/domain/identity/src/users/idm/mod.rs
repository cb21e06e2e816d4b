//! Identity managers: directories and providers from which people come.
//!
//! Here are their records, and what sessions and tokens rest on: whose a person is, and who has suspended them. What their settings
//! mean is in `woad-identity-sources`. Somebody without a [`Managed`](crate::user::Managed) belongs to the realm itself.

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

/// From which level on there are any: nodes of 0.2 would let their people in by a password that is kept here.
pub const SINCE: Level = Level::PEOPLE;

/// One identity manager.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: &ManagerId) -> Result<Option<Stored<IdentityManagers>>, Abort> {
    if read.level() < SINCE { Ok(None) } else { read.get::<IdentityManagers>(&(realm.clone(), id.clone())) }
}

/// All of a realm, by id.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<IdentityManagers>>, Abort> {
    if read.level() < SINCE { Ok(Vec::new()) } else { read.all::<ManagersOfRealm>(realm) }
}

/// The identity manager that checks this person's password; `None`: it is kept here, if they have one.
///
/// # Errors
/// When storage fails.
pub fn checker_of(read: &impl Read, person: &Stored<Users>) -> Result<Option<ManagerId>, Abort> {
    let Some(id) = person.row.manager()? else { return Ok(None) };
    Ok(get(read, &person.key.0, &id)?.is_some_and(|manager| manager.row.checks_passwords).then_some(id))
}

/// Whether a user's identity source is deleted, no longer lists them, or last authenticated them too long ago.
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
