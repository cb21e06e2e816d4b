//! Heartbeats, which confirm that a peer still recognises this leader and knows no later one. Every `ReadIndex` waits
//! for a quorum of them.
//!
//! A response acknowledges no entry, so it does not wait for recent appends to be synced (docs/internals/adr/0029).

use std::io;

use openraft::errors::RaftError;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult};
use raft_store_core::Mutant;

use crate::convert::{
    log_id_from_proto, log_id_to_proto, malformed, optional_log_id_from_proto, vote_from_proto, vote_to_proto,
};
use crate::machine::Raft;
use crate::proto::{self, heartbeat_response::Result as HeartbeatResult};
use crate::types::TypeConfig;

pub(crate) fn request_to_proto(request: &AppendEntriesRequest<TypeConfig>) -> proto::HeartbeatRequest {
    proto::HeartbeatRequest {
        vote: Some(vote_to_proto(&request.vote)),
        previous: request.prev_log_id.as_ref().map(log_id_to_proto),
        committed: request.leader_commit.as_ref().map(log_id_to_proto),
    }
}

/// # Errors
/// When the vote or a log ID is malformed.
pub(crate) fn request_from_proto(request: proto::HeartbeatRequest) -> io::Result<AppendEntriesRequest<TypeConfig>> {
    Ok(AppendEntriesRequest {
        vote: vote_from_proto(request.vote)?,
        prev_log_id: optional_log_id_from_proto(request.previous)?,
        entries: Vec::new(),
        leader_commit: optional_log_id_from_proto(request.committed)?,
    })
}

/// Converts a response into openraft's result. An acknowledged heartbeat implies nothing about any entry.
pub(super) fn result_from_proto(response: proto::HeartbeatResponse) -> io::Result<AppendResult<TypeConfig>> {
    Ok(match response.result.ok_or_else(|| malformed("heartbeat response"))? {
        HeartbeatResult::Acknowledged(_) => Ok(None),
        HeartbeatResult::Conflict(log_id) => {
            Err(AppendError::Conflict { log_id: log_id_from_proto(log_id)?, hint: None })
        }
        HeartbeatResult::Higher(vote) => Err(AppendError::HigherVote(vote_from_proto(Some(vote))?)),
    })
}

/// Returns whether the peer knew no later leader. A conflict shows that too, because Raft compares votes before logs.
pub(super) const fn accepts_leader(response: &proto::HeartbeatResponse) -> bool {
    matches!(response.result, Some(HeartbeatResult::Acknowledged(_) | HeartbeatResult::Conflict(_)))
}

pub(super) fn response_to_proto(result: &AppendResult<TypeConfig>) -> proto::HeartbeatResponse {
    let result = match result {
        Ok(_) => HeartbeatResult::Acknowledged(proto::Blank {}),
        Err(AppendError::Conflict { log_id, hint: _ }) => HeartbeatResult::Conflict(log_id_to_proto(log_id)),
        Err(AppendError::HigherVote(vote)) => HeartbeatResult::Higher(vote_to_proto(vote)),
    };
    proto::HeartbeatResponse { result: Some(result), leader_unreachable: false }
}

/// Passes a leader's heartbeat to Raft.
pub(super) async fn receive(
    raft: &Raft,
    rpc: AppendEntriesRequest<TypeConfig>,
) -> Result<proto::HeartbeatResponse, RaftError<TypeConfig>> {
    if Mutant::HeartbeatUnasked.is_active() {
        let raft = raft.clone();
        tokio::spawn(async move { drop(raft.append_entries(rpc).await) });
        return Ok(response_to_proto(&Ok(None)));
    }
    Ok(response_to_proto(&raft.append_entries(rpc).await?))
}
