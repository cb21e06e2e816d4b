//! Tests clients that create the same resource on three replicas concurrently.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use woad_tests::HttpsEndpoint;

use super::Fixture;

const CONCURRENCY: usize = 200;

/// Creates all these resources concurrently, on the nodes in turn. Returns the number of responses by status.
async fn race(nodes: &[HttpsEndpoint], token: &str, path: &str, bodies: Vec<Value>) -> Result<BTreeMap<u16, usize>> {
    let mut tasks = JoinSet::new();
    for (endpoint, body) in nodes.iter().cycle().zip(bodies) {
        let request =
            endpoint.request(Method::POST, path).bearer_auth(token).header("content-type", "application/scim+json");
        let endpoint = endpoint.clone();
        let request = request.body(body.to_string());
        tasks.spawn(async move { endpoint.send(request).await });
    }
    let mut statuses = BTreeMap::new();
    while let Some(response) = tasks.join_next().await {
        *statuses.entry(response??.status).or_default() += 1;
    }
    Ok(statuses)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_one_of_200_creates_of_a_name_succeeds_across_three_nodes() -> Result<()> {
    let fixture = Fixture::new().await?;
    let client = fixture.create_api_client("provisioner").await?;
    let user_body = |user_name: String, email: String| {
        json!({
            "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
            "userName": user_name,
            "name": { "givenName": "Test", "familyName": "User" },
            "emails": [{ "value": email }],
        })
    };
    let same_name = (0..CONCURRENCY).map(|n| user_body("mira".into(), format!("mira{n}@example.org")));
    let same_email = (0..CONCURRENCY).map(|n| user_body(format!("user{n}"), "shared@example.org".into()));
    let group = json!({ "schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "cms" });
    let expected = BTreeMap::from([(201, 1), (409, CONCURRENCY - 1)]);
    for (label, path, bodies) in [
        ("user name", "/scim/Users", same_name.collect()),
        ("email address", "/scim/Users", same_email.collect()),
        ("group name", "/scim/Groups", vec![group; CONCURRENCY]),
    ] {
        let statuses = race(&fixture.cluster.endpoints(), &client.token, path, bodies).await?;
        ensure!(statuses == expected, "{label}: {statuses:?}");
    }
    fixture.cluster.finish().await
}
