//! Reads within a transaction, and the guards that they record.

use zeroize::Zeroizing;

use super::Tx;
use crate::fill;
use crate::ids::{Level, Revision, Timestamp};
use crate::key::Key;
use crate::kv::Keyspace;
use crate::layout;
use crate::read::{Abort, Read};
use crate::seal::Sealed;
use crate::table::{Marker, Set, Stored, Table, Unique, index_is_declared};
use crate::view::View;

impl Read for Tx<'_> {
    fn unguarded(&self) -> &View<'_> {
        &self.view
    }

    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<Stored<T>>, Abort> {
        let physical = layout::row_key(T::ID, &key.to_bytes());
        if let Some(pending) = self.rows.get(&physical) {
            return self.own::<T>(pending, key);
        }
        let raw = self.base(&physical)?;
        raw.filter(|raw| raw.live(self.view.now())).map(|raw| raw.decode(key.clone())).transpose()
    }

    fn find<U: Unique>(&self, key: &U::Key) -> Result<Option<Stored<U::Of>>, Abort> {
        const { assert!(U::UNIQUE && index_is_declared::<U>(), "not a unique index of its table") }
        let physical = layout::index_key(U::ID, &key.to_bytes());
        let holder = if let Some(own) = self.index.get(&physical) {
            own.clone()
        } else {
            let value = self.view.kv.get(Keyspace::State, &physical)?;
            // An index entry changes only together with its record, and `get` guards the record. Only a missing entry
            // needs its own guard.
            if value.is_none() {
                self.guard(physical, None);
            }
            value.map(|value| layout::index_of(&value).to_vec())
        };
        holder.map_or(Ok(None), |of| self.get::<U::Of>(&<U::Of as Table>::Key::from_bytes(&of)?))
    }

    fn all<S: Set>(&self, of: &S::Prefix) -> Result<Vec<Stored<S::Of>>, Abort> {
        let wanted = of.to_bytes();
        let mut out = Vec::new();
        for typed in self.guarded_members::<S>(&wanted)? {
            let physical = layout::row_key(<S::Of as Table>::ID, &typed);
            let key = <S::Of as Table>::Key::from_bytes(&typed)?;
            if let Some(pending) = self.rows.get(&physical) {
                out.extend(self.own::<S::Of>(pending, &key)?);
                continue;
            }
            let Some(raw) = self.view.raw(&physical)? else { return Err(Abort::corrupt("index without record")) };
            self.guard_time(&raw);
            if raw.live(self.view.now()) {
                out.push(raw.decode(key)?);
            }
        }
        debug_assert!(
            out.iter().all(|it| S::prefixes(&it.key, &it.row).iter().any(|prefix| prefix.to_bytes() == wanted)),
            "set {}: a record is stored under a prefix that its `prefixes` function does not return",
            S::ID
        );
        Ok(out)
    }

    fn count_bound<S: Set>(&self, of: &S::Prefix) -> Result<usize, Abort> {
        Ok(self.guarded_members::<S>(&of.to_bytes())?.len())
    }

    fn epoch<S: Set>(&self, of: &S::Prefix) -> Result<Option<Revision>, Abort> {
        fill::set_readable::<S>(self)?;
        let physical = layout::epoch_key(S::ID, &of.to_bytes());
        if self.touched.contains(&physical) {
            return Ok(Some(Revision::UNCOMMITTED));
        }
        let revision = self.view.epoch::<S>(of)?;
        self.guard(physical, revision);
        Ok(revision)
    }

    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, Abort> {
        let physical = layout::marker_key(M::ID, &key.to_bytes());
        if self.touched.contains(&physical) {
            return Ok(Some(Revision::UNCOMMITTED));
        }
        let revision = self.view.marker::<M>(key)?;
        self.guard(physical, revision);
        Ok(revision)
    }

    fn open<T: Table>(&self, key: &T::Key, sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, Abort> {
        self.view.open::<T>(key, sealed)
    }

    fn now(&self) -> Timestamp {
        self.view.now()
    }

    fn revision(&self) -> Revision {
        self.view.revision()
    }

    fn level(&self) -> Level {
        self.level.map_or(self.view.level(), |raised| raised.max(self.view.level()))
    }
}
