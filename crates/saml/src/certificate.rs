//! DER-encoded certificates. In SAML they only carry a key: their names, issuers and dates are ignored.

use aws_lc_rs::signature::{UnparsedPublicKey, VerificationAlgorithm};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::parse_x509_certificate;
use x509_parser::public_key::PublicKey;

/// Returns the certificates in a PEM text.
#[must_use]
pub fn parse_pem(pem: &str) -> Vec<Vec<u8>> {
    CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().map(|der| der.to_vec()).collect()
}

/// Returns the latest expiry time among the certificates.
#[must_use]
pub fn latest_expiry(certificates: &[Vec<u8>]) -> Option<u64> {
    let parse_expiry =
        |der: &Vec<u8>| u64::try_from(parse_x509_certificate(der).ok()?.1.validity().not_after.timestamp()).ok();
    certificates.iter().filter_map(parse_expiry).max()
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
