//! Who has to have a second factor, by the rules of their realm. Clients have a rule of their own in their record.

use raft_store_core::{Abort, Read, Stored};

use super::record::get;
use crate::access;
use crate::group::Memberships;
use crate::ids::RealmId;
use crate::realm::{Realm, SecondFactorFor};
use crate::role::Role;
use crate::user::{self, Users};

/// Whether the realm requires a second factor of this person. `realm` is the person's.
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
        // A program has no telephone. With a role its account is worth as much as a person's.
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

/// Whether this person, where a factor is required of them, has to open a link in a mail before they add their first one.
/// Otherwise a stolen password would be enough to add it. Without mails or an address, it is.
#[must_use]
pub fn first_takes_mail(realm: &Realm, person: &Stored<Users>) -> bool {
    !realm.mail_language.is_empty() && person.row.primary_email().is_some()
}

/// Whether these rules would ask every administrator for a factor that none of them has. Adding one may need a mail, and nobody
/// would be left to mend it if none arrives.
pub(crate) fn shuts_out_administrators(read: &impl Read, id: &RealmId, realm: &Realm) -> Result<bool, Abort> {
    let all = user::active_administrators(read, id)?;
    for one in &all {
        if !is_required(read, realm, one)? || !get(read, id, one.key.1)?.is_empty() {
            return Ok(false);
        }
    }
    Ok(!all.is_empty())
}
