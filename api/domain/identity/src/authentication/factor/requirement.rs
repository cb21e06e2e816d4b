//! Decides who must have a second factor under their realm's settings. Clients have their own requirement in their
//! record.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::record::get;
use crate::RecordKey as _;
use crate::access;
use crate::ids::RealmId;
use crate::realms::realm::{MfaRequirement, Realm};
use crate::users::admin_role::Role;
use crate::users::group::Memberships;
use crate::users::user::{self, Users};

/// Returns whether the realm requires a second factor of this user. `realm` must be the user's realm.
///
/// # Errors
/// When storage fails.
pub fn is_required(read: &dyn Read, realm: &Realm, account: &StoredRecord<Users>) -> Result<bool, AbortError> {
    let (id, user_id) = &account.key;
    let load_roles = || access::user_privileges(read, account);
    let is_admin_role =
        |role| matches!(role, Role::Administrator | Role::UserAdministrator | Role::ClientAdministrator);
    let by_role = match realm.second_factor_for()? {
        MfaRequirement::Optional => false,
        MfaRequirement::Administrators => load_roles()?.into_iter().any(is_admin_role),
        MfaRequirement::RoleHolders => !load_roles()?.is_empty(),
        // A service account has no phone. With a role, however, it is as valuable as a human user's account.
        MfaRequirement::AllUsers => !account.row.service_account || !load_roles()?.is_empty(),
    };
    if by_role {
        return Ok(true);
    }
    // A membership counts before it starts: refresh tokens that are issued now will later carry the group.
    for group in realm.second_factor_groups().resolve(read, id)?.0 {
        if read.get::<Memberships>(&(id.clone(), *user_id, group.id()))?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether this user, if a factor is required of them, must open an emailed link before adding their first one.
/// Otherwise a stolen password would be enough to add it, as it is when the realm sends no email or the user has no
/// address.
#[must_use]
pub fn first_factor_needs_email(realm: &Realm, account: &StoredRecord<Users>) -> bool {
    !realm.mail_language.is_empty() && account.row.primary_email().is_some()
}

/// Returns whether these settings would require a factor of every administrator while none of them has one. Adding a
/// factor may need an email, and no administrator would be left to fix the settings if it does not arrive.
pub(crate) fn locks_out_administrators(read: &dyn Read, id: &RealmId, realm: &Realm) -> Result<bool, AbortError> {
    let administrators = user::active_administrators(read, id)?;
    for administrator in &administrators {
        if !is_required(read, realm, administrator)? || !get(read, id, administrator.id())?.is_empty() {
            return Ok(false);
        }
    }
    Ok(!administrators.is_empty())
}
