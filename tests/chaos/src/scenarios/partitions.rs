//! Network partitions.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::oracle::single_use::CredentialKind;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};

const PARTITION_DURATION: Duration = Duration::from_secs(3);
/// The lease plus one heartbeat, plus a margin for a busy machine. After this, an isolated node must fail closed.
const DETECTION_DELAY: Duration = Duration::from_millis(1500);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F08"],
        name: "the leader is cut off from both followers",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(isolate_leader(ctx))),
    },
    Scenario {
        fault_ids: &["F09"],
        name: "a follower is cut off from the majority",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(isolate_follower(ctx))),
    },
    Scenario {
        fault_ids: &["F10"],
        name: "the leader can send but not receive",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(leader_cannot_receive(ctx))),
    },
    Scenario {
        fault_ids: &["F10"],
        name: "the leader can connect to the followers, but they cannot connect to it",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(leader_unreachable(ctx))),
    },
];

impl ScenarioRun {
    /// Checks that an isolated node serves no request that needs a quorum, and keeps serving those that do not.
    pub(crate) async fn check_fails_closed(&mut self, index: usize, partitioned_at: Instant) -> Result<()> {
        let participants = self.participants();
        let node = participants.nodes.iter().find(|entry| entry.index == index);
        let Some(node) = node else { anyhow::bail!("node {} is not part of the workload", index + 1) };
        let token = {
            let records = self.recorder().lock();
            let live = records
                .token_histories
                .iter()
                .rev()
                .find(|history| history.introspections.iter().any(|(_, _, active)| *active));
            live.map_or_default(|history| history.token.clone())
        };
        // The node cannot know a code that was issued elsewhere during the partition. Rejecting it would be a result
        // too.
        let newer = {
            let records = self.recorder().lock();
            let codes =
                records.presentations.iter().filter(|(_, entry)| entry.kind == CredentialKind::AuthorizationCode);
            let mut since =
                codes.filter(|(_, entry)| entry.attempts.iter().all(|(interval, _)| interval.start > partitioned_at));
            since.next().map(|(code, _)| code.clone())
        };
        let redeemed = async {
            let code = newer?;
            participants.public_client.redeem_code(&node.https, &code).await.ok()
        };
        // Send both concurrently: each may take as long as the client's timeout.
        let (response, redeemed) = tokio::join!(node.https.introspect(&participants.client, &token), redeemed);
        if let Ok(response) = &response {
            let is_unavailable = response.status == 503 && !response.header("retry-after").is_empty();
            if !is_unavailable {
                let message =
                    format!("node {} is cut off but responds with {} {}", index + 1, response.status, response.body);
                self.violations.push(Violation::new(invariant::FAIL_CLOSED, message));
            }
        }
        if let Some(status) = redeemed.map(|response| response.status).filter(|status| *status < 500) {
            let message =
                format!("node {} is cut off but responds with {status} to a code that it cannot know", index + 1);
            self.violations.push(Violation::new(invariant::FAIL_CLOSED, message));
        }
        let keys =
            node.https.get("/jwk").await.or_violation(invariant::FAIL_CLOSED, "fetching keys from a cut-off node")?;
        if keys.status != 200 {
            self.violations.push(Violation::new(
                invariant::FAIL_CLOSED,
                format!("node {} is cut off and does not serve its keys", index + 1),
            ));
        }
        Ok(())
    }

    /// Counts the fault as activated if any packets were dropped, and returns their number.
    pub(crate) fn record_dropped_packets(&mut self) -> Result<u64> {
        let dropped = self.testbed.dropped_packets()?;
        self.record_activations(usize::from(dropped > 0));
        Ok(dropped)
    }
}

async fn isolate_leader(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let running = ctx.fixture.running_nodes();
    let survivors: Vec<usize> = running.into_iter().filter(|index| *index != leader).collect();
    let partitioned_at = Instant::now();
    ctx.testbed.isolate(leader)?;
    ctx.run_for(DETECTION_DELAY).await;
    ctx.check_fails_closed(leader, partitioned_at).await?;
    let new_leader = ctx
        .fixture
        .cluster
        .wait_for_leader(&survivors)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")?;
    ensure!(new_leader != leader, "the leader was not cut off");
    ctx.run_for(PARTITION_DURATION.saturating_sub(partitioned_at.elapsed())).await;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the old leader")?;
    ctx.check_survivors(&survivors, partitioned_at);
    ctx.check_fails_closed(leader, partitioned_at).await?;
    ctx.record_dropped_packets().map(drop)
}

async fn isolate_follower(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let running = ctx.fixture.running_nodes();
    let survivors: Vec<usize> = running.into_iter().filter(|index| *index != follower).collect();
    let partitioned_at = Instant::now();
    ctx.testbed.isolate(follower)?;
    ctx.run_for(DETECTION_DELAY).await;
    ctx.check_fails_closed(follower, partitioned_at).await?;
    ctx.run_for(PARTITION_DURATION.saturating_sub(partitioned_at.elapsed())).await;
    ctx.check_fails_closed(follower, partitioned_at).await?;
    ctx.check_survivors(&survivors, partitioned_at);
    ctx.record_dropped_packets().map(drop)
}

async fn leader_cannot_receive(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let running = ctx.fixture.running_nodes();
    let others: Vec<usize> = running.into_iter().filter(|index| *index != leader).collect();
    for from in &others {
        ctx.testbed.drop_from(leader, *from)?;
    }
    ctx.run_for(PARTITION_DURATION).await;
    let new_leader = ctx
        .fixture
        .cluster
        .wait_for_leader(&others)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a leader that can receive")?;
    if new_leader == leader {
        ctx.violations.push(Violation::new(invariant::RECOVERY_IN_TIME, "a leader that cannot receive stayed leader"));
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while the old leader cannot receive")?;
    ctx.record_dropped_packets().map(drop)
}

async fn leader_unreachable(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let others = ctx.other_nodes(leader);
    ctx.testbed.block_inbound(leader)?;
    // The leader misses three calls of one second each before it hands over.
    ctx.run_for(PARTITION_DURATION + DETECTION_DELAY).await;
    let new_leader = ctx
        .fixture
        .cluster
        .wait_for_leader(&others)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a reachable leader")?;
    if new_leader == leader {
        ctx.violations.push(Violation::new(invariant::RECOVERY_IN_TIME, "an unreachable leader stayed leader"));
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while the old leader is unreachable")?;
    ctx.record_dropped_packets().map(drop)
}
