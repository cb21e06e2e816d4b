//! Demo step: the killed node restarts with its existing data and catches up on the writes that it missed.

use std::time::{Duration, Instant};

use serde_json::Value;
use woad_admin_api::cluster::STATUS;

use super::Credentials;
use super::kill::Survived;
use super::revoke::{self, DeadToken};
use crate::admin::Call;
use crate::demo::fault::Fault;
use crate::demo::report::Report;
use crate::demo::site::Site;
use crate::demo::world::World;

/// Time limit for recovery and for replicating a few seconds' worth of log.
const CATCHES_UP: Duration = Duration::from_secs(30);

pub(super) async fn run(
    world: &mut World,
    survived: &Survived,
    dead: &DeadToken,
    credentials: &Credentials,
    report: &Report,
) -> Result<(), Fault> {
    let back = &survived.killed;
    let started = Instant::now();
    let pid = world.processes.start(back)?;
    report.waiting(&format!("node {} is ready", back.number), world.ready(back, CATCHES_UP)).await?;
    report.event(&format!("node {} restarted (pid {pid}) and is ready", back.number), started.elapsed());

    let started = Instant::now();
    let sites = world.sites.clone();
    let applied = world.until("all three nodes have applied the same log index", CATCHES_UP, async || {
        let mut seen = Vec::new();
        for site in &sites {
            seen.push(applied(site).await);
        }
        match seen.as_slice() {
            [Some(first), rest @ ..] if rest.iter().all(|other| *other == Some(*first)) => Ok(*first),
            _ => Err(format!("{seen:?}")),
        }
    });
    let index = report.waiting("the node catches up", applied).await?;
    report.event(&format!("all three nodes have applied the log up to index {index}"), started.elapsed());

    report.told(&format!("Node {} restarted with its existing data and has caught up.", back.number));

    // This token was revoked while the node was down.
    revoke::inactive(back, credentials, &dead.0, report).await?;
    let mut all = survived.survivors.clone();
    all.push(std::sync::Arc::clone(back));
    report.line("           and a token that the restarted node revokes itself:");
    revoke::run(&all, credentials, report).await?;
    Ok(())
}

async fn applied(site: &Site) -> Option<u64> {
    let status = site.try_admin(Call::ask(&STATUS, &[])).await.ok()?;
    status.get("applied").and_then(Value::as_u64)
}
