//! Handlers for cluster membership, key rotation and upgrades.

pub(crate) mod binaries;
pub(crate) mod broadcast;
pub(crate) mod compaction;
pub(crate) mod consistency;
pub(crate) mod init;
pub(crate) mod join;
pub(crate) mod key_rotation;
pub(crate) mod promote_demote;
pub(crate) mod remove_member;
pub(crate) mod restart;
pub(crate) mod reverted_restrictions;
pub(crate) mod stats;
pub(crate) mod status;
pub(crate) mod support_bundle;
pub(crate) mod transfer_leadership;
pub(crate) mod upgrade;

use http::StatusCode;
use raft_store_core::NodeId;
use raft_store_core::cluster::ClusterError;
use woad_http::Problem;

use crate::call::{ClusterCall, bad_request, not_found};
use crate::node_lifecycle::ClusterInitError;
use crate::path::NodePath;

fn to_problem(error: ClusterError) -> Problem {
    let text = error.to_string();
    match error {
        ClusterError::MemberNotFound(_) => Problem::new(StatusCode::NOT_FOUND, text).with_kind("no-such-member"),
        ClusterError::Unsafe(_) => Problem::new(StatusCode::CONFLICT, text).with_kind("unsafe"),
        ClusterError::ReducesFaultTolerance(_) => Problem::new(StatusCode::CONFLICT, text).with_kind("tolerates-less"),
        ClusterError::Busy => Problem::new(StatusCode::CONFLICT, text).with_kind("busy"),
        ClusterError::Store(error) => error.into(),
    }
}

impl From<ClusterInitError> for Problem {
    fn from(error: ClusterInitError) -> Self {
        let text = error.to_string();
        match error {
            ClusterInitError::AlreadyInitialised => Self::new(StatusCode::CONFLICT, text).with_kind("initialised"),
            ClusterInitError::Failed(_) => Self::new(StatusCode::UNPROCESSABLE_ENTITY, text).with_kind("init-failed"),
        }
    }
}

/// Parses the member's node ID in the request path.
fn parse_node_id(path: &NodePath) -> Result<NodeId, Problem> {
    path.node.parse().map(NodeId).map_err(|_| not_found("member", "no-such-member"))
}

/// Parses a boolean query parameter, which defaults to false.
fn parse_flag(call: &ClusterCall, name: &str) -> Result<bool, Problem> {
    match call.query_param(name) {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(bad_request(format!("{name} must be true or false"))),
    }
}
