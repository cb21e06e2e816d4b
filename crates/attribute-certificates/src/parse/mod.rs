//! Parses attribute certificates.

mod extensions;

use x509_parser::der_parser::asn1_rs::GeneralizedTime;
use x509_parser::prelude::FromDer as _;

pub use self::extensions::CertificateExtension;
use crate::content::GenericAttribute;
use crate::der::{
    BIT_STRING, CONTEXT_0, DIRECTORY_NAME, DerError, DerReader, GENERALIZED_TIME, INTEGER, OBJECT_ID, OCTET_STRING,
    SEQUENCE, SET, URI, id,
};

/// A parsed attribute certificate from a VOMS server. Nothing in it has been verified.
#[derive(Clone, Debug)]
pub struct AttributeCertificate<'a> {
    /// The DER-encoded holder name. By VOMS convention it is the subject of the user's certificate.
    pub holder: &'a [u8],
    /// The serial number of the holder's certificate.
    pub holder_serial: &'a [u8],
    /// The subject of the signer's certificate, in DER.
    pub issuer: &'a [u8],
    /// The serial number of the attribute certificate.
    pub serial: &'a [u8],
    /// The start of the validity period, in seconds since the Unix epoch.
    pub not_before: i64,
    /// The end of the validity period, in seconds since the Unix epoch.
    pub not_after: i64,
    /// The policy authority, `VO://HOST:PORT`.
    pub policy_authority: &'a str,
    /// Groups and roles, the primary one first.
    pub fqans: Vec<&'a str>,
    /// Generic attributes.
    pub attributes: Vec<GenericAttribute>,
    /// The only hosts that may accept the certificate. Empty means any host.
    pub targets: Vec<&'a str>,
    /// The signer's certificate, optionally followed by those of its CAs.
    pub signers: Vec<&'a [u8]>,
    /// The key identifier of the signer.
    pub signer_key_id: Option<&'a [u8]>,
    /// All extensions, unparsed.
    pub extensions: Vec<CertificateExtension<'a>>,
    /// The encoded `AttributeCertificateInfo`, which the signature covers.
    pub signed_bytes: &'a [u8],
    /// The signature algorithm, as an `AlgorithmIdentifier`.
    pub algorithm: &'a [u8],
    /// The signature over `signed_bytes`.
    pub signature: &'a [u8],
}

impl<'a> AttributeCertificate<'a> {
    /// Parses one DER-encoded attribute certificate.
    ///
    /// # Errors
    /// When the input is not a VOMS attribute certificate or has trailing data.
    pub fn from_der(der: &'a [u8]) -> Result<Self, DerError> {
        let mut outer = DerReader::new(der);
        let mut certificate = outer.enter(SEQUENCE)?;
        outer.expect_end()?;
        let signed = certificate.read_element(SEQUENCE)?;
        let algorithm = certificate.read_element(SEQUENCE)?;
        let (0, signature) = certificate
            .read_content(BIT_STRING)?
            .split_first()
            .map(|(unused, bits)| (*unused, bits))
            .ok_or(DerError)?
        else {
            return Err(DerError);
        };
        certificate.expect_end()?;

        let mut info = DerReader::new(signed).enter(SEQUENCE)?;
        if info.read_content(INTEGER)? != [1] {
            return Err(DerError);
        }
        let (holder, holder_serial) = read_holder(info.enter(SEQUENCE)?)?;
        let mut form = info.enter(CONTEXT_0)?;
        let issuer = read_directory_name(form.enter(SEQUENCE)?)?;
        form.expect_end()?;
        if info.read_element(SEQUENCE)? != algorithm {
            return Err(DerError);
        }
        let serial = info.read_content(INTEGER)?;
        let mut validity = info.enter(SEQUENCE)?;
        let not_before = read_time(&mut validity)?;
        let not_after = read_time(&mut validity)?;
        validity.expect_end()?;
        let (authority, fqans) = read_attributes(info.enter(SEQUENCE)?)?;
        // Skip `issuerUniqueID`, which is not used in practice.
        info.read_optional(BIT_STRING)?;
        let extensions = match info.next_tag() {
            Some(_) => CertificateExtension::parse_list(info.enter(SEQUENCE)?)?,
            None => Vec::new(),
        };
        info.expect_end()?;
        let extension_value = |oid: &[u8]| {
            extensions.iter().find(|extension| extension.encoded_oid == oid).map(|extension| extension.value)
        };
        Ok(Self {
            holder,
            holder_serial,
            issuer,
            serial,
            not_before,
            not_after,
            policy_authority: authority,
            fqans,
            attributes: extension_value(id::GENERIC_ATTRIBUTES)
                .map_or(Ok(Vec::new()), extensions::parse_generic_attributes)?,
            targets: extension_value(id::TARGETS).map_or(Ok(Vec::new()), extensions::parse_targets)?,
            signers: extension_value(id::SIGNERS).map_or(Ok(Vec::new()), extensions::parse_certificates)?,
            signer_key_id: extension_value(id::AUTHORITY_KEY).map_or(Ok(None), extensions::parse_key_id)?,
            extensions,
            signed_bytes: signed,
            algorithm,
            signature,
        })
    }

    /// Returns the VO and host from the policy authority URI. Sites look for the file `VO/HOST.lsc`.
    #[must_use]
    pub fn vo_and_host(&self) -> Option<(&'a str, &'a str)> {
        let (vo, contact) = self.policy_authority.split_once("://")?;
        let (host, _) = contact.rsplit_once(':')?;
        Some((vo, host))
    }
}

/// Parses the value of the proxy extension that carries attribute certificates, and returns each of them in DER.
///
/// # Errors
/// When the value is malformed.
pub fn parse_proxy_extension(extension: &[u8]) -> Result<Vec<&[u8]>, DerError> {
    extensions::parse_certificates(extension)
}

/// Reads a `baseCertificateID`, the only form of holder that VOMS uses.
fn read_holder(mut holder: DerReader<'_>) -> Result<(&[u8], &[u8]), DerError> {
    let mut certificate = holder.enter(CONTEXT_0)?;
    let name = read_directory_name(certificate.enter(SEQUENCE)?)?;
    let serial = certificate.read_content(INTEGER)?;
    certificate.read_optional(BIT_STRING)?;
    certificate.expect_end()?;
    holder.expect_end()?;
    Ok((name, serial))
}

/// Reads a `GeneralNames` that contains exactly one directory name.
fn read_directory_name(mut names: DerReader<'_>) -> Result<&[u8], DerError> {
    let mut name = names.enter(DIRECTORY_NAME)?;
    names.expect_end()?;
    let directory_name = name.read_element(SEQUENCE)?;
    name.expect_end()?;
    Ok(directory_name)
}

fn read_time(reader: &mut DerReader<'_>) -> Result<i64, DerError> {
    let (_, time) = GeneralizedTime::from_der(reader.read_element(GENERALIZED_TIME)?).map_err(|_| DerError)?;
    time.utc_datetime().map(time::OffsetDateTime::unix_timestamp).map_err(|_| DerError)
}

/// Reads the attribute that holds the FQANs and skips all others.
fn read_attributes(mut attributes: DerReader<'_>) -> Result<(&str, Vec<&str>), DerError> {
    let mut fqan_attribute = None;
    while attributes.next_tag().is_some() {
        let mut attribute = attributes.enter(SEQUENCE)?;
        if attribute.read_content(OBJECT_ID)? != id::FQANS {
            continue;
        }
        let mut values = attribute.enter(SET)?;
        let mut syntax = values.enter(SEQUENCE)?;
        values.expect_end()?;
        let mut authority = syntax.enter(CONTEXT_0)?;
        let uri = decode_utf8(authority.read_content(URI)?)?;
        authority.expect_end()?;
        let mut list = syntax.enter(SEQUENCE)?;
        syntax.expect_end()?;
        let mut fqans = Vec::new();
        while list.next_tag().is_some() {
            fqans.push(decode_utf8(list.read_content(OCTET_STRING)?)?);
        }
        if fqan_attribute.replace((uri, fqans)).is_some() {
            return Err(DerError);
        }
    }
    fqan_attribute.ok_or(DerError)
}

fn decode_utf8(bytes: &[u8]) -> Result<&str, DerError> {
    std::str::from_utf8(bytes).map_err(|_| DerError)
}

#[cfg(test)]
mod parse_test;
