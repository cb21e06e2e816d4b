//! Indexes records by the user IDs, email addresses and authors that they mention, so that an erasure finds them without
//! reading every user and client.

use std::collections::BTreeSet;
use std::marker::PhantomData;

use aws_lc_rs::digest::{SHA256, digest};
use prost::encoding::{WireType, decode_key, decode_varint};
use raft_store_core::{ClusterLevel, Index, IndexId, Table};

use crate::ids::{RealmId, UserId};
use crate::text::uuids::find_uuids;

/// The first bytes of the SHA-256 hash of an ID in its text form, or of a text in ASCII lower case.
type MentionHash = [u8; 8];
/// The hash of the records that have too many mentions to be indexed. Every erasure reads them.
pub(crate) const UNINDEXED: MentionHash = [0; 8];
/// The deepest nesting of messages in an indexed record.
const MAX_DEPTH: usize = 4;

pub(crate) fn hash(text: &[u8]) -> MentionHash {
    digest(&SHA256, &text.to_ascii_lowercase()).as_ref().first_chunk().copied().unwrap_or_default()
}

/// Returns whether 16 bytes are taken for a name and not for an ID. No random UUID looks like that.
pub(crate) fn is_ascii_text(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| matches!(byte, b' '..=b'~'))
}

/// The mentions in one record.
#[derive(Debug, Default)]
pub struct Mentions(BTreeSet<MentionHash>);

impl Mentions {
    pub(crate) fn add_id(&mut self, id: UserId) {
        self.0.insert(hash(id.to_string().as_bytes()));
    }

    pub(crate) fn add_ids_in(&mut self, text: &[u8]) {
        self.0.extend(find_uuids(text).map(|id| hash(id.as_bytes())));
    }

    /// Adds a value that is, as a whole, an ID, an email address or an author.
    pub(crate) fn add_value(&mut self, value: &[u8]) {
        if let Ok(id) = <[u8; 16]>::try_from(value)
            && !is_ascii_text(&id)
        {
            self.add_id(UserId(id));
        }
        let is_author = value.get(..5).is_some_and(|prefix| prefix.eq_ignore_ascii_case(b"user "));
        let is_text = || std::str::from_utf8(value).is_ok_and(|text| !text.contains(char::is_control));
        if (is_author || value.contains(&b'@')) && is_text() {
            self.0.insert(hash(value));
        }
    }

    /// Adds every mention in a record's fields, whichever field holds it.
    pub(crate) fn add_row(&mut self, encoded_fields: &[u8]) {
        self.add_ids_in(encoded_fields);
        self.add_values(encoded_fields, MAX_DEPTH);
    }

    pub(crate) fn remove_text(&mut self, text: &str) {
        self.0.remove(&hash(text.as_bytes()));
    }

    /// The encoding does not tell a message from a string, so each value is examined as both.
    fn add_values(&mut self, message: &[u8], depth: usize) {
        for value in split_values(message).unwrap_or_default() {
            self.add_value(value);
            if depth > 0 {
                self.add_values(value, depth - 1);
            }
        }
    }
}

/// Returns the strings, byte strings and nested messages of a message, or `None` if the bytes are not a message.
fn split_values(mut message: &[u8]) -> Option<Vec<&[u8]>> {
    let mut values = Vec::new();
    while !message.is_empty() {
        let (_, wire_type) = decode_key(&mut message).ok()?;
        let length = match wire_type {
            WireType::Varint => decode_varint(&mut message).ok().map(|_| 0)?,
            WireType::ThirtyTwoBit => 4,
            WireType::SixtyFourBit => 8,
            WireType::LengthDelimited => usize::try_from(decode_varint(&mut message).ok()?).ok()?,
            WireType::StartGroup | WireType::EndGroup => return None,
        };
        let (value, rest) = message.split_at_checked(length)?;
        values.extend((wire_type == WireType::LengthDelimited).then_some(value));
        message = rest;
    }
    Some(values)
}

/// A table that has a [`MentionIndex`].
pub trait MentioningTable: Table {
    /// The ID of the index.
    const MENTION_INDEX: IndexId;
    /// The maximum number of entries for one record, which its writers must have room for in their transactions.
    const MAX_MENTIONS: usize;
    /// Adds the mentions in a record, and returns its realm.
    fn add_mentions<'a>(key: &'a Self::Key, row: &Self::Row, mentions: &mut Mentions) -> &'a RealmId;
}

/// Index of a table's records by the IDs, email addresses and authors that they mention.
#[derive(Debug)]
pub struct MentionIndex<T>(PhantomData<T>);

impl<T: MentioningTable> Index for MentionIndex<T> {
    type Table = T;
    type Key = (RealmId, MentionHash);
    const ID: IndexId = T::MENTION_INDEX;
    const NAME: &'static str = T::NAME;
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn keys(key: &T::Key, row: &T::Row) -> Vec<Self::Key> {
        let mut mentions = Mentions::default();
        let realm = T::add_mentions(key, row, &mut mentions);
        let hashes = if mentions.0.len() > T::MAX_MENTIONS { BTreeSet::from([UNINDEXED]) } else { mentions.0 };
        hashes.into_iter().map(|mention| (realm.clone(), mention)).collect()
    }
}
