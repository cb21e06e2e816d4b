//! Limits attempts to guess user codes, per user and per network.

use std::time::Duration;

use raft_store_core::{AbortError, Read, Tx};
use serde_json::json;

use crate::access::{Caller, WriteAccess};
use crate::authentication::signin::{AttemptTarget, CounterKind, ThrottleCounter, ThrottledError, network_prefix};
use crate::ids::{RealmId, UserId};

/// The counters of wrong codes that apply to a user's next attempt.
pub(super) struct UserCodeThrottle<'a> {
    realm: &'a RealmId,
    user: UserId,
    caller: &'a Caller,
    counters: [ThrottleCounter; 2],
}

impl<'a> UserCodeThrottle<'a> {
    pub(super) fn load(
        read: &dyn Read,
        realm: &'a RealmId,
        user: UserId,
        caller: &'a Caller,
    ) -> Result<Self, AbortError> {
        let network = network_prefix(caller.ip);
        let counters = [
            ThrottleCounter::load(read, realm, CounterKind::UserCodes, Some(&AttemptTarget::User(user)), &[])?,
            ThrottleCounter::load(read, realm, CounterKind::UserCodesByNetwork, None, &network)?,
        ];
        Ok(Self { realm, user, caller, counters })
    }

    /// Rejects the attempt while a delay is in force.
    pub(super) fn check(&self, read: &dyn Read) -> Result<(), ThrottledError> {
        let wait = self.counters.iter().map(|counter| counter.row.blocked_until_ms.saturating_sub(read.now().0)).max();
        match wait.unwrap_or_default() {
            0 => Ok(()),
            wait => Err(ThrottledError { retry_after: Duration::from_millis(wait) }),
        }
    }

    /// Counts an attempt with an unknown code.
    pub(super) fn record_failure(mut self, tx: &mut Tx<'_>) -> Result<(), AbortError> {
        let now = tx.now().0;
        for counter in &mut self.counters {
            if counter.kind.count_attempt(&mut counter.row, now) {
                let changes = json!({"counts": counter.kind.name()});
                let write_access = WriteAccess::from_verified_secret(self.realm, self.caller);
                write_access.record_event(tx, "device_code.delayed", &self.user.to_string(), changes)?;
            }
            counter.save(tx)?;
        }
        Ok(())
    }
}
