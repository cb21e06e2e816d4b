//! Tests that a member of an OpenID Federation gets no more than its trust chain allows, and only while the realm
//! accepts that chain.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{BrowserPage, Client, PASSWORD, TokenSet};

use crate::fixture::{as_text, decode_claims, merge};
use crate::mock_entity::MockEntity;
use crate::openid_federation_fixture::{FederationFixture, NULL, REDIRECT_URI, SIRTFI, metadata_policy};

const PUSHED_REQUEST: [(&str, &str); 2] = [("response_type", "code"), ("redirect_uri", REDIRECT_URI)];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_cannot_shed_its_superiors_metadata_through_an_invented_superior() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let FederationFixture { strict_anchor, relying_party, .. } = &federation;
    let vetted =
        json!({ "metadata": { "openid_relying_party": { "redirect_uris": ["https://notebook.example/vetted"] } } });
    strict_anchor.publish_subordinate(relying_party, &vetted)?;
    let invented = MockEntity::new(&federation.server, "invented")?;
    invented.publish(&[strict_anchor], &NULL)?;
    let own_metadata = federation.build_metadata(&NULL);
    invented
        .serve_at_fetch_endpoint(&relying_party.id, relying_party.build_configuration(&[&invented], &own_metadata)?)?;
    federation.assert_rejected(&json!({ "authority_hints": [invented.id] }), "returned a statement that").await?;
    // The member names itself as its superior.
    relying_party.publish(&[strict_anchor], &NULL)?;
    let own_statement = relying_party.build_configuration(&[], &own_metadata)?;
    relying_party.serve_at_fetch_endpoint(&relying_party.id, own_statement)?;
    federation.assert_rejected(&json!({ "authority_hints": [relying_party.id] }), "by that entity itself").await?;
    ensure!(federation.find_client().await.is_err());
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn registration_defaults_do_not_widen_a_policy() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let scopes = json!({ "scope": { "subset_of": ["openid", "profile"] } });
    let code_only = json!({ "grant_types": { "subset_of": ["authorization_code"] } });
    let keys_only = json!({ "token_endpoint_auth_method": { "one_of": ["private_key_jwt"] } });
    let set_policy = |policy: &Value| {
        federation.strict_anchor.publish_subordinate(&federation.intermediate, &metadata_policy(policy))
    };
    for (policy, metadata, message) in [
        (&scopes, json!({ "scope": "email" }), "allows none of its values"),
        (&code_only, json!({ "grant_types": ["refresh_token"] }), "allows none of its values"),
        (&keys_only, NULL, "not in one_of"),
    ] {
        set_policy(policy)?;
        federation.assert_rejected(&federation.build_metadata(&metadata), message).await?;
    }
    // A lower superior's removal of the parameter does not bring back the defaults either.
    set_policy(&scopes)?;
    let removal = metadata_policy(&json!({ "scope": { "value": null } }));
    federation.intermediate.publish_subordinate(&federation.relying_party, &removal)?;
    federation.register(&federation.build_registration(&NULL)?).await?.expect_status(200)?;
    ensure!(federation.find_client().await?["scope"] == "openid profile");
    federation.reset_statements()?;
    for (policy, metadata, field, expected) in [
        (&scopes, json!({ "scope": null }), "scope", json!("openid profile")),
        (&code_only, NULL, "grant_types", json!(["authorization_code"])),
        (&code_only, json!({ "grant_types": null }), "grant_types", json!(["authorization_code"])),
    ] {
        set_policy(policy)?;
        let request = federation.build_registration(&federation.build_metadata(&metadata))?;
        federation.register(&request).await?.expect_status(200)?;
        let client = federation.find_client().await?;
        ensure!(client[field] == expected, "{metadata}: {client}");
    }
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_is_a_client_only_while_its_chain_meets_the_realms_requirements() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let fixture = &federation.fixture;
    let response = federation.register(&federation.build_registration(&NULL)?).await?.expect_status(200)?;
    let registered = &decode_claims(&response.body)?["metadata"]["openid_relying_party"];
    let client =
        Client { id: federation.relying_party.id.clone(), secret: as_text(&registered["client_secret"]).into() };
    let authorize_url =
        federation.authorize_url(&[("redirect_uri", REDIRECT_URI), ("scope", "openid offline_access")])?;
    let mut browser = fixture.browser();
    let page = browser.open(&authorize_url).await?;
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    let code = browser.approve_consent(page).await?.parameter("code");
    let post_as_member = async |path: &str, form: &[(&str, &str)]| {
        let credentials = [("client_id", client.id.as_str()), ("client_secret", client.secret.as_str())];
        fixture.endpoint().post_form(path, &[form, &credentials].concat()).await
    };
    let redemption = [("grant_type", "authorization_code"), ("code", &code), ("redirect_uri", REDIRECT_URI)];
    let tokens = TokenSet::from_response(post_as_member("/token", &redemption).await?)?;

    let strict = federation.strict_anchor.to_pinned_anchor();
    let other_key = MockEntity::new(&federation.server, "strict")?.to_pinned_anchor();
    for (anchors, marks, is_client) in [
        ("", "", false),
        (strict.as_str(), "", true),
        (other_key.as_str(), "", false),
        (strict.as_str(), SIRTFI, false),
        // The member has a chain to this anchor too, which is resolved without a new registration.
        (federation.open_anchor.id.as_str(), "", true),
    ] {
        fixture
            .update_realm_settings(&json!({ "federation_anchors": anchors, "federation_required_marks": marks }))
            .await?;
        let observed = [
            fixture.browser().open(&authorize_url).await?.has_input("password"),
            post_as_member("/par", &PUSHED_REQUEST).await?.status == 201,
            fixture.is_active_anywhere(&tokens).await?,
            fixture.endpoint().introspect(&fixture.introspection_client, &tokens.refresh_token).await?.active()
                == Some(true),
        ];
        ensure!(observed == [is_client; 4], "{anchors:.40} {marks}: {observed:?}");
    }
    ensure!(federation.find_client().await?["trust_anchor"] == federation.open_anchor.id);
    federation.fixture.cluster.finish().await
}

fn sign_request(federation: &FederationFixture, signer: &MockEntity, extra: &Value) -> Result<String> {
    let claims = json!({
        "aud": federation.fixture.realm.issuer, "response_type": "code", "redirect_uri": REDIRECT_URI, "scope": "openid",
    });
    signer.sign("oauth-authz-req+jwt", &merge(&claims, extra))
}

async fn open_request(federation: &FederationFixture, request: &str) -> Result<BrowserPage> {
    federation.fixture.browser().open(&federation.authorize_url(&[("request", request)])?).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_object_of_automatic_registration_is_single_use_and_for_woad_alone() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let member = &federation.relying_party;
    member.publish(&[&federation.intermediate], &federation.build_metadata(&NULL))?;
    let [opened, pushed] = [sign_request(&federation, member, &NULL)?, sign_request(&federation, member, &NULL)?];
    ensure!(open_request(&federation, &opened).await?.has_input("password"));
    federation.post("/par", &[("request", &pushed)]).await?.expect_status(201)?;
    let audiences = json!([federation.fixture.realm.issuer, "https://other.example"]);
    let invalid = [json!({ "sub": member.id }), json!({ "aud": audiences }), json!({ "jti": null })]
        .map(|extra| sign_request(&federation, member, &extra));
    for request in [Ok(opened), Ok(pushed)].into_iter().chain(invalid) {
        let request = request?;
        let page = open_request(&federation, &request).await?;
        ensure!(page.parameter("error") == "invalid_request_object", "{}: {page:?}", decode_claims(&request)?);
        federation.post("/par", &[("request", &request)]).await?.expect_status(400)?;
    }
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn members_new_key_is_accepted_as_soon_as_it_is_published() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let member = &federation.relying_party;
    let publish_key = |holder: &MockEntity| {
        member.publish(&[&federation.intermediate], &federation.build_metadata(&json!({ "jwks": holder.jwks() })))
    };
    let is_accepted = async |signer: &MockEntity| {
        anyhow::Ok(open_request(&federation, &sign_request(&federation, signer, &NULL)?).await?.has_input("password"))
    };
    let with_new_key = MockEntity::new(&federation.server, "notebook")?;
    publish_key(member)?;
    ensure!(is_accepted(member).await? && !is_accepted(&with_new_key).await?);
    publish_key(&with_new_key)?;
    ensure!(is_accepted(&with_new_key).await? && !is_accepted(member).await?);
    // A client assertion has the same effect.
    publish_key(member)?;
    federation.post("/par", &PUSHED_REQUEST).await?.expect_status(201)?;
    federation.fixture.cluster.finish().await
}
