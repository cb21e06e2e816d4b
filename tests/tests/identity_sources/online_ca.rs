//! Tests the `RCauth` protocol against a local online CA, which signs requests with OpenSSL.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Browser, BrowserPage, PASSWORD, TestUser, tools};

use crate::fixture::{Fixture, page_contains};
use crate::mock_oidc_provider::{MockProvider, RecordedRequest, SECRET};

const SUBJECT: &str = "CN=Alice Example 7Xk2,O=lab.example,DC=rcauth-clients,DC=test";
const TRUSTED: &str = "-CA trusted.pem -CAkey trusted.key";
const SCOPE: &str = "openid proxy:generate";
const EXTENSIONS: &str = "basicConstraints=critical,CA:FALSE\nkeyUsage=critical,digitalSignature,keyEncipherment\nextendedKeyUsage=clientAuth\n";

fn run_openssl(dir: &Path, arguments: &str) -> Result<String> {
    tools::run_line(&format!("env -C {} openssl {arguments}", dir.display()))
}

/// Creates the CAs `trusted` and `unknown`, and installs the first in the directory `certificates`.
fn create_cas() -> Result<TempDir> {
    let dir = TempDir::with_prefix("woad-online-ca-")?;
    for name in ["trusted", "unknown"] {
        let extension = "-addext keyUsage=critical,keyCertSign,cRLSign";
        run_openssl(
            dir.path(),
            &format!(
                "req -x509 -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.pem -subj /DC=test/CN={name} {extension}"
            ),
        )?;
    }
    let hash = run_openssl(dir.path(), "x509 -in trusted.pem -noout -subject_hash")?;
    let installed = dir.path().join("certificates").join(hash.trim());
    fs::create_dir(dir.path().join("certificates"))?;
    fs::copy(dir.path().join("trusted.pem"), installed.with_extension("0"))?;
    let policy =
        "access_id_CA X509 '/DC=test/CN=trusted'\npos_rights globus CA:sign\ncond_subjects globus '\"/DC=test/*\"'\n";
    fs::write(installed.with_extension("signing_policy"), policy)?;
    fs::write(dir.path().join("extensions"), EXTENSIONS)?;
    Ok(dir)
}

/// Starts a node that trusts the CAs that are installed in this directory.
async fn start_node(dir: &Path) -> Result<Fixture> {
    let section = format!("[certificates]\nauthorities = '{}'\n", dir.join("certificates").display());
    let fixture = Fixture::with_outgoing(1, &section).await?;
    fixture.cluster.register_secret(SECRET);
    Ok(fixture)
}

/// Starts a node with an online CA that has these settings, and signs Alice in.
async fn start_signed_in(dir: &Path, settings: &Value) -> Result<(Fixture, MockProvider, Browser)> {
    let fixture = start_node(dir).await?;
    let ca = MockProvider::start_as_source(&fixture, "rcauth", "rcauth", settings).await?;
    fixture.update_realm_settings(&json!({ "proxy_certificate_seconds": 3600 })).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let mut browser = fixture.browser();
    let page = browser.open("/account/certificates").await?;
    browser.log_in(page, "alice", PASSWORD).await?;
    Ok((fixture, ca, browser))
}

/// Handles `getcert`: checks the credentials and the request's signature, and signs it with these options.
fn sign_request(dir: &Path, request: &RecordedRequest, options: &str) -> Result<String> {
    let field = |name: &str| request.parameters.get(name).with_context(|| format!("no {name}"));
    ensure!(
        request.authorization == "Bearer opaque" && field("client_id")? == "woad" && field("client_secret")? == SECRET
    );
    let days = field("certlifetime")?.parse::<u64>()? / 86_400;
    fs::write(dir.join("request.der"), base64::Engine::decode(&base64::prelude::BASE64_STANDARD, field("certreq")?)?)?;
    run_openssl(
        dir,
        &format!("x509 -req -inform der -in request.der -outform pem -days {days} -extfile extensions {options}"),
    )
}

/// Follows the link on the certificates page, with a CA that announces this subject and signs with these options.
async fn obtain_certificate(
    ca: &MockProvider,
    dir: &Path,
    browser: &mut Browser,
    subject: &str,
    options: &'static str,
) -> Result<BrowserPage> {
    let dir = dir.to_owned();
    let handler = move |request: &RecordedRequest| {
        sign_request(&dir, request, options).map_or_else(|error| (400, error.to_string()), |pem| (200, pem))
    };
    ca.state().handlers.insert("/getcert".to_owned(), Box::new(handler));
    let redirect = browser.open("/rcauth/getcert").await?;
    ensure!(redirect.parameter("scope").contains("edu.uiuc.ncsa.myproxy.getcert"), "{redirect:?}");
    ensure!(!format!("{redirect:?}").contains("idphint"), "no hint is configured: {redirect:?}");
    browser.open(&ca.callback_url(&redirect, &json!({ "sub": "alice@lab.example", "cert_subject_dn": subject }))?).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_from_an_online_ca_is_verified_linked_and_used_for_proxies() -> Result<()> {
    let dir = create_cas()?;
    let fixture = start_node(dir.path()).await?;
    let ca = MockProvider::start_as_source(&fixture, "rcauth", "rcauth", &json!({})).await?;
    let alice = TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let mut browser = fixture.browser();
    let page = browser.open("/account/certificates").await?;
    ensure!(!page_contains(&page, "rcauth"), "no user signs in with a CA");
    ensure!(browser.open("/login/with/rcauth").await?.response()?.status >= 400);
    ensure!(!page_contains(&browser.log_in(page, "alice", PASSWORD).await?, "/rcauth/getcert"));
    ensure!(browser.open("/rcauth/getcert").await?.response()?.status == 404, "proxies are off by default");

    fixture.update_realm_settings(&json!({ "proxy_certificate_seconds": 3600 })).await?;
    ensure!(page_contains(&browser.open("/account/certificates").await?, "/rcauth/getcert"));
    run_openssl(dir.path(), "pkey -in unknown.key -pubout -out other.pub")?;
    for options in [
        "-CA unknown.pem -CAkey unknown.key",
        "-CA trusted.pem -CAkey trusted.key -force_pubkey other.pub",
        "-CA missing.pem",
    ] {
        let page = obtain_certificate(&ca, dir.path(), &mut browser, SUBJECT, options).await?;
        ensure!(page_contains(&page, "No certificate was linked"), "{options}: {page:?}");
    }
    ensure!(fixture.get_user("alice").await?["certificates"] == json!([]));
    // The second certificate replaces the first.
    for _ in 0..2 {
        let page = obtain_certificate(&ca, dir.path(), &mut browser, SUBJECT, TRUSTED).await?;
        ensure!(
            page_contains(&page, "The certificate is linked") && page_contains(&page, "Proxy stored until"),
            "{page:?}"
        );
    }

    fixture.call("PATCH", "/clients/portal", &json!({ "scope": SCOPE })).await?.expect_status(200)?;
    let (endpoint, client) = (fixture.endpoint(), &fixture.portal.client);
    let token = fixture.portal.sign_in(&mut fixture.browser(), endpoint, &alice, SCOPE).await?.access_token;
    let request = endpoint.request(Method::POST, "/iam/proxycert").bearer_auth(token);
    let proxy = endpoint
        .send(request.form(&[("client_id", &client.id), ("client_secret", &client.secret)]))
        .await?
        .expect_status(200)?
        .json()?;
    ensure!(proxy["identity"] == SUBJECT, "{}", proxy["identity"]);
    fs::write(dir.path().join("proxy"), proxy["certificate_chain"].as_str().context("no chain")?)?;
    run_openssl(dir.path(), "verify -allow_proxy_certs -CAfile trusted.pem -untrusted proxy proxy")?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_must_have_the_subject_in_the_id_token_in_either_notation() -> Result<()> {
    let dir = create_cas()?;
    let (fixture, ca, mut browser) = start_signed_in(dir.path(), &json!({})).await?;
    let slash_form = "/DC=test/DC=rcauth-clients/O=lab.example/CN=Alice Example 7Xk2";
    for subject in [SUBJECT, slash_form] {
        let options = "-CA trusted.pem -CAkey trusted.key -subj /DC=test/CN=Bob";
        let page = obtain_certificate(&ca, dir.path(), &mut browser, subject, options).await?;
        ensure!(page_contains(&page, "No certificate was linked"), "{subject}: {page:?}");
    }
    ensure!(fixture.cluster.nodes[0].log().contains("subject is CN=Bob,DC=test, but the ID token's"));
    ensure!(fixture.get_user("alice").await?["certificates"] == json!([]));
    obtain_certificate(&ca, dir.path(), &mut browser, slash_form, TRUSTED).await?;
    ensure!(fixture.get_user("alice").await?["certificates"][0]["subject"] == SUBJECT);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn configured_idp_hint_is_sent_to_the_online_ca() -> Result<()> {
    let (dir, hint) = (create_cas()?, "https://idp.lab.example/saml?a=1&b=2");
    let (fixture, _ca, mut browser) = start_signed_in(dir.path(), &json!({ "idp_hint": hint })).await?;
    let redirect = browser.open("/rcauth/getcert").await?;
    ensure!(redirect.parameter("idphint") == hint, "{redirect:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn subject_of_another_account_is_not_linked() -> Result<()> {
    let dir = create_cas()?;
    let (fixture, ca, mut browser) = start_signed_in(dir.path(), &json!({})).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "bob").await?;
    fixture.woadctl("user certificate add main bob --subject CN=bob,DC=test --issuer CN=Other,DC=test")?;
    for subject in ["CN=bob,DC=test", "CN=Bob,DC=test"] {
        let page = obtain_certificate(&ca, dir.path(), &mut browser, subject, TRUSTED).await?;
        ensure!(page_contains(&page, "No certificate was linked"), "{subject}: {page:?}");
    }
    assert_eq!(fixture.cluster.nodes[0].log().matches("another account has this identity").count(), 2);
    fixture.cluster.finish().await
}
