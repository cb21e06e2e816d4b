//! Converts distinguished names between DER and their two text formats: `/C=IT/O=Lab/CN=Mira` (OpenSSL, grid-map files,
//! `.lsc` files) and `CN=Mira,O=Lab,C=IT` (RFC 2253).

mod comma;
mod keywords;
mod slash;

use crate::der::{Malformed, OBJECT_ID, Reader, SEQUENCE, SET, dotted, element, encoded, object_id, sequence};

const UTF8: u8 = 0x0c;
const PRINTABLE: u8 = 0x13;
const T61: u8 = 0x14;
const IA5: u8 = 0x16;
const BMP: u8 = 0x1e;

/// A distinguished name. Its RDNs are in certificate order, from the country to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Name(Vec<Vec<Attribute>>);

/// One attribute of an RDN, such as `CN=Mira`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Attribute {
    /// The attribute type, as a dotted-decimal OID.
    kind: String,
    /// The DER tag of the value.
    tag: u8,
    value: Vec<u8>,
}

/// The text is not a distinguished name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a distinguished name, such as /C=IT/O=Lab/CN=Mira or CN=Mira,O=Lab,C=IT")]
pub struct InvalidName;

impl Name {
    /// Parses a DER-encoded subject or issuer name.
    ///
    /// # Errors
    /// When the input is not valid DER or has trailing data.
    pub fn from_der(der: &[u8]) -> Result<Self, Malformed> {
        let mut outer = Reader::new(der);
        let mut sets = outer.enter(SEQUENCE)?;
        outer.end()?;
        let mut name = Vec::new();
        while sets.next_tag().is_some() {
            let mut set = sets.enter(SET)?;
            let mut attributes = Vec::new();
            while set.next_tag().is_some() {
                let mut attribute = set.enter(SEQUENCE)?;
                let kind = dotted(attribute.take(OBJECT_ID)?).ok_or(Malformed)?;
                let tag = attribute.next_tag().ok_or(Malformed)?;
                attributes.push(Attribute { kind, tag, value: attribute.take(tag)?.to_vec() });
                attribute.end()?;
            }
            name.push(attributes);
        }
        Ok(Self(name))
    }

    /// Parses either text format. Keywords are case-insensitive. A slash inside a value may be written literally or as
    /// `\/`.
    ///
    /// # Errors
    /// [`InvalidName`].
    pub fn parse(text: &str) -> Result<Self, InvalidName> {
        let text = text.trim_matches(['\r', '\n', '\t']).trim_start_matches(' ');
        // In RFC 2253 format trailing spaces may be escaped, so they are trimmed only in the slash format.
        let name = if text.starts_with('/') { slash::parse(text.trim_end_matches(' ')) } else { comma::parse(text) }?;
        if name.is_empty() { Err(InvalidName) } else { Ok(Self(name.into_iter().map(in_order).collect())) }
    }

    /// Encodes the name as DER.
    #[must_use]
    pub fn to_der(&self) -> Vec<u8> {
        let set = |attributes: &Vec<Attribute>| {
            let mut parts: Vec<Vec<u8>> = attributes.iter().map(Attribute::to_der).collect();
            parts.sort();
            element(SET, &[&parts.concat()])
        };
        crate::der::sequence_of(self.0.iter().map(set))
    }

    /// Formats the name as OpenSSL 3 does, for example `/C=IT/O=Lab/CN=Mira`. A slash or plus sign inside a value is
    /// escaped with a backslash, and non-ASCII bytes are written as `\xC3`.
    #[must_use]
    pub fn slash(&self) -> String {
        slash::write(&self.0, slash::Spelling::OpenSsl3)
    }

    /// Formats the name as OpenSSL 1 and Java software do, without escaping slashes and plus signs. The result differs
    /// from [`Self::slash`] only if a value contains one of those, or an RDN has several attributes.
    #[must_use]
    pub fn slash_before_3(&self) -> String {
        slash::write(&self.0, slash::Spelling::Earlier)
    }

    /// Formats the name according to RFC 2253, without spaces around separators: `CN=Mira,O=Lab,C=IT`.
    #[must_use]
    pub fn comma(&self) -> String {
        comma::write(&self.0)
    }

    /// Appends a common name RDN, as in the subject of a proxy.
    pub(crate) fn with_common_name(mut self, text: &str) -> Self {
        self.0.push(vec![Attribute::of_text("2.5.4.3".to_owned(), text.as_bytes().to_vec())]);
        self
    }

    /// Returns a name without RDNs.
    pub(crate) const fn none() -> Self {
        Self(Vec::new())
    }

    /// Returns whether the name has no RDNs.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl std::fmt::Display for Name {
    /// Formats like [`Name::slash`], but leaves non-ASCII characters readable. [`Name::parse`] accepts the result.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&slash::write(&self.0, slash::Spelling::Readable))
    }
}

impl Attribute {
    /// Creates an attribute with the ASN.1 string type that CAs use for this attribute type.
    fn of_text(kind: String, text: Vec<u8>) -> Self {
        let tag = match kind.as_str() {
            "2.5.4.5" | "2.5.4.6" | "2.5.4.46" => PRINTABLE,
            "0.9.2342.19200300.100.1.25" | "1.2.840.113549.1.9.1" => IA5,
            _ => UTF8,
        };
        Self { kind, tag, value: text }
    }

    fn to_der(&self) -> Vec<u8> {
        sequence(&[&object_id(&encoded(&self.kind).unwrap_or_default()), &element(self.tag, &[&self.value])])
    }
}

/// Sorts the attributes of an RDN into DER order, so that `O=Lab+CN=Mira` equals `CN=Mira+O=Lab`.
fn in_order(mut attributes: Vec<Attribute>) -> Vec<Attribute> {
    attributes.sort_by_cached_key(Attribute::to_der);
    attributes
}

/// Parses two hexadecimal digits as a byte.
fn hex(digits: &str) -> Option<u8> {
    u8::from_str_radix(digits, 16).ok().filter(|_| digits.bytes().all(|digit| digit.is_ascii_hexdigit()))
}

#[cfg(test)]
mod name_test;
