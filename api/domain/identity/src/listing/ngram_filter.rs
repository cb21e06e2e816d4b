//! N-gram signatures, which tell which rows may contain a text without reading the rows.
//!
//! Each sequence of three and of four bytes in a row's text fields is hashed to one of 512 buckets. For each bucket, a
//! chunk keeps the set of its rows that are in that bucket. A row that contains a text is in all of the text's buckets.
//! Few other rows are, and those false positives are eliminated by reading them.

use std::sync::Arc;

use memchr::memmem::Finder;

use super::fields::{ListField, RowFields};
use super::slots::{CHUNK_SIZE, ChunkBitSet};

/// The number of buckets, which costs 64 bytes of memory per row. With half as many, a search for five letters reads
/// three times as many false positives.
const BUCKETS: usize = 512;
/// The number of buckets for a label or an authority. Such a value is not split into n-grams, and a single bucket would
/// let a tenth of all rows pass.
const BUCKETS_PER_VALUE: u8 = 4;
/// The maximum number of buckets computed for a search text.
const MAX_TEXT_BUCKETS: usize = 50;
/// The number of buckets that are checked in every chunk.
const FIRST_PASS_BUCKETS: usize = 4;
/// The maximum number of buckets that are checked in a chunk that still has candidates.
const MAX_CHECKED_BUCKETS: usize = 16;

/// The buckets that matching rows must be in.
#[derive(Clone, Debug, Default)]
pub(super) struct SearchHints {
    buckets: Vec<usize>,
    /// A text that is too short to have buckets. A single byte gives no hint, because nearly every row contains it.
    short_text: Option<Finder<'static>>,
}

fn hash_to_bucket(bytes: &[u8], salt: u8) -> usize {
    // FNV-1a, with a final mixing step that spreads the effect of the last bytes.
    let mut hash = 0xcbf2_9ce4_8422_2325_u64 ^ u64::from(salt);
    for byte in bytes {
        hash = (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    }
    hash ^= hash >> 29;
    hash = hash.wrapping_mul(0xbf58_476d_1ce4_e5b9);
    (hash >> 55) as usize
}

fn text_buckets(text: &[u8]) -> impl Iterator<Item = usize> {
    text.windows(4).chain(text.windows(3)).map(|part| hash_to_bucket(part, 0))
}

fn value_buckets(field: ListField, value: &[u8]) -> impl Iterator<Item = usize> {
    (1..=BUCKETS_PER_VALUE).map(move |salt| hash_to_bucket(value, salt << 4 | field as u8))
}

impl SearchHints {
    /// Adds the hint that a matching row contains this text in one of its fields, or in "given family".
    pub(super) fn add_text(&mut self, text: &[u8]) {
        self.buckets.extend(text_buckets(text).take(MAX_TEXT_BUCKETS));
        if text.len() == 2 && !text.contains(&b' ') {
            self.short_text = Some(Finder::new(text).into_owned());
        }
    }

    /// Adds the hint that a matching row has this value in a field or, for a label, a value that begins with this
    /// prefix and name.
    pub(super) fn add_exact_value(&mut self, field: ListField, value: &[u8]) {
        self.buckets.extend(value_buckets(field, value));
    }

    /// Keeps the buckets that exclude the most rows, using one chunk as a sample.
    pub(super) fn keep_most_selective(&mut self, sample: &ChunkSignature) {
        self.buckets.sort_by_cached_key(|bucket| sample.0.get(*bucket).map(ChunkBitSet::len));
        self.buckets.dedup();
        self.buckets.truncate(MAX_CHECKED_BUCKETS);
    }

    /// Keeps in `candidates` only the rows that contain the short text. `bytes` holds all rows, and `ends` the offset
    /// at which each ends.
    pub(super) fn narrow(&self, candidates: &mut ChunkBitSet, bytes: &[u8], ends: &[u32]) {
        let Some(short_text_finder) = &self.short_text else { return };
        let mut matching = ChunkBitSet::default();
        let mut from = 0;
        while let Some(offset) = bytes.get(from..).and_then(|rest| short_text_finder.find(rest)) {
            let row_index = ends.partition_point(|end| *end as usize <= from + offset);
            let Some(end) = ends.get(row_index) else { break };
            matching.insert(row_index);
            from = *end as usize;
        }
        candidates.retain(&matching);
    }
}

/// Calls `f` with each bucket of a row.
fn for_each_bucket(row: RowFields<'_>, mut f: impl FnMut(usize)) {
    let mut given_name = &[][..];
    let mut family = &[][..];
    for (field, value) in row.entries() {
        match field {
            ListField::FamilyName => family = value,
            ListField::GivenName => given_name = value,
            ListField::UserName
            | ListField::DisplayName
            | ListField::FormattedName
            | ListField::Email
            | ListField::Url
            | ListField::ClientName
            | ListField::Contact
            | ListField::RedirectUri
            | ListField::Unaccented
            | ListField::CertificateSubject => {}
            ListField::Label | ListField::Authority | ListField::ClientFlag => {
                value_buckets(field, value).for_each(&mut f);
                if let Some(end) = memchr::memrchr(0, value) {
                    value_buckets(field, value.get(..=end).unwrap_or_default()).for_each(&mut f);
                }
                continue;
            }
            ListField::UserNameKey
            | ListField::FamilyNameKey
            | ListField::Active
            | ListField::Created
            | ListField::Modified
            | ListField::EndTime
            | ListField::ClientId
            | ListField::IdleSince
            | ListField::SecretCreated
            | ListField::Description
            | ListField::LastUsed
            | ListField::Scopes
            | ListField::GrantType
            | ListField::AupSigned
            | ListField::LeafName
            | ListField::Parent => {
                continue;
            }
        }
        text_buckets(value).for_each(&mut f);
    }
    // "given family" is searched as one text.
    if !given_name.is_empty() && !family.is_empty() {
        let end = given_name.get(given_name.len().saturating_sub(3)..).unwrap_or_default();
        let start = family.get(..family.len().min(3)).unwrap_or_default();
        text_buckets(&[end, b" ", start].concat()).for_each(f);
    }
}

/// The buckets of a chunk's rows; empty if not built yet. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct ChunkSignature(Arc<[ChunkBitSet]>);

impl ChunkSignature {
    pub(super) fn build<'a>(rows: impl Iterator<Item = (usize, RowFields<'a>)>) -> Self {
        let mut sets = vec![ChunkBitSet::default(); BUCKETS];
        for (row_index, row) in rows {
            Self::add(&mut sets, row_index, row);
        }
        Self(sets.into())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn add(sets: &mut [ChunkBitSet], row_index: usize, row: RowFields<'_>) {
        for_each_bucket(row, |bucket| {
            if let Some(set) = sets.get_mut(bucket) {
                set.insert(row_index);
            }
        });
    }

    /// Replaces the buckets of a slot with those of `row`.
    pub(super) fn put(&mut self, row_index: usize, row: RowFields<'_>) {
        debug_assert!(row_index < CHUNK_SIZE);
        let sets = Arc::make_mut(&mut self.0);
        for set in sets.iter_mut() {
            set.remove(row_index);
        }
        Self::add(sets, row_index, row);
    }

    /// Removes the rows that are not in the hinted buckets that [`Self::candidates`] has not checked.
    pub(super) fn narrow(&self, rows: &mut ChunkBitSet, hints: &SearchHints) {
        for set in hints.buckets.iter().skip(FIRST_PASS_BUCKETS).filter_map(|bucket| self.0.get(*bucket)) {
            if rows.is_empty() {
                break;
            }
            rows.retain(set);
        }
    }

    /// Returns the rows that are in the first hinted buckets, or `None` if the signature is not built or there are no
    /// such hints.
    pub(super) fn candidates(&self, hints: &SearchHints) -> Option<ChunkBitSet> {
        let mut sets = hints.buckets.iter().take(FIRST_PASS_BUCKETS).filter_map(|bucket| self.0.get(*bucket));
        let mut intersection = *sets.next()?;
        // No early exit, so that the processor fetches all sets from memory in parallel.
        for set in sets {
            intersection.retain(set);
        }
        Some(intersection)
    }
}
