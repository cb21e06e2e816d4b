use std::io::{Read as _, Write as _};

use super::*;

fn identity(byte: u8) -> AgeIdentity {
    AgeIdentity::new(Zeroizing::new([byte; 32])).unwrap()
}

fn seal(plaintext: &[u8], recipients: &[AgeRecipient]) -> Vec<u8> {
    let mut sealed = Encryptor::new(Vec::new(), recipients).unwrap();
    sealed.write_all(plaintext).unwrap();
    sealed.finish().unwrap()
}

fn open(sealed: &[u8], identity: &AgeIdentity) -> Result<Vec<u8>, AgeError> {
    let mut plaintext = Vec::new();
    let read = Decryptor::new(sealed, &[identity]).and_then(|mut from| from.read_to_end(&mut plaintext));
    read.map(|_| plaintext).map_err(|error| *error.get_ref().unwrap().downcast_ref().unwrap())
}

/// Returns the offset of the payload's first chunk.
fn payload_offset(sealed: &[u8]) -> usize {
    let code = sealed.windows(4).position(|four| four == b"\n---").unwrap();
    code + 2 + sealed[code + 1..].iter().position(|byte| *byte == b'\n').unwrap() + 16
}

#[test]
fn keys_are_encoded_like_age() {
    // The example from the specification.
    let secret = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";
    let public = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj";
    assert_eq!(identity(0x42).to_secret_string().as_str(), secret);
    assert_eq!(identity(0x42).recipient().to_string(), public);
    for text in [public, &public.to_uppercase(), &format!(" A{}\r\n {}\t", &public[1..30], &public[30..])] {
        assert_eq!(text.parse(), Ok(identity(0x42).recipient()), "{text}");
    }
}

#[test]
fn invalid_recipient_is_rejected_with_a_reason() {
    let secret = identity(7).to_secret_string();
    let error = secret.parse::<AgeRecipient>().unwrap_err();
    assert_eq!(error, AgeRecipientError::SecretKey);
    assert!(!error.to_string().to_uppercase().contains(&secret[20..]));
    let public = identity(7).recipient().to_string();
    for index in 4..public.len() {
        let other = if &public[index..=index] == "q" { "p" } else { "q" };
        let wrong = format!("{}{other}{}", &public[..index], &public[index + 1..]);
        assert_eq!(wrong.parse::<AgeRecipient>(), Err(AgeRecipientError::ChecksumMismatch(wrong.clone())));
    }
    for wrong in ["", "age", "ssh-ed25519 AAAA", "age1yubikey1qqqq", "age1pq1qqqqq"] {
        assert_eq!(wrong.parse::<AgeRecipient>(), Err(AgeRecipientError::UnsupportedType(wrong.to_owned())));
    }
    assert!(matches!("age1é".parse::<AgeRecipient>(), Err(AgeRecipientError::ChecksumMismatch(_))));
}

#[test]
fn only_recipients_can_decrypt() {
    let recipients = [identity(1).recipient(), identity(2).recipient()];
    for length in [0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 3 * CHUNK_BYTES] {
        let plaintext: Vec<u8> = (0..length).map(|offset| offset.to_le_bytes()[0]).collect();
        let sealed = seal(&plaintext, &recipients);
        assert_eq!(open(&sealed, &identity(1)).as_deref(), Ok(plaintext.as_slice()));
        assert_eq!(open(&sealed, &identity(2)).as_deref(), Ok(plaintext.as_slice()));
        assert_eq!(open(&sealed, &identity(3)), Err(AgeError::NoMatchingKey));
    }
}

#[test]
fn every_modified_or_missing_byte_is_detected() {
    let sealed = seal(b"plain", &[identity(1).recipient()]);
    for offset in 0..sealed.len() {
        let mut changed = sealed.clone();
        changed[offset] ^= 1;
        assert!(open(&changed, &identity(1)).is_err(), "byte {offset}");
        assert!(open(&sealed[..offset], &identity(1)).is_err(), "cut at {offset}");
    }
}

#[test]
fn reordered_chunks_are_detected() {
    let sealed = seal(&vec![7; 3 * CHUNK_BYTES + 5], &[identity(1).recipient()]);
    let (head, chunks) = sealed.split_at(payload_offset(&sealed));
    let chunks: Vec<&[u8]> = chunks.chunks(CHUNK_BYTES + TAG_BYTES).collect();
    assert_eq!(chunks.len(), 4);
    let open_chunks = |order: &[usize]| {
        let picked = order.iter().flat_map(|index| chunks[*index]).copied();
        open(&head.iter().copied().chain(picked).collect::<Vec<_>>(), &identity(1))
    };
    assert_eq!(open_chunks(&[0, 1, 2, 3]).map(|plain| plain.len()), Ok(3 * CHUNK_BYTES + 5));
    assert_eq!(open_chunks(&[0, 1, 2]), Err(AgeError::Truncated));
    assert_eq!(open_chunks(&[]), Err(AgeError::Truncated));
    for order in [&[1, 0, 2, 3][..], &[0, 2, 3], &[0, 1, 1, 2, 3], &[0, 1, 2, 3, 3], &[3]] {
        assert_eq!(open_chunks(order), Err(AgeError::InvalidChunk), "{order:?}");
    }
    let full = seal(&vec![7; CHUNK_BYTES], &[identity(1).recipient()]);
    assert_eq!(open(&[full, b"more".to_vec()].concat(), &identity(1)), Err(AgeError::TrailingData));
}

#[test]
fn other_formats_and_versions_get_specific_errors() {
    assert_eq!(open(b"", &identity(1)), Err(AgeError::NotAge));
    assert_eq!(open(b"PK\x03\x04", &identity(1)), Err(AgeError::NotAge));
    assert_eq!(open(b"age-encryption.org/v2\n", &identity(1)), Err(AgeError::UnsupportedVersion));
    let endless = [b"age-encryption.org/v1\n-> ".to_vec(), vec![b'a'; 200_000]].concat();
    assert_eq!(open(&endless, &identity(1)), Err(AgeError::InvalidHeader));
}
