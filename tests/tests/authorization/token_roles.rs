//! Tests of roles in tokens.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{Browser, ClientType, TestApplication, quick_or_full};

use crate::fixture::{Fixture, decode_claims};

/// The longest header line that nginx accepts by default.
const NGINX_MAX_HEADER_BYTES: usize = 8192;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_contains_only_the_roles_for_its_audience() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let node = &fixture.cluster.nodes[0];
    let mira = fixture.create_user("mira").await?;
    let portal = TestApplication::register(&node.admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    let first = portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access_token;
    ensure!(decode_claims(&first)?.get("roles").is_none());

    let mut included_roles = Vec::new();
    for number in 0..quick_or_full(3, 50) {
        let id = if number == 0 {
            "portal".to_owned()
        } else {
            fixture.cluster.create_client(0, &fixture.realm, &format!("app{number}")).await?.id
        };
        for role in (0..20).map(|role| format!("{id}/{id}-role-{role:02}")) {
            fixture
                .admin_request("PUT", &format!("/application-roles?role={role}"), &json!({}))
                .await?
                .expect_status(204)?;
            included_roles.push(role);
        }
    }
    fixture
        .admin_request("PUT", "/application-roles?role=staff", &json!({ "includes": included_roles }))
        .await?
        .expect_status(204)?;
    fixture.woadctl("app-role grant main staff --user mira")?;
    let token = portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access_token;
    let portal_roles: Vec<String> = (0..20).map(|role| format!("portal-role-{role:02}")).collect();
    ensure!(
        decode_claims(&token)?["roles"] == json!(portal_roles) && token.len() < NGINX_MAX_HEADER_BYTES / 4,
        "{}",
        decode_claims(&token)?
    );

    fixture
        .admin_request("PATCH", "", &json!({ "settings": { "default_profile": "kc" } }))
        .await?
        .expect_status(200)?;
    let keycloak = decode_claims(&portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access_token)?;
    ensure!(keycloak["resource_access"] == json!({ "portal": { "roles": portal_roles } }), "{keycloak}");
    ensure!(keycloak["realm_access"]["roles"] == json!(["staff"]), "{keycloak}");

    let fetch_roles =
        async || anyhow::Ok(node.https.introspect(&fixture.todo_client, &token).await?.json()?["roles"].take());
    ensure!(fetch_roles().await? == json!(portal_roles));
    fixture.woadctl("app-role revoke main staff --user mira")?;
    ensure!(fetch_roles().await?.as_array().is_none_or(Vec::is_empty));
    fixture.cluster.finish().await
}
