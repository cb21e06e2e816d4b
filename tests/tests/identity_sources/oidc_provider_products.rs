//! Tests the quirks of specific OpenID providers, using mocks that follow their documentation.

use anyhow::{Context as _, Result, ensure};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use crate::fixture::{Fixture, decode_claims, merge, page_contains, token_groups};
use crate::mock_oidc_provider::{MockProvider, SECRET};
use crate::oidc_provider::{has_session, mira_claims, start_with_provider};

const OWN_TENANT: &str = "11111111-1111-1111-1111-111111111111";
const PARTNER_TENANT: &str = "22222222-2222-2222-2222-222222222222";
const UNLISTED_TENANT: &str = "33333333-3333-3333-3333-333333333333";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_listed_microsoft_tenants_can_sign_in() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let provider = MockProvider::start(&fixture).await?;
    let issuer = |tenant: &str| format!("{}/{tenant}/v2.0", provider.origin);
    provider.publish_discovery("/common/v2.0", &issuer("{tenantid}"));
    let settings = merge(&provider.settings(), &json!({ "issuer": issuer("{tenantid}") }));
    let response = fixture
        .call("POST", "/identity-managers", &json!({ "id": "ms", "preset": "microsoft", "settings": settings }))
        .await?;
    ensure!(response.status == 400 && response.body.contains("Tenants: is required"), "{}", response.body);
    fixture
        .create_source(
            "ms",
            "microsoft",
            &merge(&settings, &json!({ "tenants": format!("{OWN_TENANT} {PARTNER_TENANT}") })),
        )
        .await?;
    let claims_for = |tenant: &str| json!({ "iss": issuer(tenant), "sub": tenant, "oid": tenant, "preferred_username": &tenant[..4] });
    provider.sign_in(&fixture, "ms", &claims_for(PARTNER_TENANT)).await?;
    ensure!(provider.requests_to("/token")[0].parameters["client_secret"] == SECRET);
    let (browser, page) = provider.log_in(&fixture, "ms", &claims_for(UNLISTED_TENANT)).await?;
    ensure!(!has_session(&browser) && page_contains(&page, "Your organisation at Microsoft is not among"), "{page:?}");
    let is_logged = async || fixture.cluster.nodes[0].log().contains(UNLISTED_TENANT).then_some(());
    woad_tests::eventually("the log names the tenant", crate::fixture::TIMEOUT, is_logged).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn missing_groups_claim_is_handled_as_configured_and_overage_is_reported() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({ "groups_absent": "keep" })).await?;
    let three_group_claims = merge(&mira_claims(), &json!({ "groups": ["atlas", "/cms/production", "lhcb"] }));
    let all_groups = "/op /op/atlas /op/cms /op/cms/production /op/lhcb";
    ensure!(token_groups(&provider.sign_in(&fixture, "op", &three_group_claims).await?)? == all_groups);
    ensure!(token_groups(&provider.sign_in(&fixture, "op", &mira_claims()).await?)? == all_groups);
    let (browser, page) = provider
        .log_in(&fixture, "op", &merge(&mira_claims(), &json!({ "_claim_names": { "groups": "src1" } })))
        .await?;
    ensure!(!has_session(&browser) && page_contains(&page, "did not send your groups"), "{page:?}");
    fixture.update_source("op", &json!({ "groups_absent": "none" })).await?;
    ensure!(token_groups(&provider.sign_in(&fixture, "op", &mira_claims()).await?)?.is_empty());

    let events = fixture.admin().get_json("/v1/realms/main/audit").await?;
    let missing = events["events"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|event| event["event"]["what"] == "idm.groups_missing");
    let results: Vec<&Value> = missing.map(|event| &event["event"]["changes"]["result"]).collect();
    ensure!(results == ["keep", "refused", "none"], "{results:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_without_a_verified_email_must_register_and_string_true_means_verified() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.update_realm_settings(&json!({ "registration": "approval" })).await?;
    provider.sign_in(&fixture, "op", &merge(&mira_claims(), &json!({ "email_verified": "true" }))).await?;
    for extra in [
        json!({}),
        json!({ "email": "ben@op.example", "email_verified": "false" }),
        json!({ "email": "ben@op.example", "email_verified": 1 }),
    ] {
        let (mut browser, page) = provider
            .log_in(&fixture, "op", &merge(&json!({ "sub": "7", "preferred_username": "ben" }), &extra))
            .await?;
        ensure!(
            page.response()?.status == 200 && page_contains(&page, "href=\"/register\"") && !has_session(&browser),
            "{page:?}"
        );
        let page = browser.open("/register").await?;
        ensure!(page.has_input("email") && page_contains(&page, "You will be able to sign in with"), "{page:?}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn github_has_no_id_token_and_identifies_users_by_number() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let provider = MockProvider::start(&fixture).await?;
    let url_for = |path: &str| format!("{}/{path}", provider.origin);
    let urls = json!({ "authorization_url": url_for("authorize"), "token_url": url_for("token"), "userinfo_url": url_for("user"), "newcomers": "create" });
    fixture.create_source("github", "github", &merge(&provider.settings(), &urls)).await?;
    let mut subs = Vec::new();
    let email = |address: &str, verified: bool| json!({ "email": address, "primary": !verified, "verified": verified });
    provider.set_response(
        "/user/emails",
        200,
        json!([email("claimed@op.example", false), email("mona@op.example", true)]),
    );
    for login in ["octocat", "renamed"] {
        provider.set_response("/user", 200, json!({ "id": 583_231, "login": login, "name": "Mona", "email": null }));
        subs.push(decode_claims(&provider.sign_in(&fixture, "github", &json!({})).await?.access_token)?["sub"].clone());
    }
    ensure!(subs[0] == subs[1] && fixture.get_user("renamed").await?["id"] == subs[0]);
    ensure!(provider.requests_to("/user")[0].authorization == "Bearer opaque");
    provider.set_response("/user/emails", 403, json!({}));
    provider.sign_in(&fixture, "github", &json!({})).await?;
    ensure!(fixture.get_user("renamed").await?["emails"][0]["value"] == "mona@op.example");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn apple_and_private_key_jwt_providers_receive_a_signed_client_credential() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let settings =
        json!({ "private_key": key.serialize_pem(), "key_id": "KEY", "team_id": "TEAM", "newcomers": "create" });
    let provider = MockProvider::start_as_source(&fixture, "apple", "apple", &settings).await?;
    for (auth, parameter, issuer) in [("apple", "client_secret", "TEAM"), ("private-key", "client_assertion", "woad")] {
        fixture.update_source("apple", &json!({ "client_auth": auth })).await?;
        provider
            .sign_in(
                &fixture,
                "apple",
                &json!({ "sub": "001.a", "email": "x@relay.example", "email_verified": "true" }),
            )
            .await?;
        let token = provider.requests_to("/token").pop().context("no request")?.parameters[parameter].clone();
        let (input, signature) = token.rsplit_once('.').context("no JWT")?;
        let public = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key.public_key_raw());
        public.verify(input.as_bytes(), &BASE64_URL_SAFE_NO_PAD.decode(signature)?)?;
        ensure!(decode_claims(&token)?["iss"] == issuer && decode_claims(&token)?["sub"] == "woad");
    }
    fixture.cluster.finish().await
}
