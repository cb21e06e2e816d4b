//! The requests with which the command takes a realm out of service, uploads its restored data, and commits or cancels
//! the restore. Each can be repeated after an unknown outcome.

use prost::Message as _;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, Key as _, Read as _, SealedValue, Table as _, Tx, TxDecision};
use serde_json::{Value, json};

use super::batch::{Batch, ItemKind, RealmManifest};
use super::error::RealmRestoreError;
use super::record::{self, RealmRestore, RealmRestorePhase, RealmRestores, StagedBatch, StagedBatches};
use super::rule::find_table;
use crate::access::Caller;
use crate::clients::client::find_origin_conflict;
use crate::events::event;
use crate::ids::RealmId;
use crate::realms::realm::{self, Realm, RealmByHost, RealmByIssuer, Realms, RestoreMark, RestoreStage};
use crate::tables::MARKER_IDS;
use crate::{TxResult, fail};

/// How long an upload may be silent before it is cancelled, in ms. This puts the realm back into service if the command
/// was killed.
pub const LEASE_MS: u64 = 120_000;
/// The length of a restore's ID.
const ID_LENGTH: usize = 32;

type RestoreResult = TxResult<RealmRestore, RealmRestoreError>;

fn write(tx: &mut Tx<'_>, realm: &RealmId, row: RealmRestore) -> RestoreResult {
    record::put(tx, realm, row.clone())?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Loads the restore with this ID, with a renewed lease, if it is still being uploaded.
fn load_upload(tx: &Tx<'_>, realm: &RealmId, id: &str) -> Result<Result<RealmRestore, RealmRestoreError>, AbortError> {
    let row = tx.get::<RealmRestores>(realm)?.map(|stored| stored.row).filter(|row| row.id == id);
    Ok(match row.as_ref().map(RealmRestore::phase) {
        Some(RealmRestorePhase::Uploading) => {
            Ok(RealmRestore { lease_ms: tx.now().plus_ms(LEASE_MS).0, ..row.unwrap_or_default() })
        }
        None | Some(RealmRestorePhase::Cancelling | RealmRestorePhase::Cancelled) => Err(RealmRestoreError::Ended),
        Some(_) => Err(RealmRestoreError::Committed),
    })
}

/// Begins a restore, and takes an existing realm out of service. It replaces an earlier restore that was not committed.
/// `id` must be 32 random hexadecimal digits, and `replaces_realm` says whether the realm is expected to exist.
///
/// # Errors
/// Returns [`RealmRestoreError`] as the inner error, in which case nothing is written.
pub fn begin_restore(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &str,
    replaces_realm: bool,
    caller: &Caller,
) -> RestoreResult {
    caller.require_operator()?;
    if tx.level() < RealmRestores::SINCE {
        return fail(RealmRestoreError::UpgradeNotFinalised);
    }
    if id.len() != ID_LENGTH || !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return fail(RealmRestoreError::Invalid("the ID must be 32 hexadecimal digits"));
    }
    match tx.get::<RealmRestores>(realm)?.map(|stored| stored.row) {
        Some(previous) if previous.id == id => return renew_restore(tx, realm, id, caller),
        Some(previous) if previous.phase().is_replacing() => return fail(RealmRestoreError::Committed),
        _ => {}
    }
    match tx.get::<Realms>(realm)? {
        Some(stored) if replaces_realm && !stored.row.is_incomplete() => {
            realm::set_restore_stage(tx, stored, RestoreStage::Paused)?;
        }
        None if !replaces_realm => {}
        _ => return fail(RealmRestoreError::RealmChanged),
    }
    event::record(tx, &AuditChain::Cluster, "realm.restore_begin", realm.as_str(), Value::Null, caller)?;
    let (started_ms, lease_ms) = (tx.now().0, tx.now().plus_ms(LEASE_MS).0);
    write(
        tx,
        realm,
        RealmRestore { id: id.to_owned(), replaces_realm, started_ms, lease_ms, ..RealmRestore::default() },
    )
}

/// Keeps an upload from being cancelled for another [`LEASE_MS`].
///
/// # Errors
/// Returns [`RealmRestoreError`] as the inner error, in which case nothing is written.
pub fn renew_restore(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> RestoreResult {
    caller.require_operator()?;
    load_upload(tx, realm, id)?.map_or_else(fail, |row| write(tx, realm, row))
}

/// Checks an uploaded item, and accounts for it in the restore's record.
fn accept_item(
    tx: &Tx<'_>,
    realm: &RealmId,
    row: &mut RealmRestore,
    item: Option<&ItemKind>,
) -> Result<Result<(), RealmRestoreError>, AbortError> {
    let prefix = realm.to_bytes();
    let is_valid = match item {
        None => false,
        Some(ItemKind::Marker(marker)) => {
            u16::try_from(marker.id).is_ok_and(|id| MARKER_IDS.contains(&id)) && marker.key.starts_with(&prefix)
        }
        Some(ItemKind::Record(record)) => match find_table(record.table) {
            Some(table) if table.placement().accepts_records(row.replaces_realm) && record.key.starts_with(&prefix) => {
                return table.validate(tx, record);
            }
            _ => false,
        },
        Some(ItemKind::AuditBase(base)) => {
            let is_first = std::mem::replace(&mut row.last_uploaded_event, base.number) == 0;
            is_first && !row.replaces_realm && base.value.len() == 32 && base.number < u64::MAX / 4
        }
        Some(ItemKind::AuditEvent(event)) => {
            row.last_uploaded_event += 1;
            let is_next = event.number == row.last_uploaded_event;
            is_next && !row.replaces_realm && StoredEvent::parse(event.number, &event.value).is_ok()
        }
        Some(ItemKind::NewEvent(_)) => {
            row.new_events += 1;
            true
        }
    };
    let has_order = row.new_events == 0 || matches!(item, Some(ItemKind::NewEvent(_)));
    let error = RealmRestoreError::Invalid("an item is malformed, is out of order or belongs to another realm");
    Ok(if is_valid && has_order { Ok(()) } else { Err(error) })
}

/// Stores the batch with this number. Batches must be uploaded in order, starting at zero.
///
/// # Errors
/// Returns [`RealmRestoreError`] as the inner error, in which case nothing is written.
pub fn upload_batch(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &str,
    number: u32,
    encoded: &[u8],
    caller: &Caller,
) -> RestoreResult {
    caller.require_operator()?;
    let mut row = match load_upload(tx, realm, id)? {
        Ok(row) if number < row.batches => return Ok(TxDecision::NoWrite(Ok(row))),
        Ok(row) if number == row.batches => row,
        Ok(_) => return fail(RealmRestoreError::Invalid("an earlier batch is missing")),
        Err(error) => return fail(error),
    };
    let Ok(batch) = Batch::decode(encoded) else {
        return fail(RealmRestoreError::Invalid("a batch cannot be decoded"));
    };
    for item in &batch.items {
        if let Err(error) = accept_item(tx, realm, &mut row, item.kind.as_ref())? {
            return fail(error);
        }
    }
    let key = (realm.clone(), number);
    let SealedValue(sealed) = tx.seal::<StagedBatches>(&key, encoded)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<StagedBatches>(key, StagedBatch { sealed })?;
    row.batches += 1;
    write(tx, realm, row)
}

/// Describes the conflict of a realm's issuer or host names with another realm.
fn find_realm_conflict(tx: &Tx<'_>, id: &RealmId, row: &Realm) -> Result<Option<String>, AbortError> {
    for host in &row.hosts {
        if let Some(holder) = tx.find::<RealmByHost>(host)?.filter(|holder| holder.key != *id) {
            return Ok(Some(format!("the host name {host} belongs to the realm {}", holder.key)));
        }
    }
    for issuer in row.reserved_issuers() {
        if let Some(holder) = tx.find::<RealmByIssuer>(&issuer.to_owned())?.filter(|holder| holder.key != *id) {
            return Ok(Some(format!("the issuer {issuer} belongs to the realm {}", holder.key)));
        }
    }
    Ok(find_origin_conflict(tx, &row.hosts)?.filter(|conflict| conflict.realm != *id).map(|error| error.to_string()))
}

/// Builds the realm's record for the time in which its data is replaced.
fn build_realm(
    tx: &Tx<'_>,
    realm: &RealmId,
    row: &RealmRestore,
    manifest: &RealmManifest,
) -> Result<Result<Realm, RealmRestoreError>, AbortError> {
    let existing = tx.get::<Realms>(realm)?.map(|stored| stored.row);
    if existing.is_some() != row.replaces_realm {
        return Ok(Err(RealmRestoreError::RealmChanged));
    }
    // Every change has an event, so the restore has seen all revocations if it has seen the last event.
    if row.replaces_realm && tx.unguarded().audit_head(realm.as_str())?.count != manifest.last_event {
        return Ok(Err(RealmRestoreError::NewEvents));
    }
    let has_audit_log = row.replaces_realm || row.last_uploaded_event == manifest.last_event;
    let is_complete = has_audit_log && manifest.batches == row.batches;
    let Some(restored) = manifest.realm.clone().filter(|_| is_complete) else {
        return Ok(Err(RealmRestoreError::Invalid("the upload is incomplete")));
    };
    if let Some(conflict) = find_realm_conflict(tx, realm, &restored)? {
        return Ok(Err(RealmRestoreError::Conflict(conflict)));
    }
    let arrived_ms = existing.map_or(tx.now().0, |existing| existing.arrived_ms());
    let last_revision = manifest.last_revision.max(realm::token_revision(tx, realm)?);
    let tag = row.id.get(..8).and_then(|digits| u32::from_str_radix(digits, 16).ok()).unwrap_or_default();
    let Some(mark) = RestoreMark::after(last_revision, tx.revision(), tx.now(), tag, arrived_ms) else {
        return Ok(Err(RealmRestoreError::Invalid("the last revision is too high")));
    };
    let deletion = restored.deletion.filter(|_| !manifest.is_move);
    Ok(Ok(Realm { deletion, restore_stage: RestoreStage::Replacing.into(), restore_mark: Some(mark), ..restored }))
}

/// Commits an upload. From now on the leader replaces the realm's data, and the restore cannot be cancelled.
///
/// # Errors
/// Returns [`RealmRestoreError`] as the inner error, in which case nothing is written.
pub fn commit_restore(tx: &mut Tx<'_>, realm: &RealmId, id: &str, manifest: &[u8], caller: &Caller) -> RestoreResult {
    caller.require_operator()?;
    let row = match load_upload(tx, realm, id)? {
        Ok(row) => row,
        Err(RealmRestoreError::Committed) => {
            return Ok(TxDecision::NoWrite(record::get_restore(tx, realm, caller)?.ok_or(RealmRestoreError::Ended)));
        }
        Err(error) => return fail(error),
    };
    let Ok(manifest) = RealmManifest::decode(manifest) else {
        return fail(RealmRestoreError::Invalid("the manifest cannot be decoded"));
    };
    let restored = match build_realm(tx, realm, &row, &manifest)? {
        Ok(restored) => restored,
        Err(error) => return fail(error),
    };
    tx.put::<Realms>(realm.clone(), restored)?.map_err(|_| AbortError::corrupt("realm index"))?;
    let RealmManifest { backup, point_ms, excluded_authors, is_move, event_at_point, .. } = manifest;
    let changes = json!({ "backup": backup, "point_ms": point_ms, "left_out": excluded_authors });
    let name = if is_move { "realm.move" } else { "realm.restore" };
    event::record(tx, &AuditChain::Cluster, name, realm.as_str(), changes, caller)?;
    let (phase, committed_revision) = (RealmRestorePhase::Removing.into(), tx.revision().0);
    write(tx, realm, RealmRestore { phase, event_at_point, is_move, committed_revision, ..row })
}

/// Cancels a restore that was not committed, and puts an existing realm back into service. If `id` is given, only the
/// restore with that ID is cancelled.
///
/// # Errors
/// Returns [`RealmRestoreError`] as the inner error, in which case nothing is written.
pub fn cancel_restore(tx: &mut Tx<'_>, realm: &RealmId, id: Option<&str>, caller: &Caller) -> RestoreResult {
    let row = record::get_restore(tx, realm, caller)?.filter(|row| id.is_none_or(|id| row.id == id));
    let row = match row {
        Some(row) if row.phase() == RealmRestorePhase::Uploading => row,
        Some(row) if row.phase().is_replacing() => return fail(RealmRestoreError::Committed),
        _ => return fail(RealmRestoreError::NotFound),
    };
    if let Some(stored) = tx.get::<Realms>(realm)?.filter(|stored| stored.row.is_restoring()) {
        realm::set_restore_stage(tx, stored, RestoreStage::None)?;
    }
    event::record(tx, &AuditChain::Cluster, "realm.restore_cancel", realm.as_str(), Value::Null, caller)?;
    write(tx, realm, RealmRestore { phase: RealmRestorePhase::Cancelling.into(), ..row })
}
