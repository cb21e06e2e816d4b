//! Tests the ways in which a sign-in finds its IdP: feeds without TLS, metadata queries, an external discovery service,
//! the POST binding and unsolicited responses.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder, entity_descriptor, entity_id};
use woad_tests::{skip_test, tools};

use crate::fixture::{Fixture, SCOPE, page_contains};
use crate::mock_saml_idp::{
    EPPN, assert_rejected, build_signed_form, is_signed_in, post_cross_site, response_for, sign_in, start_with_idp,
    text_between,
};
use crate::npm_provider::find_link;
use crate::saml_federation_fixture::{DAY, FederationFixture, start};

const DISCOVERY_SERVICE: &str = "https://ds.example/choose?lang=en";

/// Serves a document over plain HTTP until the test ends, and returns its URL.
async fn serve_without_tls(document: String) -> Result<String> {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
    let url = format!("http://{}/all.xml", listener.local_addr()?);
    let response = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n{document}", document.len());
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            if stream.read(&mut [0; 4096]).await.is_ok() {
                drop(stream.write_all(response.as_bytes()).await);
            }
        }
    });
    Ok(url)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signed_feeds_load_by_http_and_from_the_metadata_directory_only() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (dir, outside) = (tempfile::tempdir()?, tempfile::NamedTempFile::new()?);
    let fixture = Fixture::with_outgoing(1, &format!("metadata_dir = '{}'\n", dir.path().display())).await?;
    let (signer, key) = (SamlKey::new()?, SamlKey::new()?);
    let build_feed = |signer, number| saml::federation_metadata(signer, [entity_descriptor(number, &[&key], &[])], DAY);
    std::fs::write(dir.path().join("all.xml"), build_feed(&signer, 3)?)?;
    std::fs::write(&outside, build_feed(&signer, 3)?)?;
    std::os::unix::fs::symlink(&outside, dir.path().join("link.xml"))?;
    let file_url = |name| format!("file://{}/{name}", dir.path().display());
    let http_url = serve_without_tls(build_feed(&signer, 4)?).await?;
    let settings = |urls: &str| json!({ "metadata_urls": urls, "metadata_certificates": signer.certificate, "newcomers": "create", "saml_key": key.combined_pem() });
    for (preset, settings, expected) in [
        ("saml", json!({ "metadata_urls": http_url }), "need metadata_certificates"),
        ("edugain", settings(&serve_without_tls(build_feed(&key, 4)?).await?), "not signed by a known key"),
        ("edugain", settings(&format!("file://{}", outside.path().display())), "outgoing.metadata_dir"),
        ("edugain", settings(&file_url("link.xml")), "outgoing.metadata_dir"),
    ] {
        let error = fixture.create_source("fed", preset, &settings).await.err().context("the source was created")?;
        ensure!(error.to_string().contains(expected), "{error}");
    }
    fixture.create_source("fed", "edugain", &settings(&format!("{}\n{http_url}", file_url("all.xml")))).await?;
    ensure!(fixture.sync("fed").await?["read"] == 2);
    sign_in(&fixture, 3, &key, &[(EPPN, "mira@u3.example")]).await?;
    sign_in(&fixture, 4, &key, &[(EPPN, "ben@u4.example")]).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idp_is_queried_on_demand_kept_in_an_outage_and_dropped_when_it_is_removed() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let FederationFixture { fixture, server, signer, key } = &federation;
    let path = |number| format!("/mdq/entities/{}", entity_id(number).replace(':', "%3A").replace('/', "%2F"));
    server.put(&path(3), federation.build_metadata(signer, 3..4, DAY)?);
    server.put(&path(4), federation.build_metadata(key, 4..5, DAY)?);
    server.put(&path(5), federation.build_metadata(signer, 6..7, DAY)?);
    server.put(&path(7), federation.build_metadata(signer, 7..8, DAY)?);
    federation
        .create_source(&json!({ "mdq_url": server.put("/mdq", String::new()), "discovery_url": DISCOVERY_SERVICE }))
        .await?;
    sign_in(fixture, 3, key, &[(EPPN, "mira@u3.example")]).await?;
    ensure!(federation.can_select(7).await?);
    // Another signer, a response about another entity, and unknown entities.
    for number in [4, 5, 6, 8] {
        ensure!(!federation.can_select(number).await?, "{number}");
    }

    fixture.assert_woadctl_fails(&format!("source idp block main fed {}/ --yes", entity_id(3)), "not seen yet")?;

    server.put(&path(3), "out of order".to_owned());
    server.remove(&path(7));
    ensure!(federation.can_select(7).await?, "the copy is still fresh");
    fixture.sync("fed").await?;
    sign_in(fixture, 3, key, &[(EPPN, "mira@u3.example")]).await?;
    ensure!(!federation.can_select(7).await?);
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn external_discovery_service_returns_the_user_to_their_application() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let FederationFixture { fixture, key, .. } = start(json!({ "discovery_url": DISCOVERY_SERVICE })).await?;
    let mut browser = fixture.browser();
    let login = browser.open(&fixture.portal.authorization_url(SCOPE, &[])).await?;
    let service = browser.open(&find_link(&login, "/login/with/fed")?).await?;
    ensure!(
        service.redirect_url()?.starts_with(DISCOVERY_SERVICE)
            && service.parameter("entityID").ends_with("/saml/metadata/fed")
    );
    let return_url = service.parameter("return");
    let registered = return_url.split('?').next().unwrap_or_default();
    ensure!(fixture.fetch_text("/saml/metadata/fed").await?.contains(&format!(r#"Location="{registered}""#)));
    let return_path = return_url.strip_prefix(fixture.realm.issuer.trim_end_matches('/')).context("another origin")?;

    ensure!(browser.open(return_path).await?.has_input("username"), "no choice leads to the sign-in page");
    let unknown = browser.open(&format!("{return_path}&entityID={}", entity_id(9))).await?;
    ensure!(page_contains(&unknown, "cannot sign in here with that institution"), "{unknown:?}");
    let request = browser.open(&format!("{return_path}&entityID={}", entity_id(3))).await?;
    let form = build_signed_form(&key, &response_for(3, &request)?.with_attributes(&[(EPPN, "mira@u3.example")]))?;
    let page = post_cross_site(&fixture, &mut browser, &form).await?;
    fixture.finish_sign_in(&mut browser, page).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idp_that_takes_only_post_gets_a_signed_request_in_a_form() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, own_key) = (Fixture::new(1).await?, SamlKey::new()?);
    let key = SamlKey::new()?;
    let metadata = entity_descriptor(0, &[&key], &[]).replace("bindings:HTTP-Redirect", "bindings:SOAP");
    fixture
        .create_source(
            "uni",
            "saml",
            &json!({ "metadata": metadata, "newcomers": "create", "saml_key": own_key.combined_pem() }),
        )
        .await?;
    let mut browser = fixture.browser();
    let form = browser.open("/login/with/uni").await?.form("SAMLRequest")?;
    ensure!(form.action == format!("{}/post", entity_id(0)));
    let request = String::from_utf8(BASE64_STANDARD.decode(form.value("SAMLRequest"))?)?;
    let dir = tempfile::tempdir()?;
    std::fs::write(dir.path().join("request"), &request)?;
    std::fs::write(dir.path().join("certificate"), &own_key.certificate)?;
    tools::run_line(&format!(
        "xmlsec1 --verify --id-attr:ID AuthnRequest --trusted-pem {0}/certificate --pubkey-cert-pem {0}/certificate {0}/request",
        dir.path().display()
    ))?;
    let [audience, acs_url, id] = [("<saml:Issuer>", "<"), ("ServiceURL=\"", "\""), (" ID=\"", "\"")]
        .map(|(before, after)| text_between(&request, before, after));
    let content = SamlResponseBuilder::new(0, audience?, acs_url?, id?).with_attributes(&[(EPPN, "mira@u0.example")]);
    post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &content)?).await?;
    ensure!(is_signed_in(&mut browser).await?);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unsolicited_response_signs_no_user_in_and_starts_one_new_request() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let (fixture, key) = start_with_idp(1, &Value::Null).await?;
    let origin = fixture.realm.issuer.trim_end_matches('/');
    let unsolicited =
        SamlResponseBuilder::new(0, &format!("{origin}/saml/metadata/uni"), &format!("{origin}/saml/SSO"), "");
    let form = build_signed_form(&key, &unsolicited.with_attributes(&[(EPPN, "eve@u0.example"), ("uid", "eve")]))?;
    let mut browser = fixture.browser();
    let request = post_cross_site(&fixture, &mut browser, &form).await?;
    ensure!(!is_signed_in(&mut browser).await? && fixture.get_user("eve").await.is_err());
    let solicited = response_for(0, &request)?.with_attributes(&[(EPPN, "mira@u0.example"), ("uid", "mira")]);
    post_cross_site(&fixture, &mut browser, &build_signed_form(&key, &solicited)?).await?;
    ensure!(is_signed_in(&mut browser).await? && fixture.get_user("mira").await.is_ok());

    // An IdP that never refers to the request must not cause a loop.
    let mut browser = fixture.browser();
    post_cross_site(&fixture, &mut browser, &form).await?.redirect_url()?;
    assert_rejected(&post_cross_site(&fixture, &mut browser, &form).await?, 403, "was not accepted")?;
    fixture.cluster.finish().await
}
