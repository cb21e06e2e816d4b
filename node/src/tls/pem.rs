//! Parses a certificate chain and its key from PEM.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use raft_store_core::DAY_SECS;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use x509_parser::prelude::{FromDer as _, X509Certificate};
use zeroize::Zeroizing;

/// No public CA has longer chains. More certificates indicate a bundle of roots instead of a chain.
const MAX_CHAIN_LEN: usize = 16;
/// The marker of a key that is encrypted with a password.
const ENCRYPTED_MARKER: &[u8] = b"ENCRYPTED";

/// A certificate chain with its matching key.
#[derive(Clone, Debug)]
pub struct LoadedCertificate {
    /// The chain and key, for rustls.
    pub key: Arc<CertifiedKey>,
    /// The expiry time of the server's own certificate, in seconds since the Unix epoch.
    pub not_after: i64,
}

impl LoadedCertificate {
    /// Returns the whole days until the certificate expires. Negative once it has expired.
    #[must_use]
    pub fn days_left(&self, now: SystemTime) -> i64 {
        let now = now.duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
        (self.not_after - i64::try_from(now).unwrap_or(i64::MAX)).div_euclid(DAY_SECS.cast_signed())
    }
}

/// The reason why a certificate cannot be served. Never includes the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PemError {
    /// The certificate file contains no certificate.
    #[error("contains no PEM certificate")]
    NoCertificate,
    /// The certificate file contains a malformed certificate.
    #[error("contains a certificate that cannot be parsed")]
    BadCertificate,
    /// The certificate file contains too many certificates.
    #[error("contains more than 16 certificates")]
    ChainTooLong,
    /// The key file contains no private key.
    #[error("contains no PEM private key")]
    NoKey,
    /// The key is encrypted with a password, which the node cannot prompt for.
    #[error("is encrypted; write it without a password (openssl pkey -in KEY -out NEW), mode 0600")]
    EncryptedKey,
    /// The type of the key is not supported.
    #[error("contains an unsupported private key")]
    BadKey,
    /// The key does not match the certificate.
    #[error("does not match the certificate")]
    KeyMismatch,
}

impl PemError {
    /// Returns the configuration key of the offending file.
    #[must_use]
    pub const fn config_key(self) -> &'static str {
        match self {
            Self::NoCertificate | Self::BadCertificate | Self::ChainTooLong => "https.certificate",
            Self::NoKey | Self::EncryptedKey | Self::BadKey | Self::KeyMismatch => "https.key",
        }
    }
}

/// Parses a chain and its key and checks that they match. Expiry is not checked, because an expired certificate tells a
/// client more than no certificate.
///
/// # Errors
/// When the chain or the key is missing or unusable, or they do not match.
pub fn parse_certified_key(chain: &[u8], key: &[u8]) -> Result<LoadedCertificate, PemError> {
    let chain = strip_indentation(chain);
    let key = strip_indentation(key);
    let chain: Vec<CertificateDer<'static>> =
        CertificateDer::pem_slice_iter(&chain).collect::<Result<_, _>>().map_err(|_| PemError::BadCertificate)?;
    if chain.len() > MAX_CHAIN_LEN {
        return Err(PemError::ChainTooLong);
    }
    let mut not_after = None;
    for der in &chain {
        let (_, parsed) = X509Certificate::from_der(der).map_err(|_| PemError::BadCertificate)?;
        not_after.get_or_insert(parsed.validity().not_after.timestamp());
    }
    let not_after = not_after.ok_or(PemError::NoCertificate)?;
    let key = PrivateKeyDer::from_pem_slice(&key).map_err(|_| {
        // PKCS #8 marks encryption in its label, and the older format in a header line.
        let encrypted = key.windows(ENCRYPTED_MARKER.len()).any(|part| part == ENCRYPTED_MARKER);
        if encrypted { PemError::EncryptedKey } else { PemError::NoKey }
    })?;
    match CertifiedKey::from_der(chain, key, &super::provider()) {
        Ok(key) => Ok(LoadedCertificate { key: Arc::new(key), not_after }),
        Err(rustls::Error::InconsistentKeys(_)) => Err(PemError::KeyMismatch),
        Err(_) => Err(PemError::BadKey),
    }
}

/// Strips indentation from PEM. The parser would silently skip an indented section, such as one copied from a YAML
/// file.
fn strip_indentation(pem: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut out = Zeroizing::new(Vec::with_capacity(pem.len() + 1));
    for line in pem.split(|byte| *byte == b'\n') {
        out.extend_from_slice(line.trim_ascii());
        out.push(b'\n');
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn generate_certificate() -> (String, String) {
        let generated = rcgen::generate_simple_self_signed(vec!["localhost".to_owned()]).unwrap();
        (generated.cert.pem(), generated.signing_key.serialize_pem())
    }

    #[test]
    fn an_indented_chain_is_read_whole() {
        let (cert, key) = generate_certificate();
        let (other, _) = generate_certificate();
        let chain = format!("{cert}{}", other.replace('\n', "\r\n  "));
        let indented = key.replace('\n', "\n\t");
        assert_eq!(parse_certified_key(chain.as_bytes(), indented.as_bytes()).unwrap().key.cert.len(), 2);
    }

    #[test]
    fn encrypted_key_is_distinguished_from_a_missing_one() {
        let (cert, _) = generate_certificate();
        let pkcs8 = "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n";
        let older = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n";
        for (key, error) in [(pkcs8, PemError::EncryptedKey), (older, PemError::EncryptedKey), ("", PemError::NoKey)] {
            assert_eq!(parse_certified_key(cert.as_bytes(), key.as_bytes()).unwrap_err(), error);
        }
    }
}
