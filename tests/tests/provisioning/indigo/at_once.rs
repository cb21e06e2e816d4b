//! Tests clients that create the same resource on three replicas concurrently.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use woad_tests::Endpoint;

use super::World;

const AT_ONCE: usize = 200;

/// Creates all these resources concurrently, on the nodes in turn. Returns the number of responses by status.
async fn race(nodes: &[Endpoint], token: &str, path: &str, bodies: Vec<Value>) -> Result<BTreeMap<u16, usize>> {
    let mut racing = JoinSet::new();
    for (at, body) in nodes.iter().cycle().zip(bodies) {
        let request = at.request(Method::POST, path).bearer_auth(token).header("content-type", "application/scim+json");
        let (at, request) = (at.clone(), request.body(body.to_string()));
        racing.spawn(async move { at.send(request).await });
    }
    let mut statuses = BTreeMap::new();
    while let Some(answer) = racing.join_next().await {
        *statuses.entry(answer??.status).or_default() += 1;
    }
    Ok(statuses)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_two_hundred_creates_of_one_name_at_three_nodes_one_succeeds() -> Result<()> {
    let world = World::new().await?;
    let program = world.program("provisioner").await?;
    let person = |user_name: String, address: String| {
        json!({
            "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
            "userName": user_name,
            "name": { "givenName": "Test", "familyName": "Person" },
            "emails": [{ "value": address }],
        })
    };
    let same_name = (0..AT_ONCE).map(|n| person("mira".into(), format!("mira{n}@example.org")));
    let same_address = (0..AT_ONCE).map(|n| person(format!("person{n}"), "shared@example.org".into()));
    let group = json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "cms" });
    let right = BTreeMap::from([(201, 1), (409, AT_ONCE - 1)]);
    for (what, path, bodies) in [
        ("user name", "/scim/Users", same_name.collect()),
        ("e-mail address", "/scim/Users", same_address.collect()),
        ("group name", "/scim/Groups", vec![group; AT_ONCE]),
    ] {
        let statuses = race(&world.cluster.endpoints(), &program.token, path, bodies).await?;
        ensure!(statuses == right, "{what}: {statuses:?}");
    }
    world.cluster.finish().await
}
