//! A certificate of a signer or a holder.

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_ASN1, ECDSA_P384_SHA384_ASN1, RSA_PKCS1_2048_8192_SHA256, RSA_PKCS1_2048_8192_SHA384,
    RSA_PKCS1_2048_8192_SHA512, UnparsedPublicKey, VerificationAlgorithm,
};
use x509_parser::extensions::ParsedExtension;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::VomsLibrary;
use crate::der::{DerReader, OBJECT_ID, SEQUENCE, id};
use crate::{AttributeCertificate, DerError};

pub(super) struct ParsedCertificate<'a> {
    pub(super) subject: &'a [u8],
    pub(super) issuer: &'a [u8],
    pub(super) serial: &'a [u8],
    /// The OID of the key's algorithm.
    key_algorithm: Vec<u8>,
    key: Vec<u8>,
    key_id: Option<Vec<u8>>,
}

impl<'a> ParsedCertificate<'a> {
    pub(super) fn parse(der: &'a [u8]) -> Result<Self, DerError> {
        let (_, parsed) = X509Certificate::from_der(der).map_err(|_| DerError)?;
        let key_id = parsed.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(id) => Some(id.0.to_vec()),
            _ => None,
        });
        let key = parsed.public_key();
        Ok(Self {
            subject: parsed.tbs_certificate.subject.as_raw(),
            issuer: parsed.tbs_certificate.issuer.as_raw(),
            serial: parsed.raw_serial(),
            key_algorithm: key.algorithm.algorithm.as_bytes().to_vec(),
            key: key.subject_public_key.data.to_vec(),
            key_id,
        })
    }

    pub(super) fn is_rsa(&self) -> bool {
        self.key_algorithm == id::RSA
    }

    /// Returns whether an authority key identifier refers to this certificate's key. Java software compares it with the
    /// subject key identifier; C++ software computes the identifier from the key.
    pub(super) fn matches_key_id(&self, library: VomsLibrary, authority_key_id: Option<&[u8]>) -> bool {
        match library {
            VomsLibrary::Java => authority_key_id.is_some() && authority_key_id == self.key_id.as_deref(),
            VomsLibrary::Cpp => authority_key_id.is_some_and(|authority_key_id| {
                authority_key_id.len() != 20
                    || authority_key_id == digest(&SHA1_FOR_LEGACY_USE_ONLY, &self.key).as_ref()
            }),
        }
    }

    /// Returns whether the attribute certificate was signed with this certificate's key.
    pub(super) fn has_signed(&self, certificate: &AttributeCertificate<'_>) -> bool {
        let oid = DerReader::new(certificate.algorithm).enter(SEQUENCE).and_then(|mut oid| oid.read_content(OBJECT_ID));
        let algorithm: &dyn VerificationAlgorithm = match oid {
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0b") => &RSA_PKCS1_2048_8192_SHA256,
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0c") => &RSA_PKCS1_2048_8192_SHA384,
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0d") => &RSA_PKCS1_2048_8192_SHA512,
            Ok(b"\x2a\x86\x48\xce\x3d\x04\x03\x02") => &ECDSA_P256_SHA256_ASN1,
            Ok(b"\x2a\x86\x48\xce\x3d\x04\x03\x03") => &ECDSA_P384_SHA384_ASN1,
            _ => return false,
        };
        UnparsedPublicKey::new(algorithm, &self.key).verify(certificate.signed_bytes, certificate.signature).is_ok()
    }
}
