//! Limits attempts to guess user codes, per user and per network.

use std::time::Duration;

use raft_store_core::{Abort, Read, Tx};
use serde_json::json;

use crate::access::{Allowed, Caller};
use crate::ids::{RealmId, UserId};
use crate::signin::{Account, Counter, Kind, Throttled, network};

/// The counters of wrong codes that apply to a user's next attempt.
pub(super) struct Guesses<'a> {
    realm: &'a RealmId,
    user: UserId,
    caller: &'a Caller,
    counters: [Counter; 2],
}

impl<'a> Guesses<'a> {
    pub(super) fn load(read: &impl Read, realm: &'a RealmId, user: UserId, caller: &'a Caller) -> Result<Self, Abort> {
        let network = network(caller.address);
        let counters = [
            Counter::load(read, realm, Kind::UserCodes, Some(&Account::Person(user)), &[])?,
            Counter::load(read, realm, Kind::UserCodesOfSource, None, &network)?,
        ];
        Ok(Self { realm, user, caller, counters })
    }

    /// Rejects the attempt while a delay is in force.
    pub(super) fn check(&self, read: &impl Read) -> Result<(), Throttled> {
        let wait = self.counters.iter().map(|counter| counter.row.next_ms.saturating_sub(read.now().0)).max();
        match wait.unwrap_or_default() {
            0 => Ok(()),
            wait => Err(Throttled { retry_after: Duration::from_millis(wait) }),
        }
    }

    /// Counts an attempt with an unknown code.
    pub(super) fn count(mut self, tx: &mut Tx<'_>) -> Result<(), Abort> {
        let now = tx.now().0;
        for counter in &mut self.counters {
            if counter.kind.count(&mut counter.row, now) {
                let changes = json!({"counts": counter.kind.name()});
                let allowed = Allowed::proven(self.realm, self.caller);
                allowed.record(tx, "device_code.delayed", &self.user.to_string(), changes)?;
            }
            counter.save(tx)?;
        }
        Ok(())
    }
}
