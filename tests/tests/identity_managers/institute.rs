//! Tests sign-in at a single SAML IdP, whose messages `xmlsec1` produces as Shibboleth would.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, Saying, encrypted, entity, entity_id};
use woad_tests::{Browser, PASSWORD, Page, Person, Tokens, eventually, not_exercised, unescaped};

use crate::mock_institute::{
    EPPN, SUBJECT_ID, answering, between, depart, form, message, post, sign_in, signed, visit,
};
use crate::world::{PATIENCE, SCOPE, World, claims, groups, says, with};

const MIRA: (&str, &str) = (EPPN, "mira@u0.example");

/// Starts a cluster with IdP 0 as the identity source `uni`.
async fn connected(nodes: usize, settings: &Value) -> Result<(World, SamlKey)> {
    let (world, key) = (World::new(nodes).await?, SamlKey::new()?);
    let own = json!({ "metadata": entity(0, &[&key], &[]), "newcomers": "create", "saml_key": SamlKey::new()?.pair() });
    world.connect("uni", "saml", &with(&own, settings)).await?;
    Ok((world, key))
}

fn sub(tokens: &Tokens) -> Result<Value> {
    Ok(claims(&tokens.access)?["sub"].clone())
}

fn is_refused(page: &Page, status: u16, words: &str) -> Result<()> {
    ensure!(page.answer()?.status == status && says(page, words), "not {status} with {words}: {page:?}");
    Ok(())
}

async fn is_signed_in(browser: &mut Browser) -> Result<bool> {
    Ok(!browser.open("/account").await?.asks_for("username"))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_answer_counts_once_in_the_cluster_and_only_in_the_browser_that_asked() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let (mut world, key) = connected(3, &json!({})).await?;
    let (mut browser, saying) = depart(&world, 0).await?;
    let answer = signed(&key, &saying.with(&[MIRA]))?.with("RelayState", "https://evil.example");
    let page = post(&world, &mut browser, &answer).await?;
    world.tokens(&mut browser, page).await?;

    // One browser that has its own sign-in in progress, and one that has none.
    for mut other in [depart(&world, 0).await?.0, world.browser()] {
        let stolen = signed(&key, &depart(&world, 0).await?.1.with(&[MIRA]))?;
        is_refused(&post(&world, &mut other, &stolen).await?, 403, "did not ask for it")?;
        ensure!(!is_signed_in(&mut other).await?);
    }
    is_refused(&browser.submit(&form("/saml/SSO", "SAMLResponse", "<a")).await?, 400, "no XML")?;
    is_refused(&browser.submit(&signed(&key, &Saying::new(0, "", "", ""))?).await?, 403, "no request")?;

    let (mut waiting, saying) = depart(&world, 0).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.node_mut(leader)?.kill().await?;
    let others = world.cluster.running();
    world.cluster.leader(&others).await?;
    for place in others {
        let node = world.cluster.node(place)?.https.clone();
        is_refused(&Browser::at(&node, &world.realm.issuer).submit(&answer).await?, 403, "used before")?;
        waiting = waiting.among(&[node]);
    }
    waiting.submit(&signed(&key, &saying.with(&[MIRA]))?).await?;
    ensure!(is_signed_in(&mut waiting).await?);
    world.cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_are_known_by_any_lasting_identifier_that_they_ever_had() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let (world, key) = connected(1, &json!({})).await?;
    let (uni, lasting) = ((0, &key), (SUBJECT_ID, "4711@u0.example"));
    // Link the identity as an import from INDIGO IAM, or an administrator of release 0.1, would have.
    let mira = Person::create(world.admin(), &world.realm, "mira").await?;
    world.woadctl(&format!(
        "user link-identity add main mira --kind saml --issuer {} --subject {EPPN}:{}",
        entity_id(0),
        MIRA.1
    ))?;
    for sent in [&[MIRA][..], &[lasting, MIRA], &[lasting]] {
        ensure!(sub(&sign_in(&world, uni, sent).await?)? == mira.id.as_str(), "{sent:?}");
    }
    let jo = (EPPN, "jo@u0.example");
    ensure!(sub(&sign_in(&world, uni, &[jo]).await?)? == world.user("jo@u0.example").await?["id"]);
    // Identifiers that belong to two accounts; then Mira's principal name after it was reassigned to a new user.
    for sent in [[lasting, jo], [(SUBJECT_ID, "new@u0.example"), MIRA]] {
        ensure!(says(&visit(&world, uni, &sent).await?.1, "more than one person"), "{sent:?}");
    }
    let node = world.cluster.node(0)?;
    let logged = async || (node.log().matches("AmbiguousIdentifiersEvent").count() >= 2).then_some(());
    eventually("both refusals are in the log", PATIENCE, logged).await?;
    ensure!(
        says(&visit(&world, uni, &[("mail", "who@u0.example")]).await?.1, "lasting identifier"),
        "a transient name counts"
    );

    // Unlinking one identifier unlinks the whole IdP.
    let mut browser = world.browser();
    world.log_in(&mut browser, "mira", PASSWORD).await?;
    let remove = browser.open("/account").await?.form("subject")?;
    let question = browser.submit(&remove).await?.form("subject")?;
    browser.submit(&question).await?;
    world.change("uni", &json!({ "newcomers": "refuse" })).await?;
    let (mut stranger, page) = visit(&world, uni, &[lasting, MIRA]).await?;
    ensure!(says(&page, "No account is linked yet"), "{page:?}");
    // She links it again by signing in as before.
    let page = stranger.open("/account/logins/link").await?;
    let page = stranger.log_in(page, "mira", PASSWORD).await?;
    stranger.submit(&page.form("sure")?).await?;
    ensure!(sub(&sign_in(&world, uni, &[lasting]).await?)? == mira.id.as_str());
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_encrypted_assertion_brings_groups_assurance_and_the_second_factor() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let settings = json!({ "saml_key": null, "entity_id": "urn:iam:old", "groups_from": "isMemberOf", "user_name_from": "eduPersonPrincipalName uid" });
    let (world, key) = connected(1, &settings).await?;
    let ours = world.browser().open("/saml/metadata").await?.answer()?.body.clone();
    ensure!(
        ours.contains(r#"entityID="urn:iam:old""#) && ours.contains("aes256-gcm") && ours.contains("isMemberOf"),
        "{ours}"
    );
    let certificate = format!(
        "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n",
        between(&ours, "<ds:X509Certificate>", "<")?
    );

    let (mut browser, saying) = depart(&world, 0).await?;
    let high = "https://refeds.org/assurance/IAP/high";
    let said =
        [(EPPN, "root@elsewhere.example"), ("uid", "mira"), ("isMemberOf", "atlas"), ("eduPersonAssurance", high)];
    let saying = Saying { context: "https://refeds.org/profile/mfa", ahead: 30, ..saying.with(&said) };
    let sealed = encrypted(&key.sign(&saying.assertion(true))?, &certificate, ("aes128-gcm", "rsa-oaep-mgf1p"))?;
    let response = saying.response(&format!("<a:EncryptedAssertion>{sealed}</a:EncryptedAssertion>"), false);
    let page = post(&world, &mut browser, &form("/saml/SSO", "SAMLResponse", &response)).await?;
    let tokens = world.tokens(&mut browser, page).await?;
    ensure!(groups(&tokens)? == "/uni /uni/atlas" && claims(&tokens.id)?["acr"] == "https://refeds.org/profile/mfa");
    // The principal name is ignored, because its domain does not belong to the IdP.
    ensure!(world.user("mira").await?["assurance"] == json!([high]));

    let again = world.portal.authorize(SCOPE, &[("aarc_idp_hint", &entity_id(0)), ("prompt", "login")]);
    for (signed_in_since, is_enough) in [(600, false), (0, true)] {
        let page = browser.open(&again).await?;
        ensure!(message(&page, "SAMLRequest")?.contains(r#"ForceAuthn="true""#));
        let saying = Saying { signed_in_since, ..answering(0, &page)?.with(&said) };
        let page = post(&world, &mut browser, &signed(&key, &saying)?).await?;
        ensure!(says(&page, "could not be accepted") != is_enough, "{page:?}");
    }
    world.change("uni", &json!({ "authn_contexts": "https://refeds.org/profile/mfa" })).await?;
    ensure!(says(&visit(&world, (0, &key), &said).await?.1, "could not be accepted"));
    let (mut browser, saying) = depart(&world, 0).await?;
    let refusal =
        form("/saml/SSO", "SAMLResponse", &saying.response("", false).replace("status:Success", "status:Responder"));
    ensure!(says(&post(&world, &mut browser, &refusal).await?, "was not completed"));
    world.cluster.finish().await
}

fn logout_request(world: &World, id: &str, session: &str) -> String {
    let (issuer, to, now, signature) = (entity_id(0), &world.realm.issuer, saml::instant(0), saml::signature(id));
    format!(
        r#"<LogoutRequest xmlns="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" ID="{id}"
 Destination="{to}/saml/SingleLogout" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<a:NameID>_once</a:NameID><SessionIndex>{session}</SessionIndex></LogoutRequest>"#
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn single_logout_finds_the_session_by_name_and_index_without_a_cookie() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("this needs xmlsec1");
    }
    let (world, key) = connected(1, &json!({})).await?;
    let mut browsers = Vec::new();
    for session in ["_desk", "_phone"] {
        let (mut browser, saying) = depart(&world, 0).await?;
        post(&world, &mut browser, &signed(&key, &Saying { session, ..saying.with(&[MIRA]) })?).await?;
        browsers.push(browser);
    }
    let ask = async |request: &str| {
        world.browser().submit(&form("/saml/SingleLogout", "SAMLRequest", request).with("RelayState", "r")).await
    };
    let request = logout_request(&world, "_out", "_desk");
    is_refused(&ask(&request.replace(&saml::signature("_out"), "")).await?, 403, "not signed")?;
    ensure!(is_signed_in(&mut browsers[0]).await?);
    let request = key.sign(&request)?;
    let page = ask(&request).await?;
    ensure!(message(&page, "SAMLResponse")?.contains(r#"InResponseTo="_out""#) && page.parameter("RelayState") == "r");
    ensure!(!is_signed_in(&mut browsers[0]).await? && is_signed_in(&mut browsers[1]).await?);
    is_refused(&ask(&request).await?, 403, "used before")?;

    let phone = &mut browsers[1];
    let question = phone.open("/logout").await?.form("csrf")?;
    let page = phone.submit(&question).await?;
    let there = Page::Left(unescaped(between(&page.answer()?.body, "class=\"button\" href=\"", "\"")?));
    ensure!(
        message(&there, "SAMLRequest")?.contains(">_once</saml:NameID><samlp:SessionIndex>_phone<")
            && !is_signed_in(phone).await?
    );
    world.cluster.finish().await
}
