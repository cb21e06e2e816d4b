//! Tests sign-in at a single SAML IdP, whose messages `xmlsec1` produces as Shibboleth would.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::saml::{self, SamlResponseBuilder, encrypt_element, entity_id};
use woad_tests::{Browser, BrowserPage, PASSWORD, TestUser, eventually, skip_test, unescape_html};

use crate::fixture::{Fixture, SCOPE, TIMEOUT, decode_claims, page_contains, token_groups};
use crate::mock_saml_idp::{
    EPPN, SUBJECT_ID, assert_rejected, build_failure_form, build_form, build_signed_form, decode_message, is_signed_in,
    log_in_at_idp, post_cross_site, response_for, sign_in, start_login, start_with_idp, sub_claim, text_between,
};

const MIRA: (&str, &str) = (EPPN, "mira@u0.example");

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn response_is_accepted_once_per_cluster_and_only_in_the_requesting_browser() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (mut fixture, key) = start_with_idp(3, &json!({})).await?;
    let (mut browser, content) = start_login(&fixture, 0).await?;
    let response =
        build_signed_form(&key, &content.with_attributes(&[MIRA]))?.with("RelayState", "https://evil.example");
    let page = post_cross_site(&fixture, &mut browser, &response).await?;
    fixture.finish_sign_in(&mut browser, page).await?;

    // One browser that has its own sign-in in progress, and one that has none.
    for mut other in [start_login(&fixture, 0).await?.0, fixture.browser()] {
        let stolen = build_signed_form(&key, &start_login(&fixture, 0).await?.1.with_attributes(&[MIRA]))?;
        assert_rejected(&post_cross_site(&fixture, &mut other, &stolen).await?, 403, "did not request it")?;
        ensure!(!is_signed_in(&mut other).await?);
    }
    assert_rejected(&browser.submit(&build_form("/saml/SSO", "SAMLResponse", "<a")).await?, 400, "invalid XML")?;
    let mut unasked = fixture.browser();
    let restart = unasked.submit(&build_signed_form(&key, &SamlResponseBuilder::new(0, "", "", ""))?).await?;
    ensure!(restart.redirect_url()?.contains("SAMLRequest=") && !is_signed_in(&mut unasked).await?);

    let (mut waiting, content) = start_login(&fixture, 0).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.node_mut(leader)?.kill().await?;
    let others = fixture.cluster.running_nodes();
    fixture.cluster.wait_for_leader(&others).await?;
    for node_index in others {
        let node = fixture.cluster.node(node_index)?.https.clone();
        assert_rejected(
            &Browser::for_node(&node, &fixture.realm.issuer).submit(&response).await?,
            403,
            "already been used",
        )?;
        waiting = waiting.with_nodes(&[node]);
    }
    waiting.submit(&build_signed_form(&key, &content.with_attributes(&[MIRA]))?).await?;
    ensure!(is_signed_in(&mut waiting).await?);
    fixture.cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_are_matched_by_any_persistent_identifier_they_have_had() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let persistent = (SUBJECT_ID, "4711@u0.example");
    // Link the identity as an import from INDIGO IAM, or an administrator of release 0.1, would have.
    let mira = TestUser::create(fixture.admin(), &fixture.realm, "mira").await?;
    fixture.woadctl(&format!(
        "user linked-account add main mira --kind saml --issuer {} --subject {EPPN}:{}",
        entity_id(0),
        MIRA.1
    ))?;
    for sent in [&[MIRA][..], &[persistent, MIRA], &[persistent]] {
        ensure!(sub_claim(&sign_in(&fixture, 0, &key, sent).await?)? == mira.id.as_str(), "{sent:?}");
    }
    let jo = (EPPN, "jo@u0.example");
    ensure!(sub_claim(&sign_in(&fixture, 0, &key, &[jo]).await?)? == fixture.get_user("jo@u0.example").await?["id"]);
    // Identifiers that belong to two accounts; then Mira's principal name after it was reassigned to a new user.
    for sent in [[persistent, jo], [(SUBJECT_ID, "new@u0.example"), MIRA]] {
        ensure!(page_contains(&log_in_at_idp(&fixture, 0, &key, &sent).await?.1, "more than one account"), "{sent:?}");
    }
    let node = fixture.cluster.node(0)?;
    let are_denials_logged = async || (node.log().matches("AmbiguousIdentifiersEvent").count() >= 2).then_some(());
    eventually("both denials are in the log", TIMEOUT, are_denials_logged).await?;
    ensure!(
        page_contains(&log_in_at_idp(&fixture, 0, &key, &[("mail", "who@u0.example")]).await?.1, "lasting identifier"),
        "a transient NameID was accepted"
    );

    // Unlinking one identifier unlinks the whole IdP.
    let mut browser = fixture.browser();
    fixture.log_in(&mut browser, "mira", PASSWORD).await?;
    let remove = browser.open("/account/security").await?.form("subject")?;
    let confirmation = browser.submit(&remove).await?.form("subject")?;
    browser.submit(&confirmation).await?;
    fixture.update_source("uni", &json!({ "newcomers": "refuse" })).await?;
    let (mut other_browser, page) = log_in_at_idp(&fixture, 0, &key, &[persistent, MIRA]).await?;
    ensure!(page_contains(&page, "No account is linked yet"), "{page:?}");
    // She links it again by signing in as before.
    let page = other_browser.open("/account/logins/link").await?;
    let page = other_browser.log_in(page, "mira", PASSWORD).await?;
    other_browser.submit(&page.form("sure")?).await?;
    ensure!(sub_claim(&sign_in(&fixture, 0, &key, &[persistent]).await?)? == mira.id.as_str());
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn encrypted_assertion_provides_groups_assurance_and_mfa() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let settings = json!({ "saml_key": null, "entity_id": "urn:iam:old", "groups_from": "isMemberOf", "user_name_from": "eduPersonPrincipalName uid" });
    let (fixture, key) = start_with_idp(1, &settings).await?;
    let sp_metadata = fixture.browser().open("/saml/metadata").await?.response()?.body.clone();
    ensure!(
        sp_metadata.contains(r#"entityID="urn:iam:old""#)
            && sp_metadata.contains("aes256-gcm")
            && sp_metadata.contains("isMemberOf"),
        "{sp_metadata}"
    );
    let certificate = format!(
        "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n",
        text_between(&sp_metadata, "<ds:X509Certificate>", "<")?
    );

    let (mut browser, content) = start_login(&fixture, 0).await?;
    let high = "https://refeds.org/assurance/IAP/high";
    let attributes = [
        (SUBJECT_ID, "4711@u0.example"),
        (EPPN, "root@elsewhere.example"),
        ("uid", "mira"),
        ("isMemberOf", "atlas"),
        ("eduPersonAssurance", high),
    ];
    let content = SamlResponseBuilder {
        authn_context: "https://refeds.org/profile/mfa",
        clock_skew_seconds: 30,
        ..content.with_attributes(&attributes)
    };
    let sealed = encrypt_element(
        &key.sign(&content.render_signable_assertion())?,
        &certificate,
        "aes128-gcm",
        "rsa-oaep-mgf1p",
    )?;
    let response = content.render_unsigned_response(&format!("<a:EncryptedAssertion>{sealed}</a:EncryptedAssertion>"));
    let page = post_cross_site(&fixture, &mut browser, &build_form("/saml/SSO", "SAMLResponse", &response)).await?;
    let tokens = fixture.finish_sign_in(&mut browser, page).await?;
    ensure!(
        token_groups(&tokens)? == "/uni /uni/atlas"
            && decode_claims(&tokens.id_token)?["acr"] == "https://refeds.org/profile/mfa"
    );
    // The principal name is ignored, because its domain does not belong to the IdP.
    ensure!(fixture.get_user("mira").await?["assurance"] == json!([high]));

    let reauthentication_url =
        fixture.portal.authorization_url(SCOPE, &[("aarc_idp_hint", &entity_id(0)), ("prompt", "login")]);
    for (signed_in_since, is_enough) in [(600, false), (0, true)] {
        let page = browser.open(&reauthentication_url).await?;
        ensure!(decode_message(&page, "SAMLRequest")?.contains(r#"ForceAuthn="true""#));
        let content = SamlResponseBuilder {
            authn_age_seconds: signed_in_since,
            ..response_for(0, &page)?.with_attributes(&attributes)
        };
        let page = post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
        ensure!(page_contains(&page, "is not recent enough") != is_enough, "{page:?}");
    }
    fixture.update_source("uni", &json!({ "authn_contexts": "https://refeds.org/profile/mfa" })).await?;
    ensure!(page_contains(&log_in_at_idp(&fixture, 0, &key, &attributes).await?.1, "could not be accepted"));
    let (mut browser, content) = start_login(&fixture, 0).await?;
    let error_form = build_form(
        "/saml/SSO",
        "SAMLResponse",
        &content.render_unsigned_response("").replace("status:Success", "status:Responder"),
    );
    ensure!(page_contains(&post_cross_site(&fixture, &mut browser, &error_form).await?, "was not completed"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn entra_id_and_okta_users_get_their_names_with_the_preset() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({ "trust_addresses": "true" })).await?;
    let claim = |name| format!("http://schemas.xmlsoap.org/ws/2005/05/identity/claims/{name}");
    let [email, surname] = ["emailaddress", "surname"].map(claim);
    for (format, name_id, attributes, user_name) in [
        ("1.1:nameid-format:emailAddress", "mira@u0.example", &[][..], "mira@u0.example"),
        ("1.1:nameid-format:unspecified", "okta4711", &[], "okta4711"),
        (
            "2.0:nameid-format:persistent",
            "x9/Z+q==",
            &[(email.as_str(), "jo@u0.example"), (surname.as_str(), "Berg")],
            "jo@u0.example",
        ),
    ] {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        let content =
            SamlResponseBuilder { name_id: ("transient", name_id.to_owned()), ..content.with_attributes(attributes) };
        let assertion = content.render_signable_assertion().replace("2.0:nameid-format:transient", format);
        let form = build_form("/saml/SSO", "SAMLResponse", &content.render_unsigned_response(&key.sign(&assertion)?));
        let page = post_cross_site(&fixture, &mut browser, &form).await?;
        ensure!(is_signed_in(&mut browser).await?, "{format}: {page:?}");
        let user = fixture.get_user(user_name).await?;
        ensure!(!user_name.contains('@') || user["emails"][0]["value"] == user_name, "{user}");
        ensure!(attributes.is_empty() || user.to_string().contains("Berg"), "{user}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn email_name_id_identifies_a_user_only_if_nothing_better_is_sent() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({ "user_name_from": "uid" })).await?;
    let sign_in_as = async |email: &str, attributes: &[(&str, &str)]| {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        let content =
            SamlResponseBuilder { name_id: ("transient", email.to_owned()), ..content.with_attributes(attributes) };
        let assertion = content
            .render_signable_assertion()
            .replace("2.0:nameid-format:transient", "1.1:nameid-format:emailAddress");
        let form = build_form("/saml/SSO", "SAMLResponse", &content.render_unsigned_response(&key.sign(&assertion)?));
        let page = post_cross_site(&fixture, &mut browser, &form).await?;
        sub_claim(&fixture.finish_sign_in(&mut browser, page).await?)
    };
    let first = sign_in_as("office@u0.example", &[(SUBJECT_ID, "1@u0.example"), ("uid", "ada")]).await?;
    ensure!(sign_in_as("office@u0.example", &[(SUBJECT_ID, "2@u0.example"), ("uid", "ben")]).await? != first);
    sign_in_as("office@u0.example", &[("uid", "office")]).await?;
    ensure!(sign_in_as("office@u0.example", &[(SUBJECT_ID, "1@u0.example"), ("uid", "ada")]).await? == first);

    // A user keeps their account when the IdP begins to send a better identifier.
    let mira = sign_in_as("mira@u0.example", &[("uid", "mira")]).await?;
    ensure!(sign_in_as("mira@u0.example", &[(SUBJECT_ID, "3@u0.example"), ("uid", "mira")]).await? == mira);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn assertion_in_advice_is_ignored() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let (mut browser, content) = start_login(&fixture, 0).await?;
    let advice = SamlResponseBuilder::new(0, "", "", "").with_attributes(&[(EPPN, "root@u0.example")]);
    let advice = format!("<a:Advice>{}</a:Advice><a:AuthnStatement", advice.render_unsigned_assertion());
    let content = content.with_attributes(&[MIRA]);
    let assertion = key.sign(&content.render_signable_assertion().replace("<a:AuthnStatement", &advice))?;
    let form = build_form("/saml/SSO", "SAMLResponse", &content.render_unsigned_response(&assertion));
    let page = post_cross_site(&fixture, &mut browser, &form).await?;
    ensure!(sub_claim(&fixture.finish_sign_in(&mut browser, page).await?)? == fixture.get_user(MIRA.1).await?["id"]);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn indigo_alias_in_id_from_finds_an_imported_link() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({ "id_from": "cernPersonId" })).await?;
    let attribute = "http://schemas.xmlsoap.org/claims/PersonID";
    let mira = TestUser::create(fixture.admin(), &fixture.realm, "mira").await?;
    let issuer = entity_id(0);
    fixture.woadctl(&format!(
        "user linked-account add main mira --kind saml --issuer {issuer} --subject {attribute}:4711"
    ))?;
    ensure!(sub_claim(&sign_in(&fixture, 0, &key, &[(attribute, "4711")]).await?)? == mira.id.as_str());
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clock_may_be_five_minutes_off() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    for (clock_skew_seconds, is_accepted) in [(90, true), (290, true), (600, false)] {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        let content = SamlResponseBuilder { clock_skew_seconds, ..content.with_attributes(&[MIRA]) };
        post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
        ensure!(is_signed_in(&mut browser).await? == is_accepted, "{clock_skew_seconds}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rejections_are_logged_with_their_idp_and_its_own_refusal_is_shown() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let (mut browser, content) = start_login(&fixture, 0).await?;
    let declined = build_failure_form(&content, "AuthnFailed", "Account &lt;b&gt; locked");
    let page = post_cross_site(&fixture, &mut browser, &declined).await?;
    assert_rejected(&page, 403, "Responder, AuthnFailed: Account <b> locked")?;
    ensure!(!page.response()?.body.contains("<b>"));
    // The status is not signed, so it is shown only to the browser that made the request.
    let page = post_cross_site(&fixture, &mut start_login(&fixture, 0).await?.0, &declined).await?;
    assert_rejected(&page, 403, "did not request it")?;

    let (mut browser, content) = start_login(&fixture, 0).await?;
    let from_the_future = SamlResponseBuilder { clock_skew_seconds: 600, ..content };
    post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &from_the_future)?).await?;
    log_in_at_idp(&fixture, 0, &key, &[]).await?;
    let node = fixture.cluster.node(0)?;
    for reason in ["AuthnFailed", "clock ahead", "which id_from specifies"] {
        let names_sender = |line: &str| line.contains(reason) && line.contains(&entity_id(0)) && line.contains("uni");
        eventually(reason, TIMEOUT, async || node.log().lines().any(names_sender).then_some(())).await?;
    }
    fixture.cluster.finish().await
}

fn build_logout_request(fixture: &Fixture, id: &str, session: &str) -> String {
    let issuer = entity_id(0);
    let to = &fixture.realm.issuer;
    let now = saml::format_instant(0);
    let signature = saml::signature_template(id);
    format!(
        r#"<LogoutRequest xmlns="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion" ID="{id}"
 Destination="{to}/saml/SingleLogout" IssueInstant="{now}" Version="2.0"><a:Issuer>{issuer}</a:Issuer>{signature}
<a:NameID>_once</a:NameID><SessionIndex>{session}</SessionIndex></LogoutRequest>"#
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn single_logout_finds_the_session_by_name_and_index_without_a_cookie() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let mut browsers = Vec::new();
    for session in ["_desk", "_phone"] {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        post_cross_site(
            &fixture,
            &mut browser,
            &build_signed_form(
                &key,
                &SamlResponseBuilder { session_index: session, ..content.with_attributes(&[MIRA]) },
            )?,
        )
        .await?;
        browsers.push(browser);
    }
    let send = async |request: &str| {
        fixture
            .browser()
            .submit(&build_form("/saml/SingleLogout", "SAMLRequest", request).with("RelayState", "r"))
            .await
    };
    let request = build_logout_request(&fixture, "_out", "_desk");
    assert_rejected(&send(&request.replace(&saml::signature_template("_out"), "")).await?, 403, "not signed")?;
    ensure!(is_signed_in(&mut browsers[0]).await?);
    let request = key.sign(&request)?;
    let page = send(&request).await?;
    ensure!(
        decode_message(&page, "SAMLResponse")?.contains(r#"InResponseTo="_out""#)
            && page.parameter("RelayState") == "r"
    );
    ensure!(!is_signed_in(&mut browsers[0]).await? && is_signed_in(&mut browsers[1]).await?);
    assert_rejected(&send(&request).await?, 403, "already been used")?;

    let phone = &mut browsers[1];
    let confirmation = phone.open("/logout").await?.form("csrf")?;
    let page = phone.submit(&confirmation).await?;
    let redirect = BrowserPage::ExternalRedirect(unescape_html(text_between(
        &page.response()?.body,
        "class=\"button outline\" href=\"",
        "\"",
    )?));
    ensure!(
        decode_message(&redirect, "SAMLRequest")?.contains(">_once</saml:NameID><samlp:SessionIndex>_phone<")
            && !is_signed_in(phone).await?
    );
    fixture.cluster.finish().await
}
