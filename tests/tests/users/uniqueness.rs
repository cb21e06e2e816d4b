use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use woad_tests::{ScimClient, quick_or_full};

use crate::fixture::Fixture;

/// The number of concurrent requests for the same name on each node.
const REQUESTS_PER_NODE: usize = 3;

/// Creates all these resources concurrently, on the nodes in turn. Returns the response bodies by status.
async fn race(fixture: &Fixture, kind: &str, bodies: Vec<Value>) -> Result<BTreeMap<u16, Vec<Value>>> {
    let mut tasks = JoinSet::new();
    for (number, body) in bodies.into_iter().enumerate() {
        let scim = fixture.scim_at(number);
        let path = format!("/{kind}");
        tasks.spawn(async move { scim.send(Method::POST, &path, Some(&body)).await });
    }
    let mut responses: BTreeMap<u16, Vec<Value>> = BTreeMap::new();
    while let Some(response) = tasks.join_next().await {
        let response = response??;
        responses.entry(response.status).or_default().push(response.json()?);
    }
    Ok(responses)
}

/// Asserts that one resource was created and that every other request got a uniqueness conflict. Returns the ID of that
/// resource.
fn assert_one_created(label: &str, attempts: usize, responses: &BTreeMap<u16, Vec<Value>>) -> Result<String> {
    let with_status = |status: u16| responses.get(&status).map_or(&[][..], Vec::as_slice);
    let created = with_status(201);
    let conflicts = with_status(409);
    ensure!(created.len() == 1 && conflicts.len() == attempts - 1, "{label}: {responses:?}");
    for body in conflicts {
        ensure!(body["scimType"] == "uniqueness" && body["status"] == "409", "{label}: {body}");
    }
    Ok(created[0]["id"].as_str().unwrap_or_default().to_owned())
}

async fn assert_found_everywhere(fixture: &Fixture, filter: &str, id: &str) -> Result<()> {
    for index in 0..3 {
        let scim: ScimClient = fixture.scim_at(index);
        let search = json!({"schemas": ["urn:ietf:params:scim:api:messages:2.0:SearchRequest"], "filter": filter});
        let results = scim.send(Method::POST, "/Users/.search", Some(&search)).await?.expect_status(200)?.json()?;
        let is_unique = results["totalResults"] == 1 && results["Resources"][0]["id"] == id;
        ensure!(is_unique, "node {}: {filter}: {results}", index + 1);
    }
    Ok(())
}

/// Builds a user whose name is one of several equivalent spellings. No two of these users share an email address.
fn user_with_spelling(number: usize, round: usize) -> Value {
    let name = match number % 3 {
        0 => format!("Straße{round}"),
        1 => format!("STRASSE{round}"),
        _ => format!("strasse{round}"),
    };
    let mut body = ScimClient::user_body(&name);
    body["emails"] = json!([{"value": format!("{number}-{round}@example.org")}]);
    body
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_one_concurrent_create_of_a_name_succeeds_across_three_nodes() -> Result<()> {
    let fixture = Fixture::new().await?;
    let attempts = 3 * REQUESTS_PER_NODE;
    for round in 0..quick_or_full(4, 12) {
        let bodies = (0..attempts).map(|number| user_with_spelling(number, round)).collect();
        let id = assert_one_created("user name", attempts, &race(&fixture, "Users", bodies).await?)?;
        assert_found_everywhere(&fixture, &format!("userName eq \"sTRASSE{round}\""), &id).await?;

        let email = format!("shared{round}@example.org");
        let bodies = (0..attempts).map(|number| {
            let mut body = ScimClient::user_body(&format!("user-{round}-{number}"));
            body["emails"] = json!([{"value": email, "primary": true}]);
            body
        });
        let id = assert_one_created("email address", attempts, &race(&fixture, "Users", bodies.collect()).await?)?;
        assert_found_everywhere(&fixture, &format!("emails.value eq \"{email}\""), &id).await?;

        let schema = "urn:ietf:params:scim:schemas:core:2.0:Group";
        let bodies = (0..attempts).map(|_| json!({"schemas": [schema], "displayName": format!("group{round}")}));
        assert_one_created("group name", attempts, &race(&fixture, "Groups", bodies.collect()).await?)?;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_one_concurrent_update_of_a_version_succeeds() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.scim_at(0).create_user("alice").await?;
    let path = format!("/scim/v2/Users/{}", user.id);
    let token = fixture.scim_at(0).token().to_owned();
    let version = fixture.https(1).get_with_bearer(&path, &token).await?.expect_status(200)?.header("etag").to_owned();
    let responses = fixture.send_concurrently(9, |endpoint| {
        let path = path.clone();
        let token = token.clone();
        let version = version.clone();
        let body = json!({
            "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"],
            "Operations": [{"op": "replace", "path": "title", "value": format!("title of {}", endpoint.base_url())}],
        });
        async move {
            let request = endpoint.request(Method::PATCH, &path).bearer_auth(token).header("if-match", version);
            endpoint.send(request.header("content-type", "application/scim+json").body(body.to_string())).await
        }
    });
    let mut statuses: Vec<u16> = responses.await?.iter().map(|response| response.status).collect();
    statuses.sort_unstable();
    let expected = [&[200][..], &[412; 8]].concat();
    ensure!(statuses == expected, "{statuses:?}");
    fixture.cluster.finish().await
}
