//! The read interface for domain functions.

use zeroize::Zeroizing;

use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::kv::KvError;
use crate::seal::{SealError, SealedValue};
use crate::table::{Marker, RecordSet, StoredRecord, Table, UniqueIndex};
use crate::view::View;

/// An error that aborts an evaluation. It is opaque: domain code only propagates it with `?`.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct AbortError(#[from] pub(crate) AbortCause);

/// The reason the caller is not authorized. A denial is a result, not a failure, and is as linearizable as any other
/// result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PermissionDenial {
    /// The caller's session or token is no longer valid.
    #[error("the session or token is no longer valid")]
    CredentialInvalid,
    /// The session or token is valid, but lacks this permission.
    #[error("requires {0}")]
    MissingPermission(&'static str),
    /// The target has more permissions than the caller.
    #[error("requires at least the permissions of the target")]
    Outranked,
    /// The caller has the permission, but may use it only after stronger authentication.
    #[error("requires a sign-in with a second factor")]
    StepUpRequired,
}

/// The cause of an [`AbortError`].
#[derive(Debug, thiserror::Error)]
pub(crate) enum AbortCause {
    #[error(transparent)]
    Kv(#[from] KvError),
    #[error("corrupt: {0}")]
    Corrupt(String),
    #[error(transparent)]
    Seal(#[from] SealError),
    #[error("transaction too large")]
    TooLarge,
    #[error("{0} requires a higher cluster level")]
    LevelTooLow(&'static str),
    #[error("the index {0} is still being backfilled")]
    Backfilling(&'static str),
    #[error(transparent)]
    Denied(PermissionDenial),
}

impl AbortError {
    /// Creates an error for malformed stored data. `name` identifies the data.
    #[must_use]
    pub fn corrupt(name: &str) -> Self {
        Self(AbortCause::Corrupt(name.to_owned()))
    }

    /// Creates an error that denies access: nothing is written, and the call fails with [`StoreError::Denied`].
    ///
    /// [`StoreError::Denied`]: crate::StoreError::Denied
    #[must_use]
    pub const fn denied(denial: PermissionDenial) -> Self {
        Self(AbortCause::Denied(denial))
    }

    /// Returns the reason for the denial, if this is one.
    #[must_use]
    pub const fn denial(&self) -> Option<PermissionDenial> {
        match self.0 {
            AbortCause::Denied(denial) => Some(denial),
            _ => None,
        }
    }

    /// Returns whether the cause is that this node lacks the cluster key.
    #[must_use]
    pub const fn is_sealed(&self) -> bool {
        matches!(self.0, AbortCause::Seal(SealError::NodeSealed))
    }

    /// Returns the table or index that needs a higher cluster level, if that is the cause.
    #[must_use]
    pub const fn needs_level(&self) -> Option<&'static str> {
        match self.0 {
            AbortCause::LevelTooLow(name) => Some(name),
            _ => None,
        }
    }

    /// Returns whether the cause is an index that is still being backfilled. The read can be retried later.
    #[must_use]
    pub const fn is_backfilling(&self) -> bool {
        matches!(self.0, AbortCause::Backfilling(_))
    }

    /// Returns whether the transaction exceeded a limit in [`crate::limits`].
    #[must_use]
    pub const fn is_too_large(&self) -> bool {
        matches!(self.0, AbortCause::TooLarge)
    }
}

impl From<KvError> for AbortError {
    fn from(error: KvError) -> Self {
        Self(AbortCause::Kv(error))
    }
}

impl From<SealError> for AbortError {
    fn from(error: SealError) -> Self {
        Self(AbortCause::Seal(error))
    }
}

/// Read access for domain functions: [`Tx`](crate::Tx) guards what it reads, [`View`] does not. Expired
/// records read as absent.
pub trait Read {
    /// Returns the record at `key`.
    ///
    /// # Errors
    /// When storage fails.
    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<StoredRecord<T>>, AbortError>;

    /// Returns the record with this unique index key.
    ///
    /// # Errors
    /// When storage fails.
    fn find<U: UniqueIndex>(&self, key: &U::Key) -> Result<Option<StoredRecord<U::Table>>, AbortError>;

    /// Returns every record of a declared set, ordered by the table's key or by the index through which the set is
    /// read.
    ///
    /// # Errors
    /// When storage fails.
    fn all<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<Vec<StoredRecord<S::Table>>, AbortError> {
        self.first::<S>(prefix, usize::MAX)
    }

    /// Returns the first `limit` records that [`all`](Self::all) would return, without reading the others. The whole
    /// set is guarded.
    ///
    /// # Errors
    /// When storage fails.
    fn first<S: RecordSet>(&self, prefix: &S::Prefix, limit: usize) -> Result<Vec<StoredRecord<S::Table>>, AbortError>;

    /// Returns an upper bound on the number of records that [`all`](Self::all) would return, without reading them. It
    /// includes expired records that are not swept yet, and may include records that this transaction deleted.
    ///
    /// # Errors
    /// When storage fails.
    fn count_bound<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<usize, AbortError>;

    /// Returns the revision at which a record of a declared set was last added, removed or changed; `None` if never.
    /// Expired records leave the set when they are swept.
    ///
    /// # Errors
    /// When storage fails.
    fn epoch<S: RecordSet>(&self, prefix: &S::Prefix) -> Result<Option<Revision>, AbortError>;

    /// Returns the revision at which a marker was last touched; [`Revision::UNCOMMITTED`] if that was in the current
    /// transaction.
    ///
    /// # Errors
    /// When storage fails.
    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, AbortError>;

    /// Decrypts a sealed field of the record of `T` at `key`.
    ///
    /// # Errors
    /// When the node is sealed or the ciphertext does not belong to this record.
    fn open<T: Table>(&self, key: &T::Key, sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, AbortError>;

    /// Returns the cluster time of this evaluation.
    fn now(&self) -> Timestamp;

    /// Returns the last log index applied in the view.
    fn revision(&self) -> Revision;

    /// Returns the cluster level in the view.
    fn level(&self) -> ClusterLevel;

    /// Returns the underlying snapshot, for scans and for more reads than a transaction can guard. It does not show the
    /// transaction's own writes, and a decision based on it needs another guard.
    fn unguarded(&self) -> &View<'_>;
}
