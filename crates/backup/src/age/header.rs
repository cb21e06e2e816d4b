//! The age header: a version line, one stanza per recipient, and a MAC.

use std::io::{self, BufRead, Read as _};

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;

use super::{AgeError, AgeIdentity, AgeRecipient, FileKey, derive_key};
use crate::key::CryptoError;

const VERSION: &str = "age-encryption.org/v1";
const VERSION_PREFIX: &str = "age-encryption.org/";
const STANZA_TYPE: &str = "X25519";
/// The length of a full line in a stanza's body. A shorter line ends the body.
const BODY_LINE_LENGTH: usize = 64;
/// Maximum size of a header, enough for several hundred recipients.
const MAX_HEADER_BYTES: u64 = 64 * 1024;

/// Builds the header, wrapping the file key for each recipient.
pub(super) fn write(file_key: &FileKey, recipients: &[AgeRecipient]) -> Result<String, CryptoError> {
    let mut text = format!("{VERSION}\n");
    for recipient in recipients {
        let (share, body) = recipient.wrap_file_key(file_key)?;
        text.extend(["-> ", STANZA_TYPE, " ", &BASE64.encode(share), "\n", &BASE64.encode(body), "\n"]);
    }
    text.push_str("---");
    let mac = hmac::sign(&mac_key(file_key)?, text.as_bytes());
    text.extend([" ", &BASE64.encode(mac), "\n"]);
    Ok(text)
}

/// Reads the header and unwraps the file key with the first matching identity.
pub(super) fn read(reader: &mut impl BufRead, identities: &[&AgeIdentity]) -> io::Result<FileKey> {
    let mut header = Vec::new();
    let first = read_line(reader, &mut header);
    match first.as_deref() {
        Ok(VERSION) => {}
        Ok(other) if other.starts_with(VERSION_PREFIX) => return Err(AgeError::UnsupportedVersion.into()),
        _ => return Err(AgeError::NotAge.into()),
    }
    let mut stanzas = Vec::new();
    let (covered, mac) = loop {
        let start = header.len();
        let text = read_line(reader, &mut header)?;
        if let Some(mac) = text.strip_prefix("--- ") {
            break (start + 3, decode_base64(mac)?);
        }
        let arguments = text.strip_prefix("-> ").ok_or(AgeError::InvalidHeader)?;
        if arguments.split(' ').any(|argument| argument.is_empty() || !argument.bytes().all(|b| b.is_ascii_graphic())) {
            return Err(AgeError::InvalidHeader.into());
        }
        let mut body = String::new();
        loop {
            let body_line = read_line(reader, &mut header)?;
            body.push_str(&body_line);
            match body_line.len() {
                BODY_LINE_LENGTH => {}
                0..BODY_LINE_LENGTH => break,
                _ => return Err(AgeError::InvalidHeader.into()),
            }
        }
        let body = decode_base64(&body)?;
        if let Some(share) = arguments.strip_prefix(STANZA_TYPE).filter(|rest| rest.is_empty() || rest.starts_with(' '))
        {
            let share = decode_base64(share.trim_start_matches(' '))?;
            let share = share.try_into();
            let body = body.try_into();
            let (Ok(share), Ok(body)) = (share, body) else { return Err(AgeError::InvalidHeader.into()) };
            stanzas.push((share, body));
        }
    };
    let file_key = unwrap_file_key(&stanzas, identities)?.ok_or(AgeError::NoMatchingKey)?;
    let covered = header.get(..covered).unwrap_or_default();
    let key = mac_key(&file_key).map_err(AgeError::from)?;
    hmac::verify(&key, covered, &mac).map_err(|_| AgeError::InvalidHeader)?;
    Ok(file_key)
}

fn unwrap_file_key(stanzas: &[([u8; 32], [u8; 32])], identities: &[&AgeIdentity]) -> Result<Option<FileKey>, AgeError> {
    for (share, body) in stanzas {
        for identity in identities {
            // This fails for a share that yields the same shared secret with every key.
            if let Some(key) = identity.unwrap_file_key(share, body).map_err(|_| AgeError::InvalidHeader)? {
                return Ok(Some(key));
            }
        }
    }
    Ok(None)
}

fn mac_key(file_key: &FileKey) -> Result<hmac::Key, CryptoError> {
    Ok(hmac::Key::new(hmac::HMAC_SHA256, derive_key(file_key.as_ref(), &[], b"header")?.as_ref()))
}

/// Decodes unpadded base64, accepting only the canonical encoding.
fn decode_base64(text: &str) -> Result<Vec<u8>, AgeError> {
    BASE64.decode(text).map_err(|_| AgeError::InvalidHeader)
}

/// Reads the next line, appends it to `header`, and returns it without the line ending.
fn read_line(reader: &mut impl BufRead, header: &mut Vec<u8>) -> io::Result<String> {
    let start = header.len();
    let remaining = MAX_HEADER_BYTES.saturating_sub(start as u64);
    reader.by_ref().take(remaining).read_until(b'\n', header)?;
    let bytes = header.get(start..).unwrap_or_default();
    let Some(text) = bytes.strip_suffix(b"\n") else {
        return Err(if bytes.len() as u64 == remaining { AgeError::InvalidHeader } else { AgeError::Truncated }.into());
    };
    String::from_utf8(text.to_vec()).map_err(|_| AgeError::InvalidHeader.into())
}
