//! Parses PEM certificates and keys, tolerating the way users paste them.

use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use zeroize::Zeroizing;

use super::SignerFault;

/// The marker of a key that is encrypted with a password.
const ENCRYPTED: &[u8] = b"ENCRYPTED";

/// Parses all PEM certificates and returns them as DER.
///
/// # Errors
/// [`SignerFault::BadCertificate`], [`SignerFault::NoCertificate`].
pub fn certificates(pem: &[u8]) -> Result<Vec<Vec<u8>>, SignerFault> {
    let pem = unindented(pem);
    let read = CertificateDer::pem_slice_iter(&pem).map(|der| der.map(|der| der.to_vec()));
    let certificates = read.collect::<Result<Vec<_>, _>>().map_err(|_| SignerFault::BadCertificate)?;
    if certificates.is_empty() { Err(SignerFault::NoCertificate) } else { Ok(certificates) }
}

/// Parses the first private key.
pub(super) fn key(pem: &[u8]) -> Result<PrivateKeyDer<'static>, SignerFault> {
    let pem = unindented(pem);
    PrivateKeyDer::from_pem_slice(&pem).map_err(|_| {
        // PKCS #8 has the marker in its label, PKCS #1 in a header line.
        let encrypted = pem.windows(ENCRYPTED.len()).any(|part| part == ENCRYPTED);
        if encrypted { SignerFault::EncryptedKey } else { SignerFault::NoKey }
    })
}

/// Trims every line. The PEM parser silently skips indented sections, such as those copied from a YAML file.
fn unindented(pem: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut out = Zeroizing::new(Vec::with_capacity(pem.len() + 1));
    for line in pem.split(|byte| *byte == b'\n') {
        out.extend_from_slice(line.trim_ascii());
        out.push(b'\n');
    }
    out
}
