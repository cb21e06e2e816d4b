//! Self-service linking, renewal and unlinking of certificates.

use raft_store_core::{Abort, Read as _, Stored, Tx};

use super::certificate::CertificateIdentity;
use super::linked::{LinkError, NewCertificate, UnlinkError, add_certificate, remove_certificate};
use super::lookup;
use super::parts::Provenance;
use super::record::Users;
use super::update::write;
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::{Decided, password, refuse};

/// An error from a user unlinking one of their own identities.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnlinkOwnError {
    /// See [`UnlinkError`].
    #[error(transparent)]
    Unlink(#[from] UnlinkError),
    /// The identity is the user's only way to sign in.
    #[error("the account would be left without a way to sign in")]
    LastWayIn,
}

/// Links a certificate whose private key the user has proved to possess. A certificate that is already linked keeps its
/// label.
///
/// # Errors
/// Returns [`LinkError`] as the inner error, in which case nothing is written.
pub fn link_own_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> Decided<Stored<Users>, LinkError> {
    let stored = lookup::get(tx, realm, id)?;
    let known = stored.iter().flat_map(|stored| &stored.row.certificates).find(|one| identity.is_of(one));
    let label = known.map(|known| known.label.clone()).unwrap_or_default();
    let new = NewCertificate { identity: identity.clone(), label, primary: false };
    add_certificate(tx, realm, id, &new, Provenance::Themselves, caller)
}

/// Unlinks a certificate, unless it is the user's only way to sign in.
///
/// # Errors
/// Returns [`UnlinkOwnError`] as the inner error, in which case nothing is written.
pub fn unlink_own_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> Decided<Stored<Users>, UnlinkOwnError> {
    let stored = lookup::get(tx, realm, id)?;
    let others = stored.iter().flat_map(|stored| &stored.row.certificates).filter(|one| !identity.is_of(one)).count();
    if others == 0 && password::stored(tx, realm, id)?.is_none() {
        return refuse(UnlinkOwnError::LastWayIn);
    }
    Ok(remove_certificate(tx, realm, id, identity, caller)?.map(|done| done.map_err(UnlinkOwnError::from)))
}

/// Updates a user who has presented one of their certificates: if it expires later than the stored one, it replaces
/// that one. Returns the resulting record.
pub(crate) fn renewed(
    tx: &mut Tx<'_>,
    person: Stored<Users>,
    identity: &CertificateIdentity,
) -> Result<Stored<Users>, Abort> {
    let mut row = person.row.clone();
    let now = tx.now().0;
    let Some(known) = row.certificates.iter_mut().find(|one| identity.is_of(one)) else { return Ok(person) };
    if identity.pem.is_empty() || identity.ends() <= known.ends() {
        return Ok(person);
    }
    known.pem.clone_from(&identity.pem);
    known.modified_ms = now;
    // The names are unchanged, so they cannot conflict with another user's.
    write(tx, person.key, row)?.ok_or_else(|| Abort::corrupt("user index"))
}
