//! `DELETE /iam/account-linking/X509`: unlinks the caller's own certificate.

use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::access::Permission;
use woad_identity::users::user::{self, CertificateIdentity, UnlinkOwnIdentityError};

use super::load_user;
use crate::operation::{IamCall, Operation, OperationTable};

const QUERY_PARAMS: &[&str] = &["certificateSubject", "certificateIssuer"];

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let unlink = Operation::delete("/iam/account-linking/X509", "Unlink your own certificate");
    table.with(&unlink.query(QUERY_PARAMS), unlink_certificate)
}

/// Unlinks the certificate or, without an issuer, all certificates with that subject. Unlinking a certificate that the
/// user does not have succeeds.
async fn unlink_certificate(call: IamCall) -> Result<(), IamError> {
    let id = call.require_user()?;
    let subject = call.required_param("certificateSubject")?;
    let issuer = call.param("certificateIssuer").filter(|issuer| !issuer.is_empty());
    let result = call.transact(|tx| {
        let user = load_user(&call, tx, Permission::ManageLinks(id), id)?;
        let identity_for = |issuer: &str| {
            CertificateIdentity::from_names(subject, issuer).map_err(|error| IamError::bad_request(error.to_string()))
        };
        for certificate in &user.row.certificates {
            let identity = identity_for(issuer.unwrap_or(&certificate.issuer))?;
            if !identity.matches(certificate) {
                continue;
            }
            match user::unlink_own_certificate(tx, call.realm_id(), id, &identity, &call.caller)?.into_inner() {
                Ok(_) => {}
                Err(UnlinkOwnIdentityError::LastSignInMethod) => {
                    return Err(IamError::conflict(UnlinkOwnIdentityError::LastSignInMethod.to_string()).into());
                }
                Err(UnlinkOwnIdentityError::Unlink(error)) => {
                    return Err(IamError::from(DomainError::from(error)).into());
                }
            }
        }
        Ok(())
    });
    result.await.map(drop)
}
