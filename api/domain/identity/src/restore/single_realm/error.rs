//! The errors of the requests that restore a realm.

use crate::domain_error::{ClassifiedError, ErrorClass};

/// The reason why a realm's restore cannot begin or continue.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RealmRestoreError {
    /// Nodes of the previous release would continue to serve the realm.
    #[error("a realm can be restored once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
    /// The realm has no restore.
    #[error("the realm is not being restored")]
    NotFound,
    /// The restore was cancelled, has timed out, or was replaced by another one.
    #[error("this restore has ended: it was cancelled, it timed out, or another restore of the realm replaced it")]
    Ended,
    /// The cluster is already replacing the realm's data.
    #[error(
        "the realm's data is already being replaced, which cannot be stopped; `woadctl realm list` shows the progress"
    )]
    Committed,
    /// The realm that was to be replaced is gone, or one has appeared where there was none.
    #[error("the realm was created or purged after the restore was planned; run the command again")]
    RealmChanged,
    /// The realm has events that the restore did not take into account.
    #[error("the realm has changed since its latest state was read")]
    NewEvents,
    /// Another realm uses a name or port that must be unique in the cluster.
    #[error("{0}")]
    Conflict(String),
    /// The request is malformed.
    #[error("the uploaded data is invalid: {0}")]
    Invalid(&'static str),
}

impl ClassifiedError for RealmRestoreError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::NotFound => (ErrorClass::NotFound, "no-such-restore"),
            Self::Ended => (ErrorClass::Conflict, "restore-ended"),
            Self::Committed => (ErrorClass::Conflict, "restore-committed"),
            Self::RealmChanged | Self::Conflict(_) => (ErrorClass::Conflict, "restore-conflict"),
            Self::NewEvents => (ErrorClass::Conflict, "restore-outdated"),
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-restore"),
        }
    }
}
