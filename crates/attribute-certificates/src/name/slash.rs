//! OpenSSL's slash-separated format of distinguished names: `/C=IT/O=Lab/CN=Mira`.

use std::fmt::Write as _;

use super::{Attribute, InvalidName, hex, keywords};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Spelling {
    OpenSsl3,
    Earlier,
    /// Like OpenSSL 3, but non-ASCII characters are not escaped.
    Readable,
}

pub(super) fn write(name: &[Vec<Attribute>], spelling: Spelling) -> String {
    let mut out = String::new();
    for attributes in name {
        for (place, one) in attributes.iter().enumerate() {
            out.push(if place > 0 && spelling != Spelling::Earlier { '+' } else { '/' });
            out.push_str(keywords::of(&one.kind).unwrap_or(&one.kind));
            out.push('=');
            let text = std::str::from_utf8(&one.value).ok().filter(|text| !text.contains(char::is_control));
            if let Some(text) = text.filter(|_| spelling == Spelling::Readable) {
                out.push_str(&text.replace('/', "\\/").replace('+', "\\+"));
                continue;
            }
            for byte in &one.value {
                match byte {
                    b'/' | b'+' if spelling != Spelling::Earlier => {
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
fn beginning(rest: &str) -> Option<(String, &str)> {
    let (keyword, value) = rest.split_once('=')?;
    keywords::id(keyword).map(|kind| (kind, value))
}

pub(super) fn parse(text: &str) -> Result<Vec<Vec<Attribute>>, InvalidName> {
    let mut name: Vec<Vec<Attribute>> = Vec::new();
    let mut rest = text;
    while let Some(separator) = rest.chars().next() {
        let (kind, after) = rest.get(1..).and_then(beginning).ok_or(InvalidName)?;
        let (value, next) = value(after)?;
        let attribute = Attribute::of_text(kind, value);
        match name.last_mut() {
            Some(last) if separator == '+' => last.push(attribute),
            _ => name.push(vec![attribute]),
        }
        rest = next;
    }
    Ok(name)
}

/// Parses a value, and returns it with the remaining text, which starts at the next separator.
fn value(text: &str) -> Result<(Vec<u8>, &str), InvalidName> {
    let mut out = Vec::new();
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let after = rest.get(c.len_utf8()..).unwrap_or_default();
        if matches!(c, '/' | '+') && beginning(after).is_some() {
            break;
        }
        rest = if c == '\\' && after.starts_with(['/', '+']) {
            out.extend(after.bytes().next());
            after.get(1..).unwrap_or_default()
        } else if let Some(byte) = after.get(1..3).filter(|_| c == '\\' && after.starts_with('x')) {
            out.push(hex(byte).ok_or(InvalidName)?);
            after.get(3..).unwrap_or_default()
        } else {
            out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
            after
        };
    }
    if std::str::from_utf8(&out).is_ok_and(|text| !text.contains(char::is_control)) {
        Ok((out, rest))
    } else {
        Err(InvalidName)
    }
}
