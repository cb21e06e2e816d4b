//! Tests the web service that returns groups and attributes, both when Woad queries it and when Woad provides it.

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::Method;
use serde_json::{Value, json};
use woad_tests::{Client, PASSWORD, Person};

use crate::mock_provider::MockProvider;
use crate::provider::{mira, world};
use crate::world::{World, groups, says, with};

fn told(group: &str) -> Value {
    json!({ "groups": [{ "name": group }], "authorizations": { "site": ["cern", "desy"] } })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_endpoint_decides_on_groups_and_is_asked_again_before_a_token() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    let settings = json!({ "endpoint": format!("{}/people", provider.origin), "endpoint_user": "u", "endpoint_password": "p", "max_age": "0" });
    world.change("op", &settings).await?;
    provider.answer("/people?1001", 200, told("atlas"));
    let tokens = provider.sign_in(&world, "op", &with(&mira(), &json!({ "groups": ["claimed"] }))).await?;
    ensure!(groups(&tokens)? == "/op /op/atlas" && provider.asked("/people")[0].authorization == "Basic dTpw");
    ensure!(world.user("mira").await?["attributes"][0]["value"] == "cern,desy");
    provider.answer("/people?1001", 200, told("cms"));
    let tokens = world.refresh(&tokens).await?;
    provider.answer("/people?1001", 500, json!({}));
    let tokens = world.refresh(&tokens).await?;
    ensure!(groups(&tokens)? == "/op /op/cms");
    let before = provider.asked("/people").len();
    let tokens = world.refresh(&tokens).await?;
    ensure!(provider.asked("/people").len() == before, "no back-off after an error");

    provider.answer("/people?1001", 200, told("cms"));
    world.change("op", &json!({ "max_age": "5m" })).await?;
    let before = provider.asked("/people").len();
    futures::future::try_join_all((0..8).map(|_| world.portal.refresh(world.at(), &tokens.refresh))).await?;
    ensure!(provider.asked("/people").len() == before + 1, "not once for many requests");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_endpoint_checks_the_passwords_of_an_old_user_table() -> Result<()> {
    let world = World::new(1).await?;
    let service = MockProvider::start(&world).await?;
    let settings = json!({ "endpoint": format!("{}/people", service.origin), "certificate": world.authority.pem() });
    world.connect("old", "endpoint", &settings).await?;
    service.answer(&format!("/people?{PASSWORD}"), 200, with(&told("atlas"), &json!({ "id": 17, "userid": "ben" })));
    ensure!(world.refusal("ben", "another password").await? == 403);
    ensure!(
        groups(&world.sign_in("Ben").await?)? == "/old /old/atlas" && world.user("ben").await?["external_id"] == "17"
    );
    service.state().is_down = true;
    ensure!(world.refusal("ben", PASSWORD).await? == 503);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_systems_read_groups_and_attributes_in_the_same_form() -> Result<()> {
    let world = World::new(1).await?;
    Person::create(world.admin(), &world.realm, "alice").await?;
    for words in ["group create atlas", "member add atlas alice", "user attribute set alice site=cern"] {
        world.woadctl(words)?;
    }
    let reader = woad_tests::Scim::client(world.admin(), &world.realm).await?;
    let ask = async |id: &str, secret: &str, name: &str| {
        let request = world.at().request(Method::GET, &format!("/authorizations?userid={name}"));
        world.at().send(request.basic_auth(id, Some(secret))).await
    };
    let told = ask(&reader.id, &reader.secret, "alice").await?.expect(200)?.json()?;
    ensure!(told == json!({ "groups": [{ "name": "atlas" }], "authorizations": { "site": ["cern"] } }), "{told}");
    ask(&reader.id, "another", "alice").await?.expect(401)?;
    ask(&world.storage.id, &world.storage.secret, "alice").await?.expect(403)?;
    world.woadctl("user suspend alice")?;
    ask(&reader.id, &reader.secret, "alice").await?.expect(404)?;
    world.cluster.finish().await
}

const SAML_METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:wiki">
    <SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">
    <AssertionConsumerService index="1" Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://wiki.example/in"/>
    </SPSSODescriptor></EntityDescriptor>"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saml_linked_accounts_and_local_passwords_query_the_endpoint() -> Result<()> {
    let (world, provider) = world(&json!({ "local_passwords": "true" })).await?;
    let other = MockProvider::connected(&world, "other", "keycloak", &json!({})).await?;
    world.change("op", &json!({ "endpoint": format!("{}/people", provider.origin), "max_age": "0" })).await?;
    let client = json!({ "client_name": "wiki", "scope": "openid", "approved_for_everybody": true, "saml_metadata": SAML_METADATA });
    world.call("POST", "/clients", &json!({ "client_id": "wiki", "client": client })).await?.expect(201)?;
    let set_listed = |is_listed| provider.answer("/people?1001", if is_listed { 200 } else { 404 }, told("atlas"));
    set_listed(true);
    provider.sign_in(&world, "op", &mira()).await?;
    world.call("PUT", "/users/name:mira/password", &json!({ "password": PASSWORD })).await?.expect(204)?;
    world.woadctl(&format!("user link-identity add mira --kind oidc --issuer {} --subject 1001", other.origin))?;

    world.sign_in("mira").await?;
    set_listed(false);
    ensure!(world.refusal("mira", PASSWORD).await? == 403);
    for (source, id) in [(&other, "other"), (&provider, "op")] {
        set_listed(true);
        source.sign_in(&world, id, &mira()).await?;
        set_listed(false);
        let (_, page) = source.visit(&world, id, &mira()).await?;
        ensure!(says(&page, "is not active"), "{id}: {page:?}");
    }
    set_listed(true);
    let (mut browser, _) = provider.visit(&world, "op", &mira()).await?;
    let form = browser.open("/saml/idp/start/wiki").await?.form("SAMLResponse")?;
    let response = String::from_utf8(BASE64_STANDARD.decode(form.value("SAMLResponse"))?)?;
    ensure!(response.contains("status:Success"), "{response}");
    set_listed(false);
    let page = browser.open("/saml/idp/start/wiki").await?;
    ensure!(page.asks_for("password") && page.form("SAMLResponse").is_err(), "{page:?}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_who_left_loses_their_tokens_and_their_client_even_if_the_name_is_reused() -> Result<()> {
    let world = World::new(1).await?;
    let service = MockProvider::start(&world).await?;
    let settings = json!({ "endpoint": format!("{}/people", service.origin), "certificate": world.authority.pem(), "max_age": "0" });
    world.connect("old", "endpoint", &settings).await?;
    let respond = |status, id| {
        for query in [PASSWORD, "ben"] {
            service.answer(
                &format!("/people?{query}"),
                status,
                with(&told("atlas"), &json!({ "id": id, "userid": "ben" })),
            );
        }
    };
    respond(200, 17);
    let tokens = world.sign_in("ben").await?;
    let create = async |id: &str, scope: &str| {
        let client = json!({ "client_name": id, "grant_types": ["client_credentials"], "scope": scope });
        let created =
            world.call("POST", "/clients", &json!({ "client_id": id, "client": client })).await?.expect(201)?.json()?;
        anyhow::Ok(Client {
            id: id.to_owned(),
            secret: created["client_secret"].as_str().unwrap_or_default().to_owned(),
        })
    };
    let (job, admin) = (create("job", "compute.read compute.create").await?, create("admin", "iam:admin.write").await?);
    let admin = world.at().ask_token(&admin, "iam:admin.write").await?.expect(200)?.json()?;
    let path = format!("/iam/api/clients/job/owners/{}", world.user("ben").await?["id"].as_str().unwrap_or_default());
    let request =
        world.at().request(Method::POST, &path).bearer_auth(admin["access_token"].as_str().unwrap_or_default());
    world.at().send(request).await?.expect(201)?;
    world.call("PATCH", "/clients/job", &json!({ "owner_scope": "compute.read" })).await?.expect(200)?;
    let exchange = "urn:ietf:params:oauth:grant-type:token-exchange";
    let broker = create("broker", "compute.read").await?;
    world.call("PATCH", "/clients/broker", &json!({ "grant_types": [exchange] })).await?.expect(200)?;
    world.call("POST", "/exchange-policies", &json!({ "rule": "PERMIT" })).await?.expect(201)?;
    let subject = woad_tests::Tokens::of(world.at().ask_token(&job, "compute.read").await?)?.access;
    let form = [("grant_type", exchange), ("subject_token", &subject), ("scope", "compute.read")];
    for (status, expected) in [(200, 200), (404, 400)] {
        respond(status, 17);
        world.at().post("/token", &broker, &form).await?.expect(expected)?;
    }
    ensure!(world.call("GET", "/clients/job", &Value::Null).await?.json()?["blocked_owners"] == json!(["ben"]));
    for (status, id, is_listed) in [(200, 17, true), (404, 17, false), (200, 99, false), (200, 17, true)] {
        respond(status, id);
        ensure!((world.at().ask_token(&job, "compute.read").await?.status == 200) == is_listed, "{status} {id}");
    }
    let userinfo =
        async || world.at().send(world.at().request(Method::GET, "/userinfo").bearer_auth(&tokens.access)).await;
    userinfo().await?.expect(200)?;
    respond(404, 17);
    ensure!(world.refusal("ben", PASSWORD).await? == 403);
    userinfo().await?.expect(401)?;

    // A scope that an administrator granted does not depend on the owner's source.
    world.change("old", &json!({ "keep_for": "0" })).await?;
    respond(503, 17);
    world.at().ask_token(&job, "compute.read").await?.expect(503)?;
    world.at().ask_token(&job, "compute.create").await?.expect(200)?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_who_is_moved_to_an_endpoint_by_name_keeps_their_tokens() -> Result<()> {
    let world = World::new(1).await?;
    let service = MockProvider::start(&world).await?;
    Person::create(world.admin(), &world.realm, "ben").await?;
    let tokens = world.sign_in("ben").await?;
    let settings = json!({ "endpoint": format!("{}/people", service.origin), "certificate": world.authority.pem() });
    world.connect("old", "endpoint", &settings).await?;
    world.woadctl("idm move --user ben --to old --yes")?;
    service.answer("/people?ben", 200, with(&told("atlas"), &json!({ "id": 17 })));
    ensure!(groups(&world.refresh(&tokens).await?)? == "/old /old/atlas");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_returns_with_its_user_unless_they_signed_out_meanwhile() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    world.change("op", &json!({ "endpoint": format!("{}/people", provider.origin), "max_age": "0" })).await?;
    let set_listed = |is_listed| provider.answer("/people?1001", if is_listed { 200 } else { 404 }, told("atlas"));
    set_listed(true);
    let (mut browser, _) = provider.visit(&world, "op", &mira()).await?;
    for is_listed in [true, false, true, false] {
        set_listed(is_listed);
        ensure!(browser.open("/account").await?.asks_for("username") != is_listed);
    }
    let (cookie, lookups) = (browser.cookie("__Host-woad").to_owned(), provider.asked("/people").len());
    let logout = browser.open("/logout").await?.form("csrf")?;
    browser.submit(&logout).await?;
    ensure!(provider.asked("/people").len() == lookups, "the logout waits for the endpoint");
    set_listed(true);
    browser.set_cookie("__Host-woad", &cookie);
    ensure!(browser.open("/account").await?.asks_for("username"), "the session was not terminated");
    world.cluster.finish().await
}
