//! Handlers for the audit chains of the cluster and of each realm.

use axum::Json;
use data_encoding::HEXLOWER;
use raft_store_core::AuditChain;
use raft_store_core::audit::StoredEvent;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::EmptyBody;
use woad_admin_api::audit::{MAX_PENDING_ERASURES, SetRetentionRequest};
use woad_http::Problem;
use woad_identity::events::audit::{self, archive};

use crate::archived_parts::read_part;
use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::AuditEventPath;

/// Maximum number of events per page. An event can take several KiB.
pub(crate) const MAX_PAGE: usize = 100;

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "EventView")]
pub(crate) struct AuditEventView {
    number: u64,
    index: u64,
    /// The timestamp of the log entry that recorded the event.
    at_ms: u64,
    body_digest: String,
    /// The chain's digest after this event.
    head: String,
    /// The body exactly as written, for computing its digest; null if the event was erased.
    body: Option<String>,
    /// The body as parsed JSON. If a user was erased from the event, it is the redacted copy, which no digest covers.
    event: Value,
}

impl From<StoredEvent> for AuditEventView {
    fn from(event: StoredEvent) -> Self {
        Self {
            number: event.number,
            index: event.index.0,
            at_ms: event.timestamp.0,
            body_digest: HEXLOWER.encode(&event.body_digest),
            head: HEXLOWER.encode(&event.head),
            event: serde_json::from_slice(&event.body).unwrap_or_default(),
            body: String::from_utf8(event.body).ok().filter(|body| !body.is_empty()),
        }
    }
}

impl AuditEventView {
    /// Adds the redacted copy of an erased body. `body` stays null, because the copy does not match the digest.
    fn with_redacted_copy(event: StoredEvent, copy: Option<&Vec<u8>>) -> Self {
        let mut view = Self::from(event);
        if let Some(copy) = copy.filter(|_| view.body.is_none()) {
            view.event = serde_json::from_slice(copy).unwrap_or_default();
        }
        view
    }
}

/// One page of audit events, with the data needed to verify that the chain was not rewritten.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "EventPage")]
pub(crate) struct AuditEventPage {
    /// The chain's name: a realm ID, or empty for the cluster's chain.
    chain: String,
    /// The number of events in the chain, including pruned events.
    count: u64,
    /// The chain's digest after its last event.
    head: String,
    /// The number of pruned events, which are not in the archive either. `base_head` is the chain's digest after the
    /// last of them.
    base_count: u64,
    base_head: String,
    /// The signature over the base, as a compact JWS; null if nothing has been pruned.
    base_checkpoint: Option<String>,
    /// The latest checkpoint, as a compact JWS.
    checkpoint: Option<String>,
    /// The public keys that verify checkpoints, as JWKs.
    keys: Vec<Value>,
    /// The retention period in days; null if events are never pruned.
    keep_days: Option<u32>,
    /// The numbers of the first 1000 erased events whose bodies have yet to be removed from the archive; omitted if there
    /// are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pending_erasures: Vec<u64>,
    events: Vec<AuditEventView>,
}

/// Returns the audit chain of the realm in the request path.
pub(crate) async fn load_realm_chain(call: &ClusterCall) -> Result<AuditChain, Problem> {
    let realm = call.read(|view| call.load_realm(view)).await?;
    Ok(AuditChain::Realm(realm.key.to_string()))
}

/// Handles `GET /v1/realms/{realm}/audit`.
pub(crate) async fn list_realm_events(call: AdminCall) -> Result<Json<AuditEventPage>, Problem> {
    load_page(&call, &load_realm_chain(&call).await?).await
}

/// Handles `GET /v1/cluster/audit`.
pub(crate) async fn list_cluster_events(call: AdminCall) -> Result<Json<AuditEventPage>, Problem> {
    load_page(&call, &AuditChain::Cluster).await
}

async fn load_page(call: &ClusterCall, chain: &AuditChain) -> Result<Json<AuditEventPage>, Problem> {
    let from = call.number_query_param("from", 1)?;
    let limit = call.page_size(MAX_PAGE)?;
    let read = call.read(|view| {
        let head = view.audit_head(chain.name())?;
        let archive::EventLocations { base, parts, stored } = archive::locate_events(view, chain, from, limit)?;
        let signed = audit::load_verification_info(view, chain)?;
        let page = AuditEventPage {
            chain: chain.name().to_owned(),
            count: head.count,
            head: HEXLOWER.encode(&head.digest),
            base_count: base.head.count,
            base_head: HEXLOWER.encode(&base.head.digest),
            base_checkpoint: String::from_utf8(base.checkpoint).ok().filter(|text| !text.is_empty()),
            checkpoint: signed.checkpoint,
            keys: signed.keys.iter().map(|key| serde_json::from_str(key).unwrap_or_default()).collect(),
            keep_days: signed.keep_days,
            pending_erasures: archive::list_erased_events(view, chain, MAX_PENDING_ERASURES)?,
            events: Vec::new(),
        };
        let mut copies = stored.clone();
        audit::fill_redacted_bodies(view, chain, &mut copies)?;
        Ok((page, parts, stored, copies))
    });
    let (mut page, parts, stored, copies) = read.await?;
    for part in &parts {
        let content = read_part(call, part, from > part.row.first_event).await?;
        let events = content.events.iter().filter(|event| event.number >= from);
        let remaining = limit.saturating_sub(page.events.len());
        for event in events.take(remaining) {
            page.events.push(AuditEventView::with_redacted_copy(event.clone(), content.redacted.get(&event.number)));
        }
    }
    for (event, copy) in stored.into_iter().zip(&copies) {
        page.events.push(AuditEventView::with_redacted_copy(event, Some(&copy.body)));
    }
    Ok(Json(page))
}

/// Handles `PUT /v1/realms/{realm}/audit/retention`.
pub(crate) async fn set_realm_retention(
    call: AdminCall<SetRetentionRequest>,
) -> Result<Json<SetRetentionRequest>, Problem> {
    set_retention(&call, &load_realm_chain(&call).await?).await
}

/// Handles `PUT /v1/cluster/audit/retention`.
pub(crate) async fn set_cluster_retention(
    call: AdminCall<SetRetentionRequest>,
) -> Result<Json<SetRetentionRequest>, Problem> {
    set_retention(&call, &AuditChain::Cluster).await
}

async fn set_retention(
    call: &AdminCall<SetRetentionRequest>,
    chain: &AuditChain,
) -> Result<Json<SetRetentionRequest>, Problem> {
    let keep_days = call.body.keep_days;
    if keep_days.is_some_and(|days| !(1..=audit::MAX_KEEP_DAYS).contains(&days)) {
        return Err(bad_request(format!("keep_days must be null, or between 1 and {}", audit::MAX_KEEP_DAYS)));
    }
    let result = call.transact(|tx| {
        audit::set_retention(tx, chain, keep_days, &call.caller)?;
        Ok(())
    });
    result.await?;
    Ok(Json(call.body))
}

/// Handles `DELETE /v1/realms/{realm}/audit/{number}`.
pub(crate) async fn erase_realm_event(call: AdminCall<EmptyBody, AuditEventPath>) -> Result<(), Problem> {
    erase(&call, &load_realm_chain(&call).await?, &call.path.number).await
}

/// Handles `DELETE /v1/cluster/audit/{number}`.
pub(crate) async fn erase_cluster_event(call: AdminCall<EmptyBody, AuditEventPath>) -> Result<(), Problem> {
    erase(&call, &AuditChain::Cluster, &call.path.number).await
}

async fn erase(call: &ClusterCall, chain: &AuditChain, number: &str) -> Result<(), Problem> {
    let event_not_found = || not_found("event", "no-such-event");
    let number: u64 = number.parse().map_err(|_| event_not_found())?;
    let exists = call.read(|view| {
        let is_stored = view.audit_events(chain.name(), number, 1)?.first().is_some_and(|event| event.number == number);
        Ok(is_stored || archive::is_archived(view, chain, number)?)
    });
    if !exists.await? {
        return Err(event_not_found());
    }
    let result = call.transact(|tx| {
        audit::erase_event(tx, chain, number, &call.caller)?;
        Ok(())
    });
    result.await.map(drop)
}
