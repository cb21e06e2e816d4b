//! `woadctl cluster replace`: replaces a member with a new node. The cluster records which member a node replaces, so
//! the command can be interrupted and run again.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, JoinToken, STATUS};

use super::{KeysArgs, Operator, take_out};
use crate::admin::Call;
use crate::commands::token::up_to_a_week;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;
use crate::private_file;
use crate::table::{cell, is, list};

/// The interval between status requests.
const LOOK: Duration = Duration::from_millis(500);
/// The time for which the queried node may be unreachable, since it may be restarted meanwhile.
const GONE: Duration = Duration::from_secs(60);
/// A read replica within this many log entries of the leader is ready to take over.
const NEARLY: u64 = 1_000;
const TOKEN: &str = "woad1.";

#[derive(Args)]
pub(crate) struct ReplaceArgs {
    /// Node ID of the member to replace. The node may already be lost.
    node: u64,
    /// Write the new node's join token to this file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Lifetime of the join token, such as 30m or 2h; at most 7d.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = up_to_a_week)]
    ttl: Duration,
    #[command(flatten)]
    keys: KeysArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

fn number(of: &Value, name: &str) -> Option<u64> {
    of.get(name).and_then(Value::as_u64)
}

/// Returns the member that replaces `old`, preferring a voter if there are several.
fn newcomer(status: &Value, old: u64) -> Option<&Value> {
    let mut all: Vec<&Value> =
        list(status, "members").iter().filter(|member| number(member, "replaces") == Some(old)).collect();
    all.sort_by_key(|member| !is(member, "voter"));
    all.first().copied()
}

/// Returns whether the old member is no longer needed: the new one responds, and either votes or is a read replica that
/// has the data.
fn has_taken_over(status: &Value, new: &Value) -> bool {
    let answers = new.get("disk").is_some_and(|disk| !disk.is_null());
    let last = number(status, "last_log").unwrap_or_default();
    // Only the leader knows the replication progress of the other nodes.
    let has_data = number(new, "matched").is_none_or(|matched| matched > 0 && matched + NEARLY >= last);
    answers && (is(new, "voter") || is(new, "reader") && has_data)
}

/// Polls the cluster status and reports progress.
struct Watch<'a> {
    operator: &'a Operator,
    said: String,
}

impl Watch<'_> {
    /// Prints a progress message, unless it repeats the previous one.
    fn say(&mut self, text: String) {
        if self.said != text {
            note(&text);
            self.said = text;
        }
    }

    async fn look(&mut self) -> Result<Value, Failure> {
        let since = Instant::now();
        loop {
            match self.operator.call(Call::ask(&STATUS, &[])).await {
                Ok(status) => return Ok(status),
                Err(failure @ (Failure::Unreachable { .. } | Failure::Unavailable(_))) if since.elapsed() < GONE => {
                    self.say(format!("{failure}; waiting for it"));
                }
                Err(failure) => return Err(failure),
            }
            tokio::time::sleep(LOOK).await;
        }
    }

    /// Waits until no key rotation is in progress, since a rotation blocks both join tokens and removals.
    async fn keys_at_rest(&mut self) -> Result<(), Failure> {
        loop {
            let status = self.look().await?;
            let Some(rotation) = list(&status, "rotations").first() else { return Ok(()) };
            let waiting: Vec<String> = list(rotation, "waiting_for").iter().map(ToString::to_string).collect();
            let what = cell(rotation, "what");
            self.say(format!("the {what} is being rotated; waiting for node {}", waiting.join(", ")));
            tokio::time::sleep(LOOK).await;
        }
    }

    /// Waits until the new node has taken over from the old one, and returns its ID.
    async fn taken_over(&mut self, old: u64, ttl: Duration) -> Result<u64, Failure> {
        let since = Instant::now();
        loop {
            let status = self.look().await?;
            match newcomer(&status, old) {
                Some(new) if has_taken_over(&status, new) => return Ok(number(new, "id").unwrap_or_default()),
                Some(new) => {
                    let id = cell(new, "id");
                    self.say(format!("node {id} has joined and is copying the data; no action is needed"));
                }
                None if since.elapsed() > ttl => {
                    let why = "no node joined before the token expired; run this command again for a new token";
                    return Err(Failure::Unavailable(why.to_owned()));
                }
                None => self.say(
                    "waiting for the new node: start it with the token. You can interrupt this command and run \
                     it again to resume"
                        .to_owned(),
                ),
            }
            tokio::time::sleep(LOOK).await;
        }
    }
}

/// Writes the token to a new file, or overwrites a token that an earlier run left there.
fn keep(path: &Path, token: &str) -> Result<(), Failure> {
    let text = format!("{token}\n");
    let written = match private_file::write(path, &text) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => match fs::read(path) {
            Ok(old) if old.starts_with(TOKEN.as_bytes()) => private_file::replace(path, &text),
            _ => Err(error),
        },
        written => written,
    };
    written.map_err(|source| Failure::File { path: path.to_owned(), source })
}

pub(crate) async fn run(operator: &Operator, args: ReplaceArgs) -> Result<(), Failure> {
    let ReplaceArgs { node, token_file, ttl, keys, confirmation } = args;
    let mut watch = Watch { operator, said: String::new() };
    let status = watch.look().await?;
    let Some(old) = list(&status, "members").iter().find(|member| number(member, "id") == Some(node)) else {
        let Some(new) = newcomer(&status, node) else {
            return Err(Failure::Usage(format!("node {node} is not a member; `woadctl cluster status` lists them")));
        };
        let new = cell(new, "id");
        note(&format!(
            "node {new} has replaced node {node}. If the new recovery bundle was not saved, create another: \
             `woadctl cluster rotate-key --bundle FILE`"
        ));
        return operator.output.show(&json!({ "replaced": node, "by": new }), |_| String::new());
    };
    if status.pointer("/health/condition").and_then(Value::as_str) == Some("no quorum") {
        note("a new node can only join a cluster that has a quorum: see \"A lost quorum\" in docs/runbook.md");
        return Err(Failure::NoQuorum);
    }
    confirmation.ask(&format!("Replace node {node} with a new node? It will be removed once the new one has taken over."))?;
    if newcomer(&status, node).is_none() {
        watch.keys_at_rest().await?;
        let wanted = JoinToken {
            valid_seconds: Some(ttl.as_secs()),
            reader: is(old, "reader").then_some(true),
            replaces: Some(node),
        };
        let made = operator.call(Call::send(&CREATE_JOIN_TOKEN, &[], &wanted)).await?;
        match &token_file {
            Some(path) => keep(path, &cell(&made, "token"))?,
            None => operator.output.show(&made, |made| format!("{}\n", cell(made, "token")))?,
        }
    }
    let new = watch.taken_over(node, ttl).await?;
    note(&format!("node {new} has taken over"));
    watch.keys_at_rest().await?;
    take_out(operator, node, keys).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(members: &Value) -> Value {
        json!({ "last_log": 5000, "members": members })
    }

    #[test]
    fn the_old_member_is_needed_until_the_new_one_votes_and_answers() {
        let of = |new: Value| {
            let status = status(&json!([{ "id": 3, "voter": true, "disk": "ample" }, new]));
            newcomer(&status, 3).map(|new| has_taken_over(&status, new))
        };
        assert_eq!(of(json!({ "id": 4, "voter": true, "disk": "ample" })), None, "it has joined beside");
        assert_eq!(of(json!({ "id": 4, "replaces": 3, "voter": false, "disk": "ample" })), Some(false));
        assert_eq!(of(json!({ "id": 4, "replaces": 3, "voter": true, "disk": null })), Some(false));
        assert_eq!(of(json!({ "id": 4, "replaces": 3, "voter": true, "disk": "ample" })), Some(true));
        let reader =
            |matched: u64| json!({ "id": 4, "replaces": 3, "reader": true, "disk": "ample", "matched": matched });
        assert_eq!([10, 4500].map(|matched| of(reader(matched))), [Some(false), Some(true)]);
    }

    #[test]
    fn of_two_newcomers_the_one_that_votes_counts() {
        let both = json!([{ "id": 4, "replaces": 3, "voter": false }, { "id": 5, "replaces": 3, "voter": true }]);
        assert_eq!(newcomer(&status(&both), 3).and_then(|new| number(new, "id")), Some(5));
    }

    #[test]
    fn only_a_token_of_an_earlier_run_is_written_over() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("token");
        keep(&path, "woad1.first").unwrap();
        keep(&path, "woad1.second").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "woad1.second\n");
        fs::write(&path, "a letter").unwrap();
        assert!(matches!(keep(&path, "woad1.third"), Err(Failure::File { .. })));
        assert_eq!(fs::read_to_string(&path).unwrap(), "a letter");
    }
}
