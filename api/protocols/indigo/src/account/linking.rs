//! `DELETE /iam/account-linking/X509`: unlinks the caller's own certificate.

use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::access::Right;
use woad_identity::user::{self, CertificateIdentity, UnlinkOwnError};

use super::existing;
use crate::operation::{Call, Operation, Operations};

const QUERY: &[&str] = &["certificateSubject", "certificateIssuer"];

pub(super) fn operations(all: Operations) -> Operations {
    let unlink = Operation::delete("/iam/account-linking/X509", "Unlink your own certificate");
    all.with(&unlink.query(QUERY), unlink_certificate)
}

/// Unlinks the certificate or, without an issuer, all certificates with that subject. Unlinking a certificate that the
/// user does not have succeeds.
async fn unlink_certificate(call: Call) -> Result<(), IamError> {
    let id = call.person()?;
    let subject = call.required("certificateSubject")?;
    let issuer = call.text("certificateIssuer").filter(|issuer| !issuer.is_empty());
    let done = call.transact(|tx| {
        let person = existing(&call, tx, Right::ChangeLinks(id), id)?;
        let named = |issuer: &str| {
            CertificateIdentity::from_names(subject, issuer).map_err(|fault| IamError::bad(fault.to_string()))
        };
        for one in &person.row.certificates {
            let theirs = named(issuer.unwrap_or(&one.issuer))?;
            if !theirs.is_of(one) {
                continue;
            }
            match user::unlink_own_certificate(tx, call.realm_id(), id, &theirs, &call.caller)?.into_inner() {
                Ok(_) => {}
                Err(UnlinkOwnError::LastWayIn) => {
                    return Err(IamError::conflict(UnlinkOwnError::LastWayIn.to_string()).into());
                }
                Err(UnlinkOwnError::Unlink(error)) => return Err(IamError::from(DomainError::from(error)).into()),
            }
        }
        Ok(())
    });
    done.await.map(drop)
}
