//! Exchanges a certificate for a token, for programs at grid sites that hold a user's proxy certificate.

use std::collections::BTreeSet;

use raft_store_core::{Read as _, StoredRecord, Timestamp, Tx, TxDecision};

use super::{DirectAuthentication, DirectGrantRequest, create_grant};
use crate::authentication::session::Amr;
use crate::authentication::signin::{self, CertificateSignInError};
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::protocols::oauth::code::RedeemedGrant;
use crate::protocols::voms::{self, Fqan};
use crate::realms::realm::Realms;
use crate::tokens::grant::GrantError;
use crate::tokens::token::{GroupLimit, IssueTokenError};
use crate::users::access_blocker::AccessMethod;
use crate::users::user::{self, CertificateIdentity};
use crate::{RecordKey as _, TxResult, fail};

/// The reason a certificate grant fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateGrantError {
    /// The certificate does not authenticate any user.
    #[error(transparent)]
    Login(#[from] CertificateSignInError),
    /// The user cannot get a token through this client.
    #[error(transparent)]
    Grant(#[from] GrantError),
}

/// A user's certificate. The caller has verified it, including possession of its key.
#[derive(Clone, Copy, Debug)]
pub struct PresentedCertificate<'a> {
    /// The user's end-entity certificate, from which any proxies derive.
    pub certificate: &'a CertificateIdentity,
    /// The earliest expiry in the certificate chain, including proxies. The token expires no later.
    pub expires_at: Timestamp,
    /// The groups and roles in the proxies' attribute certificates; see [`voms::proxy_fqans()`]. The token includes no
    /// other groups.
    pub fqans: Option<&'a BTreeSet<Fqan>>,
    /// The token request. No refresh token is ever issued: it would outlive the proxy, and the certificate's holder can
    /// simply request another token.
    pub request: DirectGrantRequest<'a>,
}

/// Grants the client a token for the user that the certificate is linked to.
///
/// # Errors
/// Inner error: see [`CertificateGrantError`]; nothing is written then.
pub fn redeem_certificate(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedCertificate<'_>,
) -> TxResult<RedeemedGrant, CertificateGrantError> {
    if !client.record().allows_grant(GrantType::TokenExchange) {
        return fail(GrantError::from(IssueTokenError::GrantTypeNotAllowed(GrantType::TokenExchange)).into());
    }
    let owner =
        match signin::find_certificate_owner(tx, &realm.key, presented.certificate, AccessMethod::CertificateGrant)? {
            Ok(owner) => owner,
            Err(error) => return fail(error.into()),
        };
    let before = owner.row.clone();
    let owner = user::record_renewal(tx, owner, presented.certificate)?;
    let remaining = presented.expires_at.seconds().saturating_sub(tx.now().seconds()).max(1);
    let remaining = u32::try_from(remaining).unwrap_or(u32::MAX);
    let request = DirectGrantRequest {
        expires_in: Some(presented.request.expires_in.map_or(remaining, |requested| requested.min(remaining))),
        ..presented.request
    };
    let groups = match presented.fqans {
        Some(fqans) => Some(GroupLimit::new(voms::groups_in_proxy(tx, &realm.key, owner.id(), fqans)?)),
        None => None,
    };
    let user = owner.id();
    let amr = Amr::Certificate;
    let grant = GrantType::TokenExchange;
    let authentication =
        DirectAuthentication { user, amr, grant_type: grant, allows_refresh_token: false, group_limit: groups };
    Ok(match create_grant(tx, realm, client, &authentication, &request)? {
        Ok(redeemed) if owner.row != before => TxDecision::Commit(Ok(redeemed)),
        result => TxDecision::NoWrite(result.map_err(CertificateGrantError::from)),
    })
}
