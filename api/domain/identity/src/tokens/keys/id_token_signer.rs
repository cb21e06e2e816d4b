//! Selects the key that signs a client's ID tokens and userinfo responses: a key of the realm, or the client's own
//! secret.

use std::sync::Arc;

use aws_lc_rs::digest::{self, SHA256, SHA384, SHA512, digest};
use aws_lc_rs::hmac;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, SealedValue, StoredRecord};
use zeroize::Zeroizing;

use super::cache::{KeyCache, KeyUnavailableError};
use super::rsa_variant;
use super::signer::{JwtType, SignError, Signer, encoded_len};
use crate::RecordKey as _;
use crate::clients::client::{Clients, IdTokenAlg};
use crate::realms::realm::Realm;

/// The signer of a client's ID tokens or userinfo responses, using a realm key or the client's secret.
#[derive(Debug)]
pub struct IdTokenSigner {
    alg: IdTokenAlg,
    source: SigningSource,
}

enum SigningSource {
    Key(Arc<Signer>),
    Secret(Zeroizing<Vec<u8>>),
}

impl std::fmt::Debug for SigningSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Key(signer) => signer.fmt(f),
            Self::Secret(_) => f.write_str("Secret"),
        }
    }
}

impl KeyCache {
    /// Returns the signer for a client's ID tokens. The client must belong to this realm.
    ///
    /// # Errors
    /// Inner error: see [`KeyUnavailableError`]. Outer error: when storage fails, or this node is sealed.
    pub fn id_token_signer(
        &self,
        read: &dyn Read,
        realm: &Realm,
        client: &StoredRecord<Clients>,
    ) -> Result<Result<IdTokenSigner, KeyUnavailableError>, AbortError> {
        self.signer_for_alg(read, client, client.row.id_token_alg(realm)?, &client.row.sealed_secret)
    }

    /// Returns the signer for a client's userinfo responses, or `None` if the client gets plain JSON.
    ///
    /// # Errors
    /// Inner error: see [`KeyUnavailableError`]. Outer error: when storage fails, or this node is sealed.
    pub fn userinfo_signer(
        &self,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
    ) -> Result<Result<Option<IdTokenSigner>, KeyUnavailableError>, AbortError> {
        let Some(alg) = client.row.userinfo_alg()? else { return Ok(Ok(None)) };
        Ok(self.signer_for_alg(read, client, alg, &client.row.sealed_secret)?.map(Some))
    }

    /// Returns the signer for an algorithm. An HMAC uses `sealed_secret`, which is one of the client's secrets.
    pub(crate) fn signer_for_alg(
        &self,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        alg: IdTokenAlg,
        sealed_secret: &[u8],
    ) -> Result<Result<IdTokenSigner, KeyUnavailableError>, AbortError> {
        let source = match alg.signing_alg() {
            Some(key) => self.signer(read, client.realm_id(), key)?.map(SigningSource::Key),
            None => load_client_secret(read, client, sealed_secret)?
                .map(SigningSource::Secret)
                .ok_or(KeyUnavailableError::SecretNotStored),
        };
        Ok(source.map(|source| IdTokenSigner { alg, source }))
    }
}

/// Loads a client's secret for use as an HMAC key. Returns `None` if only its hash is stored, because it was generated
/// before the client needed the secret itself.
fn load_client_secret(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    sealed_secret: &[u8],
) -> Result<Option<Zeroizing<Vec<u8>>>, AbortError> {
    if sealed_secret.is_empty() {
        return Ok(None);
    }
    read.unseal::<Clients>(&client.key, &SealedValue(sealed_secret.to_vec())).map(Some)
}

/// The algorithm and secrets with which a client's ID tokens are signed.
pub(crate) type ClientSigner = (IdTokenAlg, Vec<Zeroizing<Vec<u8>>>);

/// Loads the algorithm and secrets that sign a client's ID tokens. Returns `None` if a realm key signs them.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub(crate) fn load_id_token_secret(
    read: &dyn Read,
    realm: &Realm,
    client: &StoredRecord<Clients>,
) -> Result<Option<ClientSigner>, AbortError> {
    let alg = client.row.id_token_alg(realm)?;
    if !alg.needs_secret() {
        return Ok(None);
    }
    let secrets = client
        .row
        .valid_secrets(read.now())
        .filter_map(|(_, sealed)| load_client_secret(read, client, sealed).transpose());
    Ok(Some((alg, secrets.collect::<Result<_, _>>()?)))
}

impl IdTokenSigner {
    /// Creates a signer that uses the key's own algorithm and hashes with SHA-256.
    #[cfg(test)]
    pub(crate) const fn from_key(signer: Arc<Signer>) -> Self {
        Self { alg: IdTokenAlg::Es256, source: SigningSource::Key(signer) }
    }

    /// Returns the key ID as published in the key set. A client secret has none.
    #[must_use]
    pub fn kid(&self) -> Option<String> {
        match &self.source {
            SigningSource::Key(signer) if self.alg.is_rsa_variant() => {
                Some(rsa_variant::format_kid(signer.kid(), self.alg))
            }
            SigningSource::Key(signer) => Some(signer.kid().to_string()),
            SigningSource::Secret(_) => None,
        }
    }

    /// Computes `at_hash`: the left half of the token's hash (OpenID Connect Core §3.1.3.6).
    #[must_use]
    pub fn compute_at_hash(&self, token: &str) -> String {
        let hash = digest(self.digest_algorithm(), token.as_bytes());
        let half = hash.as_ref().split_at(hash.as_ref().len() / 2).0;
        BASE64_URL_SAFE_NO_PAD.encode(half)
    }

    const fn digest_algorithm(&self) -> &'static digest::Algorithm {
        match self.alg {
            IdTokenAlg::Es256 | IdTokenAlg::Rs256 | IdTokenAlg::Ps256 | IdTokenAlg::Hs256 => &SHA256,
            IdTokenAlg::Rs384 | IdTokenAlg::Ps384 | IdTokenAlg::Hs384 => &SHA384,
            IdTokenAlg::Rs512 | IdTokenAlg::Ps512 | IdTokenAlg::Hs512 | IdTokenAlg::EdDsa => &SHA512,
        }
    }

    /// Signs the claims as a compact JWS. Returns `None` if it would be longer than `max_len`.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn sign(&self, claims_json: &[u8], max_len: usize) -> Result<Option<String>, SignError> {
        // The header and the signature together take less than 1 KiB.
        if encoded_len(claims_json.len()).saturating_add(1024) > max_len {
            return Ok(None);
        }
        let token = match &self.source {
            SigningSource::Key(signer) if self.alg.is_rsa_variant() => {
                let kid = rsa_variant::format_kid(signer.kid(), self.alg);
                let header = format!(r#"{{"kid":"{kid}","alg":"{}"}}"#, self.alg.name());
                signer.sign_with_alg(self.alg, &BASE64_URL_SAFE_NO_PAD.encode(header), claims_json)?
            }
            SigningSource::Key(signer) => signer.sign_typed_jwt(JwtType::Absent, claims_json)?,
            SigningSource::Secret(secret) => {
                let header = BASE64_URL_SAFE_NO_PAD.encode(format!(r#"{{"alg":"{}"}}"#, self.alg.name()));
                self.sign_with_secret(secret, &header, claims_json)
            }
        };
        Ok(Some(token))
    }

    /// Signs a compact JWS that is not an ID token, with this `typ`.
    pub(crate) fn sign_with_typ(&self, typ: &str, claims_json: &[u8]) -> Result<String, SignError> {
        let kid = self.kid().map_or_default(|kid| format!(r#""kid":"{kid}","#));
        let header = BASE64_URL_SAFE_NO_PAD.encode(format!(r#"{{{kid}"alg":"{}","typ":"{typ}"}}"#, self.alg.name()));
        match &self.source {
            SigningSource::Key(signer) if self.alg.is_rsa_variant() => {
                signer.sign_with_alg(self.alg, &header, claims_json)
            }
            SigningSource::Key(signer) => signer.sign_with_header(&header, claims_json),
            SigningSource::Secret(secret) => Ok(self.sign_with_secret(secret, &header, claims_json)),
        }
    }

    fn sign_with_secret(&self, secret: &[u8], header: &str, claims_json: &[u8]) -> String {
        let alg = match self.alg {
            IdTokenAlg::Hs384 => hmac::HMAC_SHA384,
            IdTokenAlg::Hs512 => hmac::HMAC_SHA512,
            _ => hmac::HMAC_SHA256,
        };
        let mut token = format!("{header}.{}", BASE64_URL_SAFE_NO_PAD.encode(claims_json));
        let tag = hmac::sign(&hmac::Key::new(alg, secret), token.as_bytes());
        token.push('.');
        BASE64_URL_SAFE_NO_PAD.encode_string(tag.as_ref(), &mut token);
        token
    }
}
