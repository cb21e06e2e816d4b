//! Moves certificates to a new issuer after a CA has changed its name. Users keep their subjects.

use raft_store_core::{StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::distinguished_name::DistinguishedName;
use super::linked_identity::{IdentityKind, LinkIdentityError};
use super::lookup;
use super::parts::Certificate;
use super::record::{User, Users};
use super::update::write;
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

fn is_issued_by(issuer: &DistinguishedName, certificate: &Certificate) -> bool {
    DistinguishedName::parse(&certificate.issuer)
        .is_ok_and(|stored_issuer| stored_issuer.normalised() == issuer.normalised())
}

/// Counts a user's certificates from this issuer.
#[must_use]
pub fn count_certificates_by_issuer(issuer: &DistinguishedName, row: &User) -> usize {
    row.certificates.iter().filter(|certificate| is_issued_by(issuer, certificate)).count()
}

/// Replaces the issuer in a user's certificates from one issuer. Their PEM text is removed, because the new
/// certificates are not known.
///
/// # Errors
/// Returns [`LinkIdentityError::NotFound`] as the inner error, or [`LinkIdentityError::Taken`] if another user has such
/// a certificate. Nothing is written in either case.
pub fn move_issuer(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    from: &DistinguishedName,
    to: &DistinguishedName,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(LinkIdentityError::NotFound) };
    let mut row = stored.row.clone();
    let now = raft_store_core::Read::now(tx).0;
    let mut certificates: Vec<Certificate> = Vec::with_capacity(row.certificates.len());
    for certificate in row.certificates.drain(..) {
        let certificate = if is_issued_by(from, &certificate) {
            Certificate {
                issuer: to.normalised().as_str().to_owned(),
                pem: String::new(),
                modified_ms: now,
                proxy_expires_ms: 0,
                ..certificate
            }
        } else {
            certificate
        };
        match certificates.iter_mut().find(|other| other.identity_key() == certificate.identity_key()) {
            // The user already had the certificate with the new issuer.
            Some(duplicate) => duplicate.primary |= certificate.primary,
            None => certificates.push(certificate),
        }
    }
    row.certificates = certificates;
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    match write(tx, stored.key, row)? {
        Some(stored) => {
            super::stored_proxy::remove_unlinked(tx, &stored)?;
            let changes = json!({ "from_issuer": from.as_str(), "to_issuer": to.as_str() });
            write_access.record_event(tx, "user.move_certificates", &id.to_string(), changes)?;
            Ok(TxDecision::Commit(Ok(stored)))
        }
        None => fail(LinkIdentityError::Taken(IdentityKind::Certificate)),
    }
}
