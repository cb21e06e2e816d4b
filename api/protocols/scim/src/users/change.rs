//! Steps shared by every operation that changes a user.

use raft_store_core::{Abort, Stored, Tx};
use woad_identity::Caller;
use woad_identity::access::Allowed;
use woad_identity::step::{Step, Stop};
use woad_identity::text::fold;
use woad_identity::user::{self, Email, Provenance, User, UserPatch, Users};

use super::Access;
use super::password::NewPassword;
use crate::call::Call;
use crate::etag::Conditions;
use crate::fault::Fault;

/// Loads the user, provided that the caller may change the record and the `If-Match` and `If-None-Match` conditions
/// hold.
pub(super) fn begin<'c>(
    tx: &Tx<'_>,
    call: &'c Call,
    access: Access,
    conditions: &Conditions,
) -> Result<(Allowed<'c>, Stored<Users>), Stop<Fault>> {
    let allowed = call.may(tx, access.right())?;
    let seen = allowed.see(tx);
    let stored = seen.user(access.id())?.ok_or_else(Fault::not_found)?;
    conditions.check(|| seen.user_revision(&stored))?;
    Ok((allowed, stored))
}

/// Writes the fields and the password atomically.
pub(super) fn write(
    tx: &mut Tx<'_>,
    call: &Call,
    (access, before): (Access, &Stored<Users>),
    patch: UserPatch,
    password: &NewPassword,
) -> Result<(), Stop<Fault>> {
    let provenance = match access {
        Access::Provisioning(_) => Provenance::Provisioning,
        Access::SelfService(_) => Provenance::Themselves,
    };
    let realm = call.realm(tx)?;
    let patch = keeping_doubts(patch, &before.row);
    let stored = match call.supplier(tx)? {
        Some(supplier) => supplier.update(tx, &realm, access.id(), &patch).step()?,
        None => user::update(tx, &realm, access.id(), &patch, None, provenance, &call.caller).step()?,
    };
    password.check(&realm, &stored)?;
    password.write(tx, &stored, &acting(tx, call, access)?)
}

/// Returns the caller on whose authority this user is changed.
pub(super) fn acting(tx: &Tx<'_>, call: &Call, access: Access) -> Result<Caller, Abort> {
    call.supplier(tx)?
        .map_or_else(|| Ok(call.caller.clone()), |supplier| supplier.over_person(tx, access.id()).cloned())
}

/// Keeps existing unverified email addresses unverified: a client does not verify an address by sending the record
/// back.
fn keeping_doubts(mut patch: UserPatch, before: &User) -> UserPatch {
    let doubted = |email: &Email| {
        let same = |old: &&Email| fold::email(&old.value) == fold::email(&email.value);
        before.emails.iter().find(same).is_some_and(|old| !old.verified)
    };
    for email in patch.emails.iter_mut().flatten() {
        email.verified = !doubted(email);
    }
    patch
}
