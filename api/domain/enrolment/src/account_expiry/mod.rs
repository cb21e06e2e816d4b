//! The lifecycle of accounts whose end time passes, and of unused accounts and clients.
//!
//! | stage | starts | lasts |
//! |---|---|---|
//! | announced | [`NOTICE_PERIOD`] before the end time | until the end time |
//! | pending suspension | at the end time if the realm has a grace period, or after inactivity | the grace period |
//! | suspended | after the grace period | indefinitely |
//! | pending removal | with the suspension, or later, if the realm removes expired accounts | `removal_days` |
//!
//! Inactivity means no use for the realm's `unused_account_days` or, for a client, `unused_client_days`.
//!
//! Each stage starts with its email and lasts until the date that the email states. User records show the stage with
//! INDIGO IAM's labels. A full outbox delays warnings, but suspensions and removals go ahead without their email.
//! Without a grace period the end time takes effect by itself, and only the announcement and the removal remain.
//!
//! A job on the leader finds the actions that are due in a realm ([`ExpiryScan`]) and [applies](apply_action) them.
//! Before it suspends or removes many at once, it [asks](request_approval) the administrators ([`ExpiryTally`]), who
//! can [`approve`] or [`exempt`] them.

mod approval_request;
mod approval_threshold;
mod approve_exempt;
mod candidates;
mod client_actions;
mod findings;
mod list;
mod load_state;
mod scan;
mod stage_email;
mod stages;
mod user_actions;

#[cfg(test)]
mod tests;

use std::time::Duration;

use raft_store_core::{AbortError, DAY_MS, DAY_SECS, StoredRecord, Tx, TxDecision, View};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::expiry::{self, LifecycleSubject};
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::{Caller, TxResult};

pub use approval_request::{clear_approval_request, request_approval};
pub use approval_threshold::ExpiryTally;
pub use approve_exempt::{ExemptError, approve, exempt};
pub use candidates::UnusedUsers;
pub use findings::{ExpiryFindings, scan_users};
pub use list::{ExpiryListEntry, list};
pub use scan::ExpiryScan;
pub use stages::LifecycleAction;

/// How long before the end time the user is notified.
pub const NOTICE_PERIOD: Duration = Duration::from_secs(14 * DAY_SECS);
/// The grace period in days for unused accounts and clients, if the realm's `end_grace_days` is zero.
pub const IDLE_GRACE_DAYS: u32 = 14;
/// Actions that fall due within this time count as one run, because a mass expiry takes several passes of the job.
const RUN_WINDOW_MS: u64 = DAY_MS;

/// A lifecycle action that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueAction {
    /// The account or client to act on.
    pub subject: LifecycleSubject,
    /// The action to apply.
    pub action: LifecycleAction,
    /// Whether an administrator has approved the action.
    pub approved: bool,
}

/// An error from applying a lifecycle action. The action is retried later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LifecycleActionError {
    /// The email that starts the stage cannot be queued.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
    /// The action would leave the realm without an administrator.
    #[error("the realm would be without an active administrator")]
    LastAdministrator,
}

/// Returns whether the realm has any lifecycle setting enabled, or still has expiry records from a setting that has
/// since been disabled.
///
/// # Errors
/// When storage fails.
pub fn is_enabled(view: &View<'_>, realm: &StoredRecord<Realms>) -> Result<bool, AbortError> {
    let Realm { end_grace_days, removal_days, unused_account_days, unused_client_days, .. } = &realm.row;
    let has_settings =
        [end_grace_days, removal_days, unused_account_days, unused_client_days].into_iter().any(|days| *days != 0);
    Ok(has_settings || !expiry::list(view, &realm.key, None, 1)?.is_empty())
}

/// Applies an action if it is still due, and returns whether it was applied. `random` is used for the IDs of its
/// emails.
///
/// # Errors
/// Inner error: see [`LifecycleActionError`]; nothing is written in that case.
pub fn apply_action(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    due_action: &DueAction,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<bool, LifecycleActionError> {
    let applied = match &due_action.subject {
        LifecycleSubject::User(id) => user_actions::apply(tx, realm, *id, due_action.action, random, caller)?,
        LifecycleSubject::Client(id) => client_actions::apply(tx, realm, id, due_action.action, random, caller)?,
    };
    Ok(match applied {
        Ok(true) => TxDecision::Commit(Ok(true)),
        other => TxDecision::NoWrite(other),
    })
}
