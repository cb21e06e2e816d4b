//! Exchanges a certificate for a token, for programs at grid sites that hold a user's proxy certificate.

use std::collections::BTreeSet;

use raft_store_core::{Read as _, Stored, Timestamp, Tx, TxDecision};

use super::{DirectAsk, Proven, give};
use crate::client::{AuthenticatedClient, GrantType};
use crate::code::Redeemed;
use crate::grant::GrantRefused;
use crate::obstacle::Way;
use crate::realm::Realms;
use crate::session::Amr;
use crate::signin::{self, CertificateRefused};
use crate::token::{GroupLimit, IssueRefused};
use crate::user::{self, CertificateIdentity};
use crate::voms::{self, Fqan};
use crate::{Decided, refuse};

/// The reason a certificate grant fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateGrantError {
    /// The certificate does not authenticate any user.
    #[error(transparent)]
    SignIn(#[from] CertificateRefused),
    /// The user cannot get a token through this client.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// A user's certificate. The caller has verified it, including possession of its key.
#[derive(Clone, Copy, Debug)]
pub struct PresentedCertificate<'a> {
    /// The user's end-entity certificate, from which any proxies derive.
    pub certificate: &'a CertificateIdentity,
    /// The earliest expiry in the certificate chain, including proxies. The token expires no later.
    pub ends: Timestamp,
    /// The groups and roles in the proxies' attribute certificates; see [`voms::held`]. The token includes no other
    /// groups.
    pub held: Option<&'a BTreeSet<Fqan>>,
    /// The token request. No refresh token is ever issued: it would outlive the proxy, and the certificate's holder can
    /// simply request another token.
    pub ask: DirectAsk<'a>,
}

/// Grants the client a token for the user that the certificate is linked to.
///
/// # Errors
/// Inner: see [`CertificateGrantError`]; nothing is written then.
pub fn redeem_certificate(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedCertificate<'_>,
) -> Decided<Redeemed, CertificateGrantError> {
    if !client.record().may_use(GrantType::TokenExchange) {
        return refuse(GrantRefused::from(IssueRefused::Grant(GrantType::TokenExchange)).into());
    }
    let person = match signin::owner(tx, &realm.key, presented.certificate, Way::CertificateGrant)? {
        Ok(person) => person,
        Err(refused) => return refuse(refused.into()),
    };
    let before = person.row.clone();
    let person = user::renewed(tx, person, presented.certificate)?;
    let left = presented.ends.seconds().saturating_sub(tx.now().seconds()).max(1);
    let left = u32::try_from(left).unwrap_or(u32::MAX);
    let ask =
        DirectAsk { expires_in: Some(presented.ask.expires_in.map_or(left, |asked| asked.min(left))), ..presented.ask };
    let groups = match presented.held {
        Some(held) => Some(GroupLimit::new(voms::groups_held(tx, &realm.key, person.key.1, held)?)),
        None => None,
    };
    let (user, amr, grant) = (person.key.1, Amr::Certificate, GrantType::TokenExchange);
    let proven = Proven { user, amr, grant, lasting: false, groups };
    Ok(match give(tx, realm, client, &proven, &ask)? {
        Ok(redeemed) if person.row != before => TxDecision::Commit(Ok(redeemed)),
        given => TxDecision::NoWrite(given.map_err(CertificateGrantError::from)),
    })
}
