//! The extensions of an attribute certificate.

use super::decode_utf8;
use crate::content::GenericAttribute;
use crate::der::{BOOLEAN, CONTEXT_0, DerError, DerReader, KEY_ID, OBJECT_ID, OCTET_STRING, SEQUENCE, URI, decode_oid};

/// An extension with its value unparsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CertificateExtension<'a> {
    pub(crate) encoded_oid: &'a [u8],
    /// Whether a verifier that does not recognise the extension must reject the certificate.
    pub critical: bool,
    /// The encoded value.
    pub(crate) value: &'a [u8],
}

impl<'a> CertificateExtension<'a> {
    pub(super) fn parse_list(mut list: DerReader<'a>) -> Result<Vec<Self>, DerError> {
        let mut items: Vec<Self> = Vec::new();
        while list.next_tag().is_some() {
            let mut extension = list.enter(SEQUENCE)?;
            let encoded_oid = extension.read_content(OBJECT_ID)?;
            let critical = extension.read_optional(BOOLEAN)?.is_some_and(|value| value != [0]);
            let value = extension.read_content(OCTET_STRING)?;
            extension.expect_end()?;
            if items.iter().any(|other| other.encoded_oid == encoded_oid) {
                return Err(DerError);
            }
            items.push(Self { encoded_oid, critical, value });
        }
        Ok(items)
    }

    /// Returns the dotted-decimal OID, such as `2.5.29.55`.
    #[must_use]
    pub fn oid(&self) -> String {
        decode_oid(self.encoded_oid).unwrap_or_default()
    }
}

/// Parses a SEQUENCE that wraps a SEQUENCE OF certificates.
pub(super) fn parse_certificates(value: &[u8]) -> Result<Vec<&[u8]>, DerError> {
    let mut list = enter_nested_sequence(value)?;
    let mut items = Vec::new();
    while list.next_tag().is_some() {
        items.push(list.read_element(SEQUENCE)?);
    }
    Ok(items)
}

/// Parses the target host names, which VOMS encodes as URIs.
pub(super) fn parse_targets(value: &[u8]) -> Result<Vec<&str>, DerError> {
    let mut list = enter_nested_sequence(value)?;
    let mut items = Vec::new();
    while list.next_tag().is_some() {
        let mut target = list.enter(SEQUENCE)?;
        let mut name = target.enter(CONTEXT_0)?;
        items.push(decode_utf8(name.read_content(URI)?)?);
        name.expect_end()?;
        target.expect_end()?;
    }
    Ok(items)
}

pub(super) fn parse_generic_attributes(value: &[u8]) -> Result<Vec<GenericAttribute>, DerError> {
    let mut authorities = enter_nested_sequence(value)?;
    let mut items = Vec::new();
    while authorities.next_tag().is_some() {
        let mut authority_entry = authorities.enter(SEQUENCE)?;
        authority_entry.read_content(SEQUENCE)?;
        let mut list = authority_entry.enter(SEQUENCE)?;
        authority_entry.expect_end()?;
        while list.next_tag().is_some() {
            let mut attribute = list.enter(SEQUENCE)?;
            let mut read_string = || decode_utf8(attribute.read_content(OCTET_STRING)?).map(str::to_owned);
            items.push(GenericAttribute { name: read_string()?, value: read_string()?, qualifier: read_string()? });
            attribute.expect_end()?;
        }
    }
    Ok(items)
}

/// Parses an authority key identifier and returns its key identifier.
pub(super) fn parse_key_id(value: &[u8]) -> Result<Option<&[u8]>, DerError> {
    let mut outer = DerReader::new(value);
    let mut fields = outer.enter(SEQUENCE)?;
    outer.expect_end()?;
    fields.read_optional(KEY_ID)
}

/// Returns a reader for the inner list of a SEQUENCE that contains only that list.
fn enter_nested_sequence(value: &[u8]) -> Result<DerReader<'_>, DerError> {
    let mut outer = DerReader::new(value);
    let mut inner = outer.enter(SEQUENCE)?;
    outer.expect_end()?;
    let list = inner.enter(SEQUENCE)?;
    inner.expect_end()?;
    Ok(list)
}
