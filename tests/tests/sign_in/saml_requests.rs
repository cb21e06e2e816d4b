//! Tests what a SAML service provider may request, and that tampering with its requests in transit gains nothing.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use http::Method;
use serde_json::{Value, json};
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::saml::{self, SamlKey, format_instant};
use woad_tests::{Browser, BrowserPage, HtmlForm, HttpResponse, skip_test};

use crate::fixture::Fixture;

const NAMESPACES: &str =
    r#"xmlns:samlp="urn:oasis:names:tc:SAML:2.0:protocol" xmlns:saml="urn:oasis:names:tc:SAML:2.0:assertion""#;
const MFA_CONTEXT: &str = "<samlp:RequestedAuthnContext><saml:AuthnContextClassRef>https://refeds.org/profile/mfa\
                   </saml:AuthnContextClassRef></samlp:RequestedAuthnContext>";

fn sp_metadata(name: &str, key: &SamlKey, is_signing_requests: bool) -> String {
    let certificate: String = key.certificate.lines().filter(|line| !line.starts_with('-')).collect();
    format!(
        r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:{name}">
        <SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol" AuthnRequestsSigned="{is_signing_requests}">
        <KeyDescriptor><KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#"><X509Data><X509Certificate>{certificate}</X509Certificate>
        </X509Data></KeyInfo></KeyDescriptor>
        <SingleLogoutService Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect" Location="https://{name}.example/out"/>
        <AssertionConsumerService index="1" Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="https://{name}.example/in"/>
        </SPSSODescriptor></EntityDescriptor>"#
    )
}

async fn create_client(fixture: &Fixture, id: &str, extra: Value) -> Result<HttpResponse> {
    let mut client = json!({ "client_name": id, "scope": "openid profile email", "approved_for_everybody": true });
    client.as_object_mut().context("no object")?.extend(extra.as_object().cloned().unwrap_or_default());
    let body = json!({ "client_id": id, "client": client }).to_string();
    fixture.cluster.nodes[0].admin.send("POST", "/v1/realms/main/clients", "application/json", body.into()).await
}

fn build_message(kind: &str, from: &str, attributes: &str, content: &str) -> String {
    let now = format_instant(0);
    format!(
        r#"<samlp:{kind} {NAMESPACES} ID="_1" Version="2.0" IssueInstant="{now}" {attributes}><saml:Issuer>urn:{from}</saml:Issuer>{content}</samlp:{kind}>"#
    )
}

fn build_form(path: &str, message: &str) -> HtmlForm {
    let fields = [("SAMLRequest", BASE64_STANDARD.encode(message)), ("RelayState", "/a?b=\"c\"".to_owned())];
    HtmlForm {
        action: format!("/saml/idp/{path}"),
        fields: fields.map(|(name, value)| (name.to_owned(), value)).into(),
    }
}

fn authn_request_form(attributes: &str, content: &str) -> HtmlForm {
    build_form("sso", &build_message("AuthnRequest", "wiki", attributes, content))
}

/// Decodes the SAML response that a page posts.
fn decode_response(page: &BrowserPage) -> Result<String> {
    Ok(String::from_utf8(BASE64_STANDARD.decode(page.form("SAMLResponse")?.value("SAMLResponse"))?)?)
}

fn assert_error_status(page: &BrowserPage, status: &str) -> Result<()> {
    let response = decode_response(page)?;
    ensure!(response.contains(&format!("status:{status}")) && !response.contains("<saml:Assertion"), "{response}");
    Ok(())
}

/// Sends one request and returns its redirect location.
async fn fetch_redirect(browser: &mut Browser, path: &str, form: Option<&HtmlForm>) -> Result<String> {
    let reply =
        browser.fetch(form.map_or(Method::GET, |_| Method::POST), path, form.map(|form| &form.fields[..])).await?;
    Ok(reply.expect_status(303)?.header("location").to_owned())
}

/// Registers the service providers `wiki` and `shop` and signs in to the first. Returns the fixture, the browser and
/// the SAML response.
async fn start_signed_in(keys: [&SamlKey; 2]) -> Result<(Fixture, Browser, String)> {
    let fixture = Fixture::new().await?;
    for ((name, is_signing_requests), key) in [("wiki", false), ("shop", true)].into_iter().zip(keys) {
        create_client(&fixture, name, json!({ "saml_metadata": sp_metadata(name, key, is_signing_requests) }))
            .await?
            .expect_status(201)?;
    }
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    assert_error_status(&browser.submit(&authn_request_form(r#"IsPassive="true""#, "")).await?, "NoPassive")?;
    let page = browser.submit(&authn_request_form(r#"AssertionConsumerServiceIndex="1""#, "")).await?;
    let page = browser.log_in(page, "alice", &fixture.user.password).await?;
    let posted = page.form("SAMLResponse")?;
    ensure!(posted.action == "https://wiki.example/in" && posted.value("RelayState") == "/a?b=\"c\"");
    Ok((fixture, browser, decode_response(&page)?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tampered_request_gains_neither_another_acs_url_nor_weaker_authentication() -> Result<()> {
    let key = SamlKey::new()?;
    let (fixture, mut browser, first) = start_signed_in([&key, &key]).await?;
    ensure!(first.contains(&format!(">{}</saml:NameID>", fixture.user.id)) && first.contains(r#"InResponseTo="_1""#));
    for (form, expected) in [
        (
            authn_request_form(r#"AssertionConsumerServiceURL="https://shop.example/in""#, ""),
            "AssertionConsumerServiceURL",
        ),
        (authn_request_form(r#"Destination="https://other.example/sso""#, ""), "Destination"),
        (build_form("sso", &build_message("AuthnRequest", "shop", "", "")), "not signed"),
        (
            build_form("sso", &build_message("AuthnRequest", "stranger", "", "")),
            "not the entity id of an active application",
        ),
        (build_form("sso", "<!DOCTYPE a><a/>"), "DOCTYPE"),
    ] {
        let page = browser.submit(&form).await?;
        ensure!(page.response()?.status >= 400 && page.response()?.body.contains(expected), "{page:?}");
        ensure!(!page.response()?.body.contains("Your institution"), "the title blames the wrong party: {page:?}");
    }
    for (form, parameter, page, status) in [
        (authn_request_form("", MFA_CONTEXT), "&acr_values=", "/login/", "NoAuthnContext"),
        (authn_request_form(r#"ForceAuthn="true""#, ""), "&prompt=", "/login?", "RequestDenied"),
    ] {
        let url = fetch_redirect(&mut browser, &form.action, Some(&form)).await?;
        ensure!(fetch_redirect(&mut browser, &url, None).await?.starts_with(page));
        assert_error_status(
            &browser.open(url.split_once(parameter).context("the URL lacks the parameter")?.0).await?,
            status,
        )?;
    }
    assert_error_status(
        &browser.submit(&authn_request_form("", r#"<samlp:NameIDPolicy Format="urn:other"/>"#)).await?,
        "InvalidNameIDPolicy",
    )?;

    // The code passed between Woad's own pages is valid once, and only in its browser.
    let url = fetch_redirect(&mut browser, "/saml/idp/start/shop", None).await?;
    let reply = fetch_redirect(&mut browser, &url, None).await?;
    let mut attacker = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
    ensure!(decode_response(&attacker.open(&reply).await?).is_err());
    let unsolicited = decode_response(&browser.open(&reply).await?)?;
    ensure!(unsolicited.contains("<saml:Audience>urn:shop<") && !unsolicited.contains("InResponseTo"), "{unsolicited}");
    ensure!(decode_response(&browser.open(&reply).await?).is_err());

    let is_signing_requests = false;
    let twin_body = || json!({ "saml_metadata": sp_metadata("shop", &key, is_signing_requests) });
    ensure!(
        create_client(&fixture, "twin", twin_body())
            .await?
            .expect_status(400)?
            .body
            .contains("another client already has this entityID")
    );
    fixture.cluster.nodes[0]
        .admin
        .send("DELETE", "/v1/realms/main/clients/shop", "application/json", Vec::new().into())
        .await?;
    create_client(&fixture, "twin", twin_body()).await?.expect_status(201)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_provider_that_requests_mfa_gets_it() -> Result<()> {
    let key = SamlKey::new()?;
    let (fixture, mut browser, first) = start_signed_in([&key, &key]).await?;
    ensure!(first.contains(":PasswordProtectedTransport</saml:AuthnContextClassRef>"), "{first}");
    let page = browser.submit(&authn_request_form("", MFA_CONTEXT)).await?;
    let app = AuthenticatorApp::from_page(&page.response()?.body).context("no app is offered")?;
    browser.submit(&page.form("code")?.with("code", &app.code_in(0))).await?;
    // A service provider that requests password authentication gets that class in the response.
    let password =
        MFA_CONTEXT.replace("https://refeds.org/profile/mfa", "urn:oasis:names:tc:SAML:2.0:ac:classes:Password");
    for (requested, class) in [(MFA_CONTEXT, "/mfa"), ("", "/mfa"), (&password, ":Password")] {
        let xml = decode_response(&browser.submit(&authn_request_form("", requested)).await?)?;
        ensure!(xml.contains(&format!("{class}</saml:AuthnContextClassRef>")), "{xml}");
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_session_participant_can_terminate_the_session() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("xmlsec1 is not installed");
    }
    let wiki = SamlKey::new()?;
    let shop = SamlKey::new()?;
    let (fixture, mut browser, first) = start_signed_in([&wiki, &shop]).await?;
    let index = first.split("SessionIndex=\"").nth(1).and_then(|rest| rest.split('"').next()).context("no index")?;
    let destination = format!("Destination=\"{}/saml/idp/logout\"", fixture.realm.issuer);
    let id = fixture.user.id.as_str();
    for (from, key, name, terminates) in [
        ("wiki", None, id, false),
        ("wiki", Some(&shop), id, false),
        ("shop", Some(&shop), id, false),
        ("wiki", Some(&wiki), "another-user", false),
        ("wiki", Some(&wiki), id, true),
    ] {
        let signature = key.map_or_default(|_| saml::signature_template("_1"));
        let content =
            format!("{signature}<saml:NameID>{name}</saml:NameID><samlp:SessionIndex>{index}</samlp:SessionIndex>");
        let request = build_message("LogoutRequest", from, &destination, &content);
        let request = key.map_or_else(|| Ok(request.clone()), |key| key.sign(&request))?;
        // A request posted from another site arrives without cookies.
        let page = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer)
            .submit(&build_form("logout", &request))
            .await?;
        ensure!(
            browser.open("/account").await?.response()?.body.contains("Sign out") != terminates,
            "{from} {name}: {page:?}"
        );
        ensure!(!terminates || page.redirect_url()?.starts_with("https://wiki.example/out?SAMLResponse="));
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restricted_service_provider_gets_no_assertion_about_an_outsider() -> Result<()> {
    let key = SamlKey::new()?;
    let (fixture, mut browser, _) = start_signed_in([&key, &key]).await?;
    let url = fetch_redirect(&mut browser, "/saml/idp/sso", Some(&authn_request_form("", ""))).await?;
    let reply_with_code = fetch_redirect(&mut browser, &url, None).await?;
    let body = json!({ "restrict_access": true }).to_string();
    let admin = &fixture.cluster.nodes[0].admin;
    admin.send("PATCH", "/v1/realms/main/clients/wiki", "application/json", body.into()).await?.expect_status(200)?;

    assert_error_status(&browser.open(&reply_with_code).await?, "RequestDenied")?;
    ensure!(browser.open("/saml/idp/start/wiki").await?.response()?.status == 403);
    let page = browser.submit(&authn_request_form("", "")).await?;
    assert_error_status(&browser.submit(&page.form("abort")?).await?, "RequestDenied")?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn custom_claim_gives_aws_one_attribute_value_for_each_role() -> Result<()> {
    const ATTRIBUTE: &str = "https://aws.amazon.com/SAML/Attributes/Role";
    let key = SamlKey::new()?;
    let (fixture, mut browser, _) = start_signed_in([&key, &key]).await?;
    let send = async |method: &str, path: &str, body: Value| {
        let (admin, path) = (&fixture.cluster.nodes[0].admin, format!("/v1/realms/main/{path}"));
        admin.send(method, &path, "application/json", body.to_string().into()).await?.expect_status(200)?.json()
    };
    let expression = "['dev', user.username] | map('prefix', 'arn:role/') | map('suffix', ',arn:saml-provider/woad')";
    send("PUT", "clients/wiki/claims/aws", json!({"expression": expression, "type": "list"})).await?;
    send("PATCH", "clients/wiki", json!({"saml_attributes": [format!("{ATTRIBUTE}=aws")]})).await?;

    let values = ["dev", "alice"].map(|role| format!("arn:role/{role},arn:saml-provider/woad"));
    let response = decode_response(&browser.submit(&authn_request_form("", "")).await?)?;
    ensure!(response.contains(&format!(r#"Name="{ATTRIBUTE}""#)), "{response}");
    ensure!(values.iter().all(|value| response.contains(&format!(">{value}</saml:AttributeValue>"))), "{response}");
    let preview = send("POST", "explain-token", json!({"client": "wiki", "user": "alice"})).await?;
    assert_eq!(preview["saml_attributes"], json!({ ATTRIBUTE: values }));

    send("PUT", "clients/wiki/claims/aws", json!({"expression": "attributes.account | first | upper"})).await?;
    assert_error_status(&browser.submit(&authn_request_form("", "")).await?, "")?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unsigned_logout_asks_the_user_and_a_start_at_woad_uses_the_listed_name_id_format() -> Result<()> {
    let key = SamlKey::new()?;
    let (fixture, mut browser, first) = start_signed_in([&key, &key]).await?;
    let transient = "urn:oasis:names:tc:SAML:2.0:nameid-format:transient";
    let is_signing_requests = false;
    let metadata = sp_metadata("blog", &key, is_signing_requests)
        .replace("<AssertionConsumer", &format!("<NameIDFormat>{transient}</NameIDFormat><AssertionConsumer"));
    create_client(&fixture, "blog", json!({ "saml_metadata": metadata })).await?.expect_status(201)?;
    let started = decode_response(&browser.open("/saml/idp/start/blog").await?)?;
    ensure!(started.contains(transient) && !first.contains(transient), "{started}");

    let name_id = format!("<saml:NameID>{}</saml:NameID>", fixture.user.id);
    let page = browser.submit(&build_form("logout", &build_message("LogoutRequest", "wiki", "", &name_id))).await?;
    ensure!(!browser.open("/account").await?.has_input("username"));
    browser.submit(&page.form("csrf")?).await?;
    ensure!(browser.open("/account").await?.has_input("username"));
    fixture.cluster.finish().await
}
