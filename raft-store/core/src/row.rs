//! Encoding of record fields, with forward and backward compatibility.

use std::ops::Range;

use prost::Message;

/// The fields of a record, encoded as tagged bytes. When an older version rewrites a record from a newer version, the
/// top-level fields that it does not know are preserved.
pub trait Row: Sized + Clone {
    /// Encodes the fields that this version knows as tagged bytes.
    fn encode_fields(&self) -> Vec<u8>;
    /// Decodes the fields, skipping unknown ones.
    ///
    /// # Errors
    /// When the bytes are not tagged fields.
    fn decode_fields(bytes: &[u8]) -> Result<Self, prost::DecodeError>;
}

impl<M: Message + Default + Clone> Row for M {
    fn encode_fields(&self) -> Vec<u8> {
        self.encode_to_vec()
    }

    fn decode_fields(bytes: &[u8]) -> Result<Self, prost::DecodeError> {
        M::decode(bytes)
    }
}

/// Returns `new`, preceded by the top-level fields of `old` that `R` does not know. The store does this for records;
/// call it yourself for messages encoded inside a record.
#[must_use]
pub fn preserve_unknown_fields<R: Row>(old: &[u8], new: Vec<u8>) -> Vec<u8> {
    if R::decode_fields(old).is_ok_and(|row| row.encode_fields() == old) {
        return new;
    }
    let mut out = Vec::new();
    let mut rest = old;
    while let Some(len) = field_length(rest) {
        let Some((field, tail)) = rest.split_at_checked(len) else { break };
        if R::decode_fields(field).is_ok_and(|row| row.encode_fields().is_empty()) {
            out.extend_from_slice(field);
        }
        rest = tail;
    }
    out.extend_from_slice(&new);
    out
}

/// Returns the positions of the contents of a message's length-delimited fields, or `None` if it is not a message.
pub(crate) fn list_delimited_fields(message: &[u8]) -> Option<Vec<Range<usize>>> {
    let mut contents = Vec::new();
    let mut start = 0;
    while start < message.len() {
        let end = start.checked_add(field_length(message.get(start..)?)?)?;
        let mut field = message.get(start..end)?;
        if prost::encoding::decode_varint(&mut field).ok()? & 7 == 2 {
            prost::encoding::decode_varint(&mut field).ok()?;
            contents.push(end - field.len()..end);
        }
        start = end;
    }
    Some(contents)
}

/// Returns the length of the first tagged field, including its tag.
fn field_length(bytes: &[u8]) -> Option<usize> {
    let mut cursor = bytes;
    let tag = prost::encoding::decode_varint(&mut cursor).ok()?;
    let header = bytes.len() - cursor.len();
    let body = match tag & 7 {
        0 => {
            let before = cursor.len();
            prost::encoding::decode_varint(&mut cursor).ok()?;
            before - cursor.len()
        }
        1 => 8,
        2 => {
            let before = cursor.len();
            let len = usize::try_from(prost::encoding::decode_varint(&mut cursor).ok()?).ok()?;
            (before - cursor.len()).checked_add(len)?
        }
        5 => 4,
        _ => return None,
    };
    header.checked_add(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, PartialEq, Message)]
    struct OlderRow {
        #[prost(string, tag = "1")]
        name: String,
    }

    #[derive(Clone, PartialEq, Message)]
    struct NewerRow {
        #[prost(string, tag = "1")]
        name: String,
        #[prost(uint64, tag = "9")]
        added: u64,
    }

    #[test]
    fn unknown_field_survives_a_rewrite_by_an_older_version() {
        let stored = NewerRow { name: "a".into(), added: 7 }.encode_fields();
        let mut row = OlderRow::decode_fields(&stored).unwrap();
        row.name = "b".into();
        let rewritten = preserve_unknown_fields::<OlderRow>(&stored, row.encode_fields());
        assert_eq!(NewerRow::decode_fields(&rewritten).unwrap(), NewerRow { name: "b".into(), added: 7 });
    }
}
