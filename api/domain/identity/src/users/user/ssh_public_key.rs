//! SSH public keys, as in `authorized_keys`, without options.
//!
//! The `ssh-key` crate does not fit, because it would compile its cipher and signature dependencies only to replace the
//! short blob reader, and it rejects security keys whose application is not UTF-8.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD};

use crate::text;

/// The maximum number of bytes in a key's text: enough for a 16,384-bit RSA key and a comment.
const MAX_TEXT_BYTES: usize = 8 * 1024;
/// The minimum size of an RSA key, in bits.
const MIN_RSA_BITS: usize = 2048;
/// The maximum size of an RSA key in bits, which is OpenSSH's limit.
const MAX_RSA_BITS: usize = 16_384;

/// An SSH public key: its type and blob, without the comment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SshPublicKey {
    text: String,
    fingerprint: String,
}

/// An error from parsing an SSH public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SshKeyError {
    /// The text is a private key.
    #[error("this is a private key, which must stay secret: send the public key instead")]
    PrivateKey,
    /// The text or the key exceeds the size limit.
    #[error("the key is too large")]
    TooLarge,
    /// The text is not one line with a type, a Base64 key and an optional comment.
    #[error("expected one line with the key type and the key")]
    InvalidFormat,
    /// The key is a DSA key, a certificate, or of an unknown type.
    #[error("this key type is not supported")]
    UnsupportedType,
    /// The key blob lacks data that its type requires, or has extra data.
    #[error("the key is malformed")]
    Malformed,
    /// The RSA key has fewer than 2048 bits.
    #[error("RSA keys need at least {MIN_RSA_BITS} bits")]
    RsaKeyTooShort,
}

impl SshPublicKey {
    /// Parses one line.
    ///
    /// # Errors
    /// See [`SshKeyError`].
    pub fn parse(text: &str) -> Result<Self, SshKeyError> {
        if PRIVATE_KEY_MARKERS.iter().any(|marker| text.contains(marker)) {
            return Err(SshKeyError::PrivateKey);
        }
        if text.len() > MAX_TEXT_BYTES {
            return Err(SshKeyError::TooLarge);
        }
        if text.chars().any(char::is_control) {
            return Err(SshKeyError::InvalidFormat);
        }
        let mut parts = text.splitn(3, ' ');
        let (Some(kind), Some(encoded)) = (parts.next(), parts.next()) else { return Err(SshKeyError::InvalidFormat) };
        if !SUPPORTED_TYPES.contains(&kind) {
            return Err(if looks_like_key_type(kind) {
                SshKeyError::UnsupportedType
            } else {
                SshKeyError::InvalidFormat
            });
        }
        // The comment is free text and is dropped, but a second key in it would be a mistake.
        if parts.next().is_some_and(|comment| comment.split(' ').any(|word| SUPPORTED_TYPES.contains(&word))) {
            return Err(SshKeyError::InvalidFormat);
        }
        let blob =
            BASE64_STANDARD.decode(encoded).ok().filter(|blob| !blob.is_empty()).ok_or(SshKeyError::InvalidFormat)?;
        validate_blob(kind, &blob)?;
        let fingerprint = BASE64_STANDARD_NO_PAD.encode(digest(&SHA256, &blob));
        Ok(Self { text: format!("{kind} {encoded}"), fingerprint })
    }

    /// Parses a pasted key, which may have been wrapped at the edge of a window. Also returns the comment, by which the
    /// user recognises the key.
    ///
    /// # Errors
    /// See [`SshKeyError`].
    pub fn parse_pasted(text: &str) -> Result<(Self, String), SshKeyError> {
        let line: String = text.lines().map(str::trim_end).collect();
        let line = text::trim(&line);
        let comment = line.splitn(3, ' ').nth(2).unwrap_or_default();
        Ok((Self::parse(line)?, text::trim(comment).to_owned()))
    }

    /// Returns the type and key, as they appear in `authorized_keys`.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Returns the key's SHA-256 hash in Base64, as `ssh-keygen -l` shows it after `SHA256:`.
    #[must_use]
    pub fn fingerprint(&self) -> &str {
        &self.fingerprint
    }
}

/// Text that occurs in the private keys of OpenSSH and `PuTTY`.
const PRIVATE_KEY_MARKERS: [&str; 2] = ["PRIVATE KEY-----", "PuTTY-User-Key-File"];

/// The supported key types.
const SUPPORTED_TYPES: [&str; 7] = [
    "ssh-ed25519",
    "ssh-rsa",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ecdsa-sha2-nistp521",
    "sk-ssh-ed25519@openssh.com",
    "sk-ecdsa-sha2-nistp256@openssh.com",
];

/// Returns whether a word looks like a key type rather than an option.
fn looks_like_key_type(word: &str) -> bool {
    let is_key_type_byte = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'@' | b'.');
    word.contains('-')
        && word.bytes().all(is_key_type_byte)
        && ["ssh-", "ecdsa-", "sk-"].iter().any(|start| word.starts_with(start))
}

/// A reader for the length-prefixed parts of a key blob (RFC 4251).
struct BlobReader<'a>(&'a [u8]);

impl<'a> BlobReader<'a> {
    fn read_string(&mut self) -> Result<&'a [u8], SshKeyError> {
        let (length, rest) = self.0.split_first_chunk::<4>().ok_or(SshKeyError::Malformed)?;
        let length = usize::try_from(u32::from_be_bytes(*length)).map_err(|_| SshKeyError::Malformed)?;
        let (part, rest) = rest.split_at_checked(length).ok_or(SshKeyError::Malformed)?;
        self.0 = rest;
        Ok(part)
    }

    /// Reads a positive integer in its shortest form, and strips the leading zero that keeps it positive.
    fn read_mpint(&mut self) -> Result<&'a [u8], SshKeyError> {
        match self.read_string()? {
            [0, rest @ ..] if rest.first().is_some_and(|byte| *byte >= 0x80) => Ok(rest),
            number @ [1..=0x7f, ..] => Ok(number),
            _ => Err(SshKeyError::Malformed),
        }
    }

    /// Reads and checks a curve name and an uncompressed point on that curve.
    fn check_point(&mut self, curve: &str, bytes: usize) -> Result<(), SshKeyError> {
        let curve_matches = self.read_string()? == curve.as_bytes();
        let point = self.read_string()?;
        if curve_matches && point.len() == 2 * bytes + 1 && point.first() == Some(&4) {
            Ok(())
        } else {
            Err(SshKeyError::Malformed)
        }
    }
}

fn validate_blob(kind: &str, blob: &[u8]) -> Result<(), SshKeyError> {
    let mut blob = BlobReader(blob);
    if blob.read_string()? != kind.as_bytes() {
        return Err(SshKeyError::Malformed);
    }
    match kind {
        "ssh-rsa" => rsa(&mut blob)?,
        "ssh-ed25519" | "sk-ssh-ed25519@openssh.com" => {
            if blob.read_string()?.len() != 32 {
                return Err(SshKeyError::Malformed);
            }
        }
        "ecdsa-sha2-nistp384" => blob.check_point("nistp384", 48)?,
        "ecdsa-sha2-nistp521" => blob.check_point("nistp521", 66)?,
        _ => blob.check_point("nistp256", 32)?,
    }
    if kind.starts_with("sk-") && blob.read_string()?.is_empty() {
        return Err(SshKeyError::Malformed);
    }
    if blob.0.is_empty() { Ok(()) } else { Err(SshKeyError::Malformed) }
}

fn rsa(blob: &mut BlobReader<'_>) -> Result<(), SshKeyError> {
    let exponent = blob.read_mpint()?;
    let modulus = blob.read_mpint()?;
    let is_odd = |number: &[u8]| number.last().is_some_and(|byte| byte % 2 == 1);
    if !is_odd(exponent) || exponent == [1] || exponent.len() > 8 || !is_odd(modulus) {
        return Err(SshKeyError::Malformed);
    }
    let unused = modulus.first().map_or(0, |byte| byte.leading_zeros());
    let bits = modulus.len() * 8 - usize::try_from(unused).unwrap_or_default();
    match bits {
        ..MIN_RSA_BITS => Err(SshKeyError::RsaKeyTooShort),
        MIN_RSA_BITS..=MAX_RSA_BITS => Ok(()),
        _ => Err(SshKeyError::TooLarge),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn part(out: &mut Vec<u8>, bytes: &[u8]) {
        out.extend_from_slice(&u32::try_from(bytes.len()).unwrap().to_be_bytes());
        out.extend_from_slice(bytes);
    }

    fn key(kind: &str, parts: &[&[u8]]) -> String {
        let mut blob = Vec::new();
        part(&mut blob, kind.as_bytes());
        for bytes in parts {
            part(&mut blob, bytes);
        }
        format!("{kind} {}", BASE64_STANDARD.encode(blob))
    }

    fn rsa(bits: usize) -> String {
        let mut modulus = vec![0xff; bits.div_ceil(8)];
        if bits.is_multiple_of(8) {
            modulus.insert(0, 0);
        } else {
            modulus[0] = (1 << (bits % 8)) - 1;
        }
        key("ssh-rsa", &[&[1, 0, 1], &modulus])
    }

    fn point(bytes: usize) -> Vec<u8> {
        let mut point = vec![7; 2 * bytes + 1];
        point[0] = 4;
        point
    }

    #[test]
    fn modern_keys_are_accepted_without_their_comment() {
        let ed25519 = key("ssh-ed25519", &[&[7; 32]]);
        let parsed = SshPublicKey::parse(&format!("{ed25519} alice@laptop of hers")).unwrap();
        assert_eq!(parsed.as_str(), ed25519);
        assert_eq!(parsed, SshPublicKey::parse(&ed25519).unwrap());
        for good in [
            rsa(2048),
            rsa(3071),
            rsa(16_384),
            key("ecdsa-sha2-nistp256", &[b"nistp256", &point(32)]),
            key("ecdsa-sha2-nistp384", &[b"nistp384", &point(48)]),
            key("ecdsa-sha2-nistp521", &[b"nistp521", &point(66)]),
            key("sk-ssh-ed25519@openssh.com", &[&[7; 32], b"ssh:"]),
            key("sk-ecdsa-sha2-nistp256@openssh.com", &[b"nistp256", &point(32), b"ssh:"]),
        ] {
            assert!(SshPublicKey::parse(&good).is_ok(), "{good}");
        }
    }

    #[test]
    fn key_is_parsed_however_it_was_pasted() {
        let key = key("ssh-ed25519", &[&[7; 32]]);
        let (head, rest) = key.split_at(40);
        for pasted in [format!("{key} alice@laptop\r\n"), format!("\n {head}\r\n{rest} alice@laptop")] {
            let (parsed, comment) = SshPublicKey::parse_pasted(&pasted).unwrap();
            assert_eq!((parsed.as_str(), comment.as_str()), (key.as_str(), "alice@laptop"));
        }
        assert_eq!(
            SshPublicKey::parse_pasted(&format!("{key}\n{key}")),
            Err(SshKeyError::InvalidFormat),
            "input with two keys is rejected"
        );
        for private in ["-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNza\n", "PuTTY-User-Key-File-3: ssh-ed25519\n"] {
            assert_eq!(SshPublicKey::parse_pasted(private), Err(SshKeyError::PrivateKey));
        }
    }

    #[test]
    fn fingerprint_matches_ssh_keygen() {
        // Both values come from OpenSSH.
        let sample_key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGxO6LCePDmozlx8E1XIY8MPbwYtNksB3dqXALrCbt3L";
        let parsed = SshPublicKey::parse(sample_key).unwrap();
        assert_eq!(parsed.fingerprint(), "LYT1g+d8i0zt+0prs9kFC5eRt31ilFbaGYW3xmdMyR8");
    }

    #[test]
    fn invalid_keys_are_rejected() {
        let valid_key = key("ssh-ed25519", &[&[7; 32]]);
        let encoded = valid_key.split(' ').nth(1).unwrap();
        let huge = format!("{valid_key} {}", "x".repeat(1_000_000));
        for (bad, expected) in [
            (String::new(), SshKeyError::InvalidFormat),
            ("ssh-ed25519".into(), SshKeyError::InvalidFormat),
            (encoded.into(), SshKeyError::InvalidFormat),
            (format!(" {valid_key}"), SshKeyError::InvalidFormat),
            (format!("{valid_key}\n"), SshKeyError::InvalidFormat),
            (format!("{valid_key}\n{valid_key}"), SshKeyError::InvalidFormat),
            (format!("{valid_key} {valid_key}"), SshKeyError::InvalidFormat),
            (format!("command=\"sh\" {valid_key}"), SshKeyError::InvalidFormat),
            (format!("no-pty {valid_key}"), SshKeyError::InvalidFormat),
            (format!("{valid_key}="), SshKeyError::InvalidFormat),
            (format!("ssh-ed25519  {encoded}"), SshKeyError::InvalidFormat),
            (huge, SshKeyError::TooLarge),
            (key("ssh-dss", &[&[1]]), SshKeyError::UnsupportedType),
            (key("ssh-ed25519-cert-v01@openssh.com", &[&[1]]), SshKeyError::UnsupportedType),
            (key("ssh-ed25519", &[&[7; 31]]), SshKeyError::Malformed),
            (key("ssh-ed25519", &[&[7; 32], &[]]), SshKeyError::Malformed),
            (valid_key.replace("ssh-ed25519 ", "ssh-rsa "), SshKeyError::Malformed),
            (key("ecdsa-sha2-nistp256", &[b"nistp384", &point(48)]), SshKeyError::Malformed),
            (key("ecdsa-sha2-nistp256", &[b"nistp256", &[2; 33]]), SshKeyError::Malformed),
            (key("sk-ssh-ed25519@openssh.com", &[&[7; 32]]), SshKeyError::Malformed),
            (rsa(512), SshKeyError::RsaKeyTooShort),
            (rsa(2047), SshKeyError::RsaKeyTooShort),
            (key("ssh-rsa", &[&[1], &[0x7f; 256]]), SshKeyError::Malformed),
            (key("ssh-rsa", &[&[3], &[0x7e; 256]]), SshKeyError::Malformed),
            (key("ssh-rsa", &[&[3], &[0xff; 256]]), SshKeyError::Malformed),
            (key("ssh-rsa", &[&[3], &[]]), SshKeyError::Malformed),
        ] {
            assert_eq!(SshPublicKey::parse(&bad), Err(expected), "{bad:.80}");
        }
    }

    proptest! {
        #[test]
        fn any_text_is_a_canonical_key_or_rejected(
            blob in proptest::collection::vec(any::<u8>(), 0..80),
            text in ".{0,60}",
        ) {
            for text in [text.clone(), format!("ssh-ed25519 {}", BASE64_STANDARD.encode(&blob)), format!("ssh-rsa {text}")] {
                if let Ok(key) = SshPublicKey::parse(&text) {
                    prop_assert_eq!(SshPublicKey::parse(key.as_str()), Ok(key.clone()));
                }
            }
        }
    }
}
