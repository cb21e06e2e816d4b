//! Tests the `RCauth` protocol against a local online CA, which signs requests with OpenSSL.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{Browser, BrowserPage, PASSWORD, TestUser, tools};

use crate::fixture::{Fixture, page_contains};
use crate::mock_oidc_provider::{MockProvider, RecordedRequest, SECRET};

const SUBJECT: &str = "CN=Alice Example 7Xk2,O=lab.example,DC=rcauth-clients,DC=test";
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

/// Follows the link on the certificates page, with a CA that signs with these options.
async fn obtain_certificate(
    ca: &MockProvider,
    dir: &Path,
    browser: &mut Browser,
    options: &'static str,
) -> Result<BrowserPage> {
    let dir = dir.to_owned();
    let handler = move |request: &RecordedRequest| {
        sign_request(&dir, request, options).map_or_else(|error| (400, error.to_string()), |pem| (200, pem))
    };
    ca.state().handlers.insert("/getcert".to_owned(), Box::new(handler));
    let redirect = browser.open("/rcauth/getcert").await?;
    ensure!(redirect.parameter("scope").contains("edu.uiuc.ncsa.myproxy.getcert"), "{redirect:?}");
    browser.open(&ca.callback_url(&redirect, &json!({ "sub": "alice@lab.example", "cert_subject_dn": SUBJECT }))?).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_from_an_online_ca_is_verified_linked_and_used_for_proxies() -> Result<()> {
    let dir = create_cas()?;
    let fixture = Fixture::with_outgoing(
        1,
        &format!("[certificates]\nauthorities = '{}'\n", dir.path().join("certificates").display()),
    )
    .await?;
    fixture.cluster.register_secret(SECRET);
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
        let page = obtain_certificate(&ca, dir.path(), &mut browser, options).await?;
        ensure!(page_contains(&page, "No certificate was linked"), "{options}: {page:?}");
    }
    ensure!(fixture.get_user("alice").await?["certificates"] == json!([]));
    // The second certificate replaces the first.
    for _ in 0..2 {
        let page = obtain_certificate(&ca, dir.path(), &mut browser, "-CA trusted.pem -CAkey trusted.key").await?;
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
