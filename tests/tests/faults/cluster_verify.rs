use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use woad_tests::Node;

use crate::fixture::{Fixture, woadctl};

async fn run_woadctl(node: &Node, arguments: &[&str]) -> Result<String> {
    let output = woadctl(node, arguments).await?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "woadctl {arguments:?}: {}\n{stdout}{stderr}", output.status);
    Ok(stdout.into_owned())
}

/// Copies an exported audit chain with one line altered, and returns the index of that event.
fn tamper_with_chain(from: &Path, to: &Path) -> Result<u64> {
    let text = std::fs::read_to_string(from)?;
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let line = lines.get_mut(2).context("too few events")?;
    let record: serde_json::Value = serde_json::from_str(line)?;
    *line = line.replacen("\\\"what\\\":\\\"", "\\\"what\\\":\\\"no.", 1);
    std::fs::write(to, lines.join("\n"))?;
    record.get("index").and_then(serde_json::Value::as_u64).context("no index")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replicas_are_equal_and_audit_chains_intact_after_the_leader_is_killed() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let stdout = run_woadctl(fixture.node(follower), &["cluster", "verify"]).await?;
    ensure!(stdout.contains("verdict  agreed") && stdout.matches("agrees").count() == 3, "{stdout}");

    // A client with a wrong secret, whose rejected attempts are counted on one node.
    let mut wrong_client = fixture.client.clone();
    wrong_client.secret = "not its secret".to_owned();
    ensure!(
        fixture.node(follower).https.request_token(&wrong_client, "").await?.status == 401,
        "a wrong secret was accepted"
    );
    fixture.cluster.nodes[leader].kill().await?;
    fixture.cluster.wait_for_leader(&[follower, (leader + 2) % 3]).await?;
    let missing = woadctl(fixture.node(follower), &["cluster", "verify", "--within", "2"]).await?;
    ensure!(
        missing.status.code() == Some(1),
        "expected exit status 1, because a node was not compared: {}",
        missing.status
    );
    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    // A graceful shutdown writes the pending counts.
    fixture.cluster.nodes[follower].terminate().await?;
    fixture.cluster.nodes[follower].start(None)?;
    fixture.cluster.nodes[follower].wait_until_ready().await?;

    let realm = fixture.realm.id.clone();
    for realm_args in [vec![], vec!["--realm", realm.as_str()]] {
        for node in &fixture.cluster.nodes {
            let stdout = run_woadctl(node, &[&["audit", "verify"], realm_args.as_slice()].concat()).await?;
            ensure!(stdout.starts_with("the chain is valid"), "{stdout}");
        }
    }
    let events = run_woadctl(
        fixture.node(follower),
        &["audit", "list", "--realm", &realm, "--count", "100", "--output", "json"],
    )
    .await?;
    ensure!(events.contains("refused") && events.contains("\"kind\": \"client\""), "{events}");

    let export = fixture.node(follower).data_dir().join("chain.jsonl");
    let altered = fixture.node(follower).data_dir().join("altered.jsonl");
    let to_text = |path: &Path| path.to_string_lossy().into_owned();
    run_woadctl(fixture.node(follower), &["audit", "export", "--realm", &realm, "--file", &to_text(&export)]).await?;
    run_woadctl(fixture.node(follower), &["audit", "verify", "--file", &to_text(&export)]).await?;
    let index = tamper_with_chain(&export, &altered)?;
    let verification = woadctl(fixture.node(follower), &["audit", "verify", "--file", &to_text(&altered)]).await?;
    let stderr = String::from_utf8_lossy(&verification.stderr).into_owned();
    ensure!(verification.status.code() == Some(1) && stderr.contains(&format!("at index {index}:")), "{stderr}");

    let stdout = run_woadctl(fixture.node(leader), &["cluster", "verify"]).await?;
    ensure!(stdout.contains("verdict  agreed"), "{stdout}");
    fixture.cluster.finish().await
}
