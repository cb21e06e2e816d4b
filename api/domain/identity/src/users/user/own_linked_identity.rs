//! Self-service unlinking of accounts at other identity providers. Unlinking a certificate shares the error type.

use raft_store_core::{AbortError, StoredRecord, Tx};

use super::linked_identity::{UnlinkIdentityError, unlink_identity};
use super::lookup;
use super::parts::LinkedIdentity;
use super::record::Users;
use crate::access::Caller;
use crate::authentication::{factor, password};
use crate::ids::{RealmId, UserId};
use crate::realms::realm;
use crate::{TxResult, fail};

/// An error from a user unlinking one of their own identities.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnlinkOwnIdentityError {
    /// See [`UnlinkIdentityError`].
    #[error(transparent)]
    Unlink(#[from] UnlinkIdentityError),
    /// The identity is the user's only way to sign in.
    #[error("the account would be left without a way to sign in")]
    LastSignInMethod,
}

/// Returns whether the user can sign in without a certificate or an account at another provider.
pub(super) fn has_password_or_passkey(tx: &Tx<'_>, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
    let factors = factor::get(tx, realm, id)?;
    Ok(password::load_hash(tx, realm, id)?.is_some()
        || realm::get(tx, realm)?.is_some_and(|realm| factors.has_passwordless_passkey(&realm.row)))
}

/// Unlinks an account at another provider, unless it is the user's only way to sign in. For a SAML IdP, all of the
/// user's identifiers there are unlinked, because a remaining one would bring the others back.
///
/// # Errors
/// Returns [`UnlinkOwnIdentityError`] as the inner error, in which case nothing is written.
pub fn unlink_own_identity(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &LinkedIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UnlinkOwnIdentityError> {
    let row = lookup::get(tx, realm, id)?.map_or_default(|stored| stored.row);
    let is_sibling = |linked: &&LinkedIdentity| {
        (linked.kind, identity.kind) == (LinkedIdentity::SAML, LinkedIdentity::SAML) && linked.issuer == identity.issuer
    };
    let other_identities = || row.linked.iter().filter(|linked| linked.identity_key() != identity.identity_key());
    if row.certificates.is_empty()
        && other_identities().all(|linked| is_sibling(&linked))
        && !has_password_or_passkey(tx, realm, id)?
    {
        return fail(UnlinkOwnIdentityError::LastSignInMethod);
    }
    // If `identity` is not linked to the user, nothing is committed.
    for sibling in other_identities().filter(is_sibling) {
        let _ = unlink_identity(tx, realm, id, sibling, caller)?;
    }
    Ok(unlink_identity(tx, realm, id, identity, caller)?.map(|result| result.map_err(UnlinkOwnIdentityError::from)))
}
