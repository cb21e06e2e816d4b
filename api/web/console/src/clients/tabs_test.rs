//! Tests of a client's tabs, and of readable client IDs.

use std::time::Duration;

use serde_json::json;
use woad_identity::clients::client::{self, AuthMethod, ClientProof, PresentedCredentials, authenticate};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::{Caller, ClientId, UserId};
use woad_test_realm::client_secret;

use super::tests::{SETTINGS, SKY, create_client, load_client};
use crate::testing::{BEN, Browser, ConsoleFixture, MIRA, PageExt, TestResponse, save, vo};

const NEW: &str = "/applications/new";
const CLAIM: &str = "/applications/sky/claim";
const METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:library">
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol"><AssertionConsumerService index="0"
Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://library.example/acs"/>
</SPSSODescriptor></EntityDescriptor>"#;

pub(super) fn fixture_with_sky() -> ConsoleFixture {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    fixture
}

pub(super) fn grant_to_ben(fixture: &ConsoleFixture, role: Role) -> Browser<'_> {
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(BEN), None, &Caller::system()));
    fixture.browser("ben")
}

pub(super) async fn edit(browser: &Browser<'_>, path: &str, changes: &[(&str, &str)]) -> TestResponse {
    save(browser, path, &browser.get(path).await, changes).await
}

/// Posts only these fields and the CSRF token.
pub(super) async fn post(browser: &Browser<'_>, path: &str, fields: &[(&str, &str)]) -> TestResponse {
    let csrf = browser.get("/home").await.field_value("csrf");
    browser.post(path, &[fields, &[("csrf", csrf.as_str())]].concat()).await
}

pub(super) async fn assign_editor(ada: &Browser<'_>, user: &str) -> TestResponse {
    post(ada, "/access/role", &[("act", "grant"), ("name", "sky/editor"), ("user", user)]).await
}

pub(super) async fn make_mira_editor(ada: &Browser<'_>) {
    assert_eq!(edit(ada, "/applications/sky/roles", &[("name", "editor")]).await.status, 303);
    assert_eq!(assign_editor(ada, "mira@example.org").await.status, 303);
}

#[tokio::test]
async fn every_tab_renders_for_every_kind_and_offers_readers_no_changes() {
    let fixture = fixture_with_sky();
    fixture.insert_robot_client();
    let (ada, mira, reader) = (fixture.browser("ada"), fixture.browser("mira"), grant_to_ben(&fixture, Role::Reader));
    let saml = [("client_name", "Library"), ("lines-saml_metadata", METADATA)];
    assert!(edit(&ada, "/applications/new/saml", &saml).await.location().contains("/library/integration?"));
    assert!(edit(&ada, "/applications/new/saml", &saml).await.location().contains("/library?"));
    for id in ["sky", "robot", "library"] {
        for tab in ["", "/roles", "/claims", "/credentials", "/integration", "/settings"] {
            let path = format!("/applications/{id}{tab}?user=mira");
            assert!(ada.get(&path).await.contains_text("Client ID"), "{path}");
            let page = reader.get(&path).await;
            assert!(page.contains_text("Client ID") && !page.text.contains("/change"), "{path}");
            assert!(!page.text.contains("method=\"post\" action=\"/applications"), "{path}");
            assert_eq!(mira.get(&path).await.status, 403, "{path}");
            assert_eq!(ada.get(&format!("/applications/none{tab}")).await.status, 404);
        }
    }
    let attributes = ada.get("/applications/library/claims?user=mira").await;
    assert!(attributes.contains_text("\"mira\"") && !attributes.contains_text("ID token"));
    assert_eq!(post(&reader, SKY, &[("was-who", "all"), ("who", "selected")]).await.status, 403);
    assert_eq!(post(&reader, "/applications/sky/roles", &[("act", "new"), ("name", "x")]).await.status, 403);
}

#[tokio::test]
async fn access_is_restricted_checked_and_opened_again() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    make_mira_editor(&ada).await;
    assert_eq!(ada.open_and_submit("/groups/new", &[("name", "cms")]).await.status, 303);
    let stale = ada.get(SKY).await;
    for (who, field, value, error) in [
        ("all", "lines-groups", "cms", "To admit only these groups and roles"),
        ("selected", "lines-groups", "atlas", "There is no group “atlas”."),
        ("selected", "lines-roles", "wiki/editor", "has no role “wiki/editor”"),
    ] {
        assert!(edit(&ada, SKY, &[("who", who), (field, value)]).await.contains_text(error), "{error}");
    }
    let search = edit(&ada, SKY, &[("who", "selected"), ("lines-roles", "edi"), ("kept", "find:lines-roles:")]).await;
    assert!(search.text.contains("add:lines-roles:sky/editor") && !load_client(&fixture, "sky").restrict_access);

    let lists = [("who", "selected"), ("lines-groups", "cms"), ("lines-roles", "sky/editor")];
    assert_eq!(edit(&ada, SKY, &lists).await.status, 303);
    // A search in another field keeps the selected roles.
    let ben = grant_to_ben(&fixture, Role::ClientAdministrator);
    assert_eq!(
        edit(&ben, SKY, &[("kept", "find:lines-groups:")]).await.field_value("lines-roles-picked"),
        "sky/editor"
    );
    // A form from before the restriction does not lift it.
    assert_eq!(save(&ada, SKY, &stale, &[("require_second_factor", "true")]).await.status, 303);
    let row = load_client(&fixture, "sky");
    assert!(row.restrict_access && row.require_second_factor && row.access_groups.len() == 1);
    assert!(ada.get("/applications/sky?user=mira").await.contains_text("Mira has access"));
    assert!(ada.get("/applications/sky?user=ben").await.contains_text("Ben has no access"));
    fixture.set_user_active(MIRA, false);
    assert!(ada.get("/applications/sky?user=mira").await.contains_text("Mira has no access"));

    assert_eq!(edit(&ada, SKY, &[("who", "all")]).await.status, 303);
    assert!(ada.get("/applications/sky?user=ben").await.contains_text("Ben has access"));
}

#[tokio::test]
async fn custom_claim_is_added_previewed_edited_and_deleted() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    let claim = |name, expression| [("act", "save"), ("name", name), ("lines-expression", expression)];
    assert_eq!(edit(&ada, CLAIM, &claim("login", "user.username\r\n| upper")).await.status, 303);
    for (name, expression) in [("login", "'other'"), ("sub", "'x'"), ("broken", "groups |")] {
        let page = edit(&ada, CLAIM, &claim(name, expression)).await;
        assert!(page.status == 400 && page.contains_text(expression), "{name}");
    }
    let revision = fixture.revision();
    let preview = ada.get("/applications/sky/claims?user=mira").await;
    assert!(preview.contains_text("\"login\"</span>: <span class=\"v\">\"MIRA\"") && !preview.text.contains("eyJ"));
    assert_eq!(fixture.revision(), revision);

    let form = ada.get("/applications/sky/claim?name=login").await;
    assert_eq!(save(&ada, CLAIM, &form, &claim("login", "'first'")).await.status, 303);
    assert!(save(&ada, CLAIM, &form, &claim("login", "'second'")).await.contains_text("changed this meanwhile"));
    let prompt = save(&ada, CLAIM, &form, &[("act", "delete")]).await;
    assert!(load_client(&fixture, "sky").has_custom_claims);
    ada.submit_form_to(CLAIM, &prompt, CLAIM, &[]).await;
    assert!(!load_client(&fixture, "sky").has_custom_claims);

    ada.open_and_submit("/applications/sky/claims", &[("scope-profile", "true")]).await;
    assert_eq!(load_client(&fixture, "sky").scope, "openid profile offline_access");
}

#[tokio::test]
async fn client_administrator_learns_nothing_about_other_users() {
    let fixture = fixture_with_sky();
    let ben = grant_to_ben(&fixture, Role::ClientAdministrator);
    assert!(ben.get("/applications/sky/claims").await.contains_text("ben@example.org"));
    for suffix in ["?user=mira", "?user=unknown", "/claims?user=mira", "/roles", "/claim"] {
        assert_eq!(ben.get(&format!("{SKY}{suffix}")).await.status, 403, "{suffix}");
    }
    let claim = [("act", "save"), ("name", "x"), ("lines-expression", "user.email"), ("userinfo", "true")];
    assert_eq!(post(&ben, CLAIM, &claim).await.status, 403);
    // A UUID could pass for a user's subject, whether it is entered or derived.
    let uuid = UserId([7; 16]).to_string();
    for (name, id) in [("Robot", uuid.as_str()), (uuid.as_str(), "")] {
        let page = edit(&ben, NEW, &[("kind", "service"), ("name", name), ("client_id", id)]).await;
        assert!(page.status == 400 && page.contains_text("could be mistaken for a user’s ID"));
        assert_eq!(ben.get(&format!("/applications/{uuid}")).await.status, 404);
    }
}

#[tokio::test]
async fn old_secret_works_until_it_is_revoked_unless_it_leaked() {
    let fixture = fixture_with_sky();
    create_client(&fixture, "wiki", json!({}));
    fixture.advance_time(Duration::from_secs(1));
    let ada = fixture.browser("ada");
    let old_works = |client_id: &str| {
        let secret = client_secret(client_id);
        let proof = ClientProof::Secret(secret.reveal(), AuthMethod::ClientSecretBasic);
        let presented = PresentedCredentials { client_id, proof };
        fixture.memory_store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap().is_ok()
    };
    let confirm =
        async |path: &str, fields: &[(&str, &str)]| save(&ada, path, &post(&ada, path, fields).await, fields).await;
    confirm("/applications/wiki/secret", &[("leaked", "true")]).await;
    confirm("/applications/sky/secret", &[]).await;
    assert!(old_works("sky") && !old_works("wiki"));
    assert!(ada.get("/applications/sky/credentials").await.contains_text("Rotation in progress"));
    confirm("/applications/sky/secret", &[("revoke-old", "true")]).await;
    assert!(!old_works("sky"));
}

#[tokio::test]
async fn settings_take_origins_and_survive_a_search_for_owners() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    let changes = [("lines-forward_auth_origins", "App.example:443/"), ("lines-client_description", "Star maps")];
    assert_eq!(edit(&ada, "/applications/sky/change", &changes).await.status, 303);
    assert_eq!(load_client(&fixture, "sky").forward_auth_origins, ["https://app.example"]);
    assert!(ada.get(SKY).await.contains_text("Star maps") && ada.get(SETTINGS).await.contains_text("Used by"));
    let search = post(&ada, "/applications/sky/owners", &[("person", "mi"), ("kept", "find:person:")]).await;
    assert!(search.contains_text("mira@example.org") && search.field_value("client_name") == "Sky viewer");
    let workload = [
        ("token_endpoint_auth_method", "workload_identity"),
        ("workload_issuer", "ci"),
        ("lines-workload_claims", "sub=a"),
    ];
    let page = edit(&ada, "/applications/sky/change?part=proof", &workload).await;
    assert!(page.contains_text("must be the name of a workload issuer"));
}

#[tokio::test]
async fn new_client_has_settings_to_paste_and_no_weak_spot() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    edit(&ada, NEW, &[("name", "Woadctl"), ("lines-back", "cli.example/callback")]).await;
    assert_eq!(load_client(&fixture, "woadctl-2").client_name, "Woadctl");
    let fields = [("name", "Étoile Hub"), ("lines-back", "hub.example/hub/oauth_callback")];
    let created = edit(&ada, NEW, &fields).await;
    assert!(
        created.contains_text("client_id = <span class=\"v\">\"etoile-hub\"")
            && !created.contains_text("YOUR_CLIENT_SECRET")
    );
    assert!(ada.get("/applications/etoile-hub/integration").await.contains_text("YOUR_CLIENT_SECRET"));
    create_client(&fixture, "without-pkce", json!({}));
    let findings = ada.get("/reports/weak?as=csv").await.text;
    assert!(findings.contains("without-pkce") && !findings.contains("etoile-hub"), "{findings}");
    for (id, error) in [("", "“etoile-hub” is taken"), ("a b", "is not a valid client ID"), ("..", "is not a valid")]
    {
        let other = [fields[0], ("lines-back", "other.example/cb"), ("client_id", id)];
        assert!(edit(&ada, NEW, &other).await.contains_text(error), "{error}");
    }
}

#[tokio::test]
async fn id_of_a_deleted_client_is_not_derived_and_inherits_nothing() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    let id = ClientId::parse("sky").unwrap();
    make_mira_editor(&ada).await;
    post(&ada, "/applications/sky/owners", &[("person", "mira")]).await;
    fixture.grant_profile_consent(MIRA, &id);
    fixture.run_operation(|tx| client::delete(tx, &vo(), &id, &Caller::system()));
    fixture.advance_time(Duration::from_secs(1));
    let fields = |id| [("name", "Sky"), ("lines-back", "sky.example/cb"), ("client_id", id)];
    edit(&ada, NEW, &fields("")).await;
    assert_eq!(load_client(&fixture, "sky-2").client_name, "Sky");
    let warning = edit(&ada, NEW, &fields("sky")).await;
    assert!(warning.contains_text("belonged to a deleted application") && ada.get(SKY).await.status == 404);
    save(&ada, NEW, &warning, &[("id-sky-reused", "true")]).await;
    assert_eq!(load_client(&fixture, "sky").client_name, "Sky");
    assert_eq!(edit(&ada, "/applications/sky/roles", &[("name", "editor")]).await.status, 303);
    assert!(!ada.get("/applications/sky/claims?user=mira").await.contains_text("editor"));
    assert!(!ada.get(SETTINGS).await.contains_text("Mira") && ada.get(SKY).await.contains_text("Nobody uses it."));
}

#[tokio::test]
async fn public_proxy_and_saml_clients_get_their_own_instructions() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    edit(&ada, "/applications/sky/change", &[("lines-forward_auth_origins", "app.example")]).await;
    edit(&ada, NEW, &[("name", "Tool"), ("kind", "desktop")]).await;
    edit(&ada, "/applications/new/saml", &[("client_name", "Library"), ("lines-saml_metadata", METADATA)]).await;
    for (id, texts) in [
        ("sky", ["only through the reverse proxy", "server_name app.example;", "/forward-auth/caddy/sky?"]),
        ("tool", ["public client", "device_code=YOUR_DEVICE_CODE", "--oidc-client-id tool"]),
        ("library", ["signing certificate", "/saml/idp/metadata", "/saml/idp/sso"]),
    ] {
        let page = ada.get(&format!("/applications/{id}/integration")).await;
        for text in texts {
            assert!(page.contains_text(text), "{id}: {text}");
        }
    }
}

#[tokio::test]
async fn members_web_client_requires_pkce_until_they_make_it_optional() {
    let fixture = ConsoleFixture::new();
    let mira = fixture.browser("mira");
    edit(&mira, "/account/applications/new", &[("name", "Notes"), ("lines-back", "notes.example/cb")]).await;
    let id = fixture.read_as_system(|reader| reader.owned_clients(MIRA)).remove(0);
    let path = format!("/account/applications/own/{id}");
    assert_eq!(edit(&mira, &path, &[("name", "Notebook")]).await.status, 303);
    assert!(load_client(&fixture, id.as_str()).requires_pkce());
    edit(&mira, &path, &[("code_challenge_method", "")]).await;
    assert!(!load_client(&fixture, id.as_str()).requires_pkce());

    // An administrator's choice is not the owner's to change.
    fixture.patch_client(id.as_str(), &serde_json::from_value(json!({"code_challenge_method": "S256"})).unwrap());
    assert!(!mira.get(&path).await.text.contains("code_challenge_method"));
    post(&mira, &path, &[("was-code_challenge_method", "S256")]).await;
    assert!(load_client(&fixture, id.as_str()).requires_pkce());
}

#[tokio::test]
async fn client_is_managed_whatever_its_id_contains() {
    assert!(ClientId::parse("id YQ").is_err(), "the prefix of an encoded ID must be unambiguous");
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    for id in ["https://sky.example/client", "a/b", "a&v=b+c%20#?;", "new"] {
        create_client(&fixture, id, json!({}));
        let url = super::href(&ClientId::parse(id).unwrap(), "");
        assert!(ada.get("/applications").await.text.contains(&format!("href=\"{url}\"")), "{id}");
        let saved = edit(&ada, &format!("{url}/change"), &[("client_name", "Star map")]).await;
        assert_eq!(ada.get(saved.location()).await.status, 200, "{id}");
        assert_eq!(load_client(&fixture, id).client_name, "Star map");
    }
}

#[tokio::test]
async fn language_links_after_a_form_lead_to_a_page() {
    let fixture = fixture_with_sky();
    let ada = fixture.browser("ada");
    for form in ["delete", "end-tokens", "logo", "owners", "secret", "status"] {
        let page = post(&ada, &format!("/applications/sky/{form}"), &[]).await.elements();
        let link = page.iter().find(|element| element.get("hreflang") == Some("fr")).expect(form);
        assert_eq!(ada.get(link.get("href").unwrap().trim_end_matches("?lang=fr")).await.status, 200, "{form}");
    }
}

#[tokio::test]
async fn authentication_method_is_named_in_plain_words() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    let with_key = json!({ "token_endpoint_auth_method": "private_key_jwt", "jwks_uri": "https://wiki.example/keys" });
    create_client(&fixture, "wiki", with_key);
    let ada = fixture.browser("ada");
    for (id, label) in [("sky", "Client secret (client_secret_basic)"), ("wiki", "its own key (private_key_jwt)")] {
        assert!(ada.get(&format!("/applications/{id}/credentials")).await.contains_text(label), "{id}");
    }
}
