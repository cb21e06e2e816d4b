//! Parses PEM certificates and keys, tolerating the way users paste them.

use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use zeroize::Zeroizing;

use super::SignerError;

/// The marker of a key that is encrypted with a password.
const ENCRYPTED_MARKER: &[u8] = b"ENCRYPTED";

/// Parses all PEM certificates and returns them as DER.
///
/// # Errors
/// [`SignerError::InvalidCertificate`], [`SignerError::NoCertificate`].
pub fn parse_pem_certificates(pem: &[u8]) -> Result<Vec<Vec<u8>>, SignerError> {
    let pem = strip_indentation(pem);
    let parsed = CertificateDer::pem_slice_iter(&pem).map(|der| der.map(|der| der.to_vec()));
    let certificates = parsed.collect::<Result<Vec<_>, _>>().map_err(|_| SignerError::InvalidCertificate)?;
    if certificates.is_empty() { Err(SignerError::NoCertificate) } else { Ok(certificates) }
}

/// Parses the first private key.
pub(super) fn parse_private_key(pem: &[u8]) -> Result<PrivateKeyDer<'static>, SignerError> {
    let pem = strip_indentation(pem);
    PrivateKeyDer::from_pem_slice(&pem).map_err(|_| {
        // PKCS #8 has the marker in its label, PKCS #1 in a header line.
        let encrypted = pem.windows(ENCRYPTED_MARKER.len()).any(|part| part == ENCRYPTED_MARKER);
        if encrypted { SignerError::EncryptedKey } else { SignerError::NoKey }
    })
}

/// Trims every line. The PEM parser silently skips indented sections, such as those copied from a YAML file.
fn strip_indentation(pem: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut out = Zeroizing::new(Vec::with_capacity(pem.len() + 1));
    for line in pem.split(|byte| *byte == b'\n') {
        out.extend_from_slice(line.trim_ascii());
        out.push(b'\n');
    }
    out
}
