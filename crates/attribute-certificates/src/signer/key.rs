//! The RSA key of a signer.

use aws_lc_rs::encoding::{AsDer as _, Pkcs8V1Der};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::{KeyPair, KeySize};
use aws_lc_rs::signature::{KeyPair as _, RSA_PKCS1_SHA256};
use rustls_pki_types::PrivateKeyDer;
use zeroize::Zeroizing;

use super::{MIN_BITS, SignerFault, certificate, pem};
use crate::der::{INTEGER, Malformed, OBJECT_ID, OCTET_STRING, Reader, SEQUENCE, id};

/// A private RSA key of 2048 bits or more.
pub struct SigningKey(KeyPair);

/// Key generation or a key operation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an operation with the signer's key failed")]
pub struct KeyFault;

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
    pub fn generate() -> Result<Self, KeyFault> {
        KeyPair::generate(KeySize::Rsa2048).map(Self).map_err(|_| KeyFault)
    }

    /// Parses an unencrypted PEM key in PKCS #8 or PKCS #1 format.
    ///
    /// # Errors
    /// See [`SignerFault`].
    pub fn from_pem(text: &[u8]) -> Result<Self, SignerFault> {
        match &pem::key(text)? {
            PrivateKeyDer::Pkcs1(key) => {
                KeyPair::from_der(key.secret_pkcs1_der()).map(Self).map_err(|_| rejected(key.secret_pkcs1_der()))
            }
            PrivateKeyDer::Pkcs8(key) => Self::from_pkcs8(key.secret_pkcs8_der()),
            _ => Err(SignerFault::NotRsa),
        }
    }

    /// Parses an unencrypted PKCS #8 key.
    ///
    /// # Errors
    /// See [`SignerFault`].
    pub fn from_pkcs8(der: &[u8]) -> Result<Self, SignerFault> {
        KeyPair::from_pkcs8(der).map(Self).map_err(|_| match pkcs1(der) {
            Ok(Some(key)) => rejected(key),
            Ok(None) => SignerFault::NotRsa,
            Err(_) => SignerFault::BadKey,
        })
    }

    /// Encodes the key as PKCS #8 for storage.
    ///
    /// # Errors
    /// When out of memory.
    pub fn to_pkcs8(&self) -> Result<Zeroizing<Vec<u8>>, KeyFault> {
        let der: Pkcs8V1Der<'_> = self.0.as_der().map_err(|_| KeyFault)?;
        Ok(Zeroizing::new(der.as_ref().to_vec()))
    }

    /// Returns the public key, as an `RSAPublicKey` in DER.
    pub(crate) fn public(&self) -> &[u8] {
        self.0.public_key().as_ref()
    }

    /// Signs with RSA PKCS #1 v1.5 and SHA-256, the only algorithm that all sites can verify.
    pub(crate) fn sign(&self, text: &[u8]) -> Result<Vec<u8>, KeyFault> {
        let mut signature = vec![0; self.0.public_modulus_len()];
        self.0.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), text, &mut signature).map_err(|_| KeyFault)?;
        Ok(signature)
    }
}

/// Extracts the RSA key from a PKCS #8 structure. Returns `None` for other key types.
fn pkcs1(der: &[u8]) -> Result<Option<&[u8]>, Malformed> {
    let mut key = Reader::new(der).enter(SEQUENCE)?;
    key.take(INTEGER)?;
    let is_rsa = key.enter(SEQUENCE)?.take(OBJECT_ID)? == id::RSA;
    if is_rsa { key.take(OCTET_STRING).map(Some) } else { Ok(None) }
}

/// Determines why an RSA key was rejected.
fn rejected(pkcs1: &[u8]) -> SignerFault {
    let modulus = || {
        let mut key = Reader::new(pkcs1).enter(SEQUENCE)?;
        key.take(INTEGER)?;
        key.take(INTEGER)
    };
    match modulus().map(certificate::bits) {
        Ok(bits) if bits < MIN_BITS => SignerFault::SmallKey(bits),
        _ => SignerFault::BadKey,
    }
}
