//! Proofs that the sender of one request holds a key (RFC 9449 §4). Each counts once, at whichever replica.

use raft_store_core::{Abort, Read as _, Timestamp, Tx};
use serde::Deserialize;
use url::{Position, Url};

use super::{Possession, thumbprint};
use crate::client::jws::{Jws, JwsFault, NumericDate};
use crate::client::{LEEWAY_SECONDS, used_assertion};
use crate::ids::RealmId;
use crate::realm::Realm;
use crate::restore;

/// Bytes of a proof.
const MAX_BYTES: usize = 8 * 1024;

/// Why a proof counts for nothing. Its sender may know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DpopFault {
    /// There is none, or more than one.
    #[error("DPoP: the request needs exactly one proof")]
    Count,
    /// It is no proof.
    #[error("DPoP: the proof is no JWT of type dpop+jwt and at most 8 KiB, with jti, htm, htu and iat")]
    Malformed,
    /// The key in its header has not signed it, or is none.
    #[error("DPoP: the proof is not signed with the public key in its header, by an algorithm that is supported")]
    Signature,
    /// It is for another request.
    #[error("DPoP: htm and htu must be this request's method and address, without query")]
    Request,
    /// It is for another access token.
    #[error("DPoP: ath must be the hash of the access token")]
    Token,
    /// It is too old, or too new.
    #[error("DPoP: iat must be within a minute of this server's time")]
    Time,
    /// It was used, or may have been before a restore.
    #[error("DPoP: the proof was used before; make a new one for each request")]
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

/// A proof that is signed, and is for its request. It proves nothing until it is [taken](Self::take).
#[derive(Clone, Debug)]
pub struct DpopProof {
    key: String,
    jti: String,
    iat: u64,
}

impl DpopProof {
    /// Reads the proof of a request with this method and path to a realm, which may present an access token.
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

    /// Uses it up, and adds its key to what the request has proved. It is remembered for as long as it would be accepted. The
    /// transaction has to commit before anything is done on its ground.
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
        // No client's id has a space.
        let signer = format!("key {}", self.key);
        let forgotten = restore::began(tx)?.is_some_and(|began| at(self.iat) < began);
        if forgotten || !used_assertion::note(tx, realm, &signer, &self.jti, ends)? {
            return Ok(Err(DpopFault::Used));
        }
        Ok(Ok(Possession { key: Some(self.key.clone()), ..so_far }))
    }
}

/// Whether it is this path at the issuer or at another of the realm's hosts. What a proxy says of the request does not count.
fn is_address(htu: &str, realm: &Realm, path: &str) -> bool {
    let Ok(url) = Url::parse(htu) else { return false };
    let is_at =
        |origin: &str| Url::parse(origin).is_ok_and(|own| own[..Position::BeforePath] == url[..Position::BeforePath]);
    let mut hosts = realm.hosts.iter().chain([&realm.certificate_host]);
    let named = &url[Position::BeforePath..];
    (named == path || crate::tokens::endpoints::below_issuer(&realm.issuer, named) == Some(path))
        && (is_at(&realm.issuer) || hosts.any(|host| is_at(&format!("https://{host}"))))
}
