//! Tests sign-in at an OpenID provider: which responses are accepted, and which account they sign in to.

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{Browser, Form, PASSWORD, Page, Person, eventually};

use crate::mock_provider::{MockProvider, SECRET, depart, new_key, signed};
use crate::world::{PATIENCE, SCOPE, World, claims, groups, says, with};

pub(crate) fn mira() -> Value {
    json!({ "sub": "1001", "preferred_username": "mira", "email": "mira@op.example", "email_verified": true, "given_name": "Mira" })
}

/// Starts a cluster with the provider `op`, whose users get an account at their first sign-in.
pub(crate) async fn world(settings: &Value) -> Result<(World, MockProvider)> {
    let world = World::new(1).await?;
    world.cluster.secret(SECRET);
    let provider = MockProvider::connected(&world, "op", "keycloak", settings).await?;
    Ok((world, provider))
}

pub(crate) fn has_session(browser: &Browser) -> bool {
    !browser.cookie("__Host-woad").is_empty()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_known_address_with_another_sub_is_a_stranger_who_links_only_after_signing_in() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    let first = claims(&provider.sign_in(&world, "op", &mira()).await?.access)?;
    ensure!(first["sub"] == world.user("mira").await?["id"]);
    let (browser, page) =
        provider.visit(&world, "op", &with(&mira(), &json!({ "sub": "2002", "preferred_username": "new" }))).await?;
    ensure!(!has_session(&browser) && says(&page, "No account here is linked"), "{page:?}");

    let alice = Person::create(world.admin(), &world.realm, "alice").await?;
    let theirs = json!({ "sub": "3003", "email": "alice@example.org", "email_verified": true, "groups": ["cms"] });
    let (mut browser, _) = provider.visit(&world, "op", &theirs).await?;
    let page = browser.open("/account/logins/link").await?;
    ensure!(!has_session(&browser) && page.asks_for("password"));
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    ensure!(says(&browser.submit(&page.form("sure")?).await?, "You can now sign in with"));
    let tokens = provider.sign_in(&world, "op", &theirs).await?;
    ensure!(claims(&tokens.access)?["sub"] == alice.id && groups(&tokens)?.is_empty());

    // From the account page, try to link an upstream identity that belongs to another local user.
    let sent = browser.open("/login/with/op?link=true").await?;
    let page = browser.open(&provider.back(&sent, &mira())?).await?;
    ensure!(says(&browser.submit(&page.form("sure")?).await?, "was not linked"));
    world.woadctl("user suspend alice")?;
    let (browser, page) = provider.visit(&world, "op", &theirs).await?;
    ensure!(!has_session(&browser) && says(&page, "is not active"), "{page:?}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_address_that_is_not_proved_takes_no_account_over() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    let alice = Person::create(world.admin(), &world.realm, "alice").await?;
    let thief =
        json!({ "sub": "666", "preferred_username": "alice", "email": "alice@example.org", "email_verified": false });
    let tokens = provider.sign_in(&world, "op", &thief).await?;
    let other = world.user("alice@op").await?;
    ensure!(claims(&tokens.access)?["sub"] == other["id"] && other["id"] != alice.id && other["emails"] == json!([]));
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_answer_of_another_provider_reaches_no_token_endpoint() -> Result<()> {
    let (world, first) = world(&json!({})).await?;
    let second = MockProvider::connected(&world, "other", "keycloak", &json!({})).await?;
    for (path, issuer) in [
        ("/login/with/op/back", &second.origin),
        ("/login/with/other/back", &first.origin),
        ("/openid_connect_login", &first.origin),
    ] {
        let mut browser = world.browser();
        let sent = depart(&world, &mut browser, "op").await?;
        let back = second.back(&sent, &mira())?.replace("/login/with/op/back", path);
        let page = browser.open(&format!("{back}&iss={issuer}")).await?;
        ensure!(!has_session(&browser) && says(&page, "could not be accepted"), "{page:?}");
    }
    ensure!(first.asked("/token").is_empty() && second.asked("/token").is_empty());
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_id_token_counts_only_from_its_issuer_for_us_now_and_for_this_browser() -> Result<()> {
    let (world, mut provider) = world(&json!({})).await?;
    provider.sign_in(&world, "op", &mira()).await?;
    let wrong = [
        json!({ "iss": "https://other.example" }),
        json!({ "aud": "another" }),
        json!({ "aud": ["woad", "another"], "azp": "another" }),
        json!({ "exp": 1_700_000_000 }),
        json!({ "nonce": "another" }),
        json!({ "sub": "" }),
    ];
    for claims in wrong {
        ensure!(!has_session(&provider.visit(&world, "op", &with(&mira(), &claims)).await?.0), "{claims}");
    }
    let unsigned = |claims: &Value| {
        [r#"{"alg":"none"}"#, &claims.to_string(), ""].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part)).join(".")
    };
    for is_signed in [true, false] {
        let mut browser = world.browser();
        let sent = depart(&world, &mut browser, "op").await?;
        let claims = provider.claims(&sent, &mira())?;
        let token = if is_signed { signed(&new_key()?, &claims)? } else { unsigned(&claims) };
        browser.open(&provider.back_with(&sent, &token)?).await?;
        ensure!(!has_session(&browser));
    }
    provider.key = new_key()?;
    provider.publish_key();
    provider.sign_in(&world, "op", &mira()).await?;
    world.change("op", &json!({ "algorithms": "RS256" })).await?;
    ensure!(!has_session(&provider.visit(&world, "op", &mira()).await?.0));
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_posted_answer_counts_only_in_the_browser_that_asked() -> Result<()> {
    let (world, provider) = world(&json!({ "form_post": "true" })).await?;
    let (mut own, mut other) = (world.browser(), world.browser());
    let sent = depart(&world, &mut own, "op").await?;
    depart(&world, &mut other, "op").await?;
    let back = Page::Left(format!("https://x{}", provider.back(&sent, &mira())?));
    let fields = ["code", "state"].map(|name| (name.to_owned(), back.parameter(name))).into();
    let form = Form { action: "/login/with/op/back".to_owned(), fields };
    for browser in [&mut other, &mut world.browser()] {
        browser.submit(&form).await?;
        ensure!(!has_session(browser));
    }
    ensure!(sent.parameter("response_mode") == "form_post" && provider.asked("/token").is_empty());
    let page = own.submit(&form).await?;
    world.tokens(&mut own, page).await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn identities_that_were_linked_before_open_their_accounts_at_indigos_address() -> Result<()> {
    let (world, provider) = world(&json!({ "callback": "indigo-without-iss", "newcomers": "refuse" })).await?;
    let alice = Person::create(world.admin(), &world.realm, "alice").await?;
    world.woadctl(&format!("user link-identity add alice --kind oidc --issuer {} --subject 1001", provider.origin))?;
    ensure!(world.at().get("/iam/config/oidc/providers").await?.json()?[0]["issuer"] == provider.origin);
    let mut browser = world.browser();
    let sent = browser.open(&format!("/openid_connect_login?iss={}", provider.origin)).await?;
    ensure!(sent.parameter("redirect_uri") == format!("{}/openid_connect_login", world.realm.issuer));
    browser.open(&provider.back(&sent, &mira())?).await?;
    ensure!(has_session(&browser));

    let mut browser = world.browser();
    let sent = browser
        .open(&world.portal.authorize(SCOPE, &[("aarc_idp_hint", &provider.origin), ("prompt", "login")]))
        .await?;
    ensure!(sent.parameter("prompt") == "login", "{sent:?}");
    let page = browser.open(&provider.back(&sent, &mira())?).await?;
    let id = claims(&world.tokens(&mut browser, page).await?.id)?;
    ensure!(id["sub"] == alice.id && id["amr"] == json!(["ext"]), "{id}");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_start_without_a_provider_and_its_button_says_that_it_is_down() -> Result<()> {
    let (mut world, provider) = world(&json!({ "name": "Institute" })).await?;
    Person::create(world.admin(), &world.realm, "alice").await?;
    world.cluster.node_mut(0)?.terminate().await?;
    provider.state().is_down = true;
    world.cluster.node_mut(0)?.start(None)?;
    world.cluster.node_mut(0)?.ready().await?;
    world.sign_in("alice").await?;
    let warns = async || says(&world.browser().open("/login").await.ok()?, "Institute can't be reached").then_some(());
    eventually("the button says it", PATIENCE, warns).await?;
    ensure!(depart(&world, &mut world.browser(), "op").await?.asks_for("password"));
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn its_word_counts_for_a_time_and_only_for_whom_the_rule_lets_in() -> Result<()> {
    let rule = json!({ "require": r#"matches(hd, "op.example")"#, "require_message": "Staff only." });
    let (world, provider) = world(&rule).await?;
    let (browser, page) = provider.visit(&world, "op", &mira()).await?;
    ensure!(!has_session(&browser) && says(&page, "Staff only.") && world.user("mira").await.is_err());
    let staff = with(&mira(), &json!({ "hd": "op.example" }));
    let tokens = provider.sign_in(&world, "op", &staff).await?;
    world.change("op", &json!({ "vouches_for": "1ms" })).await?;
    let refused = world.portal.refresh(world.at(), &tokens.refresh).await?;
    ensure!(refused.body.contains("sign in again at their identity provider"), "{}", refused.body);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_factor_there_counts_only_where_the_settings_say_so() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    world.set(&json!({ "second_factor_for": "everybody" })).await?;
    let checked = with(&mira(), &json!({ "acr": "https://refeds.org/profile/mfa" }));
    ensure!(!has_session(&provider.visit(&world, "op", &checked).await?.0));
    world.change("op", &json!({ "second_factor": "https://refeds.org/profile/mfa" })).await?;
    ensure!(!has_session(&provider.visit(&world, "op", &mira()).await?.0));
    ensure!(claims(&provider.sign_in(&world, "op", &checked).await?.id)?["acr"] == checked["acr"]);
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passwords_can_be_for_administrators_alone_and_their_form_hidden() -> Result<()> {
    let (world, _provider) = world(&json!({})).await?;
    for name in ["alice", "root"] {
        Person::create(world.admin(), &world.realm, name).await?;
    }
    world.woadctl("user grant root administrator")?;
    world.set(&json!({ "passwords_for_administrators_only": true })).await?;
    ensure!(world.refusal("alice", PASSWORD).await? == 403);
    world.set(&json!({ "hide_password_form": true })).await?;
    let mut browser = world.browser();
    ensure!(!browser.open("/login").await?.asks_for("password"));
    let page = browser.open("/login?sll=y").await?;
    browser.log_in(page, "root", PASSWORD).await?;
    ensure!(has_session(&browser));
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn introspection_asks_a_trusted_provider_about_its_own_tokens_alone() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    let token = signed(&provider.key, &json!({ "iss": provider.origin }))?;
    let ask = async |token: &str| world.at().introspect(&world.storage, token).await;
    provider.answer("/introspect", 200, json!({ "active": true, "sub": "1001", "iss": world.realm.issuer }));
    ensure!(ask(&token).await?.active() == Some(false));
    world.change("op", &json!({ "introspection": "true" })).await?;
    ensure!(ask(&signed(&provider.key, &json!({ "iss": "https://other.example" }))?).await?.active() == Some(false));
    ensure!(provider.asked("/introspect").is_empty());
    ensure!(ask(&token).await?.json()? == json!({ "active": true, "sub": "1001", "iss": provider.origin }));
    ensure!(provider.asked("/introspect")[0].authorization.starts_with("Basic "));
    world.at().get_as("/userinfo", &token).await?.expect(401)?;
    provider.state().is_down = true;
    ask(&token).await?.expect(503)?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accounts_outlive_their_organisation() -> Result<()> {
    let (world, provider) = world(&json!({})).await?;
    world.call("POST", "/groups", &json!({ "full_name": "acme" })).await?.expect(201)?;
    let acme = json!({ "name": "Acme", "domains": ["OP.example"], "identity_manager": "op" });
    world.call("PUT", "/organisations?group=acme", &acme).await?.expect(204)?;
    let page = world.browser().open("/login?organisation=op.example").await?;
    ensure!(says(&page, "Acme"), "{page:?}");
    let mut ids = Vec::new();
    for name in ["mira", "ben", "zoe"] {
        let theirs =
            with(&mira(), &json!({ "sub": name, "preferred_username": name, "email": format!("{name}@op.example") }));
        let tokens = provider.sign_in(&world, "op", &theirs).await?;
        ensure!(groups(&tokens)? == "/acme");
        ids.push((name, claims(&tokens.access)?["sub"].take()));
    }
    let stranded = world.call("GET", "/reports/stranded?group=acme", &Value::Null).await?.json()?;
    ensure!(stranded["rows"].as_array().is_some_and(|rows| rows.len() == 3), "{stranded}");
    world.woadctl("organisation delete main acme --yes")?;
    for (name, id) in ids {
        ensure!(world.user(name).await?["id"] == id);
    }
    world.cluster.finish().await
}
