//! Tests trust chains in an OpenID Federation. The leaf is a mock relying party, or Woad as both relying party and
//! provider.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::unix_now;
use woad_tests::{BrowserPage, Client, PASSWORD, TokenSet, eventually};

use crate::fixture::{Fixture, SCOPE, TIMEOUT, as_text, decode_claims, merge};
use crate::mock_entity::MockEntity;
use crate::openid_federation_fixture::{FederationFixture, NULL, REDIRECT_URI, SIRTFI, metadata_policy};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_is_a_client_from_its_first_request_until_its_trust_chain_expires() -> Result<()> {
    let mut federation = FederationFixture::new(3, "").await?;
    let scopes = json!({ "subset_of": ["openid", "profile", "offline_access"] });
    federation.strict_anchor.publish_subordinate(
        &federation.intermediate,
        &metadata_policy(&json!({ "scope": scopes, "contacts": { "add": ["anchor@example.org"] } })),
    )?;
    let with_client_name = json!({
        "metadata": { "openid_relying_party": { "client_name": "Notebook of the lab" } },
        "exp": unix_now() + 12,
    });
    let subordinate_policy =
        metadata_policy(&json!({ "scope": { "subset_of": ["openid", "email", "offline_access"] } }));
    federation
        .intermediate
        .publish_subordinate(&federation.relying_party, &merge(&with_client_name, &subordinate_policy))?;
    federation.relying_party.publish(&[&federation.intermediate], &federation.build_metadata(&NULL))?;

    let mut browser = federation.fixture.browser();
    let page = browser.open(&federation.signed_authorize_url()?).await?;
    let client = federation.find_client().await?;
    ensure!(client["client_name"] == "Notebook of the lab" && client["scope"] == "openid offline_access", "{client}");
    ensure!(
        client["contacts"] == json!(["own@example.org", "anchor@example.org"])
            && client["trust_anchor"] == federation.strict_anchor.id
    );
    let unsigned =
        federation.fixture.browser().open(&federation.authorize_url(&[("redirect_uri", REDIRECT_URI)])?).await?;
    ensure!(unsigned.parameter("error") == "invalid_request", "{unsigned:?}");

    // The intermediate drops the client.
    federation.intermediate.publish_subordinate(&federation.relying_party, &json!({ "exp": unix_now() - 1 }))?;
    let has_expired = async || {
        federation
            .fixture
            .browser()
            .open(&federation.signed_authorize_url().ok()?)
            .await
            .ok()
            .filter(|page| !page.has_input("password"))
    };
    let (expired, _) = eventually("the chain ends", TIMEOUT, has_expired).await?;
    ensure!(expired.response()?.status == 400 || expired.response()?.status == 403, "{expired:?}");
    let pushed = [("response_type", "code"), ("redirect_uri", REDIRECT_URI)];
    federation.post("/par", &pushed).await?.expect_status(401)?;

    // Once the intermediate lists it again, the client recovers automatically, even under another leader.
    federation.reset_statements()?;
    federation.fixture.woadctl("cluster transfer")?;
    federation.post("/par", &pushed).await?.expect_status(201)?;
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    let code = browser.approve_consent(page).await?.parameter("code");
    federation.fixture.node_index = 0;
    let redeemed = federation
        .post("/token", &[("grant_type", "authorization_code"), ("code", &code), ("redirect_uri", REDIRECT_URI)])
        .await?;
    ensure!(
        decode_claims(&TokenSet::from_response(redeemed)?.access_token)?["client_id"] == federation.relying_party.id
    );
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_anchor_may_allow_what_another_forbids_and_registration_requests_are_single_use() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let forbid = metadata_policy(&json!({ "token_endpoint_auth_method": { "one_of": ["private_key_jwt"] } }));
    let with_secret = federation.build_metadata(&json!({ "token_endpoint_auth_method": "client_secret_basic" }));
    federation.strict_anchor.publish_subordinate(&federation.intermediate, &forbid)?;
    federation.assert_rejected(&with_secret, "token_endpoint_auth_method: the value is not in one_of").await?;
    federation.strict_anchor.publish_subordinate(&federation.intermediate, &forbid)?;
    federation.intermediate.publish_subordinate(
        &federation.relying_party,
        &metadata_policy(&json!({ "token_endpoint_auth_method": { "value": "none" } })),
    )?;
    federation.assert_rejected(&NULL, "cannot be used: token_endpoint_auth_method: value is not in one_of").await?;

    federation.strict_anchor.publish_subordinate(&federation.intermediate, &forbid)?;
    federation.fixture.update_realm_settings(&json!({ "federation_anchors": format!("{}\n{}", federation.strict_anchor.to_pinned_anchor(), federation.open_anchor.id) })).await?;
    let mut clients = Vec::new();
    for _ in 0..2 {
        let request = federation.build_registration(&with_secret)?;
        let response = decode_claims(&federation.register(&request).await?.expect_status(200)?.body)?;
        ensure!(
            response["trust_anchor"] == federation.open_anchor.id
                && response["authority_hints"] == json!([federation.intermediate.id]),
            "{response}"
        );
        ensure!(
            response["aud"] == federation.relying_party.id
                && response["exp"].as_u64().is_some_and(|expiry| expiry <= unix_now() + 600)
        );
        let registered = &response["metadata"]["openid_relying_party"];
        clients.push(Client {
            id: as_text(&registered["client_id"]).to_owned(),
            secret: as_text(&registered["client_secret"]).to_owned(),
        });
        ensure!(federation.register(&request).await?.expect_status(400)?.body.contains("already sent"));
    }
    for (client, status) in clients.iter().zip([401, 201]) {
        let form = [
            ("client_id", client.id.as_str()),
            ("client_secret", &client.secret),
            ("response_type", "code"),
            ("redirect_uri", REDIRECT_URI),
        ];
        federation.fixture.endpoint().post_form("/par", &form).await?.expect_status(status)?;
    }
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trust_chain_with_a_forged_expired_or_forbidden_link_registers_no_client() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    let forged = "signed by a trusted key";
    federation.assert_rejected(&json!({ "aud": "https://other.example" }), "as its aud").await?;
    federation.assert_rejected(&json!({ "crit": ["novelty"] }), "critical").await?;
    federation.assert_rejected(&json!({ "authority_hints": [federation.relying_party.id] }), "404").await?;
    for (name, superiors) in
        [("notebook", None), ("network", Some(&[&federation.strict_anchor][..])), ("strict", Some(&[][..]))]
    {
        // An attacker has taken over the entity's server but does not have its key.
        let impostor = MockEntity::new(&federation.server, name)?;
        if let Some(superiors) = superiors {
            impostor.publish(superiors, &NULL)?;
            impostor.publish_subordinate(
                if name == "network" { &federation.relying_party } else { &federation.intermediate },
                &NULL,
            )?;
        } else {
            federation.intermediate.publish_subordinate(&impostor, &NULL)?;
        }
        federation.assert_rejected(&NULL, forged).await?;
    }
    for (statement, message) in [
        (json!({ "exp": unix_now() - 1 }), "has expired"),
        (json!({ "sub": federation.open_anchor.id }), "not about"),
        (json!({ "constraints": { "max_path_length": 0 } }), "fewer intermediates"),
        (json!({ "constraints": { "naming_constraints": { "permitted": [".example.org"] } } }), "the name of"),
        (json!({ "constraints": { "naming_constraints": { "excluded": ["127.0.0.1"] } } }), "the name of"),
        (
            json!({ "constraints": { "allowed_entity_types": ["openid_provider"] } }),
            "has no entity type openid_relying_party",
        ),
        (json!({ "metadata_policy_crit": ["regexp"] }), "critical operator"),
    ] {
        federation.strict_anchor.publish_subordinate(&federation.intermediate, &statement)?;
        federation.assert_rejected(&NULL, message).await?;
    }
    // Two superiors that name each other form a cycle.
    federation.open_anchor.publish(&[&federation.intermediate], &NULL)?;
    federation.intermediate.publish(&[&federation.open_anchor], &NULL)?;
    federation.assert_rejected(&NULL, "leads to a trust anchor").await?;
    ensure!(federation.find_client().await.is_err());
    federation
        .strict_anchor
        .publish_subordinate(&federation.intermediate, &json!({ "constraints": { "max_path_length": 1 } }))?;
    federation.register(&federation.build_registration(&NULL)?).await?.expect_status(200)?;
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn trust_mark_is_valid_only_from_an_issuer_listed_by_the_anchor_and_allowed_by_its_owner() -> Result<()> {
    let federation = FederationFixture::new(1, "").await?;
    federation.fixture.update_realm_settings(&json!({ "federation_required_marks": SIRTFI })).await?;
    let claims_about = |subject: &MockEntity| json!({ "sub": subject.id, "trust_mark_type": SIRTFI });
    let trust_mark_claims = |issuer: &MockEntity, extra: &Value| {
        let trust_mark = issuer.sign("trust-mark+jwt", &merge(&claims_about(&federation.relying_party), extra))?;
        anyhow::Ok(json!({ "trust_marks": [{ "trust_mark_type": SIRTFI, "trust_mark": trust_mark }] }))
    };
    let issuers = json!({ "trust_mark_issuers": { SIRTFI: [federation.intermediate.id] } });
    let owned = merge(
        &issuers,
        &json!({ "trust_mark_owners": { SIRTFI: { "sub": federation.open_anchor.id, "jwks": federation.open_anchor.jwks() } } }),
    );
    let delegation_claim = |delegator: &MockEntity| {
        anyhow::Ok(
            json!({ "delegation": delegator.sign("trust-mark-delegation+jwt", &claims_about(&federation.intermediate))? }),
        )
    };
    for (anchor, sent) in [
        (&issuers, NULL),
        (&NULL, trust_mark_claims(&federation.intermediate, &NULL)?),
        (&issuers, trust_mark_claims(&federation.relying_party, &NULL)?),
        (&issuers, trust_mark_claims(&MockEntity::new(&federation.server, "network")?, &NULL)?),
        (&issuers, trust_mark_claims(&federation.intermediate, &claims_about(&federation.open_anchor))?),
        (&issuers, trust_mark_claims(&federation.intermediate, &json!({ "exp": unix_now() - 1 }))?),
        (&owned, trust_mark_claims(&federation.intermediate, &NULL)?),
        (
            &owned,
            trust_mark_claims(
                &federation.intermediate,
                &delegation_claim(&MockEntity::new(&federation.server, "open")?)?,
            )?,
        ),
    ] {
        federation.strict_anchor.publish(&[], anchor)?;
        federation.assert_rejected(&sent, "no trust mark").await?;
    }
    let expiry_claim = json!({ "exp": unix_now() + 300 });
    for (anchor, sent) in [
        (&NULL, trust_mark_claims(&federation.strict_anchor, &expiry_claim)?),
        (&issuers, trust_mark_claims(&federation.intermediate, &expiry_claim)?),
        (
            &owned,
            trust_mark_claims(
                &federation.intermediate,
                &merge(&expiry_claim, &delegation_claim(&federation.open_anchor)?),
            )?,
        ),
    ] {
        federation.strict_anchor.publish(&[], anchor)?;
        ensure!(
            decode_claims(
                &federation.register(&federation.build_registration(&sent)?).await?.expect_status(200)?.body
            )?["exp"]
                == expiry_claim["exp"]
        );
    }
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_sign_in_at_a_provider_without_prior_registration() -> Result<()> {
    let fixture = Fixture::new_secondary().await?;
    let federation = FederationFixture::new(1, fixture.cluster.ca.pem()).await?;
    let provider_issuer = &federation.fixture.realm.issuer;
    let settings = json!({
        "issuer": provider_issuer, "trust_anchors": federation.open_anchor.to_pinned_anchor(), "newcomers": "create", "scopes": "openid profile email",
        "certificate": std::fs::read_to_string(&federation.ca_file)? + federation.fixture.cluster.ca.pem(),
    });
    for entity_fixture in [&fixture, &federation.fixture] {
        entity_fixture.update_realm_settings(&json!({ "federation_authorities": federation.intermediate.id })).await?;
        let result = fixture.create_source("lab", "openid-federation", &settings).await;
        ensure!(result.is_err(), "the provider has no chain yet");
        let base = decode_claims(
            &entity_fixture.endpoint().get("/.well-known/openid-federation").await?.expect_status(200)?.body,
        )?;
        federation.intermediate.publish_statement(&entity_fixture.realm.issuer, &base["jwks"], &NULL)?;
    }
    fixture.create_source("lab", "openid-federation", &settings).await?;

    let mut rp_browser = fixture.browser();
    let mut op_browser = federation.fixture.browser();
    let login = rp_browser.open(&fixture.portal.authorization_url(SCOPE, &[])).await?;
    let BrowserPage::Rendered { path, .. } = login else { anyhow::bail!("no sign-in page") };
    let redirect = rp_browser.open(&path.replace("/login?", "/login/with/lab?")).await?;
    let page = op_browser
        .open(
            redirect
                .redirect_url()?
                .strip_prefix(provider_issuer.trim_end_matches('/'))
                .context("the redirect is not to the provider")?,
        )
        .await?;
    let page = op_browser.log_in(page, "alice", PASSWORD).await?;
    let callback = op_browser.approve_consent(page).await?;
    let page = rp_browser
        .open(
            callback
                .redirect_url()?
                .strip_prefix(fixture.realm.issuer.trim_end_matches('/'))
                .context("the redirect is not back to the relying party")?,
        )
        .await?;
    let tokens = fixture.finish_sign_in(&mut rp_browser, page).await?;
    ensure!(decode_claims(&tokens.access_token)?["sub"] == fixture.get_user("alice").await?["id"]);
    federation.fixture.cluster.finish().await?;
    fixture.cluster.finish().await
}
