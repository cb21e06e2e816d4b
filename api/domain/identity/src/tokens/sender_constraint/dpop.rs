//! DPoP proofs, which show that the sender of a request holds a key (RFC 9449 §4). Each proof is accepted once across
//! all replicas.

use raft_store_core::{AbortError, Read as _, StoredRecord, Timestamp, Tx};
use serde::Deserialize;
use serde_json::Value;
use url::{Position, Url};

use super::nonce::{self, DpopNonce};
use super::{ProofOfPossession, compute_thumbprint};
use crate::clients::client::jws::{Jws, JwsError, NumericDate};
use crate::clients::client::{AssertionAlg, Clients, LEEWAY_SECONDS, used_assertion};
use crate::realms::realm::Realm;
use crate::{RecordKey as _, restore};

/// Maximum size of a proof in bytes.
const MAX_PROOF_BYTES: usize = 8 * 1024;

/// The reason a DPoP proof is rejected. It may be reported to the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DpopError {
    /// The request has no proof, or more than one.
    #[error("DPoP: the request needs exactly one proof")]
    MissingOrRepeated,
    /// The proof is malformed.
    #[error("DPoP: the proof must be a JWT of type dpop+jwt, of at most 8 KiB, with jti, htm, htu and iat")]
    Malformed,
    /// The key in the header is invalid or did not sign the proof.
    #[error("DPoP: the proof must be signed with the key in its header, using a supported algorithm")]
    InvalidSignature,
    /// The algorithm is not allowed for a FAPI client.
    #[error("DPoP: for FAPI 2.0, the algorithm must be PS256, ES256 or EdDSA")]
    FapiAlgorithm,
    /// The proof lacks a current nonce. The sender has to repeat the request with this one.
    #[error("DPoP: the proof must contain the nonce from the DPoP-Nonce header")]
    NonceRequired(DpopNonce),
    /// The proof is for another request.
    #[error("DPoP: htm and htu must be this request's method and URL")]
    RequestMismatch,
    /// The proof is for another access token.
    #[error("DPoP: ath must be the hash of the access token")]
    TokenMismatch,
    /// The proof's `iat` is too far in the past or in the future.
    #[error("DPoP: iat must be within a minute of this server's time")]
    OutsideTimeWindow,
    /// The proof was already used, or may have been used before a restore.
    #[error("DPoP: the proof was already used; create a new one for each request")]
    Replayed,
}

#[derive(Deserialize)]
struct DpopClaims {
    jti: String,
    htm: String,
    htu: String,
    iat: NumericDate,
    #[serde(default)]
    ath: Option<String>,
    #[serde(default)]
    nonce: Value,
}

/// A correctly signed proof that matches its request. It has no effect until [`Self::consume`] accepts it.
#[derive(Clone, Debug)]
pub struct DpopProof {
    key_thumbprint: String,
    jti: String,
    iat: u64,
    alg: AssertionAlg,
    nonce: String,
}

impl DpopProof {
    /// Parses and verifies the proof of a request to a realm with this method and path, and with this access token if
    /// it presents one.
    ///
    /// # Errors
    /// See [`DpopError`].
    pub fn parse(
        text: &str,
        realm: &Realm,
        method: &str,
        path: &str,
        access_token: Option<&str>,
    ) -> Result<Self, DpopError> {
        if text.len() > MAX_PROOF_BYTES {
            return Err(DpopError::Malformed);
        }
        let (jws, claims) = Jws::parse(text, &["dpop+jwt"]).map_err(|error| match error {
            JwsError::Malformed => DpopError::Malformed,
            JwsError::UnsupportedAlgorithm => DpopError::InvalidSignature,
        })?;
        let claims = serde_json::from_slice::<DpopClaims>(&claims).ok().filter(|claims| !claims.jti.is_empty());
        let DpopClaims { jti, htm, htu, iat, ath, nonce } = claims.ok_or(DpopError::Malformed)?;
        if htm != method || !is_expected_url(&htu, realm, path) {
            return Err(DpopError::RequestMismatch);
        }
        if access_token.is_some_and(|token| ath != Some(compute_thumbprint(token.as_bytes()))) {
            return Err(DpopError::TokenMismatch);
        }
        Ok(Self {
            key_thumbprint: jws.embedded_key_thumbprint().ok_or(DpopError::InvalidSignature)?,
            jti,
            iat: iat.0,
            alg: jws.alg(),
            nonce: nonce.as_str().unwrap_or_default().to_owned(),
        })
    }

    /// Marks the proof as used and adds its key to what the request has proved. The proof is remembered for as long as
    /// it would be accepted. The transaction must commit before the caller relies on the result.
    ///
    /// # Errors
    /// Inner error: see [`DpopError`]. Outer error: when storage fails.
    pub fn consume(
        &self,
        tx: &mut Tx<'_>,
        client: &StoredRecord<Clients>,
        possession: ProofOfPossession,
    ) -> Result<Result<ProofOfPossession, DpopError>, AbortError> {
        let to_timestamp = |seconds: u64| Timestamp(seconds.saturating_mul(1000));
        let valid_from = to_timestamp(self.iat.saturating_sub(LEEWAY_SECONDS));
        let valid_until = to_timestamp(self.iat.saturating_add(LEEWAY_SECONDS));
        if tx.now() < valid_from || tx.now() >= valid_until {
            return Ok(Err(DpopError::OutsideTimeWindow));
        }
        if !client.row.may_sign_with(self.alg) {
            return Ok(Err(DpopError::FapiAlgorithm));
        }
        if client.row.require_dpop_nonce
            && let Err(current) = nonce::check(tx, &client.key, &self.nonce)?
        {
            return Ok(Err(DpopError::NonceRequired(current)));
        }
        // No client ID contains a space, so this cannot collide with one.
        let signer = format!("key {}", self.key_thumbprint);
        let predates_restore = restore::restored_at(tx, client.realm_id())?
            .is_some_and(|restored_at| to_timestamp(self.iat) < restored_at);
        if predates_restore || !used_assertion::mark_used(tx, client.realm_id(), &signer, &self.jti, valid_until)? {
            return Ok(Err(DpopError::Replayed));
        }
        Ok(Ok(ProofOfPossession { key_thumbprint: Some(self.key_thumbprint.clone()), ..possession }))
    }
}

/// Returns whether `htu` is this path at the issuer or at another of the realm's hosts. A proxy's information about the
/// request is not used. A query and a fragment are ignored (RFC 9449 §4.3).
fn is_expected_url(htu: &str, realm: &Realm, path: &str) -> bool {
    let Ok(url) = Url::parse(htu) else { return false };
    let has_origin = |origin: &str| {
        Url::parse(origin).is_ok_and(|expected| expected[..Position::BeforePath] == url[..Position::BeforePath])
    };
    let mut hosts = realm.hosts.iter().chain([&realm.certificate_host]);
    let url_path = url.path();
    let is_below = |issuer: &str| crate::tokens::endpoints::resolve_issuer_relative(issuer, url_path) == Some(path);
    (url_path == path || realm.reserved_issuers().any(is_below))
        && (realm.reserved_issuers().any(has_origin) || hosts.any(|host| has_origin(&format!("https://{host}"))))
}
