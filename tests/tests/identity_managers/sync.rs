//! Tests synchronisation of a whole directory.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Slapd, eventually, not_exercised, sized};

use crate::mock_directory::MockDirectory;
use crate::world::{PATIENCE, World, text};

fn name(number: usize) -> String {
    format!("p{number:05}")
}

/// Returns the LDIF of `count` users, all in the group `atlas`.
fn people(count: usize) -> String {
    let all = (0..count).map(|number| Slapd::person(&name(number)));
    all.chain([Slapd::group("atlas", (0..count).map(|number| Slapd::dn(&name(number))))]).collect()
}

fn members(world: &World) -> Result<usize> {
    let listed: Value = world.woadctl("member list lab/atlas -o json")?.parse()?;
    Ok(listed["members"].as_array().map_or(0, Vec::len))
}

/// Runs a sync that changes nothing and returns how many Raft log entries it took, including the two that request the
/// run and store its report.
async fn entries_of_a_run(world: &World) -> Result<u64> {
    let node = &world.cluster.nodes[world.place];
    let before = node.figure("applied").await?;
    let report = world.sync("lab").await?;
    ensure!(report["fault"] == "" && report["created"] == 0 && report["changed"] == 0, "{report}");
    Ok(node.figure("applied").await? - before)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_synchronisation_goes_on_when_its_leader_is_killed_and_makes_nobody_twice() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let count = sized(300, 5000);
    let (mut world, _slapd) = World::with_directory(3, &people(count), &json!({ "page_size": "4" })).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.place = (leader + 1) % 3;
    world.change("lab", &json!({ "sync_every": "1h" })).await?;
    eventually("the first people are there", PATIENCE, async || world.user(&name(8)).await.ok()).await?;
    world.cluster.node_mut(leader)?.kill().await?;

    let report = world.report("lab", |sync| !sync["last"].is_null()).await?;
    let created = report["created"].as_u64().unwrap_or_default();
    ensure!(report["read"] == count && created > 0 && created < count as u64, "not killed in the middle: {report}");
    let listed: Value = world.woadctl("user list -o json")?.parse()?;
    let mut names: Vec<&str> =
        listed["users"].as_array().into_iter().flatten().map(|user| text(&user["user_name"])).collect();
    names.sort_unstable();
    ensure!(names == (0..count).map(name).collect::<Vec<_>>() && members(&world)? == count);
    // Nodes also write checkpoints and statistics on their own.
    ensure!(entries_of_a_run(&world).await? < 10);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_search_that_breaks_off_suspends_nobody() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, _slapd) = World::with_directory(1, &people(20), &json!({ "page_size": "4" })).await?;
    world.sync("lab").await?;
    world.change("lab", &json!({ "bind_dn": "cn=limited,dc=lab" })).await?;
    let report = world.sync("lab").await?;
    ensure!(text(&report["fault"]).contains("size limit exceeded") && report["suspended"] == 0, "{report}");
    ensure!(world.user(&name(19)).await?["status"] == "active");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_few_who_are_gone_are_suspended_and_many_only_when_somebody_agrees() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let (world, slapd) = World::with_directory(1, &people(20), &json!({})).await?;
    let tried = world.woadctl("idm sync lab --dry-run -o json")?.parse::<Value>()?;
    ensure!(tried["created"] == 20 && world.user(&name(0)).await.is_err(), "{tried}");
    let tokens = world.sign_in(&name(0)).await?;
    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::dn(&name(0))))?;
    ensure!(world.sync("lab").await?["suspended"] == 1 && !world.is_active_anywhere(&tokens).await?);

    world.change("lab", &json!({ "filter": "(uid=p0000*)" })).await?;
    slapd.modify(&format!("dn: {}\nchangetype: delete\n", Slapd::dn(&name(1))))?;
    let report = world.sync("lab").await?;
    ensure!(report["waiting"] == 11 && report["suspended"] == 0, "{report}");
    ensure!(world.woadctl("idm list")?.contains("--suspend-up-to 11"));
    ensure!(world.woadctl("idm sync lab --suspend-up-to 11 -o json")?.parse::<Value>()?["suspended"] == 11);

    world.change("lab", &json!({ "filter": "(objectClass=inetOrgPerson)" })).await?;
    ensure!(world.sync("lab").await?["changed"] == 10 && world.user(&name(19)).await?["status"] == "active");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn between_full_runs_only_those_are_read_who_were_changed() -> Result<()> {
    if !Slapd::is_installed() {
        return not_exercised("slapd or ldap-utils is not installed");
    }
    let long_ago = people(6).replace("\nobjectClass:", "\nmodifyTimestamp: 20200101000000Z\nobjectClass:");
    let (world, slapd) =
        World::with_directory(1, &long_ago, &json!({ "sync_every": "1h", "changes_every": "1s" })).await?;
    world.report("lab", |sync| sync["last"]["created"] == 6).await?;
    slapd.modify(&format!("dn: {}\nchangetype: modify\nreplace: sn\nsn: Married\n", Slapd::dn(&name(3))))?;
    let report = world.report("lab", |sync| sync["last"]["changed"] == 1).await?;
    ensure!(report["full"] == false && report["read"] == 1, "{report}");

    slapd.modify(&format!(
        "dn: cn=atlas,dc=lab\nchangetype: modify\ndelete: member\nmember: {}\n",
        Slapd::dn(&name(4))
    ))?;
    world.report("lab", |sync| sync["last"]["full"] == true).await?;
    ensure!(members(&world)? == 5);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_that_come_in_ranges_are_all_in_and_the_second_run_writes_nothing() -> Result<()> {
    let (world, (count, range)) = (World::new(1).await?, sized((64, 30), (3200, 1500)));
    let directory = MockDirectory::start(&world, count, range).await?;
    world.connect("lab", "openldap", &directory.settings).await?;
    ensure!(world.sync("lab").await?["created"] == count && members(&world)? == count);
    entries_of_a_run(&world).await?;
    ensure!(members(&world)? == count);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_malformed_answer_ends_one_run_and_nothing_else() -> Result<()> {
    let world = World::new(1).await?;
    let directory = MockDirectory::start(&world, 3, 1500).await?;
    world.connect("lab", "openldap", &directory.settings).await?;
    world.sync("lab").await?;
    directory.garble(true);
    ensure!(world.sync("lab").await?["fault"] != "" && world.refusal("somebody", "a password").await? == 503);
    directory.garble(false);
    entries_of_a_run(&world).await?;
    // Stop without checking the node's log, which contains the LDAP library's panic.
    world.cluster.stop().await
}
