//! Our own keys, with the certificates under which others know them.

use aws_lc_rs::encoding::{AsDer as _, Pkcs8V1Der};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::{OaepAlgorithm, OaepPrivateDecryptingKey, PrivateDecryptingKey};
use aws_lc_rs::signature::{KeyPair as _, RSA_PKCS1_SHA256, RsaKeyPair};
use rcgen::{CertificateParams, DistinguishedName, DnType, PKCS_RSA_SHA256, RsaKeySize};
use rustls_pki_types::PrivateKeyDer;
use rustls_pki_types::pem::PemObject as _;
use zeroize::Zeroizing;

use crate::{certificate, instant};

/// The one in use, and one that comes or goes. Each is tried on what strangers post.
const MAX_KEYS: usize = 2;
/// How long a certificate of our own making lasts, in seconds.
const LIFE: u64 = 20 * 365 * 86_400;

/// Why a text gives no keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnusableKey {
    /// There is none, or there are too many.
    #[error("one or two private keys in PEM without a password, and their certificates")]
    Count,
    /// It is of another kind.
    #[error("an RSA key of 2048 to 8192 bits")]
    Kind,
    /// No certificate has it.
    #[error("the certificate of each key belongs into the same text")]
    NoCertificate,
    /// None could be made.
    #[error("no key could be made")]
    NotMade,
}

struct Pair {
    signing: RsaKeyPair,
    decrypting: PrivateDecryptingKey,
    certificate: Vec<u8>,
}

/// The first key signs. All are published, and all decrypt.
pub struct KeyPairs(Vec<Pair>);

impl Pair {
    fn of(key: &PrivateKeyDer<'_>, certificates: &[Vec<u8>]) -> Result<Self, UnusableKey> {
        let signing = match key {
            PrivateKeyDer::Pkcs1(key) => RsaKeyPair::from_der(key.secret_pkcs1_der()),
            other => RsaKeyPair::from_pkcs8(other.secret_der()),
        };
        let signing = signing.map_err(|_| UnusableKey::Kind)?;
        let pkcs8: Pkcs8V1Der<'_> = signing.as_der().map_err(|_| UnusableKey::Kind)?;
        let decrypting = PrivateDecryptingKey::from_pkcs8(pkcs8.as_ref()).map_err(|_| UnusableKey::Kind)?;
        let is_its = |der: &&Vec<u8>| certificate::public_key(der).as_deref() == Some(signing.public_key().as_ref());
        let certificate = certificates.iter().find(is_its).ok_or(UnusableKey::NoCertificate)?.clone();
        Ok(Self { signing, decrypting, certificate })
    }
}

impl KeyPairs {
    /// Reads keys and certificates in PEM, in any order and with any text between them, as `openssl pkcs12` writes them.
    ///
    /// # Errors
    /// See [`UnusableKey`].
    pub fn parse(pem: &str) -> Result<Self, UnusableKey> {
        let keys: Result<Vec<_>, _> = PrivateKeyDer::pem_slice_iter(pem.as_bytes()).collect();
        let keys = keys.ok().filter(|keys| (1..=MAX_KEYS).contains(&keys.len())).ok_or(UnusableKey::Count)?;
        let certificates = certificate::in_pem(pem);
        keys.iter().map(|key| Pair::of(key, &certificates)).collect::<Result<_, _>>().map(Self)
    }

    /// A new key with a certificate for this name, as [`parse`](Self::parse) reads them. It computes for about a second.
    ///
    /// # Errors
    /// When there is no randomness.
    pub fn generate(name: &str, now: u64) -> Result<Zeroizing<String>, UnusableKey> {
        let key =
            rcgen::KeyPair::generate_rsa_for(&PKCS_RSA_SHA256, RsaKeySize::_3072).map_err(|_| UnusableKey::NotMade)?;
        let mut parameters = CertificateParams::default();
        parameters.distinguished_name = DistinguishedName::new();
        parameters.distinguished_name.push(DnType::CommonName, name);
        (parameters.not_before, parameters.not_after) = (instant::moment(now), instant::moment(now + LIFE));
        let certificate = parameters.self_signed(&key).map_err(|_| UnusableKey::NotMade)?;
        Ok(Zeroizing::new([Zeroizing::new(key.serialize_pem()).as_str(), &certificate.pem()].concat()))
    }

    pub(crate) fn certificates(&self) -> impl Iterator<Item = &[u8]> {
        self.0.iter().map(|pair| pair.certificate.as_slice())
    }

    /// By RSA with SHA-256. Empty if the library fails, which the receiver then refuses.
    pub(crate) fn sign(&self, message: &[u8]) -> Vec<u8> {
        let sign = |pair: &Pair| {
            let mut signature = vec![0; pair.signing.public_modulus_len()];
            pair.signing.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), message, &mut signature).ok().map(|()| signature)
        };
        self.0.first().and_then(sign).unwrap_or_default()
    }

    /// A key that was encrypted for one of ours.
    pub(crate) fn unwrap_key(&self, algorithm: &'static OaepAlgorithm, wrapped: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
        self.0.iter().find_map(|pair| {
            let key = OaepPrivateDecryptingKey::new(pair.decrypting.clone()).ok()?;
            let mut room = Zeroizing::new(vec![0; key.min_output_size()]);
            Some(Zeroizing::new(key.decrypt(algorithm, wrapped, &mut room, None).ok()?.to_vec()))
        })
    }
}
