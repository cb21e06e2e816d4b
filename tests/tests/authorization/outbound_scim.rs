//! Tests provisioning to a SCIM target that limits the rate, fails for single users, and has data of its own.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::quick_or_full;

use crate::fixture::Fixture;
use crate::receiver::{Fault, Receiver, ReceiverState, SLACK_LIMIT};

/// Starts a cluster with the groups `cms` and `ops`, which are selected for the SCIM target `hr`.
async fn start(receiver: &Receiver) -> Result<Fixture> {
    let fixture = Fixture::new(1).await?;
    let origin = receiver.serve_https(&fixture.external_ca).await?;
    fixture.woadctl("group create main cms")?;
    fixture.woadctl("group create main ops")?;
    fixture.woadctl(&format!("subscription create main hr --kind scim --to {origin}/scim --group cms --group ops"))?;
    Ok(fixture)
}

fn is_active(state: &ReceiverState, user: &str) -> Option<bool> {
    state.directory.get(&format!("Users/{user}"))["active"].as_bool()
}

/// Creates members of `cms`, and waits until the target has them.
async fn provision(fixture: &Fixture, receiver: &Receiver, names: &[&str]) -> Result<()> {
    for name in names {
        fixture.create_member(name, &["cms"]).await?;
    }
    receiver
        .wait_until("the users have arrived", |state| names.iter().all(|name| is_active(state, name) == Some(true)))
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_users_arrive_under_slacks_rate_limit_with_few_wasted_requests() -> Result<()> {
    let receiver = Receiver::default();
    receiver.state().limit = Some(SLACK_LIMIT);
    let fixture = start(&receiver).await?;
    provision(&fixture, &receiver, &["leaver"]).await?;
    fixture.woadctl("subscription disable main hr")?;
    let count: usize = quick_or_full(60, 1000);
    for number in 0..count {
        fixture.create_member(&format!("p{number}"), &["cms"]).await?;
    }
    fixture.woadctl("user suspend main leaver")?;
    receiver.state().requests.clear();
    // The pass starts before the events, as it does for a new subscription.
    fixture.woadctl("subscription enable main hr --reconcile")?;
    let timeout = Duration::from_secs(quick_or_full(120, 900));
    receiver.wait_at_most(timeout, "all are members", |state| state.directory.members("cms").len() == count).await?;

    let requests = receiver.state().requests.clone();
    // One request creates each user, one adds each hundred to the group, and two remove the leaver's access.
    let needed = count + count.div_ceil(100) + 2;
    eprintln!(
        "{count} users: {} requests for {needed} needed ones, in {:.0?}",
        requests.len(),
        requests[0].time.elapsed()
    );
    ensure!(requests.len() * 10 <= needed * 12);
    ensure!(requests[0].text.starts_with("PATCH /scim/Users/leaver"), "the deactivation waited: {:?}", requests[0]);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deactivation_is_not_held_up_by_users_who_are_rejected_dropped_or_hang() -> Result<()> {
    let receiver = Receiver::default();
    let fixture = start(&receiver).await?;
    let names = ["owner", "broken", "slow", "dropped", "leaver"];
    provision(&fixture, &receiver, &names).await?;
    receiver.fail_always("Users/owner", Fault::Reject(403, "the owner cannot be changed"));
    receiver.fail_always("Users/broken", Fault::Reject(500, "internal error"));
    receiver.fail_always("Users/dropped", Fault::Drop);
    receiver.fail_once("Users/slow", Fault::Hang);
    for name in names {
        fixture.woadctl(&format!("user suspend main {name}"))?;
    }
    receiver
        .wait_until("the others are deactivated", |state| {
            ["leaver", "slow"].map(|name| is_active(state, name)) == [Some(false); 2]
        })
        .await?;
    let rejections =
        fixture.wait_for_output("subscription rejection list main hr", "the owner cannot be changed").await?;
    ensure!(rejections.contains("broken") && !rejections.contains("leaver"), "{rejections}");

    // When every request fails, the fault is the target's.
    receiver.fail_always("", Fault::Reject(403, "invalid token"));
    fixture.create_member("newcomer", &["cms"]).await?;
    fixture.wait_for_output("subscription list main", "failing").await?;
    ensure!(!fixture.woadctl("subscription rejection list main hr")?.contains("newcomer"));
    receiver.state().faults.clear();
    receiver.wait_until("delivery resumes", |state| is_active(state, "newcomer") == Some(true)).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn groups_follow_renames_and_members_although_responses_are_lost() -> Result<()> {
    let receiver = Receiver::default();
    receiver.fail_once("POST /scim/Groups", Fault::Drop);
    receiver.fail_once("POST /scim/Users", Fault::Drop);
    receiver.fail_always(r#"{"value":"guest"}"#, Fault::Reject(400, "guests cannot join"));
    let fixture = start(&receiver).await?;
    for name in ["ann", "guest", "ben"] {
        fixture.create_member(name, &["cms", "ops"]).await?;
    }
    receiver
        .wait_until("both groups are filled", |state| {
            ["cms", "ops"].iter().all(|group| state.directory.members(group) == ["ann", "ben"].into())
        })
        .await?;
    fixture.wait_for_output("subscription rejection list main hr", "membership in ops: 400").await?;

    fixture.admin_request("DELETE", "/groups/name:ops/members/name:ann", &json!(null)).await?.expect_status(204)?;
    fixture.woadctl("group update main ops --leaf shifts")?;
    receiver
        .wait_until("the group has changed", |state| {
            state.directory.members("ops") == ["ben"].into()
                && state.directory.get("Groups/ops")["displayName"] == "shifts"
        })
        .await?;
    fixture.woadctl("subscription update main hr --group cms")?;
    receiver.wait_until("the group is deleted", |state| state.directory.get("Groups/ops").is_null()).await?;
    ensure!(is_active(&receiver.state(), "ann") == Some(true));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn updates_keep_the_attributes_that_were_set_at_the_target() -> Result<()> {
    let receiver = Receiver::default();
    let fixture = start(&receiver).await?;
    provision(&fixture, &receiver, &["ann"]).await?;
    for (command, method) in [("enable main hr --reconcile", "PATCH"), ("update main hr --patch false", "PUT")] {
        let own = json!({ "id": "ann", "roles": [{ "value": "admin" }], "entitlements": [{ "value": "sql" }] });
        receiver.state().directory.0.insert("Users/ann".to_owned(), own.clone());
        fixture.woadctl(&format!("subscription {command}"))?;
        receiver.wait_until("the user is repaired", |state| is_active(state, "ann") == Some(true)).await?;
        let state = receiver.state();
        let account = state.directory.get("Users/ann");
        ensure!(account["roles"] == own["roles"] && account["entitlements"] == own["entitlements"], "{account}");
        ensure!(state.has_accepted(&format!("{method} /scim/Users/ann")));
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accounts_are_adopted_only_on_request_and_never_from_a_deleted_user() -> Result<()> {
    let receiver = Receiver::default();
    receiver
        .state()
        .directory
        .0
        .insert("Users/ann".to_owned(), json!({ "id": "ann", "userName": "ann", "active": true }));
    let own_group = json!({ "id": "ops", "displayName": "ops", "members": [{ "value": "theirs" }] });
    receiver.state().directory.0.insert("Groups/ops".to_owned(), own_group);
    let fixture = start(&receiver).await?;
    let id = fixture.create_member("ann", &["cms", "ops"]).await?;
    fixture.wait_for_output("subscription rejection list main hr", "409").await?;
    fixture.woadctl("subscription update main hr --adopt true")?;
    receiver
        .wait_until("the account is adopted", |state| {
            ["cms", "ops"].iter().all(|group| state.directory.members(group).contains("ann"))
        })
        .await?;
    fixture.woadctl("subscription update main hr --group cms")?;
    receiver
        .wait_until("the adopted group keeps its own member", |state| {
            state.directory.members("ops") == ["theirs"].into()
        })
        .await?;
    fixture.woadctl("subscription update main hr --keep-deleted true")?;

    fixture.admin_request("DELETE", "/users/name:ann", &json!(null)).await?.expect_status(204)?;
    receiver
        .wait_until("the account is kept without access", |state| {
            is_active(state, "ann") == Some(false) && state.directory.members("cms").is_empty()
        })
        .await?;
    woad_tests::eventually("the name is free", crate::fixture::TIMEOUT, async || {
        fixture.create_member("ann", &["cms"]).await.ok()
    })
    .await?;
    fixture.wait_for_output("subscription rejection list main hr", "409").await?;
    ensure!(receiver.state().directory.get("Users/ann")["externalId"] == id);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deactivation_survives_many_failing_additions_and_a_proxy_that_finds_nothing() -> Result<()> {
    let receiver = Receiver::default();
    let fixture = start(&receiver).await?;
    provision(&fixture, &receiver, &["leaver"]).await?;
    receiver.fail_always("POST /scim/Users", Fault::Reject(403, "no seats left"));
    for number in 0..20 {
        fixture.create_member(&format!("p{number}"), &["cms"]).await?;
    }
    fixture.wait_for_output("subscription rejection list main hr", "p19").await?;
    fixture.wait_for_output("subscription list main", "failing").await?;

    receiver.fail_always("", Fault::Reject(404, "no such route"));
    fixture.woadctl("user suspend main leaver")?;
    receiver
        .wait_until("the deactivation was tried", |state| !state.matching("GET /scim/Users/leaver").is_empty())
        .await?;
    fixture.wait_for_output("subscription list main", "no such route").await?;
    receiver.state().faults.pop();
    receiver.wait_until("the user is deactivated", |state| is_active(state, "leaver") == Some(false)).await?;
    fixture.cluster.finish().await
}
