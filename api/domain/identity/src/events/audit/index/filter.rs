//! Bloom filters of terms, which take the place of the index for archived events. The positions of a term's bits are
//! part of the stored format.

use std::collections::BTreeSet;

use super::term::{AuditTerm, TermHash, UNINDEXED, hash_terms};

const BYTES_PER_TERM: usize = 2;
const BITS_SET_PER_TERM: u64 = 8;
const MIN_BYTES: usize = 64;
/// A filter of more terms than fit in this size only has more false positives.
const MAX_BYTES: usize = 64 * 1024;

/// Iterates over the byte position and the mask of each bit of a term, in a filter of `length` bytes.
fn locate_bits(term: TermHash, length: usize) -> impl Iterator<Item = (usize, u8)> {
    let hash = u64::from_be_bytes(term);
    let (start, stride) = (hash >> 32, (hash & 0xffff_ffff) | 1);
    let bit_count = length.max(1) as u64 * 8;
    (0..BITS_SET_PER_TERM).map(move |step| {
        let bit = (start + step * stride) % bit_count;
        (usize::try_from(bit / 8).unwrap_or_default(), 1_u8 << (bit % 8))
    })
}

/// Builds the filter of the terms of these original or redacted bodies.
pub(in crate::events::audit) fn build_filter<'a>(bodies: impl Iterator<Item = &'a [u8]>) -> Vec<u8> {
    let terms: BTreeSet<TermHash> = bodies.flat_map(hash_terms).collect();
    let length = (terms.len() * BYTES_PER_TERM).clamp(MIN_BYTES, MAX_BYTES);
    let mut filter = vec![0_u8; length];
    for (position, mask) in terms.into_iter().flat_map(|term| locate_bits(term, length)) {
        if let Some(byte) = filter.get_mut(position) {
            *byte |= mask;
        }
    }
    filter
}

/// Returns `false` only if none of the filter's events has any of the terms.
pub(in crate::events::audit) fn may_contain_any(filter: &[u8], terms: &[AuditTerm]) -> bool {
    let is_set = |(position, mask): (usize, u8)| filter.get(position).is_none_or(|byte| byte & mask != 0);
    terms.iter().map(AuditTerm::hash).chain([UNINDEXED]).any(|term| locate_bits(term, filter.len()).all(is_set))
}
