//! Sends a compaction request to a member, and encodes the response.

use std::time::Duration;

use raft_store_core::cluster::{ClusterError, CompactionState, CompactionStatus};
use raft_store_core::{NodeId, Revision};
use tonic::Code;

use crate::cluster::Cluster;
use crate::proto;

/// How long to wait for a member's response. The member does not wait for its compaction before it responds.
const CALL_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) fn status_to_proto(status: CompactionStatus) -> proto::CompactResponse {
    let state = match status.state {
        CompactionState::Running => 1,
        CompactionState::Done => 2,
        CompactionState::Incomplete => 3,
        CompactionState::Failed | CompactionState::Unreachable | CompactionState::Unsupported => 4,
    };
    proto::CompactResponse {
        state,
        message: status.message,
        bytes_before: status.bytes_before.unwrap_or_default(),
        bytes_after: status.bytes_after.unwrap_or_default(),
    }
}

fn status_from_proto(response: proto::CompactResponse) -> CompactionStatus {
    let state = match response.state {
        1 => CompactionState::Running,
        2 => CompactionState::Done,
        3 => CompactionState::Incomplete,
        _ => CompactionState::Failed,
    };
    CompactionStatus {
        state,
        message: response.message,
        bytes_before: (response.bytes_before > 0).then_some(response.bytes_before),
        bytes_after: (response.bytes_after > 0).then_some(response.bytes_after),
    }
}

impl Cluster {
    /// Returns the status of a member's compaction for `index`, and starts it if necessary.
    pub(crate) async fn request_compaction(
        &self,
        node: NodeId,
        index: Revision,
    ) -> Result<CompactionStatus, ClusterError> {
        if node.0 == self.node {
            return Ok(self.manual_compaction.request(index));
        }
        let member = self.members().into_iter().find(|(id, _)| *id == node.0);
        let (_, peer) = member.ok_or(ClusterError::MemberNotFound(node))?;
        let mut client = self.client(node.0, &peer.address);
        let call = client.compact(proto::CompactRequest { index: index.0 });
        Ok(match tokio::time::timeout(CALL_TIMEOUT, call).await {
            Ok(Ok(response)) => status_from_proto(response.into_inner()),
            Ok(Err(status)) if status.code() == Code::Unimplemented => CompactionStatus::new(
                CompactionState::Unsupported,
                "it runs a release before 0.4, which cannot compact; upgrade it",
            ),
            _ => CompactionStatus::new(
                CompactionState::Unreachable,
                &format!("it does not respond at {}; start it, or check its network", peer.address),
            ),
        })
    }
}
