//! Reading, as domain functions see it.

use zeroize::Zeroizing;

use crate::ids::{Level, Revision, Timestamp};
use crate::kv::KvError;
use crate::seal::{SealError, Sealed};
use crate::table::{Marker, Set, Stored, Table, Unique};
use crate::view::View;

/// Why an evaluation cannot go on. Opaque: domain code only passes it on with `?`.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
pub struct Abort(#[from] pub(crate) Cause);

/// Why the caller is not allowed to do it. This is an answer, not a failure, and as linearizable as any other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Denied {
    /// The caller's session or token is no longer valid.
    #[error("what was shown does not count any more")]
    Ended,
    /// The session or token is valid, but lacks this permission.
    #[error("needs {0}")]
    Needs(&'static str),
    /// It is about somebody or something with more rights than the caller has.
    #[error("needs at least the rights of whom or what it is about")]
    Outranked,
    /// The caller has the permission, but may use it only after a stronger authentication.
    #[error("needs a sign-in with a second factor")]
    StepUpRequired,
}

/// The cause of an [`Abort`].
#[derive(Debug, thiserror::Error)]
pub(crate) enum Cause {
    #[error(transparent)]
    Kv(#[from] KvError),
    #[error("corrupt: {0}")]
    Corrupt(String),
    #[error(transparent)]
    Seal(#[from] SealError),
    #[error("transaction too large")]
    TooLarge,
    #[error("{0} needs a higher cluster level")]
    Level(&'static str),
    #[error("the index {0} is still being filled")]
    Filling(&'static str),
    #[error(transparent)]
    Denied(Denied),
}

impl Abort {
    /// Stored bytes are malformed. `what` names them.
    #[must_use]
    pub fn corrupt(what: &str) -> Self {
        Self(Cause::Corrupt(what.to_owned()))
    }

    /// The caller is not allowed to do it: nothing is written, and the call ends with [`StoreError::Denied`].
    ///
    /// [`StoreError::Denied`]: crate::StoreError::Denied
    #[must_use]
    pub const fn denied(why: Denied) -> Self {
        Self(Cause::Denied(why))
    }

    /// Why the caller is not allowed to do it, if this is a denial.
    #[must_use]
    pub const fn denial(&self) -> Option<Denied> {
        match self.0 {
            Cause::Denied(why) => Some(why),
            _ => None,
        }
    }

    /// Whether this node lacks the cluster key.
    #[must_use]
    pub const fn is_sealed(&self) -> bool {
        matches!(self.0, Cause::Seal(SealError::NodeSealed))
    }

    /// The table or index that needs a higher cluster level, if that is the cause.
    #[must_use]
    pub const fn needs_level(&self) -> Option<&'static str> {
        match self.0 {
            Cause::Level(what) => Some(what),
            _ => None,
        }
    }

    /// Whether an index that was read is still being filled, so that it can be read later.
    #[must_use]
    pub const fn is_filling(&self) -> bool {
        matches!(self.0, Cause::Filling(_))
    }

    /// Whether the transaction broke a limit of [`crate::limits`].
    #[must_use]
    pub const fn is_too_large(&self) -> bool {
        matches!(self.0, Cause::TooLarge)
    }
}

impl From<KvError> for Abort {
    fn from(error: KvError) -> Self {
        Self(Cause::Kv(error))
    }
}

impl From<SealError> for Abort {
    fn from(error: SealError) -> Self {
        Self(Cause::Seal(error))
    }
}

/// Read access for domain functions: [`Tx`](crate::Tx) guards what it reads, [`View`] does not. Expired
/// records read as absent.
pub trait Read {
    /// The record at `key`.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<Stored<T>>, Abort>;

    /// The record with this unique index key.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn find<U: Unique>(&self, key: &U::Key) -> Result<Option<Stored<U::Of>>, Abort>;

    /// Every record of a declared set, in the order of the table's key or of the index through which the set is read.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn all<S: Set>(&self, of: &S::Prefix) -> Result<Vec<Stored<S::Of>>, Abort>;

    /// An upper bound of how many records [`all`](Self::all) would find, without reading them. It includes expired
    /// records that are not swept yet, and may include records that this transaction deleted.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn count_bound<S: Set>(&self, of: &S::Prefix) -> Result<usize, Abort>;

    /// When a declared set last gained, lost or changed a record; `None`: never. Expired records leave it when they
    /// are swept.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn epoch<S: Set>(&self, of: &S::Prefix) -> Result<Option<Revision>, Abort>;

    /// When a marker was last touched; [`Revision::UNCOMMITTED`] if that was in the current transaction.
    ///
    /// # Errors
    /// When storage fails; pass it on.
    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, Abort>;

    /// Opens a sealed field of the record of `T` at `key`.
    ///
    /// # Errors
    /// When the node is sealed or the ciphertext is not this record's; pass it on.
    fn open<T: Table>(&self, key: &T::Key, sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, Abort>;

    /// Cluster time of this evaluation.
    fn now(&self) -> Timestamp;

    /// The index up to which the view was applied.
    fn revision(&self) -> Revision;

    /// The cluster level in the view.
    fn level(&self) -> Level;

    /// The underlying snapshot, for scans and for more reads than a transaction can guard. It does not show a transaction's own
    /// writes, and a decision that rests on it needs another guard.
    fn unguarded(&self) -> &View<'_>;
}
