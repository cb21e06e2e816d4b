//! The client certificate forwarded by a TLS-terminating proxy, in the header that nginx is usually configured to send.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::{HeaderMap, HeaderName};
use rustls::pki_types::CertificateDer;

use super::chain::ClientCertChain;
use super::validator::ClientCertError;

const CERTIFICATE_HEADER: HeaderName = HeaderName::from_static("x-ssl-client-cert");
/// Maximum header size in bytes: the largest accepted certificate, with every byte of its PEM escaped. The limit on a
/// request's headers is stricter.
const MAX_BYTES: usize = 64 * 1024;
const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const END: &str = "-----END CERTIFICATE-----";

/// Extracts the certificate from a request's headers. The caller must trust the sender. Other headers, such as
/// `X-SSL-Client-Verify`, are ignored, because this node validates the certificate itself.
pub(crate) fn parse_forwarded_chain(headers: &HeaderMap) -> ClientCertChain {
    let mut values = headers.get_all(CERTIFICATE_HEADER).iter().map(http::HeaderValue::as_bytes);
    let parsed = match (values.next(), values.next()) {
        (None, _) => return ClientCertChain::default(),
        (Some(value), None) if value.trim_ascii().is_empty() => return ClientCertChain::default(),
        (Some(value), None) => parse_certificate(value),
        (Some(_), Some(_)) => Err("the header is repeated"),
    };
    ClientCertChain::from_forwarded(parsed.map_err(ClientCertError::InvalidForwarded))
}

/// Parses percent-encoded PEM (nginx: `$ssl_client_escaped_cert`), PEM with other whitespace in place of line breaks,
/// or base64-encoded DER (`HAProxy`: `%[ssl_c_der,base64]`).
fn parse_certificate(value: &[u8]) -> Result<CertificateDer<'static>, &'static str> {
    if value.len() > MAX_BYTES {
        return Err("the value is too large");
    }
    let text = percent_decode(value)?;
    let text = text.trim_ascii();
    let body = match text.strip_prefix(BEGIN) {
        Some(rest) => rest.strip_suffix(END).ok_or("the value is not a single PEM certificate")?,
        None => text,
    };
    let body: Vec<u8> = body.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    match BASE64_STANDARD.decode(body) {
        Ok(der) if !der.is_empty() => Ok(der.into()),
        _ => Err("the value is neither PEM nor base64"),
    }
}

fn percent_decode(value: &[u8]) -> Result<String, &'static str> {
    let mut out = Vec::with_capacity(value.len());
    let mut bytes = value.iter();
    let hex_digit = |byte: Option<&u8>| byte.and_then(|byte| char::from(*byte).to_digit(16));
    while let Some(byte) = bytes.next() {
        let byte = if *byte == b'%' {
            let (Some(high), Some(low)) = (hex_digit(bytes.next()), hex_digit(bytes.next())) else {
                return Err("the value contains an invalid percent escape");
            };
            u8::try_from(high * 16 + low).map_err(|_| "the value contains an invalid percent escape")?
        } else {
            *byte
        };
        out.push(byte);
    }
    String::from_utf8(out).map_err(|_| "the value is not valid UTF-8")
}
