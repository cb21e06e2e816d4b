//! Self-service linking, renewal and unlinking of certificates.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};

use super::IdentityKind;
use super::certificate::{NewCertificate, add_certificate, remove_certificate};
use super::certificate_identity::CertificateIdentity;
use super::equivalent_identity::find_by_caseless_subject;
use super::linked_identity::LinkIdentityError;
use super::lookup;
use super::own_linked_identity::{UnlinkOwnIdentityError, has_password_or_passkey};
use super::parts::Provenance;
use super::record::Users;
use super::update::write;
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// Links a certificate whose private key the user has proved to possess. A certificate that is already linked keeps its
/// label.
///
/// # Errors
/// Returns [`LinkIdentityError`] as the inner error, in which case nothing is written.
pub fn link_own_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    let stored = lookup::get(tx, realm, id)?;
    let existing =
        stored.iter().flat_map(|stored| &stored.row.certificates).find(|certificate| identity.matches(certificate));
    let label = existing.map_or_default(|existing| existing.label.clone());
    let new = NewCertificate { identity: identity.clone(), label, primary: false };
    add_certificate(tx, realm, id, &new, Provenance::SelfService, caller)
}

/// Links a certificate that an online CA has just issued. Sites map users by subject, so no other user may have that
/// subject, under any issuer or in any letter case.
///
/// # Errors
/// Returns [`LinkIdentityError`] as the inner error, in which case nothing is written.
pub fn link_issued_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    if find_by_caseless_subject(tx.unguarded(), realm, &identity.subject)?.iter().any(|holder| *holder != id) {
        return fail(LinkIdentityError::Taken(IdentityKind::Certificate));
    }
    link_own_certificate(tx, realm, id, identity, caller)
}

/// Unlinks a certificate, unless it is the user's only way to sign in.
///
/// # Errors
/// Returns [`UnlinkOwnIdentityError`] as the inner error, in which case nothing is written.
pub fn unlink_own_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UnlinkOwnIdentityError> {
    let stored = lookup::get(tx, realm, id)?;
    let others = stored
        .iter()
        .flat_map(|stored| &stored.row.certificates)
        .filter(|certificate| !identity.matches(certificate))
        .count();
    if others == 0 && !has_password_or_passkey(tx, realm, id)? {
        return fail(UnlinkOwnIdentityError::LastSignInMethod);
    }
    Ok(remove_certificate(tx, realm, id, identity, caller)?.map(|result| result.map_err(UnlinkOwnIdentityError::from)))
}

/// Updates a user who has presented one of their certificates: if it expires later than the stored one, it replaces
/// that one. Returns the resulting record.
pub(crate) fn record_renewal(
    tx: &mut Tx<'_>,
    user: StoredRecord<Users>,
    identity: &CertificateIdentity,
) -> Result<StoredRecord<Users>, AbortError> {
    let mut row = user.row.clone();
    let now = tx.now().0;
    let Some(existing) = row.certificates.iter_mut().find(|certificate| identity.matches(certificate)) else {
        return Ok(user);
    };
    if identity.pem.is_empty() || identity.not_after() <= existing.not_after() {
        return Ok(user);
    }
    existing.pem.clone_from(&identity.pem);
    existing.modified_ms = now;
    // The names are unchanged, so they cannot conflict with another user's.
    write(tx, user.key, row)?.ok_or_else(|| AbortError::corrupt("user index"))
}
