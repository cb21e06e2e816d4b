//! A mock SAML IdP that asserts whatever the test chooses. It needs no server, because the browser carries all its
//! messages.

use std::io::Read as _;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::read::DeflateDecoder;
use http::Method;
use woad_tests::saml::{SamlKey, Saying};
use woad_tests::{Browser, Form, Page, Tokens};

use crate::world::{SCOPE, World};

pub(crate) const EPPN: &str = "urn:oid:1.3.6.1.4.1.5923.1.1.1.6";
pub(crate) const SUBJECT_ID: &str = "urn:oasis:names:tc:SAML:attribute:subject-id";

/// Decodes the SAML message in the URL to which the browser was redirected.
pub(crate) fn message(page: &Page, parameter: &str) -> Result<String> {
    page.left()?;
    let mut xml = String::new();
    DeflateDecoder::new(&BASE64_STANDARD.decode(page.parameter(parameter))?[..]).read_to_string(&mut xml)?;
    Ok(xml)
}

pub(crate) fn between<'a>(text: &'a str, before: &str, after: &str) -> Result<&'a str> {
    let rest = text.split_once(before).with_context(|| format!("no {before} in {text}"))?.1;
    Ok(rest.split_once(after).map_or(rest, |(found, _)| found))
}

/// Builds the IdP's response to the request with which the browser was redirected to it.
pub(crate) fn answering(institute: usize, page: &Page) -> Result<Saying> {
    let request = message(page, "SAMLRequest")?;
    let (us, consumer) = (between(&request, "<saml:Issuer>", "<")?, between(&request, "ServiceURL=\"", "\"")?);
    Ok(Saying::new(institute, us, consumer, between(&request, " ID=\"", "\"")?))
}

pub(crate) fn form(action: &str, field: &str, xml: &str) -> Form {
    Form { action: action.to_owned(), fields: vec![(field.to_owned(), BASE64_STANDARD.encode(xml))] }
}

/// Builds the form that posts a response with a signed assertion.
pub(crate) fn signed(key: &SamlKey, saying: &Saying) -> Result<Form> {
    Ok(form("/saml/SSO", "SAMLResponse", &saying.response(&key.sign(&saying.assertion(true))?, false)))
}

/// Posts a form as if from another site: without cookies, which are sent only after the redirect.
pub(crate) async fn post(world: &World, browser: &mut Browser, form: &Form) -> Result<Page> {
    let answer = world.browser().fetch(Method::POST, &form.action, Some(&form.fields)).await?;
    if answer.status == 303 {
        return browser.open(answer.header("location")).await;
    }
    Ok(Page::Shown { path: form.action.clone(), answer })
}

/// Starts a sign-in to the portal in a new browser, up to the redirect to the IdP.
pub(crate) async fn depart(world: &World, institute: usize) -> Result<(Browser, Saying)> {
    let mut browser = world.browser();
    let page = browser
        .open(&world.portal.authorize(SCOPE, &[("aarc_idp_hint", &woad_tests::saml::entity_id(institute))]))
        .await?;
    Ok((browser, answering(institute, &page)?))
}

/// Makes the round trip to the IdP and back; the IdP asserts the given attributes.
pub(crate) async fn visit(
    world: &World,
    (institute, key): (usize, &SamlKey),
    attributes: &[(&str, &str)],
) -> Result<(Browser, Page)> {
    let (mut browser, saying) = depart(world, institute).await?;
    let page = post(world, &mut browser, &signed(key, &saying.with(attributes))?).await?;
    Ok((browser, page))
}

/// Makes the round trip to the IdP and returns the portal's tokens.
pub(crate) async fn sign_in(world: &World, at: (usize, &SamlKey), attributes: &[(&str, &str)]) -> Result<Tokens> {
    let (mut browser, page) = visit(world, at, attributes).await?;
    world.tokens(&mut browser, page).await
}
