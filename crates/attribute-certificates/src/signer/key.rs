//! The RSA key of a signer.

use aws_lc_rs::encoding::{AsDer as _, Pkcs8V1Der};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::{KeyPair, KeySize};
use aws_lc_rs::signature::{KeyPair as _, RSA_PKCS1_SHA256};
use rustls_pki_types::PrivateKeyDer;
use zeroize::Zeroizing;

use super::{MIN_KEY_BITS, SignerError, certificate, pem};
use crate::der::{DerError, DerReader, INTEGER, OBJECT_ID, OCTET_STRING, SEQUENCE, id};

/// A private RSA key of 2048 bits or more.
pub struct SigningKey(KeyPair);

/// Key generation or a key operation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an operation with the signer's key failed")]
pub struct SigningKeyError;

impl std::fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("SigningKey")
    }
}

impl SigningKey {
    /// Generates a 2048-bit key. This takes a few hundred milliseconds, so do not call it on a thread that serves
    /// requests.
    ///
    /// # Errors
    /// When key generation fails.
    pub fn generate() -> Result<Self, SigningKeyError> {
        KeyPair::generate(KeySize::Rsa2048).map(Self).map_err(|_| SigningKeyError)
    }

    /// Parses an unencrypted PEM key in PKCS #8 or PKCS #1 format.
    ///
    /// # Errors
    /// See [`SignerError`].
    pub fn from_pem(text: &[u8]) -> Result<Self, SignerError> {
        match &pem::parse_private_key(text)? {
            PrivateKeyDer::Pkcs1(key) => KeyPair::from_der(key.secret_pkcs1_der())
                .map(Self)
                .map_err(|_| diagnose_rejected_key(key.secret_pkcs1_der())),
            PrivateKeyDer::Pkcs8(key) => Self::from_pkcs8(key.secret_pkcs8_der()),
            _ => Err(SignerError::NotRsa),
        }
    }

    /// Parses an unencrypted PKCS #8 key.
    ///
    /// # Errors
    /// See [`SignerError`].
    pub fn from_pkcs8(der: &[u8]) -> Result<Self, SignerError> {
        KeyPair::from_pkcs8(der).map(Self).map_err(|_| match extract_pkcs1(der) {
            Ok(Some(key)) => diagnose_rejected_key(key),
            Ok(None) => SignerError::NotRsa,
            Err(_) => SignerError::InvalidKey,
        })
    }

    /// Encodes the key as PKCS #8 for storage.
    ///
    /// # Errors
    /// When out of memory.
    pub fn to_pkcs8(&self) -> Result<Zeroizing<Vec<u8>>, SigningKeyError> {
        let der: Pkcs8V1Der<'_> = self.0.as_der().map_err(|_| SigningKeyError)?;
        Ok(Zeroizing::new(der.as_ref().to_vec()))
    }

    pub(crate) fn to_pkcs1(&self) -> Result<Zeroizing<Vec<u8>>, SigningKeyError> {
        extract_pkcs1(&self.to_pkcs8()?).ok().flatten().map(|key| Zeroizing::new(key.to_vec())).ok_or(SigningKeyError)
    }

    /// Returns the public key, as an `RSAPublicKey` in DER.
    pub(crate) fn public_key(&self) -> &[u8] {
        self.0.public_key().as_ref()
    }

    /// Signs with RSA PKCS #1 v1.5 and SHA-256, the only algorithm that all sites can verify.
    pub(crate) fn sign(&self, text: &[u8]) -> Result<Vec<u8>, SigningKeyError> {
        let mut signature = vec![0; self.0.public_modulus_len()];
        self.0.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), text, &mut signature).map_err(|_| SigningKeyError)?;
        Ok(signature)
    }
}

/// Extracts the RSA key from a PKCS #8 structure. Returns `None` for other key types.
fn extract_pkcs1(der: &[u8]) -> Result<Option<&[u8]>, DerError> {
    let mut key = DerReader::new(der).enter(SEQUENCE)?;
    key.read_content(INTEGER)?;
    let is_rsa = key.enter(SEQUENCE)?.read_content(OBJECT_ID)? == id::RSA;
    if is_rsa { key.read_content(OCTET_STRING).map(Some) } else { Ok(None) }
}

/// Determines why an RSA key was rejected.
fn diagnose_rejected_key(pkcs1: &[u8]) -> SignerError {
    let read_modulus = || {
        let mut key = DerReader::new(pkcs1).enter(SEQUENCE)?;
        key.read_content(INTEGER)?;
        key.read_content(INTEGER)
    };
    match read_modulus().map(certificate::bit_length) {
        Ok(bits) if bits < MIN_KEY_BITS => SignerError::KeyTooSmall(bits),
        _ => SignerError::InvalidKey,
    }
}
