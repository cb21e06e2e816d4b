//! F42: a rolling upgrade from the last release, and a rollback.

use std::time::Duration;

use anyhow::{Context as _, Result};
use woad_tests::{LeaderOrder, eventually, run_rolling_upgrade};

use super::membership::RetryingClients;
use crate::cli::Profile;
use crate::fixture::{ClusterSetup, released_binary};
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::OrViolation as _;

/// Every node learns the other nodes' versions within a second, but a busy machine may be slower.
const FINALISE_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F42"],
    name: "rolling upgrade from the last release, rollback, second upgrade and finalisation",
    profile: Profile::Full,
    setup: ClusterSetup::LastRelease,
    run: Ok(|ctx| Box::pin(rolling_upgrade(ctx))),
}];

async fn rolling_upgrade(ctx: &mut ScenarioRun) -> Result<()> {
    let old = released_binary().context("the last release's binary is missing")?;
    let clients = RetryingClients::start(ctx);
    let rounds = [(None, LeaderOrder::First), (Some(old.as_path()), LeaderOrder::Last), (None, LeaderOrder::Last)];
    for (program, leader_order) in rounds {
        run_rolling_upgrade(&mut ctx.fixture.cluster, program, leader_order)
            .await
            .or_violation(invariant::RECOVERY_IN_TIME, "restarting every node with the other binary")?;
        ctx.record_activations(ctx.fixture.cluster.nodes.len());
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after every node changed version")?;
    }
    let admin = ctx.node(0)?.admin.clone();
    let finalise = async || admin.post_empty("/v1/cluster/upgrade/finalise").await.ok()?.expect_status(200).ok();
    eventually("the upgrade is finalised", FINALISE_TIMEOUT, finalise)
        .await
        .or_violation(invariant::UPGRADE_FINALISED, "finalising")?;
    clients.stop_and_check(ctx).await
}
