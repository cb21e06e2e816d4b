//! Rebuilds the two states that a restore needs: the state at the restore point, and the last known state.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use raft_store::RecoveryBundle;
use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::restore::{RestoreOutcome, RestoreSession, RestoreStateKind};
use raft_store::recovery::{RebuiltState, RecoveryStep, ReplayLimit};
use raft_store::trust::ClusterKey;
use raft_store_core::{AbortError, Revision, Timestamp, Tx, View};
use woad_backup::{BackupKeyRing, BackupTarget, open_segment};
use woad_identity::realms::realm;
use woad_identity::restore::{
    ExtractOmissions, Inventory, RestorePlan, RevocationKind, build_inventory, extract_omissions,
};
use woad_identity::tokens::token;
use woad_identity::{Caller, cluster_settings, restore};

use super::audit_chains::AuditChainCheck;
use super::parse_restore_point::RestorePoint;
use super::plan::{ReplayPath, ReplayPlan};
use super::report::RestoreReport;
use super::verify_replay::ReplayProof;
use super::{RestoreArgs, RestoreCommandError, parts};

/// The interval between progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

/// The state at the restore point and the last known state.
pub(super) struct RebuiltStates {
    pub(super) at_restore_point: RebuiltState,
    pub(super) last_known: RebuiltState,
}

/// The records and audit chains of the state at the restore point, as a report describes them.
#[derive(Default)]
pub(super) struct StateContents {
    pub(super) inventory: Inventory,
    pub(super) chains: AuditChainCheck,
    extract_omissions: BTreeMap<String, ExtractOmissions>,
    later_restrictions: Vec<restore::LaterRestriction>,
}

/// Reports the progress of reading a backup on standard error.
struct ReadProgress {
    started: Instant,
    last_report: Instant,
    total: u64,
    done: u64,
}

impl ReadProgress {
    fn for_path(path: &ReplayPath<'_>) -> Self {
        let total = path.backup.sealed_bytes + path.log.iter().map(|segment| segment.sealed_bytes).sum::<u64>();
        Self { started: Instant::now(), last_report: Instant::now(), total, done: 0 }
    }

    fn advance(&mut self, bytes: u64) {
        self.done += bytes;
        if self.last_report.elapsed() < PROGRESS_INTERVAL {
            return;
        }
        self.last_report = Instant::now();
        let done = self.done.max(1);
        let total = self.total.max(self.done);
        let spent = self.started.elapsed().as_secs();
        let seconds_left = spent.saturating_mul(total - done) / done;
        let mib = 1024 * 1024;
        let rate = done / spent.max(1) / 1024 / 1024;
        // If standard error is closed, there is nowhere to report that.
        let _ = writeln!(
            io::stderr(),
            "read {} of {} MiB, {rate} MiB/s, about {seconds_left} s left",
            done / mib,
            total.div_ceil(mib)
        );
    }
}

/// Reads and verifies a backup, then replays the following log up to `until`.
pub(super) async fn load_state(
    mut state: raft_store::recovery::StateLoader,
    target: &BackupTarget,
    path: &ReplayPath<'_>,
    until: Option<RestorePoint>,
    keys: &BackupKeyRing,
) -> Result<RebuiltState, RestoreCommandError> {
    let mut progress = ReadProgress::for_path(path);
    let mut opened = parts::open_ahead(target, path.backup, keys);
    while let Some(opened) = opened.next().await {
        let (part, plaintext) = opened?;
        let loaded = tokio::task::block_in_place(|| state.load_piece(&part.section, &mut plaintext.as_slice()));
        loaded.map_err(|error| {
            RestoreCommandError::UnusablePart(format!("{}/{}: {error}", path.backup.manifest.name, part.name))
        })?;
        progress.advance(part.sealed_bytes);
    }
    let mut state = tokio::task::block_in_place(|| state.finish())?;
    replay(&mut state, target, path, until, keys, &mut progress).await?;
    Ok(state)
}

async fn replay(
    state: &mut RebuiltState,
    target: &BackupTarget,
    path: &ReplayPath<'_>,
    until: Option<RestorePoint>,
    keys: &BackupKeyRing,
    progress: &mut ReadProgress,
) -> Result<(), RestoreCommandError> {
    let until = match until {
        None => ReplayLimit::End,
        Some(RestorePoint::Index(index)) => ReplayLimit::Index(index),
        Some(RestorePoint::Time(time)) => ReplayLimit::Time(time),
    };
    for segment in &path.log {
        let sealed = target.read_segment(segment).await?;
        let reached_end = tokio::task::block_in_place(|| {
            let opened = open_segment(keys, segment, &sealed);
            let (_, plaintext) =
                opened.map_err(|error| RestoreCommandError::damaged(&segment.name, &segment.name, &error))?;
            Ok::<_, RestoreCommandError>(state.replay(&mut plaintext.as_slice(), until)?)
        })?;
        progress.advance(segment.sealed_bytes);
        if reached_end {
            break;
        }
    }
    Ok(())
}

/// Rebuilds both states, and unseals their sealed fields with one of the cluster keys.
pub(super) async fn rebuild_states(
    restoring: &RestoreSession,
    target: &BackupTarget,
    plan: &ReplayPlan<'_>,
    keys: &BackupKeyRing,
    latest: &[ClusterKey],
) -> Result<RebuiltStates, RestoreCommandError> {
    let point = load_state(
        restoring.load(RestoreStateKind::RestorePoint)?,
        target,
        &plan.to_restore_point,
        plan.restore_point,
        keys,
    )
    .await?;
    let last = if let Some(path) = &plan.to_last_known {
        load_state(restoring.load(RestoreStateKind::LastKnown)?, target, path, None, keys).await?
    } else {
        let mut last = tokio::task::block_in_place(|| point.branch())?;
        replay(
            &mut last,
            target,
            &plan.to_restore_point,
            None,
            keys,
            &mut ReadProgress::for_path(&plan.to_restore_point),
        )
        .await?;
        last
    };
    point.unseal(latest)?;
    last.unseal(latest)?;
    Ok(RebuiltStates { at_restore_point: point, last_known: last })
}

/// The changes that the restore makes to the state at the restore point.
pub(super) struct RestoreChanges {
    pub(super) plan: RestorePlan,
    /// The log entry and time of the restore point.
    pub(super) point: (Revision, Timestamp),
}

impl RestoreChanges {
    /// Builds the report of what was restored, with the read and write times in seconds.
    pub(super) fn to_report(
        &self,
        plan: &ReplayPlan<'_>,
        StateContents { inventory, chains, extract_omissions, later_restrictions }: StateContents,
        proof: Option<ReplayProof>,
        read_seconds: f64,
        write_seconds: f64,
    ) -> RestoreReport {
        let backup = plan.to_restore_point.backup;
        let (index, time) = self.point;
        let deleted = self.plan.revocations.iter().filter(|revocation| revocation.kind == RevocationKind::Deletion);
        RestoreReport {
            cluster: backup.manifest.metadata.cluster.clone(),
            backup: backup.manifest.name.clone(),
            sealed_bytes: backup.sealed_bytes,
            plain_bytes: backup.manifest.plain_bytes,
            segments: plan.to_restore_point.log.len(),
            index: index.0,
            time_ms: time.0,
            reapplied_revocations: self.plan.revocations.len(),
            reverted_restrictions: self.plan.reverted_restrictions.len(),
            extract_omissions,
            later_restrictions,
            deleted_users: deleted.map(|revocation| revocation.target.to_string()).collect(),
            inventory,
            chains,
            replay_proof: proof,
            read_seconds,
            write_seconds,
        }
    }
}

impl RebuiltStates {
    /// Reads the state at the restore point and the last known state, each at its own time.
    pub(super) fn compare<A>(
        &self,
        read: impl FnOnce(&View<'_>, &View<'_>) -> Result<A, AbortError>,
    ) -> Result<A, RestoreCommandError> {
        Ok(self.at_restore_point.view(|past| Ok(self.last_known.view(|last| read(past, last))))??)
    }

    /// Examines the state at the restore point for a report.
    pub(super) fn inspect_contents(&self, plan: &RestorePlan) -> Result<StateContents, RestoreCommandError> {
        Ok(self.at_restore_point.view(|view| {
            Ok(StateContents {
                inventory: build_inventory(view)?,
                chains: AuditChainCheck::verify(view)?,
                extract_omissions: extract_omissions(view)?,
                later_restrictions: restore::later_restrictions(view, plan)?,
            })
        })?)
    }

    /// Creates the new cluster.
    pub(super) fn create_cluster(
        self,
        restoring: RestoreSession,
        bundle: &RecoveryBundle,
        plan: &ReplayPlan<'_>,
        changes: &RestoreChanges,
        args: &RestoreArgs,
    ) -> Result<RestoreOutcome, RestoreCommandError> {
        let Self { at_restore_point: point, last_known: last } = self;
        let (revision, time) = changes.point;
        let restored = restore::RestoreInfo {
            incarnation: restoring.next_incarnation(&last),
            tag: restore::IncarnationTag::generate(|bytes| SystemEnv.fill_random(bytes)),
            restored_revision: revision,
            restore_point_time: time,
            backup: plan.to_restore_point.backup.manifest.name.clone(),
            keeps_sessions: false,
            excluded_authors: args.excluded_authors.clone(),
            operator: Caller::system(),
        };
        let finished = last.view(|latest| {
            let build_steps = |restored_view: &View<'_>| restore_steps(restored_view, latest, &restored, changes, args);
            Ok(restoring.finish(point, &last, bundle, &build_steps))
        });
        Ok(finished??)
    }
}

/// Boxes a transaction that the new cluster runs.
pub(super) fn boxed_step<'a>(f: impl Fn(&mut Tx<'_>) -> Result<(), AbortError> + 'a) -> RecoveryStep<'a> {
    Box::new(f)
}

/// Returns the domain's restore transactions, plus those that the options request.
fn restore_steps<'a>(
    restored_view: &View<'_>,
    last: &'a View<'a>,
    restored: &'a restore::RestoreInfo,
    changes: &'a RestoreChanges,
    args: &RestoreArgs,
) -> Result<Vec<RecoveryStep<'a>>, AbortError> {
    let mut steps = changes.plan.steps(restored_view, last, restored)?;
    if args.copy.no_schedule {
        steps.push(boxed_step(|tx| {
            cluster_settings::update(tx, |settings| settings.backup = None, None, &Caller::system()).map(drop)
        }));
    }
    if args.revoke_tokens {
        for realm in realm::list_recoverable(restored_view)? {
            steps.push(boxed_step(move |tx| token::revoke_all(tx, &realm.key, &Caller::system()).map(drop)));
        }
    }
    Ok(steps)
}
