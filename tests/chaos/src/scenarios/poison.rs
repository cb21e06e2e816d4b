//! F59: malformed entries that no correct member would send, proposed with a member's identity.

use anyhow::{Context as _, Result};
use serde_json::Value;
use woad_tests::peer::{self, CallOutcome, PeerIdentity};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F59"],
    name: "a member proposes malformed entries",
    profile: Profile::Gate,
    setup: ClusterSetup::ThreeNodes,
    run: Ok(|ctx| Box::pin(propose_malformed_entries(ctx))),
}];

/// Encodes the bytes as a length-delimited protobuf field.
fn encode_field(number: u8, bytes: &[u8]) -> Vec<u8> {
    let mut encoded = vec![number << 3 | 2];
    let mut length = bytes.len();
    while length >= 0x80 {
        encoded.push(u8::try_from(length & 0x7f).unwrap_or_default() | 0x80);
        length >>= 7;
    }
    encoded.push(u8::try_from(length).unwrap_or_default());
    encoded.extend(bytes);
    encoded
}

/// Encodes a `ProposeBatch` that proposes only this entry.
fn encode_proposal(entry: &[u8]) -> Vec<u8> {
    encode_field(1, &encode_field(1, entry))
}

async fn propose_malformed_entries(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let follower = ctx.fixture.follower().await?;
    let identity = PeerIdentity::from_data_dir(&ctx.node(follower)?.data_dir())?;
    let before = ctx.node(leader)?.status_number("last_log").await?;
    let nested = (0..5_000).fold(Vec::new(), |inner, _| encode_field(2, &inner));
    let entries: [(&str, Vec<u8>); 7] = [
        ("nothing", Vec::new()),
        ("noise", vec![0xa7; 300]),
        ("only an attempt ID", encode_field(1, &[7; 16])),
        ("an unknown field of every number", (1..16).flat_map(|number| encode_field(number, b"x")).collect()),
        (
            "a guard and a mutation of unknown kinds",
            [encode_field(1, &[7; 16]), encode_field(2, &[0x7a, 0]), encode_field(3, &[0x7a, 0])].concat(),
        ),
        ("nested messages", nested),
        ("two mebibytes", encode_field(3, &vec![1; 2 * 1024 * 1024])),
    ];
    for (label, entry) in &entries {
        for index in [leader, ctx.fixture.follower().await?] {
            let address = ctx.node(index)?.peer_address;
            let outcome = peer::call(address, Some(&identity), "Propose", &encode_proposal(entry)).await;
            let outcome = outcome.or_violation(invariant::NODE_WITHIN_LIMITS, "a proposal hangs")?;
            ctx.add_note(format!("{label} at node {}: {outcome:?}", index + 1));
            ctx.record_activations(usize::from(outcome != CallOutcome::Disconnected));
        }
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the malformed entries")?;
    for index in ctx.fixture.running_nodes() {
        let node = ctx.node(index)?;
        let log = node.log();
        let message =
            ["unknown guard", "unknown mutation", "panicked"].into_iter().find(|message| log.contains(message));
        if let Some(message) = message {
            ctx.violations
                .push(Violation::new(invariant::NODE_WITHIN_LIMITS, format!("node {} logged {message:?}", index + 1)));
        }
    }
    let status: Value = ctx.node(leader)?.status().await?;
    let after = status.get("last_log").and_then(Value::as_u64).context("the status has no last log index")?;
    ctx.add_note(format!("the log went from {before} to {after}"));
    // Restart every node from its own data, to show that nothing in the log prevents a start.
    ctx.restart_all().await
}

impl ScenarioRun {
    /// Kills all nodes and restarts them.
    async fn restart_all(&mut self) -> Result<()> {
        let places = self.fixture.running_nodes();
        for index in &places {
            self.node_mut(*index)?.kill().await?;
        }
        for index in &places {
            self.node_mut(*index)?.start(None)?;
        }
        for index in places {
            self.node_mut(index)?
                .wait_until_ready()
                .await
                .or_violation(invariant::RECOVERY_IN_TIME, "restarting all nodes")?;
        }
        Ok(())
    }
}
