//! Activity tracking. A user or client is active when a token or a VOMS attribute certificate is issued for them.
//!
//! Each node collects activity in memory and writes it shortly afterwards, at most once a day for each user and client.
//! Token requests therefore never wait for it, and a crash loses only what the next use records again.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use raft_store_core::{Abort, Read, Table, Timestamp, Tx, TxDecision, View};

use crate::client::{self, registration};
use crate::ending::Whose;
use crate::ids::RealmId;
use crate::last_use::{self, LastUses, Moment};
use crate::{realm, user};

/// The maximum number of users and clients tracked between two writes. Any others are recorded at their next use.
const MAX_SEEN: usize = 100_000;
/// The minimum time between two writes for the same user or client.
const EVERY_MS: u64 = 24 * 3600 * 1000;

/// An active user or client, with its realm.
pub type Seen = (RealmId, Whose);

/// The users and clients that were active on this node since the last [`take`](Self::take).
#[derive(Default)]
pub struct Uses(Mutex<BTreeSet<Seen>>);

impl Uses {
    /// Records that a user or client is active. Never waits for the store.
    pub fn note(&self, realm: &RealmId, whose: Whose) {
        let mut seen = self.0.lock();
        if seen.len() < MAX_SEEN {
            seen.insert((realm.clone(), whose));
        }
    }

    /// Removes and returns everything recorded since the last call.
    pub fn take(&self) -> Vec<Seen> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }
}

/// Returns the users and clients whose activity has not been written within the last day.
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>, seen: &[Seen]) -> Result<Vec<Seen>, Abort> {
    let mut due = Vec::new();
    for (realm, whose) in seen {
        let is_due = match whose {
            Whose::Person(id) if view.level() >= LastUses::SINCE => {
                let last = last_use::at(view, realm, Moment::Used(*id))?;
                last.unwrap_or(Timestamp(0)).plus_ms(EVERY_MS) <= view.now()
            }
            Whose::Person(_) => false,
            Whose::Client(id) => {
                client::get(view, realm, id)?.is_some_and(|client| registration::use_is_due(&client.row, view.now()))
            }
        };
        if is_due {
            due.push((realm.clone(), whose.clone()));
        }
    }
    Ok(due)
}

/// Writes that these users and clients are active, skipping any that have been deleted.
///
/// # Errors
/// When storage fails.
pub fn write(tx: &mut Tx<'_>, due: &[Seen]) -> Result<TxDecision<()>, Abort> {
    let mut written = false;
    for (realm, whose) in due {
        written |= match whose {
            Whose::Person(id) if user::get(tx, realm, *id)?.is_some() => {
                last_use::note(tx, realm, Moment::Used(*id))?;
                true
            }
            Whose::Person(_) => false,
            Whose::Client(id) => match realm::get(tx, realm)? {
                Some(realm) => registration::note_use(tx, &realm, id)?,
                None => false,
            },
        };
    }
    Ok(if written { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
