//! Tests the quirks of specific OpenID providers, using mocks that follow their documentation.

use anyhow::{Context as _, Result, ensure};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use crate::mock_provider::{MockProvider, SECRET};
use crate::provider::{has_session, mira, world};
use crate::world::{World, claims, groups, says, with};

const OURS: &str = "11111111-1111-1111-1111-111111111111";
const PARTNER: &str = "22222222-2222-2222-2222-222222222222";
const STRANGERS: &str = "33333333-3333-3333-3333-333333333333";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_microsofts_tenants_only_the_listed_ones_come_in() -> Result<()> {
    let world = World::new(1).await?;
    let provider = MockProvider::start(&world).await?;
    let issuer = |tenant: &str| format!("{}/{tenant}/v2.0", provider.origin);
    provider.discover("/common/v2.0", &issuer("{tenantid}"));
    let settings = with(&provider.settings(), &json!({ "issuer": issuer("{tenantid}") }));
    let any = world
        .call("POST", "/identity-managers", &json!({ "id": "ms", "preset": "microsoft", "settings": settings }))
        .await?;
    ensure!(any.status == 400 && any.body.contains("Tenants: is needed"), "{}", any.body);
    world.connect("ms", "microsoft", &with(&settings, &json!({ "tenants": format!("{OURS} {PARTNER}") }))).await?;
    let of = |tenant: &str| json!({ "iss": issuer(tenant), "sub": tenant, "oid": tenant, "preferred_username": &tenant[..4] });
    provider.sign_in(&world, "ms", &of(PARTNER)).await?;
    ensure!(provider.asked("/token")[0].parameters["client_secret"] == SECRET);
    let (browser, page) = provider.visit(&world, "ms", &of(STRANGERS)).await?;
    ensure!(!has_session(&browser) && says(&page, "Your organisation at Microsoft is not among"), "{page:?}");
    let is_logged = async || world.cluster.nodes[0].log().contains(STRANGERS).then_some(());
    woad_tests::eventually("the log names the tenant", crate::world::PATIENCE, is_logged).await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn absent_groups_mean_what_is_set_and_too_many_are_said() -> Result<()> {
    let (world, provider) = world(&json!({ "groups_absent": "keep" })).await?;
    let three = with(&mira(), &json!({ "groups": ["atlas", "/cms/production", "lhcb"] }));
    let all = "/op /op/atlas /op/cms /op/cms/production /op/lhcb";
    ensure!(groups(&provider.sign_in(&world, "op", &three).await?)? == all);
    ensure!(groups(&provider.sign_in(&world, "op", &mira()).await?)? == all);
    let (browser, page) =
        provider.visit(&world, "op", &with(&mira(), &json!({ "_claim_names": { "groups": "src1" } }))).await?;
    ensure!(!has_session(&browser) && says(&page, "did not send your groups"), "{page:?}");
    world.change("op", &json!({ "groups_absent": "none" })).await?;
    ensure!(groups(&provider.sign_in(&world, "op", &mira()).await?)?.is_empty());

    let events = world.admin().show("/v1/realms/main/audit").await?;
    let missing =
        events["events"].as_array().into_iter().flatten().filter(|it| it["event"]["what"] == "idm.groups_missing");
    let results: Vec<&Value> = missing.map(|it| &it["event"]["changes"]["result"]).collect();
    ensure!(results == ["keep", "refused", "none"], "{results:?}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_proved_address_people_apply_and_true_as_text_is_true() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    world.set(&json!({ "registration": "approval" })).await?;
    provider.sign_in(&world, "op", &with(&mira(), &json!({ "email_verified": "true" }))).await?;
    for more in [
        json!({}),
        json!({ "email": "ben@op.example", "email_verified": "false" }),
        json!({ "email": "ben@op.example", "email_verified": 1 }),
    ] {
        let (mut browser, page) =
            provider.visit(&world, "op", &with(&json!({ "sub": "7", "preferred_username": "ben" }), &more)).await?;
        ensure!(
            page.answer()?.status == 200 && says(&page, "href=\"/register\"") && !has_session(&browser),
            "{page:?}"
        );
        let page = browser.open("/register").await?;
        ensure!(page.asks_for("email") && says(&page, "You will be able to sign in with"), "{page:?}");
    }
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn github_has_no_id_token_and_names_people_by_a_number() -> Result<()> {
    let world = World::new(1).await?;
    let provider = MockProvider::start(&world).await?;
    let at = |path: &str| format!("{}/{path}", provider.origin);
    let addresses = json!({ "authorization_url": at("authorize"), "token_url": at("token"), "userinfo_url": at("user"), "newcomers": "create" });
    world.connect("github", "github", &with(&provider.settings(), &addresses)).await?;
    let mut subs = Vec::new();
    for login in ["octocat", "renamed"] {
        provider.answer("/user", 200, json!({ "id": 583_231, "login": login, "name": "Mona", "email": null }));
        subs.push(claims(&provider.sign_in(&world, "github", &json!({})).await?.access)?["sub"].clone());
    }
    ensure!(subs[0] == subs[1] && world.user("renamed").await?["id"] == subs[0]);
    ensure!(provider.asked("/user")[0].authorization == "Bearer opaque");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn apple_and_providers_that_want_a_key_get_what_it_has_signed() -> Result<()> {
    let (world, key) = (World::new(1).await?, rcgen::KeyPair::generate()?);
    let settings =
        json!({ "private_key": key.serialize_pem(), "key_id": "KEY", "team_id": "TEAM", "newcomers": "create" });
    let provider = MockProvider::connected(&world, "apple", "apple", &settings).await?;
    for (auth, parameter, issuer) in [("apple", "client_secret", "TEAM"), ("private-key", "client_assertion", "woad")] {
        world.change("apple", &json!({ "client_auth": auth })).await?;
        provider
            .sign_in(&world, "apple", &json!({ "sub": "001.a", "email": "x@relay.example", "email_verified": "true" }))
            .await?;
        let token = provider.asked("/token").pop().context("no request")?.parameters[parameter].clone();
        let (input, signature) = token.rsplit_once('.').context("no JWT")?;
        let public = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key.public_key_raw());
        public.verify(input.as_bytes(), &BASE64_URL_SAFE_NO_PAD.decode(signature)?)?;
        ensure!(claims(&token)?["iss"] == issuer && claims(&token)?["sub"] == "woad");
    }
    world.cluster.finish().await
}
