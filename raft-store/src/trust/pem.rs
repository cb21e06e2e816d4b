//! Writes PEM (RFC 7468). Reading it is left to rustls-pki-types.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use zeroize::Zeroizing;

pub(super) const CERTIFICATE: &str = "CERTIFICATE";
pub(super) const PRIVATE_KEY: &str = "PRIVATE KEY";
/// Number of characters per line (RFC 7468 §2).
const LINE_LEN: usize = 64;

/// Encodes one PEM block, with a final newline.
pub(super) fn encode(label: &str, der: &[u8]) -> Zeroizing<String> {
    let body = Zeroizing::new(STANDARD.encode(der));
    // Allocated up front, so that no reallocation leaves a copy of a private key behind.
    let mut out = Zeroizing::new(String::with_capacity(body.len() + body.len() / LINE_LEN + 2 * label.len() + 64));
    out.push_str("-----BEGIN ");
    out.push_str(label);
    out.push_str("-----\n");
    let mut rest = body.as_str();
    while !rest.is_empty() {
        let (line, tail) = rest.split_at(LINE_LEN.min(rest.len()));
        out.push_str(line);
        out.push('\n');
        rest = tail;
    }
    out.push_str("-----END ");
    out.push_str(label);
    out.push_str("-----\n");
    out
}
