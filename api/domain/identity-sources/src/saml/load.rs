//! Stores the IdPs from verified SAML metadata. Only differences are written, so a load that finds nothing new writes
//! nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Abort, Read, Table, Tx, View};
use serde_json::json;
use woad_identity::idm::{Feed, Institutes, Report, Synchronisation, Synchronisations};
use woad_identity::{Caller, domain, text};
use woad_saml::Institute;
use woad_settings::idm::{self, Kind};

use super::feeds::{self, hash};
use super::institutes::record;
use crate::runs::{self, Plan};
use crate::source::Source;

/// The number of records that one transaction removes.
const REMOVED_AT_ONCE: usize = 256;
/// The maximum delay before the next load after a failed one.
const AFTER_FAULT: Duration = Duration::from_secs(300);

/// The key of an IdP record.
pub type Key = <Institutes as Table>::Key;

/// Returns the load that is due, if any. `since` is the time since this node finished the last load, or `None` if it
/// has done none since becoming leader. That time is not stored, so an unchanged federation causes no write.
///
/// # Errors
/// When storage fails.
pub fn due(read: &impl Read, source: &Source, since: Option<Duration>) -> Result<Option<Plan>, Abort> {
    if !source.is_loaded() || source.kind != Kind::Saml {
        return Ok(None);
    }
    let state = runs::state(read, source)?;
    if let Some(asked) = Plan::asked(source, &state) {
        return Ok(Some(asked));
    }
    let (every, has_failed) = (source.span(idm::SYNC_EVERY), state.feeds.iter().any(|feed| !feed.fault.is_empty()));
    let pause = if has_failed { every.min(AFTER_FAULT) } else { every };
    let is_due =
        state.settings_revision != source.revision.0 || (!every.is_zero() && since.is_none_or(|since| since >= pause));
    Ok((is_due && source.is_on(idm::ENABLED)).then(|| Plan::unasked(&state)))
}

fn put_state(tx: &mut Tx<'_>, source: &Source, state: Synchronisation) -> Result<(), Abort> {
    let state = Synchronisation { generation: state.generation + 1, ..state };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Synchronisations>((source.realm.clone(), source.id.clone()), state)?;
    Ok(())
}

fn note_writes(tx: &mut Tx<'_>, source: &Source) -> Result<(), Abort> {
    if tx.has_written() { put_state(tx, source, runs::state(tx, source)?) } else { Ok(()) }
}

/// Builds the key of an IdP in a feed.
#[must_use]
pub fn key(source: &Source, url: &str, entity_id: &str) -> Key {
    (source.realm.clone(), source.id.clone(), hash(url), hash(entity_id))
}

/// Writes the IdPs that are new or have changed. Returns the number created and the number changed.
///
/// # Errors
/// When storage fails.
pub fn write(tx: &mut Tx<'_>, source: &Source, url: &str, some: &[Institute]) -> Result<(u64, u64), Abort> {
    let (mut created, mut changed) = (0, 0);
    for institute in some {
        let (key, row) = (key(source, url, &institute.entity_id), record(institute.clone()));
        match tx.get::<Institutes>(&key)? {
            Some(old) if old.row == row => continue,
            Some(_) => changed += 1,
            None => created += 1,
        }
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Institutes>(key, row)?;
    }
    note_writes(tx, source).map(|()| (created, changed))
}

/// Scans one page of a feed's records after `after`. Returns the keys of those that are not among the `seen` entities,
/// and the cursor for the next page.
///
/// # Errors
/// When storage fails.
pub fn gone(
    view: &View<'_>,
    (source, url): (&Source, &str),
    seen: &BTreeSet<[u8; 32]>,
    after: Option<&Key>,
) -> Result<(Vec<Key>, Option<Key>), Abort> {
    let page =
        view.scan::<Institutes>(&(source.realm.clone(), source.id.clone(), hash(url)), after, REMOVED_AT_ONCE)?;
    let next = page.last().map(|last| last.key.clone());
    Ok((page.into_iter().map(|stored| stored.key).filter(|key| !seen.contains(&key.3)).collect(), next))
}

/// Removes the records that [`gone`] found.
///
/// # Errors
/// When storage fails.
pub fn remove(tx: &mut Tx<'_>, source: &Source, keys: &[Key]) -> Result<(), Abort> {
    keys.iter().try_for_each(|key| tx.delete::<Institutes>(key).map(drop))?;
    note_writes(tx, source)
}

/// Stores the result of a load if it was requested or found anything new. A feed that failed keeps its last document.
///
/// # Errors
/// When storage fails.
pub fn finish(
    tx: &mut Tx<'_>,
    source: &Source,
    (plan, report): (&Plan, &Report),
    (outcomes, certificate_ends_ms): (&[Feed], u64),
    caller: &Caller,
) -> Result<(), Abort> {
    let old = runs::state(tx, source)?;
    let mut new = Synchronisation { answered: plan.answers().max(old.answered), ..old.clone() };
    let merged = |feed: &Feed| match old.feeds.iter().find(|before| before.url == feed.url && !feed.fault.is_empty()) {
        Some(before) => Feed { fault: feed.fault.clone(), ..before.clone() },
        None => feed.clone(),
    };
    if !report.dry_run {
        (new.feeds, new.settings_revision) = (outcomes.iter().map(merged).collect(), source.revision.0);
        new.certificate_ends_ms = if report.fault.is_empty() { certificate_ends_ms } else { old.certificate_ends_ms };
    }
    let has_written = !report.dry_run && report.created + report.changed + report.removed > 0;
    if new == old && !has_written {
        return Ok(());
    }
    let failed = |state: &Synchronisation| state.feeds.iter().any(|feed| !feed.fault.is_empty());
    if has_written || failed(&old) != failed(&new) {
        let Report { created, changed, removed, .. } = report;
        let changes =
            json!({ "created": created, "changed": changed, "institutes_removed": removed, "failed": failed(&new) });
        let by = source.acting(caller);
        domain::record(tx, &domain::proven(&source.realm, &by), "idm.sync", source.id.as_str(), changes)?;
    }
    new.last = Some(Report { ended_ms: tx.now().0, fault: text::one_line(&report.fault, 1000), ..report.clone() });
    put_state(tx, source, new)
}

fn is_orphan(read: &impl Read, (realm, manager, feed, _): &Key) -> Result<bool, Abort> {
    let Some(stored) = woad_identity::idm::get(read, realm, manager)? else { return Ok(true) };
    Ok(!feeds::urls(&Source::of(&stored)?).any(|url| hash(&url) == *feed))
}

/// Returns a batch of records from a feed that no identity source lists any more. The result is empty if there are
/// none.
///
/// # Errors
/// When storage fails.
pub fn orphans(view: &View<'_>) -> Result<Vec<Key>, Abort> {
    let mut after = None;
    while let Some(first) = view.scan::<Institutes>(&(), after.as_ref(), 1)?.pop() {
        let (realm, manager, feed, _) = first.key.clone();
        if is_orphan(view, &first.key)? {
            let some = view.scan::<Institutes>(&(realm, manager, feed), None, REMOVED_AT_ONCE)?;
            return Ok(some.into_iter().map(|stored| stored.key).collect());
        }
        after = Some((realm, manager, feed, [u8::MAX; 32]));
    }
    Ok(Vec::new())
}

/// Removes the records that [`orphans`] found, unless their feed is listed again.
///
/// # Errors
/// When storage fails.
pub fn remove_orphans(tx: &mut Tx<'_>, keys: &[Key]) -> Result<(), Abort> {
    if keys.first().map(|first| is_orphan(tx, first)).transpose()? != Some(true) {
        return Ok(());
    }
    keys.iter().try_for_each(|key| tx.delete::<Institutes>(key).map(drop))
}
