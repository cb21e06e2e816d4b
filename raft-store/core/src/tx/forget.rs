//! Removes data that outlives records: the epochs of empty sets, and markers. Their keys can identify a user who has
//! been erased.

use super::Tx;
use crate::ids::Level;
use crate::key::Key;
use crate::layout;
use crate::read::{Abort, Read as _};
use crate::table::{Marker, Set};

impl Tx<'_> {
    /// Removes the epoch of a set without live records; a set without an epoch also counts as empty. If another
    /// transaction concurrently adds a record to the set, this one conflicts. Does nothing if the set has records, or
    /// below [`Level::PEOPLE`].
    ///
    /// # Errors
    /// An [`Abort`], to be passed on with `?`.
    pub fn forget_set<S: Set>(&mut self, of: &S::Prefix) -> Result<(), Abort> {
        if self.level() >= Level::PEOPLE && self.all::<S>(of)?.is_empty() {
            let epoch = layout::epoch_key(S::ID, &of.to_bytes());
            self.touched.remove(&epoch);
            self.forgotten.insert(epoch);
        }
        Ok(())
    }

    /// Removes a marker. Use this only if its subject is permanently gone, so that nothing issued before the marker can
    /// become valid again. Does nothing below [`Level::PEOPLE`].
    pub fn forget_marker<M: Marker>(&mut self, key: &M::Key) {
        if self.level() >= Level::PEOPLE {
            let marker = layout::marker_key(M::ID, &key.to_bytes());
            self.touched.remove(&marker);
            self.forgotten.insert(marker);
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::memory::MemoryStore;
    use crate::{Declared, MarkerId, SetId, Table, TableId, Through, Timestamp, TxDecision};

    use super::*;

    #[derive(Clone, PartialEq, prost::Message)]
    struct Thing {
        #[prost(uint64, tag = "1")]
        ends_ms: u64,
    }

    struct Things;
    impl Table for Things {
        type Key = (String, u8);
        type Row = Thing;
        type Indexes = ();
        type Sets = (ThingsOf,);
        const ID: TableId = TableId(7);
        const NAME: &'static str = "things";
        fn expires(row: &Thing) -> Option<Timestamp> {
            Some(Timestamp(row.ends_ms)).filter(|at| at.0 != 0)
        }
    }

    struct ThingsOf;
    impl Set for ThingsOf {
        type Of = Things;
        type Prefix = String;
        const ID: SetId = SetId(7);
        const THROUGH: Through = Through::Primary;
        fn prefixes((owner, _): &(String, u8), _: &Thing) -> Vec<String> {
            vec![owner.clone()]
        }
    }

    struct Ended;
    impl Marker for Ended {
        type Key = (String, u8);
        const ID: MarkerId = MarkerId(7);
    }

    #[test]
    fn only_an_empty_set_is_forgotten_and_nothing_names_it_then() {
        let store = MemoryStore::new(Timestamp(1), [Declared::of::<Things>()]);
        let (mira, thing) = ("mira".to_owned(), ("mira".to_owned(), 1));
        let holds = || store.kv().dump().iter().any(|(_, key, _)| key.windows(4).any(|part| part == b"mira"));
        let run = |f: &dyn Fn(&mut Tx<'_>)| {
            store
                .run(|tx| {
                    f(tx);
                    Ok(TxDecision::Commit(()))
                })
                .unwrap();
        };
        run(&|tx| {
            tx.put::<Things>(thing.clone(), Thing::default()).unwrap().unwrap();
            tx.touch::<Ended>(&thing);
        });
        run(&|tx| tx.forget_set::<ThingsOf>(&mira).unwrap());
        assert_eq!(store.look(|view| view.all::<ThingsOf>(&mira)).unwrap().len(), 1, "it is still found");
        assert_eq!(store.look(|view| view.markers::<Ended>(&mira, 9)).unwrap(), std::slice::from_ref(&thing));

        run(&|tx| assert!(tx.delete::<Things>(&thing).unwrap()));
        assert!(holds(), "the epoch and the marker stay");
        run(&|tx| {
            tx.forget_set::<ThingsOf>(&mira).unwrap();
            tx.forget_marker::<Ended>(&thing);
        });
        assert!(!holds());
        run(&|tx| tx.put::<Things>(thing.clone(), Thing::default()).unwrap().unwrap());
        assert_eq!(store.look(|view| view.all::<ThingsOf>(&mira)).unwrap().len(), 1, "the set can be used again");
    }

    #[test]
    fn a_set_whose_records_have_expired_is_forgotten_though_they_were_not_swept_yet() {
        let store = MemoryStore::new(Timestamp(1), [Declared::of::<Things>()]);
        let mira = "mira".to_owned();
        let epoch = || store.look(|view| view.epoch::<ThingsOf>(&mira)).unwrap();
        let forget = || store.run(|tx| tx.forget_set::<ThingsOf>(&mira).map(TxDecision::Commit)).unwrap();
        let put = |tx: &mut Tx<'_>| tx.put::<Things>((mira.clone(), 1), Thing { ends_ms: 5 }).map(TxDecision::Commit);
        store.run(put).unwrap().unwrap();
        forget();
        assert!(epoch().is_some());
        store.set_now(Timestamp(5));
        forget();
        assert_eq!(epoch(), None);
    }
}
