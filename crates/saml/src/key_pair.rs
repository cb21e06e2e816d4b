//! Woad's own SAML keys, with the certificates under which they are published.

use aws_lc_rs::encoding::{AsDer as _, Pkcs8V1Der};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::PrivateDecryptingKey;
use aws_lc_rs::signature::{KeyPair as _, RSA_PKCS1_SHA256, RsaKeyPair};
use rcgen::{CertificateParams, DistinguishedName, DnType, PKCS_RSA_SHA256, RsaKeySize};
use rustls_pki_types::PrivateKeyDer;
use rustls_pki_types::pem::PemObject as _;
use woad_rsa_oaep::OaepParameters;
use zeroize::Zeroizing;

use crate::{certificate, instant};

/// The current key, plus one that is being introduced or retired. The limit matters because each key is tried on
/// unauthenticated input.
const MAX_KEYS: usize = 2;
/// The lifetime of a generated certificate, in seconds.
const CERTIFICATE_LIFETIME_SECS: u64 = 20 * 365 * 86_400;

/// An error while loading or generating SAML keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyPairError {
    /// There is no key, or there are too many.
    #[error("expected one or two unencrypted private keys in PEM, with their certificates")]
    WrongKeyCount,
    /// The key's type or size is not supported.
    #[error("expected an RSA key of 2048 to 8192 bits")]
    UnsupportedKey,
    /// No certificate matches the key.
    #[error("each key's certificate must be included in the same text")]
    NoCertificate,
    /// Key generation failed.
    #[error("key generation failed")]
    GenerationFailed,
}

struct SamlKeyPair {
    signing_key: RsaKeyPair,
    pkcs8: Zeroizing<Vec<u8>>,
    certificate: Vec<u8>,
}

/// Woad's SAML key pairs. The first key signs; all of them are published and can decrypt.
pub struct SamlKeyPairs {
    pairs: Vec<SamlKeyPair>,
    /// Whether the second key is being retired, so that it is no longer offered for encryption.
    is_promoted: bool,
}

impl SamlKeyPair {
    fn new(key: &PrivateKeyDer<'_>, certificates: &[Vec<u8>]) -> Result<Self, KeyPairError> {
        let signing = match key {
            PrivateKeyDer::Pkcs1(key) => RsaKeyPair::from_der(key.secret_pkcs1_der()),
            other => RsaKeyPair::from_pkcs8(other.secret_der()),
        };
        let signing = signing.map_err(|_| KeyPairError::UnsupportedKey)?;
        let pkcs8: Pkcs8V1Der<'_> = signing.as_der().map_err(|_| KeyPairError::UnsupportedKey)?;
        // Rejects keys of a size that is not supported for decryption.
        PrivateDecryptingKey::from_pkcs8(pkcs8.as_ref()).map_err(|_| KeyPairError::UnsupportedKey)?;
        let matches_key =
            |der: &&Vec<u8>| certificate::public_key(der).as_deref() == Some(signing.public_key().as_ref());
        let certificate = certificates.iter().find(matches_key).ok_or(KeyPairError::NoCertificate)?.clone();
        Ok(Self { signing_key: signing, pkcs8: Zeroizing::new(pkcs8.as_ref().to_vec()), certificate })
    }
}

impl SamlKeyPairs {
    /// Parses PEM keys and certificates in any order and with any text between them, as `openssl pkcs12` writes them.
    ///
    /// # Errors
    /// See [`KeyPairError`].
    pub fn parse(pem: &str) -> Result<Self, KeyPairError> {
        let keys: Result<Vec<_>, _> = PrivateKeyDer::pem_slice_iter(pem.as_bytes()).collect();
        let keys = keys.ok().filter(|keys| (1..=MAX_KEYS).contains(&keys.len())).ok_or(KeyPairError::WrongKeyCount)?;
        let certificates = certificate::parse_pem(pem);
        let pairs = keys.iter().map(|key| SamlKeyPair::new(key, &certificates)).collect::<Result<_, _>>()?;
        Ok(Self { pairs, is_promoted: false })
    }

    /// Sets whether the second key is the previous one, rather than the next.
    #[must_use]
    pub fn with_promotion(self, is_promoted: bool) -> Self {
        Self { is_promoted, ..self }
    }

    /// Encodes each key and its certificate in PEM.
    ///
    /// # Errors
    /// When a key cannot be encoded.
    pub fn to_pem_pairs(&self) -> Result<Vec<Zeroizing<String>>, KeyPairError> {
        let encode = |pair: &SamlKeyPair| {
            let pkcs8: Pkcs8V1Der<'_> = pair.signing_key.as_der().map_err(|_| KeyPairError::UnsupportedKey)?;
            let key = certificate::encode_pem("PRIVATE KEY", pkcs8.as_ref());
            Ok(Zeroizing::new([key.as_str(), &certificate::to_pem(&pair.certificate)].concat()))
        };
        self.pairs.iter().map(encode).collect()
    }

    /// Generates a key and a certificate for `name`, in the format that [`parse`](Self::parse) reads. This takes about
    /// a second of CPU time.
    ///
    /// # Errors
    /// When no randomness is available.
    pub fn generate(name: &str, now_secs: u64) -> Result<Zeroizing<String>, KeyPairError> {
        let key = rcgen::KeyPair::generate_rsa_for(&PKCS_RSA_SHA256, RsaKeySize::_3072)
            .map_err(|_| KeyPairError::GenerationFailed)?;
        let mut parameters = CertificateParams::default();
        parameters.distinguished_name = DistinguishedName::new();
        parameters.distinguished_name.push(DnType::CommonName, name);
        parameters.not_before = instant::to_datetime(now_secs);
        parameters.not_after = instant::to_datetime(now_secs + CERTIFICATE_LIFETIME_SECS);
        let certificate = parameters.self_signed(&key).map_err(|_| KeyPairError::GenerationFailed)?;
        Ok(Zeroizing::new([Zeroizing::new(key.serialize_pem()).as_str(), &certificate.pem()].concat()))
    }

    /// Returns the certificates in DER, beginning with that of the signing key.
    pub fn certificates(&self) -> impl Iterator<Item = &[u8]> {
        self.pairs.iter().map(|pair| pair.certificate.as_slice())
    }

    pub(crate) fn encryption_certificates(&self) -> impl Iterator<Item = &[u8]> {
        self.certificates().take(if self.is_promoted { 1 } else { MAX_KEYS })
    }

    /// Signs with RSA and SHA-256. If the library fails, the signature is empty and the receiver rejects it.
    pub(crate) fn sign(&self, message: &[u8]) -> Vec<u8> {
        let sign = |pair: &SamlKeyPair| {
            let mut signature = vec![0; pair.signing_key.public_modulus_len()];
            pair.signing_key
                .sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), message, &mut signature)
                .ok()
                .map(|()| signature)
        };
        self.pairs.first().and_then(sign).unwrap_or_default()
    }

    /// Decrypts a key that was wrapped for one of these key pairs.
    pub(crate) fn unwrap_key(&self, parameters: OaepParameters, wrapped: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        self.pairs.iter().find_map(|pair| woad_rsa_oaep::decrypt(&pair.pkcs8, parameters, wrapped))
    }
}
