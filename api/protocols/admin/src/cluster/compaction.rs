//! Handlers that remove deleted data from the members' data directories.

use std::collections::BTreeSet;

use axum::Json;
use raft_store_core::{AbortError, Read as _, Revision, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::cluster::CompactMemberRequest;
use woad_http::Problem;
use woad_identity::lifecycle::erasure;
use woad_identity::realms::realm;

use super::{parse_node_id, to_problem};
use crate::call::AdminCall;
use crate::path::NodePath;

/// A compaction that has been prepared.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PrepareCompactionResponse {
    /// The log index that identifies the compaction. It covers everything that was deleted before this index. Null
    /// while there are removals in progress.
    index: Option<u64>,
    /// The purges and erasures that are still removing data. Repeat the request until there are none.
    removals_in_progress: Vec<String>,
    /// All members, in the order in which to compact them.
    nodes: Vec<u64>,
}

/// Describes the jobs that have yet to delete data that an operator regards as deleted.
fn list_removals_in_progress(view: &View<'_>) -> Result<Vec<String>, AbortError> {
    let mut removals = BTreeSet::new();
    for deleted in realm::list_deleted(view)? {
        if deleted.row.deletion.is_some_and(|deletion| deletion.purge_ms <= view.now().0) {
            removals.insert(format!("the purge of the realm {}", deleted.key));
        }
    }
    for (id, _) in erasure::list_in_progress(view)? {
        // The jobs of a deleted realm do not run.
        removals.extend(realm::get(view, &id)?.map(|_| format!("an erasure in the realm {id}")));
    }
    Ok(removals.into_iter().collect())
}

/// Handles `POST /v1/cluster/compact`.
pub(crate) async fn prepare(call: AdminCall) -> Result<Json<PrepareCompactionResponse>, Problem> {
    let control = &call.node()?.control;
    let removals_in_progress = call.read(|view| Ok(list_removals_in_progress(view)?)).await?;
    if !removals_in_progress.is_empty() {
        return Ok(Json(PrepareCompactionResponse { index: None, removals_in_progress, nodes: Vec::new() }));
    }
    let index = control.prepare_compaction(&call.request).await.map_err(to_problem)?;
    tracing::info!(index = index.0, by = call.caller.name(), "compaction requested");
    let mut members = control.status().members;
    // The leader purges its log last, when the other members no longer need it.
    members.sort_by_key(|member| (member.leader, member.id.0));
    let nodes = members.iter().map(|member| member.id.0).collect();
    Ok(Json(PrepareCompactionResponse { index: Some(index.0), removals_in_progress, nodes }))
}

/// The progress or result of one member's compaction.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CompactMemberResponse {
    node: u64,
    /// `running`, `done`, `incomplete`, `failed`, `unreachable` or `unsupported`.
    state: &'static str,
    /// The current step, or why deleted data may remain. Empty if the state is `done`.
    message: String,
    /// The size of the database and its snapshots at the start. Null until it is known.
    bytes_before: Option<u64>,
    /// The size of the database and its snapshots at the end. Null until it is known.
    bytes_after: Option<u64>,
}

/// Handles `POST /v1/cluster/members/{node}/compact`.
pub(crate) async fn compact_member(
    call: AdminCall<CompactMemberRequest, NodePath>,
) -> Result<Json<CompactMemberResponse>, Problem> {
    let node = parse_node_id(&call.path)?;
    let status = call.node()?.control.compact_member(node, Revision(call.body.index)).await.map_err(to_problem)?;
    Ok(Json(CompactMemberResponse {
        node: node.0,
        state: status.state.name(),
        message: status.message,
        bytes_before: status.bytes_before,
        bytes_after: status.bytes_after,
    }))
}
