//! Encodes text and bytes for XML.

use std::fmt::Write as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

use crate::Base64Alphabet;

/// The number of characters in a line of base64.
const BASE64_LINE_LENGTH: usize = 64;

/// Escapes the text of an element. Non-ASCII characters become numeric references, since the legacy protocol declares
/// `US-ASCII`; characters that XML cannot represent become question marks.
pub(crate) fn escape_xml(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '\n' | '\t' | ' '..='~' => out.push(c),
            '\0'..='\x1f' | '\u{fffe}' | '\u{ffff}' => out.push('?'),
            _ => {
                // Writing to a string cannot fail.
                let _ = write!(out, "&#{};", u32::from(c));
            }
        }
    }
    out
}

pub(super) fn encode_base64(bytes: &[u8], alphabet: Base64Alphabet) -> String {
    let text = BASE64_STANDARD.encode(bytes);
    let mut out = String::with_capacity(text.len() + text.len() / BASE64_LINE_LENGTH + 1);
    match alphabet {
        // Without a trailing newline, the C++ client assumes the other alphabet.
        Base64Alphabet::Standard => {
            for (index, c) in text.char_indices() {
                if index > 0 && index % BASE64_LINE_LENGTH == 0 {
                    out.push('\n');
                }
                out.push(c);
            }
            out.push('\n');
        }
        Base64Alphabet::Voms => out.extend(text.trim_end_matches('=').chars().map(|c| match c {
            '+' => '[',
            '/' => ']',
            upper @ 'A'..='Z' => upper.to_ascii_lowercase(),
            other => other.to_ascii_uppercase(),
        })),
    }
    out
}
