//! Rotates the realms' signing keys on schedule.

use std::time::{Duration, SystemTime};

use raft_store_core::StoreError;
use tokio::sync::Mutex;
use woad_identity::tokens::keys::{self, GeneratedKey, SigningAlg, generate};
use woad_identity::{Kid, RealmId};

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::signing_keys";

/// The interval between checks. It uses the wall clock, like all deadlines here, which have days of slack.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// Realms take turns to generate a key, so that many rotations at the same time use only one CPU.
static KEY_GENERATION: Mutex<()> = Mutex::const_new(());

/// The job that rotates signing keys.
#[derive(Default)]
pub(super) struct KeyRotationJob {
    last_check: Option<SystemTime>,
}

impl RealmJob for KeyRotationJob {
    const NAME: &'static str = "signing_keys";
    // Short, so that a change of the wall clock is noticed soon.
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let now = SystemTime::now();
        if self.last_check.is_some_and(|last| now.duration_since(last).is_ok_and(|elapsed| elapsed < CHECK_INTERVAL)) {
            return Ok(());
        }
        self.last_check = Some(now);
        let Some(algs) = ctx.read(|view| keys::find_due_algorithms(view, realm)).await? else { return Ok(()) };
        match rotate_keys(ctx, realm, algs).await {
            Ok(()) => ctx.record_success(),
            Err(error) => {
                tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to rotate signing keys; will retry");
                ctx.record_failure();
            }
        }
        Ok(())
    }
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
    let _turn = KEY_GENERATION.lock().await;
    tokio::task::spawn_blocking(move || generate(alg, kid)).await.ok()?.ok()
}
