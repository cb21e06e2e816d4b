use std::time::Duration;

use serde_json::json;
use woad_identity::clients::client::{
    AuthMethod, Client, ClientPatch, ClientProof, NewClient, PresentedCredentials, authenticate,
};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::{Caller, ClientId};
use woad_test_realm::{client_secret, encode_form};

use super::kind::ClientKind;
use crate::testing::{ConsoleFixture, MIRA, PageExt, TestResponse, save, vo};

pub(super) const SKY: &str = "/applications/sky";
pub(super) const SETTINGS: &str = "/applications/sky/settings";

#[expect(clippy::needless_pass_by_value, reason = "tests write the fields in place")]
pub(super) fn create_client(fixture: &ConsoleFixture, id: &str, fields: serde_json::Value) {
    let mut metadata = json!({
        "client_name": "Sky viewer", "grant_types": ["authorization_code", "refresh_token"],
        "redirect_uris": ["https://sky.example/cb"], "scope": "openid profile email offline_access",
    });
    metadata.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let fields: ClientPatch = serde_json::from_value(metadata).unwrap();
    fixture.insert_client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
}

pub(super) fn load_client(fixture: &ConsoleFixture, id: &str) -> Client {
    let id = ClientId::parse(id).unwrap();
    fixture.read_as_system(|reader| reader.client(&id)).unwrap().row
}

#[test]
fn client_kind_follows_from_grants_secret_and_redirect_uris() {
    let fixture = ConsoleFixture::new();
    let code = "authorization_code";
    let device = "urn:ietf:params:oauth:grant-type:device_code";
    let site = "https://sky.example/cb";
    let own_computer = "http://localhost:4242";
    let cases = [
        ("client_credentials", "client_secret_basic", site, ClientKind::Service),
        (code, "client_secret_basic", site, ClientKind::Website),
        (device, "client_secret_basic", site, ClientKind::Website),
        (code, "none", site, ClientKind::BrowserApp),
        (code, "none", own_computer, ClientKind::NativeApp),
        (device, "client_secret_basic", own_computer, ClientKind::NativeApp),
    ];
    for (number, (grant, method, address, kind)) in cases.into_iter().enumerate() {
        let id = format!("application-{number}");
        let fields = json!({
            "grant_types": [grant], "token_endpoint_auth_method": method, "redirect_uris": [address], "scope": "openid",
        });
        create_client(&fixture, &id, fields);
        assert_eq!(ClientKind::from_client(&load_client(&fixture, &id)).unwrap(), kind, "{grant}, {method}, {address}");
    }
}

#[tokio::test]
async fn client_is_created_from_five_fields() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let page = ada.get("/applications/new").await;
    assert!(page.contains_text("User information that it receives"));
    let values = [("name", "Sky viewer"), ("lines-back", "sky.example/callback")];
    let created = save(&ada, "/applications/new", &page, &values).await;
    assert_eq!(created.status, 200, "{}", created.text);
    let id = fixture.read_as_system(|reader| reader.clients(None, 9))[0].key.1.to_string();
    assert_eq!(id, "sky-viewer");
    let secret = created.text.split("id=\"client-secret\">").nth(1).unwrap().split('<').next().unwrap();
    let row = load_client(&fixture, &id);
    assert_eq!(row.redirect_uris, ["https://sky.example/callback"]);
    assert_eq!(row.scope, "openid profile email offline_access");
    assert_eq!(row.contacts, ["ada@example.org"]);
    let presented =
        PresentedCredentials { client_id: &id, proof: ClientProof::Secret(secret, AuthMethod::ClientSecretBasic) };
    assert!(fixture.memory_store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap().is_ok());
    assert!(created.contains_text("https://iam.example.org/.well-known/openid-configuration"));

    // Submitting twice creates only one client and does not show the secret again.
    let again = save(&ada, "/applications/new", &page, &values).await;
    assert!(again.location().starts_with(&format!("/applications/{id}?")), "{}", again.location());
    assert_eq!(fixture.read_as_system(|reader| reader.clients(None, 9)).len(), 1);
}

#[tokio::test]
async fn invalid_value_is_reported_at_its_field_and_preserved() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let page = ada.get("/applications/new").await;
    let values = [("name", "Sky"), ("lines-back", "http://sky.example/cb"), ("lines-scope", "storage.read:/a")];
    let error = save(&ada, "/applications/new", &page, &values).await;
    assert_eq!(error.status, 400);
    assert!(error.contains_text("“http://sky.example/cb” is not a valid redirect URI"));
    assert_eq!((error.field_value("name").as_str(), error.field_value("id")), ("Sky", page.field_value("id")));
    assert!(error.contains_text("storage.read:/a"));
    assert!(fixture.read_as_system(|reader| reader.clients(None, 9)).is_empty());
}

/// Saving a form updates only the fields that were changed in it.
#[tokio::test]
async fn saving_form_preserves_concurrent_changes() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Administrator, RoleHolder::User(MIRA), None, &Caller::system())
    });
    let ada = fixture.browser("ada");
    let mira = fixture.browser("mira");
    let path = format!("{SKY}/change");
    let ada_page = ada.get(&path).await;
    let mira_page = mira.get(&path).await;
    assert_eq!(save(&ada, &path, &ada_page, &[("client_name", "Sky atlas")]).await.status, 303);
    let two_uris = "https://sky.example/cb\r\nsky.example/2";
    assert_eq!(save(&mira, &path, &mira_page, &[("lines-redirect_uris", two_uris)]).await.status, 303);
    let row = load_client(&fixture, "sky");
    assert_eq!((row.client_name.as_str(), row.redirect_uris.len()), ("Sky atlas", 2));
    assert_eq!(row.scope, "openid profile email offline_access");

    let clash = save(&mira, &path, &mira_page, &[("client_name", "Star atlas")]).await;
    assert_eq!(clash.status, 400);
    assert!(clash.contains_text("Somebody else wrote “Sky atlas” here meanwhile"));
    assert_eq!(clash.field_value("client_name"), "Star atlas");
    assert_eq!(load_client(&fixture, "sky").client_name, "Sky atlas");
    assert_eq!(save(&mira, &path, &clash, &[]).await.status, 303);
    assert_eq!(load_client(&fixture, "sky").client_name, "Star atlas");
}

#[tokio::test]
async fn form_is_restored_after_session_expires() {
    let fixture = ConsoleFixture::new();
    let ada = fixture.browser("ada");
    let page = ada.get("/applications/new").await;
    fixture.advance_time(Duration::from_hours(13));
    let values = [("name", "Sky viewer"), ("lines-back", "https://sky.example/cb\r\nhttps://sky.example/2")];
    let ended = save(&ada, "/applications/new", &page, &values).await;
    assert_eq!(ended.status, 403);
    assert!(ended.contains_text("What you typed is still here."));

    let new_browser = fixture.browser("ada");
    let restored_form = new_browser.submit_form_to("/applications/new", &ended, "/applications/new", &[]).await;
    assert_eq!(restored_form.status, 200, "{}", restored_form.text);
    assert_eq!(
        (restored_form.field_value("name").as_str(), restored_form.field_value("id")),
        ("Sky viewer", page.field_value("id"))
    );
    assert!(restored_form.contains_text("https://sky.example/cb\r\nhttps://sky.example/2"));
    assert!(fixture.read_as_system(|reader| reader.clients(None, 9)).is_empty(), "nothing is saved yet");
    assert_eq!(save(&new_browser, "/applications/new", &restored_form, &[]).await.status, 200);
    assert_eq!(fixture.read_as_system(|reader| reader.clients(None, 9)).len(), 1);

    // Another user who signs in with that browser does not see what she typed.
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Administrator, RoleHolder::User(MIRA), None, &Caller::system())
    });
    let other = fixture.browser("mira").submit_form_to("/applications/new", &ended, "/applications/new", &[]).await;
    assert_eq!(other.status, 200);
    assert!(!other.text.contains("Sky viewer") && !other.text.contains("sky.example"));
}

#[tokio::test]
async fn suspension_shows_affected_users_and_can_be_undone() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    let ada = fixture.browser("ada");
    let page = ada.get(SETTINGS).await;
    let prompt = ada.submit_form_to(SKY, &page, &format!("{SKY}/status"), &[]).await;
    assert!(prompt.contains_text("Suspend Sky viewer?") && prompt.contains_text("Nobody uses it."));
    assert!(load_client(&fixture, "sky").active);
    let result = ada.submit_form_to(SKY, &prompt, &format!("{SKY}/status"), &[]).await;
    assert!(!load_client(&fixture, "sky").active);
    let response = ada.get(result.location()).await;
    assert!(response.contains_text("Sky viewer is suspended."));
    ada.submit_form_to(SKY, &response, &format!("{SKY}/status"), &[]).await;
    assert!(load_client(&fixture, "sky").active);
}

#[tokio::test]
async fn a_new_secret_replaces_the_old_one_once() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    let ada = fixture.browser("ada");
    let secret_path = format!("{SKY}/secret");
    let prompt = ada.submit_form_to(SKY, &ada.get("/applications/sky/credentials").await, &secret_path, &[]).await;
    fixture.advance_time(Duration::from_secs(1));
    let new = ada.submit_form_to(SKY, &prompt, &secret_path, &[]).await;
    let shown_secret = |page: &TestResponse| {
        page.text.split("id=\"client-secret\">").nth(1).map(|rest| rest.split('<').next().unwrap().to_owned())
    };
    let new = shown_secret(&new).unwrap();
    let is_valid_secret = |secret: &str| {
        let proof = ClientProof::Secret(secret, AuthMethod::ClientSecretBasic);
        fixture
            .memory_store
            .with_view(|view| authenticate(view, &vo(), &PresentedCredentials { client_id: "sky", proof }))
            .unwrap()
            .is_ok()
    };
    assert_eq!((is_valid_secret(&new), is_valid_secret(client_secret("sky").reveal())), (true, false));
    let resubmitted = ada.submit_form_to(SKY, &prompt, &secret_path, &[]).await;
    assert_eq!(
        (shown_secret(&resubmitted), is_valid_secret(&new)),
        (None, true),
        "resubmitting does not rotate the secret again"
    );
}

#[tokio::test]
async fn owners_are_added_by_username_or_email() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    let ada = fixture.browser("ada");
    let owners_path = format!("{SKY}/owners");
    let id = ClientId::parse("sky").unwrap();
    let owners = || fixture.read_as_system(|reader| reader.owners(&id));
    for text in ["mira", " MIRA@example.org "] {
        let page = ada.get(SETTINGS).await;
        let result = ada.submit_form_to(SKY, &page, &owners_path, &[("person", text)]).await;
        assert_eq!(owners(), [MIRA], "{text}");
        let response = ada.get(result.location()).await;
        assert!(response.contains_text("Mira is now an owner."));
        ada.submit_form_to(SKY, &response, &owners_path, &[]).await;
        assert_eq!(owners(), [], "undone");
    }
    let page = ada.get(SETTINGS).await;
    let unknown = ada.submit_form_to(SKY, &page, &owners_path, &[("person", "no-such-user")]).await;
    assert!(unknown.contains_text("No user has the username or email address “no-such-user”."));
}

#[tokio::test]
async fn clients_are_found_by_name_id_and_url() {
    let fixture = ConsoleFixture::new();
    for number in 0..12 {
        let fields = json!({"client_name": format!("Tool {number:02}"), "redirect_uris": ["https://tools.example/cb"]});
        create_client(&fixture, &format!("t{number}"), fields);
    }
    create_client(&fixture, "new", json!({"client_name": "=Sky"}));
    fixture.set_client_active("t3", false);
    let ada = fixture.browser("ada");
    for (query, expected) in [
        ("search=SKY", "1 application found"),
        ("search=t11", "1 application found"),
        ("search=tools.example", "12 applications found"),
        ("search=nothing", "No application has this in its name, client ID or URLs."),
        ("only=suspended", "1 suspended application"),
        ("only=approved", "No application skips the consent page."),
        ("", "13 applications"),
    ] {
        assert!(ada.get(&format!("/applications?{query}")).await.contains_text(expected), "{query}");
    }
    assert_eq!(ada.get("/applications/%6Eew").await.text.matches("<h1><bdi dir=\"auto\">=Sky</bdi></h1>").count(), 1);

    let first = ada.get("/applications?rows=10&search=tools").await;
    assert!(first.text.contains("/applications?search=tools&#38;rows=100\">100 rows</a>"), "{}", first.text);
    let next = first.elements().into_iter().find(|element| element.get("rel") == Some("next")).unwrap();
    let second = ada.get(next.get("href").unwrap()).await;
    assert!(first.contains_text("Tool 09") && !first.contains_text("Tool 10"));
    assert!(!second.contains_text("Tool 09") && second.contains_text("Tool 10") && second.contains_text("Tool 11"));

    let file = ada.get("/applications?as=csv&search=sky").await;
    assert!(file.text.contains("\r\nnew,'=Sky,,https://sky.example/cb,"), "{}", file.text);
    assert_eq!(file.text.lines().count(), 2);
}

#[tokio::test]
async fn client_pages_require_permission() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "sky", json!({}));
    let mira = fixture.browser("mira");
    for path in ["/applications", "/applications/new", SKY, "/applications/sky/change"] {
        assert_eq!(mira.get(path).await.status, 403, "{path}");
    }
    // A read-only user is offered no edit controls.
    fixture.run_operation(|tx| {
        admin_role::grant(tx, &vo(), Role::Reader, RoleHolder::User(MIRA), None, &Caller::system())
    });
    let page = mira.get(SETTINGS).await;
    assert_eq!(page.status, 200);
    assert!(!page.text.contains("action=\"/applications/") && !page.text.contains("/change"), "{}", page.text);
    let body = encode_form(&[("csrf", &page.field_value("csrf")), ("active", "true")]);
    let headers = [("content-type", woad_test_realm::FORM_CONTENT_TYPE), ("sec-fetch-site", "same-origin")];
    assert_eq!(mira.send("POST", "/applications/sky/status", &headers, &body).await.status, 403);
}

#[tokio::test]
async fn an_administrator_sees_which_owner_blocks_a_client_and_edits_its_limits() {
    let fixture = ConsoleFixture::new();
    create_client(&fixture, "wiki", json!({}));
    create_client(
        &fixture,
        "sky",
        json!({"grant_types": ["client_credentials"], "scope": "compute.read", "role_audiences": ["wiki"]}),
    );
    let ada = fixture.browser("ada");
    let id = ClientId::parse("sky").unwrap();
    ada.submit_form_to(SKY, &ada.get(SETTINGS).await, &format!("{SKY}/owners"), &[("person", "mira")]).await;
    let limits = json!({"owner_scope": "compute.read", "locked_fields": ["client_name"]});
    fixture.patch_client("sky", &serde_json::from_value(limits).unwrap());
    let is_blocked = async || ada.get(SETTINGS).await.contains_text("This owner can’t get tokens");
    assert!(!is_blocked().await && ada.get(SKY).await.contains_text("Gets the roles of other clients"));
    fixture.set_user_active(MIRA, false);
    assert!(is_blocked().await);

    let form = format!("{SKY}/change?part=access");
    let locks_after = async |changes: &[(&str, &str)]| {
        save(&ada, &form, &ada.get(&form).await, changes).await;
        fixture.read_as_system(|reader| reader.client(&id)).unwrap().row.locked_fields
    };
    assert_eq!(locks_after(&[("grant-password", "true")]).await, ["client_name", "grant_types"]);
    assert!(locks_after(&[("owner_scope", ""), ("lines-locked_fields", "")]).await.is_empty());
    assert!(!is_blocked().await);
}
