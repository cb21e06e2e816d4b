//! Rotates the realms' signing keys on schedule.

use std::time::{Duration, SystemTime};

use raft_store_core::{AbortError, Freshness, StoreError, View};
use woad_identity::realms::realm;
use woad_identity::tokens::keys::{self, GeneratedKey, SigningAlg, generate};
use woad_identity::{Kid, RealmId};

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::signing_keys";

/// The interval between checks. It uses the wall clock, like all deadlines here, which have days of slack.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// The job that rotates signing keys.
#[derive(Default)]
pub(super) struct KeyRotationJob {
    last_check: Option<SystemTime>,
}

impl Job for KeyRotationJob {
    const NAME: &'static str = "signing_keys";
    // Short, so that a change of the wall clock is noticed soon.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let now = SystemTime::now();
        if self.last_check.is_some_and(|last| now.duration_since(last).is_ok_and(|elapsed| elapsed < CHECK_INTERVAL)) {
            return;
        }
        self.last_check = Some(now);
        let view_result = ctx.store().view(&ctx.request(), Freshness::Local, find_due).await;
        let Ok(due_rotations) = view_result else { return ctx.record_failure() };
        for (realm, algs) in due_rotations.value {
            if ctx.is_cancelled() {
                return;
            }
            match rotate_keys(ctx, &realm, algs).await {
                Ok(()) => ctx.record_success(),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to rotate signing keys; will retry");
                    ctx.record_failure();
                }
            }
        }
    }
}

fn find_due(view: &View<'_>) -> Result<Vec<(RealmId, Vec<SigningAlg>)>, AbortError> {
    let mut due_rotations = Vec::new();
    for realm in realm::list(view)? {
        due_rotations.extend(keys::find_due_algorithms(view, &realm.key)?.map(|algs| (realm.key, algs)));
    }
    Ok(due_rotations)
}

async fn rotate_keys(ctx: &JobContext, realm: &RealmId, algs: Vec<SigningAlg>) -> Result<(), StoreError> {
    let mut new_keys = Vec::new();
    for alg in algs {
        new_keys.extend(generate_key(ctx, alg).await);
    }
    let caller = ctx.caller();
    ctx.store().transact(&ctx.request(), |tx| keys::apply_due_rotation(tx, realm, &new_keys, &caller)).await?;
    for key in new_keys {
        tracing::info!(target: LOG_TARGET, %realm, kid = %key.kid, alg = key.alg.name(), "the next signing key was published");
    }
    Ok(())
}

/// Generates a key. Returns `None` if no randomness is available; the next round then retries.
async fn generate_key(ctx: &JobContext, alg: SigningAlg) -> Option<GeneratedKey> {
    let mut random = [0; 8];
    ctx.services.random.fill(&mut random).ok()?;
    let kid = Kid::from_random(alg.name(), random);
    // Generating an RSA key takes a few hundred ms.
    tokio::task::spawn_blocking(move || generate(alg, kid)).await.ok()?.ok()
}
