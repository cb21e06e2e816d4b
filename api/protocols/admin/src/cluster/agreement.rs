//! Handlers that start a comparison of the replicas' states and show its result.

use axum::Json;
use data_encoding::HEXLOWER;
use raft_store_core::agreement::{AgreementStatus, Asked, Finding, Round, standing};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::problem;
use crate::call::Call;

/// The state digest that one replica computed.
#[derive(Serialize, JsonSchema)]
struct NodeView {
    node: u64,
    voter: bool,
    standing: &'static str,
    digest: Option<String>,
    error: Option<String>,
    /// The time that the replica spent reading its state.
    milliseconds: u64,
}

/// One comparison of the replicas.
#[derive(Serialize, JsonSchema)]
struct RoundView {
    index: u64,
    began_ms: u64,
    reason: String,
    agreement: &'static str,
    nodes: Vec<NodeView>,
}

/// The latest comparison of the replicas, as known to this node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct AgreementView {
    round: Option<RoundView>,
    verified_index: u64,
    verified_ms: Option<u64>,
    /// The reason why this node was taken out of service.
    quarantined: Option<String>,
}

fn node_view(node: &Asked, asked: &[Asked]) -> NodeView {
    let (digest, error) = match &node.finding {
        Some(Finding::Digest(digest)) => (Some(HEXLOWER.encode(digest)), None),
        Some(Finding::Unreadable(why)) => (None, Some(why.clone())),
        None => (None, None),
    };
    let standing = standing(node, asked).name();
    NodeView { node: node.node.0, voter: node.voter, standing, digest, error, milliseconds: node.took_ms }
}

impl From<Round> for RoundView {
    fn from(round: Round) -> Self {
        Self {
            index: round.index,
            began_ms: round.began.0,
            nodes: round.asked.iter().map(|node| node_view(node, &round.asked)).collect(),
            agreement: round.agreement.name(),
            reason: round.reason,
        }
    }
}

impl From<AgreementStatus> for AgreementView {
    fn from(status: AgreementStatus) -> Self {
        let (verified_index, at) = status.verified;
        Self {
            round: status.round.map(RoundView::from),
            verified_index,
            verified_ms: (verified_index > 0).then_some(at.0),
            quarantined: status.left,
        }
    }
}

pub(crate) async fn show(call: Call) -> Result<Json<AgreementView>, Problem> {
    Ok(Json(call.running.control.agreement().into()))
}

/// The log index of the state that is being compared.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Compared {
    index: u64,
}

pub(crate) async fn verify(call: Call) -> Result<Json<Compared>, Problem> {
    let index = call.running.control.verify(&call.request).await.map_err(problem)?;
    tracing::info!(index = index.0, by = call.caller.name(), "replica comparison requested");
    Ok(Json(Compared { index: index.0 }))
}
