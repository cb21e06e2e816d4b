//! Lists the records and markers that were written after a revision, at a cost that depends on their number.

use super::View;
use crate::abort::AbortError;
use crate::ids::Revision;
use crate::key::Key;
use crate::kv::{Keyspace, KvPair, prefix_end};
use crate::layout;
use crate::raw_read::RawRecord;
use crate::read::Read as _;
use crate::table::{Marker, StoredRecord, Table};

/// A query for one page of the keys under a prefix that were written after a revision.
#[derive(Clone, Copy, Debug)]
pub struct WrittenSince<'a, P> {
    /// The prefix of the keys.
    pub prefix: &'a P,
    /// Keys that were last written at or before this revision are omitted.
    pub since: Revision,
    /// The [`WrittenPage::next`] of the previous page.
    pub after: Option<&'a [u8]>,
    /// The maximum number of keys to examine. Must not be zero.
    pub limit: usize,
}

/// One page of recently written items, in key order.
#[derive(Clone, Debug)]
pub struct WrittenPage<I> {
    /// The items. There may be none although more pages follow.
    pub items: Vec<I>,
    /// The number of keys that were examined.
    pub examined: usize,
    /// The encoded key after which the next page starts; `None` on the last page. Every replica accepts it.
    pub next: Option<Vec<u8>>,
}

impl View<'_> {
    /// Returns a page of the live records of `T` that were written after a revision. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn records_written_since<T: Table>(
        &self,
        query: &WrittenSince<'_, impl Key>,
    ) -> Result<WrittenPage<StoredRecord<T>>, AbortError> {
        let page = self.pairs_written_since(&layout::row_key(T::ID, &[]), query)?;
        let mut items = Vec::new();
        for (key, value) in &page.items {
            let raw = RawRecord::parse(value.clone())?;
            if raw.is_live(self.now) {
                items.push(raw.decode(T::Key::from_bytes(layout::typed_part(key))?)?);
            }
        }
        Ok(WrittenPage { items, examined: page.examined, next: page.next })
    }

    /// Returns a page of the markers that were touched after a revision, each with its revision. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn markers_written_since<M: Marker>(
        &self,
        query: &WrittenSince<'_, impl Key>,
    ) -> Result<WrittenPage<(M::Key, Revision)>, AbortError> {
        let page = self.pairs_written_since(&layout::marker_key(M::ID, &[]), query)?;
        let parse = |(key, value): &KvPair| Ok((M::Key::from_bytes(layout::typed_part(key))?, parse_revision(value)?));
        let items = page.items.iter().map(parse).collect::<Result<_, AbortError>>()?;
        Ok(WrittenPage { items, examined: page.examined, next: page.next })
    }

    fn pairs_written_since(
        &self,
        source: &[u8],
        query: &WrittenSince<'_, impl Key>,
    ) -> Result<WrittenPage<KvPair>, AbortError> {
        let prefix = [source, &query.prefix.to_bytes()].concat();
        // A cursor from elsewhere, such as another realm, must not move the start back before the prefix.
        let from = query.after.map_or_default(|key| [source, key, &[0]].concat()).max(prefix.clone());
        let indexed =
            self.kv.revision_index().and_then(|index| index.keys_since(&prefix, query.since, self.revision()));
        let examined: Vec<(Vec<u8>, Option<Vec<u8>>)> = if let Some(keys) = indexed {
            let keys = keys.into_iter().map(Vec::from).filter(|key| *key >= from).take(query.limit);
            keys.map(|key| self.kv.get(Keyspace::State, &key).map(|value| (key, value))).collect::<Result<_, _>>()?
        } else {
            let pairs = self.kv.range(Keyspace::State, &from, &prefix_end(&prefix), query.limit)?;
            pairs.into_iter().map(|(key, value)| (key, Some(value))).collect()
        };
        let last = examined.last().filter(|_| examined.len() == query.limit);
        let next = last.map(|(key, _)| layout::typed_part(key).to_vec());
        let mut page = WrittenPage { items: Vec::new(), examined: examined.len(), next };
        for (key, value) in examined {
            if let Some(value) = value
                && parse_revision(&value)? > query.since
            {
                page.items.push((key, value));
            }
        }
        Ok(page)
    }
}

fn parse_revision(value: &[u8]) -> Result<Revision, AbortError> {
    layout::parse_revision(value).ok_or_else(|| AbortError::corrupt("revision"))
}
