//! Schedules directory synchronisation runs and stores their results.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::idm::{Report, Synchronisation, Synchronisations};
use woad_identity::{Caller, Class, Decided, ManagerId, RealmId, Refusal, domain, text};
use woad_settings::idm::{self, Kind};

use crate::source::Source;

/// The delay before the next run after a failed one.
const AFTER_FAULT_MS: u64 = 60_000;
/// How far a server's clock may lag behind Woad's without a change being missed.
const CLOCKS_MS: u64 = 300_000;
/// The number of users that a run may suspend without approval: an absolute number or a percentage of all users,
/// whichever is greater.
const WITHOUT_ASKING: (u64, u64) = (10, 5);
/// The maximum number of notes stored per run, and the maximum characters per note.
const NOTES: (usize, usize) = (50, 300);

/// A synchronisation run that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// For an incremental run, the time in ms since which changes are read, and the server that must respond for that
    /// time to apply. `None` for a full run.
    pub changes: Option<(u64, String)>,
    /// Whether the run only counts changes without applying them.
    pub dry_run: bool,
    agreed: u64,
    answers: u64,
}

impl Plan {
    /// Returns a full run that was not requested by an administrator.
    pub(crate) const fn unasked(state: &Synchronisation) -> Self {
        Self { changes: None, dry_run: false, agreed: 0, answers: state.asked }
    }

    /// Returns the pending run that an administrator has requested, if any.
    pub(crate) fn asked(source: &Source, state: &Synchronisation) -> Option<Self> {
        let dry_run = state.dry_run_asked || !source.is_on(idm::ENABLED);
        (state.asked > state.answered).then(|| Self { dry_run, agreed: state.agreed, ..Self::unasked(state) })
    }

    /// Returns the number of requested runs that are complete once this run has finished.
    pub(crate) const fn answers(&self) -> u64 {
        self.answers
    }

    /// Returns whether the run may suspend `leaving` out of `all` users of the source who are not suspended yet.
    #[must_use]
    pub const fn may_suspend(&self, leaving: u64, all: u64) -> bool {
        leaving <= WITHOUT_ASKING.0 || leaving * 100 <= all * WITHOUT_ASKING.1 || leaving <= self.agreed
    }
}

/// Loads the synchronisation state of an identity source.
///
/// # Errors
/// When storage fails.
pub fn state(read: &impl Read, source: &Source) -> Result<Synchronisation, Abort> {
    let stored = read.get::<Synchronisations>(&(source.realm.clone(), source.id.clone()))?;
    Ok(stored.map(|stored| stored.row).unwrap_or_default())
}

/// Returns the run that is due, if any. A run that was interrupted by a node failure leaves no trace and is therefore
/// still due.
///
/// # Errors
/// When storage fails.
pub fn due(read: &impl Read, source: &Source) -> Result<Option<Plan>, Abort> {
    if source.kind != Kind::Ldap {
        return Ok(None);
    }
    let (state, now) = (state(read, source)?, read.now().0);
    if let Some(asked) = Plan::asked(source, &state) {
        return Ok(Some(asked));
    }
    let plan = Plan::unasked(&state);
    let (full, changes) = (source.millis(idm::SYNC_EVERY), source.millis(idm::CHANGES_EVERY));
    if !source.is_on(idm::ENABLED) || full == 0 {
        return Ok(None);
    }
    let failed = state.last.as_ref().filter(|last| !last.fault.is_empty());
    Ok(if state.settings_revision != source.revision.0 {
        Some(plan)
    } else if let Some(failed) = failed {
        (failed.ended_ms + AFTER_FAULT_MS <= now).then_some(plan)
    } else if state.full_ms + full <= now {
        Some(plan)
    } else {
        let is_due =
            changes != 0 && !source.text(idm::CHANGED_ATTRIBUTE).is_empty() && state.succeeded_ms + changes <= now;
        is_due.then(|| Plan { changes: Some((state.succeeded_ms.saturating_sub(CLOCKS_MS), state.server)), ..plan })
    })
}

/// An error from requesting a synchronisation run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAsked {
    /// The identity source does not exist.
    #[error("no such identity source")]
    NotFound,
    /// The source has nothing to synchronise.
    #[error("only directories, and SAML metadata from a URL, can be synchronised")]
    NoDirectory,
    /// The source is disabled.
    #[error("the identity source is not enabled: only a dry run is possible")]
    Disabled,
}

impl Refusal for NotAsked {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-identity-manager"),
            Self::NoDirectory => (Class::Conflict, "no-directory"),
            Self::Disabled => (Class::Conflict, "disabled"),
        }
    }
}

/// Requests a full run that may suspend `agreed` users, even if that exceeds the usual limit. Returns the value that
/// [`Synchronisation::answered`] reaches when the run has finished.
///
/// # Errors
/// Inner: see [`NotAsked`]; nothing is written in that case.
pub fn ask(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, &ManagerId),
    (dry_run, agreed): (bool, u64),
    caller: &Caller,
) -> Decided<u64, NotAsked> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let source = match Source::get(tx, realm, id)? {
        None => Err(NotAsked::NotFound),
        Some(source) if !source.is_loaded() => Err(NotAsked::NoDirectory),
        Some(source) if !dry_run && !source.is_on(idm::ENABLED) => Err(NotAsked::Disabled),
        Some(source) => Ok(source),
    };
    let state = match source {
        Ok(source) => state(tx, &source)?,
        Err(refused) => return Ok(TxDecision::NoWrite(Err(refused))),
    };
    let asked = state.asked + 1;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Synchronisations>(
        (realm.clone(), id.clone()),
        Synchronisation { asked, dry_run_asked: dry_run, agreed, ..state },
    )?;
    if agreed != 0 && !dry_run {
        domain::record(tx, &allowed, "idm.agree", id.as_str(), json!({ "people": agreed }))?;
    }
    Ok(TxDecision::Commit(Ok(asked)))
}

/// Adds a note to a report, unless the report already contains it.
pub fn note(report: &mut Report, words: &str) {
    let words = text::one_line(words, NOTES.1);
    if report.notes.contains(&words) {
        return;
    }
    if report.notes.len() < NOTES.0 { report.notes.push(words) } else { report.more_notes += 1 }
}

/// Stores the result of a run, the server that it used, and the expiry time of that server's certificate.
///
/// # Errors
/// When storage fails.
pub fn finish(
    tx: &mut Tx<'_>,
    source: &Source,
    (plan, report): (&Plan, &Report),
    (server, certificate_ends_ms): (&str, u64),
    caller: &Caller,
) -> Result<TxDecision<()>, Abort> {
    // If the settings have changed, the run is due again.
    if !source.is_current(tx)? {
        return Ok(TxDecision::NoWrite(()));
    }
    let old = state(tx, source)?;
    let report = Report { ended_ms: tx.now().0, fault: text::one_line(&report.fault, NOTES.1), ..report.clone() };
    let mut new = Synchronisation { answered: plan.answers.max(old.answered), ..old.clone() };
    let has_failed = |report: &Report| !report.fault.is_empty();
    if !report.dry_run {
        new.settings_revision = source.revision.0;
    }
    if !report.dry_run && !has_failed(&report) {
        (new.succeeded_ms, new.certificate_ends_ms) = (report.began_ms, certificate_ends_ms);
        server.clone_into(&mut new.server);
        new.waiting = if report.full { report.waiting } else { old.waiting.max(report.waiting) };
        new.full_ms = if report.full { report.began_ms } else { old.full_ms };
    }
    let has_written = !report.dry_run && report.created + report.changed + report.moved + report.suspended > 0;
    let is_news =
        has_written || new.waiting != old.waiting || old.last.as_ref().is_some_and(has_failed) != has_failed(&report);
    if is_news {
        let Report { created, changed, moved, suspended, waiting, .. } = report;
        let changes = json!({
            "created": created, "changed": changed, "moved": moved, "suspended": suspended, "waiting": waiting,
            "failed": has_failed(&report),
        });
        let by = source.acting(caller);
        domain::record(tx, &domain::proven(&source.realm, &by), "idm.sync", source.id.as_str(), changes)?;
    }
    // The notes of the last full run are more useful than those of an incremental run that found nothing.
    if report.full || is_news || has_failed(&report) {
        new.last = Some(report);
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Synchronisations>((source.realm.clone(), source.id.clone()), new)?;
    Ok(TxDecision::Commit(()))
}
