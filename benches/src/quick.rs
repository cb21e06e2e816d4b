//! A first measurement of everything, in about seven minutes.

use std::path::Path;

use woad_tests::Person;

use crate::disk::Flush;
use crate::etcd::Etcd;
use crate::families::{self, Families};
use crate::memory::memory;
use crate::parts::{Part, Parts};
use crate::report::Report;
use crate::scim::Provisioner;
use crate::world::{Browser, Cluster, Refresh, Under, join_groups, make_people, register, start_nodes};
use crate::{
    assertions, bench, code, crowd, durable, empty, failover, follower_tokens, grants, introspection, load_curve,
    machine, over_tls, refresh, scim, sign_in, slow_flush, store, tokens, userinfo, voms, world,
};

/// The CPUs of the server and of the load generator, when each can have its own.
pub(crate) const SERVER_CPU: usize = 0;
pub(crate) const LOAD_CPU: usize = 1;

/// The number of users who can sign in: enough for a sign-in burst and for [`MORE_FAMILIES`], and so that no user signs
/// in too often.
const PEOPLE: usize = 200;
/// The number of refresh token families for most rows, and for the row that shows whether their number matters.
const FAMILIES: usize = 1_000;
const MORE_FAMILIES: usize = 10_000;
/// The numbers of concurrent refreshes.
const REFRESHES: [usize; 2] = [1, 64];
/// The number of concurrent creates, and the total per run.
const CREATES: [(usize, usize); 2] = [(1, 300), (32, 1700)];
/// The numbers of concurrent sign-ins: a single user, and more than the password pool hashes at once.
const SIGN_INS: [usize; 2] = [1, 8];
/// The groups that a user's token lists.
const GROUPS: [&str; 5] = ["collaboration", "detectors", "tracker", "calibration", "shifts"];

/// Runs the selected suites and prints the table.
pub(crate) fn run(parts: &Parts) -> anyhow::Result<()> {
    bench::run(async |folder, flush, report| {
        if parts.have_any(&[Part::Empty, Part::Tokens, Part::Grants, Part::LoadCurve]) {
            Box::pin(one_node(folder, parts, report)).await?;
        }
        if parts.have(Part::Store) {
            Box::pin(store::run(folder, flush, report)).await?;
        }
        if parts.have(Part::Voms) {
            Box::pin(voms::run(folder, report)).await?;
        }
        if parts.three_nodes() {
            Box::pin(three_nodes(folder, parts, flush, report)).await?;
        }
        Ok(())
    })
}

async fn one_node(folder: &Path, parts: &Parts, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    let mut cluster = start_nodes(1, None, folder).await?;
    let node = cluster.node_mut(0)?;
    if parts.have(Part::Empty) {
        empty::run(node, report).await?;
    }
    node.terminate().await?;
    node.site.wrapper = Under { cpu, ..Under::default() }.words();
    node.start(None)?;
    node.ready().await?;
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    for alg in ["ES256", "RS256"] {
        if parts.have(Part::Tokens) {
            tokens::run(node, folder, alg, cpu, report).await?;
        }
    }
    if parts.have(Part::Grants) {
        grants::run(node, folder, cpu, report).await?;
    }
    if parts.have(Part::LoadCurve) {
        load_curve::tokens(node, cpu.is_some(), report).await?;
    }
    machine::pin_self(None);
    cluster.stop().await
}

async fn three_nodes(folder: &Path, parts: &Parts, flush: Flush, report: &mut Report) -> anyhow::Result<()> {
    let mut cluster = Cluster::form(folder).await?;
    if parts.have(Part::FollowerTokens) {
        follower_tokens::run(&cluster, report).await?;
    }
    beside_etcd(&cluster, folder, parts, flush, report).await?;
    if parts.have(Part::Tls) {
        over_tls::run(&mut cluster, folder, flush, report).await?;
    }
    let count = if parts.people() { PEOPLE } else { 0 };
    let people = make_people(&cluster.leader()?.admin, &cluster.realm, count).await?;
    let mut browsers = families::sign_in(&cluster, &people).await?;
    if parts.have(Part::Introspection) {
        user_introspection(&cluster, &people, &mut browsers, report).await?;
    }
    if parts.have(Part::Code) {
        code::run(&cluster, &mut browsers, flush, report).await?;
    }
    let mut families = None;
    if parts.have_any(&[Part::Refresh, Part::Assertions, Part::SlowFlush]) {
        let (grown, rate) = refreshes(&cluster, &mut browsers, flush, report).await?;
        families = Some(grown);
        if parts.have(Part::Assertions) {
            assertions::run(&cluster, rate, flush, report).await?;
        }
    }
    if parts.have(Part::Scim) {
        let provisioner = Provisioner::register(&cluster).await?;
        for plan in CREATES {
            scim::creates(&cluster, &provisioner, plan, flush, report).await?;
        }
        scim::reads(&cluster, &provisioner, report).await?;
    }
    for in_flight in SIGN_INS {
        if parts.have(Part::SignIn) {
            sign_in::run(&cluster, &people, in_flight, report).await?;
        }
    }
    if parts.have(Part::SignIn) {
        crowd::run(&cluster, &people, report).await?;
    }
    memory(&cluster, "after all this", report)?;
    if parts.have(Part::Failover) {
        Box::pin(failover::run(&mut cluster, report)).await?;
    }
    if let Some(families) = families.filter(|_| parts.have(Part::SlowFlush)) {
        slow_flush::run(&mut cluster, folder, &families, flush, report).await?;
    }
    cluster.processes.stop().await
}

async fn beside_etcd(
    cluster: &Cluster,
    folder: &Path,
    parts: &Parts,
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    if !parts.have_any(&[Part::Introspection, Part::Durable, Part::LoadCurve]) {
        return Ok(());
    }
    let mut etcd = Etcd::form(&folder.join("three"), Under::default(), None).await?;
    if parts.have(Part::Introspection) {
        let token = introspection::token_of_client(cluster).await?;
        introspection::run(cluster, etcd.as_ref(), &token, "client's", report).await?;
    }
    for plan in durable::PLANS {
        if parts.have(Part::Durable) {
            durable::run(cluster, etcd.as_ref(), plan, flush, report).await?;
        }
    }
    if parts.have(Part::LoadCurve) {
        load_curve::transactions(cluster, etcd.as_ref(), report).await?;
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    Ok(())
}

/// A user's token depends on more state than a client's: the user, the consent, the grant, and the current groups.
async fn user_introspection(
    cluster: &Cluster,
    people: &[Person],
    browsers: &mut [Browser],
    report: &mut Report,
) -> anyhow::Result<()> {
    let (admin, realm) = (cluster.admin()?, &cluster.realm);
    let application = register(admin, realm, Refresh::Rotates).await?;
    let (Some(person), Some(browser)) = (people.first(), browsers.first_mut()) else { return Ok(()) };
    join_groups(admin, realm, person, &GROUPS).await?;
    let token = world::tokens(&application, browser).await?.access;
    let whose = format!("user's ({} groups)", GROUPS.len());
    introspection::run(cluster, None, &token, &whose, report).await?;
    userinfo::run(cluster, &token, &whose, report).await
}

/// Adds the refresh rows. Returns the rotating families and their refresh rate per second.
async fn refreshes(
    cluster: &Cluster,
    browsers: &mut [Browser],
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<(Families, f64)> {
    let (admin, realm) = (cluster.admin()?, &cluster.realm);
    let keeping = Families::new(register(admin, realm, Refresh::Keeps).await?);
    let rotating = Families::new(register(admin, realm, Refresh::Rotates).await?);
    keeping.grow(browsers, PEOPLE).await?;
    rotating.grow(browsers, FAMILIES).await?;
    let mut rate = 0.0;
    for in_flight in REFRESHES {
        refresh::kept(cluster, &keeping, in_flight, report).await?;
        let plan = refresh::Plan { in_flight, delay: None, flush };
        rate = refresh::rotation(cluster, &rotating, plan, None, report).await?;
    }
    let [_, in_flight] = REFRESHES;
    let before = (rotating.count(), rate);
    rotating.grow(browsers, MORE_FAMILIES).await?;
    let plan = refresh::Plan { in_flight, delay: None, flush };
    let rate = refresh::rotation(cluster, &rotating, plan, Some(before), report).await?;
    Ok((rotating, rate))
}
