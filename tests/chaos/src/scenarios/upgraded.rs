//! F42: a rolling upgrade from the last release, and a rollback.

use std::time::Duration;

use anyhow::{Context as _, Result};
use woad_tests::{Leader, eventually, exchange};

use super::members::Callers;
use crate::act::Act;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::Must as _;
use crate::world::{Stage, released_program};

/// Every node learns the other nodes' versions within a second, but a busy machine may be slower.
const FINALISED: Duration = Duration::from_secs(20);

pub(super) const ROWS: &[Row] = &[Row {
    ids: &["F42"],
    name: "rolling upgrade from the last release, rollback, second upgrade and finalisation",
    profile: Profile::Full,
    stage: Stage::Released,
    play: Ok(|act| Box::pin(upgrade(act))),
}];

async fn upgrade(act: &mut Act) -> Result<()> {
    let old = released_program().context("the last release's binary is missing")?;
    let callers = Callers::start(act);
    let rounds = [(None, Leader::First), (Some(old.as_path()), Leader::Last), (None, Leader::Last)];
    for (program, turn) in rounds {
        exchange(&mut act.world.cluster, program, turn)
            .await
            .must("I14", "restarting every node with the other binary")?;
        act.activated(act.world.cluster.nodes.len());
        act.flows().await.must("I14", "after every node changed version")?;
    }
    let admin = act.node(0)?.admin.clone();
    let finalise = async || admin.order("/v1/cluster/upgrade/finalise").await.ok()?.expect(200).ok();
    eventually("the upgrade is finalised", FINALISED, finalise).await.must("F42", "finalising")?;
    callers.end(act, "F42").await
}
