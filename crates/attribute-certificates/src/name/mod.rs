//! Converts distinguished names between DER and their two text formats: `/C=IT/O=Lab/CN=Mira` (OpenSSL, grid-map files,
//! `.lsc` files) and `CN=Mira,O=Lab,C=IT` (RFC 2253).

mod keywords;
mod openssl;
mod rfc2253;

use crate::der::{DerError, DerReader, OBJECT_ID, SEQUENCE, SET, decode_oid, element, encode_oid, object_id, sequence};

const UTF8: u8 = 0x0c;
const PRINTABLE: u8 = 0x13;
const T61: u8 = 0x14;
const IA5: u8 = 0x16;
const BMP: u8 = 0x1e;

/// A distinguished name. Its RDNs are in certificate order, from the country to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct X500Name(Vec<Vec<NameAttribute>>);

/// One attribute of an RDN, such as `CN=Mira`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct NameAttribute {
    /// The attribute type, as a dotted-decimal OID.
    oid: String,
    /// The DER tag of the value.
    tag: u8,
    value: Vec<u8>,
}

/// The text is not a distinguished name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a distinguished name, such as /C=IT/O=Lab/CN=Mira or CN=Mira,O=Lab,C=IT")]
pub struct InvalidNameError;

impl X500Name {
    /// Parses a DER-encoded subject or issuer name.
    ///
    /// # Errors
    /// When the input is not valid DER or has trailing data.
    pub fn from_der(der: &[u8]) -> Result<Self, DerError> {
        let mut outer = DerReader::new(der);
        let mut sets = outer.enter(SEQUENCE)?;
        outer.expect_end()?;
        let mut name = Vec::new();
        while sets.next_tag().is_some() {
            let mut set = sets.enter(SET)?;
            let mut attributes = Vec::new();
            while set.next_tag().is_some() {
                let mut attribute = set.enter(SEQUENCE)?;
                let oid = decode_oid(attribute.read_content(OBJECT_ID)?).ok_or(DerError)?;
                let tag = attribute.next_tag().ok_or(DerError)?;
                attributes.push(NameAttribute { oid, tag, value: attribute.read_content(tag)?.to_vec() });
                attribute.expect_end()?;
            }
            name.push(attributes);
        }
        Ok(Self(name))
    }

    /// Parses either text format. Keywords are case-insensitive. A slash inside a value may be written literally or as
    /// `\/`.
    ///
    /// # Errors
    /// [`InvalidNameError`].
    pub fn parse(text: &str) -> Result<Self, InvalidNameError> {
        let text = text.trim_matches(['\r', '\n', '\t']).trim_start_matches(' ');
        // In RFC 2253 format trailing spaces may be escaped, so they are trimmed only in the slash format.
        let name =
            if text.starts_with('/') { openssl::parse(text.trim_end_matches(' ')) } else { rfc2253::parse(text) }?;
        if name.is_empty() { Err(InvalidNameError) } else { Ok(Self(name.into_iter().map(sort_attributes).collect())) }
    }

    /// Encodes the name as DER.
    #[must_use]
    pub fn to_der(&self) -> Vec<u8> {
        let encode_rdn = |attributes: &Vec<NameAttribute>| {
            let mut parts: Vec<Vec<u8>> = attributes.iter().map(NameAttribute::to_der).collect();
            parts.sort();
            element(SET, &[&parts.concat()])
        };
        crate::der::sequence_of(self.0.iter().map(encode_rdn))
    }

    /// Formats the name as OpenSSL 3 does, for example `/C=IT/O=Lab/CN=Mira`. A slash or plus sign inside a value is
    /// escaped with a backslash, and non-ASCII bytes are written as `\xC3`.
    #[must_use]
    pub fn to_openssl(&self) -> String {
        openssl::format_name(&self.0, openssl::EscapeStyle::OpenSsl3)
    }

    /// Formats the name as OpenSSL 1 and Java software do, without escaping slashes and plus signs. The result differs
    /// from [`Self::to_openssl`] only if a value contains one of those, or an RDN has several attributes.
    #[must_use]
    pub fn to_legacy_openssl(&self) -> String {
        openssl::format_name(&self.0, openssl::EscapeStyle::Legacy)
    }

    /// Formats the name according to RFC 2253, without spaces around separators: `CN=Mira,O=Lab,C=IT`.
    #[must_use]
    pub fn to_rfc2253(&self) -> String {
        rfc2253::format_name(&self.0)
    }

    /// Appends a common name RDN, as in the subject of a proxy.
    pub(crate) fn with_common_name(mut self, text: &str) -> Self {
        self.0.push(vec![NameAttribute::from_text("2.5.4.3".to_owned(), text.as_bytes().to_vec())]);
        self
    }

    /// Returns a name without RDNs.
    pub(crate) const fn empty() -> Self {
        Self(Vec::new())
    }

    /// Returns whether the name has no RDNs.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl std::fmt::Display for X500Name {
    /// Formats like [`X500Name::to_openssl`], but leaves non-ASCII characters readable. [`X500Name::parse`] accepts the
    /// result.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&openssl::format_name(&self.0, openssl::EscapeStyle::Readable))
    }
}

impl NameAttribute {
    /// Creates an attribute with the ASN.1 string type that CAs use for this attribute type.
    fn from_text(oid: String, text: Vec<u8>) -> Self {
        let tag = match oid.as_str() {
            "2.5.4.5" | "2.5.4.6" | "2.5.4.46" => PRINTABLE,
            "0.9.2342.19200300.100.1.25" | "1.2.840.113549.1.9.1" => IA5,
            _ => UTF8,
        };
        Self { oid, tag, value: text }
    }

    fn to_der(&self) -> Vec<u8> {
        sequence(&[&object_id(&encode_oid(&self.oid).unwrap_or_default()), &element(self.tag, &[&self.value])])
    }
}

/// Sorts the attributes of an RDN into DER order, so that `O=Lab+CN=Mira` equals `CN=Mira+O=Lab`.
fn sort_attributes(mut attributes: Vec<NameAttribute>) -> Vec<NameAttribute> {
    attributes.sort_by_cached_key(NameAttribute::to_der);
    attributes
}

/// Parses two hexadecimal digits as a byte.
fn parse_hex_byte(digits: &str) -> Option<u8> {
    u8::from_str_radix(digits, 16).ok().filter(|_| digits.bytes().all(|digit| digit.is_ascii_hexdigit()))
}

#[cfg(test)]
mod name_test;
