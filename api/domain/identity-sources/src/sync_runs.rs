//! Schedules directory synchronisation runs and stores their results.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::users::identity_source::{SyncReport, SyncState, SyncStates};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RealmId, SourceId, TxResult, text, unchecked};
use woad_settings::source_setting::{self, SourceKind};

use crate::source::SourceConfig;

/// The delay before the next run after a failed one.
const RETRY_DELAY_MS: u64 = 60_000;
/// How far a server's clock may lag behind Woad's without a change being missed.
const CLOCK_SKEW_MS: u64 = 300_000;
/// The number of users that a run may suspend without approval: an absolute number or a percentage of all users,
/// whichever is greater.
const UNAPPROVED_SUSPENSION_LIMIT: (u64, u64) = (10, 5);
/// The maximum number of notes stored per run, and the maximum characters per note.
const NOTE_LIMITS: (usize, usize) = (50, 300);

/// A synchronisation run that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyncPlan {
    /// For an incremental run, the time in ms since which changes are read, and the server that must respond for that
    /// time to apply. `None` for a full run.
    pub changed_since: Option<(u64, String)>,
    /// Whether the run only counts changes without applying them.
    pub dry_run: bool,
    approved_suspensions: u64,
    request_number: u64,
}

impl SyncPlan {
    /// Returns a full run that was not requested by an administrator.
    pub(crate) const fn scheduled(state: &SyncState) -> Self {
        Self { changed_since: None, dry_run: false, approved_suspensions: 0, request_number: state.requested_runs }
    }

    /// Returns the pending run that an administrator has requested, if any.
    pub(crate) fn requested(source: &SourceConfig, state: &SyncState) -> Option<Self> {
        let dry_run = state.dry_run_requested || !source.is_on(source_setting::ENABLED);
        (state.requested_runs > state.completed_runs).then(|| Self {
            dry_run,
            approved_suspensions: state.approved_suspensions,
            ..Self::scheduled(state)
        })
    }

    /// Returns the number of requested runs that are complete once this run has finished.
    pub(crate) const fn request_number(&self) -> u64 {
        self.request_number
    }

    /// Returns whether the run may suspend `to_suspend` out of `total` users of the source who are not suspended yet.
    #[must_use]
    pub const fn can_suspend(&self, to_suspend: u64, total: u64) -> bool {
        to_suspend <= UNAPPROVED_SUSPENSION_LIMIT.0
            || to_suspend * 100 <= total * UNAPPROVED_SUSPENSION_LIMIT.1
            || to_suspend <= self.approved_suspensions
    }
}

/// Loads the synchronisation state of an identity source.
///
/// # Errors
/// When storage fails.
pub fn load_state(read: &dyn Read, source: &SourceConfig) -> Result<SyncState, AbortError> {
    let stored = read.get::<SyncStates>(&(source.realm.clone(), source.id.clone()))?;
    Ok(stored.map_or_default(|stored| stored.row))
}

/// Returns the run that is due, if any. A run that was interrupted by a node failure leaves no trace and is therefore
/// still due.
///
/// # Errors
/// When storage fails.
pub fn find_due(read: &dyn Read, source: &SourceConfig) -> Result<Option<SyncPlan>, AbortError> {
    if source.kind != SourceKind::Ldap {
        return Ok(None);
    }
    let state = load_state(read, source)?;
    let now = read.now().0;
    if let Some(requested) = SyncPlan::requested(source, &state) {
        return Ok(Some(requested));
    }
    let plan = SyncPlan::scheduled(&state);
    let full = source.duration_ms(source_setting::SYNC_EVERY);
    let changes = source.duration_ms(source_setting::CHANGES_EVERY);
    if !source.is_on(source_setting::ENABLED) || full == 0 {
        return Ok(None);
    }
    let failed = state.last_report.as_ref().filter(|last| !last.error.is_empty());
    Ok(if state.settings_revision != source.revision.0 {
        Some(plan)
    } else if let Some(failed) = failed {
        (failed.ended_ms + RETRY_DELAY_MS <= now).then_some(plan)
    } else if state.full_ms + full <= now {
        Some(plan)
    } else {
        let is_due = changes != 0
            && !source.text(source_setting::CHANGED_ATTRIBUTE).is_empty()
            && state.succeeded_ms + changes <= now;
        is_due.then(|| SyncPlan {
            changed_since: Some((state.succeeded_ms.saturating_sub(CLOCK_SKEW_MS), state.server)),
            ..plan
        })
    })
}

/// An error from requesting a synchronisation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SyncRequestError {
    /// The identity source does not exist.
    #[error("no such identity source")]
    SourceNotFound,
    /// The source has nothing to synchronise.
    #[error("only directories, and SAML metadata from a URL, can be synchronised")]
    NothingToSync,
    /// The source is disabled.
    #[error("the identity source is not enabled: only a dry run is possible")]
    Disabled,
}

impl ClassifiedError for SyncRequestError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::SourceNotFound => (ErrorClass::NotFound, "no-such-identity-manager"),
            Self::NothingToSync => (ErrorClass::Conflict, "no-directory"),
            Self::Disabled => (ErrorClass::Conflict, "disabled"),
        }
    }
}

/// Requests a full run that may suspend `approved_suspensions` users, even if that exceeds the usual limit. Returns the
/// value that [`SyncState::completed_runs`] reaches when the run has finished.
///
/// # Errors
/// Inner error: see [`SyncRequestError`]; nothing is written in that case.
pub fn request_sync(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &SourceId,
    dry_run: bool,
    approved_suspensions: u64,
    caller: &Caller,
) -> TxResult<u64, SyncRequestError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let source = match SourceConfig::load(tx, realm, id)? {
        None => Err(SyncRequestError::SourceNotFound),
        Some(source) if !source.is_synchronised() => Err(SyncRequestError::NothingToSync),
        Some(source) if !dry_run && !source.is_on(source_setting::ENABLED) => Err(SyncRequestError::Disabled),
        Some(source) => Ok(source),
    };
    let state = match source {
        Ok(source) => load_state(tx, &source)?,
        Err(error) => return Ok(TxDecision::NoWrite(Err(error))),
    };
    let requested = state.requested_runs + 1;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SyncStates>(
        (realm.clone(), id.clone()),
        SyncState { requested_runs: requested, dry_run_requested: dry_run, approved_suspensions, ..state },
    )?;
    if approved_suspensions != 0 && !dry_run {
        unchecked::record_event(
            tx,
            &write_access,
            "idm.agree",
            id.as_str(),
            json!({ "people": approved_suspensions }),
        )?;
    }
    Ok(TxDecision::Commit(Ok(requested)))
}

/// Adds a note to a report, unless the report already contains it.
pub fn add_note(report: &mut SyncReport, message: &str) {
    let message = text::to_single_line(message, NOTE_LIMITS.1);
    if report.notes.contains(&message) {
        return;
    }
    if report.notes.len() < NOTE_LIMITS.0 { report.notes.push(message) } else { report.omitted_notes += 1 }
}

/// Stores the result of a run, the server that it used, and the expiry time of that server's certificate.
///
/// # Errors
/// When storage fails.
pub fn finish(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    plan: &SyncPlan,
    report: &SyncReport,
    server: &str,
    certificate_expires_ms: u64,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    // If the settings have changed, the run is due again.
    if !source.is_current(tx)? {
        return Ok(TxDecision::NoWrite(()));
    }
    let old = load_state(tx, source)?;
    let report = SyncReport {
        ended_ms: tx.now().0,
        error: text::to_single_line(&report.error, NOTE_LIMITS.1),
        ..report.clone()
    };
    let mut new = SyncState { completed_runs: plan.request_number.max(old.completed_runs), ..old.clone() };
    let has_failed = |report: &SyncReport| !report.error.is_empty();
    if !report.dry_run {
        new.settings_revision = source.revision.0;
    }
    if !report.dry_run && !has_failed(&report) {
        new.succeeded_ms = report.began_ms;
        new.certificate_expires_ms = certificate_expires_ms;
        server.clone_into(&mut new.server);
        new.pending_suspensions = if report.full {
            report.pending_suspensions
        } else {
            old.pending_suspensions.max(report.pending_suspensions)
        };
        new.full_ms = if report.full { report.began_ms } else { old.full_ms };
    } else if !report.dry_run && report.pending_suspensions + report.suspended > 0 {
        // The run failed only because the status of other accounts was unreadable.
        new.pending_suspensions = report.pending_suspensions;
    }
    let has_written = !report.dry_run && report.created + report.changed + report.moved + report.suspended > 0;
    let is_noteworthy = has_written
        || new.pending_suspensions != old.pending_suspensions
        || old.last_report.as_ref().is_some_and(has_failed) != has_failed(&report);
    if is_noteworthy {
        let SyncReport { created, changed, moved, suspended, pending_suspensions, .. } = report;
        let changes = json!({
            "created": created, "changed": changed, "moved": moved, "suspended": suspended, "waiting": pending_suspensions,
            "failed": has_failed(&report),
        });
        let actor = source.as_caller(caller);
        unchecked::record_event(
            tx,
            &unchecked::unchecked_access(&source.realm, &actor),
            "idm.sync",
            source.id.as_str(),
            changes,
        )?;
    }
    // The notes of the last full run are more useful than those of an incremental run that found nothing.
    if report.full || is_noteworthy || has_failed(&report) {
        new.last_report = Some(report);
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SyncStates>((source.realm.clone(), source.id.clone()), new)?;
    Ok(TxDecision::Commit(()))
}
