//! An authority changed its own name: its people keep their subjects, and get a new issuer.

use raft_store_core::{Stored, Tx, TxDecision};
use serde_json::json;

use super::distinguished_name::DistinguishedName;
use super::linked::{IdentityKind, LinkError};
use super::lookup;
use super::parts::Certificate;
use super::record::{User, Users};
use super::update::write;
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

fn is_by(issuer: &DistinguishedName, certificate: &Certificate) -> bool {
    DistinguishedName::parse(&certificate.issuer).is_ok_and(|known| known.usual() == issuer.usual())
}

/// How many of a person's certificates name this issuer.
#[must_use]
pub fn certificates_by(issuer: &DistinguishedName, row: &User) -> usize {
    row.certificates.iter().filter(|one| is_by(issuer, one)).count()
}

/// Gives a person's certificates by one issuer another. Their texts in PEM go: the new ones are not known.
///
/// # Errors
/// Inner: [`LinkError::NotFound`]; [`LinkError::Taken`] when somebody else has such a certificate. Nothing is written then.
pub fn move_issuer(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    from: &DistinguishedName,
    to: &DistinguishedName,
    caller: &Caller,
) -> Decided<Stored<Users>, LinkError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(LinkError::NotFound) };
    let (mut row, now) = (stored.row.clone(), raft_store_core::Read::now(tx).0);
    let mut kept: Vec<Certificate> = Vec::with_capacity(row.certificates.len());
    for one in row.certificates.drain(..) {
        let one = if is_by(from, &one) {
            Certificate { issuer: to.usual().as_str().to_owned(), pem: String::new(), modified_ms: now, ..one }
        } else {
            one
        };
        match kept.iter_mut().find(|other| other.identity() == one.identity()) {
            // They had the new one already.
            Some(twin) => twin.primary |= one.primary,
            None => kept.push(one),
        }
    }
    row.certificates = kept;
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    match write(tx, stored.key, row)? {
        Some(stored) => {
            let changes = json!({ "from_issuer": from.as_str(), "to_issuer": to.as_str() });
            allowed.record(tx, "user.move_certificates", &id.to_string(), changes)?;
            Ok(TxDecision::Commit(Ok(stored)))
        }
        None => refuse(LinkError::Taken(IdentityKind::Certificate)),
    }
}
