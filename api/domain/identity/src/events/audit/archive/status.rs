//! The size of each chain and the state of its archive, for operators.

use raft_store_core::{AbortError, AuditChain, Read, Table as _, Tx, TxDecision, View};
use schemars::JsonSchema;
use serde::Serialize;

use super::lookup::find_part_after;
use super::record::{Archive, ArchiveFailure, ArchiveFailures};
use super::tasks::list_parts_elsewhere;
use crate::access::Caller;
use crate::events::audit::Retentions;
use crate::ids::RealmId;
use crate::realms::realm;

/// The number of stored events from which on operators are advised to bound a chain.
pub const LARGE_CHAIN_EVENTS: u64 = 1_000_000;

/// The size of an audit chain and the state of its archive.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct AuditChainStatus {
    /// The chain's name: a realm ID, or empty for the cluster's chain.
    pub chain: String,
    /// The number of events in the store.
    pub stored_events: u64,
    /// Whether the store has a million events or more, and neither archiving nor a retention period limits them.
    pub is_too_large: bool,
    /// The retention period in days; null if events are never pruned.
    pub keep_days: Option<u32>,
    /// The age at which events are archived, in seconds; null if archiving is off.
    pub after_seconds: Option<u32>,
    /// The number of archived events.
    pub archived_events: u64,
    /// The number of archived parts.
    pub parts: u64,
    /// The total size of those parts at the backup target.
    pub archived_bytes: u64,
    /// Whether some parts have yet to be copied from an earlier backup target, or from the cluster before a restore.
    pub has_parts_elsewhere: bool,
    /// The reasons why archiving or an erasure cannot proceed.
    pub failures: Vec<String>,
}

impl AuditChainStatus {
    /// Returns whether an operator should be told about this chain.
    #[must_use]
    pub fn needs_attention(&self) -> bool {
        self.is_too_large || self.has_parts_elsewhere || !self.failures.is_empty()
    }

    fn load(view: &View<'_>, chain: &AuditChain, cluster: &str) -> Result<Self, AbortError> {
        let name = chain.name().to_owned();
        let archive = Archive::load(view, chain)?;
        let stored_events = view.audit_head(&name)?.count.saturating_sub(view.audit_base(&name)?.head.count);
        let keep_days = view.get::<Retentions>(&name)?.map(|stored| stored.row.keep_days);
        let after_seconds = Some(archive.after_seconds).filter(|seconds| *seconds != 0);
        let oldest = if archive.parts == 0 { None } else { find_part_after(view, chain, 0)? };
        let failures = list_failure_reasons(view, &name)?;
        Ok(Self {
            chain: name,
            stored_events,
            is_too_large: stored_events >= LARGE_CHAIN_EVENTS && keep_days.is_none() && after_seconds.is_none(),
            keep_days,
            after_seconds,
            archived_events: oldest.map_or(0, |part| (archive.last_event + 1).saturating_sub(part.first_event)),
            parts: archive.parts,
            archived_bytes: archive.bytes,
            has_parts_elsewhere: archive.parts > 0 && !list_parts_elsewhere(view, chain, cluster, 1)?.is_empty(),
            failures,
        })
    }
}

/// Lists the reasons why jobs fail on a chain's archive. Of several messages that end with the same cause, it keeps the
/// longest, which also states the consequence.
fn list_failure_reasons(view: &View<'_>, chain: &String) -> Result<Vec<String>, AbortError> {
    let mut failures = view.scan::<ArchiveFailures>(chain, None, usize::MAX)?;
    failures.sort_by_key(|failure| std::cmp::Reverse(failure.row.message.len()));
    let mut reasons: Vec<String> = Vec::new();
    for failure in failures {
        if !reasons.iter().any(|reason| reason.ends_with(&failure.row.message)) {
            reasons.push(failure.row.message);
        }
    }
    Ok(reasons)
}

/// Returns the status of the cluster's chain, and of the chain of each realm that is in service or can be recovered.
/// Reads no events. `cluster` is this cluster's ID.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn list_chains(view: &View<'_>, cluster: &str, caller: &Caller) -> Result<Vec<AuditChainStatus>, AbortError> {
    caller.require_operator()?;
    let mut chains = vec![AuditChainStatus::load(view, &AuditChain::Cluster, cluster)?];
    for stored in realm::list_recoverable(view)? {
        let mut status = AuditChainStatus::load(view, &AuditChain::Realm(stored.key.to_string()), cluster)?;
        // A deleted realm does not grow, and has no job that could succeed.
        if stored.row.deletion.is_some() {
            status.is_too_large = false;
            status.failures.clear();
        }
        chains.push(status);
    }
    Ok(chains)
}

/// Returns whether a job fails on the archive of the cluster or of a realm that is in service.
///
/// # Errors
/// When storage fails.
pub fn has_failures(view: &View<'_>) -> Result<bool, AbortError> {
    for failure in view.scan::<ArchiveFailures>(&(), None, usize::MAX)? {
        let Ok(id) = RealmId::parse(&failure.key.0) else { return Ok(true) };
        if realm::get(view, &id)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the reason why a job currently fails on a chain's archive.
///
/// # Errors
/// When storage fails.
pub fn load_failure(read: &dyn Read, chain: &AuditChain, job: &str) -> Result<Option<String>, AbortError> {
    if read.level() < ArchiveFailures::SINCE {
        return Ok(None);
    }
    Ok(read.get::<ArchiveFailures>(&(chain.name().to_owned(), job.to_owned()))?.map(|failure| failure.row.message))
}

/// Saves the reason why a job fails on a chain's archive, or with `None` removes it.
///
/// # Errors
/// When storage fails.
pub fn save_failure(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    job: &str,
    message: Option<&str>,
) -> Result<TxDecision<()>, AbortError> {
    let key = (chain.name().to_owned(), job.to_owned());
    if let Some(message) = message {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ArchiveFailures>(key, ArchiveFailure { message: message.to_owned() })?;
    } else {
        tx.delete::<ArchiveFailures>(&key)?;
    }
    Ok(TxDecision::Commit(()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{TestRealm, root};

    #[test]
    fn cause_that_stops_two_jobs_is_listed_once() {
        let fixture = TestRealm::new();
        let chain = AuditChain::Realm("vo".to_owned());
        let save_and_list = |job: &str, message: &str| {
            fixture.store.run(|tx| save_failure(tx, &chain, job, Some(message))).unwrap();
            fixture.store.with_view(|view| list_chains(view, "cluster", &root())).unwrap().remove(1).failures
        };
        let stalled = "an erasure cannot be completed: no space is left";
        assert_eq!(save_and_list("audit_archive", "no space is left"), ["no space is left"]);
        assert_eq!(save_and_list("erasures", stalled), [stalled]);
        assert_eq!(save_and_list("audit_archive", "access is denied"), [stalled, "access is denied"]);
    }
}
