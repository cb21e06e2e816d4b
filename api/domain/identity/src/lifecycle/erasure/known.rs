//! Checks whether a new account would belong to an erased user.

use raft_store_core::{Abort, Read, Table as _};

use super::mark::{Mark, Marks};
use super::record::{ErasedOfRealm, ErasedPeople, ErasedWithMark};
use crate::ids::{RealmId, UserId};
use crate::user::{self, User};

/// The erasure status of a prospective user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Known {
    /// No erased user matches.
    Nobody,
    /// The user was erased, and can return only if an administrator readmits them.
    Erased,
    /// The user may return, even with their previous id.
    Readmitted,
}

/// Returns the realm's fingerprint hasher, or `None` if no user was ever erased in the realm.
fn marks(read: &impl Read, realm: &RealmId) -> Result<Option<Marks>, Abort> {
    if read.level() < ErasedPeople::SINCE || read.epoch::<ErasedOfRealm>(realm)?.is_none() {
        return Ok(None);
    }
    Marks::of(read, realm).map(Some)
}

fn holds(read: &impl Read, realm: &RealmId, mark: Mark) -> Result<bool, Abort> {
    let found = read.all::<ErasedWithMark>(&(realm.clone(), mark))?;
    Ok(found.iter().any(|erased| erased.row.readmitted_ms == 0))
}

/// Checks whether a new account with this id and record would belong to an erased user.
pub(crate) fn known(read: &impl Read, realm: &RealmId, id: UserId, row: &User) -> Result<Known, Abort> {
    let Some(marks) = marks(read, realm)? else { return Ok(Known::Nobody) };
    let with_id = read.all::<ErasedWithMark>(&(realm.clone(), marks.id(id)))?;
    if with_id.iter().any(|erased| erased.row.readmitted_ms == 0) {
        return Ok(Known::Erased);
    }
    for mark in marks.of_person(row, &[]) {
        if holds(read, realm, mark)? {
            return Ok(Known::Erased);
        }
    }
    Ok(if with_id.is_empty() { Known::Nobody } else { Known::Readmitted })
}

/// Whether this id belonged to an erased user who has not returned with it.
pub(crate) fn is_erased(read: &impl Read, realm: &RealmId, id: UserId) -> Result<bool, Abort> {
    let Some(marks) = marks(read, realm)? else { return Ok(false) };
    let was_erased = !read.all::<ErasedWithMark>(&(realm.clone(), marks.id(id)))?.is_empty();
    Ok(was_erased && user::get(read, realm, id)?.is_none())
}

/// Whether a user name belonged to an erased user.
pub(crate) fn is_name_of_erased(read: &impl Read, realm: &RealmId, name: &str) -> Result<bool, Abort> {
    match marks(read, realm)? {
        Some(marks) => holds(read, realm, marks.login(name)),
        None => Ok(false),
    }
}

/// Whether a certificate, SSH key or external account belonged to an erased user.
pub(crate) fn is_identity_of_erased(
    read: &impl Read,
    realm: &RealmId,
    identity: &(u8, String, String),
) -> Result<bool, Abort> {
    match marks(read, realm)? {
        Some(marks) => holds(read, realm, marks.identity(identity)),
        None => Ok(false),
    }
}
