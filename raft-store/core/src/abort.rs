//! The error that aborts the evaluation of a transaction or a view.

use crate::kv::KvError;
use crate::seal::SealError;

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
