//! Exports a realm from a restored state, as batches for the cluster that imports it.

use prost::Message as _;
use raft_store_core::audit::{ChainHead, StoredEvent};
use raft_store_core::{AbortError, AuditChain, Key, Marker as _, MarkerId, Read as _, Table as _, View};
use zeroize::Zeroizing;

use super::batch::{Batch, BatchItem, ExportedMarker, ExportedRecord, ItemKind, NumberedValue, RealmManifest};
use super::rule::{Placement, realm_tables};
use crate::events::audit::archive::{self, OpenedPart, PartContent};
use crate::events::audit::{RedactedEvent, RedactedEvents};
use crate::ids::RealmId;
use crate::realms::realm::{self, Realm, Realms};
use crate::restore::deleted_realms::find_in_last_state;
use crate::restore::table_lifecycle::TableLifecycle;
use crate::tables::MARKER_IDS;
use crate::users::user::{UserNotBefore, Users};

/// The size in bytes that a batch exceeds only if it has a single item. It is small in tests, so that they also use
/// several batches.
const BATCH_BYTES: usize = if cfg!(test) { 4 * 1024 } else { 128 * 1024 };
/// The number of users or audit events that are read at a time.
const PAGE_SIZE: usize = 1000;

/// The states from which a realm is exported. For a move, all three are the same.
#[derive(Clone, Copy)]
pub struct SourceStates<'a> {
    /// The state at the restore point.
    pub point: &'a View<'a>,
    /// That state after the steps of the restore.
    pub restored: &'a View<'a>,
    /// The last known state, unless the realm has been purged from it; see [`Self::new`].
    pub last: &'a View<'a>,
    /// The highest revision that the realm's tokens are known to carry.
    last_revision: u64,
}

impl<'a> SourceStates<'a> {
    /// Combines the states. If the realm is not intact in the last known state, the restore point takes its place.
    ///
    /// # Errors
    /// When the realm does not exist at the restore point, or storage fails.
    pub fn new(
        realm: &RealmId,
        point: &'a View<'a>,
        restored: &'a View<'a>,
        last: &'a View<'a>,
    ) -> Result<Self, AbortError> {
        let at_point = point.get::<Realms>(realm)?.ok_or_else(|| AbortError::corrupt("realm at the restore point"))?;
        let last_revision = at_point.row.to_token_revision(last.revision()).max(realm::token_revision(last, realm)?);
        let last = if find_in_last_state(last, &at_point)?.is_some() { last } else { point };
        Ok(Self { point, restored, last, last_revision })
    }

    pub(super) fn last_event(&self, realm: &RealmId) -> Result<u64, AbortError> {
        Ok(self.last.audit_head(realm.as_str())?.count)
    }
}

/// A function that receives the encoded batches in order. They contain secrets.
pub type BatchSink<'a> = &'a mut dyn FnMut(&[u8]) -> Result<(), AbortError>;

/// Writes the batches of one realm.
pub struct RealmExporter<'a, 's> {
    realm: &'a RealmId,
    states: SourceStates<'a>,
    sink: BatchSink<'s>,
    batch: Batch,
    batch_bytes: usize,
    batches: u32,
}

impl<'a, 's> RealmExporter<'a, 's> {
    /// Exports the realm's markers and records. If the importing cluster does not have the realm,
    /// [`Self::write_audit_log`] must follow.
    ///
    /// # Errors
    /// When storage fails, or the sink does.
    pub fn begin(realm: &'a RealmId, states: SourceStates<'a>, sink: BatchSink<'s>) -> Result<Self, AbortError> {
        let mut exporter = Self { realm, states, sink, batch: Batch::default(), batch_bytes: 0, batches: 0 };
        states.restored.for_each_marker(MARKER_IDS, realm, |id, key| exporter.write_marker(id, key))?;
        exporter.write_markers_of_lost_users()?;
        exporter.write_tables(states.restored, &[Placement::Replace, Placement::Add])?;
        Ok(exporter)
    }

    /// Exports the audit log of the last known state. Its archived events return to the store, because their objects
    /// belong to the source cluster; `read_part` downloads them.
    ///
    /// # Errors
    /// When storage fails, or the sink or `read_part` does.
    pub fn write_audit_log(
        &mut self,
        mut read_part: impl FnMut(&OpenedPart) -> Result<PartContent, AbortError>,
    ) -> Result<(), AbortError> {
        let last = self.states.last;
        let (base, parts) = archive::list_parts(last, &AuditChain::Realm(self.realm.to_string()))?;
        let last_pruned = last.audit_base(self.realm.as_str())?.head.count;
        self.write_audit_base(base.head)?;
        for part in &parts {
            let PartContent { events, mut redacted } = read_part(part)?;
            // The store may still have the newest part's events.
            for event in events.iter().filter(|event| event.number <= last_pruned) {
                self.write_audit_event(event)?;
                if let Some(body) = redacted.remove(&event.number) {
                    let (key, fields) =
                        ((self.realm.to_string(), event.number).to_bytes(), RedactedEvent { body }.encode_to_vec());
                    let table = RedactedEvents::ID.0.into();
                    self.write(ItemKind::Record(ExportedRecord { table, key, fields, secrets: Vec::new() }))?;
                }
            }
        }
        for_each_event(last, self.realm, last_pruned, |event| self.write_audit_event(&event))?;
        self.write_tables(last, &[Placement::WithAuditLog])
    }

    /// Exports the audit events that the restore has produced, and returns the manifest. The caller completes it with
    /// the details of the backup.
    ///
    /// # Errors
    /// When storage fails, or the sink does.
    pub fn finish(mut self) -> Result<RealmManifest, AbortError> {
        let SourceStates { point, restored, last_revision, .. } = self.states;
        let event_at_point = point.audit_head(self.realm.as_str())?.count;
        for_each_event(restored, self.realm, event_at_point, |event| self.write(ItemKind::NewEvent(event.body)))?;
        self.flush()?;
        let realm: Option<Realm> = restored.get::<Realms>(self.realm)?.map(|stored| stored.row);
        Ok(RealmManifest {
            realm,
            batches: self.batches,
            point_ms: point.position().clock.0,
            event_at_point,
            last_event: self.states.last_event(self.realm)?,
            last_revision,
            ..RealmManifest::default()
        })
    }

    /// The users who were created after the restore point remain in the audit log. A marker lets them be erased from
    /// it, like deleted users.
    fn write_markers_of_lost_users(&mut self) -> Result<(), AbortError> {
        let SourceStates { restored, last, .. } = self.states;
        let marker_id = UserNotBefore::ID.0;
        last.for_each_marker(marker_id..=marker_id, self.realm, |id, key| {
            if restored.get::<Users>(&Key::from_bytes(key)?)?.is_none() { self.write_marker(id, key) } else { Ok(()) }
        })?;
        let mut after = None;
        loop {
            let mut page = last.scan::<Users>(self.realm, after.as_ref(), PAGE_SIZE)?;
            for user in &page {
                if restored.get::<Users>(&user.key)?.is_none() {
                    self.write_marker(UserNotBefore::ID, &user.key.to_bytes())?;
                }
            }
            let Some(last_user) = page.pop() else { return Ok(()) };
            after = Some(last_user.key);
        }
    }

    fn write_tables(&mut self, view: &View<'_>, placements: &[Placement]) -> Result<(), AbortError> {
        let (states, realm) = (self.states, self.realm);
        for table in realm_tables().map(TableLifecycle::transfer) {
            if placements.contains(&table.placement()) {
                table
                    .export(&states, view, realm, &mut |record: ExportedRecord| self.write(ItemKind::Record(record)))?;
            }
        }
        Ok(())
    }

    fn write_marker(&mut self, id: MarkerId, key: &[u8]) -> Result<(), AbortError> {
        self.write(ItemKind::Marker(ExportedMarker { id: id.0.into(), key: key.to_vec() }))
    }

    fn write_audit_base(&mut self, head: ChainHead) -> Result<(), AbortError> {
        if head.count == 0 {
            return Ok(());
        }
        self.write(ItemKind::AuditBase(NumberedValue { number: head.count, value: head.digest.to_vec() }))
    }

    fn write_audit_event(&mut self, event: &StoredEvent) -> Result<(), AbortError> {
        self.write(ItemKind::AuditEvent(NumberedValue { number: event.number, value: event.to_value() }))
    }

    fn write(&mut self, kind: ItemKind) -> Result<(), AbortError> {
        let item = BatchItem { kind: Some(kind) };
        if self.batch_bytes + item.encoded_len() > BATCH_BYTES {
            self.flush()?;
        }
        self.batch_bytes += item.encoded_len();
        self.batch.items.push(item);
        Ok(())
    }

    fn flush(&mut self) -> Result<(), AbortError> {
        if self.batch.items.is_empty() {
            return Ok(());
        }
        self.batch_bytes = 0;
        self.batches += 1;
        (self.sink)(&Zeroizing::new(std::mem::take(&mut self.batch).encode_to_vec()))
    }
}

/// Calls `visit` for each event of a realm's chain after the one with the number `after`.
fn for_each_event(
    view: &View<'_>,
    realm: &RealmId,
    mut after: u64,
    mut visit: impl FnMut(StoredEvent) -> Result<(), AbortError>,
) -> Result<(), AbortError> {
    loop {
        let page = view.audit_events(realm.as_str(), after + 1, PAGE_SIZE)?;
        let Some(last) = page.last() else { return Ok(()) };
        after = last.number;
        page.into_iter().try_for_each(&mut visit)?;
    }
}
