//! DPoP proofs, which show that the sender of a request holds a key (RFC 9449 §4). Each proof is accepted once across
//! all replicas.

use raft_store_core::{Abort, Read as _, Timestamp, Tx};
use serde::Deserialize;
use url::{Position, Url};

use super::{Possession, thumbprint};
use crate::client::jws::{Jws, JwsFault, NumericDate};
use crate::client::{LEEWAY_SECONDS, used_assertion};
use crate::ids::RealmId;
use crate::realm::Realm;
use crate::restore;

/// Maximum size of a proof in bytes.
const MAX_BYTES: usize = 8 * 1024;

/// The reason a DPoP proof is rejected. It may be reported to the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DpopFault {
    /// The request has no proof, or more than one.
    #[error("DPoP: the request needs exactly one proof")]
    Count,
    /// The proof is malformed.
    #[error("DPoP: the proof must be a JWT of type dpop+jwt, of at most 8 KiB, with jti, htm, htu and iat")]
    Malformed,
    /// The key in the header is invalid or did not sign the proof.
    #[error("DPoP: the proof must be signed with the key in its header, using a supported algorithm")]
    Signature,
    /// The proof is for another request.
    #[error("DPoP: htm and htu must be this request's method and URL, without the query")]
    Request,
    /// The proof is for another access token.
    #[error("DPoP: ath must be the hash of the access token")]
    Token,
    /// The proof's `iat` is too far in the past or in the future.
    #[error("DPoP: iat must be within a minute of this server's time")]
    Time,
    /// The proof was already used, or may have been used before a restore.
    #[error("DPoP: the proof was already used; create a new one for each request")]
    Used,
}

#[derive(Deserialize)]
struct Claims {
    jti: String,
    htm: String,
    htu: String,
    iat: NumericDate,
    #[serde(default)]
    ath: Option<String>,
}

/// A correctly signed proof that matches its request. It has no effect until [`Self::take`] accepts it.
#[derive(Clone, Debug)]
pub struct DpopProof {
    key: String,
    jti: String,
    iat: u64,
}

impl DpopProof {
    /// Parses and verifies the proof of a request to a realm with this method and path, and with this access token if
    /// it presents one.
    ///
    /// # Errors
    /// See [`DpopFault`].
    pub fn parse(
        text: &str,
        realm: &Realm,
        (method, path): (&str, &str),
        access_token: Option<&str>,
    ) -> Result<Self, DpopFault> {
        if text.len() > MAX_BYTES {
            return Err(DpopFault::Malformed);
        }
        let (jws, claims) = Jws::parse(text, &["dpop+jwt"]).map_err(|fault| match fault {
            JwsFault::Malformed => DpopFault::Malformed,
            JwsFault::Algorithm => DpopFault::Signature,
        })?;
        let claims = serde_json::from_slice::<Claims>(&claims).ok().filter(|claims| !claims.jti.is_empty());
        let Claims { jti, htm, htu, iat, ath } = claims.ok_or(DpopFault::Malformed)?;
        if htm != method || !is_address(&htu, realm, path) {
            return Err(DpopFault::Request);
        }
        if access_token.is_some_and(|token| ath != Some(thumbprint(token.as_bytes()))) {
            return Err(DpopFault::Token);
        }
        Ok(Self { key: jws.own_key().ok_or(DpopFault::Signature)?, jti, iat: iat.0 })
    }

    /// Marks the proof as used and adds its key to what the request has proved. The proof is remembered for as long as
    /// it would be accepted. The transaction must commit before the caller relies on the result.
    ///
    /// # Errors
    /// Inner: see [`DpopFault`]. Outer: when storage fails.
    pub fn take(
        &self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        so_far: Possession,
    ) -> Result<Result<Possession, DpopFault>, Abort> {
        let at = |seconds: u64| Timestamp(seconds.saturating_mul(1000));
        let (begins, ends) = (at(self.iat.saturating_sub(LEEWAY_SECONDS)), at(self.iat.saturating_add(LEEWAY_SECONDS)));
        if tx.now() < begins || tx.now() >= ends {
            return Ok(Err(DpopFault::Time));
        }
        // No client ID contains a space, so this cannot collide with one.
        let signer = format!("key {}", self.key);
        let forgotten = restore::began(tx)?.is_some_and(|began| at(self.iat) < began);
        if forgotten || !used_assertion::note(tx, realm, &signer, &self.jti, ends)? {
            return Ok(Err(DpopFault::Used));
        }
        Ok(Ok(Possession { key: Some(self.key.clone()), ..so_far }))
    }
}

/// Returns whether `htu` is this path at the issuer or at another of the realm's hosts. A proxy's information about the
/// request is not used.
fn is_address(htu: &str, realm: &Realm, path: &str) -> bool {
    let Ok(url) = Url::parse(htu) else { return false };
    let is_at =
        |origin: &str| Url::parse(origin).is_ok_and(|own| own[..Position::BeforePath] == url[..Position::BeforePath]);
    let mut hosts = realm.hosts.iter().chain([&realm.certificate_host]);
    let named = &url[Position::BeforePath..];
    (named == path || crate::tokens::endpoints::below_issuer(&realm.issuer, named) == Some(path))
        && (is_at(&realm.issuer) || hosts.any(|host| is_at(&format!("https://{host}"))))
}
