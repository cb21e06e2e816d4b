//! The typed reads of [`Read`], [`View`] and [`Tx`].
//!
//! They are not methods of the trait, because a trait with generic methods cannot be used as `&dyn Read`. Domain
//! functions would then have to be generic, and each crate would compile its own copies of them (ADR 89).

use zeroize::Zeroizing;

use crate::abort::AbortError;
use crate::backfill;
use crate::ids::Revision;
use crate::key::Key;
use crate::layout;
use crate::raw_read::SetLocation;
use crate::read::Read;
use crate::seal::SealedValue;
use crate::table::{Marker, RecordSet, StoredRecord, Table, UniqueIndex, is_index_declared, is_set_declared};
use crate::tx::Tx;
use crate::view::View;

impl dyn Read + '_ {
    /// Returns the record at `key`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn get<T: Table>(&self, key: &T::Key) -> Result<Option<StoredRecord<T>>, AbortError> {
        self.read_record(&layout::row_key(T::ID, &key.to_bytes()))?.map(|raw| raw.decode(key.clone())).transpose()
    }

    /// Returns the record with this unique index key.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find<U: UniqueIndex>(&self, key: &U::Key) -> Result<Option<StoredRecord<U::Table>>, AbortError> {
        const { assert!(U::UNIQUE && is_index_declared::<U>(), "not a unique index of its table") }
        let target = self.read_index_target(layout::index_key(U::ID, &key.to_bytes()))?;
        target.map_or(Ok(None), |record_key| self.get::<U::Table>(&Key::from_bytes(&record_key)?))
    }

    /// Returns every record of a declared set, ordered by the table's key or by the index through which the set is
    /// read.
    ///
    /// # Errors
    /// When storage fails.
    pub fn all<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<Vec<StoredRecord<S::Table>>, AbortError> {
        self.first::<S>(prefix, usize::MAX)
    }

    /// Returns the first `limit` records that `all` would return, without reading the others. The whole
    /// set is guarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn first<S: RecordSet>(
        &self,
        prefix: &S::Prefix,
        limit: usize,
    ) -> Result<Vec<StoredRecord<S::Table>>, AbortError> {
        let members = self.read_members(&self.locate::<S>(prefix)?, limit)?;
        let mut records = Vec::with_capacity(members.len());
        for (key, raw) in members {
            let record = raw.decode::<S::Table>(Key::from_bytes(&key)?)?;
            debug_assert!(
                S::prefixes(&record.key, &record.row).iter().any(|own| own.to_bytes() == prefix.to_bytes()),
                "set {}: a record is stored under a prefix that its `prefixes` function does not return",
                S::ID
            );
            records.push(record);
        }
        Ok(records)
    }

    /// Returns an upper bound on the number of records that `all` would return, without reading them. It
    /// includes expired records that are not swept yet, and may include records that this transaction deleted.
    ///
    /// # Errors
    /// When storage fails.
    pub fn count_bound<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<usize, AbortError> {
        // The sweep lowers the number without touching the epoch.
        self.unguarded().prevent_reuse();
        Ok(self.list_members(&self.locate::<S>(prefix)?, usize::MAX)?.keys.len())
    }

    /// Returns the revision at which a record of a declared set was last added, removed or changed; `None` if never.
    /// Expired records leave the set when they are swept.
    ///
    /// # Errors
    /// When storage fails.
    pub fn epoch<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<Option<Revision>, AbortError> {
        self.read_touched(self.locate::<S>(prefix)?.epoch_key)
    }

    /// Returns the revision at which a marker was last touched; [`Revision::UNCOMMITTED`] if that was in the current
    /// transaction.
    ///
    /// # Errors
    /// When storage fails.
    pub fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, AbortError> {
        self.read_touched(layout::marker_key(M::ID, &key.to_bytes()))
    }

    /// Decrypts a sealed field of the record of `T` at `key`.
    ///
    /// # Errors
    /// When the node is sealed or the ciphertext does not belong to this record.
    pub fn unseal<T: Table>(&self, key: &T::Key, sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, AbortError> {
        Ok(self.unguarded().sealer.open(&layout::row_key(T::ID, &key.to_bytes()), sealed)?)
    }

    /// Returns the location of a set, if the set can be read.
    fn locate<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<SetLocation, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        Ok(SetLocation::new::<S>(prefix))
    }
}

/// Gives views and transactions the same typed reads.
macro_rules! delegate {
    ($($name:ident<$param:ident: $bound:ident>($($arg:ident: $type:ty),*) -> $output:ty;)*) => {
        delegate!(@impl View, $($name<$param: $bound>($($arg: $type),*) -> $output;)*);
        delegate!(@impl Tx, $($name<$param: $bound>($($arg: $type),*) -> $output;)*);
    };
    (@impl $reader:ident, $($name:ident<$param:ident: $bound:ident>($($arg:ident: $type:ty),*) -> $output:ty;)*) => {
        impl $reader<'_> {$(
            #[doc = concat!("Calls `", stringify!($name), "` of [`dyn Read`](Read).")]
            ///
            /// # Errors
            /// When storage fails.
            pub fn $name<$param: $bound>(&self, $($arg: $type),*) -> Result<$output, AbortError> {
                <dyn Read>::$name::<$param>(self, $($arg),*)
            }
        )*}
    };
}

delegate! {
    get<T: Table>(key: &T::Key) -> Option<StoredRecord<T>>;
    find<U: UniqueIndex>(key: &U::Key) -> Option<StoredRecord<U::Table>>;
    all<S: RecordSet>(prefix: &S::Prefix) -> Vec<StoredRecord<S::Table>>;
    first<S: RecordSet>(prefix: &S::Prefix, limit: usize) -> Vec<StoredRecord<S::Table>>;
    count_bound<S: RecordSet>(prefix: &S::Prefix) -> usize;
    epoch<S: RecordSet>(prefix: &S::Prefix) -> Option<Revision>;
    marker<M: Marker>(key: &M::Key) -> Option<Revision>;
    unseal<T: Table>(key: &T::Key, sealed: &SealedValue) -> Zeroizing<Vec<u8>>;
}
