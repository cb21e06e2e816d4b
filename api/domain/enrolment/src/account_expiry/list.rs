//! Lists upcoming and ongoing expiries for operators.

use raft_store_core::{AbortError, Read as _, View};
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::expiry::{self, ExpiryCause, ExpiryStage, LifecycleSubject};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::{Caller, RealmId};

use super::RUN_WINDOW_MS;
use super::stages::ExpiryState;

/// An account or a client, and the stage of its expiry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiryListEntry {
    /// The account or client.
    pub subject: LifecycleSubject,
    /// The user name or the client's name; empty if it is being deleted.
    pub name: String,
    /// The current stage.
    pub stage: ExpiryStage,
    /// The cause of the expiry.
    pub cause: ExpiryCause,
    /// When the current stage started, in cluster time in ms.
    pub since_ms: u64,
    /// The earliest time of the next stage, in cluster time in ms; zero if there is none.
    pub until_ms: u64,
    /// Whether the next stage awaits an administrator's approval.
    pub awaits_approval: bool,
}

/// Lists at most `limit` expiries of a realm, users before clients, starting after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see the realm.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&LifecycleSubject>,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<ExpiryListEntry>, AbortError> {
    let read_access = access::authorize_read(view, realm, caller, Permission::ReadRealm)?;
    let is_approval_requested = last_use::get(view, realm, TimestampKey::ApprovalRequested)?.is_some();
    let build_view = |(subject, row): (LifecycleSubject, expiry::ExpiryState)| {
        let name = match &subject {
            LifecycleSubject::User(id) => read_access.user(*id)?.map(|user| user.row.user_name),
            LifecycleSubject::Client(id) => read_access.client(id)?.map(|client| client.row.client_name),
        };
        let expiry = ExpiryState {
            stage: row.stage()?,
            cause: row.cause()?,
            until_ms: row.until_ms,
            is_due: false,
            is_late: false,
            approved: row.approved,
        };
        Ok(ExpiryListEntry {
            subject,
            name: name.unwrap_or_default(),
            stage: expiry.stage,
            cause: expiry.cause,
            since_ms: row.since_ms,
            until_ms: row.until_ms,
            awaits_approval: is_approval_requested
                && expiry.needs_approval_by(view.now().0.saturating_add(RUN_WINDOW_MS)),
        })
    };
    expiry::list(view, realm, after, limit)?.into_iter().map(|stored| build_view((stored.key.1, stored.row))).collect()
}
