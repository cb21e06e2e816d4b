//! `woadctl cluster replace`: replaces a member with a new node. The cluster records which member a node replaces, so
//! the command can be interrupted and run again.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, CreateJoinTokenRequest, STATUS};

use super::OperatorContext;
use super::remove::{KeyRotationArgs, remove_member};
use crate::admin::ApiCall;
use crate::commands::duration_parsers::parse_duration_up_to_week;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::private_file;
use crate::table::{array_field, format_cell, is_true};

/// The interval between status requests.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The time for which the queried node may be unreachable, since it may be restarted meanwhile.
const MAX_OUTAGE: Duration = Duration::from_secs(60);
/// A read replica within this many log entries of the leader is ready to take over.
const MAX_REPLICA_LAG: u64 = 1_000;
const JOIN_TOKEN_PREFIX: &str = "woad1.";

#[derive(Args)]
pub(crate) struct ReplaceNodeArgs {
    /// Node ID of the member to replace. The node may already be lost.
    node: u64,
    /// Write the new node's join token to this file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Lifetime of the join token, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = parse_duration_up_to_week)]
    ttl: Duration,
    #[command(flatten)]
    keys: KeyRotationArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

fn u64_field(value: &Value, name: &str) -> Option<u64> {
    value.get(name).and_then(Value::as_u64)
}

/// Returns the member that replaces `old`, preferring a voter if there are several.
fn find_replacement(status: &Value, old: u64) -> Option<&Value> {
    let mut candidates: Vec<&Value> =
        array_field(status, "members").iter().filter(|member| u64_field(member, "replaces") == Some(old)).collect();
    candidates.sort_by_key(|member| !is_true(member, "voter"));
    candidates.first().copied()
}

/// Returns whether the old member is no longer needed: the new one responds, and either votes or is a read replica that
/// has the data.
fn has_taken_over(status: &Value, new: &Value) -> bool {
    let responds = new.get("disk").is_some_and(|disk| !disk.is_null());
    let last = u64_field(status, "last_log").unwrap_or_default();
    // Only the leader knows the replication progress of the other nodes.
    let has_data = u64_field(new, "matched").is_none_or(|matched| matched > 0 && matched + MAX_REPLICA_LAG >= last);
    responds && (is_true(new, "voter") || is_true(new, "reader") && has_data)
}

/// Polls the cluster status and reports progress.
struct StatusWatcher<'a> {
    operator: &'a OperatorContext,
    last_message: String,
}

impl StatusWatcher<'_> {
    /// Prints a progress message, unless it repeats the previous one.
    fn report(&mut self, text: String) {
        if self.last_message != text {
            print_note(&text);
            self.last_message = text;
        }
    }

    async fn fetch_status(&mut self) -> Result<Value, CliError> {
        let started = Instant::now();
        loop {
            match self.operator.call(ApiCall::new(&STATUS, &[])).await {
                Ok(status) => return Ok(status),
                Err(failure @ (CliError::Unreachable { .. } | CliError::Unavailable(_)))
                    if started.elapsed() < MAX_OUTAGE =>
                {
                    self.report(format!("{failure}; retrying"));
                }
                Err(failure) => return Err(failure),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until no key rotation is in progress, since a rotation blocks both join tokens and removals.
    async fn wait_for_rotations(&mut self) -> Result<(), CliError> {
        loop {
            let status = self.fetch_status().await?;
            let Some(rotation) = array_field(&status, "rotations").first() else { return Ok(()) };
            let waiting: Vec<String> = array_field(rotation, "waiting_for").iter().map(ToString::to_string).collect();
            let key_kind = format_cell(rotation, "what");
            let label = super::rotate::key_label(&key_kind);
            self.report(format!("the {label} is being rotated; waiting for node {}", waiting.join(", ")));
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until the new node has taken over from the old one, and returns its ID.
    async fn wait_for_takeover(&mut self, old: u64, ttl: Duration) -> Result<u64, CliError> {
        let started = Instant::now();
        loop {
            let status = self.fetch_status().await?;
            match find_replacement(&status, old) {
                Some(new) if has_taken_over(&status, new) => return Ok(u64_field(new, "id").unwrap_or_default()),
                Some(new) => {
                    let id = format_cell(new, "id");
                    self.report(format!("node {id} has joined and is copying the data; no action is needed"));
                }
                None if started.elapsed() > ttl => {
                    let reason = "no node joined before the token expired; run this command again for a new token";
                    return Err(CliError::Unavailable(reason.to_owned()));
                }
                None => self.report(
                    "waiting for the new node: start it with the token. You can interrupt this command and run \
                     it again to resume"
                        .to_owned(),
                ),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

/// Writes the token to a new file, or overwrites a token that an earlier run left there.
fn save_token(path: &Path, token: &str) -> Result<(), CliError> {
    let text = format!("{token}\n");
    let written = match private_file::write(path, &text) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => match fs::read(path) {
            Ok(old) if old.starts_with(JOIN_TOKEN_PREFIX.as_bytes()) => private_file::replace(path, &text),
            _ => Err(error),
        },
        written => written,
    };
    written.map_err(|source| CliError::File { path: path.to_owned(), source })
}

pub(crate) async fn run(operator: &OperatorContext, args: ReplaceNodeArgs) -> Result<(), CliError> {
    let ReplaceNodeArgs { node, token_file, ttl, keys, confirmation } = args;
    let mut watcher = StatusWatcher { operator, last_message: String::new() };
    let status = watcher.fetch_status().await?;
    let Some(old) = array_field(&status, "members").iter().find(|member| u64_field(member, "id") == Some(node)) else {
        let Some(new) = find_replacement(&status, node) else {
            return Err(CliError::Usage(format!(
                "node {node} is not a cluster member; `woadctl cluster status` lists them"
            )));
        };
        let new = format_cell(new, "id");
        print_note(&format!(
            "node {new} has replaced node {node}. If the new recovery bundle was not saved, create another: \
             `woadctl cluster rotate-key --bundle FILE`"
        ));
        return operator.output.print(&json!({ "replaced": node, "by": new }), |_| String::new());
    };
    if status.pointer("/health/condition").and_then(Value::as_str) == Some("no quorum") {
        print_note(
            "a new node can only join a cluster that has a quorum: see \"A lost quorum\" in docs/operate/runbook.md",
        );
        return Err(CliError::NoQuorum);
    }
    confirmation.confirm(&format!(
        "Replace node {node} with a new node? It will be removed once the new one has taken over."
    ))?;
    if find_replacement(&status, node).is_none() {
        watcher.wait_for_rotations().await?;
        let request = CreateJoinTokenRequest {
            valid_seconds: Some(ttl.as_secs()),
            reader: is_true(old, "reader").then_some(true),
            replaces: Some(node),
        };
        let created = operator.call(ApiCall::with_body(&CREATE_JOIN_TOKEN, &[], &request)).await?;
        match &token_file {
            Some(path) => save_token(path, &format_cell(&created, "token"))?,
            None => operator.output.print(&created, |created| format!("{}\n", format_cell(created, "token")))?,
        }
    }
    let new = watcher.wait_for_takeover(node, ttl).await?;
    print_note(&format!("node {new} has taken over"));
    watcher.wait_for_rotations().await?;
    remove_member(operator, node, keys).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status_with_members(members: &Value) -> Value {
        json!({ "last_log": 5000, "members": members })
    }

    #[test]
    fn old_member_is_needed_until_the_new_one_votes_and_responds() {
        let check_takeover = |new: Value| {
            let status = status_with_members(&json!([{ "id": 3, "voter": true, "disk": "ample" }, new]));
            find_replacement(&status, 3).map(|new| has_taken_over(&status, new))
        };
        assert_eq!(check_takeover(json!({ "id": 4, "voter": true, "disk": "ample" })), None, "node 4 replaces no node");
        assert_eq!(check_takeover(json!({ "id": 4, "replaces": 3, "voter": false, "disk": "ample" })), Some(false));
        assert_eq!(check_takeover(json!({ "id": 4, "replaces": 3, "voter": true, "disk": null })), Some(false));
        assert_eq!(check_takeover(json!({ "id": 4, "replaces": 3, "voter": true, "disk": "ample" })), Some(true));
        let read_replica =
            |matched: u64| json!({ "id": 4, "replaces": 3, "reader": true, "disk": "ample", "matched": matched });
        assert_eq!([10, 4500].map(|matched| check_takeover(read_replica(matched))), [Some(false), Some(true)]);
    }

    #[test]
    fn voter_is_preferred_among_two_replacements() {
        let two_replacements =
            json!([{ "id": 4, "replaces": 3, "voter": false }, { "id": 5, "replaces": 3, "voter": true }]);
        assert_eq!(
            find_replacement(&status_with_members(&two_replacements), 3).and_then(|new| u64_field(new, "id")),
            Some(5)
        );
    }

    #[test]
    fn only_a_token_of_an_earlier_run_is_overwritten() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("token");
        save_token(&path, "woad1.first").unwrap();
        save_token(&path, "woad1.second").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "woad1.second\n");
        fs::write(&path, "unrelated text").unwrap();
        assert!(matches!(save_token(&path, "woad1.third"), Err(CliError::File { .. })));
        assert_eq!(fs::read_to_string(&path).unwrap(), "unrelated text");
    }
}
