//! Tests a SAML federation: loading its metadata from several sources, and choosing among its IdPs.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, SamlResponseBuilder, entity_descriptor, entity_id};
use woad_tests::{BrowserPage, eventually, quick_or_full, skip_test, unescape_html};

use crate::fixture::{TIMEOUT, as_text, decode_claims, page_contains};
use crate::mock_saml_idp::{
    EPPN, build_signed_form, post_cross_site, response_for, sign_in, start_login, text_between,
};
use crate::saml_federation_fixture::{DAY, FederationFixture, IdpVisibility};

/// Reads a memory field of a process from `/proc`, in KiB.
fn read_memory_kib(pid: u32, line: &str) -> Result<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    Ok(text_between(&status, &format!("{line}:"), "kB")?.trim().parse()?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_federation_is_loaded_in_little_memory_and_a_failing_source_keeps_its_last_state() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let idps_per_source = quick_or_full(250, 5000);
    let fixture = &federation.fixture;
    let node = federation.fixture.cluster.node(0)?;
    let national = SamlKey::new()?;
    let first = federation.build_metadata(&federation.signer, 0..idps_per_source, DAY)?;
    let urls = [
        federation.server.put("/all", first.clone()),
        federation.server.put("/own", federation.build_metadata(&national, idps_per_source..2 * idps_per_source, DAY)?),
    ];
    let certificates = format!("{}{}", federation.signer.certificate, national.certificate);
    let metadata_settings = |numbers: [u8; 2]| json!({ "metadata_urls": format!("{} {}\n{} {}", urls[0], numbers[0], urls[1], numbers[1]), "metadata_certificates": certificates });
    let bad_request =
        json!({ "id": "fed", "preset": "edugain", "settings": federation.build_settings(&metadata_settings([1, 1])) });
    let response = fixture.call("POST", "/identity-managers", &bad_request).await?;
    ensure!(
        response.status == 409
            && response.body.contains("/own: the metadata was rejected: the document is not signed by a known key"),
        "{}",
        response.body
    );

    std::fs::write(format!("/proc/{}/clear_refs", node.process_id()?), "5")?;
    let before = read_memory_kib(node.process_id()?, "VmRSS")?;
    let report = federation.create_source(&metadata_settings([1, 2])).await?;
    ensure!(report["created"] == 2 * idps_per_source && report["fault"] == "", "{report}");
    ensure!(page_contains(&fixture.browser().open("/login/with/fed").await?, "Type a few letters"));
    let extra = (read_memory_kib(node.process_id()?, "VmHWM")? - before) / 1024;
    println!(
        "{} identity providers in {} MiB of metadata: {extra} MiB more memory",
        2 * idps_per_source,
        (2 * first.len()) >> 20
    );
    ensure!(extra <= 100);

    // Scheduled loads, which find nothing new.
    fixture.update_source("fed", &json!({ "sync_every": "1s" })).await?;
    let count_loads =
        async || federation.sum_metric(0, &["woad_identity_manager_requests_total", "\"metadata\"", "done"]).await;
    let wait_for_loads = async |count: u64| {
        eventually("the metadata is loaded", TIMEOUT, async || (count_loads().await.ok()? >= count).then_some(())).await
    };
    wait_for_loads(5).await?;
    let sync_state =
        async || anyhow::Ok(fixture.call("GET", "/identity-managers/fed", &Value::Null).await?.json()?["sync"].clone());
    let stored = sync_state().await?;
    // The node also writes audit checkpoints and statistics by itself, but not with every load.
    let writes_nothing = async || {
        let applied = node.status_number("applied").await.ok()?;
        wait_for_loads(count_loads().await.ok()? + 3).await.ok()?;
        (node.status_number("applied").await.ok()? == applied).then_some(())
    };
    eventually("three loads in a row write nothing", TIMEOUT, writes_nothing).await?;
    ensure!(sync_state().await? == stored, "an unchanged federation was written");
    fixture.update_source("fed", &json!({ "sync_every": "0" })).await?;

    for (document, needle) in [
        (first.replacen("u7.example<", "u8.example<", 1), "modified after it was signed"),
        ("<!DOCTYPE html>".to_owned(), "HTML page"),
    ] {
        federation.server.put("/all", document);
        let report = fixture.sync("fed").await?;
        ensure!(
            as_text(&report["fault"]).contains(needle) && report["changed"] == 0 && report["removed"] == 0,
            "{report}"
        );
        ensure!(federation.can_select(7).await? && federation.can_select(2 * idps_per_source - 1).await?);
    }
    ensure!(fixture.woadctl("source list")?.contains("its metadata could not be loaded"));
    eventually("the alarm", TIMEOUT, async || {
        (federation.sum_metric(0, &["woad_identity_manager_warnings"]).await.ok()? == 1).then_some(())
    })
    .await?;

    let entities = [
        entity_descriptor(0, &[&federation.key], &[]),
        entity_descriptor(7, &[&national], &[]),
        entity_descriptor(8, &[], &[]),
    ];
    federation.server.put("/all", saml::federation_metadata(&federation.signer, entities, DAY)?);
    let report = fixture.sync("fed").await?;
    ensure!(report["changed"] == 1 && report["removed"] == idps_per_source - 2 && report["left_out"] == 1, "{report}");
    ensure!(!federation.can_select(3).await? && !fixture.woadctl("source list")?.contains("could not"));
    federation.fixture.cluster.finish().await
}

/// Returns the URL of the link with the given text.
fn find_link(page: &BrowserPage, needle: &str) -> Result<String> {
    let before = page.response()?.body.split_once(needle).with_context(|| format!("no {needle}: {page:?}"))?.0;
    Ok(unescape_html(text_between(before.rsplit_once("<a ").context("no link")?.1, "href=\"", "\"")?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn users_select_their_idp_without_javascript_and_no_idp_can_impersonate_another() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let fixture = &federation.fixture;
    federation.create_source(&json!({ "metadata_urls": federation.server.put("/all", federation.build_metadata(&federation.signer, 0..30, DAY)?) })).await?;
    let mut browser = fixture.browser();
    let page = browser.open(&fixture.portal.authorization_url("openid", &[])).await?;
    let BrowserPage::Rendered { path, .. } = browser.open(&find_link(&page, "Sign in with eduGAIN")?).await? else {
        anyhow::bail!("no choice")
    };
    let page = browser.open(&format!("{path}&search=universitat+jorberg")).await?;
    ensure!(page_contains(&page, "Institutions found: 1") && !page.response()?.body.contains("data:image"), "{page:?}");
    let page = browser.open(&find_link(&page, "University of Jörberg 0")?).await?;
    let mira = [(EPPN, "mira@u9.example"), ("eduPersonTargetedID", "4711")];
    let page = post_cross_site(
        fixture,
        &mut browser,
        &build_signed_form(&federation.key, &response_for(9, &page)?.with_attributes(&mira))?,
    )
    .await?;
    let own_sub = decode_claims(&fixture.finish_sign_in(&mut browser, page).await?.access_token)?["sub"].clone();
    browser.set_cookie("__Host-woad-language", "de");
    let page = browser.open("/saml/discovery").await?;
    ensure!(
        text_between(&page.response()?.body, "id=\"last\"", "</a>")?
            .contains("Universität Jörberg 0 &#38; &#60;Land&#62;"),
        "{page:?}"
    );

    // The same identifier from another IdP is a different user, who does not get her user name either.
    let other = decode_claims(&sign_in(fixture, 3, &federation.key, &mira).await?.access_token)?["sub"].clone();
    ensure!(other != own_sub && fixture.get_user("mira@u9.example").await?["id"] == own_sub);
    let (mut browser, content) = start_login(fixture, 3).await?;
    let from_another = build_signed_form(
        &federation.key,
        &SamlResponseBuilder { issuer: entity_id(9), ..content.with_attributes(&mira) },
    )?;
    ensure!(post_cross_site(fixture, &mut browser, &from_another).await?.response()?.status == 403);

    let search_idps =
        async |query: &str| fixture.browser().open(&format!("/saml/idps?q={query}")).await?.response()?.json();
    ensure!(
        search_idps("casberg").await?[0]["entityId"] == entity_id(2)
            && search_idps("borberg").await? == json!([])
            && federation.can_select(1).await?
    );
    fixture.update_source("fed", &json!({ "categories": "sirtfi" })).await?;
    ensure!(
        search_idps("").await?.as_array().map(Vec::len) == Some(1)
            && !federation.can_select(9).await?
            && federation.can_select(2).await?
    );
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idps_load_by_mdq_survive_a_leader_restart_and_expire_with_their_metadata() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let mut federation = FederationFixture::new(3).await?;
    let publish = |federation: &FederationFixture, number: usize, expires_in| {
        let head = format!("entityID=\"{}\"", entity_id(number));
        let signed = format!(
            "{head} ID=\"one\" validUntil=\"{}\">{}",
            saml::format_instant(expires_in),
            saml::signature_template("one")
        );
        let document = federation
            .signer
            .sign(&entity_descriptor(number, &[&federation.key], &[]).replace(&format!("{head}>"), &signed))?;
        anyhow::Ok(federation.server.put(&format!("/mdq/entities/https%3A%2F%2Fidp.u{number}.example%2Fidp"), document))
    };
    publish(&federation, 4, DAY)?;
    let base = text_between(&publish(&federation, 5, DAY)?, "", "/entities")?.to_owned();
    let report = federation
        .create_source(&json!({ "mdq_url": base, "check_metadata_dates": "false", "institutes": format!("{}\n{}", entity_id(4), entity_id(5)) }))
        .await?;
    ensure!(report["created"] == 2, "{report}");

    let leader = federation.fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    federation.fixture.cluster.node_mut(leader)?.kill().await?;
    federation.fixture.cluster.node_mut(leader)?.start(None)?;
    federation.fixture.cluster.node_mut(leader)?.wait_until_ready().await?;
    federation.fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    sign_in(&federation.fixture, 5, &federation.key, &[(EPPN, "mira@u5.example")]).await?;
    let load_expiring = async || {
        publish(&federation, 5, 3).ok()?;
        (federation.fixture.sync("fed").await.ok()?["fault"] == "").then_some(())
    };
    eventually("metadata that end soon are loaded", TIMEOUT, load_expiring).await?;
    federation.wait_for_visibility(5, IdpVisibility::Hidden).await?;
    federation.wait_for_visibility(4, IdpVisibility::Selectable).await?;
    let shows_warning = async || {
        federation.fixture.woadctl("source list").ok()?.contains("its metadata could not be loaded").then_some(())
    };
    eventually("the list reports the expired metadata", TIMEOUT, shows_warning).await?;
    federation.fixture.cluster.finish().await
}
