//! Tests that the realm's own metadata can be registered with a federation.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{ExternalProgram, find_python, skip_test};

use crate::fixture::TIMEOUT;
use crate::saml_federation_fixture::{FederationFixture, start};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn check_names_what_is_missing_until_the_metadata_is_complete_and_valid() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with python3-saml") };
    let FederationFixture { fixture, .. } =
        start(json!({ "own_categories": "sirtfi2 research-and-scholarship code-of-conduct" })).await?;
    let check = fixture.call("GET", "/federation/check", &Value::Null).await?.expect_status(200)?.json()?;
    let missing: Vec<_> =
        check["entities"][0]["gaps"].as_array().into_iter().flatten().map(|gap| gap["setting"].clone()).collect();
    let expected = [
        "operator_url",
        "technical_contact",
        "logo",
        "security_contact",
        "privacy_url",
        "service_description",
        "information_url",
    ];
    ensure!(missing == expected, "{missing:?}");
    ensure!(fixture.woadctl("federation check main").is_err());

    let settings = json!({
        "operator_name": "Lab & <Co>", "operator_url": "https://lab.example/", "service_description": "Sign-in for the lab.",
        "information_url": "https://lab.example/about", "technical_contact": "it@lab.example", "security_contact": "cert@lab.example",
        "privacy_url": "https://lab.example/privacy", "support_url": "https://lab.example/help", "affiliation_scope": "lab.example",
        "saml_idp_categories": "sirtfi research-and-scholarship",
    });
    fixture.update_realm_settings(&settings).await?;
    fixture
        .woadctl(&format!("realm update main --logo-file {}/web/application_logo.png", env!("CARGO_MANIFEST_DIR")))?;
    ensure!(fixture.woadctl("federation check main")?.matches("nothing is missing").count() == 2);
    let common = [
        "Lab &amp; &lt;Co&gt;",
        "mailto:cert@lab.example",
        "contactType/security",
        "/woad/logo",
        ">https://refeds.org/sirtfi<",
    ];
    for (path, parts) in [
        ("/saml/metadata/fed", ["subject-id:req", "code-of-conduct/v2", r#"isRequired="true""#]),
        (
            "/saml/idp/metadata",
            [">lab.example</shibmd:Scope>", "entity-category-support", r#"errorURL="https://lab.example/help""#],
        ),
    ] {
        let metadata = fixture.fetch_text(path).await?;
        ensure!(common.iter().chain(&parts).all(|part| metadata.contains(part)), "{metadata}");
        ExternalProgram::python(&python, "saml_metadata_schema.py").arg(metadata).output(TIMEOUT).await?;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificates_that_expire_raise_warnings() -> Result<()> {
    if !saml::is_installed() {
        return skip_test("this needs xmlsec1");
    }
    let expired = SamlKey::generate(&rcgen::PKCS_RSA_SHA256, 2020)?;
    let FederationFixture { fixture, signer, .. } = start(json!({ "saml_key": expired.combined_pem() })).await?;
    let has_warning = |text: &str| anyhow::Ok(fixture.woadctl("source list main")?.contains(text));
    fixture.woadctl("federation key add main saml-sp:fed")?;
    ensure!(has_warning("Woad's certificate expires")?, "the old key still signs");
    fixture.woadctl("federation key promote main saml-sp:fed --yes")?;
    ensure!(!has_warning("Woad's certificate expires")?);
    fixture.update_source("fed", &json!({ "metadata_certificates": expired.certificate })).await?;
    ensure!(has_warning("signs its metadata expires")?);
    fixture
        .update_source(
            "fed",
            &json!({ "metadata_certificates": format!("{}{}", expired.certificate, signer.certificate) }),
        )
        .await?;
    ensure!(!has_warning("signs its metadata expires")?);
    fixture
        .call("POST", "/federation/keys/saml-idp", &json!({ "pem": expired.combined_pem() }))
        .await?
        .expect_status(200)?;
    let check = fixture.call("GET", "/federation/check", &Value::Null).await?.json()?;
    ensure!(check["problems"][0]["certificate_expires_ms"] == 1_577_836_800_000_u64, "{check}");
    fixture.cluster.finish().await
}
