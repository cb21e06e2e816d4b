//! Subject and issuer names: comparison and display.
//!
//! The `X500Name` of `woad-attribute-certificates` does not fit, because its keywords and escapes differ from the text
//! that signing policies are matched against here.

use std::char::decode_utf16;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use x509_parser::der_parser::asn1_rs::{Any, Tag};
use x509_parser::prelude::{FromDer, X509Name};

/// Maximum number of characters of a name that messages show.
const MAX_DISPLAY_CHARS: usize = 300;

/// OpenSSL's keywords for name attributes. Other attributes are written as OIDs.
const KEYWORDS: [(&str, &str); 21] = [
    ("C", "2.5.4.6"),
    ("CN", "2.5.4.3"),
    ("DC", "0.9.2342.19200300.100.1.25"),
    ("GN", "2.5.4.42"),
    ("L", "2.5.4.7"),
    ("O", "2.5.4.10"),
    ("OU", "2.5.4.11"),
    ("SN", "2.5.4.4"),
    ("ST", "2.5.4.8"),
    ("UID", "0.9.2342.19200300.100.1.1"),
    ("businessCategory", "2.5.4.15"),
    ("description", "2.5.4.13"),
    ("dnQualifier", "2.5.4.46"),
    ("emailAddress", "1.2.840.113549.1.9.1"),
    ("initials", "2.5.4.43"),
    ("organizationIdentifier", "2.5.4.97"),
    ("postalCode", "2.5.4.17"),
    ("pseudonym", "2.5.4.65"),
    ("serialNumber", "2.5.4.5"),
    ("street", "2.5.4.9"),
    ("title", "2.5.4.12"),
];
pub(crate) const COMMON_NAME: &str = "2.5.4.3";
pub(crate) const EMAIL: &str = "1.2.840.113549.1.9.1";

/// A distinguished name.
///
/// Names are compared by their text. The string encoding, the case of ASCII letters and repeated spaces are ignored, as
/// in OpenSSL and as RFC 5280 §7.1 requires. Software that creates proxies, and CAs that renew their certificate, may
/// write the same text in a different encoding.
#[derive(Clone)]
pub struct CertificateName(Arc<ParsedName>);

struct ParsedName {
    der: Vec<u8>,
    rdns: Vec<Vec<NameAttribute>>,
}

/// One attribute of a name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct NameAttribute {
    pub(crate) oid: String,
    value: AttributeValue,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum AttributeValue {
    /// A string, normalized for comparison.
    Text(String),
    /// The tag and bytes of a value that is not a string.
    Other(u32, Vec<u8>),
}

impl CertificateName {
    pub(crate) fn from_x509(name: &X509Name<'_>) -> Self {
        let collect_rdn = |attributes: &mut dyn Iterator<Item = NameAttribute>| {
            let mut part: Vec<_> = attributes.collect();
            // The attributes of an RDN are a set, so their order is irrelevant.
            part.sort();
            part
        };
        let rdns = name.iter_rdn().map(|rdn| {
            collect_rdn(&mut rdn.iter().map(|attribute| NameAttribute {
                oid: attribute.attr_type().to_id_string(),
                value: match decode_text(attribute.attr_value()) {
                    Some(text) => AttributeValue::Text(normalise(&text)),
                    None => AttributeValue::Other(attribute.attr_value().tag().0, attribute.attr_value().data.to_vec()),
                },
            }))
        });
        Self(Arc::new(ParsedName { der: name.as_raw().to_vec(), rdns: rdns.collect() }))
    }

    /// Returns the DER exactly as it appears in the certificate.
    #[must_use]
    pub fn der(&self) -> &[u8] {
        &self.0.der
    }

    /// Returns whether the name has no attributes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.rdns.is_empty()
    }

    /// Returns the RDNs, starting with the country or domain.
    pub(crate) fn rdns(&self) -> &[Vec<NameAttribute>] {
        &self.0.rdns
    }

    /// Returns the normalized string values of the attributes with this OID.
    pub(crate) fn text_values(&self, oid: &str) -> impl Iterator<Item = &str> {
        self.0.rdns.iter().flatten().filter(move |attribute| attribute.oid == oid).filter_map(NameAttribute::text)
    }

    /// Returns whether the name equals `other` or is below it.
    pub(crate) fn is_within(&self, other: &Self) -> bool {
        self.0.rdns.starts_with(&other.0.rdns)
    }

    /// Returns the complete, unescaped name in the slash format that sites use in their files. Not safe for logs: use
    /// `Display` there.
    pub(crate) fn to_slash_format(&self) -> String {
        let Ok((_, name)) = X509Name::from_der(&self.0.der) else { return String::new() };
        let mut out = String::new();
        for rdn in name.iter_rdn() {
            for (index, attribute) in rdn.iter().enumerate() {
                out.push(if index == 0 { '/' } else { '+' });
                let id = attribute.attr_type().to_id_string();
                let keyword = KEYWORDS.iter().find(|(_, keyword_oid)| *keyword_oid == id);
                out.push_str(keyword.map_or(&id, |(keyword, _)| keyword));
                out.push('=');
                match decode_text(attribute.attr_value()) {
                    Some(text) => out.push_str(&text),
                    None => out.extend(attribute.attr_value().data.iter().map(|byte| format!("\\x{byte:02X}"))),
                }
            }
        }
        out
    }
}

impl NameAttribute {
    pub(crate) fn text(&self) -> Option<&str> {
        match &self.value {
            AttributeValue::Text(text) => Some(text),
            AttributeValue::Other(..) => None,
        }
    }
}

impl PartialEq for CertificateName {
    fn eq(&self, other: &Self) -> bool {
        self.0.rdns == other.0.rdns
    }
}

impl Eq for CertificateName {}

impl Hash for CertificateName {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.rdns.hash(state);
    }
}

/// Formats the name with slashes for messages and logs, escaping control characters and truncating overlong names.
impl fmt::Display for CertificateName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("(no name)");
        }
        write_sanitised(&self.to_slash_format(), f)
    }
}

impl fmt::Debug for CertificateName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Name({self})")
    }
}

/// Writes untrusted text into a message, escaped and truncated.
pub(crate) fn write_sanitised(text: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    for (index, c) in text.chars().enumerate() {
        match c {
            _ if index == MAX_DISPLAY_CHARS => return f.write_str("…"),
            // Bidirectional control characters would reverse the rest of the line.
            '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
                write!(f, "{}", c.escape_unicode())?;
            }
            c if c.is_control() => write!(f, "{}", c.escape_default())?,
            c => write!(f, "{c}")?,
        }
    }
    Ok(())
}

/// Decodes a value as text, if it has a string type.
fn decode_text(value: &Any<'_>) -> Option<String> {
    let code_units = |size: usize| Some(value.data.chunks_exact(size)).filter(|units| units.remainder().is_empty());
    match value.tag() {
        Tag::Utf8String | Tag::PrintableString | Tag::Ia5String | Tag::NumericString | Tag::VisibleString => {
            std::str::from_utf8(value.data).ok().map(str::to_owned)
        }
        // CAs store Latin-1 as T.61, where each byte equals its code point.
        Tag::T61String => Some(value.data.iter().copied().map(char::from).collect()),
        Tag::BmpString => {
            let pairs = code_units(2)?.filter_map(|pair| <[u8; 2]>::try_from(pair).ok()).map(u16::from_be_bytes);
            decode_utf16(pairs).collect::<Result<_, _>>().ok()
        }
        Tag::UniversalString => {
            let fours = code_units(4)?.filter_map(|four| <[u8; 4]>::try_from(four).ok()).map(u32::from_be_bytes);
            fours.map(char::from_u32).collect()
        }
        _ => None,
    }
}

/// Normalizes text for comparison.
fn normalise(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for word in text.split_ascii_whitespace() {
        if !out.is_empty() {
            out.push(' ');
        }
        out.push_str(word);
    }
    out.make_ascii_lowercase();
    out
}
