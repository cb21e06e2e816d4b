//! DER-encoded certificates. In SAML they only carry a key: their names, issuers and dates do not affect verification.

use aws_lc_rs::digest::{self, SHA1_FOR_LEGACY_USE_ONLY, SHA256};
use aws_lc_rs::signature::{UnparsedPublicKey, VerificationAlgorithm};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::parse_x509_certificate;
use x509_parser::public_key::PublicKey;
use zeroize::Zeroizing;

/// The number of bytes that one line of PEM encodes.
const PEM_LINE_BYTES: usize = 48;

/// Returns the certificates in a PEM text.
#[must_use]
pub fn parse_pem(pem: &str) -> Vec<Vec<u8>> {
    CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().map(|der| der.to_vec()).collect()
}

pub(crate) fn encode_pem(label: &str, der: &[u8]) -> Zeroizing<String> {
    // The capacity prevents reallocations, which would leave copies of a key behind.
    let mut pem = Zeroizing::new(String::with_capacity(2 * der.len() + 128));
    pem.extend(["-----BEGIN ", label, "-----\n"]);
    for line in der.chunks(PEM_LINE_BYTES) {
        BASE64_STANDARD.encode_string(line, &mut pem);
        pem.push('\n');
    }
    pem.extend(["-----END ", label, "-----\n"]);
    pem
}

/// Encodes a certificate in PEM.
#[must_use]
pub fn to_pem(der: &[u8]) -> String {
    encode_pem("CERTIFICATE", der).to_string()
}

fn format_fingerprint(algorithm: &'static digest::Algorithm, der: &[u8]) -> String {
    digest::digest(algorithm, der).as_ref().iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":")
}

/// Returns the SHA-256 fingerprint, in the format of `openssl x509 -fingerprint`.
#[must_use]
pub fn sha256_fingerprint(der: &[u8]) -> String {
    format_fingerprint(&SHA256, der)
}

/// Returns the SHA-1 fingerprint, for applications that accept no other.
#[must_use]
pub fn sha1_fingerprint(der: &[u8]) -> String {
    format_fingerprint(&SHA1_FOR_LEGACY_USE_ONLY, der)
}

/// Returns a certificate's expiry time, or `None` if it is not a certificate.
#[must_use]
pub fn expiry(der: &[u8]) -> Option<u64> {
    u64::try_from(parse_x509_certificate(der).ok()?.1.validity().not_after.timestamp()).ok()
}

/// Returns the latest expiry time among the certificates.
#[must_use]
pub fn latest_expiry(certificates: &[Vec<u8>]) -> Option<u64> {
    certificates.iter().filter_map(|der| expiry(der)).max()
}

pub(crate) fn public_key(der: &[u8]) -> Option<Vec<u8>> {
    Some(parse_x509_certificate(der).ok()?.1.public_key().subject_public_key.data.to_vec())
}

/// Returns whether a certificate's key has a type and size with which a signature can be accepted.
pub(crate) fn has_accepted_key(der: &[u8]) -> bool {
    let Ok((_, certificate)) = parse_x509_certificate(der) else { return false };
    match certificate.public_key().parsed() {
        Ok(PublicKey::RSA(key)) => {
            let modulus_bytes = key.modulus.iter().skip_while(|byte| **byte == 0).count();
            (2048..=8192).contains(&(8 * modulus_bytes))
        }
        Ok(PublicKey::EC(point)) => [256, 384].contains(&point.key_size()),
        _ => false,
    }
}

/// Returns whether the signature was made with the key of any of the certificates.
pub(crate) fn is_signed_by_any(
    certificates: &[Vec<u8>],
    algorithm: &'static dyn VerificationAlgorithm,
    message: &[u8],
    signature: &[u8],
) -> bool {
    let mut keys = certificates.iter().filter_map(|der| public_key(der));
    keys.any(|key| UnparsedPublicKey::new(algorithm, key).verify(message, signature).is_ok())
}
