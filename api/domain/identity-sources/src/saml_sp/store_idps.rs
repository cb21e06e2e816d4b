//! Stores the IdPs from verified SAML metadata. Only differences are written, so a load that finds nothing new writes
//! nothing.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{AbortError, Read, Table, Tx, View};
use serde_json::json;
use woad_identity::users::identity_source::{MetadataFeed, SamlIdps, SyncReport, SyncState, SyncStates};
use woad_identity::{Caller, RealmId, text, unchecked};
use woad_saml::SamlIdp;
use woad_settings::source_setting::{self, SourceKind};

use super::feeds::{self, hash};
use super::idps::to_record;
use super::on_demand;
use crate::source::SourceConfig;
use crate::sync_runs::{self, SyncPlan};

/// The number of records that one transaction removes.
const REMOVAL_BATCH_SIZE: usize = 256;
/// The maximum delay before the next load after a failed one.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(300);

/// The key of an IdP record.
pub type IdpKey = <SamlIdps as Table>::Key;

/// Returns the load that is due, if any. `elapsed` is the time since this node finished the last load, or `None` if it
/// has done none since becoming leader. That time is not stored, so an unchanged federation causes no write.
///
/// # Errors
/// When storage fails.
pub fn find_due(
    read: &dyn Read,
    source: &SourceConfig,
    elapsed: Option<Duration>,
) -> Result<Option<SyncPlan>, AbortError> {
    if !source.is_synchronised() || source.kind != SourceKind::Saml {
        return Ok(None);
    }
    let state = sync_runs::load_state(read, source)?;
    if let Some(requested) = SyncPlan::requested(source, &state) {
        return Ok(Some(requested));
    }
    let interval = source.duration(source_setting::SYNC_EVERY);
    let has_failed = state.feeds.iter().any(|feed| !feed.last_error.is_empty());
    let delay = if has_failed { interval.min(MAX_RETRY_DELAY) } else { interval };
    let is_due = state.settings_revision != source.revision.0
        || (!interval.is_zero() && elapsed.is_none_or(|elapsed| elapsed >= delay));
    Ok((is_due && source.is_on(source_setting::ENABLED)).then(|| SyncPlan::scheduled(&state)))
}

fn put_state(tx: &mut Tx<'_>, source: &SourceConfig, state: SyncState) -> Result<(), AbortError> {
    let state = SyncState { generation: state.generation + 1, ..state };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<SyncStates>((source.realm.clone(), source.id.clone()), state)?;
    Ok(())
}

pub(super) fn bump_generation_if_written(tx: &mut Tx<'_>, source: &SourceConfig) -> Result<(), AbortError> {
    if tx.has_written() { put_state(tx, source, sync_runs::load_state(tx, source)?) } else { Ok(()) }
}

/// Builds the key of an IdP in a feed.
#[must_use]
pub fn build_key(source: &SourceConfig, url: &str, entity_id: &str) -> IdpKey {
    (source.realm.clone(), source.id.clone(), hash(url), hash(entity_id))
}

/// Writes the IdPs that are new or have changed. Returns the number created and the number changed.
///
/// # Errors
/// When storage fails.
pub fn upsert_idps(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    url: &str,
    batch: &[SamlIdp],
) -> Result<(u64, u64), AbortError> {
    let mut created = 0;
    let mut changed = 0;
    for idp in batch {
        let key = build_key(source, url, &idp.entity_id);
        let row = to_record(idp.clone());
        match tx.get::<SamlIdps>(&key)? {
            Some(old) if old.row == row => continue,
            Some(_) => changed += 1,
            None => created += 1,
        }
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<SamlIdps>(key, row)?;
    }
    bump_generation_if_written(tx, source).map(|()| (created, changed))
}

/// Scans one page of a feed's records after `after`. Returns the keys of those whose entity is not in `seen_hashes`,
/// and the cursor for the next page.
///
/// # Errors
/// When storage fails.
pub fn find_removed(
    view: &View<'_>,
    source: &SourceConfig,
    url: &str,
    seen_hashes: &BTreeSet<[u8; 32]>,
    after: Option<&IdpKey>,
) -> Result<(Vec<IdpKey>, Option<IdpKey>), AbortError> {
    let page =
        view.scan::<SamlIdps>(&(source.realm.clone(), source.id.clone(), hash(url)), after, REMOVAL_BATCH_SIZE)?;
    let next = page.last().map(|last| last.key.clone());
    Ok((page.into_iter().map(|stored| stored.key).filter(|key| !seen_hashes.contains(&key.3)).collect(), next))
}

/// Removes the records that [`find_removed`] found.
///
/// # Errors
/// When storage fails.
pub fn remove_idps(tx: &mut Tx<'_>, source: &SourceConfig, keys: &[IdpKey]) -> Result<(), AbortError> {
    keys.iter().try_for_each(|key| tx.delete::<SamlIdps>(key).map(drop))?;
    bump_generation_if_written(tx, source)
}

/// Stores the result of a load if it was requested or found anything new. A feed that failed keeps its last document.
///
/// # Errors
/// When storage fails.
pub fn finish(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    plan: &SyncPlan,
    report: &SyncReport,
    outcomes: &[MetadataFeed],
    certificate_expires_ms: u64,
    caller: &Caller,
) -> Result<(), AbortError> {
    let old = sync_runs::load_state(tx, source)?;
    let mut new = SyncState { completed_runs: plan.request_number().max(old.completed_runs), ..old.clone() };
    let merge_feed = |feed: &MetadataFeed| match old.feeds.iter().find(|before| before.url == feed.url) {
        Some(before) if !feed.last_error.is_empty() => {
            MetadataFeed { last_error: feed.last_error.clone(), ..before.clone() }
        }
        Some(before) if before.valid_until_ms == feed.valid_until_ms && before.first_loaded_ms != 0 => {
            MetadataFeed { first_loaded_ms: before.first_loaded_ms, ..feed.clone() }
        }
        _ => feed.clone(),
    };
    if !report.dry_run {
        new.feeds = outcomes.iter().map(merge_feed).collect();
        new.settings_revision = source.revision.0;
        new.certificate_expires_ms =
            if report.error.is_empty() { certificate_expires_ms } else { old.certificate_expires_ms };
    }
    let has_written = !report.dry_run && report.created + report.changed + report.removed > 0;
    if new == old && !has_written {
        return Ok(());
    }
    let has_failed_feed = |state: &SyncState| state.feeds.iter().any(|feed| !feed.last_error.is_empty());
    if has_written || has_failed_feed(&old) != has_failed_feed(&new) {
        let SyncReport { created, changed, removed, .. } = report;
        let changes = json!({ "created": created, "changed": changed, "institutes_removed": removed, "failed": has_failed_feed(&new) });
        let actor = source.as_caller(caller);
        unchecked::record_event(
            tx,
            &unchecked::unchecked_access(&source.realm, &actor),
            "idm.sync",
            source.id.as_str(),
            changes,
        )?;
    }
    new.last_report =
        Some(SyncReport { ended_ms: tx.now().0, error: text::to_single_line(&report.error, 1000), ..report.clone() });
    put_state(tx, source, new)
}

fn is_orphan(read: &dyn Read, (realm, source_id, feed, _): &IdpKey) -> Result<bool, AbortError> {
    let Some(stored) = woad_identity::users::identity_source::get(read, realm, source_id)? else { return Ok(true) };
    let source = SourceConfig::from_stored(&stored)?;
    Ok(!feeds::list_urls(&source).map(|url| hash(&url)).chain(on_demand::cache_hash(&source)).any(|used| used == *feed))
}

/// Returns a batch of a realm's records from a feed that no identity source lists any more. The result is empty if
/// there are none.
///
/// # Errors
/// When storage fails.
pub fn find_orphans(view: &View<'_>, realm: &RealmId) -> Result<Vec<IdpKey>, AbortError> {
    let mut after = None;
    while let Some(first) = view.scan::<SamlIdps>(realm, after.as_ref(), 1)?.pop() {
        let (realm, source_id, feed, _) = first.key.clone();
        if is_orphan(view, &first.key)? {
            let batch = view.scan::<SamlIdps>(&(realm, source_id, feed), None, REMOVAL_BATCH_SIZE)?;
            return Ok(batch.into_iter().map(|stored| stored.key).collect());
        }
        after = Some((realm, source_id, feed, [u8::MAX; 32]));
    }
    Ok(Vec::new())
}

/// Removes the records that [`find_orphans`] found, unless their feed is listed again.
///
/// # Errors
/// When storage fails.
pub fn remove_orphans(tx: &mut Tx<'_>, keys: &[IdpKey]) -> Result<(), AbortError> {
    if keys.first().map(|first| is_orphan(tx, first)).transpose()? != Some(true) {
        return Ok(());
    }
    keys.iter().try_for_each(|key| tx.delete::<SamlIdps>(key).map(drop))
}
