//! Tests importing a Keycloak realm that keeps its old issuer.

use std::fs;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use woad_test_authenticator::{Algorithm, Passkey};
use woad_tests::{Application, Browser, Cluster, Endpoint, Kind, PASSWORD, Setup, Tokens, sized};

use crate::keycloak_export::{self as export, BACK, SECRET, id};
use crate::world::{World, client, each, text};

const IMPORT: &str = "keycloak --export export";
const BELOW: &str = "/realms/x/protocol/openid-connect";

async fn exported(nodes: usize) -> Result<World> {
    let world = World::of(Cluster::start(Setup { nodes, ..Setup::default() }).await?, "/realms/x").await?;
    export::write(&world)?;
    Ok(world)
}

fn part(token: &str, place: usize) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(place).context("no JWT")?)?)?)
}

#[tokio::test]
async fn an_application_that_knows_only_keycloaks_addresses_signs_somebody_in() -> Result<()> {
    let world = exported(3).await?;
    let report = world.import(IMPORT).await?;
    report.has_only("not carried", &["clients, wiki"])?;
    report.has("altered", &["clients, app", "https://app.example.org/any/*"])?;
    assert!(report.errors.contains("people 7"), "it counts before it writes: {}", report.errors);
    let (at, app) = (world.at(), Application::of(client("app", SECRET), BACK, Kind::Confidential));
    let discovery = at.get("/realms/x/.well-known/openid-configuration").await?.expect(200)?.json()?;
    assert_eq!(discovery["issuer"], "https://iam.test/realms/x");
    let discovered = |name: &str| text(&discovery[name]).trim_start_matches("https://iam.test").to_owned();
    let by_discovery = ["authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri"].map(discovered);
    for [authorize, token, userinfo, keys] in
        [by_discovery, ["auth", "token", "userinfo", "certs"].map(|one| format!("{BELOW}/{one}"))]
    {
        let mut browser = world.browser();
        let page = browser.open(&app.authorize("openid email", &[]).replace("/authorize", &authorize)).await?;
        let code = app.code_in(&browser.log_in(page, "mira", PASSWORD).await?)?;
        let tokens = Tokens::of(at.post(&token, &app.client, &app.redemption(&code)).await?)?;
        assert_eq!(
            (&part(&tokens.id, 1)?["iss"], &part(&tokens.id, 0)?["kid"]),
            (&discovery["issuer"], &json!(export::key()?.1))
        );
        assert!(each(&at.get(&keys).await?.json()?["keys"], "kid").contains(&export::key()?.1.as_str()));
        assert_eq!(at.get_as(&userinfo, &tokens.access).await?.json()?["sub"], id(1));
        let said = at.post(&format!("{BELOW}/token/introspect"), &app.client, &[("token", &tokens.access)]).await?;
        assert_eq!(said.active(), Some(true));
    }
    assert_eq!(at.get("/realms/y/.well-known/openid-configuration").await?.status, 404);
    assert_eq!(world.groups_of("mira").await?, "staff staff/ops");
    assert_eq!(each(&world.user("mira").await?["linked"], "issuer"), ["https://accounts.google.com"]);
    world.show("/identity-managers/lab-ldap").await?;

    // A second run keeps local changes. The password hash that Mira's sign-in upgraded is not reported as a change.
    world.call("PATCH", "/users/name:bert", &json!({ "active": false })).await?;
    world
        .import(IMPORT)
        .await?
        .has_only("kept", &["x-users-0.json, bert: differs here in: active", "x-users-1.json, eight"])?;
    assert!(!world.signs_in("bert", PASSWORD).await?);
    world.cluster.finish().await
}

#[tokio::test]
async fn whoever_was_locked_out_of_keycloak_stays_out() -> Result<()> {
    let world = exported(1).await?;
    world.import(IMPORT).await?.has("altered", &["eight", "suspended: none of their second factors"])?;
    assert_eq!(world.subject("bert").await?, id(2));
    for name in ["locked", "eight"] {
        assert!(!world.signs_in(name, PASSWORD).await?, "{name}");
    }
    world.cluster.finish().await
}

#[tokio::test]
async fn an_export_without_all_its_people_stops_before_it_writes() -> Result<()> {
    let world = exported(1).await?;
    let remove = |number: u8| fs::remove_file(world.folder.path().join(format!("export/x-users-{number}.json")));
    remove(1)?;
    world.import(IMPORT).await?.stopped("x-users-1.json is not there")?;
    remove(0).and(remove(2))?;
    for path in ["export", "export/x-realm.json"] {
        world.import(&format!("keycloak --export {path}")).await?.stopped("x-users-0.json is not there")?;
    }
    assert!(world.people().await?.is_empty() && world.show("/clients/app").await.is_err());
    world.cluster.finish().await
}

#[tokio::test]
async fn a_secret_of_ten_stars_is_none() -> Result<()> {
    let (world, stars) = (exported(1).await?, "**********");
    world.write("console.json", export::realm()?.to_string().replace(SECRET, stars))?;
    world
        .import("keycloak --export console.json --incomplete")
        .await?
        .has("altered", &["clients, app", "needs a new secret"])?;
    for secret in [stars, ""] {
        assert_eq!(world.at().ask_token(&client("app", secret), "profile").await?.status, 401);
    }
    world.cluster.finish().await
}

#[tokio::test]
async fn keycloaks_seeds_of_both_kinds_and_its_passkeys_go_on() -> Result<()> {
    let world = exported(1).await?;
    let mut key = Passkey::new("https://iam.test", Algorithm::Es256);
    key.user = id(9).into_bytes();
    let data = json!({ "credentialId": BASE64_STANDARD.encode(&key.id), "credentialPublicKey": BASE64_URL_SAFE_NO_PAD.encode(key.cose_key()) });
    let credentials = [export::pbkdf2("pbkdf2", 20_000)?, export::credential("webauthn", &json!({}), &data)];
    world.write("export/x-users-3.json", json!({ "users": [export::user(9, "keyed", &credentials)] }).to_string())?;
    world.import(IMPORT).await?;
    for name in ["plain", "encoded"] {
        world.sign_in_with_app(name, "KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU").await?;
    }
    // Passkeys are offered only on the issuer's own port.
    let (node, origin) = (&world.cluster.nodes[0], "https://iam.test");
    let mut browser =
        Browser::at(&Endpoint::behind_proxy(node.https_address, world.cluster.authority.pem(), origin)?, origin);
    let page = browser.open(&world.probe.authorize("openid", &[])).await?;
    let page = browser.log_in(page, "keyed", PASSWORD).await?;
    let html = &page.answer()?.body;
    let form = woad_tests::forms(html).into_iter().find(|form| !form.has("code")).context("no form for a passkey")?;
    let form = key.answer(html).iter().fold(form, |form, (name, value)| form.with(name, value));
    let page = browser.submit(&form).await?;
    world.tokens((browser, page)).await?;
    world.cluster.finish().await
}

#[tokio::test]
async fn a_dear_hash_works_and_a_dearer_one_is_named() -> Result<()> {
    let world = exported(1).await?;
    let dearest = export::user(9, "old", &[export::pbkdf2("pbkdf2", sized(20_000, 1_300_000))?]);
    world.write("export/x-users-3.json", json!({ "users": [dearest] }).to_string())?;
    world.import(IMPORT).await?.has("altered", &["dear", "without password"])?;
    assert!(!world.signs_in("old", "not that one").await?);
    for _before_and_after_it_is_renewed in 0..2 {
        assert!(world.signs_in("old", PASSWORD).await?);
    }
    world.cluster.finish().await
}
