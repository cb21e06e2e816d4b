//! N-gram signatures, which tell which rows may contain a text without reading the rows.
//!
//! Each sequence of three and of four bytes in a row's text fields is hashed to one of 512 buckets. For each bucket, a
//! chunk keeps the set of its rows that are in that bucket. A row that contains a text is in all of the text's buckets.
//! Few other rows are, and those false positives are eliminated by reading them.

use std::sync::Arc;

use memchr::memmem::Finder;

use super::fields::{Field, Fields};
use super::slots::{PIECE, PieceSet};

/// The number of buckets, which costs 64 bytes of memory per row. With half as many, a search for five letters reads
/// three times as many false positives.
const MARKS: usize = 512;
/// The number of buckets for a label or an authority. Such a value is not split into n-grams, and a single bucket would
/// let a tenth of all rows pass.
const MARKS_OF_WORD: u8 = 4;
/// The maximum number of buckets computed for a search text, and the number of those that are checked. Checking more
/// excludes no further rows.
const MOST_TAKEN: usize = 50;
const MOST_ASKED: usize = 4;

/// The buckets that matching rows must be in.
#[derive(Clone, Debug, Default)]
pub(super) struct Clues {
    marks: Vec<usize>,
    /// A text that is too short to have buckets. A single byte gives no hint, because nearly every row contains it.
    short: Option<Finder<'static>>,
}

fn mark(bytes: &[u8], salt: u8) -> usize {
    // FNV-1a, with a final mixing step that spreads the effect of the last bytes.
    let mut hash = 0xcbf2_9ce4_8422_2325_u64 ^ u64::from(salt);
    for byte in bytes {
        hash = (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    }
    hash ^= hash >> 29;
    hash = hash.wrapping_mul(0xbf58_476d_1ce4_e5b9);
    (hash >> 55) as usize
}

fn of_text(text: &[u8]) -> impl Iterator<Item = usize> {
    text.windows(4).chain(text.windows(3)).map(|part| mark(part, 0))
}

fn of_word(field: Field, word: &[u8]) -> impl Iterator<Item = usize> {
    (1..=MARKS_OF_WORD).map(move |salt| mark(word, salt << 4 | field as u8))
}

impl Clues {
    /// Adds the hint that a matching row contains this text in one of its fields, or in "given family".
    pub(super) fn add_text(&mut self, text: &[u8]) {
        self.marks.extend(of_text(text).take(MOST_TAKEN));
        if text.len() == 2 && !text.contains(&b' ') {
            self.short = Some(Finder::new(text).into_owned());
        }
    }

    /// Adds the hint that a matching row has this value in a field or, for a label, a value that begins with this
    /// prefix and name.
    pub(super) fn add_word(&mut self, field: Field, word: &[u8]) {
        self.marks.extend(of_word(field, word));
    }

    /// Keeps the buckets that exclude the most rows, using one chunk as a sample.
    pub(super) fn choose(&mut self, piece: &Signature) {
        self.marks.sort_by_cached_key(|mark| piece.0.get(*mark).map(PieceSet::len));
        self.marks.dedup();
        self.marks.truncate(MOST_ASKED);
    }

    /// Keeps in `found` only the rows that contain the short text. `bytes` holds all rows, and `ends` the offset at
    /// which each ends.
    pub(super) fn narrow(&self, found: &mut PieceSet, bytes: &[u8], ends: &[u32]) {
        let Some(short) = &self.short else { return };
        let (mut holding, mut from) = (PieceSet::default(), 0);
        while let Some(place) = bytes.get(from..).and_then(|rest| short.find(rest)) {
            let at = ends.partition_point(|end| *end as usize <= from + place);
            let Some(end) = ends.get(at) else { break };
            holding.set(at, true);
            from = *end as usize;
        }
        found.retain(&holding);
    }
}

/// Calls `f` with each bucket of a row.
fn each_mark(row: Fields<'_>, mut f: impl FnMut(usize)) {
    let (mut given, mut family) = (&[][..], &[][..]);
    for (field, value) in row.each() {
        match field {
            Field::FamilyName => family = value,
            Field::GivenName => given = value,
            Field::UserName | Field::DisplayName | Field::FormattedName | Field::Email | Field::CertificateSubject => {}
            Field::Label | Field::Authority => {
                of_word(field, value).for_each(&mut f);
                if let Some(end) = memchr::memrchr(0, value) {
                    of_word(field, value.get(..=end).unwrap_or_default()).for_each(&mut f);
                }
                continue;
            }
            Field::Active | Field::Created | Field::Modified | Field::Ends | Field::LeafName | Field::Parent => {
                continue;
            }
        }
        of_text(value).for_each(&mut f);
    }
    // "given family" is searched as one text.
    if !given.is_empty() && !family.is_empty() {
        let end = given.get(given.len().saturating_sub(3)..).unwrap_or_default();
        let start = family.get(..family.len().min(3)).unwrap_or_default();
        of_text(&[end, b" ", start].concat()).for_each(f);
    }
}

/// The buckets of a chunk's rows; empty if not built yet. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct Signature(Arc<[PieceSet]>);

impl Signature {
    pub(super) fn of<'a>(rows: impl Iterator<Item = (usize, Fields<'a>)>) -> Self {
        let mut sets = vec![PieceSet::default(); MARKS];
        for (at, row) in rows {
            Self::add(&mut sets, at, row);
        }
        Self(sets.into())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn add(sets: &mut [PieceSet], at: usize, row: Fields<'_>) {
        each_mark(row, |mark| {
            if let Some(set) = sets.get_mut(mark) {
                set.set(at, true);
            }
        });
    }

    /// Replaces the buckets of a slot with those of `row`.
    pub(super) fn put(&mut self, at: usize, row: Fields<'_>) {
        debug_assert!(at < PIECE);
        let sets = Arc::make_mut(&mut self.0);
        for set in sets.iter_mut() {
            set.set(at, false);
        }
        Self::add(sets, at, row);
    }

    /// Returns the rows that are in all the hinted buckets, or `None` if the signature is not built or there are no
    /// such hints.
    pub(super) fn find(&self, clues: &Clues) -> Option<PieceSet> {
        let mut sets = clues.marks.iter().filter_map(|mark| self.0.get(*mark));
        let mut found = *sets.next()?;
        // No early exit, so that the processor fetches all sets from memory in parallel.
        for set in sets {
            found.retain(set);
        }
        Some(found)
    }
}
