//! Tests what a SAML service provider may request, and that tampering with its requests in transit gains nothing.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::Method;
use serde_json::{Value, json};
use woad_test_authenticator::App;
use woad_tests::saml::{self, SamlKey, instant};
use woad_tests::{Answer, Browser, Form, Page, not_exercised};

use crate::world::World;

const SPACES: &str =
    r#"xmlns:samlp="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:saml="urn:oasis:names:tc:SAML:2.0:assertion""#;
const MFA: &str = "<samlp:RequestedAuthnContext><saml:AuthnContextClassRef>https://refeds.org/profile/mfa\
                   </saml:AuthnContextClassRef></samlp:RequestedAuthnContext>";

fn metadata(name: &str, key: &SamlKey, signs: bool) -> String {
    let certificate: String = key.certificate.lines().filter(|line| !line.starts_with('-')).collect();
    format!(
        r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:{name}">
        <SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol" AuthnRequestsSigned="{signs}">
        <KeyDescriptor><KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#"><X509Data><X509Certificate>{certificate}</X509Certificate>
        </X509Data></KeyInfo></KeyDescriptor>
        <SingleLogoutService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="https://{name}.example/out"/>
        <AssertionConsumerService index="1" Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://{name}.example/in"/>
        </SPSSODescriptor></EntityDescriptor>"#
    )
}

async fn add(world: &World, id: &str, more: Value) -> Result<Answer> {
    let mut client = json!({ "client_name": id, "scope": "openid profile email", "approved_for_everybody": true });
    client.as_object_mut().context("no object")?.extend(more.as_object().cloned().unwrap_or_default());
    let body = json!({ "client_id": id, "client": client }).to_string();
    world.cluster.nodes[0].admin.send("POST", "/v1/realms/main/clients", "application/json", body.into()).await
}

fn message(kind: &str, from: &str, attributes: &str, content: &str) -> String {
    let now = instant(0);
    format!(
        r#"<samlp:{kind} {SPACES} ID="_1" Version="2.0" IssueInstant="{now}" {attributes}><saml:Issuer>urn:{from}</saml:Issuer>{content}</samlp:{kind}>"#
    )
}

fn form(path: &str, message: &str) -> Form {
    let fields = [("SAMLRequest", BASE64_STANDARD.encode(message)), ("RelayState", "/a?b=\"c\"".to_owned())];
    Form { action: format!("/saml/idp/{path}"), fields: fields.map(|(name, value)| (name.to_owned(), value)).into() }
}

fn asking(attributes: &str, content: &str) -> Form {
    form("sso", &message("AuthnRequest", "wiki", attributes, content))
}

/// Decodes the SAML response that a page posts.
fn response(page: &Page) -> Result<String> {
    Ok(String::from_utf8(BASE64_STANDARD.decode(page.form("SAMLResponse")?.value("SAMLResponse"))?)?)
}

fn refused_as(page: &Page, status: &str) -> Result<()> {
    let response = response(page)?;
    ensure!(response.contains(&format!("status:{status}")) && !response.contains("<saml:Assertion"), "{response}");
    Ok(())
}

/// Sends one request and returns its redirect location.
async fn redirect(browser: &mut Browser, path: &str, form: Option<&Form>) -> Result<String> {
    let answer =
        browser.fetch(form.map_or(Method::GET, |_| Method::POST), path, form.map(|form| &form.fields[..])).await?;
    Ok(answer.expect(303)?.header("location").to_owned())
}

/// Registers the service providers `wiki` and `shop` and signs in to the first. Returns the fixture, the browser and
/// the SAML response.
async fn scene(keys: [&SamlKey; 2]) -> Result<(World, Browser, String)> {
    let world = World::new().await?;
    for ((name, signs), key) in [("wiki", false), ("shop", true)].into_iter().zip(keys) {
        add(&world, name, json!({ "saml_metadata": metadata(name, key, signs) })).await?.expect(201)?;
    }
    let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
    refused_as(&browser.submit(&asking(r#"IsPassive="true""#, "")).await?, "NoPassive")?;
    let page = browser.submit(&asking(r#"AssertionConsumerServiceIndex="1""#, "")).await?;
    let page = browser.log_in(page, "alice", &world.person.password).await?;
    let posted = page.form("SAMLResponse")?;
    ensure!(posted.action == "https://wiki.example/in" && posted.value("RelayState") == "/a?b=\"c\"");
    Ok((world, browser, response(&page)?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_changed_request_gains_neither_another_address_nor_a_weaker_sign_in() -> Result<()> {
    let key = SamlKey::new()?;
    let (world, mut browser, first) = scene([&key, &key]).await?;
    ensure!(first.contains(&format!(">{}</saml:NameID>", world.person.id)) && first.contains(r#"InResponseTo="_1""#));
    for (form, words) in [
        (asking(r#"AssertionConsumerServiceURL="https://shop.example/in""#, ""), "AssertionConsumerServiceURL"),
        (asking(r#"Destination="https://other.example/sso""#, ""), "Destination"),
        (form("sso", &message("AuthnRequest", "shop", "", "")), "not signed"),
        (form("sso", &message("AuthnRequest", "stranger", "", "")), "no application"),
        (form("sso", "<!DOCTYPE a><a/>"), "DOCTYPE"),
    ] {
        let page = browser.submit(&form).await?;
        ensure!(page.answer()?.status >= 400 && page.answer()?.body.contains(words), "{page:?}");
    }
    for (form, parameter, page, status) in [
        (asking("", MFA), "&acr_values=", "/login/", "NoAuthnContext"),
        (asking(r#"ForceAuthn="true""#, ""), "&prompt=", "/login?", "RequestDenied"),
    ] {
        let address = redirect(&mut browser, &form.action, Some(&form)).await?;
        ensure!(redirect(&mut browser, &address, None).await?.starts_with(page));
        refused_as(&browser.open(address.split_once(parameter).context("not asked for")?.0).await?, status)?;
    }
    refused_as(
        &browser.submit(&asking("", r#"<samlp:NameIDPolicy Format="urn:other"/>"#)).await?,
        "InvalidNameIDPolicy",
    )?;

    // The code passed between Woad's own pages is valid once, and only in its browser.
    let address = redirect(&mut browser, "/saml/idp/start/shop", None).await?;
    let answer = redirect(&mut browser, &address, None).await?;
    let mut thief = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
    ensure!(response(&thief.open(&answer).await?).is_err());
    let unasked = response(&browser.open(&answer).await?)?;
    ensure!(unasked.contains("<saml:Audience>urn:shop<") && !unasked.contains("InResponseTo"), "{unasked}");
    ensure!(response(&browser.open(&answer).await?).is_err());

    let twin = || json!({ "saml_metadata": metadata("shop", &key, false) });
    ensure!(add(&world, "twin", twin()).await?.expect(400)?.body.contains("no other client"));
    world.cluster.nodes[0]
        .admin
        .send("DELETE", "/v1/realms/main/clients/shop", "application/json", Vec::new().into())
        .await?;
    add(&world, "twin", twin()).await?.expect(201)?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_application_that_asks_for_a_second_factor_gets_one() -> Result<()> {
    let key = SamlKey::new()?;
    let (world, mut browser, first) = scene([&key, &key]).await?;
    ensure!(first.contains(":PasswordProtectedTransport</saml:AuthnContextClassRef>"), "{first}");
    let page = browser.submit(&asking("", MFA)).await?;
    let app = App::of_page(&page.answer()?.body).context("no app is offered")?;
    browser.submit(&page.form("code")?.with("code", &app.code_in(0))).await?;
    // A service provider that requests password authentication gets that class in the response.
    let password = MFA.replace("https://refeds.org/profile/mfa", "urn:oasis:names:tc:SAML:2.0:ac:classes:Password");
    for (asked, class) in [(MFA, "/mfa"), ("", "/mfa"), (&password, ":Password")] {
        let told = response(&browser.submit(&asking("", asked)).await?)?;
        ensure!(told.contains(&format!("{class}</saml:AuthnContextClassRef>")), "{told}");
    }
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_application_that_was_told_of_a_session_ends_it() -> Result<()> {
    if !saml::is_installed() {
        return not_exercised("xmlsec1 is not installed");
    }
    let (wiki, shop) = (SamlKey::new()?, SamlKey::new()?);
    let (world, mut browser, first) = scene([&wiki, &shop]).await?;
    let index = first.split("SessionIndex=\"").nth(1).and_then(|rest| rest.split('"').next()).context("no index")?;
    let destination = format!("Destination=\"{}/saml/idp/logout\"", world.realm.issuer);
    let id = world.person.id.as_str();
    for (from, key, name, ends) in [
        ("wiki", None, id, false),
        ("wiki", Some(&shop), id, false),
        ("shop", Some(&shop), id, false),
        ("wiki", Some(&wiki), "somebody-else", false),
        ("wiki", Some(&wiki), id, true),
    ] {
        let signature = key.map(|_| saml::signature("_1")).unwrap_or_default();
        let content =
            format!("{signature}<saml:NameID>{name}</saml:NameID><samlp:SessionIndex>{index}</samlp:SessionIndex>");
        let request = message("LogoutRequest", from, &destination, &content);
        let request = key.map_or_else(|| Ok(request.clone()), |key| key.sign(&request))?;
        // A request posted from another site arrives without cookies.
        let page =
            Browser::new(&world.cluster.endpoints(), &world.realm.issuer).submit(&form("logout", &request)).await?;
        ensure!(browser.open("/account").await?.answer()?.body.contains("Sign out") != ends, "{from} {name}: {page:?}");
        ensure!(!ends || page.left()?.starts_with("https://wiki.example/out?SAMLResponse="));
    }
    world.cluster.finish().await
}
