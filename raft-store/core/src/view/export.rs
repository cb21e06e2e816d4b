//! Reads the markers and sealed fields of a partition, for a copy that is [imported](crate::Tx::import_marker) into
//! another store.

use std::ops::{Range, RangeInclusive};

use zeroize::Zeroizing;

use super::View;
use crate::abort::AbortError;
use crate::ids::MarkerId;
use crate::key::Key;
use crate::kv::{Keyspace, prefix_end};
use crate::layout::{self, KeyKind};
use crate::row::list_delimited_fields;
use crate::seal::SealedValue;
use crate::table::Table;

/// The number of markers that are read at a time.
const PAGE_SIZE: usize = 1000;
/// The maximum depth of nested messages. It only limits the search in bytes that look like a message.
const MAX_DEPTH: usize = 16;

/// A sealed value within the encoded fields of a record.
pub struct SealedField {
    /// The position of the ciphertext.
    pub range: Range<usize>,
    /// The decrypted value.
    pub plaintext: Zeroizing<Vec<u8>>,
}

impl View<'_> {
    /// Calls `visit` with the ID and encoded key of each marker under a key prefix, of any kind in `ids`.
    ///
    /// # Errors
    /// When storage fails, or `visit` does.
    pub fn for_each_marker(
        &self,
        ids: RangeInclusive<u16>,
        prefix: &impl Key,
        mut visit: impl FnMut(MarkerId, &[u8]) -> Result<(), AbortError>,
    ) -> Result<(), AbortError> {
        let mut next_kind = layout::marker_key(MarkerId(*ids.start()), &[]);
        while let Some((key, _)) = self.kv.range(Keyspace::State, &next_kind, &[KeyKind::Expiry as u8], 1)?.first()
            && let Some(id) = layout::parse_id(key).filter(|id| ids.contains(id)).map(MarkerId)
        {
            let mut from = layout::marker_key(id, &prefix.to_bytes());
            let end = prefix_end(&from);
            loop {
                let page = self.kv.range(Keyspace::State, &from, &end, PAGE_SIZE)?;
                page.iter().try_for_each(|(key, _)| visit(id, layout::typed_part(key)))?;
                let Some((last, _)) = page.last().filter(|_| page.len() == PAGE_SIZE) else { break };
                from = [last.as_slice(), &[0]].concat();
            }
            next_kind = prefix_end(&layout::marker_key(id, &[]));
        }
        Ok(())
    }

    /// Finds the values that were sealed for a record, at any depth of its encoded fields. No declaration is needed,
    /// because the encryption is authenticated: nothing else can be decrypted with the record's key as associated data.
    /// The node must not be sealed.
    #[must_use]
    pub fn find_sealed_fields<T: Table>(&self, key: &T::Key, fields: &[u8]) -> Vec<SealedField> {
        let mut found = Vec::new();
        let mut messages = vec![(0..fields.len(), 0)];
        while let Some((message, depth)) = messages.pop() {
            for field in fields.get(message.clone()).and_then(list_delimited_fields).unwrap_or_default() {
                let range = message.start + field.start..message.start + field.end;
                let value = SealedValue(fields.get(range.clone()).unwrap_or_default().to_vec());
                match self.unseal::<T>(key, &value) {
                    Ok(plaintext) => found.push(SealedField { range, plaintext }),
                    Err(_) if depth < MAX_DEPTH => messages.push((range, depth + 1)),
                    Err(_) => {}
                }
            }
        }
        found
    }
}
