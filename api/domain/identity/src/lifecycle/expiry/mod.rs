//! The expiry stage of an account or client: announced, suspended, or pending removal.
//!
//! An end time takes effect automatically. If the realm has a grace period, the user [keeps their
//! access](is_in_grace_period) until a job suspends them. The stages, their emails and the job's decisions are in
//! `woad-enrolment`.

mod due;
mod grace;
mod record;
mod subject;

#[cfg(test)]
mod tests;

pub use due::{is_due, is_late, postpone};
pub use grace::is_in_grace_period;
pub use record::{ExpiryCause, ExpiryStage, ExpiryState, ExpiryStates};
pub use subject::LifecycleSubject;

pub(crate) use grace::restart;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, View};

use crate::ids::{RealmId, UserId};
use crate::users::user::Label;

/// The label with which INDIGO IAM exempts a user from the lifecycle. Only administrators set labels.
pub const IGNORE_LABEL: &str = "lifecycle.ignore";
/// The labels in which INDIGO IAM shows a stage: its name, its start (milliseconds since the Unix epoch), and a
/// message.
pub const STAGE_LABELS: [&str; 3] = ["lifecycle.status", "lifecycle.timestamp", "lifecycle.message"];

/// Whether a label is one of [`STAGE_LABELS`].
#[must_use]
pub fn is_stage_label(label: &Label) -> bool {
    label.prefix.is_empty() && STAGE_LABELS.contains(&label.name.as_str())
}

/// Whether a user with these labels is exempt from suspension and removal for expiry or inactivity.
#[must_use]
pub fn is_exempt(labels: &[Label]) -> bool {
    labels.iter().any(|label| label.prefix.is_empty() && label.name == IGNORE_LABEL)
}

/// Returns a subject's expiry state, or `None` if nothing was announced.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, subject: &LifecycleSubject) -> Result<Option<ExpiryState>, AbortError> {
    Ok(read.get::<ExpiryStates>(&(realm.clone(), subject.clone()))?.map(|stored| stored.row))
}

/// Lists at most `limit` expiry states of a realm after `after`, users before clients.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&LifecycleSubject>,
    limit: usize,
) -> Result<Vec<StoredRecord<ExpiryStates>>, AbortError> {
    view.scan::<ExpiryStates>(realm, after.map(|subject| (realm.clone(), subject.clone())).as_ref(), limit)
}

/// Deletes a subject's expiry state, and returns whether there was one.
///
/// # Errors
/// When storage fails.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, subject: LifecycleSubject) -> Result<bool, AbortError> {
    tx.delete::<ExpiryStates>(&(realm.clone(), subject))
}

/// Deletes the expiry state of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, AbortError> {
    delete(tx, realm, LifecycleSubject::User(user)).map(usize::from)
}
