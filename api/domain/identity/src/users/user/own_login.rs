//! People unlink their own accounts at other providers.

use raft_store_core::{Stored, Tx};

use super::linked::unlink_identity;
use super::lookup;
use super::own_certificate::UnlinkOwnError;
use super::parts::LinkedIdentity;
use super::record::Users;
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::{Decided, password, refuse};

/// Unlinks an account at another provider, unless it is the only way to sign in. At an institute all its identifiers go: one that
/// stayed would bring the others back.
///
/// # Errors
/// Inner: see [`UnlinkOwnError`]; nothing is written then.
pub fn unlink_own_login(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    login: &LinkedIdentity,
    caller: &Caller,
) -> Decided<Stored<Users>, UnlinkOwnError> {
    let row = lookup::get(tx, realm, id)?.map(|stored| stored.row).unwrap_or_default();
    let is_sibling = |one: &&LinkedIdentity| {
        (one.kind, login.kind) == (LinkedIdentity::SAML, LinkedIdentity::SAML) && one.issuer == login.issuer
    };
    let others = || row.linked.iter().filter(|one| one.identity() != login.identity());
    if row.certificates.is_empty() && others().all(|one| is_sibling(&one)) && password::stored(tx, realm, id)?.is_none()
    {
        return refuse(UnlinkOwnError::LastWayIn);
    }
    // If this one is not theirs, nothing is committed.
    for sibling in others().filter(is_sibling) {
        let _ = unlink_identity(tx, realm, id, sibling, caller)?;
    }
    Ok(unlink_identity(tx, realm, id, login, caller)?.map(|done| done.map_err(UnlinkOwnError::from)))
}
