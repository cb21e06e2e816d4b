//! Handlers that start a comparison of the replicas' states and show its result.

use axum::Json;
use data_encoding::HEXLOWER;
use raft_store_core::agreement::{AgreementRound, AgreementStatus, RoundParticipant, StateHash, evaluate_replica};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::to_problem;
use crate::call::AdminCall;

/// The state digest that one replica computed.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NodeView")]
struct ReplicaDigestView {
    node: u64,
    voter: bool,
    #[serde(rename = "standing")]
    status: &'static str,
    digest: Option<String>,
    error: Option<String>,
    /// The time that the replica spent reading its state.
    #[serde(rename = "milliseconds")]
    duration_ms: u64,
}

/// One comparison of the replicas.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RoundView")]
struct ConsistencyCheckView {
    index: u64,
    began_ms: u64,
    reason: String,
    #[serde(rename = "agreement")]
    outcome: &'static str,
    nodes: Vec<ReplicaDigestView>,
}

/// The latest comparison of the replicas, as known to this node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "AgreementView")]
pub(crate) struct ConsistencyStatusView {
    #[serde(rename = "round")]
    last_check: Option<ConsistencyCheckView>,
    verified_index: u64,
    verified_ms: Option<u64>,
    /// The reason why this node was taken out of service.
    #[serde(rename = "quarantined")]
    quarantine_reason: Option<String>,
}

fn to_digest_view(node: &RoundParticipant, replicas: &[RoundParticipant]) -> ReplicaDigestView {
    let (digest, error) = match &node.hash {
        Some(StateHash::Digest(digest)) => (Some(HEXLOWER.encode(digest)), None),
        Some(StateHash::Unreadable(reason)) => (None, Some(reason.clone())),
        None => (None, None),
    };
    let replica_state = evaluate_replica(node, replicas).name();
    ReplicaDigestView {
        node: node.node.0,
        voter: node.voter,
        status: replica_state,
        digest,
        error,
        duration_ms: node.took_ms,
    }
}

impl From<AgreementRound> for ConsistencyCheckView {
    fn from(round: AgreementRound) -> Self {
        Self {
            index: round.index,
            began_ms: round.started_at.0,
            nodes: round.participants.iter().map(|node| to_digest_view(node, &round.participants)).collect(),
            outcome: round.outcome.name(),
            reason: round.reason,
        }
    }
}

impl From<AgreementStatus> for ConsistencyStatusView {
    fn from(status: AgreementStatus) -> Self {
        let (verified_index, verified_at) = status.last_verified;
        Self {
            last_check: status.round.map(ConsistencyCheckView::from),
            verified_index,
            verified_ms: (verified_index > 0).then_some(verified_at.0),
            quarantine_reason: status.quarantine_reason,
        }
    }
}

/// Handles `GET /v1/cluster/agreement`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<ConsistencyStatusView>, Problem> {
    Ok(Json(call.node()?.control.agreement().into()))
}

/// The log index of the state that is being compared.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Compared")]
pub(crate) struct VerifyReplicasResponse {
    index: u64,
}

/// Handles `POST /v1/cluster/verify`.
pub(crate) async fn verify(call: AdminCall) -> Result<Json<VerifyReplicasResponse>, Problem> {
    let index = call.node()?.control.verify(&call.request).await.map_err(to_problem)?;
    tracing::info!(index = index.0, by = call.caller.name(), "replica comparison requested");
    Ok(Json(VerifyReplicasResponse { index: index.0 }))
}
