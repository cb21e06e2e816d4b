//! Tests the features that the examples of the OpenID Federation specification use.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::unix_now;

use crate::fixture::{decode_claims, merge};
use crate::mock_entity::MockEntity;
use crate::openid_federation_fixture::{FederationFixture, NULL, REDIRECT_URI};

const JWKS_TYPE: &str = "jwk-set+jwt";

async fn register(federation: &FederationFixture, metadata: &Value) -> Result<Value> {
    federation
        .register(&federation.build_registration(&federation.build_metadata(metadata))?)
        .await?
        .expect_status(200)?;
    federation.find_client().await
}

fn publish_signed_jwks(
    federation: &FederationFixture,
    signer: &MockEntity,
    typ: &str,
    claims: &Value,
) -> Result<String> {
    let base = json!({ "sub": signer.id, "keys": federation.open_anchor.jwks()["keys"] });
    Ok(federation.server.put("/jwks.jose", signer.sign(typ, &merge(&base, claims))?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_may_list_the_implicit_grant_and_use_a_self_signed_certificate() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let client =
        register(&federation, &json!({ "grant_types": ["authorization_code", "implicit"], "scope": "openid" })).await?;
    ensure!(client["grant_types"] == json!(["authorization_code"]), "{client}");
    federation.assert_rejected(&federation.build_metadata(&json!({ "grant_types": ["implicit"] })), "implicit").await?;
    federation.fixture.update_realm_settings(&json!({ "certificate_host": woad_tests::HOST })).await?;
    let client = register(&federation, &json!({ "token_endpoint_auth_method": "self_signed_tls_client_auth" })).await?;
    ensure!(client["token_endpoint_auth_method"] == "self_signed_tls_client_auth", "{client}");
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sector_identifier_uri_must_list_the_redirect_uris() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let metadata = |listed: &str| json!({ "subject_type": "pairwise", "sector_identifier_uri": federation.server.put("/sector.json", json!([listed]).to_string()) });
    federation
        .assert_rejected(&federation.build_metadata(&metadata("https://victim.example/")), "lists all redirect_uris")
        .await?;
    let valid = metadata(REDIRECT_URI);
    ensure!(register(&federation, &valid).await?["pairwise_sector"] == "127.0.0.1");
    let moved = merge(&valid, &json!({ "redirect_uris": ["https://other.example/"] }));
    federation.assert_rejected(&federation.build_metadata(&moved), "redirect_uris").await?;
    let removed = metadata("https://victim.example/");
    federation.assert_rejected(&federation.build_metadata(&removed), "lists all redirect_uris").await?;
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signed_jwks_uri_supplies_keys_only_if_the_entity_signed_them() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let member = &federation.relying_party;
    let build_metadata = |url: String| json!({ "metadata": { "openid_relying_party": { "redirect_uris": [REDIRECT_URI], "token_endpoint_auth_method": "private_key_jwt", "signed_jwks_uri": url } } });
    for (signer, typ, claims) in [
        (&MockEntity::new(&federation.server, "notebook")?, JWKS_TYPE, NULL),
        (member, "JWT", NULL),
        (member, JWKS_TYPE, json!({ "sub": federation.intermediate.id })),
        (member, JWKS_TYPE, json!({ "exp": unix_now() - 1 })),
    ] {
        federation
            .assert_rejected(
                &build_metadata(publish_signed_jwks(&federation, signer, typ, &claims)?),
                "signed_jwks_uri",
            )
            .await?;
    }
    let metadata = build_metadata(publish_signed_jwks(&federation, member, JWKS_TYPE, &NULL)?);
    let response = federation.register(&federation.build_registration(&metadata)?).await?.expect_status(200)?;
    ensure!(
        decode_claims(&response.body)?["metadata"]["openid_relying_party"]["jwks"] == federation.open_anchor.jwks()
    );

    let provider = MockEntity::new(&federation.server, "provider")?;
    let url = publish_signed_jwks(&federation, member, JWKS_TYPE, &NULL)?;
    let endpoints = json!({ "issuer": provider.id, "authorization_endpoint": "https://op.example/authorize", "token_endpoint": "https://op.example/token", "signed_jwks_uri": url });
    provider.publish(&[&federation.intermediate], &json!({ "metadata": { "openid_provider": endpoints } }))?;
    federation.intermediate.publish_subordinate(&provider, &NULL)?;
    let settings = json!({ "issuer": provider.id, "trust_anchors": federation.open_anchor.to_pinned_anchor() });
    let error = federation
        .fixture
        .create_source("lab", "openid-federation", &settings)
        .await
        .err()
        .context("another entity's keys were accepted")?;
    ensure!(error.to_string().contains("signed_jwks_uri"), "{error}");
    publish_signed_jwks(&federation, &provider, JWKS_TYPE, &NULL)?;
    federation.fixture.create_source("lab", "openid-federation", &settings).await?;
    let page = federation.fixture.browser().open("/login/with/lab").await?;
    ensure!(page.redirect_url()?.starts_with("https://op.example/authorize?"));
    federation.fixture.cluster.finish().await
}
