//! A VO's signer: its validated key and certificate, plus the precomputed parts that all of its attribute certificates
//! share.

mod certificate;
mod error;
mod issue;
mod key;
mod pem;

use x509_parser::prelude::{FromDer as _, X509Certificate};

use self::certificate::SignerCertificate;
pub use self::error::{SignerError, SignerWarning};
pub use self::issue::{IssuanceError, IssuedAttributeCertificate};
pub use self::key::{SigningKey, SigningKeyError};
pub use self::pem::parse_pem_certificates;
use crate::X500Name;

/// The smallest RSA key size that sites accept, in bits.
const MIN_KEY_BITS: usize = 2048;
/// The RSA key size above which signing is slow, in bits.
const MAX_FAST_KEY_BITS: usize = 3072;

/// Builds and signs attribute certificates.
pub struct AttributeCertificateSigner {
    key: SigningKey,
    certificate: SignerCertificate,
    chain: Vec<Vec<u8>>,
    /// The encoded issuer and signature algorithm, identical in every attribute certificate.
    issuer: Vec<u8>,
    /// The encoded extensions that every attribute certificate has.
    extensions: Vec<u8>,
}

impl std::fmt::Debug for AttributeCertificateSigner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AttributeCertificateSigner")
            .field("subject", &self.subject().to_openssl())
            .finish_non_exhaustive()
    }
}

impl AttributeCertificateSigner {
    /// Loads a signer from a PEM certificate with its chain, in any order, and a PEM key. Anything that would make site
    /// software reject its attribute certificates is an error. Expiry is not checked here: see [`Self::validate`].
    ///
    /// # Errors
    /// See [`SignerError`].
    pub fn new(chain: &[u8], key: &[u8]) -> Result<Self, SignerError> {
        let certificates = pem::parse_pem_certificates(chain)?;
        Self::from_der(certificates, SigningKey::from_pem(key)?)
    }

    /// Like [`Self::new`], for DER-encoded certificates.
    ///
    /// # Errors
    /// See [`SignerError`].
    pub fn from_der(certificates: Vec<Vec<u8>>, key: SigningKey) -> Result<Self, SignerError> {
        let mut leaf = None;
        let mut first_error = None;
        for (index, der) in certificates.iter().enumerate() {
            match SignerCertificate::parse(der, key.public_key()) {
                Ok(certificate) => {
                    leaf = Some((index, certificate));
                    break;
                }
                // This may be a CA certificate, so keep looking.
                Err(error @ (SignerError::KeyMismatch(_) | SignerError::NotRsa)) => {
                    first_error.get_or_insert(error);
                }
                Err(error) => return Err(error),
            }
        }
        let (index, certificate) = leaf.ok_or(first_error.unwrap_or(SignerError::NoCertificate))?;
        let chain = build_chain(certificates, index);
        let leaf = chain.first().map_or_default(Vec::as_slice);
        Ok(Self {
            issuer: issue::encode_issuer(&certificate.subject),
            extensions: issue::encode_common_extensions(leaf, &certificate.key_id),
            key,
            certificate,
            chain,
        })
    }

    /// Validates the signer for a VO that sites know under the given host name, and returns warnings for the operator.
    ///
    /// # Errors
    /// [`SignerError::HostMismatch`], [`SignerError::Expired`].
    pub fn validate(&self, host: &str, now_secs: i64) -> Result<Vec<SignerWarning>, SignerError> {
        if self.certificate.not_after <= now_secs {
            return Err(SignerError::Expired(format_date(self.certificate.not_after)));
        }
        if !self.certificate.matches_host(host) {
            let names = if self.certificate.hosts.is_empty() {
                "no host".to_owned()
            } else {
                self.certificate.hosts.join(", ")
            };
            return Err(SignerError::HostMismatch { host: host.to_owned(), names });
        }
        let names = [self.subject(), self.issuer()];
        let spellings =
            names.iter().map(|name| (name.to_openssl(), name.to_legacy_openssl())).filter(|(new, old)| new != old);
        let mut warnings: Vec<_> =
            spellings.map(|(openssl3, earlier)| SignerWarning::AmbiguousName { openssl3, legacy: earlier }).collect();
        if self.certificate.key_bits > MAX_FAST_KEY_BITS {
            warnings.push(SignerWarning::SlowKey(self.certificate.key_bits));
        }
        Ok(warnings)
    }

    /// Returns the subject of the signer's certificate.
    #[must_use]
    pub fn subject(&self) -> X500Name {
        parse_name(&self.certificate.subject)
    }

    /// Returns the issuer of the signer's certificate.
    #[must_use]
    pub fn issuer(&self) -> X500Name {
        parse_name(&self.certificate.issuer)
    }

    /// Returns the expiry of the signer's certificate, in seconds since the Unix epoch. No attribute certificate is
    /// valid beyond it.
    #[must_use]
    pub const fn not_after(&self) -> i64 {
        self.certificate.not_after
    }

    /// Returns the signing key.
    #[must_use]
    pub const fn key(&self) -> &SigningKey {
        &self.key
    }

    /// Returns the signer's certificate followed by the CA certificates that were supplied, in DER, as a TLS server
    /// sends them.
    #[must_use]
    pub fn chain(&self) -> &[Vec<u8>] {
        &self.chain
    }
}

/// Parses a name that was already validated when the signer was created.
fn parse_name(der: &[u8]) -> X500Name {
    X500Name::from_der(der).unwrap_or_else(|_| X500Name::empty())
}

/// Formats a Unix timestamp as a date, such as `2026-12-31`.
fn format_date(timestamp: i64) -> String {
    time::OffsetDateTime::from_unix_timestamp(timestamp)
        .map_or_else(|_| timestamp.to_string(), |timestamp| timestamp.date().to_string())
}

/// Returns the certificate at `index` followed by its CAs. Unrelated certificates are dropped.
fn build_chain(mut certificates: Vec<Vec<u8>>, index: usize) -> Vec<Vec<u8>> {
    let subject_and_issuer = |der: &[u8]| {
        let (_, parsed) = X509Certificate::from_der(der).ok()?;
        Some((parsed.subject().as_raw().to_vec(), parsed.issuer().as_raw().to_vec()))
    };
    let mut chain = vec![certificates.swap_remove(index)];
    while let Some((subject, issuer)) = chain.last().and_then(|der| subject_and_issuer(der)) {
        let next = certificates.iter().position(|der| subject_and_issuer(der).is_some_and(|(next, _)| next == issuer));
        match next {
            Some(next) if subject != issuer => chain.push(certificates.swap_remove(next)),
            _ => break,
        }
    }
    chain
}

#[cfg(test)]
mod signer_test;
