//! Removes data that outlives records: the epochs of empty sets, and markers. Their keys can identify a user who has
//! been erased.

use super::Tx;
use crate::abort::AbortError;
use crate::ids::ClusterLevel;
use crate::key::Key;
use crate::layout;
use crate::read::Read as _;
use crate::table::{Marker, RecordSet};

impl Tx<'_> {
    /// Removes the epoch of a set without live records; a set without an epoch also counts as empty. If another
    /// transaction concurrently adds a record to the set, this one conflicts. Does nothing if the set has records, or
    /// below [`ClusterLevel::RELEASE_0_3`].
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn forget_set<S: RecordSet>(&mut self, prefix: &S::Prefix) -> Result<(), AbortError> {
        if self.level() >= ClusterLevel::RELEASE_0_3 && self.all::<S>(prefix)?.is_empty() {
            let epoch = layout::epoch_key(S::ID, &prefix.to_bytes());
            self.touched_keys.remove(&epoch);
            self.forgotten_keys.insert(epoch);
        }
        Ok(())
    }

    /// Removes a marker. Use this only if its subject is permanently gone, so that nothing issued before the marker can
    /// become valid again. Does nothing below [`ClusterLevel::RELEASE_0_3`].
    pub fn forget_marker<M: Marker>(&mut self, key: &M::Key) {
        if self.level() >= ClusterLevel::RELEASE_0_3 {
            let marker = layout::marker_key(M::ID, &key.to_bytes());
            self.touched_keys.remove(&marker);
            self.forgotten_keys.insert(marker);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::memory::MemoryStore;
    use crate::{MarkerId, SetAccessPath, SetId, Table, TableDescriptor, TableId, Timestamp, TxDecision};

    use super::*;

    #[derive(Clone, PartialEq, prost::Message)]
    struct Item {
        #[prost(uint64, tag = "1")]
        expires_ms: u64,
    }

    struct Items;
    impl Table for Items {
        type Key = (String, u8);
        type Row = Item;
        type Indexes = ();
        type Sets = (ItemsByOwner,);
        const ID: TableId = TableId(7);
        const NAME: &'static str = "things";
        fn expires(row: &Item) -> Option<Timestamp> {
            Some(Timestamp(row.expires_ms)).filter(|timestamp| timestamp.0 != 0)
        }
    }

    struct ItemsByOwner;
    impl RecordSet for ItemsByOwner {
        type Table = Items;
        type Prefix = String;
        const ID: SetId = SetId(7);
        const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
        fn prefixes((owner, _): &(String, u8), _: &Item) -> Vec<String> {
            vec![owner.clone()]
        }
    }

    struct RevocationMarker;
    impl Marker for RevocationMarker {
        type Key = (String, u8);
        const ID: MarkerId = MarkerId(7);
    }

    #[test]
    fn only_an_empty_set_is_forgotten_and_no_key_refers_to_it_afterwards() {
        let store = MemoryStore::new(Timestamp(1), [TableDescriptor::for_table::<Items>()]);
        let mira = "mira".to_owned();
        let item_key = ("mira".to_owned(), 1);
        let contains_name = || store.kv().dump().iter().any(|(_, key, _)| key.windows(4).any(|part| part == b"mira"));
        let run = |f: &dyn Fn(&mut Tx<'_>)| {
            store
                .run(|tx| {
                    f(tx);
                    Ok(TxDecision::Commit(()))
                })
                .unwrap();
        };
        run(&|tx| {
            tx.put::<Items>(item_key.clone(), Item::default()).unwrap().unwrap();
            tx.touch::<RevocationMarker>(&item_key);
        });
        run(&|tx| tx.forget_set::<ItemsByOwner>(&mira).unwrap());
        assert_eq!(
            store.with_view(|view| view.all::<ItemsByOwner>(&mira)).unwrap().len(),
            1,
            "the record must still be found"
        );
        assert_eq!(
            store.with_view(|view| view.list_markers::<RevocationMarker>(&mira, 9)).unwrap(),
            std::slice::from_ref(&item_key)
        );

        run(&|tx| assert!(tx.delete::<Items>(&item_key).unwrap()));
        assert!(contains_name(), "the epoch and the marker must remain");
        run(&|tx| {
            tx.forget_set::<ItemsByOwner>(&mira).unwrap();
            tx.forget_marker::<RevocationMarker>(&item_key);
        });
        assert!(!contains_name());
        run(&|tx| tx.put::<Items>(item_key.clone(), Item::default()).unwrap().unwrap());
        assert_eq!(
            store.with_view(|view| view.all::<ItemsByOwner>(&mira)).unwrap().len(),
            1,
            "the set can be used again"
        );
    }

    #[test]
    fn set_of_expired_records_is_forgotten_before_they_are_swept() {
        let store = MemoryStore::new(Timestamp(1), [TableDescriptor::for_table::<Items>()]);
        let mira = "mira".to_owned();
        let epoch = || store.with_view(|view| view.epoch::<ItemsByOwner>(&mira)).unwrap();
        let forget = || store.run(|tx| tx.forget_set::<ItemsByOwner>(&mira).map(TxDecision::Commit)).unwrap();
        let put = |tx: &mut Tx<'_>| tx.put::<Items>((mira.clone(), 1), Item { expires_ms: 5 }).map(TxDecision::Commit);
        store.run(put).unwrap().unwrap();
        forget();
        assert!(epoch().is_some());
        store.set_now(Timestamp(5));
        forget();
        assert_eq!(epoch(), None);
    }
}
