//! Verifies the proxy certificates that users store, and signs shorter ones with them.

use std::time::Duration;

use raft_store_core::Timestamp;
use rustls::pki_types::{CertificateDer, UnixTime};
use tokio::sync::Semaphore;
use woad_attribute_certificates::{InvalidCredentialError, ProxyCredential, SerialNumber, SigningKey, X500Name};
use woad_grid_certificates::ValidatedChain;
use woad_identity::users::user::{CertificateIdentity, DistinguishedName};
use zeroize::Zeroizing;

use super::{ClientCertError, ClientCertValidator};
use crate::Services;

/// Generating an RSA key takes a core for about a tenth of a second, so a node generates one at a time.
static KEY_GENERATION: Semaphore = Semaphore::const_new(1);
const KEY_TIMEOUT: Duration = Duration::from_secs(5);

/// The reason why a proxy cannot be stored or issued.
#[derive(Debug, thiserror::Error)]
pub enum ProxyError {
    /// The text is not a proxy file.
    #[error(transparent)]
    Format(#[from] InvalidCredentialError),
    /// The chain is not valid now.
    #[error(transparent)]
    Chain(#[from] ClientCertError),
    /// The upload has the key of a long-lived certificate.
    #[error("this is a certificate with its own key, not a proxy")]
    NotProxy,
    /// The attributes would be valid in every proxy that is issued, even after the user has left their groups.
    #[error("the proxy has VOMS attributes: create it without -voms")]
    HasAttributes,
    /// The credential cannot sign a valid proxy.
    #[error("the key does not belong to the first certificate, or the proxy is limited or may not be delegated")]
    NotDelegable,
    /// An online CA issued a certificate for another subject than it had announced.
    #[error("the certificate's subject is {}, but the ID token's cert_subject_dn is {}", .issued.as_str(), .expected.as_str())]
    WrongSubject {
        /// The certificate's subject.
        issued: DistinguishedName,
        /// The subject in the ID token.
        expected: DistinguishedName,
    },
    /// The node is busy generating keys, or its random source failed.
    #[error("the server cannot generate a key now")]
    Unavailable,
}

/// A credential that can sign valid proxies.
pub struct VerifiedProxy {
    /// The user's certificate.
    pub identity: CertificateIdentity,
    /// The proxy file, with the private key.
    pub pem: Zeroizing<String>,
    /// The earliest expiry in the chain.
    pub expires: Timestamp,
}

/// A new proxy for a client.
pub struct IssuedProxy {
    /// The subject and issuer of the proxy itself.
    pub names: CertificateIdentity,
    /// The proxy's serial number.
    pub serial: SerialNumber,
    /// The proxy file, with the private key.
    pub pem: Zeroizing<String>,
    /// The proxy's expiry.
    pub expires: Timestamp,
}

/// A proxy that has just been signed, without its key.
struct SignedProxy {
    /// The proxy, followed by the certificates that issued it.
    chain: Vec<CertificateDer<'static>>,
    serial: SerialNumber,
    expires: Timestamp,
}

/// A new private key, for which an online CA issues a certificate.
pub struct PendingCertificateKey(SigningKey);

impl PendingCertificateKey {
    /// Creates a certificate signing request in PEM, or returns `None` if the subject cannot be encoded.
    #[must_use]
    pub fn create_csr(&self, subject: &DistinguishedName) -> Option<String> {
        self.0.create_csr(&X500Name::parse(subject.as_str()).ok()?, "").ok()
    }
}

async fn generate_key() -> Result<SigningKey, ProxyError> {
    let permit = tokio::time::timeout(KEY_TIMEOUT, KEY_GENERATION.acquire()).await;
    let permit = permit.ok().and_then(Result::ok).ok_or(ProxyError::Unavailable)?;
    let generated = tokio::task::spawn_blocking(move || {
        let _permit = permit;
        SigningKey::generate()
    });
    generated.await.ok().and_then(Result::ok).ok_or(ProxyError::Unavailable)
}

fn to_timestamp(time: UnixTime) -> Timestamp {
    Timestamp(time.as_secs().saturating_mul(1000))
}

impl Services {
    /// Sets the validator for stored proxies, which is needed even on a node that requests no client certificates.
    #[must_use]
    pub fn with_proxy_validator(mut self, validator: ClientCertValidator) -> Self {
        self.proxy_validator = Some(validator);
        self
    }

    fn validate_chain(&self, chain: &[CertificateDer<'_>]) -> Result<ValidatedChain, ClientCertError> {
        self.proxy_validator.as_ref().ok_or(ClientCertError::NoTrustedCas)?.validate_client(chain)
    }

    /// Signs a proxy for `key` that lasts at most `lifetime`, and validates its chain.
    fn delegate(
        &self,
        credential: &ProxyCredential,
        key: &SigningKey,
        lifetime: Duration,
    ) -> Result<SignedProxy, ProxyError> {
        let issuer = self.validate_chain(&credential.chain)?;
        let serial = SerialNumber::from_random(self.random().map_err(|_| ProxyError::Unavailable)?);
        let now = UnixTime::now().as_secs();
        let [now, not_after] = [now, issuer.chain_not_after.as_secs().min(now + lifetime.as_secs())]
            .map(|seconds| i64::try_from(seconds).unwrap_or(i64::MAX));
        let chain = credential.delegate(key, serial, now, not_after).map_err(|_| ProxyError::NotDelegable)?;
        let validated = self.validate_chain(&chain).ok().filter(|_| !issuer.limited).ok_or(ProxyError::NotDelegable)?;
        Ok(SignedProxy { chain, serial, expires: to_timestamp(validated.chain_not_after) })
    }

    /// Validates a credential, and drops the CAs from its chain.
    fn verify_credential(
        &self,
        mut credential: ProxyCredential,
        needs_proxy: bool,
    ) -> Result<VerifiedProxy, ProxyError> {
        let validated = self.validate_chain(&credential.chain)?;
        if !validated.attribute_certificates.iter().all(Vec::is_empty) {
            return Err(ProxyError::HasAttributes);
        }
        let mut chain = std::mem::take(&mut credential.chain);
        chain.truncate(validated.proxy_count + 1);
        // The key must not also belong to the user's long-lived certificate.
        credential.chain = vec![validated.certificate.clone()];
        if needs_proxy && self.delegate(&credential, &credential.key, Duration::from_secs(60)).is_ok() {
            return Err(ProxyError::NotProxy);
        }
        credential.chain = chain;
        self.delegate(&credential, &credential.key, Duration::from_secs(60))?;
        Ok(VerifiedProxy {
            identity: CertificateIdentity::from_presented(&validated.certificate)
                .map_err(|_| InvalidCredentialError)?,
            pem: credential.to_pem().map_err(|_| ProxyError::Unavailable)?,
            expires: to_timestamp(validated.chain_not_after),
        })
    }

    /// Verifies a proxy file that a user uploads.
    ///
    /// # Errors
    /// See [`ProxyError`].
    pub fn verify_proxy(&self, pem: &str) -> Result<VerifiedProxy, ProxyError> {
        self.verify_credential(ProxyCredential::from_pem(pem)?, true)
    }

    /// Generates the key for a certificate from an online CA.
    ///
    /// # Errors
    /// [`ProxyError::Unavailable`].
    pub async fn generate_certificate_key() -> Result<PendingCertificateKey, ProxyError> {
        generate_key().await.map(PendingCertificateKey)
    }

    /// Verifies the certificate that an online CA has issued for a key and a subject.
    ///
    /// # Errors
    /// See [`ProxyError`].
    pub fn verify_issued_certificate(
        &self,
        pem: &str,
        key: PendingCertificateKey,
        subject: DistinguishedName,
    ) -> Result<VerifiedProxy, ProxyError> {
        let verified = self.verify_credential(ProxyCredential::from_certificates(pem, key.0)?, false)?;
        if verified.identity.subject.normalised() == subject.normalised() {
            Ok(verified)
        } else {
            Err(ProxyError::WrongSubject { issued: verified.identity.subject, expected: subject })
        }
    }

    /// Issues a proxy with a new key. It expires after `lifetime`, or with the stored proxy if that is earlier. The stored
    /// chain is validated again, so that a revoked certificate yields nothing.
    ///
    /// # Errors
    /// See [`ProxyError`].
    pub async fn issue_proxy(&self, stored_pem: &str, lifetime: Duration) -> Result<IssuedProxy, ProxyError> {
        let stored = ProxyCredential::from_pem(stored_pem)?;
        self.validate_chain(&stored.chain)?;
        let key = generate_key().await?;
        let SignedProxy { chain, serial, expires } = self.delegate(&stored, &key, lifetime)?;
        let names =
            chain.first().and_then(|der| CertificateIdentity::from_der(der).ok()).ok_or(ProxyError::NotDelegable)?;
        let pem = ProxyCredential { chain, key }.to_pem().map_err(|_| ProxyError::Unavailable)?;
        Ok(IssuedProxy { names, serial, pem, expires })
    }
}
