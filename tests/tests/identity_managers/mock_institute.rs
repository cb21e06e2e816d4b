//! An institute that says what a test tells it to. It needs no server: all that it sends travels with the browser.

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

/// The message in the address at which a browser was sent away.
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

/// What an institute would say to the request with which a browser was sent there.
pub(crate) fn answering(institute: usize, page: &Page) -> Result<Saying> {
    let request = message(page, "SAMLRequest")?;
    let (us, consumer) = (between(&request, "<saml:Issuer>", "<")?, between(&request, "ServiceURL=\"", "\"")?);
    Ok(Saying::new(institute, us, consumer, between(&request, " ID=\"", "\"")?))
}

pub(crate) fn form(action: &str, field: &str, xml: &str) -> Form {
    Form { action: action.to_owned(), fields: vec![(field.to_owned(), BASE64_STANDARD.encode(xml))] }
}

/// The form with a signed assertion.
pub(crate) fn signed(key: &SamlKey, saying: &Saying) -> Result<Form> {
    Ok(form("/saml/SSO", "SAMLResponse", &saying.response(&key.sign(&saying.assertion(true))?, false)))
}

/// Posts a form as from another site: without cookies, which come only with the redirect.
pub(crate) async fn post(world: &World, browser: &mut Browser, form: &Form) -> Result<Page> {
    let answer = world.browser().fetch(Method::POST, &form.action, Some(&form.fields)).await?;
    if answer.status == 303 {
        return browser.open(answer.header("location")).await;
    }
    Ok(Page::Shown { path: form.action.clone(), answer })
}

/// A new browser on its way to the portal, sent to an institute.
pub(crate) async fn depart(world: &World, institute: usize) -> Result<(Browser, Saying)> {
    let mut browser = world.browser();
    let page = browser
        .open(&world.portal.authorize(SCOPE, &[("aarc_idp_hint", &woad_tests::saml::entity_id(institute))]))
        .await?;
    Ok((browser, answering(institute, &page)?))
}

/// There and back, with these attributes.
pub(crate) async fn visit(
    world: &World,
    (institute, key): (usize, &SamlKey),
    attributes: &[(&str, &str)],
) -> Result<(Browser, Page)> {
    let (mut browser, saying) = depart(world, institute).await?;
    let page = post(world, &mut browser, &signed(key, &saying.with(attributes))?).await?;
    Ok((browser, page))
}

/// The same, on to the portal's tokens.
pub(crate) async fn sign_in(world: &World, at: (usize, &SamlKey), attributes: &[(&str, &str)]) -> Result<Tokens> {
    let (mut browser, page) = visit(world, at, attributes).await?;
    world.tokens(&mut browser, page).await
}
