//! Examines users and clients, and collects the lifecycle actions that are due.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, RecordKey as _, UserId};

use super::candidates::FULL_SCAN_INTERVAL_MS;
use super::stages::LifecycleState;
use super::{DueAction, ExpiryTally, RUN_WINDOW_MS, load_state};

/// The result of examining some of a realm's users and clients.
#[derive(Clone, Debug, Default)]
pub struct ExpiryFindings {
    /// The actions that are due.
    pub due: Vec<DueAction>,
    /// The number of users, and how many of them are to be suspended or removed soon.
    pub users: ExpiryTally,
    /// The same numbers for clients.
    pub clients: ExpiryTally,
    /// The users who may be warned for inactivity before the next scan of all users.
    pub(super) soon_unused: Vec<UserId>,
    /// The last user examined.
    pub(super) last_user: Option<UserId>,
}

impl ExpiryFindings {
    fn record(&mut self, subject: LifecycleSubject, state: &LifecycleState) {
        let window_end_ms = state.now_ms.saturating_add(RUN_WINDOW_MS);
        let is_affected = state.expiry.is_some_and(|expiry| expiry.needs_approval_by(window_end_ms));
        if let LifecycleSubject::User(id) = subject {
            self.users.count(is_affected);
            self.last_user = Some(id);
            if state.is_usable && !state.is_exempt && state.is_unused_at(state.now_ms + FULL_SCAN_INTERVAL_MS) {
                self.soon_unused.push(id);
            }
        } else {
            self.clients.count(is_affected);
        }
        let approved = state.expiry.is_some_and(|expiry| expiry.approved);
        self.due.extend(state.next_action().map(|action| DueAction { subject, action, approved }));
    }

    /// Adds the findings about other users and clients.
    pub(super) fn merge(&mut self, other: Self) {
        self.due.extend(other.due);
        self.users.merge(other.users);
        self.clients.merge(other.clients);
        self.soon_unused.extend(other.soon_unused);
    }
}

/// Examines at most `limit` users of a realm, starting after `after`.
///
/// # Errors
/// When storage fails, or the caller may not see the users.
pub fn scan_users(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    after: Option<UserId>,
    limit: usize,
    caller: &Caller,
) -> Result<ExpiryFindings, AbortError> {
    let mut findings = ExpiryFindings::default();
    for user in access::authorize_read(view, &realm.key, caller, Permission::ReadRealm)?.users(after, limit)? {
        findings.record(LifecycleSubject::User(user.id()), &load_state::for_user(view, realm, &user)?);
    }
    Ok(findings)
}

/// Examines those of these users and clients that still exist.
pub(super) fn examine(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    subjects: impl Iterator<Item = LifecycleSubject>,
    caller: &Caller,
) -> Result<ExpiryFindings, AbortError> {
    let reader = access::authorize_read(view, &realm.key, caller, Permission::ReadRealm)?;
    let mut findings = ExpiryFindings::default();
    for subject in subjects {
        let state = match &subject {
            LifecycleSubject::User(id) => reader.user(*id)?.map(|user| load_state::for_user(view, realm, &user)),
            LifecycleSubject::Client(id) => {
                reader.client(id)?.map(|client| load_state::for_client(view, realm, &client, caller))
            }
        };
        if let Some(state) = state.transpose()? {
            findings.record(subject, &state);
        }
    }
    Ok(findings)
}
