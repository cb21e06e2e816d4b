//! Checkpoints: signed heads of audit chains, and pruning of the old events behind them.

use data_encoding::HEXLOWER;
use raft_store_core::audit::{ChainHead, MAX_PRUNED};
use raft_store_core::{AbortError, AuditChain, Read, SealedValue, Timestamp, Tx, TxDecision, View};
use serde_json::json;

use super::record::{AuditKey, AuditKeys, Checkpoint, Checkpoints, Retentions};
use super::retention::{PruneLimit, is_prunable};
use super::{index, redaction};
use crate::ids::Kid;
use crate::tokens::keys::{GeneratedKey, KeyError, SignError, Signer, SigningAlg, generate};

/// Number of new events after which a chain's head is signed immediately.
pub const CHECKPOINT_AFTER_EVENTS: u64 = 1_000;
/// Milliseconds of cluster time after which a chain's head is signed if there are new events.
pub const CHECKPOINT_AFTER_MS: u64 = 60_000;

/// A maintenance action on a chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckpointAction {
    /// Sign the chain's head.
    Checkpoint,
    /// Remove the chain's oldest events.
    Prune {
        /// The number of the first event to remove.
        first_event: u64,
    },
}

/// An action that is due for a chain, with the head to sign for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckpointTask {
    /// The chain to act on.
    pub chain: AuditChain,
    /// The action to perform.
    pub action: CheckpointAction,
    /// The head to sign: the chain's current head, or the head after the last event to remove.
    pub head: ChainHead,
    /// The time at which the task was found to be due.
    pub due_at: Timestamp,
}

/// The data needed to verify a chain, and the chain's retention.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChainVerificationInfo {
    /// The newest checkpoint.
    pub checkpoint: Option<String>,
    /// The verification keys, as JWKs.
    pub keys: Vec<String>,
    /// The retention in days; `None` keeps events forever.
    pub keep_days: Option<u32>,
}

/// Loads the newest checkpoint of a chain, the keys that verify it, and the retention.
///
/// # Errors
/// When storage fails.
pub fn load_verification_info(read: &dyn Read, chain: &AuditChain) -> Result<ChainVerificationInfo, AbortError> {
    let name = chain.name().to_owned();
    Ok(ChainVerificationInfo {
        checkpoint: read.get::<Checkpoints>(&name)?.map(|stored| stored.row.jws),
        keys: read.get::<AuditKeys>(&())?.map(|stored| stored.row.public_jwk).into_iter().collect(),
        keep_days: read.get::<Retentions>(&name)?.map(|stored| stored.row.keep_days),
    })
}

/// Returns the next task that is due for a chain, if any.
///
/// # Errors
/// When storage fails.
pub fn next_task(view: &View<'_>, chain: &AuditChain) -> Result<Option<CheckpointTask>, AbortError> {
    let now = view.now();
    let name = chain.name().to_owned();
    let build_task = |action, head| Some(CheckpointTask { chain: chain.clone(), action, head, due_at: now });
    let head = view.audit_head(chain.name())?;
    let last = view.get::<Checkpoints>(&name)?.map_or_default(|stored| stored.row);
    let new_events = head.count.saturating_sub(last.count);
    if new_events >= CHECKPOINT_AFTER_EVENTS
        || (new_events > 0 && now.0 >= last.at_ms.saturating_add(CHECKPOINT_AFTER_MS))
    {
        return Ok(build_task(CheckpointAction::Checkpoint, head));
    }
    let Some(limit) = PruneLimit::load(view, chain)? else { return Ok(None) };
    let from = view.audit_base(chain.name())?.head.count + 1;
    if !is_prunable(view, chain, from)? {
        return Ok(None);
    }
    let unindexed = index::first_indexed_event(view, chain)?.map_or(MAX_PRUNED, |first| first.saturating_sub(from));
    let oldest =
        view.audit_events(chain.name(), from, usize::try_from(unindexed.min(MAX_PRUNED)).unwrap_or_default())?;
    let last = oldest.iter().take_while(|event| limit.includes(event)).last();
    Ok(last.and_then(|last| {
        build_task(CheckpointAction::Prune { first_event: from }, ChainHead { count: last.number, digest: last.head })
    }))
}

/// Generates the key that signs checkpoints, for a cluster that has none.
///
/// # Errors
/// When key generation fails.
pub fn generate_key(random: &[u8; 8]) -> Result<GeneratedKey, KeyError> {
    let kid = Kid::parse(&format!("audit-{:016x}", u64::from_be_bytes(*random))).map_err(|_| KeyError)?;
    generate(SigningAlg::Es256, kid)
}

/// Stores the key, if there is none yet.
///
/// # Errors
/// Only an [`AbortError`], which the caller should propagate.
pub fn store_key(tx: &mut Tx<'_>, key: &GeneratedKey) -> Result<TxDecision<()>, AbortError> {
    if tx.get::<AuditKeys>(&())?.is_some() {
        return Ok(TxDecision::NoWrite(()));
    }
    let SealedValue(private_key) = tx.seal::<AuditKeys>(&(), &key.private_key)?;
    let row = AuditKey { kid: key.kid.to_string(), public_jwk: key.public_jwk.clone(), private_key };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AuditKeys>((), row)?;
    Ok(TxDecision::Commit(()))
}

/// Signs the head of a task. Returns `None` if the cluster has no key yet.
///
/// # Errors
/// Inner error: when signing fails. Outer error: when storage fails, or the node is sealed.
pub fn sign_head(read: &dyn Read, task: &CheckpointTask) -> Result<Option<Result<String, SignError>>, AbortError> {
    let Some(stored) = read.get::<AuditKeys>(&())? else { return Ok(None) };
    let private = read.unseal::<AuditKeys>(&(), &SealedValue(stored.row.private_key))?;
    let kid = Kid::parse(&stored.row.kid).map_err(|_| AbortError::corrupt("audit key"))?;
    let signer = Signer::parse(SigningAlg::Es256, kid, &private).map_err(|_| AbortError::corrupt("audit key"))?;
    let digest = HEXLOWER.encode(&task.head.digest);
    let claims = json!({
        "purpose": "audit-checkpoint",
        "chain": task.chain.name(),
        "count": task.head.count,
        "head": digest,
        "at_ms": task.due_at.0,
    });
    Ok(Some(signer.sign_jwt(claims.to_string().as_bytes())))
}

/// Stores a signed checkpoint, or removes the events before it.
///
/// # Errors
/// Only an [`AbortError`], which the caller should propagate.
pub fn apply_task(tx: &mut Tx<'_>, task: &CheckpointTask, jws: &str) -> Result<TxDecision<()>, AbortError> {
    let name = task.chain.name().to_owned();
    match task.action {
        CheckpointAction::Checkpoint => {
            if tx.get::<Checkpoints>(&name)?.is_some_and(|stored| stored.row.count >= task.head.count) {
                return Ok(TxDecision::NoWrite(()));
            }
            let row = Checkpoint { count: task.head.count, at_ms: task.due_at.0, jws: jws.to_owned() };
            let _ = tx.put::<Checkpoints>(name, row)?;
        }
        CheckpointAction::Prune { first_event: from } => {
            // In the meantime, an operator may have removed the retention, or a part may have been archived.
            let is_due = PruneLimit::load(tx, &task.chain)?.is_some_and(|limit| match limit {
                PruneLimit::Archived(last) => task.head.count <= last,
                PruneLimit::Before(_) => true,
            });
            if !is_due || !index::allow_pruning(tx, &task.chain, task.head.count)? {
                return Ok(TxDecision::NoWrite(()));
            }
            (from..=task.head.count).try_for_each(|number| redaction::remove(tx, &task.chain, number))?;
            tx.prune_audit(&task.chain, from, task.head.count, jws.as_bytes().to_vec());
        }
    }
    Ok(TxDecision::Commit(()))
}

#[cfg(test)]
mod tests {
    use base64::Engine;
    use base64::prelude::BASE64_URL_SAFE_NO_PAD;
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{DAY_MS, EncodedEvent};

    use super::super::set_retention;
    use super::*;
    use crate::Caller;

    const START: u64 = 1_800_000_000_000;

    fn chain() -> AuditChain {
        AuditChain::Realm("vo".to_owned())
    }

    fn append_events(store: &MemoryStore, times: usize) {
        for _ in 0..times {
            store
                .run(|tx| {
                    tx.audit(&chain(), EncodedEvent(b"{}".to_vec()));
                    Ok(TxDecision::Commit(()))
                })
                .unwrap();
        }
    }

    fn pending_task(store: &MemoryStore) -> Option<CheckpointTask> {
        store.with_view(|view| next_task(view, &chain())).unwrap()
    }

    fn run_next_task(store: &MemoryStore) -> String {
        let task = pending_task(store).unwrap();
        let jws = store.with_view(|view| sign_head(view, &task)).unwrap().unwrap().unwrap();
        store.run(|tx| apply_task(tx, &task, &jws)).unwrap();
        jws
    }

    fn store_with_key() -> std::sync::Arc<MemoryStore> {
        let store = MemoryStore::new(Timestamp(START), crate::tables());
        let key = generate_key(&[7; 8]).unwrap();
        store.run(|tx| store_key(tx, &key)).unwrap();
        store
    }

    #[test]
    fn a_changed_head_is_signed_once_a_minute_or_every_thousand_events() {
        let store = store_with_key();
        assert_eq!(pending_task(&store), None, "nothing to sign");
        append_events(&store, 1);
        let jws = run_next_task(&store);
        let info = store.with_view(|view| load_verification_info(view, &chain())).unwrap();
        assert_eq!(info.checkpoint.as_deref(), Some(jws.as_str()));
        let payload = BASE64_URL_SAFE_NO_PAD.decode(jws.split('.').nth(1).unwrap()).unwrap();
        let claims: serde_json::Value = serde_json::from_slice(&payload).unwrap();
        assert_eq!((&claims["chain"], &claims["count"]), (&json!("vo"), &json!(1)));
        assert_eq!(info.keys.len(), 1);

        append_events(&store, 2);
        assert_eq!(pending_task(&store), None, "less than a minute has passed");
        store.set_now(Timestamp(START + CHECKPOINT_AFTER_MS));
        assert_eq!(pending_task(&store).unwrap().head.count, 3);
        run_next_task(&store);
        assert_eq!(pending_task(&store), None);
        append_events(&store, 1_000);
        assert_eq!(pending_task(&store).unwrap().head.count, 1_003);
    }

    #[test]
    fn events_past_the_retention_are_pruned_behind_a_checkpoint_in_bounded_steps() {
        let store = store_with_key();
        append_events(&store, 300);
        store.set_now(Timestamp(START + 2 * DAY_MS));
        append_events(&store, 5);
        run_next_task(&store);
        assert_eq!(pending_task(&store), None, "events are kept indefinitely by default");
        let realm = crate::RealmId::parse("vo").unwrap();
        store.run(|tx| set_retention(tx, &chain(), Some(1), &Caller::system())).unwrap();
        let mut pruned_counts = Vec::new();
        while let Some(task) = pending_task(&store) {
            let jws = run_next_task(&store);
            if task.action != CheckpointAction::Checkpoint {
                pruned_counts.push(task.head.count);
                let base = store.with_view(|view| view.audit_base(realm.as_str())).unwrap();
                assert_eq!((base.head, base.checkpoint), (task.head, jws.into_bytes()));
            }
        }
        assert_eq!(pruned_counts, [256, 300]);
        let (base, remaining_events, head) = store
            .with_view(|view| Ok((view.audit_base("vo")?, view.audit_events("vo", 1, 999)?, view.audit_head("vo")?)))
            .unwrap();
        assert_eq!(remaining_events.len(), 6, "five events, and the event that records the retention setting");
        assert_eq!(remaining_events.iter().try_fold(base.head, |head, event| event.verify_after(head)), Some(head));
    }
}
