//! Tests the web service that returns groups and attributes, both when Woad queries it and when Woad provides it.

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::Method;
use serde_json::{Value, json};
use woad_tests::{Client, PASSWORD, TestUser};

use crate::fixture::{Fixture, merge, page_contains, token_groups};
use crate::mock_oidc_provider::MockProvider;
use crate::oidc_provider::{mira_claims, start_with_provider};

fn endpoint_response(group: &str) -> Value {
    json!({ "groups": [{ "name": group }], "authorizations": { "site": ["cern", "desy"] } })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn endpoint_decides_the_groups_and_is_queried_again_before_a_token_is_issued() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let settings = json!({ "endpoint": format!("{}/lookup", provider.origin), "endpoint_user": "u", "endpoint_password": "p", "max_age": "0" });
    fixture.update_source("op", &settings).await?;
    provider.set_response("/lookup?1001", 200, endpoint_response("atlas"));
    let tokens = provider.sign_in(&fixture, "op", &merge(&mira_claims(), &json!({ "groups": ["claimed"] }))).await?;
    ensure!(
        token_groups(&tokens)? == "/op /op/atlas" && provider.requests_to("/lookup")[0].authorization == "Basic dTpw"
    );
    ensure!(fixture.get_user("mira").await?["attributes"][0]["value"] == "cern,desy");
    provider.set_response("/lookup?1001", 200, endpoint_response("cms"));
    let tokens = fixture.refresh(&tokens).await?;
    provider.set_response("/lookup?1001", 500, json!({}));
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(token_groups(&tokens)? == "/op /op/cms");
    let before = provider.requests_to("/lookup").len();
    let tokens = fixture.refresh(&tokens).await?;
    ensure!(provider.requests_to("/lookup").len() == before, "no back-off after an error");

    provider.set_response("/lookup?1001", 200, endpoint_response("cms"));
    fixture.update_source("op", &json!({ "max_age": "5m" })).await?;
    let before = provider.requests_to("/lookup").len();
    futures::future::try_join_all((0..8).map(|_| fixture.portal.refresh(fixture.endpoint(), &tokens.refresh_token)))
        .await?;
    ensure!(provider.requests_to("/lookup").len() == before + 1, "many requests must cause only one lookup");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn endpoint_verifies_the_passwords_of_a_legacy_user_table() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let service = MockProvider::start(&fixture).await?;
    let settings = json!({ "endpoint": format!("{}/lookup", service.origin), "certificate": fixture.ca.pem() });
    fixture.create_source("old", "endpoint", &settings).await?;
    service.set_response(
        &format!("/lookup?{PASSWORD}"),
        200,
        merge(&endpoint_response("atlas"), &json!({ "id": 17, "userid": "ben" })),
    );
    ensure!(fixture.failed_login_status("ben", "another password").await? == 403);
    ensure!(
        token_groups(&fixture.sign_in("Ben").await?)? == "/old /old/atlas"
            && fixture.get_user("ben").await?["external_id"] == "17"
    );
    service.state().is_down = true;
    ensure!(fixture.failed_login_status("ben", PASSWORD).await? == 503);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_systems_read_groups_and_attributes_in_the_same_format() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    for command in ["group create atlas", "member add atlas alice", "user attribute set alice site=cern"] {
        fixture.woadctl(command)?;
    }
    let reader = woad_tests::ScimClient::register_client(fixture.admin(), &fixture.realm).await?;
    let look_up = async |id: &str, secret: &str, name: &str| {
        let request = fixture.endpoint().request(Method::GET, &format!("/authorizations?userid={name}"));
        fixture.endpoint().send(request.basic_auth(id, Some(secret))).await
    };
    let body = look_up(&reader.id, &reader.secret, "alice").await?.expect_status(200)?.json()?;
    ensure!(body == json!({ "groups": [{ "name": "atlas" }], "authorizations": { "site": ["cern"] } }), "{body}");
    look_up(&reader.id, "another", "alice").await?.expect_status(401)?;
    look_up(&fixture.introspection_client.id, &fixture.introspection_client.secret, "alice")
        .await?
        .expect_status(403)?;
    fixture.woadctl("user suspend alice")?;
    look_up(&reader.id, &reader.secret, "alice").await?.expect_status(404)?;
    fixture.cluster.finish().await
}

const SAML_METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:wiki">
    <SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">
    <AssertionConsumerService index="1" Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://wiki.example/in"/>
    </SPSSODescriptor></EntityDescriptor>"#;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saml_linked_accounts_and_local_passwords_query_the_endpoint() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({ "local_passwords": "true" })).await?;
    let other = MockProvider::start_as_source(&fixture, "other", "keycloak", &json!({})).await?;
    fixture.update_source("op", &json!({ "endpoint": format!("{}/lookup", provider.origin), "max_age": "0" })).await?;
    let client = json!({ "client_name": "wiki", "scope": "openid", "approved_for_everybody": true, "saml_metadata": SAML_METADATA });
    fixture.call("POST", "/clients", &json!({ "client_id": "wiki", "client": client })).await?.expect_status(201)?;
    let set_listed = |is_listed| {
        provider.set_response("/lookup?1001", if is_listed { 200 } else { 404 }, endpoint_response("atlas"));
    };
    set_listed(true);
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    fixture.call("PUT", "/users/name:mira/password", &json!({ "password": PASSWORD })).await?.expect_status(204)?;
    fixture.woadctl(&format!("user linked-account add mira --kind oidc --issuer {} --subject 1001", other.origin))?;

    fixture.sign_in("mira").await?;
    set_listed(false);
    ensure!(fixture.failed_login_status("mira", PASSWORD).await? == 403);
    for (source, id) in [(&other, "other"), (&provider, "op")] {
        set_listed(true);
        source.sign_in(&fixture, id, &mira_claims()).await?;
        set_listed(false);
        let (_, page) = source.log_in(&fixture, id, &mira_claims()).await?;
        ensure!(page_contains(&page, "is not active"), "{id}: {page:?}");
    }
    set_listed(true);
    let (mut browser, _) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    let form = browser.open("/saml/idp/start/wiki").await?.form("SAMLResponse")?;
    let response = String::from_utf8(BASE64_STANDARD.decode(form.value("SAMLResponse"))?)?;
    ensure!(response.contains("status:Success"), "{response}");
    set_listed(false);
    let page = browser.open("/saml/idp/start/wiki").await?;
    ensure!(page.has_input("password") && page.form("SAMLResponse").is_err(), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_who_left_loses_their_tokens_and_their_client_even_if_the_name_is_reused() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let service = MockProvider::start(&fixture).await?;
    let settings =
        json!({ "endpoint": format!("{}/lookup", service.origin), "certificate": fixture.ca.pem(), "max_age": "0" });
    fixture.create_source("old", "endpoint", &settings).await?;
    let respond = |status, id| {
        for query in [PASSWORD, "ben"] {
            service.set_response(
                &format!("/lookup?{query}"),
                status,
                merge(&endpoint_response("atlas"), &json!({ "id": id, "userid": "ben" })),
            );
        }
    };
    respond(200, 17);
    let tokens = fixture.sign_in("ben").await?;
    let create = async |id: &str, scope: &str| {
        let client = json!({ "client_name": id, "grant_types": ["client_credentials"], "scope": scope });
        let created = fixture
            .call("POST", "/clients", &json!({ "client_id": id, "client": client }))
            .await?
            .expect_status(201)?
            .json()?;
        anyhow::Ok(Client {
            id: id.to_owned(),
            secret: created["client_secret"].as_str().unwrap_or_default().to_owned(),
        })
    };
    let job = create("job", "compute.read compute.create").await?;
    let admin = create("admin", "iam:admin.write").await?;
    let admin = fixture.endpoint().request_token(&admin, "iam:admin.write").await?.expect_status(200)?.json()?;
    let path =
        format!("/iam/api/clients/job/owners/{}", fixture.get_user("ben").await?["id"].as_str().unwrap_or_default());
    let request =
        fixture.endpoint().request(Method::POST, &path).bearer_auth(admin["access_token"].as_str().unwrap_or_default());
    fixture.endpoint().send(request).await?.expect_status(201)?;
    fixture.call("PATCH", "/clients/job", &json!({ "owner_scope": "compute.read" })).await?.expect_status(200)?;
    let exchange = "urn:ietf:params:oauth:grant-type:token-exchange";
    let broker = create("broker", "compute.read").await?;
    fixture.call("PATCH", "/clients/broker", &json!({ "grant_types": [exchange] })).await?.expect_status(200)?;
    fixture.call("POST", "/exchange-policies", &json!({ "rule": "PERMIT" })).await?.expect_status(201)?;
    let subject = woad_tests::TokenSet::from_response(fixture.endpoint().request_token(&job, "compute.read").await?)?
        .access_token;
    let form = [("grant_type", exchange), ("subject_token", &subject), ("scope", "compute.read")];
    for (status, expected) in [(200, 200), (404, 400)] {
        respond(status, 17);
        fixture.endpoint().post_as_client("/token", &broker, &form).await?.expect_status(expected)?;
    }
    ensure!(fixture.call("GET", "/clients/job", &Value::Null).await?.json()?["blocked_owners"] == json!(["ben"]));
    for (status, id, is_listed) in [(200, 17, true), (404, 17, false), (200, 99, false), (200, 17, true)] {
        respond(status, id);
        ensure!(
            (fixture.endpoint().request_token(&job, "compute.read").await?.status == 200) == is_listed,
            "{status} {id}"
        );
    }
    let userinfo = async || {
        fixture
            .endpoint()
            .send(fixture.endpoint().request(Method::GET, "/userinfo").bearer_auth(&tokens.access_token))
            .await
    };
    userinfo().await?.expect_status(200)?;
    respond(404, 17);
    ensure!(fixture.failed_login_status("ben", PASSWORD).await? == 403);
    userinfo().await?.expect_status(401)?;

    // A scope that an administrator granted does not depend on the owner's source.
    fixture.update_source("old", &json!({ "keep_for": "0" })).await?;
    respond(503, 17);
    fixture.endpoint().request_token(&job, "compute.read").await?.expect_status(503)?;
    fixture.endpoint().request_token(&job, "compute.create").await?.expect_status(200)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_moved_to_an_endpoint_by_name_keeps_their_tokens() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let service = MockProvider::start(&fixture).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "ben").await?;
    let tokens = fixture.sign_in("ben").await?;
    let settings = json!({ "endpoint": format!("{}/lookup", service.origin), "certificate": fixture.ca.pem() });
    fixture.create_source("old", "endpoint", &settings).await?;
    fixture.woadctl("source move --user ben --to old --yes")?;
    service.set_response("/lookup?ben", 200, merge(&endpoint_response("atlas"), &json!({ "id": 17 })));
    ensure!(token_groups(&fixture.refresh(&tokens).await?)? == "/old /old/atlas");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_is_valid_again_when_its_user_returns_unless_they_signed_out() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.update_source("op", &json!({ "endpoint": format!("{}/lookup", provider.origin), "max_age": "0" })).await?;
    let set_listed = |is_listed| {
        provider.set_response("/lookup?1001", if is_listed { 200 } else { 404 }, endpoint_response("atlas"));
    };
    set_listed(true);
    let (mut browser, _) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    for is_listed in [true, false, true, false] {
        set_listed(is_listed);
        ensure!(browser.open("/account").await?.has_input("username") != is_listed);
    }
    let cookie = browser.cookie("__Host-woad").to_owned();
    let lookups = provider.requests_to("/lookup").len();
    let logout = browser.open("/logout").await?.form("csrf")?;
    browser.submit(&logout).await?;
    ensure!(provider.requests_to("/lookup").len() == lookups, "the logout waits for the endpoint");
    set_listed(true);
    browser.set_cookie("__Host-woad", &cookie);
    ensure!(browser.open("/account").await?.has_input("username"), "the session was not terminated");
    fixture.cluster.finish().await
}
