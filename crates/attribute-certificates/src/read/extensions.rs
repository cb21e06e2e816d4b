//! The extensions of an attribute certificate.

use super::text;
use crate::content::GenericAttribute;
use crate::der::{BOOLEAN, CONTEXT_0, KEY_ID, Malformed, OBJECT_ID, OCTET_STRING, Reader, SEQUENCE, URI, dotted};

/// An extension with its value unparsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Extension<'a> {
    /// The encoded OID.
    pub(crate) kind: &'a [u8],
    /// Whether a verifier that does not recognise the extension must reject the certificate.
    pub critical: bool,
    /// The encoded value.
    pub(crate) value: &'a [u8],
}

impl<'a> Extension<'a> {
    pub(super) fn all(mut list: Reader<'a>) -> Result<Vec<Self>, Malformed> {
        let mut all: Vec<Self> = Vec::new();
        while list.next_tag().is_some() {
            let mut one = list.enter(SEQUENCE)?;
            let kind = one.take(OBJECT_ID)?;
            let critical = one.optional(BOOLEAN)?.is_some_and(|value| value != [0]);
            let value = one.take(OCTET_STRING)?;
            one.end()?;
            if all.iter().any(|other| other.kind == kind) {
                return Err(Malformed);
            }
            all.push(Self { kind, critical, value });
        }
        Ok(all)
    }

    /// Returns the dotted-decimal OID, such as `2.5.29.55`.
    #[must_use]
    pub fn id(&self) -> String {
        dotted(self.kind).unwrap_or_default()
    }
}

/// Parses a SEQUENCE that wraps a SEQUENCE OF certificates.
pub(super) fn signers(value: &[u8]) -> Result<Vec<&[u8]>, Malformed> {
    let mut list = only(value)?;
    let mut all = Vec::new();
    while list.next_tag().is_some() {
        all.push(list.whole(SEQUENCE)?);
    }
    Ok(all)
}

/// Parses the target host names, which VOMS encodes as URIs.
pub(super) fn targets(value: &[u8]) -> Result<Vec<&str>, Malformed> {
    let mut list = only(value)?;
    let mut all = Vec::new();
    while list.next_tag().is_some() {
        let mut target = list.enter(SEQUENCE)?;
        let mut name = target.enter(CONTEXT_0)?;
        all.push(text(name.take(URI)?)?);
        name.end()?;
        target.end()?;
    }
    Ok(all)
}

pub(super) fn generic_attributes(value: &[u8]) -> Result<Vec<GenericAttribute>, Malformed> {
    let mut authorities = only(value)?;
    let mut all = Vec::new();
    while authorities.next_tag().is_some() {
        let mut of_authority = authorities.enter(SEQUENCE)?;
        of_authority.take(SEQUENCE)?;
        let mut list = of_authority.enter(SEQUENCE)?;
        of_authority.end()?;
        while list.next_tag().is_some() {
            let mut one = list.enter(SEQUENCE)?;
            let mut next = || text(one.take(OCTET_STRING)?).map(str::to_owned);
            all.push(GenericAttribute { name: next()?, value: next()?, qualifier: next()? });
            one.end()?;
        }
    }
    Ok(all)
}

/// Parses an authority key identifier and returns its key identifier.
pub(super) fn key_id(value: &[u8]) -> Result<Option<&[u8]>, Malformed> {
    let mut outer = Reader::new(value);
    let mut fields = outer.enter(SEQUENCE)?;
    outer.end()?;
    fields.optional(KEY_ID)
}

/// Returns a reader for the inner list of a SEQUENCE that contains only that list.
fn only(value: &[u8]) -> Result<Reader<'_>, Malformed> {
    let mut outer = Reader::new(value);
    let mut inner = outer.enter(SEQUENCE)?;
    outer.end()?;
    let list = inner.enter(SEQUENCE)?;
    inner.end()?;
    Ok(list)
}
