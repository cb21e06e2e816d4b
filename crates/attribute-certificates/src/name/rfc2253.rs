//! The RFC 2253 format of distinguished names: `CN=Mira,O=Lab,C=IT`.

use std::fmt::Write as _;

use super::{BMP, InvalidNameError, NameAttribute, T61, keywords};
use crate::der::{DerReader, element};

/// The keywords that RFC 2253 defines. Other attributes are written as an OID and a DER value.
const KEYWORDS: [&str; 9] = ["CN", "L", "ST", "O", "OU", "C", "street", "DC", "UID"];

pub(super) fn format_name(name: &[Vec<NameAttribute>]) -> String {
    let mut out = String::new();
    for (index, attributes) in name.iter().rev().enumerate() {
        for (attribute_index, attribute) in attributes.iter().enumerate() {
            match (index, attribute_index) {
                (0, 0) => {}
                (_, 0) => out.push(','),
                _ => out.push('+'),
            }
            let known_keyword = keywords::find_by_oid(&attribute.oid).filter(|keyword| KEYWORDS.contains(keyword));
            match (known_keyword, decode_value(attribute)) {
                (Some(keyword), Some(text)) => {
                    out.push_str(&keyword.to_ascii_uppercase());
                    out.push('=');
                    escape(&text, &mut out);
                }
                (known_keyword, _) => {
                    out.push_str(&known_keyword.map_or_else(|| attribute.oid.clone(), str::to_ascii_uppercase));
                    out.push_str("=#");
                    for byte in element(attribute.tag, &[&attribute.value]) {
                        // Writing to a `String` cannot fail.
                        let _ = write!(out, "{byte:02x}");
                    }
                }
            }
        }
    }
    out
}

/// Decodes an attribute value to text according to its ASN.1 string type.
fn decode_value(attribute: &NameAttribute) -> Option<String> {
    match attribute.tag {
        super::UTF8 | super::PRINTABLE | super::IA5 => String::from_utf8(attribute.value.clone()).ok(),
        BMP => {
            let units = attribute.value.as_chunks::<2>().0.iter().copied();
            String::from_utf16(&units.map(u16::from_be_bytes).collect::<Vec<_>>()).ok()
        }
        // CAs use this type for Latin-1, where each byte equals its code point.
        T61 => Some(attribute.value.iter().map(|byte| char::from(*byte)).collect()),
        _ => None,
    }
}

fn escape(text: &str, out: &mut String) {
    let last = text.chars().count().saturating_sub(1);
    for (index, c) in text.chars().enumerate() {
        if c.is_control() {
            for byte in c.encode_utf8(&mut [0; 4]).bytes() {
                // Writing to a `String` cannot fail.
                let _ = write!(out, "\\{byte:02x}");
            }
            continue;
        }
        let edge = (c == ' ' && (index == 0 || index == last)) || (c == '#' && index == 0);
        if edge || r#",+"\<>;"#.contains(c) {
            out.push('\\');
        }
        out.push(c);
    }
}

pub(super) fn parse(text: &str) -> Result<Vec<Vec<NameAttribute>>, InvalidNameError> {
    let mut name: Vec<Vec<NameAttribute>> = Vec::new();
    let mut rest = text;
    let mut separator = ',';
    loop {
        let (keyword, after) = rest.split_once('=').ok_or(InvalidNameError)?;
        let oid = keywords::resolve_oid(keyword.trim_matches(' ')).ok_or(InvalidNameError)?;
        let end = find_value_end(after)?;
        let (value, next) = after.split_at_checked(end).ok_or(InvalidNameError)?;
        let attribute = parse_attribute(oid, value.trim_start_matches(' '))?;
        match name.last_mut() {
            Some(last) if separator == '+' => last.push(attribute),
            _ => name.push(vec![attribute]),
        }
        let mut next = next.chars();
        let Some(next_separator) = next.next() else { break };
        rest = next.as_str();
        separator = next_separator;
    }
    name.reverse();
    Ok(name)
}

/// Returns the position of the first separator that is neither escaped nor quoted, or the length of the text if there
/// is none.
fn find_value_end(text: &str) -> Result<usize, InvalidNameError> {
    let mut escaped = false;
    let mut quoted = false;
    for (index, c) in text.char_indices() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => quoted = !quoted,
            ',' | ';' | '+' if !quoted => return Ok(index),
            _ => {}
        }
    }
    if escaped || quoted { Err(InvalidNameError) } else { Ok(text.len()) }
}

fn parse_attribute(oid: String, value: &str) -> Result<NameAttribute, InvalidNameError> {
    if let Some(digits) = value.trim_end_matches(' ').strip_prefix('#') {
        let der: Option<Vec<u8>> =
            (0..digits.len()).step_by(2).map(|offset| super::parse_hex_byte(digits.get(offset..offset + 2)?)).collect();
        let der = der.ok_or(InvalidNameError)?;
        let mut reader = DerReader::new(&der);
        let tag = reader.next_tag().ok_or(InvalidNameError)?;
        let value = reader.read_content(tag).map_err(|_| InvalidNameError)?;
        reader.expect_end().map_err(|_| InvalidNameError)?;
        return Ok(NameAttribute { oid, tag, value: value.to_vec() });
    }
    let inner = value.trim_end_matches(' ').strip_prefix('"').and_then(|text| text.strip_suffix('"'));
    let text = unescape(inner.unwrap_or(value), inner.is_some())?;
    Ok(NameAttribute::from_text(oid, text))
}

fn unescape(text: &str, quoted: bool) -> Result<Vec<u8>, InvalidNameError> {
    let mut out = Vec::new();
    // The length of the value without its insignificant trailing spaces.
    let mut significant_len = 0;
    let mut rest = text.chars();
    while let Some(c) = rest.next() {
        if c == '\\' {
            let hex = rest.as_str().get(..2).and_then(super::parse_hex_byte);
            if let Some(byte) = hex {
                out.push(byte);
                rest.nth(1);
            } else {
                out.extend_from_slice(rest.next().ok_or(InvalidNameError)?.encode_utf8(&mut [0; 4]).as_bytes());
            }
            significant_len = out.len();
        } else {
            out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
            if c != ' ' || quoted {
                significant_len = out.len();
            }
        }
    }
    out.truncate(significant_len);
    match std::str::from_utf8(&out) {
        Ok(text) if !text.contains(char::is_control) => Ok(out),
        _ => Err(InvalidNameError),
    }
}
