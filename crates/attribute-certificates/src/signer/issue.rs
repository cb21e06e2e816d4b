//! Issues attribute certificates: RFC 5755, in the variant that VOMS servers write and site software reads.

use super::AttributeCertificateSigner;
use crate::content::{AttributeCertificateContent, GenericAttribute};
use crate::der::{
    BOOLEAN, CONTEXT_0, DIRECTORY_NAME, INTEGER, KEY_ID, RSA_SHA256, SET, URI, bit_string, element, generalized_time,
    id, object_id, octet_string, sequence, sequence_of,
};

/// A newly signed attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuedAttributeCertificate {
    /// The DER-encoded certificate.
    pub der: Vec<u8>,
    /// The expiry, in seconds since the Unix epoch. It is earlier than requested if the signer's certificate expires
    /// first.
    pub not_after: i64,
}

/// An error while issuing an attribute certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IssuanceError {
    /// The signer's certificate has expired, so no site would accept its signature.
    #[error("the certificate of the VO's signer has expired")]
    SignerExpired,
    /// Site software would reject the certificate: it has no group, a group of another VO, or an invalid URI.
    #[error("sites would not accept these groups and roles for this VO")]
    InvalidContent,
    /// A validity time is outside the years 0 to 9999.
    #[error("the validity period is out of range for a certificate")]
    TimeOutOfRange,
    /// The signer's key could not produce a signature.
    #[error(transparent)]
    SigningFailed(#[from] super::SigningKeyError),
}

impl AttributeCertificateSigner {
    /// Builds and signs an attribute certificate.
    ///
    /// # Errors
    /// See [`IssuanceError`].
    pub fn issue(
        &self,
        content: &AttributeCertificateContent<'_>,
    ) -> Result<IssuedAttributeCertificate, IssuanceError> {
        let not_after = content.not_after.min(self.not_after());
        if not_after <= content.not_before {
            return Err(IssuanceError::SignerExpired);
        }
        validate_content(content)?;
        let authority = element(URI, &[content.policy_authority.as_bytes()]);
        let info = sequence(&[
            // Version 2.
            &element(INTEGER, &[&[1]]),
            &encode_holder(content),
            &self.issuer,
            &element(INTEGER, &[&content.serial.0]),
            &sequence(&[&encode_time(content.not_before)?, &encode_time(not_after)?]),
            &encode_fqans(&authority, content.fqans),
            &sequence(&[
                &encode_generic_attributes(&authority, content.attributes),
                &encode_targets(content.targets),
                &self.extensions,
            ]),
        ]);
        let signature = self.key.sign(&info)?;
        Ok(IssuedAttributeCertificate { der: sequence(&[&info, RSA_SHA256, &bit_string(&signature)]), not_after })
    }
}

/// Validates the content. C++ and Java software reject the whole certificate if one of its groups does not belong to
/// the VO in the URI.
fn validate_content(content: &AttributeCertificateContent<'_>) -> Result<(), IssuanceError> {
    let (vo, contact) = content.policy_authority.split_once("://").ok_or(IssuanceError::InvalidContent)?;
    let has_port =
        contact.rsplit_once(':').is_some_and(|(host, has_port)| !host.is_empty() && has_port.parse::<u16>().is_ok());
    let is_in_vo = |fqan: &String| {
        let rest = fqan.strip_prefix('/').and_then(|fqan| fqan.strip_prefix(vo));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let is_ascii = content.policy_authority.is_ascii() && content.targets.iter().all(|target| target.is_ascii());
    let is_valid =
        has_port && is_ascii && !vo.is_empty() && !content.fqans.is_empty() && content.fqans.iter().all(is_in_vo);
    if is_valid { Ok(()) } else { Err(IssuanceError::InvalidContent) }
}

fn encode_holder(content: &AttributeCertificateContent<'_>) -> Vec<u8> {
    let names = sequence(&[&element(DIRECTORY_NAME, &[content.holder])]);
    sequence(&[&element(CONTEXT_0, &[&names, &element(INTEGER, &[content.holder_serial])])])
}

/// Encodes the issuer followed by the signature algorithm. Both are identical in all certificates of a signer.
pub(super) fn encode_issuer(subject: &[u8]) -> Vec<u8> {
    let names = sequence(&[&element(DIRECTORY_NAME, &[subject])]);
    [element(CONTEXT_0, &[&names]), RSA_SHA256.to_vec()].concat()
}

fn encode_time(timestamp: i64) -> Result<Vec<u8>, IssuanceError> {
    generalized_time(timestamp).ok_or(IssuanceError::TimeOutOfRange)
}

/// Encodes the FQANs as one attribute with a single `IetfAttrSyntax` value.
fn encode_fqans(authority: &[u8], fqans: &[String]) -> Vec<u8> {
    let values = sequence_of(fqans.iter().map(|fqan| octet_string(fqan.as_bytes())));
    let syntax = sequence(&[&element(CONTEXT_0, &[authority]), &values]);
    sequence(&[&sequence(&[&object_id(id::FQANS), &element(SET, &[&syntax])])])
}

/// Encodes the generic attributes extension, or nothing if there are no attributes.
fn encode_generic_attributes(authority: &[u8], attributes: &[GenericAttribute]) -> Vec<u8> {
    if attributes.is_empty() {
        return Vec::new();
    }
    let encode_attribute = |attribute: &GenericAttribute| {
        sequence_of([&attribute.name, &attribute.value, &attribute.qualifier].map(|text| octet_string(text.as_bytes())))
    };
    let authority_entry = sequence(&[&sequence(&[authority]), &sequence_of(attributes.iter().map(encode_attribute))]);
    encode_extension(id::GENERIC_ATTRIBUTES, &sequence(&[&sequence(&[&authority_entry])]))
}

/// Encodes the targets extension, or nothing if there are no targets. VOMS uses one more SEQUENCE than RFC 5755, and
/// puts host names in place of URIs.
fn encode_targets(hosts: &[String]) -> Vec<u8> {
    if hosts.is_empty() {
        return Vec::new();
    }
    let encode_target = |host: &String| sequence(&[&element(CONTEXT_0, &[&element(URI, &[host.as_bytes()])])]);
    encode_critical_extension(id::TARGETS, &sequence(&[&sequence_of(hosts.iter().map(encode_target))]))
}

/// Encodes the extensions that are identical in all certificates of a signer.
///
/// They include only the signer's own certificate, not its chain: Java software requires exactly as many certificates
/// as the `.lsc` file has pairs of names, and C++ software allows no more than that.
pub(super) fn encode_common_extensions(certificate: &[u8], key_id: &[u8]) -> Vec<u8> {
    [
        encode_extension(id::SIGNERS, &sequence(&[&sequence(&[certificate])])),
        encode_extension(id::NO_REVOCATION_AVAILABLE, b"\x05\x00"),
        encode_extension(id::AUTHORITY_KEY, &sequence(&[&element(KEY_ID, &[key_id])])),
    ]
    .concat()
}

fn encode_extension(oid: &[u8], value: &[u8]) -> Vec<u8> {
    sequence(&[&object_id(oid), &octet_string(value)])
}

fn encode_critical_extension(oid: &[u8], value: &[u8]) -> Vec<u8> {
    sequence(&[&object_id(oid), &element(BOOLEAN, &[&[0xff]]), &octet_string(value)])
}
