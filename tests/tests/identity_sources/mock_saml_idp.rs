//! A mock SAML IdP that asserts whatever the test chooses. It needs no server, because the browser carries all its
//! messages.

use std::io::Read as _;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::read::DeflateDecoder;
use http::Method;
use serde_json::{Value, json};
use woad_tests::saml::{SamlKey, SamlResponseBuilder, entity_descriptor};
use woad_tests::{Browser, BrowserPage, HtmlForm, TokenSet};

use crate::fixture::{Fixture, SCOPE, decode_claims, merge, page_contains};

pub(crate) const EPPN: &str = "urn:oid:1.3.6.1.4.1.5923.1.1.1.6";
pub(crate) const SUBJECT_ID: &str = "urn:oasis:names:tc:SAML:attribute:subject-id";

/// Decodes the SAML message in the URL to which the browser was redirected.
pub(crate) fn decode_message(page: &BrowserPage, parameter: &str) -> Result<String> {
    page.redirect_url()?;
    let mut xml = String::new();
    DeflateDecoder::new(&BASE64_STANDARD.decode(page.parameter(parameter))?[..]).read_to_string(&mut xml)?;
    Ok(xml)
}

pub(crate) fn text_between<'a>(text: &'a str, before: &str, after: &str) -> Result<&'a str> {
    let rest = text.split_once(before).with_context(|| format!("no {before} in {text}"))?.1;
    Ok(rest.split_once(after).map_or(rest, |(between, _)| between))
}

/// Builds the IdP's response to the request with which the browser was redirected to it.
pub(crate) fn response_for(idp: usize, page: &BrowserPage) -> Result<SamlResponseBuilder> {
    let request = decode_message(page, "SAMLRequest")?;
    let audience = text_between(&request, "<saml:Issuer>", "<")?;
    let acs_url = text_between(&request, "ServiceURL=\"", "\"")?;
    Ok(SamlResponseBuilder::new(idp, audience, acs_url, text_between(&request, " ID=\"", "\"")?))
}

pub(crate) fn build_form(action: &str, field: &str, xml: &str) -> HtmlForm {
    HtmlForm { action: action.to_owned(), fields: vec![(field.to_owned(), BASE64_STANDARD.encode(xml))] }
}

/// Builds the form that posts a response with a signed assertion.
pub(crate) fn build_signed_form(key: &SamlKey, content: &SamlResponseBuilder) -> Result<HtmlForm> {
    Ok(build_form(
        "/saml/SSO",
        "SAMLResponse",
        &content.render_unsigned_response(&key.sign(&content.render_signable_assertion())?),
    ))
}

/// Builds the form that posts a failure with this second-level status code and message, which is XML.
pub(crate) fn build_failure_form(content: &SamlResponseBuilder, code: &str, message: &str) -> HtmlForm {
    let status = format!(
        r#"status:Responder"><p:StatusCode Value="urn:oasis:names:tc:SAML:2.0:status:{code}"/></p:StatusCode>
<p:StatusMessage>{message}</p:StatusMessage>"#
    );
    build_form(
        "/saml/SSO",
        "SAMLResponse",
        &content.render_unsigned_response("").replace(r#"status:Success"/>"#, &status),
    )
}

/// Posts a form as if from another site: without cookies, which are sent only after the redirect.
pub(crate) async fn post_cross_site(fixture: &Fixture, browser: &mut Browser, form: &HtmlForm) -> Result<BrowserPage> {
    let response = fixture.browser().fetch(Method::POST, &form.action, Some(&form.fields)).await?;
    if response.status == 303 {
        return browser.open(response.header("location")).await;
    }
    Ok(BrowserPage::Rendered { path: form.action.clone(), response })
}

/// Starts a sign-in to the portal in a new browser, up to the redirect to the IdP.
pub(crate) async fn start_login(fixture: &Fixture, idp: usize) -> Result<(Browser, SamlResponseBuilder)> {
    let mut browser = fixture.browser();
    let page = browser
        .open(&fixture.portal.authorization_url(SCOPE, &[("aarc_idp_hint", &woad_tests::saml::entity_id(idp))]))
        .await?;
    Ok((browser, response_for(idp, &page)?))
}

/// Makes the round trip to the IdP and back; the IdP asserts the given attributes.
pub(crate) async fn log_in_at_idp(
    fixture: &Fixture,
    idp: usize,
    key: &SamlKey,
    attributes: &[(&str, &str)],
) -> Result<(Browser, BrowserPage)> {
    let (mut browser, content) = start_login(fixture, idp).await?;
    let page =
        post_cross_site(fixture, &mut browser, &build_signed_form(key, &content.with_attributes(attributes))?).await?;
    Ok((browser, page))
}

/// Makes the round trip to the IdP and returns the portal's tokens.
pub(crate) async fn sign_in(
    fixture: &Fixture,
    idp: usize,
    key: &SamlKey,
    attributes: &[(&str, &str)],
) -> Result<TokenSet> {
    let (mut browser, page) = log_in_at_idp(fixture, idp, key, attributes).await?;
    fixture.finish_sign_in(&mut browser, page).await
}

/// Starts a cluster with IdP 0 as the identity source `uni`.
pub(crate) async fn start_with_idp(nodes: usize, settings: &Value) -> Result<(Fixture, SamlKey)> {
    let fixture = Fixture::new(nodes).await?;
    let key = SamlKey::new()?;
    let defaults = json!({ "metadata": entity_descriptor(0, &[&key], &[]), "newcomers": "create", "saml_key": SamlKey::new()?.combined_pem() });
    fixture.create_source("uni", "saml", &merge(&defaults, settings)).await?;
    Ok((fixture, key))
}

pub(crate) fn sub_claim(tokens: &TokenSet) -> Result<Value> {
    Ok(decode_claims(&tokens.access_token)?["sub"].clone())
}

pub(crate) fn assert_rejected(page: &BrowserPage, status: u16, message_text: &str) -> Result<()> {
    ensure!(
        page.response()?.status == status && page_contains(page, message_text),
        "not {status} with {message_text}: {page:?}"
    );
    Ok(())
}

pub(crate) async fn is_signed_in(browser: &mut Browser) -> Result<bool> {
    Ok(!browser.open("/account").await?.has_input("username"))
}
