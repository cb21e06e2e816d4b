//! Who was active: a program got a token for them, or a grid site's user an attribute certificate.
//!
//! Each node gathers them in memory, and writes them down a little later, each person and client once a day at most. So tokens
//! wait for nothing, and a crash loses what the next use tells again.

use std::collections::BTreeSet;

use parking_lot::Mutex;
use raft_store_core::{Abort, Read, Table, Timestamp, Tx, TxDecision, View};

use crate::client::{self, registration};
use crate::ending::Whose;
use crate::ids::RealmId;
use crate::last_use::{self, LastUses, Moment};
use crate::{realm, user};

/// People and clients that are remembered between two writes; what is beyond is told by its next use.
const MAX_SEEN: usize = 100_000;
/// A use is written down again after this time.
const EVERY_MS: u64 = 24 * 3600 * 1000;

/// Someone of a realm.
pub type Seen = (RealmId, Whose);

/// Who was active at this node since the last [`take`](Self::take).
#[derive(Default)]
pub struct Uses(Mutex<BTreeSet<Seen>>);

impl Uses {
    /// Notes that somebody is active. Never waits for the store.
    pub fn note(&self, realm: &RealmId, whose: Whose) {
        let mut seen = self.0.lock();
        if seen.len() < MAX_SEEN {
            seen.insert((realm.clone(), whose));
        }
    }

    /// Those noted since the last call.
    pub fn take(&self) -> Vec<Seen> {
        std::mem::take(&mut *self.0.lock()).into_iter().collect()
    }
}

/// Those of whom no use was written down within a day.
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

/// Writes down that they are active. Whoever is deleted at this moment is left out.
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
