//! Tests importing a Keycloak realm that keeps its old issuer.

use std::fs;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use serde_json::json;
use woad_test_authenticator::{Passkey, PasskeyAlgorithm};
use woad_tests::{
    Browser, ClientType, Cluster, ClusterSetup, HttpsEndpoint, PASSWORD, TestApplication, TokenSet, quick_or_full,
};

use crate::fixture::{Fixture, as_text, client, decode_jwt_part, pluck};
use crate::keycloak_export::{self as export, REDIRECT_URI, SECRET, id};

const IMPORT_ARGS: &str = "keycloak --export export";
const OIDC_PATH: &str = "/realms/x/protocol/openid-connect";

async fn start_with_export(nodes: usize) -> Result<Fixture> {
    let fixture =
        Fixture::from_cluster(Cluster::start(ClusterSetup { nodes, ..ClusterSetup::default() }).await?, "/realms/x")
            .await?;
    export::write(&fixture)?;
    Ok(fixture)
}

#[tokio::test]
async fn client_that_knows_only_keycloak_urls_signs_a_user_in() -> Result<()> {
    let fixture = start_with_export(3).await?;
    let report = fixture.import(IMPORT_ARGS).await?;
    report.assert_only_lines("not carried", &["clients, wiki"])?;
    report.assert_line("altered", &["clients, app", "https://app.example.org/any/*"])?;
    assert!(report.stderr.contains("users 7"), "the import must report counts before it writes: {}", report.stderr);
    let endpoint = fixture.endpoint();
    let app = TestApplication::from_client(client("app", SECRET), REDIRECT_URI, ClientType::Confidential);
    let discovery = endpoint.get("/realms/x/.well-known/openid-configuration").await?.expect_status(200)?.json()?;
    assert_eq!(discovery["issuer"], "https://iam.test/realms/x");
    let endpoint_path = |name: &str| as_text(&discovery[name]).trim_start_matches("https://iam.test").to_owned();
    let by_discovery = ["authorization_endpoint", "token_endpoint", "userinfo_endpoint", "jwks_uri"].map(endpoint_path);
    for [authorize, token, userinfo, keys] in [
        by_discovery,
        ["auth", "token", "userinfo", "certs"].map(|endpoint_name| format!("{OIDC_PATH}/{endpoint_name}")),
    ] {
        let mut browser = fixture.browser();
        let page = browser.open(&app.authorization_url("openid email", &[]).replace("/authorize", &authorize)).await?;
        let code = app.extract_code(&browser.log_in(page, "mira", PASSWORD).await?)?;
        let tokens =
            TokenSet::from_response(endpoint.post_as_client(&token, &app.client, &app.code_grant_form(&code)).await?)?;
        assert_eq!(
            (&decode_jwt_part(&tokens.id_token, 1)?["iss"], &decode_jwt_part(&tokens.id_token, 0)?["kid"]),
            (&discovery["issuer"], &json!(export::signing_key()?.1))
        );
        assert!(pluck(&endpoint.get(&keys).await?.json()?["keys"], "kid").contains(&export::signing_key()?.1.as_str()));
        assert_eq!(endpoint.get_with_bearer(&userinfo, &tokens.access_token).await?.json()?["sub"], id(1));
        let introspection = endpoint
            .post_as_client(&format!("{OIDC_PATH}/token/introspect"), &app.client, &[("token", &tokens.access_token)])
            .await?;
        assert_eq!(introspection.active(), Some(true));
    }
    assert_eq!(endpoint.get("/realms/y/.well-known/openid-configuration").await?.status, 404);
    assert_eq!(fixture.list_group_names("mira").await?, "staff staff/ops");
    assert_eq!(pluck(&fixture.get_user("mira").await?["linked"], "issuer"), ["https://accounts.google.com"]);
    fixture.get_json("/identity-managers/lab-ldap").await?;

    // A second run keeps local changes. The password hash that Mira's sign-in upgraded is not reported as a change.
    fixture.call("PATCH", "/users/name:bert", &json!({ "active": false })).await?;
    fixture
        .import(IMPORT_ARGS)
        .await?
        .assert_only_lines("kept", &["x-users-0.json, bert: differs here in: active", "x-users-1.json, eight"])?;
    assert!(!fixture.can_sign_in("bert", PASSWORD).await?);
    fixture.cluster.finish().await
}

#[tokio::test]
async fn users_locked_out_of_keycloak_stay_locked_out() -> Result<()> {
    let fixture = start_with_export(1).await?;
    fixture.import(IMPORT_ARGS).await?.assert_line("altered", &["eight", "suspended: none of their second factors"])?;
    assert_eq!(fixture.fetch_subject("bert").await?, id(2));
    for name in ["locked", "eight"] {
        assert!(!fixture.can_sign_in(name, PASSWORD).await?, "{name}");
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn export_with_missing_user_files_aborts_before_any_write() -> Result<()> {
    let fixture = start_with_export(1).await?;
    let remove = |number: u8| fs::remove_file(fixture.dir.path().join(format!("export/x-users-{number}.json")));
    remove(1)?;
    fixture.import(IMPORT_ARGS).await?.assert_aborted("x-users-1.json does not exist")?;
    remove(0).and(remove(2))?;
    for path in ["export", "export/x-realm.json"] {
        fixture.import(&format!("keycloak --export {path}")).await?.assert_aborted("x-users-0.json does not exist")?;
    }
    fixture.write_file("other/realm-import.json", json!({ "realm": "x" }).to_string())?;
    fixture.import("keycloak --export other").await?.assert_aborted("pass the file itself")?;
    assert!(fixture.list_user_names().await?.is_empty() && fixture.get_json("/clients/app").await.is_err());
    fixture.cluster.finish().await
}

#[tokio::test]
async fn masked_client_secret_is_not_imported() -> Result<()> {
    let fixture = start_with_export(1).await?;
    let stars = "**********";
    fixture.write_file("console.json", export::realm()?.to_string().replace(SECRET, stars))?;
    fixture
        .import("keycloak --export console.json --incomplete")
        .await?
        .assert_line("see to this", &["clients, app", "needs a new secret"])?;
    for secret in [stars, ""] {
        assert_eq!(fixture.endpoint().request_token(&client("app", secret), "profile").await?.status, 401);
    }
    fixture.cluster.finish().await
}

#[tokio::test]
async fn keycloak_totp_secrets_in_both_encodings_and_passkeys_keep_working() -> Result<()> {
    let fixture = start_with_export(1).await?;
    let mut key = Passkey::new("https://iam.test", PasskeyAlgorithm::Es256);
    key.user_handle = id(9).into_bytes();
    let data = json!({ "credentialId": BASE64_STANDARD.encode(&key.id), "credentialPublicKey": BASE64_URL_SAFE_NO_PAD.encode(key.cose_key()) });
    let credentials = [export::pbkdf2_credential("pbkdf2", 20_000)?, export::credential("webauthn", &json!({}), &data)];
    fixture.write_file(
        "export/x-users-3.json",
        json!({ "users": [export::user(9, "keyed", &credentials)] }).to_string(),
    )?;
    fixture.import(IMPORT_ARGS).await?;
    for name in ["plain", "encoded"] {
        fixture.sign_in_with_totp(name, "KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU").await?;
    }
    // Passkeys are offered only on the issuer's own port.
    let node = &fixture.cluster.nodes[0];
    let origin = "https://iam.test";
    let mut browser =
        Browser::for_node(&HttpsEndpoint::behind_proxy(node.https_address, fixture.cluster.ca.pem(), origin)?, origin);
    let page = browser.open(&fixture.probe_client.authorization_url("openid", &[])).await?;
    let page = browser.log_in(page, "keyed", PASSWORD).await?;
    let html = &page.response()?.body;
    let form = woad_tests::parse_forms(html)
        .into_iter()
        .find(|form| !form.has_field("code"))
        .context("no form for a passkey")?;
    let form = key.respond_to_page(html).iter().fold(form, |form, (name, value)| form.with(name, value));
    let page = browser.submit(&form).await?;
    fixture.finish_sign_in(browser, page).await?;
    fixture.cluster.finish().await
}

#[tokio::test]
async fn expensive_hash_works_and_one_over_the_limit_is_reported() -> Result<()> {
    let fixture = start_with_export(1).await?;
    let costliest = export::user(9, "old", &[export::pbkdf2_credential("pbkdf2", quick_or_full(20_000, 1_300_000))?]);
    fixture.write_file("export/x-users-3.json", json!({ "users": [costliest] }).to_string())?;
    fixture.import(IMPORT_ARGS).await?.assert_line("altered", &["costly", "without password"])?;
    assert!(!fixture.can_sign_in("old", "not that one").await?);
    for _before_and_after_it_is_renewed in 0..2 {
        assert!(fixture.can_sign_in("old", PASSWORD).await?);
    }
    fixture.cluster.finish().await
}
