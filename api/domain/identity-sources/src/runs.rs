//! When a directory is read, and what is kept of each run.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::idm::{Report, Synchronisation, Synchronisations};
use woad_identity::{Caller, Class, Decided, ManagerId, RealmId, Refusal, domain, text};
use woad_settings::idm::{self, Kind};

use crate::source::Source;

/// After a run that failed, the next one waits for so long.
const AFTER_FAULT_MS: u64 = 60_000;
/// By so much a server's clock may be behind ours, and no change is missed.
const CLOCKS_MS: u64 = 300_000;
/// A run suspends this many people without asking, or this share of all in percent if that is more.
const WITHOUT_ASKING: (u64, u64) = (10, 5);
/// Notes of a run that are kept, and characters of each.
const NOTES: (usize, usize) = (50, 300);

/// A run that is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Only those are read who were changed since this time in ms, if it is this server that answers; `None`: everybody.
    pub changes: Option<(u64, String)>,
    /// Whether it only counts.
    pub dry_run: bool,
    agreed: u64,
    answers: u64,
}

impl Plan {
    /// A full run that nobody asked for.
    pub(crate) const fn unasked(state: &Synchronisation) -> Self {
        Self { changes: None, dry_run: false, agreed: 0, answers: state.asked }
    }

    /// The run that somebody waits for.
    pub(crate) fn asked(source: &Source, state: &Synchronisation) -> Option<Self> {
        let dry_run = state.dry_run_asked || !source.is_on(idm::ENABLED);
        (state.asked > state.answered).then(|| Self { dry_run, agreed: state.agreed, ..Self::unasked(state) })
    }

    /// How many of the runs that were asked for have ended with this one.
    pub(crate) const fn answers(&self) -> u64 {
        self.answers
    }

    /// Whether it may suspend so many of a manager's people who are not suspended yet.
    #[must_use]
    pub const fn may_suspend(&self, leaving: u64, all: u64) -> bool {
        leaving <= WITHOUT_ASKING.0 || leaving * 100 <= all * WITHOUT_ASKING.1 || leaving <= self.agreed
    }
}

/// How a manager's runs stand.
///
/// # Errors
/// When storage fails.
pub fn state(read: &impl Read, source: &Source) -> Result<Synchronisation, Abort> {
    let stored = read.get::<Synchronisations>(&(source.realm.clone(), source.id.clone()))?;
    Ok(stored.map(|stored| stored.row).unwrap_or_default())
}

/// The run that is due. One that broke off with its node has left no trace, and so is due still.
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

/// Why no run is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAsked {
    /// There is no such identity manager.
    #[error("no such identity manager")]
    NotFound,
    /// There is nothing to read.
    #[error("only directories, and SAML metadata at an address, are read")]
    NoDirectory,
    /// It is switched off.
    #[error("the identity manager is not enabled: only a dry run is possible")]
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

/// Asks for a run that reads everybody, and may suspend `agreed` people however many they are. Returns the number that
/// [`Synchronisation::answered`] has once it has ended.
///
/// # Errors
/// Inner: see [`NotAsked`]; nothing is written then.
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

/// Adds a note to a report, unless it has the same.
pub fn note(report: &mut Report, words: &str) {
    let words = text::one_line(words, NOTES.1);
    if report.notes.contains(&words) {
        return;
    }
    if report.notes.len() < NOTES.0 { report.notes.push(words) } else { report.more_notes += 1 }
}

/// Keeps what a run has found, at which server, and when that one's certificate ends.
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
    // With other settings it is due again.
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
    // The notes of the last full run are worth more than those of a look that found nothing.
    if report.full || is_news || has_failed(&report) {
        new.last = Some(report);
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Synchronisations>((source.realm.clone(), source.id.clone()), new)?;
    Ok(TxDecision::Commit(()))
}
