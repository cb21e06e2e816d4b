//! Rebuilds the two states that a restore needs: the state at the restore point, and the last known state.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use raft_store::RecoveryBundle;
use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::restore::{Restored, Restoring, StateOf};
use raft_store::recovery::{Rebuild, Step, Until};
use raft_store::trust::ClusterKey;
use raft_store_core::{Abort, Revision, Timestamp, Tx, View};
use woad_backup::{KeyRing, Target, open_segment};
use woad_identity::restore::{ExtractOmissions, Inventory, Kind, RestorePlan, extract_omissions, inventory};
use woad_identity::{Caller, realm, restore, settings, token};

use super::chains::Chains;
use super::copy::Report;
use super::moment::Moment;
use super::plan::{Leg, Plan};
use super::prove::Proven;
use super::{Failure, RestoreArgs, parts};

/// The interval between progress lines.
const TELL: Duration = Duration::from_secs(5);

/// The state at the restore point and the last known state.
pub(super) struct States {
    pub(super) point: Rebuild,
    pub(super) last: Rebuild,
}

/// The records and audit chains of the state at the restore point, as a report describes them.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) inventory: Inventory,
    pub(super) chains: Chains,
    extract_omissions: BTreeMap<String, ExtractOmissions>,
    later_restrictions: Vec<restore::LaterRestriction>,
}

/// Reports the progress of reading a backup on standard error.
struct Progress {
    begun: Instant,
    told: Instant,
    total: u64,
    done: u64,
}

impl Progress {
    fn of(leg: &Leg<'_>) -> Self {
        let total = leg.backup.sealed_bytes + leg.log.iter().map(|segment| segment.sealed_bytes).sum::<u64>();
        Self { begun: Instant::now(), told: Instant::now(), total, done: 0 }
    }

    fn add(&mut self, bytes: u64) {
        self.done += bytes;
        if self.told.elapsed() < TELL {
            return;
        }
        self.told = Instant::now();
        let (done, total) = (self.done.max(1), self.total.max(self.done));
        let spent = self.begun.elapsed().as_secs();
        let left = spent.saturating_mul(total - done) / done;
        let (mib, rate) = (1024 * 1024, done / spent.max(1) / 1024 / 1024);
        // If standard error is closed, there is nowhere to report that.
        let _ = writeln!(
            io::stderr(),
            "read {} of {} MiB, {rate} MiB/s, about {left} s left",
            done / mib,
            total.div_ceil(mib)
        );
    }
}

/// Reads and verifies a backup, then replays the following log up to `until`.
pub(super) async fn read(
    mut state: raft_store::recovery::Loading,
    target: &Target,
    leg: &Leg<'_>,
    until: Option<Moment>,
    keys: &KeyRing,
) -> Result<Rebuild, Failure> {
    let mut progress = Progress::of(leg);
    let mut opened = parts::open_ahead(target, leg.backup, keys);
    while let Some(opened) = opened.next().await {
        let (part, plain) = opened?;
        let taken = tokio::task::block_in_place(|| state.take(&part.section, &mut plain.as_slice()));
        taken.map_err(|error| Failure::Part(format!("{}/{}: {error}", leg.backup.manifest.name, part.name)))?;
        progress.add(part.sealed_bytes);
    }
    let mut state = tokio::task::block_in_place(|| state.finish())?;
    replay(&mut state, target, leg, until, keys, &mut progress).await?;
    Ok(state)
}

async fn replay(
    state: &mut Rebuild,
    target: &Target,
    leg: &Leg<'_>,
    until: Option<Moment>,
    keys: &KeyRing,
    progress: &mut Progress,
) -> Result<(), Failure> {
    let until = match until {
        None => Until::End,
        Some(Moment::Index(index)) => Until::Index(index),
        Some(Moment::Time(time)) => Until::Time(time),
    };
    for segment in &leg.log {
        let sealed = target.segment(segment).await?;
        let ended = tokio::task::block_in_place(|| {
            let opened = open_segment(keys, segment, &sealed);
            let (_, plain) = opened.map_err(|error| Failure::damaged(&segment.name, &segment.name, &error))?;
            Ok::<_, Failure>(state.replay(&mut plain.as_slice(), until)?)
        })?;
        progress.add(segment.sealed_bytes);
        if ended {
            break;
        }
    }
    Ok(())
}

/// Rebuilds both states, and unseals their sealed fields with one of the cluster keys.
pub(super) async fn states(
    restoring: &Restoring,
    target: &Target,
    plan: &Plan<'_>,
    keys: &KeyRing,
    known: &[ClusterKey],
) -> Result<States, Failure> {
    let point = read(restoring.load(StateOf::Point)?, target, &plan.point, plan.until, keys).await?;
    let last = if let Some(leg) = &plan.last {
        read(restoring.load(StateOf::Last)?, target, leg, None, keys).await?
    } else {
        let mut last = tokio::task::block_in_place(|| point.branch())?;
        replay(&mut last, target, &plan.point, None, keys, &mut Progress::of(&plan.point)).await?;
        last
    };
    point.unseal(known)?;
    last.unseal(known)?;
    Ok(States { point, last })
}

/// The changes that the restore makes to the state at the restore point.
pub(super) struct Changes {
    pub(super) plan: RestorePlan,
    /// The log entry and time of the restore point.
    pub(super) point: (Revision, Timestamp),
}

impl Changes {
    /// Builds the report of what was restored, with the read and write times in seconds.
    pub(super) fn report(
        &self,
        plan: &Plan<'_>,
        Contents { inventory, chains, extract_omissions, later_restrictions }: Contents,
        proven: Option<Proven>,
        (read_seconds, write_seconds): (f64, f64),
    ) -> Report {
        let (backup, (index, time)) = (plan.point.backup, self.point);
        let deleted = self.plan.withdrawals.iter().filter(|one| one.kind == Kind::Deletion);
        Report {
            cluster: backup.manifest.about.cluster.clone(),
            backup: backup.manifest.name.clone(),
            sealed_bytes: backup.sealed_bytes,
            plain_bytes: backup.manifest.plain_bytes,
            segments: plan.point.log.len(),
            index: index.0,
            time_ms: time.0,
            repeated: self.plan.withdrawals.len(),
            reverted: self.plan.reverted.len(),
            extract_omissions,
            later_restrictions,
            deleted_people: deleted.map(|one| one.object.to_string()).collect(),
            inventory,
            chains,
            proven,
            read_seconds,
            write_seconds,
        }
    }
}

impl States {
    /// Reads the state at the restore point and the last known state, each at its own time.
    pub(super) fn compare<A>(&self, look: impl FnOnce(&View<'_>, &View<'_>) -> Result<A, Abort>) -> Result<A, Failure> {
        Ok(self.point.view(|past| Ok(self.last.view(|last| look(past, last))))??)
    }

    /// Examines the state at the restore point for a report.
    pub(super) fn contents(&self, plan: &RestorePlan) -> Result<Contents, Failure> {
        Ok(self.point.view(|view| {
            Ok(Contents {
                inventory: inventory(view)?,
                chains: Chains::verify(view)?,
                extract_omissions: extract_omissions(view)?,
                later_restrictions: restore::later_restrictions(view, plan)?,
            })
        })?)
    }

    /// Creates the new cluster.
    pub(super) fn become_cluster(
        self,
        restoring: Restoring,
        bundle: &RecoveryBundle,
        plan: &Plan<'_>,
        changes: &Changes,
        args: &RestoreArgs,
    ) -> Result<Restored, Failure> {
        let Self { point, last } = self;
        let (revision, time) = changes.point;
        let restored = restore::Restored {
            life: restoring.next_incarnation(&last),
            tag: restore::IncarnationTag::generate(|bytes| SystemEnv.fill_random(bytes)),
            point: revision,
            point_time: time,
            backup: plan.point.backup.manifest.name.clone(),
            sessions_go_on: false,
            left_out: args.leave_out.clone(),
            by: Caller::system(),
        };
        let made = last.view(|known| {
            let steps = |past: &View<'_>| steps(past, known, &restored, changes, args);
            Ok(restoring.finish(point, &last, bundle, &steps))
        });
        Ok(made??)
    }
}

/// Boxes a transaction that the new cluster runs.
pub(super) fn step<'a>(f: impl Fn(&mut Tx<'_>) -> Result<(), Abort> + 'a) -> Step<'a> {
    Box::new(f)
}

/// Returns the domain's restore transactions, plus those that the options request.
fn steps<'a>(
    past: &View<'_>,
    last: &'a View<'a>,
    restored: &'a restore::Restored,
    changes: &'a Changes,
    args: &RestoreArgs,
) -> Result<Vec<Step<'a>>, Abort> {
    let mut all = changes.plan.steps(past, last, restored)?;
    if args.copy.no_schedule {
        all.push(step(|tx| settings::update(tx, |all| all.backup = None, None, &Caller::system()).map(drop)));
    }
    if args.end_tokens {
        for realm in realm::list(past)? {
            all.push(step(move |tx| token::end_all(tx, &realm.key, &Caller::system()).map(drop)));
        }
    }
    Ok(all)
}
