//! Rotates the realms' signing keys on schedule.

use std::time::{Duration, SystemTime};

use raft_store_core::{Abort, Freshness, StoreError, View};
use woad_identity::keys::{self, GeneratedKey, SigningAlg, generate};
use woad_identity::{Kid, RealmId, realm};

use super::{Job, Work};

/// The interval between checks. It uses the wall clock, like all deadlines here, which have days of slack.
const LOOK: Duration = Duration::from_secs(60);

/// The job that rotates signing keys.
#[derive(Default)]
pub(super) struct SigningKeys {
    looked: Option<SystemTime>,
}

impl Job for SigningKeys {
    const NAME: &'static str = "signing_keys";
    // Short, so that a change of the wall clock is noticed soon.
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let now = SystemTime::now();
        if self.looked.is_some_and(|last| now.duration_since(last).is_ok_and(|past| past < LOOK)) {
            return;
        }
        self.looked = Some(now);
        let found = work.store().view(&work.request(), Freshness::Local, due).await;
        let Ok(found) = found else { return work.failed() };
        for (realm, algs) in found.answer {
            if work.is_over() {
                return;
            }
            match step(work, &realm, algs).await {
                Ok(()) => work.done(),
                Err(error) => {
                    tracing::warn!(%error, %realm, "failed to rotate signing keys; will retry");
                    work.failed();
                }
            }
        }
    }
}

fn due(view: &View<'_>) -> Result<Vec<(RealmId, Vec<SigningAlg>)>, Abort> {
    let mut all = Vec::new();
    for realm in realm::list(view)? {
        all.extend(keys::due(view, &realm.key)?.map(|algs| (realm.key, algs)));
    }
    Ok(all)
}

async fn step(work: &Work, realm: &RealmId, algs: Vec<SigningAlg>) -> Result<(), StoreError> {
    let mut made = Vec::new();
    for alg in algs {
        made.extend(make(work, alg).await);
    }
    let by = work.caller();
    work.store().transact(&work.request(), |tx| keys::take_due(tx, realm, &made, &by)).await?;
    for key in made {
        tracing::info!(%realm, kid = %key.kid, alg = key.alg.name(), "the next signing key was published");
    }
    Ok(())
}

/// Generates a key. Returns `None` if no randomness is available; the next round then retries.
async fn make(work: &Work, alg: SigningAlg) -> Option<GeneratedKey> {
    let mut random = [0; 8];
    work.services.random.fill(&mut random).ok()?;
    let kid = Kid::fresh(alg.name(), random);
    // Generating an RSA key takes a few hundred ms.
    tokio::task::spawn_blocking(move || generate(alg, kid)).await.ok()?.ok()
}
