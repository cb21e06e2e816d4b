//! Tests metadata feeds that are stale or contain unusable entities, and their settings in a configuration file.

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::saml::{self, SamlKey, entity_descriptor, entity_id, signature_template};
use woad_tests::{skip_test, tools};

use crate::fixture::as_text;
use crate::saml_federation_fixture::{DAY, FederationFixture, IdpVisibility};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn feed_that_is_about_to_expire_causes_a_warning() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let publish = |seconds| {
        anyhow::Ok(federation.server.put("/all", federation.build_metadata(&federation.signer, 3..4, seconds)?))
    };
    federation.create_source(&json!({ "metadata_urls": publish(20 * 60)? })).await?;
    ensure!(federation.fixture.woadctl("source list")?.contains("its metadata expires"));
    publish(DAY)?;
    federation.fixture.sync("fed").await?;
    ensure!(!federation.fixture.woadctl("source list")?.contains("its metadata"));
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn older_or_undated_metadata_does_not_bring_a_removed_idp_back() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let FederationFixture { fixture, server, signer, key } = &federation;
    let older = federation.build_metadata(signer, 3..5, DAY)?;
    let undated = signer.sign(&format!(
        r#"<EntitiesDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" ID="all">{}{}</EntitiesDescriptor>"#,
        signature_template("all"),
        entity_descriptor(4, &[key], &[])
    ))?;
    let url = server.put("/all", federation.build_metadata(signer, 3..4, 2 * DAY)?);
    federation.create_source(&json!({ "metadata_urls": url })).await?;
    for (document, message) in [(undated, "has no validUntil"), (older, "may be an old copy")] {
        server.put("/all", document);
        let report = fixture.sync("fed").await?;
        ensure!(as_text(&report["fault"]).contains(message), "{report}");
        ensure!(federation.can_select(3).await? && !federation.can_select(4).await?);
    }
    fixture.update_source("fed", &json!({ "check_metadata_dates": "false" })).await?;
    ensure!(fixture.sync("fed").await?["fault"] == "" && federation.can_select(4).await?);
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oversized_service_is_skipped_and_named() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let endpoint = r#"<AssertionConsumerService Binding="urn:b" Location="https://sp.example/" index="1"/>"#;
    let service = format!(
        r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="urn:large-service">
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">{}</SPSSODescriptor></EntityDescriptor>"#,
        format!("{endpoint}\n").repeat(7000)
    );
    let document =
        saml::federation_metadata(&federation.signer, [service, entity_descriptor(3, &[&federation.key], &[])], DAY)?;
    let report = federation.create_source(&json!({ "metadata_urls": federation.server.put("/all", document) })).await?;
    ensure!(report["left_out"] == 1 && report.to_string().contains("urn:large-service: too large"), "{report}");
    ensure!(federation.can_select(3).await?);
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idp_with_only_a_weak_key_is_not_offered() -> Result<()> {
    if !saml::is_installed() || !tools::find_missing(&["openssl"]).is_empty() {
        return skip_test("this needs xmlsec1 and openssl");
    }
    let federation = FederationFixture::new(1).await?;
    let certificate = tools::run_line("openssl req -x509 -newkey rsa:1024 -nodes -keyout /dev/null -subj /CN=weak")?;
    let weak = SamlKey { key: String::new(), certificate };
    let entities = [entity_descriptor(3, &[&weak, &federation.key], &[]), entity_descriptor(4, &[&weak], &[])];
    let url = federation.server.put("/all", saml::federation_metadata(&federation.signer, entities, DAY)?);
    let report = federation.create_source(&json!({ "metadata_urls": url })).await?;
    ensure!(report.to_string().contains(&format!("{}: none of its signing keys", entity_id(4))), "{report}");
    ensure!(federation.can_select(3).await? && !federation.can_select(4).await?);
    federation.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn federation_is_exported_with_its_feeds_and_can_be_changed_through_the_file() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let federation = FederationFixture::new(1).await?;
    let FederationFixture { fixture, server, signer, .. } = &federation;
    let url = server.put("/all", federation.build_metadata(signer, 3..4, DAY)?);
    federation.create_source(&json!({ "metadata_urls": url, "trust_addresses": "false" })).await?;
    let exported = fixture.woadctl("config export main")?;
    ensure!(["preset: edugain", "trust_addresses", &url].iter().all(|text| exported.contains(text)), "{exported}");
    let file = tempfile::NamedTempFile::new()?;
    let run = |command| fixture.woadctl(&format!("config {command} main --file {}", file.path().display()));
    std::fs::write(&file, &exported)?;
    ensure!(run("plan")?.contains("nothing to change"));

    let new_url = server.put("/new", federation.build_metadata(signer, 4..5, DAY)?);
    std::fs::write(&file, exported.replace(&url, &new_url))?;
    run("apply")?;
    ensure!(run("plan")?.contains("nothing to change"));
    federation.wait_for_visibility(4, IdpVisibility::Selectable).await?;
    federation.fixture.cluster.finish().await
}
