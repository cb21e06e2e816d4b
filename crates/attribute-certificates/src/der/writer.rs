//! A DER (X.690) writer. Elements are built from the inside out.
//!
//! The `der` crate does not fit, because names must be written back with their original tags, including tags that it
//! does not know.

/// Encodes an element with the given tag, whose content is the concatenation of `parts`.
pub(crate) fn element(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    let length = parts.iter().map(|part| part.len()).sum::<usize>();
    let mut out = Vec::with_capacity(length + 6);
    out.push(tag);
    match u8::try_from(length) {
        Ok(short) if short < 0x80 => out.push(short),
        _ => {
            let bytes = length.to_be_bytes();
            let zeros = bytes.iter().take_while(|byte| **byte == 0).count();
            let count = bytes.len() - zeros;
            out.push(0x80 | u8::try_from(count).unwrap_or_default());
            out.extend(bytes.iter().skip(zeros));
        }
    }
    for part in parts {
        out.extend_from_slice(part);
    }
    out
}

/// Encodes a SEQUENCE or SEQUENCE OF.
pub(crate) fn sequence(parts: &[&[u8]]) -> Vec<u8> {
    element(super::SEQUENCE, parts)
}

/// Encodes a SEQUENCE OF from an iterator of encoded elements.
pub(crate) fn sequence_of(parts: impl IntoIterator<Item = Vec<u8>>) -> Vec<u8> {
    element(super::SEQUENCE, &[&parts.into_iter().flatten().collect::<Vec<u8>>()])
}

/// Encodes an OCTET STRING.
pub(crate) fn octet_string(bytes: &[u8]) -> Vec<u8> {
    element(super::OCTET_STRING, &[bytes])
}

/// Encodes a BIT STRING of whole bytes.
pub(crate) fn bit_string(bytes: &[u8]) -> Vec<u8> {
    element(super::BIT_STRING, &[&[0], bytes])
}

/// Encodes an OBJECT IDENTIFIER from its encoded content.
pub(crate) fn object_id(content: &[u8]) -> Vec<u8> {
    element(super::OBJECT_ID, &[content])
}

/// Encodes seconds since the Unix epoch as `YYYYMMDDHHMMSSZ`. Returns `None` outside the years 0 to 9999.
pub(crate) fn generalized_time(timestamp: i64) -> Option<Vec<u8>> {
    Some(element(super::GENERALIZED_TIME, &[format_time(timestamp)?.as_bytes()]))
}

/// Encodes a time for an X.509 certificate, with a two-digit year up to 2049 (RFC 5280 §4.1.2.5).
pub(crate) fn certificate_time(timestamp: i64) -> Option<Vec<u8>> {
    let digits = format_time(timestamp)?;
    match digits.split_at_checked(2) {
        Some(("19", rest)) if rest >= "5" => Some(element(super::UTC_TIME, &[rest.as_bytes()])),
        Some(("20", rest)) if rest < "5" => Some(element(super::UTC_TIME, &[rest.as_bytes()])),
        _ => generalized_time(timestamp),
    }
}

fn format_time(timestamp: i64) -> Option<String> {
    let timestamp = time::OffsetDateTime::from_unix_timestamp(timestamp)
        .ok()
        .filter(|timestamp| (0..=9999).contains(&timestamp.year()))?;
    let (year, month, day) = timestamp.to_calendar_date();
    let (hour, minute, second) = timestamp.to_hms();
    Some(format!("{year:04}{:02}{day:02}{hour:02}{minute:02}{second:02}Z", u8::from(month)))
}

#[cfg(test)]
mod tests {
    use super::super::{DerError, DerReader, OCTET_STRING};
    use super::*;

    #[test]
    fn certificate_times_use_utc_time_from_1950_to_2049() {
        for (timestamp, written) in [
            (-631_152_001, &b"\x18\x0f19491231235959Z"[..]),
            (-631_152_000, b"\x17\x0d500101000000Z"),
            (2_524_607_999, b"\x17\x0d491231235959Z"),
            (2_524_608_000, b"\x18\x0f20500101000000Z"),
        ] {
            assert_eq!(certificate_time(timestamp).as_deref(), Some(written));
        }
        assert_eq!((certificate_time(i64::MAX), generalized_time(253_402_300_800)), (None, None));
    }

    #[test]
    fn lengths_use_the_shortest_encoding() {
        for (length, head) in [
            (0, &[4, 0][..]),
            (127, &[4, 127]),
            (128, &[4, 0x81, 128]),
            (255, &[4, 0x81, 255]),
            (256, &[4, 0x82, 1, 0]),
            (70_000, &[4, 0x83, 1, 0x11, 0x70]),
        ] {
            let encoded = octet_string(&vec![7; length]);
            assert_eq!(&encoded[..head.len()], head);
            assert_eq!(encoded.len(), head.len() + length);
        }
    }

    #[test]
    fn written_elements_are_read_back() {
        for length in [0, 1, 127, 128, 255, 256, 70_000] {
            let written = [octet_string(&vec![7; length]), vec![5, 0]].concat();
            let mut reader = DerReader::new(&written);
            assert_eq!(reader.read_content(OCTET_STRING).unwrap().len(), length);
            assert_eq!((reader.expect_end(), reader.read_element(5)), (Err(DerError), Ok(&[5, 0][..])));
            assert_eq!(reader.expect_end(), Ok(()));
        }
    }
}
