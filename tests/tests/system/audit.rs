use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, Person, Scim, eventually, program};

const PATIENCE: Duration = Duration::from_secs(5);

/// Runs `woadctl audit list` on a node. Returns the event names, oldest first, and the cursor of the next page.
fn listed(node: &Node, words: &[&str]) -> Result<(Vec<String>, Option<u64>)> {
    let mut command = Command::new(program("woadctl")?);
    command.arg("--socket").arg(node.data().join("woad.sock"));
    let output = command.args(["-o", "json", "audit", "list", "--realm", "main"]).args(words).output()?;
    ensure!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&output.stderr));
    let answer: Value = serde_json::from_slice(&output.stdout)?;
    let events = answer.get("events").and_then(Value::as_array).context("no events")?;
    let names = events.iter().filter_map(|event| Some(event.pointer("/event/what")?.as_str()?.to_owned()));
    Ok((names.collect(), answer.get("next").and_then(Value::as_u64)))
}

/// Returns the audit lines in the logs of all nodes.
fn lines(cluster: &Cluster) -> Vec<Value> {
    let log = cluster.nodes.iter().map(Node::log).collect::<String>();
    let lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    lines.filter(|line| line["target"] == "woad::audit").collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_follower_changes_is_found_at_another_node_and_told_once() -> Result<()> {
    let cluster = Cluster::three().await?;
    let realm = cluster.realm(0, json!({})).await?;
    let leader = cluster.leader(&[0, 1, 2]).await?;
    let (follower, other) = (cluster.node((leader + 1) % 3)?, cluster.node((leader + 2) % 3)?);
    let client = Scim::client(&follower.admin, &realm).await?;
    let scim = Scim::connect(&follower.https, &client).await?;
    let person: Person = scim.person("alice").await?;
    scim.set_active(&person, false).await?;

    let suspended = (vec!["user.suspend".to_owned()], None);
    for words in [
        &["--event", "user.suspend", "--person", "alice"][..],
        &["--event", "user.suspend", "--person", &person.id, "--actor", &client.id],
        &["--event", "user.suspend", "--address", "127.0.0.0/8", "--since", "10m"],
    ] {
        ensure!(listed(other, words)? == suspended, "{words:?}: {:?}", listed(other, words));
    }
    for words in [["--person", "alice", "--until", "1h"], ["--address", "192.0.2.1", "--event", "user."]] {
        ensure!(listed(other, &words)?.0.is_empty(), "{words:?}");
    }
    let (newest, next) = listed(other, &["--person", "alice", "--limit", "1"])?;
    let before = next.context("no next page")?.to_string();
    let (older, _) = listed(other, &["--person", "alice", "--limit", "1", "--before", &before])?;
    ensure!((newest, older) == (suspended.0, vec!["user.create".to_owned()]));

    let told = async || Some(lines(&cluster)).filter(|told| told.iter().any(|line| line["source"] == "user.suspend"));
    let (told, _) = eventually("the event is in a log", PATIENCE, told).await?;
    let told: Vec<&Value> = told.iter().filter(|line| line["source"] == "user.suspend").collect();
    let [line] = told.as_slice() else { panic!("not one line: {told:?}") };
    ensure!(line["@type"] == "AccountDisabledEvent" && line["principal"] == client.id.as_str(), "{line}");
    ensure!(line["account"] == json!({"uuid": person.id, "name": "alice"}) && line["address"] == "127.0.0.1", "{line}");
    let found = other.admin.show("/v1/realms/main/audit/search?event=user.suspend").await?;
    ensure!(found["events"][0]["index"] == line["index"], "the line names the commit: {line} {found}");
    ensure!(follower.log().contains(&format!("\"request_id\":{}", line["request_id"])), "another node told of it");
    ensure!(
        lines(&cluster).iter().any(|line| line["@type"] == "ClusterCreatedEvent"),
        "the store's own events are missing"
    );

    let log = follower.log();
    let mut issued = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let issued = issued.rfind(|line| line["target"] == "woad::issued").context("no token")?;
    ensure!(issued["@type"] == "AccessTokenIssuedEvent" && issued["subject"] == client.id.as_str(), "{issued}");
    ensure!(issued["scopes"] == json!(["scim:read", "scim:write"]) && issued["header"]["alg"] == "ES256", "{issued}");
    cluster.finish().await
}
