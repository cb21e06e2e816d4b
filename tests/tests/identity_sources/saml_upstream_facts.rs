//! Tests that what a SAML IdP says about a sign-in reaches applications, and that their needs reach the IdP.

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder, entity_id, format_instant};
use woad_tests::{Browser, BrowserPage, skip_test, unescape_html};

use crate::fixture::{Fixture, SCOPE, as_text, decode_claims};
use crate::mock_saml_idp::{
    EPPN, assert_rejected, build_failure_form, build_form, build_signed_form, decode_message, is_signed_in,
    post_cross_site, response_for, start_login, start_with_idp, text_between,
};

const MIRA: [(&str, &str); 1] = [(EPPN, "mira@u0.example")];
const PASSWORD_CLASS: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport";
const KERBEROS_CLASS: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:Kerberos";
const CERTIFICATE_CLASS: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:X509";
const TOKEN_CLASS: &str = "urn:oasis:names:tc:SAML:2.0:ac:classes:TimeSyncToken";
const MICROSOFT_MFA_CLASS: &str = "http://schemas.microsoft.com/claims/multipleauthn";
const MFA_CLASS: &str = "https://refeds.org/profile/mfa";
const SP_METADATA: &str = r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:wiki">
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol"><AssertionConsumerService index="1"
 Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://wiki.example/in"/></SPSSODescriptor></EntityDescriptor>"#;

async fn sign_in_with_class(fixture: &Fixture, key: &SamlKey, authn_context: &'static str) -> Result<Browser> {
    let (mut browser, content) = start_login(fixture, 0).await?;
    let content = SamlResponseBuilder { authn_context, ..content.with_attributes(&MIRA) };
    post_cross_site(fixture, &mut browser, &build_signed_form(key, &content)?).await?;
    Ok(browser)
}

/// Requests exactly this class as the application `wiki`. Returns the class in the response, or `None` if the response
/// has no assertion.
async fn request_class(browser: &mut Browser, class: &str) -> Result<Option<String>> {
    let request = format!(
        r#"<AuthnRequest xmlns="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:a="urn:oasis:names:tc:SAML:2.0:assertion"
 ID="_1" Version="2.0" IssueInstant="{}"><a:Issuer>urn:wiki</a:Issuer><RequestedAuthnContext Comparison="exact">
<a:AuthnContextClassRef>{class}</a:AuthnContextClassRef></RequestedAuthnContext></AuthnRequest>"#,
        format_instant(0)
    );
    let page = browser.submit(&build_form("/saml/idp/sso", "SAMLRequest", &request)).await?;
    let response = String::from_utf8(BASE64_STANDARD.decode(page.form("SAMLResponse")?.value("SAMLResponse"))?)?;
    Ok(text_between(&response, "<saml:AuthnContextClassRef>", "<").ok().map(str::to_owned))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn saml_application_gets_the_class_that_the_idp_asserted() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let wiki = json!({ "client_name": "Wiki", "scope": "openid", "approved_for_everybody": true, "saml_metadata": SP_METADATA });
    fixture.call("POST", "/clients", &json!({ "client_id": "wiki", "client": wiki })).await?.expect_status(201)?;
    for (asserted, requested, expected) in [
        (PASSWORD_CLASS, PASSWORD_CLASS, Some(PASSWORD_CLASS)),
        (KERBEROS_CLASS, KERBEROS_CLASS, Some(KERBEROS_CLASS)),
        (KERBEROS_CLASS, PASSWORD_CLASS, None),
        (MFA_CLASS, PASSWORD_CLASS, Some(MFA_CLASS)),
        (MICROSOFT_MFA_CLASS, PASSWORD_CLASS, None),
        (CERTIFICATE_CLASS, CERTIFICATE_CLASS, None),
        (TOKEN_CLASS, TOKEN_CLASS, None),
    ] {
        let mut browser = sign_in_with_class(&fixture, &key, asserted).await?;
        ensure!(request_class(&mut browser, requested).await?.as_deref() == expected, "{asserted} for {requested}");
    }
    fixture.woadctl("client update main wiki --saml-minimum-context")?;
    for (asserted, expected) in [
        (KERBEROS_CLASS, KERBEROS_CLASS),
        (MFA_CLASS, MFA_CLASS),
        // The source's settings do not accept this class as proof of a second factor.
        (MICROSOFT_MFA_CLASS, "urn:oasis:names:tc:SAML:2.0:ac:classes:unspecified"),
    ] {
        let mut browser = sign_in_with_class(&fixture, &key, asserted).await?;
        ensure!(request_class(&mut browser, PASSWORD_CLASS).await?.as_deref() == Some(expected), "{asserted}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_expires_when_the_idp_says_so() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let sign_in_until = async |offset_seconds| {
        let (mut browser, content) = start_login(&fixture, 0).await?;
        let content = content.with_attributes(&MIRA);
        let statement = format!(r#"<a:AuthnStatement SessionNotOnOrAfter="{}""#, format_instant(offset_seconds));
        let assertion = key.sign(&content.render_signable_assertion().replace("<a:AuthnStatement", &statement))?;
        let form = build_form("/saml/SSO", "SAMLResponse", &content.render_unsigned_response(&assertion));
        let page = post_cross_site(&fixture, &mut browser, &form).await?;
        anyhow::Ok((browser, page))
    };
    assert_rejected(&sign_in_until(-3600).await?.1, 403, "SessionNotOnOrAfter")?;
    let before_ms = saml::unix_now() * 1000;
    ensure!(is_signed_in(&mut sign_in_until(60).await?.0).await?);
    let user = fixture.get_user(MIRA[0].1).await?;
    let sessions =
        fixture.call("GET", &format!("/users/{}/sessions", as_text(&user["id"])), &Value::Null).await?.json()?;
    // The session lasts for the minute and the tolerated clock skew.
    let expected_ms = before_ms + 360_000..=(saml::unix_now() + 361) * 1000;
    ensure!(sessions["sessions"][0]["ends_ms"].as_u64().is_some_and(|ms| expected_ms.contains(&ms)), "{sessions}");
    fixture.cluster.finish().await
}

fn requested_classes(page: &BrowserPage) -> Result<Vec<String>> {
    let request = decode_message(page, "SAMLRequest")?;
    let classes = request.split("<saml:AuthnContextClassRef>").skip(1).filter_map(|rest| rest.split('<').next());
    Ok(classes.map(str::to_owned).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idp_is_asked_for_a_second_factor_but_need_not_have_one() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &json!({})).await?;
    let url = |acr| fixture.portal.authorization_url(SCOPE, &[("aarc_idp_hint", &entity_id(0)), ("acr_values", acr)]);
    ensure!(requested_classes(&fixture.browser().open(&url(PASSWORD_CLASS)).await?)?.is_empty());

    let mut browser = fixture.browser();
    let page = browser.open(&url(MFA_CLASS)).await?;
    let classes = requested_classes(&page)?;
    ensure!(classes.first().is_some_and(|first| first == MFA_CLASS) && classes.contains(&PASSWORD_CLASS.into()));
    let content = SamlResponseBuilder { authn_context: MFA_CLASS, ..response_for(0, &page)?.with_attributes(&MIRA) };
    let page = post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
    ensure!(decode_claims(&fixture.finish_sign_in(&mut browser, page).await?.id_token)?["acr"] == MFA_CLASS);

    // A user who is already signed in with one factor is sent back to the IdP.
    let mut browser = sign_in_with_class(&fixture, &key, PASSWORD_CLASS).await?;
    let step_up = browser.open(&url(MFA_CLASS)).await?;
    let link = unescape_html(text_between(&step_up.response()?.body, "class=\"button outline\" href=\"", "\"")?);
    let page = browser.open(&link).await?;
    ensure!(requested_classes(&page)? == classes);

    // If the IdP responds with its earlier sign-in, the user adds a factor here.
    let content = SamlResponseBuilder { authn_age_seconds: 120, ..response_for(0, &page)?.with_attributes(&MIRA) };
    let page = post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
    ensure!(page.has_input("code"), "{page:?}");

    // An IdP that knows none of the classes is asked again without them, and the user adds a factor here.
    for signs_in in [true, false] {
        let mut browser = fixture.browser();
        let declined =
            |page: &BrowserPage| anyhow::Ok(build_failure_form(&response_for(0, page)?, "NoAuthnContext", ""));
        let page = browser.open(&url(MFA_CLASS)).await?;
        let page = post_cross_site(&fixture, &mut browser, &declined(&page)?).await?;
        ensure!(requested_classes(&page)?.is_empty());
        if signs_in {
            let form = build_signed_form(&key, &response_for(0, &page)?.with_attributes(&MIRA))?;
            let page = post_cross_site(&fixture, &mut browser, &form).await?;
            ensure!(page.has_input("code"), "{page:?}");
        } else {
            assert_rejected(&post_cross_site(&fixture, &mut browser, &declined(&page)?).await?, 403, "NoAuthnContext")?;
        }
    }
    fixture.cluster.finish().await
}
