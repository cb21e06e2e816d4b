//! Decides who must have a second factor under their realm's settings. Clients have their own requirement in their
//! record.

use raft_store_core::{Abort, Read, Stored};

use super::record::get;
use crate::access;
use crate::group::Memberships;
use crate::ids::RealmId;
use crate::realm::{Realm, SecondFactorFor};
use crate::role::Role;
use crate::user::{self, Users};

/// Returns whether the realm requires a second factor of this user. `realm` must be the user's realm.
///
/// # Errors
/// When storage fails.
pub fn is_required(read: &impl Read, realm: &Realm, person: &Stored<Users>) -> Result<bool, Abort> {
    let (id, user) = &person.key;
    let roles = || access::privileges(read, person);
    let administers =
        |role| matches!(role, Role::Administrator | Role::PeopleAdministrator | Role::ClientAdministrator);
    let by_role = match realm.second_factor_for()? {
        SecondFactorFor::Nobody => false,
        SecondFactorFor::Administrators => roles()?.into_iter().any(administers),
        SecondFactorFor::Roles => !roles()?.is_empty(),
        // A service account has no phone. With a role, however, it is as valuable as a human user's account.
        SecondFactorFor::Everybody => !person.row.service_account || !roles()?.is_empty(),
    };
    if by_role {
        return Ok(true);
    }
    for group in realm.second_factor_groups().find(read, id)?.0 {
        if read.get::<Memberships>(&(id.clone(), *user, group.key.1))?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether this user, if a factor is required of them, must open an emailed link before adding their first one.
/// Otherwise a stolen password would be enough to add it, as it is when the realm sends no email or the user has no
/// address.
#[must_use]
pub fn first_takes_mail(realm: &Realm, person: &Stored<Users>) -> bool {
    !realm.mail_language.is_empty() && person.row.primary_email().is_some()
}

/// Returns whether these settings would require a factor of every administrator while none of them has one. Adding a
/// factor may need an email, and no administrator would be left to fix the settings if it does not arrive.
pub(crate) fn shuts_out_administrators(read: &impl Read, id: &RealmId, realm: &Realm) -> Result<bool, Abort> {
    let all = user::active_administrators(read, id)?;
    for one in &all {
        if !is_required(read, realm, one)? || !get(read, id, one.key.1)?.is_empty() {
            return Ok(false);
        }
    }
    Ok(!all.is_empty())
}
