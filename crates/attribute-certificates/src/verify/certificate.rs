//! A certificate of a signer or a holder.

use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use aws_lc_rs::signature::{
    ECDSA_P256_SHA256_ASN1, ECDSA_P384_SHA384_ASN1, RSA_PKCS1_2048_8192_SHA256, RSA_PKCS1_2048_8192_SHA384,
    RSA_PKCS1_2048_8192_SHA512, UnparsedPublicKey, VerificationAlgorithm,
};
use x509_parser::extensions::ParsedExtension;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::Program;
use crate::der::{OBJECT_ID, Reader, SEQUENCE, id};
use crate::{AttributeCertificate, Malformed};

pub(super) struct Certificate<'a> {
    pub(super) subject: &'a [u8],
    pub(super) issuer: &'a [u8],
    pub(super) serial: &'a [u8],
    /// The OID of the key's algorithm.
    kind: Vec<u8>,
    key: Vec<u8>,
    key_id: Option<Vec<u8>>,
}

impl<'a> Certificate<'a> {
    pub(super) fn read(der: &'a [u8]) -> Result<Self, Malformed> {
        let (_, read) = X509Certificate::from_der(der).map_err(|_| Malformed)?;
        let key_id = read.extensions().iter().find_map(|extension| match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(id) => Some(id.0.to_vec()),
            _ => None,
        });
        let key = read.public_key();
        Ok(Self {
            subject: read.tbs_certificate.subject.as_raw(),
            issuer: read.tbs_certificate.issuer.as_raw(),
            serial: read.raw_serial(),
            kind: key.algorithm.algorithm.as_bytes().to_vec(),
            key: key.subject_public_key.data.to_vec(),
            key_id,
        })
    }

    pub(super) fn is_rsa(&self) -> bool {
        self.kind == id::RSA
    }

    /// Returns whether an authority key identifier refers to this certificate's key. Java software compares it with the
    /// subject key identifier; C++ software computes the identifier from the key.
    pub(super) fn is_key(&self, program: Program, named: Option<&[u8]>) -> bool {
        match program {
            Program::Java => named.is_some() && named == self.key_id.as_deref(),
            Program::Cpp => named.is_some_and(|named| {
                named.len() != 20 || named == digest(&SHA1_FOR_LEGACY_USE_ONLY, &self.key).as_ref()
            }),
        }
    }

    /// Returns whether the attribute certificate was signed with this certificate's key.
    pub(super) fn signed(&self, certificate: &AttributeCertificate<'_>) -> bool {
        let kind = Reader::new(certificate.algorithm).enter(SEQUENCE).and_then(|mut kind| kind.take(OBJECT_ID));
        let algorithm: &dyn VerificationAlgorithm = match kind {
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0b") => &RSA_PKCS1_2048_8192_SHA256,
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0c") => &RSA_PKCS1_2048_8192_SHA384,
            Ok(b"\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0d") => &RSA_PKCS1_2048_8192_SHA512,
            Ok(b"\x2a\x86\x48\xce\x3d\x04\x03\x02") => &ECDSA_P256_SHA256_ASN1,
            Ok(b"\x2a\x86\x48\xce\x3d\x04\x03\x03") => &ECDSA_P384_SHA384_ASN1,
            _ => return false,
        };
        UnparsedPublicKey::new(algorithm, &self.key).verify(certificate.signed, certificate.signature).is_ok()
    }
}
