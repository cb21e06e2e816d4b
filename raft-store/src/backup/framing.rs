//! The encoding of copies: a sequence of parts, each prefixed with its length (8 bytes, big-endian). For the state,
//! these are exactly the bytes over which replicas compute their digest.

use std::io::{self, Read};

/// Maximum size of a part, in bytes. It exceeds the size limit of any record or log entry.
const MAX_PART_BYTES: u64 = 16 * 1024 * 1024;

/// Appends a part.
pub(crate) fn write_part(out: &mut Vec<u8>, part: &[u8]) {
    out.extend_from_slice(&(part.len() as u64).to_be_bytes());
    out.extend_from_slice(part);
}

/// Reads the next part. Returns `None` at the end.
///
/// # Errors
/// When the input ends within a part, or declares a part that is too long.
pub(crate) fn read_part(from: &mut dyn Read) -> io::Result<Option<Vec<u8>>> {
    let malformed = |problem: &str| io::Error::new(io::ErrorKind::InvalidData, format!("the copy {problem}"));
    let mut length = [0; 8];
    let mut filled = 0;
    while let Some(rest) = length.get_mut(filled..).filter(|rest| !rest.is_empty()) {
        match from.read(rest) {
            Ok(0) if filled == 0 => return Ok(None),
            Ok(0) => return Err(malformed("ends within a length prefix")),
            Ok(read) => filled += read,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    let length = u64::from_be_bytes(length);
    if length > MAX_PART_BYTES {
        return Err(malformed("has a part that is too long"));
    }
    let mut part = Vec::new();
    let read = from.take(length).read_to_end(&mut part)?;
    if read as u64 == length { Ok(Some(part)) } else { Err(malformed("ends within a part")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_round_trip_and_truncation_is_detected() {
        let mut out = Vec::new();
        for part in [b"one".as_slice(), b"", b"three"] {
            write_part(&mut out, part);
        }
        let mut full_input = out.as_slice();
        let read: Vec<_> = std::iter::from_fn(|| read_part(&mut full_input).unwrap()).collect();
        assert_eq!(read, [b"one".to_vec(), Vec::new(), b"three".to_vec()]);
        for end in 1..out.len() {
            let mut truncated_input = &out[..end];
            let mut part_count = 0;
            let outcome = loop {
                match read_part(&mut truncated_input) {
                    Ok(Some(_)) => part_count += 1,
                    other => break other,
                }
            };
            let boundary = [11, 19].contains(&end);
            assert_eq!(outcome.is_ok(), boundary, "cut at {end} after {part_count} parts");
        }
        assert!(read_part(&mut [0xff_u8; 20].as_slice()).is_err());
    }
}
