//! OpenSSL's slash-separated format of distinguished names: `/C=IT/O=Lab/CN=Mira`.

use std::fmt::Write as _;

use super::{InvalidNameError, NameAttribute, keywords, parse_hex_byte};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum EscapeStyle {
    OpenSsl3,
    Legacy,
    /// Like OpenSSL 3, but non-ASCII characters are not escaped.
    Readable,
}

pub(super) fn format_name(name: &[Vec<NameAttribute>], style: EscapeStyle) -> String {
    let mut out = String::new();
    for attributes in name {
        for (index, attribute) in attributes.iter().enumerate() {
            out.push(if index > 0 && style != EscapeStyle::Legacy { '+' } else { '/' });
            out.push_str(keywords::find_by_oid(&attribute.oid).unwrap_or(&attribute.oid));
            out.push('=');
            let text = std::str::from_utf8(&attribute.value).ok().filter(|text| !text.contains(char::is_control));
            if let Some(text) = text.filter(|_| style == EscapeStyle::Readable) {
                out.push_str(&text.replace('/', "\\/").replace('+', "\\+"));
                continue;
            }
            for byte in &attribute.value {
                match byte {
                    b'/' | b'+' if style != EscapeStyle::Legacy => {
                        out.push('\\');
                        out.push(char::from(*byte));
                    }
                    b' '..=b'~' => out.push(char::from(*byte)),
                    // Writing to a `String` cannot fail.
                    _ => {
                        let _ = write!(out, "\\x{byte:02X}");
                    }
                }
            }
        }
    }
    out
}

/// Parses the keyword after a slash or plus sign, and returns its OID and the remaining text. Only a known keyword
/// starts a new attribute, so `CN=host/lab.example`, as older software wrote it, is a single value.
fn parse_keyword(rest: &str) -> Option<(String, &str)> {
    let (keyword, value) = rest.split_once('=')?;
    keywords::resolve_oid(keyword).map(|oid| (oid, value))
}

pub(super) fn parse(text: &str) -> Result<Vec<Vec<NameAttribute>>, InvalidNameError> {
    let mut name: Vec<Vec<NameAttribute>> = Vec::new();
    let mut rest = text;
    while let Some(separator) = rest.chars().next() {
        let (oid, after) = rest.get(1..).and_then(parse_keyword).ok_or(InvalidNameError)?;
        let (value, next) = parse_value(after)?;
        let attribute = NameAttribute::from_text(oid, value);
        match name.last_mut() {
            Some(last) if separator == '+' => last.push(attribute),
            _ => name.push(vec![attribute]),
        }
        rest = next;
    }
    Ok(name)
}

/// Parses a value, and returns it with the remaining text, which starts at the next separator.
fn parse_value(text: &str) -> Result<(Vec<u8>, &str), InvalidNameError> {
    let mut out = Vec::new();
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let after = rest.get(c.len_utf8()..).unwrap_or_default();
        if matches!(c, '/' | '+') && parse_keyword(after).is_some() {
            break;
        }
        rest = if c == '\\' && after.starts_with(['/', '+']) {
            out.extend(after.bytes().next());
            after.get(1..).unwrap_or_default()
        } else if let Some(byte) = after.get(1..3).filter(|_| c == '\\' && after.starts_with('x')) {
            out.push(parse_hex_byte(byte).ok_or(InvalidNameError)?);
            after.get(3..).unwrap_or_default()
        } else {
            out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
            after
        };
    }
    if std::str::from_utf8(&out).is_ok_and(|text| !text.contains(char::is_control)) {
        Ok((out, rest))
    } else {
        Err(InvalidNameError)
    }
}
