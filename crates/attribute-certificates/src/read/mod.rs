//! Parses attribute certificates.

mod extensions;

use x509_parser::der_parser::asn1_rs::GeneralizedTime;
use x509_parser::prelude::FromDer as _;

pub use self::extensions::Extension;
use crate::content::GenericAttribute;
use crate::der::{
    BIT_STRING, CONTEXT_0, DIRECTORY_NAME, GENERALIZED_TIME, INTEGER, Malformed, OBJECT_ID, OCTET_STRING, Reader,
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
    pub authority: &'a str,
    /// Groups and roles, the primary one first.
    pub fqans: Vec<&'a str>,
    /// Generic attributes.
    pub attributes: Vec<GenericAttribute>,
    /// The only hosts that may accept the certificate. Empty means any host.
    pub targets: Vec<&'a str>,
    /// The signer's certificate, optionally followed by those of its CAs.
    pub signers: Vec<&'a [u8]>,
    /// The key identifier of the signer.
    pub signer_key: Option<&'a [u8]>,
    /// All extensions, unparsed.
    pub extensions: Vec<Extension<'a>>,
    /// The signed bytes.
    pub signed: &'a [u8],
    /// The signature algorithm, as an `AlgorithmIdentifier`.
    pub algorithm: &'a [u8],
    /// The signature.
    pub signature: &'a [u8],
}

impl<'a> AttributeCertificate<'a> {
    /// Parses one DER-encoded attribute certificate.
    ///
    /// # Errors
    /// When the input is not a VOMS attribute certificate or has trailing data.
    pub fn read(der: &'a [u8]) -> Result<Self, Malformed> {
        let mut outer = Reader::new(der);
        let mut certificate = outer.enter(SEQUENCE)?;
        outer.end()?;
        let signed = certificate.whole(SEQUENCE)?;
        let algorithm = certificate.whole(SEQUENCE)?;
        let (0, signature) =
            certificate.take(BIT_STRING)?.split_first().map(|(unused, bits)| (*unused, bits)).ok_or(Malformed)?
        else {
            return Err(Malformed);
        };
        certificate.end()?;

        let mut info = Reader::new(signed).enter(SEQUENCE)?;
        if info.take(INTEGER)? != [1] {
            return Err(Malformed);
        }
        let (holder, holder_serial) = read_holder(info.enter(SEQUENCE)?)?;
        let mut form = info.enter(CONTEXT_0)?;
        let issuer = directory_name(form.enter(SEQUENCE)?)?;
        form.end()?;
        if info.whole(SEQUENCE)? != algorithm {
            return Err(Malformed);
        }
        let serial = info.take(INTEGER)?;
        let mut validity = info.enter(SEQUENCE)?;
        let (not_before, not_after) = (time(&mut validity)?, time(&mut validity)?);
        validity.end()?;
        let (authority, fqans) = read_attributes(info.enter(SEQUENCE)?)?;
        // Skip `issuerUniqueID`, which is not used in practice.
        info.optional(BIT_STRING)?;
        let extensions = match info.next_tag() {
            Some(_) => Extension::all(info.enter(SEQUENCE)?)?,
            None => Vec::new(),
        };
        info.end()?;
        let value = |kind: &[u8]| extensions.iter().find(|one| one.kind == kind).map(|one| one.value);
        Ok(Self {
            holder,
            holder_serial,
            issuer,
            serial,
            not_before,
            not_after,
            authority,
            fqans,
            attributes: value(id::GENERIC_ATTRIBUTES).map_or(Ok(Vec::new()), extensions::generic_attributes)?,
            targets: value(id::TARGETS).map_or(Ok(Vec::new()), extensions::targets)?,
            signers: value(id::SIGNERS).map_or(Ok(Vec::new()), extensions::signers)?,
            signer_key: value(id::AUTHORITY_KEY).map_or(Ok(None), extensions::key_id)?,
            extensions,
            signed,
            algorithm,
            signature,
        })
    }

    /// Returns the VO and host from the policy authority URI. Sites look for the file `VO/HOST.lsc`.
    #[must_use]
    pub fn vo_and_host(&self) -> Option<(&'a str, &'a str)> {
        let (vo, contact) = self.authority.split_once("://")?;
        let (host, _) = contact.rsplit_once(':')?;
        Some((vo, host))
    }
}

/// Parses the value of the proxy extension that carries attribute certificates, and returns each of them in DER.
///
/// # Errors
/// When the value is malformed.
pub fn in_proxy(extension: &[u8]) -> Result<Vec<&[u8]>, Malformed> {
    extensions::signers(extension)
}

/// Reads a `baseCertificateID`, the only form of holder that VOMS uses.
fn read_holder(mut holder: Reader<'_>) -> Result<(&[u8], &[u8]), Malformed> {
    let mut certificate = holder.enter(CONTEXT_0)?;
    let name = directory_name(certificate.enter(SEQUENCE)?)?;
    let serial = certificate.take(INTEGER)?;
    certificate.optional(BIT_STRING)?;
    certificate.end()?;
    holder.end()?;
    Ok((name, serial))
}

/// Reads a `GeneralNames` that contains exactly one directory name.
fn directory_name(mut names: Reader<'_>) -> Result<&[u8], Malformed> {
    let mut name = names.enter(DIRECTORY_NAME)?;
    names.end()?;
    let found = name.whole(SEQUENCE)?;
    name.end()?;
    Ok(found)
}

fn time(from: &mut Reader<'_>) -> Result<i64, Malformed> {
    let (_, time) = GeneralizedTime::from_der(from.whole(GENERALIZED_TIME)?).map_err(|_| Malformed)?;
    time.utc_datetime().map(time::OffsetDateTime::unix_timestamp).map_err(|_| Malformed)
}

/// Reads the attribute that holds the FQANs and skips all others.
fn read_attributes(mut attributes: Reader<'_>) -> Result<(&str, Vec<&str>), Malformed> {
    let mut found = None;
    while attributes.next_tag().is_some() {
        let mut attribute = attributes.enter(SEQUENCE)?;
        if attribute.take(OBJECT_ID)? != id::FQANS {
            continue;
        }
        let mut values = attribute.enter(SET)?;
        let mut syntax = values.enter(SEQUENCE)?;
        values.end()?;
        let mut authority = syntax.enter(CONTEXT_0)?;
        let uri = text(authority.take(URI)?)?;
        authority.end()?;
        let mut list = syntax.enter(SEQUENCE)?;
        syntax.end()?;
        let mut fqans = Vec::new();
        while list.next_tag().is_some() {
            fqans.push(text(list.take(OCTET_STRING)?)?);
        }
        if found.replace((uri, fqans)).is_some() {
            return Err(Malformed);
        }
    }
    found.ok_or(Malformed)
}

fn text(bytes: &[u8]) -> Result<&str, Malformed> {
    std::str::from_utf8(bytes).map_err(|_| Malformed)
}

#[cfg(test)]
mod read_test;
