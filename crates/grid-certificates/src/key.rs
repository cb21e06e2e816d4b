//! Public keys and signature verification.

use aws_lc_rs::signature::{RSA_PKCS1_2048_8192_SHA1_FOR_LEGACY_USE_ONLY, UnparsedPublicKey};
use rustls_pki_types::{SignatureVerificationAlgorithm, SubjectPublicKeyInfoDer};
use webpki::RawPublicKeyEntity;
use webpki::aws_lc_rs as algorithms;
use x509_parser::nom::Parser as _;
use x509_parser::prelude::{AlgorithmIdentifier, SubjectPublicKeyInfo, X509CertificateParser};
use x509_parser::public_key::PublicKey;

use crate::certificate::MalformedCertificateError;

/// The smallest RSA key size that is trusted, in bits.
const MIN_RSA_BITS: usize = 2048;
/// The largest RSA key size that is accepted, in bits. Larger keys take too long to verify.
const MAX_RSA_BITS: usize = 8192;

const SHA1_WITH_RSA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x05";

/// The signature algorithms accepted for certificates.
static ALGORITHMS: [&dyn SignatureVerificationAlgorithm; 16] = [
    algorithms::RSA_PKCS1_2048_8192_SHA256,
    algorithms::RSA_PKCS1_2048_8192_SHA384,
    algorithms::RSA_PKCS1_2048_8192_SHA512,
    algorithms::RSA_PSS_2048_8192_SHA256_LEGACY_KEY,
    algorithms::RSA_PSS_2048_8192_SHA384_LEGACY_KEY,
    algorithms::RSA_PSS_2048_8192_SHA512_LEGACY_KEY,
    algorithms::ECDSA_P256_SHA256,
    algorithms::ECDSA_P256_SHA384,
    algorithms::ECDSA_P256_SHA512,
    algorithms::ECDSA_P384_SHA256,
    algorithms::ECDSA_P384_SHA384,
    algorithms::ECDSA_P384_SHA512,
    algorithms::ECDSA_P521_SHA256,
    algorithms::ECDSA_P521_SHA384,
    algorithms::ECDSA_P521_SHA512,
    algorithms::ED25519,
];

/// A public key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CertificateKey {
    /// The encoded `SubjectPublicKeyInfo`.
    spki: Vec<u8>,
    /// The key bits inside the `SubjectPublicKeyInfo`.
    key_bytes: Vec<u8>,
    unusable_reason: Option<UnusableKeyError>,
}

/// The reason a public key is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnusableKeyError {
    /// The RSA key is small enough to have been broken.
    #[error("key too small: {0} bits")]
    TooSmall(usize),
    /// The RSA key is so large that it could be used to waste CPU time.
    #[error("key too large: {0} bits")]
    TooLarge(usize),
    /// The key is neither RSA nor on one of the curves P-256, P-384, P-521 and Ed25519.
    #[error("key of an unsupported type (use RSA, P-256, P-384, P-521 or Ed25519)")]
    Unsupported,
}

/// Signed bytes with their signature, as in a certificate or a revocation list.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SignedData<'a> {
    pub(crate) message: &'a [u8],
    /// The algorithm's OID, in DER without tag and length.
    pub(crate) algorithm: &'a [u8],
    pub(crate) signature: &'a [u8],
}

/// The reason a signature is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SignatureError {
    /// The signature was not made with this key.
    Mismatch,
    /// The algorithm uses SHA-1 or MD5, which allow forged signatures, or is too rare to be supported.
    UnsupportedAlgorithm,
    /// The signer's key is too weak or of an unknown type.
    UnusableKey(UnusableKeyError),
}

impl CertificateKey {
    pub(crate) fn new(info: &SubjectPublicKeyInfo<'_>) -> Self {
        let error = match info.parsed() {
            Ok(PublicKey::RSA(key)) => check_rsa_size(key.modulus),
            // The parser does not recognise Ed25519. A key for which `webpki` has no algorithm cannot verify anything.
            Ok(PublicKey::EC(_) | PublicKey::Unknown(_)) => {
                let is_supported = ALGORITHMS
                    .iter()
                    .any(|candidate| has_key_algorithm(info.raw, candidate.public_key_alg_id().as_ref()));
                (!is_supported).then_some(UnusableKeyError::Unsupported)
            }
            _ => Some(UnusableKeyError::Unsupported),
        };
        Self { spki: info.raw.to_vec(), key_bytes: info.subject_public_key.data.to_vec(), unusable_reason: error }
    }

    /// Extracts the key from a certificate without examining its other fields.
    pub(crate) fn from_certificate(certificate: &[u8]) -> Result<Self, MalformedCertificateError> {
        let parsed = X509CertificateParser::new().with_deep_parse_extensions(false).parse(certificate);
        let (rest, parsed) = parsed.map_err(|_| MalformedCertificateError("not a DER-encoded certificate"))?;
        if !rest.is_empty() {
            return Err(MalformedCertificateError("there is trailing data after the certificate"));
        }
        Ok(Self::new(parsed.public_key()))
    }

    /// Returns the reason this key is not accepted, if there is one.
    pub(crate) fn unusable_reason(&self) -> Option<UnusableKeyError> {
        self.unusable_reason
    }

    /// Returns the `SubjectPublicKeyInfo`.
    pub(crate) fn spki(&self) -> SubjectPublicKeyInfoDer<'_> {
        SubjectPublicKeyInfoDer::from(self.spki.as_slice())
    }

    /// Verifies that the data was signed with this key.
    pub(crate) fn verify(&self, signed: SignedData<'_>) -> Result<(), SignatureError> {
        if let Some(error) = self.unusable_reason {
            return Err(SignatureError::UnusableKey(error));
        }
        let info = self.spki();
        let key = RawPublicKeyEntity::try_from(&info)
            .map_err(|_| SignatureError::UnusableKey(UnusableKeyError::Unsupported))?;
        let mut error = SignatureError::UnsupportedAlgorithm;
        // Several algorithms can share an OID and differ only in their parameters or in the key's curve.
        for algorithm in ALGORITHMS
            .iter()
            .filter(|candidate| starts_with_oid(candidate.signature_alg_id().as_ref(), signed.algorithm))
        {
            match key.verify_signature(*algorithm, signed.message, signed.signature) {
                Ok(()) => return Ok(()),
                Err(_) => error = SignatureError::Mismatch,
            }
        }
        Err(error)
    }

    /// Like [`Self::verify`], but also accepts SHA-1. Use it only for data that the operator installed and that can
    /// only restrict access.
    pub(crate) fn verify_allowing_sha1(&self, signed: SignedData<'_>) -> Result<(), SignatureError> {
        if signed.algorithm != SHA1_WITH_RSA || self.unusable_reason.is_some() {
            return self.verify(signed);
        }
        UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA1_FOR_LEGACY_USE_ONLY, &self.key_bytes)
            .verify(signed.message, signed.signature)
            .map_err(|_| SignatureError::Mismatch)
    }
}

impl<'a> SignedData<'a> {
    pub(crate) fn new(message: &'a [u8], algorithm: &'a AlgorithmIdentifier<'_>, signature: &'a [u8]) -> Self {
        Self { message, algorithm: algorithm.algorithm.as_bytes(), signature }
    }
}

fn check_rsa_size(modulus: &[u8]) -> Option<UnusableKeyError> {
    let digits = modulus.iter().skip_while(|byte| **byte == 0);
    let bits = digits.clone().next().map_or(0, |first| digits.count() * 8 - first.leading_zeros() as usize);
    match bits {
        ..MIN_RSA_BITS => Some(UnusableKeyError::TooSmall(bits)),
        MIN_RSA_BITS..=MAX_RSA_BITS => None,
        _ => Some(UnusableKeyError::TooLarge(bits)),
    }
}

/// Returns whether a `SubjectPublicKeyInfo` has this algorithm, given as the content of its first SEQUENCE.
fn has_key_algorithm(info: &[u8], algorithm: &[u8]) -> bool {
    let mut reader = woad_der::DerReader::lenient(info);
    reader.read_sequence().and_then(|mut inner| inner.read_sequence()).is_ok_and(|found| found.rest() == algorithm)
}

/// Returns whether the content of an `AlgorithmIdentifier` starts with this OID.
fn starts_with_oid(identifier: &[u8], object_id: &[u8]) -> bool {
    woad_der::DerReader::lenient(identifier).read_any().is_ok_and(|first| first.content == object_id)
}
