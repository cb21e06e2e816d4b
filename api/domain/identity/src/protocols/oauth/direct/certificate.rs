//! A certificate for a token: what programs of grid sites do that have a proxy certificate of their user.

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

/// Why there is no token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateGrantError {
    /// The certificate signs nobody in.
    #[error(transparent)]
    SignIn(#[from] CertificateRefused),
    /// The person gets no token by this client.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// A person's certificate. The caller has verified it, and knows that its key was proved.
#[derive(Clone, Copy, Debug)]
pub struct PresentedCertificate<'a> {
    /// The person's own certificate, behind all proxies.
    pub certificate: &'a CertificateIdentity,
    /// When the first certificate of the chain ends, proxies included. The token ends no later.
    pub ends: Timestamp,
    /// The groups and roles in the attribute certificates of its proxies: see [`voms::held`]. The token names no other groups.
    pub held: Option<&'a BTreeSet<Fqan>>,
    /// What is asked for. There is never a refresh token: it would outlive the proxy that asked for it, and whoever has the
    /// certificate can ask again.
    pub ask: DirectAsk<'a>,
}

/// Gives the client a token about whoever the certificate is linked to.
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
