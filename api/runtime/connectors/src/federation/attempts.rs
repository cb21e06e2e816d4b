//! Coordinates one node's attempts to resolve the trust chains of stored clients. Anyone can trigger an attempt by
//! naming the client, and the attempts share their connections with those for other clients' keys.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{Mutex, OwnedMutexGuard};
use woad_identity::{ClientId, RealmId};

/// The minimum time between two attempts for a client that still works.
const EARLY_ATTEMPT_INTERVAL: Duration = Duration::from_secs(300);

/// The time at which a client's last attempt finished. It is locked during an attempt.
type LastAttempt = Arc<Mutex<Option<Instant>>>;

/// The running and recent attempts, by client.
#[derive(Default)]
pub(super) struct ResolutionAttempts(parking_lot::Mutex<HashMap<(RealmId, ClientId), LastAttempt>>);

/// A running attempt. If it is dropped without finishing, as when its request is cancelled, it does not count.
pub(super) struct RunningAttempt(OwnedMutexGuard<Option<Instant>>);

impl RunningAttempt {
    pub(super) fn finish(mut self) {
        *self.0 = Some(Instant::now());
    }
}

fn is_recent(finished: Option<Instant>) -> bool {
    finished.is_some_and(|finished| finished.elapsed() < EARLY_ATTEMPT_INTERVAL)
}

impl ResolutionAttempts {
    fn last_attempt(&self, realm: &RealmId, client: &ClientId) -> LastAttempt {
        let mut attempts = self.0.lock();
        let key = (realm.clone(), client.clone());
        if !attempts.contains_key(&key) {
            attempts
                .retain(|_, last| Arc::strong_count(last) > 1 || last.try_lock().is_ok_and(|last| is_recent(*last)));
        }
        Arc::clone(attempts.entry(key).or_default())
    }

    /// Starts an attempt for a client that still works, unless another is running or has finished recently.
    pub(super) fn start_early(&self, realm: &RealmId, client: &ClientId) -> Option<RunningAttempt> {
        let last = self.last_attempt(realm, client).try_lock_owned().ok()?;
        (!is_recent(*last)).then(|| RunningAttempt(last))
    }

    /// Starts an attempt. If another is running, waits for it to finish and returns `None`.
    pub(super) async fn start_or_wait(&self, realm: &RealmId, client: &ClientId) -> Option<RunningAttempt> {
        let arrived = Instant::now();
        let last = self.last_attempt(realm, client).lock_owned().await;
        last.is_none_or(|finished| finished <= arrived).then(|| RunningAttempt(last))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn requests_share_an_attempt_and_a_working_client_waits_for_none() {
        let attempts = ResolutionAttempts::default();
        let realm = RealmId::parse("vo").unwrap();
        let [first, second] = ["first", "second"].map(|id| ClientId::parse(id).unwrap());
        drop(attempts.start_early(&realm, &first));
        let running = attempts.start_early(&realm, &first).unwrap();
        assert!(attempts.start_early(&realm, &first).is_none() && attempts.start_early(&realm, &second).is_some());
        let finish = async {
            tokio::time::sleep(Duration::from_millis(1)).await;
            running.finish();
        };
        assert!(tokio::join!(attempts.start_or_wait(&realm, &first), finish).0.is_none());
        assert!(attempts.start_early(&realm, &first).is_none());
        assert!(attempts.start_or_wait(&realm, &first).await.is_some());
    }
}
