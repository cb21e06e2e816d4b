//! The age header: a version line, one stanza per recipient, and a MAC.

use std::io::{self, BufRead, Read as _};

use aws_lc_rs::hmac;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD as BASE64;

use super::{AgeError, FileKey, Identity, Recipient, derive};
use crate::key::CryptoError;

const VERSION: &str = "age-encryption.org/v1";
const ANY_VERSION: &str = "age-encryption.org/";
const KIND: &str = "X25519";
/// The length of a full line in a stanza's body. A shorter line ends the body.
const COLUMNS: usize = 64;
/// Maximum size of a header, enough for several hundred recipients.
const MAX_HEADER: u64 = 64 * 1024;

/// Builds the header, wrapping the file key for each recipient.
pub(super) fn write(file_key: &FileKey, recipients: &[Recipient]) -> Result<String, CryptoError> {
    let mut text = format!("{VERSION}\n");
    for recipient in recipients {
        let (share, body) = recipient.wrap(file_key)?;
        text.extend(["-> ", KIND, " ", &BASE64.encode(share), "\n", &BASE64.encode(body), "\n"]);
    }
    text.push_str("---");
    let code = hmac::sign(&code_key(file_key)?, text.as_bytes());
    text.extend([" ", &BASE64.encode(code), "\n"]);
    Ok(text)
}

/// Reads the header and unwraps the file key with the first matching identity.
pub(super) fn read(from: &mut impl BufRead, identities: &[&Identity]) -> io::Result<FileKey> {
    let mut header = Vec::new();
    let first = line(from, &mut header);
    match first.as_deref() {
        Ok(VERSION) => {}
        Ok(other) if other.starts_with(ANY_VERSION) => return Err(AgeError::Version.into()),
        _ => return Err(AgeError::NotAge.into()),
    }
    let mut stanzas = Vec::new();
    let (covered, code) = loop {
        let before = header.len();
        let text = line(from, &mut header)?;
        if let Some(code) = text.strip_prefix("--- ") {
            break (before + 3, decode(code)?);
        }
        let arguments = text.strip_prefix("-> ").ok_or(AgeError::Header)?;
        if arguments.split(' ').any(|argument| argument.is_empty() || !argument.bytes().all(|b| b.is_ascii_graphic())) {
            return Err(AgeError::Header.into());
        }
        let mut body = String::new();
        loop {
            let more = line(from, &mut header)?;
            body.push_str(&more);
            match more.len() {
                COLUMNS => {}
                0..COLUMNS => break,
                _ => return Err(AgeError::Header.into()),
            }
        }
        let body = decode(&body)?;
        if let Some(share) = arguments.strip_prefix(KIND).filter(|rest| rest.is_empty() || rest.starts_with(' ')) {
            let share = decode(share.trim_start_matches(' '))?;
            let (share, body) = (share.try_into(), body.try_into());
            let (Ok(share), Ok(body)) = (share, body) else { return Err(AgeError::Header.into()) };
            stanzas.push((share, body));
        }
    };
    let file_key = unwrap(&stanzas, identities)?.ok_or(AgeError::OtherKeys)?;
    let covered = header.get(..covered).unwrap_or_default();
    let key = code_key(&file_key).map_err(AgeError::from)?;
    hmac::verify(&key, covered, &code).map_err(|_| AgeError::Header)?;
    Ok(file_key)
}

fn unwrap(stanzas: &[([u8; 32], [u8; 32])], identities: &[&Identity]) -> Result<Option<FileKey>, AgeError> {
    for (share, body) in stanzas {
        for identity in identities {
            // This fails for a share that yields the same shared secret with every key.
            if let Some(key) = identity.unwrap(share, body).map_err(|_| AgeError::Header)? {
                return Ok(Some(key));
            }
        }
    }
    Ok(None)
}

fn code_key(file_key: &FileKey) -> Result<hmac::Key, CryptoError> {
    Ok(hmac::Key::new(hmac::HMAC_SHA256, derive(file_key.as_ref(), &[], b"header")?.as_ref()))
}

/// Decodes unpadded base64, accepting only the canonical encoding.
fn decode(text: &str) -> Result<Vec<u8>, AgeError> {
    BASE64.decode(text).map_err(|_| AgeError::Header)
}

/// Reads the next line, appends it to `header`, and returns it without the line ending.
fn line(from: &mut impl BufRead, header: &mut Vec<u8>) -> io::Result<String> {
    let before = header.len();
    let room = MAX_HEADER.saturating_sub(before as u64);
    from.by_ref().take(room).read_until(b'\n', header)?;
    let bytes = header.get(before..).unwrap_or_default();
    let Some(text) = bytes.strip_suffix(b"\n") else {
        return Err(if bytes.len() as u64 == room { AgeError::Header } else { AgeError::Cut }.into());
    };
    String::from_utf8(text.to_vec()).map_err(|_| AgeError::Header.into())
}
