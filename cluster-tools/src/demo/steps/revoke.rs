//! Demo step: a revocation on one node takes effect on the others as soon as it is acknowledged.

use std::sync::Arc;

use super::DemoCredentials;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::oauth::{self, RevocationOutcome};
use crate::demo::reporter::Reporter;

/// A token that was active on every node and has since been revoked.
pub(super) struct RevokedToken(pub(super) String);

/// Issues a token on the first of these nodes and revokes it on the last.
pub(super) async fn run(
    nodes: &[Arc<DemoNode>],
    credentials: &DemoCredentials,
    reporter: &Reporter,
) -> Result<RevokedToken, DemoError> {
    let (Some(issuer), Some(revoker)) = (nodes.first(), nodes.last()) else {
        return Err(DemoError::CheckFailed("no node is left".to_owned()));
    };
    let issued = oauth::request_token(issuer, credentials).await?;
    reporter.print_request(issuer, "POST /token", "a token", issued.elapsed);
    for node in nodes {
        let active = oauth::check_active(node, credentials, &issued.value).await?;
        if !active.value {
            return Err(DemoError::CheckFailed(format!("node {} reports a new token as inactive", node.number)));
        }
        reporter.print_request(node, "POST /introspect", "active", active.elapsed);
    }
    let revoked = oauth::revoke(revoker, credentials, &issued.value).await?;
    if let RevocationOutcome::Unknown(reason) = revoked.value {
        return Err(DemoError::CheckFailed(format!(
            "node {} did not acknowledge the revocation: {reason}",
            revoker.number
        )));
    }
    reporter.print_request(revoker, "POST /revoke", "200, stored durably by a quorum", revoked.elapsed);
    for node in nodes {
        expect_inactive(node, credentials, &issued.value, reporter).await?;
    }
    Ok(RevokedToken(issued.value))
}

/// Fails unless a node reports a token as inactive on the first request.
pub(super) async fn expect_inactive(
    node: &DemoNode,
    credentials: &DemoCredentials,
    token: &str,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let active = oauth::check_active(node, credentials, token).await?;
    if active.value {
        return Err(DemoError::CheckFailed(format!("node {} reports a revoked token as active", node.number)));
    }
    reporter.print_request(node, "POST /introspect", "inactive", active.elapsed);
    Ok(())
}
