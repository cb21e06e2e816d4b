//! `woad rejoin`: discards a node's data that must not be served, and joins as a new node (docs/operate/runbook.md, "A
//! damaged node").

use std::fmt::Write as _;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::Context as _;

use crate::config::{Config, SecretText, read_bounded};
use crate::store::{ClusterMember, StoreOpener, StoreOptions};

/// How long the command waits for the new node to become a voter. If it takes longer, the node is still promoted
/// automatically.
const VOTER_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval between checks of the node's role.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The maximum size of a join token that is read from standard input.
const MAX_TOKEN_BYTES: u64 = 4096;

/// The result of a rejoin.
#[derive(Debug)]
pub struct RejoinOutcome {
    /// The directory that the old data was moved to, or `None` if there was no data.
    pub old_data_dir: Option<PathBuf>,
    /// The new node's ID.
    pub node: u64,
    /// The new node's role in the cluster.
    pub role: RejoinedRole,
}

/// Reads the join token from the given file, otherwise from the configuration, otherwise from standard input.
///
/// # Errors
/// When no valid token can be read.
pub fn read_token(config: &Config, file: Option<&Path>) -> anyhow::Result<SecretText> {
    let text = match file {
        Some(path) => {
            let bytes = read_bounded(path).with_context(|| path.display().to_string())?;
            SecretText::new(String::from_utf8_lossy(&bytes).trim().to_owned())
        }
        None => {
            if let Some(token) = config.cluster.load_join_token().context("cluster.join_token_file")? {
                token
            } else {
                let bytes = woad_text_file::read(io::stdin().lock(), MAX_TOKEN_BYTES).context("standard input")?;
                SecretText::new(String::from_utf8_lossy(&bytes).trim().to_owned())
            }
        }
    };
    // Validated before any data is moved.
    text.reveal().parse::<raft_store::trust::JoinToken>().context("join token")?;
    Ok(text)
}

/// Moves the old data aside, joins the cluster, and waits until the new node is a voter.
///
/// # Errors
/// When another process uses the data directory, or no member admits this node. In the second case the old data has
/// already been moved aside.
pub async fn run(config: &Config, opener: &dyn StoreOpener, token: SecretText) -> anyhow::Result<RejoinOutcome> {
    let options = StoreOptions::from(config);
    let timestamp = humantime::format_rfc3339_seconds(SystemTime::now()).to_string().replace([':', '-'], "");
    let old_data_dir =
        raft_store::move_damaged_data(&options.data_dir, &timestamp).context("the old data cannot be moved aside")?;
    let joined = opener.join(options, token).await;
    let member = joined.with_context(|| match &old_data_dir {
        Some(old_data_dir) => {
            format!("the old data is in {}; run `woad rejoin` again with a new token", old_data_dir.display())
        }
        None => "run `woad rejoin` again with a new token".to_owned(),
    })?;
    let role = tokio::time::timeout(VOTER_TIMEOUT, wait_for_role(&*member)).await.unwrap_or(RejoinedRole::CatchingUp);
    let node = member.control().status().node.0;
    member.shutdown().await;
    Ok(RejoinOutcome { old_data_dir, node, role })
}

/// The role of a node in its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RejoinedRole {
    /// The node is a voter.
    Voter,
    /// The node is a read replica and will not vote.
    ReadReplica,
    /// The node is not a voter yet.
    CatchingUp,
}

/// Waits until the node is a voter or a read replica.
async fn wait_for_role(member: &dyn ClusterMember) -> RejoinedRole {
    loop {
        let status = member.control().status();
        match status.members.iter().find(|candidate| candidate.id == status.node) {
            Some(this_node) if this_node.voter => return RejoinedRole::Voter,
            Some(this_node) if this_node.read_replica => return RejoinedRole::ReadReplica,
            _ => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
}

impl RejoinOutcome {
    /// Returns the message for the operator.
    #[must_use]
    pub fn message(&self) -> String {
        let mut out = format!("this is now node {}", self.node);
        out.push_str(match self.role {
            RejoinedRole::Voter => ", a voter",
            RejoinedRole::ReadReplica => ", a read replica as before",
            RejoinedRole::CatchingUp => ", and will vote once it has caught up",
        });
        out.push_str("; start the service (systemctl start woad)\n");
        if let Some(old_data_dir) = &self.old_data_dir {
            // Writing to a string cannot fail.
            let _ = writeln!(
                out,
                "the old data is in {}: it contains the state and keys, so destroy it when it is no longer needed",
                old_data_dir.display()
            );
        }
        out
    }
}
