//! Activity tracking. A user or client is active when a token or a VOMS attribute certificate is issued for them.
//!
//! Each node collects activity in memory and writes it shortly afterwards, at most once a day for each user and client.
//! Token requests therefore never wait for it, and a crash loses only what the next use records again.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use raft_store_core::{AbortError, DAY_MS, Read, Table, Timestamp, Tx, TxDecision, View};

use crate::clients::client::{self, registration};
use crate::ids::RealmId;
use crate::lifecycle::expiry::LifecycleSubject;
use crate::lifecycle::last_use::{self, LastUses, TimestampKey};
use crate::realms::realm;
use crate::users::user;

/// The maximum number of users and clients tracked between two writes. Any others are recorded at their next use.
const MAX_TRACKED: usize = 100_000;
/// The minimum time between two writes for the same user or client.
const WRITE_INTERVAL_MS: u64 = DAY_MS;

/// An active user or client, with its realm.
pub type ActiveSubject = (RealmId, LifecycleSubject);

/// The users and clients that were active on this node since the last [`drain`](Self::drain).
#[derive(Default)]
pub struct ActivityTracker(Mutex<BTreeSet<ActiveSubject>>);

impl ActivityTracker {
    /// Records that a user or client is active. Never waits for the store.
    pub fn record(&self, realm: &RealmId, subject: LifecycleSubject) {
        let mut active = self.0.lock();
        if active.len() < MAX_TRACKED {
            active.insert((realm.clone(), subject));
        }
    }

    /// Removes and returns everything recorded since the last call.
    pub fn drain(&self) -> Vec<ActiveSubject> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }
}

/// Returns the users and clients whose activity has not been written within the last day.
///
/// # Errors
/// When storage fails.
pub fn filter_due(view: &View<'_>, active: &[ActiveSubject]) -> Result<Vec<ActiveSubject>, AbortError> {
    let mut due_subjects = Vec::new();
    for (realm, subject) in active {
        let is_due = match subject {
            LifecycleSubject::User(id) if view.level() >= LastUses::SINCE => {
                let last = last_use::get(view, realm, TimestampKey::Used(*id))?;
                last.unwrap_or(Timestamp(0)).plus_ms(WRITE_INTERVAL_MS) <= view.now()
            }
            LifecycleSubject::User(_) => false,
            LifecycleSubject::Client(id) => client::get(view, realm, id)?
                .is_some_and(|client| registration::should_record_use(&client.row, view.now())),
        };
        if is_due {
            due_subjects.push((realm.clone(), subject.clone()));
        }
    }
    Ok(due_subjects)
}

/// Writes that these users and clients are active, skipping any that have been deleted.
///
/// # Errors
/// When storage fails.
pub fn write(tx: &mut Tx<'_>, due_subjects: &[ActiveSubject]) -> Result<TxDecision<()>, AbortError> {
    let mut written = false;
    for (realm, subject) in due_subjects {
        written |= match subject {
            LifecycleSubject::User(id) if user::get(tx, realm, *id)?.is_some() => {
                last_use::record(tx, realm, TimestampKey::Used(*id))?;
                true
            }
            LifecycleSubject::User(_) => false,
            LifecycleSubject::Client(id) => match realm::get(tx, realm)? {
                Some(realm) => registration::record_use(tx, &realm, id)?,
                None => false,
            },
        };
    }
    Ok(if written { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
