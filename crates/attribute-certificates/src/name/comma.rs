//! The RFC 2253 format of distinguished names: `CN=Mira,O=Lab,C=IT`.

use std::fmt::Write as _;

use super::{Attribute, BMP, InvalidName, T61, keywords};
use crate::der::{Reader, element};

/// The keywords that RFC 2253 defines. Other attributes are written as an OID and a DER value.
const KEYWORDS: [&str; 9] = ["CN", "L", "ST", "O", "OU", "C", "street", "DC", "UID"];

pub(super) fn write(name: &[Vec<Attribute>]) -> String {
    let mut out = String::new();
    for (place, attributes) in name.iter().rev().enumerate() {
        for (part, one) in attributes.iter().enumerate() {
            match (place, part) {
                (0, 0) => {}
                (_, 0) => out.push(','),
                _ => out.push('+'),
            }
            let known = keywords::of(&one.kind).filter(|keyword| KEYWORDS.contains(keyword));
            match (known, text(one)) {
                (Some(keyword), Some(text)) => {
                    out.push_str(&keyword.to_ascii_uppercase());
                    out.push('=');
                    escape(&text, &mut out);
                }
                (known, _) => {
                    out.push_str(&known.map_or_else(|| one.kind.clone(), str::to_ascii_uppercase));
                    out.push_str("=#");
                    for byte in element(one.tag, &[&one.value]) {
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
fn text(one: &Attribute) -> Option<String> {
    match one.tag {
        super::UTF8 | super::PRINTABLE | super::IA5 => String::from_utf8(one.value.clone()).ok(),
        BMP => {
            let units = one.value.chunks_exact(2).filter_map(|pair| <[u8; 2]>::try_from(pair).ok());
            String::from_utf16(&units.map(u16::from_be_bytes).collect::<Vec<_>>()).ok()
        }
        // CAs use this type for Latin-1, where each byte equals its code point.
        T61 => Some(one.value.iter().map(|byte| char::from(*byte)).collect()),
        _ => None,
    }
}

fn escape(text: &str, out: &mut String) {
    let last = text.chars().count().saturating_sub(1);
    for (place, c) in text.chars().enumerate() {
        if c.is_control() {
            for byte in c.encode_utf8(&mut [0; 4]).bytes() {
                // Writing to a `String` cannot fail.
                let _ = write!(out, "\\{byte:02x}");
            }
            continue;
        }
        let edge = (c == ' ' && (place == 0 || place == last)) || (c == '#' && place == 0);
        if edge || r#",+"\<>;"#.contains(c) {
            out.push('\\');
        }
        out.push(c);
    }
}

pub(super) fn parse(text: &str) -> Result<Vec<Vec<Attribute>>, InvalidName> {
    let mut name: Vec<Vec<Attribute>> = Vec::new();
    let (mut rest, mut separator) = (text, ',');
    loop {
        let (keyword, after) = rest.split_once('=').ok_or(InvalidName)?;
        let kind = keywords::id(keyword.trim_matches(' ')).ok_or(InvalidName)?;
        let end = end_of_value(after)?;
        let (value, next) = after.split_at_checked(end).ok_or(InvalidName)?;
        let attribute = attribute(kind, value.trim_start_matches(' '))?;
        match name.last_mut() {
            Some(last) if separator == '+' => last.push(attribute),
            _ => name.push(vec![attribute]),
        }
        let mut next = next.chars();
        let Some(found) = next.next() else { break };
        (rest, separator) = (next.as_str(), found);
    }
    name.reverse();
    Ok(name)
}

/// Returns the position of the first separator that is neither escaped nor quoted, or the length of the text if there
/// is none.
fn end_of_value(text: &str) -> Result<usize, InvalidName> {
    let (mut escaped, mut quoted) = (false, false);
    for (place, c) in text.char_indices() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => quoted = !quoted,
            ',' | ';' | '+' if !quoted => return Ok(place),
            _ => {}
        }
    }
    if escaped || quoted { Err(InvalidName) } else { Ok(text.len()) }
}

fn attribute(kind: String, value: &str) -> Result<Attribute, InvalidName> {
    if let Some(digits) = value.trim_end_matches(' ').strip_prefix('#') {
        let der: Option<Vec<u8>> = (0..digits.len()).step_by(2).map(|at| super::hex(digits.get(at..at + 2)?)).collect();
        let der = der.ok_or(InvalidName)?;
        let mut reader = Reader::new(&der);
        let tag = reader.next_tag().ok_or(InvalidName)?;
        let value = reader.take(tag).map_err(|_| InvalidName)?;
        reader.end().map_err(|_| InvalidName)?;
        return Ok(Attribute { kind, tag, value: value.to_vec() });
    }
    let inner = value.trim_end_matches(' ').strip_prefix('"').and_then(|text| text.strip_suffix('"'));
    let text = unescaped(inner.unwrap_or(value), inner.is_some())?;
    Ok(Attribute::of_text(kind, text))
}

fn unescaped(text: &str, quoted: bool) -> Result<Vec<u8>, InvalidName> {
    let mut out = Vec::new();
    // The length of the value without its insignificant trailing spaces.
    let mut kept = 0;
    let mut rest = text.chars();
    while let Some(c) = rest.next() {
        if c == '\\' {
            let hex = rest.as_str().get(..2).and_then(super::hex);
            if let Some(byte) = hex {
                out.push(byte);
                rest.nth(1);
            } else {
                out.extend_from_slice(rest.next().ok_or(InvalidName)?.encode_utf8(&mut [0; 4]).as_bytes());
            }
            kept = out.len();
        } else {
            out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
            if c != ' ' || quoted {
                kept = out.len();
            }
        }
    }
    out.truncate(kept);
    match std::str::from_utf8(&out) {
        Ok(text) if !text.contains(char::is_control) => Ok(out),
        _ => Err(InvalidName),
    }
}
