//! Issues attribute certificates: RFC 5755, in the variant that VOMS servers write and site software reads.

use super::Signer;
use crate::content::{Content, GenericAttribute};
use crate::der::{
    BOOLEAN, CONTEXT_0, DIRECTORY_NAME, INTEGER, KEY_ID, RSA_SHA256, SET, URI, bits, element, generalized_time, id,
    object_id, octets, sequence, sequence_of,
};

/// A newly signed attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issued {
    /// The DER-encoded certificate.
    pub der: Vec<u8>,
    /// The expiry, in seconds since the Unix epoch. It is earlier than requested if the signer's certificate expires
    /// first.
    pub not_after: i64,
}

/// An error while issuing an attribute certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IssueFault {
    /// The signer's certificate has expired, so no site would accept its signature.
    #[error("the certificate of the VO's signer has expired")]
    SignerExpired,
    /// Site software would reject the certificate: it has no group, a group of another VO, or an invalid URI.
    #[error("sites would not accept these groups and roles for this VO")]
    Content,
    /// A validity time is outside the years 0 to 9999.
    #[error("the validity period is out of range for a certificate")]
    Time,
    /// Signing failed.
    #[error(transparent)]
    Key(#[from] super::KeyFault),
}

impl Signer {
    /// Builds and signs an attribute certificate.
    ///
    /// # Errors
    /// See [`IssueFault`].
    pub fn issue(&self, content: &Content<'_>) -> Result<Issued, IssueFault> {
        let not_after = content.not_after.min(self.not_after());
        if not_after <= content.not_before {
            return Err(IssueFault::SignerExpired);
        }
        check(content)?;
        let authority = element(URI, &[content.authority.as_bytes()]);
        let info = sequence(&[
            // Version 2.
            &element(INTEGER, &[&[1]]),
            &holder(content),
            &self.issuer,
            &element(INTEGER, &[&content.serial.0]),
            &sequence(&[&time(content.not_before)?, &time(not_after)?]),
            &attributes(&authority, content.fqans),
            &sequence(&[&generic(&authority, content.attributes), &targets(content.targets), &self.extensions]),
        ]);
        let signature = self.key.sign(&info)?;
        Ok(Issued { der: sequence(&[&info, RSA_SHA256, &bits(&signature)]), not_after })
    }
}

/// Validates the content. C++ and Java software reject the whole certificate if one of its groups does not belong to
/// the VO in the URI.
fn check(content: &Content<'_>) -> Result<(), IssueFault> {
    let (vo, contact) = content.authority.split_once("://").ok_or(IssueFault::Content)?;
    let port = contact.rsplit_once(':').is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok());
    let belongs = |fqan: &String| {
        let rest = fqan.strip_prefix('/').and_then(|fqan| fqan.strip_prefix(vo));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    let ascii = content.authority.is_ascii() && content.targets.iter().all(|target| target.is_ascii());
    let sound = port && ascii && !vo.is_empty() && !content.fqans.is_empty() && content.fqans.iter().all(belongs);
    if sound { Ok(()) } else { Err(IssueFault::Content) }
}

fn holder(content: &Content<'_>) -> Vec<u8> {
    let names = sequence(&[&element(DIRECTORY_NAME, &[content.holder])]);
    sequence(&[&element(CONTEXT_0, &[&names, &element(INTEGER, &[content.holder_serial])])])
}

/// Encodes the issuer followed by the signature algorithm. Both are identical in all certificates of a signer.
pub(super) fn issuer(subject: &[u8]) -> Vec<u8> {
    let names = sequence(&[&element(DIRECTORY_NAME, &[subject])]);
    [element(CONTEXT_0, &[&names]), RSA_SHA256.to_vec()].concat()
}

fn time(at: i64) -> Result<Vec<u8>, IssueFault> {
    generalized_time(at).ok_or(IssueFault::Time)
}

/// Encodes the FQANs as one attribute with a single `IetfAttrSyntax` value.
fn attributes(authority: &[u8], fqans: &[String]) -> Vec<u8> {
    let values = sequence_of(fqans.iter().map(|fqan| octets(fqan.as_bytes())));
    let syntax = sequence(&[&element(CONTEXT_0, &[authority]), &values]);
    sequence(&[&sequence(&[&object_id(id::FQANS), &element(SET, &[&syntax])])])
}

/// Encodes the generic attributes extension, or nothing if there are no attributes.
fn generic(authority: &[u8], attributes: &[GenericAttribute]) -> Vec<u8> {
    if attributes.is_empty() {
        return Vec::new();
    }
    let one = |one: &GenericAttribute| {
        sequence_of([&one.name, &one.value, &one.qualifier].map(|text| octets(text.as_bytes())))
    };
    let of_authority = sequence(&[&sequence(&[authority]), &sequence_of(attributes.iter().map(one))]);
    extension(id::GENERIC_ATTRIBUTES, false, &sequence(&[&sequence(&[&of_authority])]))
}

/// Encodes the targets extension, or nothing if there are no targets. VOMS uses one more SEQUENCE than RFC 5755, and
/// puts host names in place of URIs.
fn targets(hosts: &[String]) -> Vec<u8> {
    if hosts.is_empty() {
        return Vec::new();
    }
    let one = |host: &String| sequence(&[&element(CONTEXT_0, &[&element(URI, &[host.as_bytes()])])]);
    extension(id::TARGETS, true, &sequence(&[&sequence_of(hosts.iter().map(one))]))
}

/// Encodes the extensions that are identical in all certificates of a signer.
///
/// They include only the signer's own certificate, not its chain: Java software requires exactly as many certificates
/// as the `.lsc` file has pairs of names, and C++ software allows no more than that.
pub(super) fn extensions(certificate: &[u8], key_id: &[u8]) -> Vec<u8> {
    [
        extension(id::SIGNERS, false, &sequence(&[&sequence(&[certificate])])),
        extension(id::NO_REVOCATION_AVAILABLE, false, b"\x05\x00"),
        extension(id::AUTHORITY_KEY, false, &sequence(&[&element(KEY_ID, &[key_id])])),
    ]
    .concat()
}

fn extension(kind: &[u8], critical: bool, value: &[u8]) -> Vec<u8> {
    let critical = if critical { element(BOOLEAN, &[&[0xff]]) } else { Vec::new() };
    sequence(&[&object_id(kind), &critical, &octets(value)])
}
