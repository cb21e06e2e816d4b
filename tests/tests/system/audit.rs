use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, ScimClient, TestUser, eventually, find_program};

const TIMEOUT: Duration = Duration::from_secs(5);

/// Runs `woadctl audit list` on a node. Returns the event names, oldest first, and the cursor of the next page.
fn list_events(node: &Node, args: &[&str]) -> Result<(Vec<String>, Option<u64>)> {
    let mut command = Command::new(find_program("woadctl")?);
    command.arg("--socket").arg(node.data_dir().join("woad.sock"));
    let output = command.args(["-o", "json", "audit", "list", "--realm", "main"]).args(args).output()?;
    ensure!(output.status.success(), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
    let response: Value = serde_json::from_slice(&output.stdout)?;
    let events = response.get("events").and_then(Value::as_array).context("no events")?;
    let names = events.iter().filter_map(|event| Some(event.pointer("/event/what")?.as_str()?.to_owned()));
    Ok((names.collect(), response.get("next").and_then(Value::as_u64)))
}

/// Returns the audit lines in the logs of all nodes.
fn audit_log_lines(cluster: &Cluster) -> Vec<Value> {
    let log = cluster.nodes.iter().map(Node::log).collect::<String>();
    let lines = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    lines.filter(|line| line["target"] == "woad::audit").collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn change_on_a_follower_is_searchable_on_another_node_and_logged_once() -> Result<()> {
    let cluster = Cluster::start_three_nodes().await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = cluster.node((leader + 1) % 3)?;
    let other = cluster.node((leader + 2) % 3)?;
    let client = ScimClient::register_client(&follower.admin, &realm).await?;
    let scim = ScimClient::connect(&follower.https, &client).await?;
    let user: TestUser = scim.create_user("alice").await?;
    scim.set_active(&user, false).await?;

    let suspended = (vec!["user.suspend".to_owned()], None);
    for args in [
        &["--event", "user.suspend", "--user", "alice"][..],
        &["--event", "user.suspend", "--user", &user.id, "--actor", &client.id],
        &["--event", "user.suspend", "--address", "127.0.0.0/8", "--since", "10m"],
    ] {
        ensure!(list_events(other, args)? == suspended, "{args:?}: {:?}", list_events(other, args));
    }
    for args in [["--user", "alice", "--until", "1h"], ["--address", "192.0.2.1", "--event", "user."]] {
        ensure!(list_events(other, &args)?.0.is_empty(), "{args:?}");
    }
    let (newest, next) = list_events(other, &["--user", "alice", "--limit", "1"])?;
    let before = next.context("no next page")?.to_string();
    let (older, _) = list_events(other, &["--user", "alice", "--limit", "1", "--before", &before])?;
    ensure!((newest, older) == (suspended.0, vec!["user.create".to_owned()]));

    let find_audit_lines = async || {
        Some(audit_log_lines(&cluster)).filter(|logged| logged.iter().any(|line| line["source"] == "user.suspend"))
    };
    let (logged, _) = eventually("the event is in a log", TIMEOUT, find_audit_lines).await?;
    let logged: Vec<&Value> = logged.iter().filter(|line| line["source"] == "user.suspend").collect();
    let [line] = logged.as_slice() else { panic!("expected exactly one line: {logged:?}") };
    ensure!(line["@type"] == "AccountDisabledEvent" && line["principal"] == client.id.as_str(), "{line}");
    ensure!(line["account"] == json!({"uuid": user.id, "name": "alice"}) && line["address"] == "127.0.0.1", "{line}");
    let results = other.admin.get_json("/v1/realms/main/audit/search?event=user.suspend").await?;
    ensure!(results["events"][0]["index"] == line["index"], "the line must have the commit's index: {line} {results}");
    ensure!(
        follower.log().contains(&format!("\"request_id\":{}", line["request_id"])),
        "another node logged the event"
    );
    ensure!(
        audit_log_lines(&cluster).iter().any(|line| line["@type"] == "ClusterCreatedEvent"),
        "the store's own events are missing"
    );

    let log = follower.log();
    let mut issued = log.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let issued = issued.rfind(|line| line["target"] == "woad::issued").context("no token")?;
    ensure!(issued["@type"] == "AccessTokenIssuedEvent" && issued["subject"] == client.id.as_str(), "{issued}");
    ensure!(issued["scopes"] == json!(["scim:read", "scim:write"]) && issued["header"]["alg"] == "ES256", "{issued}");
    ensure!(issued["route"] == "/token" && issued["method"] == "POST" && issued["status"] == 200, "{issued}");
    ensure!(issued["micros"].is_u64() && issued["peer"].is_string(), "{issued}");
    let request_id = format!("\"request_id\":{}", issued["request_id"]);
    ensure!(log.matches(&request_id).count() == 1, "the request for a token must have one log line");
    cluster.finish().await
}
