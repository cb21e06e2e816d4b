//! The certificate that a proxy which ends TLS saw, in the header that nginx is usually told to send.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::{HeaderMap, HeaderName};
use rustls::pki_types::CertificateDer;

use super::chain::ClientChain;
use super::judge::CertificateFault;

const CERTIFICATE: HeaderName = HeaderName::from_static("x-ssl-client-cert");
/// Bytes of the header: the largest certificate that counts, each byte of its PEM escaped. A request's headers are limited
/// further.
const MAX_BYTES: usize = 64 * 1024;
const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const END: &str = "-----END CERTIFICATE-----";

/// The certificate in a request's headers. Whoever calls this believes the sender: other headers, such as
/// `X-SSL-Client-Verify`, are not looked at, because the certificate is judged here.
pub(crate) fn of(headers: &HeaderMap) -> ClientChain {
    let mut values = headers.get_all(CERTIFICATE).iter().map(http::HeaderValue::as_bytes);
    let read = match (values.next(), values.next()) {
        (None, _) => return ClientChain::default(),
        (Some(value), None) if value.trim_ascii().is_empty() => return ClientChain::default(),
        (Some(value), None) => read(value),
        (Some(_), Some(_)) => Err("it stands there twice"),
    };
    ClientChain::forwarded(read.map_err(CertificateFault::Forwarded))
}

/// Reads PEM whose special characters are escaped as in URLs (nginx: `$ssl_client_escaped_cert`), PEM with other white space
/// for its line ends, or DER in base64 (`HAProxy`: `%[ssl_c_der,base64]`).
fn read(value: &[u8]) -> Result<CertificateDer<'static>, &'static str> {
    if value.len() > MAX_BYTES {
        return Err("it is too large");
    }
    let text = unescaped(value)?;
    let text = text.trim_ascii();
    let body = match text.strip_prefix(BEGIN) {
        Some(rest) => rest.strip_suffix(END).ok_or("it is not one certificate in PEM")?,
        None => text,
    };
    let body: Vec<u8> = body.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
    match BASE64_STANDARD.decode(body) {
        Ok(der) if !der.is_empty() => Ok(der.into()),
        _ => Err("it is neither PEM nor base64"),
    }
}

fn unescaped(value: &[u8]) -> Result<String, &'static str> {
    let mut out = Vec::with_capacity(value.len());
    let mut bytes = value.iter();
    let digit = |byte: Option<&u8>| byte.and_then(|byte| char::from(*byte).to_digit(16));
    while let Some(byte) = bytes.next() {
        let byte = if *byte == b'%' {
            let (Some(high), Some(low)) = (digit(bytes.next()), digit(bytes.next())) else {
                return Err("an escape in it is cut");
            };
            u8::try_from(high * 16 + low).map_err(|_| "an escape in it is cut")?
        } else {
            *byte
        };
        out.push(byte);
    }
    String::from_utf8(out).map_err(|_| "it is no text")
}
