//! Tests of roles in tokens.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{Application, Browser, Kind, sized};

use crate::world::World;

/// The longest header line that nginx accepts by default.
const NGINX_LINE: usize = 8192;

fn claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_token_has_the_roles_for_its_audience_and_no_others() -> Result<()> {
    let world = World::new(1).await?;
    let (node, mira) = (&world.cluster.nodes[0], world.person("mira").await?);
    let portal = Application::register(&node.admin, &world.realm, "portal", Kind::Confidential).await?;
    let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
    let first = portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access;
    ensure!(claims(&first)?.get("roles").is_none());

    let mut all = Vec::new();
    for number in 0..sized(3, 50) {
        let id = if number == 0 {
            "portal".to_owned()
        } else {
            world.cluster.client(0, &world.realm, &format!("app{number}")).await?.id
        };
        for role in (0..20).map(|role| format!("{id}/{id}-role-{role:02}")) {
            world.call("PUT", &format!("/application-roles?role={role}"), &json!({})).await?.expect(204)?;
            all.push(role);
        }
    }
    world.call("PUT", "/application-roles?role=staff", &json!({ "includes": all })).await?.expect(204)?;
    world.woadctl("app-role grant main staff --user mira")?;
    let token = portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access;
    let own: Vec<String> = (0..20).map(|role| format!("portal-role-{role:02}")).collect();
    ensure!(claims(&token)?["roles"] == json!(own) && token.len() < NGINX_LINE / 4, "{}", claims(&token)?);

    world.call("PATCH", "", &json!({ "settings": { "default_profile": "kc" } })).await?.expect(200)?;
    let keycloak = claims(&portal.sign_in(&mut browser, &node.https, &mira, "openid").await?.access)?;
    ensure!(keycloak["resource_access"] == json!({ "portal": { "roles": own } }), "{keycloak}");
    ensure!(keycloak["realm_access"]["roles"] == json!(["staff"]), "{keycloak}");

    let roles = async || anyhow::Ok(node.https.introspect(&world.todo, &token).await?.json()?["roles"].take());
    ensure!(roles().await? == json!(own));
    world.woadctl("app-role withdraw main staff --user mira")?;
    ensure!(roles().await?.as_array().is_none_or(Vec::is_empty));
    world.cluster.finish().await
}
