//! Tests that a group's members end up as a provisioning service sent them, although they are written in steps.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use futures::future::try_join_all;
use http::Method;
use serde_json::{Value, json};
use woad_tests::{HttpsEndpoint, ScimClient, eventually, quick_or_full};

use crate::fixture::{Fixture, TIMEOUT, as_text};

fn group_body(ids: &[String]) -> Value {
    let members: Value = ids.iter().map(|id| json!({ "value": id, "display": format!("{id}@corp.example") })).collect();
    json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "all", "members": members })
}

async fn read_members(scim: &ScimClient, path: &str) -> Result<Vec<String>> {
    let group =
        scim.send(Method::GET, &format!("{path}?attributes=members.value"), None).await?.expect_status(200)?.json()?;
    Ok(group["members"].as_array().into_iter().flatten().map(|member| as_text(&member["value"]).to_owned()).collect())
}

/// Creates users without passwords and returns their IDs in order.
async fn create_users(scim: &ScimClient, count: usize) -> Result<Vec<String>> {
    let create = async |number: usize| {
        let body =
            json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"], "userName": format!("u{number}") });
        anyhow::Ok(
            as_text(&scim.send(Method::POST, "/Users", Some(&body)).await?.expect_status(201)?.json()?["id"])
                .to_owned(),
        )
    };
    let mut ids = BTreeSet::new();
    for start in (0..count).step_by(20) {
        ids.extend(try_join_all((start..count.min(start + 20)).map(&create)).await?);
    }
    Ok(ids.into_iter().collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replacement_of_a_large_group_survives_a_killed_leader_and_a_competing_request() -> Result<()> {
    let size = quick_or_full(600, 10_000);
    let mut fixture = Fixture::new(3).await?;
    let client = ScimClient::register_client(fixture.admin(), &fixture.realm).await?;
    let scim = ScimClient::connect(fixture.endpoint(), &client).await?;
    let users = create_users(&scim, 2 * size).await?;
    let (old, new) = users.split_at(size);
    let (old_body, new_body) = (group_body(old), group_body(new));
    let group = scim.create_group("all").await?;
    let path = format!("/Groups/{group}");
    let replace =
        async |scim: &ScimClient, body: &Value| scim.send(Method::PUT, &path, Some(body)).await?.expect_status(200);
    eventually("the group is filled", TIMEOUT, async || replace(&scim, &old_body).await.ok()).await?;

    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let survivors = [(leader + 1) % 3, (leader + 2) % 3];
    let at_leader = scim.with_endpoint(&fixture.cluster.nodes[leader].https);
    // A client that gives up interrupts the request, and a debug build needs longer than the usual timeout.
    let survivor = fixture.cluster.nodes[survivors[0]].https_address;
    let scim = scim.with_endpoint(&HttpsEndpoint::with_timeout(survivor, fixture.cluster.ca.pem(), TIMEOUT)?);
    let kill_after_first_step = async {
        while scim.send(Method::GET, &format!("/Users/{}", old[0]), None).await?.body.contains(&group) {}
        fixture.cluster.node_mut(leader)?.kill().await
    };
    let (interrupted, killed) =
        tokio::join!(replace(&at_leader, &new_body), tokio::time::timeout(TIMEOUT, kill_after_first_step));
    killed??;
    fixture.cluster.wait_for_leader(&survivors).await?;
    let partial = read_members(&scim, &path).await?;
    ensure!(interrupted.is_err() && partial != old && partial != new, "the request was not interrupted midway");

    eventually("the request is repeated", TIMEOUT, async || replace(&scim, &new_body).await.ok()).await?;
    ensure!(read_members(&scim, &path).await? == new);

    let (first, second) = old.split_at(size / 2);
    let bodies = [first, second].map(group_body);
    let results = tokio::join!(replace(&scim, &bodies[0]), replace(&scim, &bodies[1]));
    let members = read_members(&scim, &path).await?;
    ensure!(
        (results.0.is_ok() && members == first) || (results.1.is_ok() && members == second),
        "the lists were mixed: {:?}",
        (results.0.err(), results.1.err())
    );
    fixture.cluster.finish().await
}
