//! Adds and removes a user's X.509 certificates.

use raft_store_core::{Read, StoredRecord, Tx, TxDecision};

use super::certificate_identity::CertificateIdentity;
use super::linked_identity::{IdentityKind, LinkIdentityError, UnlinkIdentityError, commit_link, unlink_with};
use super::lookup;
use super::parts::{Certificate, Provenance};
use super::record::Users;
use super::validation::{self, limits};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// A certificate to add.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCertificate {
    /// The certificate's subject and issuer, and its PEM text if known.
    pub identity: CertificateIdentity,
    /// Label shown to users; at most [`limits::IDENTITY_LABEL`] characters.
    pub label: String,
    /// Whether it becomes the user's primary certificate; the first one always does.
    pub primary: bool,
}

/// Adds a certificate. If the user already has it, updates its label, and makes it primary if `new` asks for that.
///
/// # Errors
/// Returns [`LinkIdentityError`] as the inner error, in which case nothing is written.
pub fn add_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &NewCertificate,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    let write_access = access::authorize(tx, realm, caller, Permission::LinkCertificate(id))?;
    access::deny_skipped_factor(tx, realm, caller, id)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(LinkIdentityError::NotFound) };
    if let Err(invalid) = validation::check_text("certificates.display", &new.label, limits::IDENTITY_LABEL) {
        return fail(invalid.into());
    }
    let mut row = stored.row.clone();
    let now = tx.now().0;
    let existing = row.certificates.iter_mut().find(|certificate| new.identity.matches(certificate));
    let primary =
        new.primary || existing.as_ref().map_or(stored.row.certificates.is_empty(), |existing| existing.primary);
    if let Some(existing) = existing {
        existing.label.clone_from(&new.label);
        existing.primary = primary;
        if !new.identity.pem.is_empty() {
            existing.pem.clone_from(&new.identity.pem);
        }
    } else {
        let normalised = new.identity.normalised();
        row.certificates.push(Certificate {
            subject: normalised.subject.as_str().to_owned(),
            issuer: normalised.issuer.as_str().to_owned(),
            label: new.label.clone(),
            pem: new.identity.pem.clone(),
            primary,
            created_ms: now,
            modified_ms: now,
            provenance: provenance.to_stored(),
            proxy_expires_ms: 0,
        });
    }
    if primary {
        for other in row.certificates.iter_mut().filter(|certificate| !new.identity.matches(certificate)) {
            other.primary = false;
        }
    }
    for (current, before) in row.certificates.iter_mut().zip(&stored.row.certificates) {
        if current != before {
            current.modified_ms = now;
        }
    }
    let count = row.certificates.len();
    commit_link(tx, stored, row, count, IdentityKind::Certificate, &write_access)
}

/// Removes the certificate with this subject and issuer. If it was the primary one, the first of the others becomes
/// primary.
///
/// # Errors
/// Returns [`UnlinkIdentityError`] as the inner error, in which case nothing is written.
pub fn remove_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UnlinkIdentityError> {
    let unlinked = unlink_with(tx, realm, id, IdentityKind::Certificate, caller, |row| {
        row.certificates.retain(|certificate| !identity.matches(certificate));
        if !row.certificates.iter().any(|certificate| certificate.primary)
            && let Some(first) = row.certificates.first_mut()
        {
            first.primary = true;
        }
    })?;
    if let TxDecision::Commit(Ok(user)) = &unlinked {
        super::stored_proxy::remove_unlinked(tx, user)?;
    }
    Ok(unlinked)
}
