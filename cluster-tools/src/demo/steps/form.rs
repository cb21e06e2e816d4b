//! Demo step: the first node creates the cluster. The others join with a token, and become voters once they have caught
//! up.

use std::time::{Duration, Instant};

use serde_json::Value;
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, INIT, JoinToken, STATUS};

use crate::admin::Call;
use crate::demo::fault::Fault;
use crate::demo::report::Report;
use crate::demo::site::Site;
use crate::demo::world::World;
use crate::table::list;

/// A process starts in tens of milliseconds, but a cold start on a busy machine takes several seconds.
const STARTS: Duration = Duration::from_secs(30);
/// Time limit for joining, catching up and being promoted to a voter.
const JOINS: Duration = Duration::from_secs(60);
/// Lifetime of a join token in seconds. The token is used immediately.
const TOKEN_SECONDS: u64 = 300;

pub(super) async fn run(world: &mut World, report: &Report) -> Result<(), Fault> {
    report.line(&format!("           the node binary is {}", world.processes.binary().display()));
    if let Some(site) = world.sites.first().cloned() {
        first(world, &site, report).await?;
    }
    gather(world, report).await?;
    report.told(
        "Node 1 created the cluster; nodes 2 and 3 joined, each with a single-use token. Any two nodes keep it \
         available.",
    );
    Ok(())
}

/// Joins the nodes without data to the first node, and waits until all are ready.
pub(super) async fn gather(world: &mut World, report: &Report) -> Result<(), Fault> {
    let sites = world.sites.clone();
    let Some((member, others)) = sites.split_first() else { return Ok(()) };
    for (voters, site) in (2..).zip(others) {
        join(world, member, site, voters, report).await?;
    }
    for site in &sites {
        let started = Instant::now();
        report.waiting(&format!("node {} is ready", site.number), world.ready(site, STARTS)).await?;
        report.event(&format!("node {} returns 200 at {}/readyz", site.number, site.url), started.elapsed());
    }
    Ok(())
}

async fn first(world: &mut World, site: &Site, report: &Report) -> Result<(), Fault> {
    let started = Instant::now();
    let pid = world.processes.start(site)?;
    report.waiting("node 1 starts", world.answers(site, STARTS)).await?;
    report.event(&format!("node 1 started without data (pid {pid})"), started.elapsed());

    let started = Instant::now();
    let answer = site.admin(Call::ask(&INIT, &[])).await?;
    let bundle = answer.get("recovery_bundle");
    let id = bundle.and_then(|bundle| bundle.get("cluster_id")).and_then(Value::as_str);
    let (Some(bundle), Some(id)) = (bundle, id) else {
        return Err(Fault::NotHeld("the response to cluster init has no recovery bundle".to_owned()));
    };
    world.keep_bundle(bundle)?;
    report.exchange(site, "POST /v1/cluster/init", &format!("cluster {id}, recovery bundle"), started.elapsed());
    Ok(())
}

async fn join(world: &mut World, member: &Site, site: &Site, voters: usize, report: &Report) -> Result<(), Fault> {
    let started = Instant::now();
    let call =
        Call::send(&CREATE_JOIN_TOKEN, &[], &JoinToken { valid_seconds: Some(TOKEN_SECONDS), ..JoinToken::default() });
    let answer = member.admin(call).await?;
    let token = answer.get("token").and_then(Value::as_str);
    site.put_join_token(token.ok_or_else(|| Fault::NotHeld("the response has no join token".to_owned()))?)?;
    report.exchange(member, "POST /v1/cluster/join-tokens", "a join token", started.elapsed());

    let started = Instant::now();
    let pid = world.processes.start(site)?;
    let what = format!("node {} joins and becomes a voter", site.number);
    let joined = world.until(&what, JOINS, async || {
        let status = member.try_admin(Call::ask(&STATUS, &[])).await;
        let seen = status.map(|status| voters_of(&status)).unwrap_or_default();
        if seen == voters { Ok(()) } else { Err(format!("{seen} voters")) }
    });
    report.waiting(&what, joined).await?;
    report.event(&format!("node {} joined with the token and is a voter (pid {pid})", site.number), started.elapsed());
    Ok(())
}

fn voters_of(status: &Value) -> usize {
    list(status, "members").iter().filter(|member| member.get("voter") == Some(&Value::Bool(true))).count()
}
