//! Tests SAML applications over their lifetime: without metadata, with refreshed metadata, and with mistaken settings.

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use woad_tests::saml::SamlKey;
use woad_tests::{DocumentServer, PASSWORD, TestCa, TestUser, eventually};

use crate::fixture::{Fixture, TIMEOUT, merge};

fn build_metadata(entity_id: &str, acs_url: &str, key: &SamlKey) -> String {
    let certificate: String = key.certificate.lines().filter(|line| !line.starts_with('-')).collect();
    format!(
        r#"<EntityDescriptor xmlns="urn:oasis:names:tc:SAML:2.0:metadata" entityID="{entity_id}">
<SPSSODescriptor protocolSupportEnumeration="urn:oasis:names:tc:SAML:2.0:protocol">
<KeyDescriptor><KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#"><X509Data><X509Certificate>{certificate}</X509Certificate>
</X509Data></KeyInfo></KeyDescriptor>
<SingleLogoutService Binding="urn:oasis:names:tc:SAML:2.0:bindings:SOAP" Location="{acs_url}/soap"/>
<AssertionConsumerService index="1" Binding="urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST" Location="{acs_url}"/>
</SPSSODescriptor></EntityDescriptor>"#
    )
}

async fn create(fixture: &Fixture, id: &str, fields: &Value) -> Result<Value> {
    let client =
        merge(&json!({ "client_name": id, "scope": "openid profile", "approved_for_everybody": true }), fields);
    fixture.call("POST", "/clients", &json!({ "client_id": id, "client": client })).await?.expect_status(201)?.json()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn application_needs_only_an_entity_id_and_a_url_and_gets_roles_for_aws() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let create =
        "client create main --id aws --name AWS --approved-for-all-users --saml-entity-id urn:amazon:webservices";
    fixture.assert_woadctl_fails(create, "saml_acs_url")?;
    let role = "https://aws.amazon.com/SAML/Attributes/Role";
    fixture.woadctl(&format!(
        "{create} --saml-acs-url https://signin.aws.example/saml --saml-attribute {role}=aws_roles"
    ))?;
    ensure!(fixture.woadctl("client show main aws")?.contains("no claim named aws_roles"));
    fixture.woadctl("group create main admins")?;
    fixture.woadctl("member add main admins alice")?;
    let expression = r#"["arn:role/Admin,arn:saml-provider/Woad"] if "admins" in groups else []"#;
    fixture
        .call("PUT", "/clients/aws/claims/aws_roles", &json!({ "expression": expression, "type": "list" }))
        .await?
        .expect_status(200)?;
    ensure!(!fixture.woadctl("client show main aws")?.contains("no claim named"));

    let update = json!({ "redirect_uris": ["https://other.example/"] });
    let updated = fixture.call("PATCH", "/clients/aws", &update).await?.expect_status(200)?;
    ensure!(updated.body.contains("redirect_uris is overridden"), "{}", updated.body);

    let mut browser = fixture.browser();
    let page = browser.open("/saml/idp/start/aws").await?;
    let form = browser.log_in(page, "alice", PASSWORD).await?.form("SAMLResponse")?;
    let response = String::from_utf8(BASE64_STANDARD.decode(form.value("SAMLResponse"))?)?;
    ensure!(form.action == "https://signin.aws.example/saml");
    ensure!(
        response.contains(">urn:amazon:webservices<") && response.contains(">arn:role/Admin,arn:saml-provider/Woad<"),
        "{response}"
    );
    let certificate = fixture.fetch_text("/saml/idp/certificate").await?;
    ensure!(fixture.woadctl("federation key show main saml-idp")?.contains(certificate.trim()));
    ensure!(response.contains(&certificate.lines().filter(|line| !line.starts_with('-')).collect::<String>()));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_that_saml_overrides_or_cannot_use_are_reported() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    // Larger than the 48 KiB that release 0.3 accepted, as the metadata of AD FS is.
    let metadata = build_metadata("urn:wiki", "https://wiki.example/in", &SamlKey::new()?)
        + &format!("<!--{}-->", "x".repeat(70_000));
    let fields = json!({
        "saml_metadata": metadata, "redirect_uris": ["https://other.example/"], "grant_types": ["client_credentials"],
        "saml_attributes": ["mail=emial", "office=attr.office", "uid=preferred_username"], "backchannel_logout_uri": "https://wiki.example/own",
    });
    let warnings = create(&fixture, "wiki", &fields).await?["warnings"].clone();
    let expected =
        ["redirect_uris is overridden", "grant_types is overridden", "no claim named emial", "has the scope attr"];
    ensure!(
        warnings.as_array().map(Vec::len) == Some(4) && expected.iter().all(|text| warnings.to_string().contains(text)),
        "{warnings}"
    );
    let update = async |id: &str, fields: Value| {
        fixture.call("PATCH", &format!("/clients/{id}"), &fields).await?.expect_status(200)?.json()
    };
    let updated = update("wiki", json!({ "saml_metadata": metadata, "saml_attributes": [] })).await?;
    ensure!(
        updated["backchannel_logout_uri"] == "https://wiki.example/own" && updated["warnings"].is_null(),
        "{updated}"
    );
    fixture.assert_woadctl_fails("client update main wiki --saml-acs-url https://evil.example/", "has metadata")?;
    let converted = update(
        &fixture.introspection_client.id,
        json!({ "saml_entity_id": "urn:b", "saml_acs_url": "https://b.example/" }),
    )
    .await?;
    ensure!(converted["warnings"].to_string().contains("client_secret is overridden"), "{converted}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metadata_is_refreshed_and_failures_keep_the_last_version() -> Result<()> {
    let (ca, ca_file) = (TestCa::with_name("Applications")?, tempfile::NamedTempFile::new()?);
    std::fs::write(&ca_file, ca.pem())?;
    let fixture = Fixture::with_outgoing(1, &format!("authorities = '{}'\n", ca_file.path().display())).await?;
    let server = DocumentServer::start(&ca).await?;
    let (key, expired) = (SamlKey::new()?, SamlKey::generate(&rcgen::PKCS_RSA_SHA256, 2020)?);
    let published = [
        ("moved", build_metadata("urn:moved", "https://new.example/in", &key)),
        ("renamed", build_metadata("urn:another", "https://new.example/in", &key)),
        ("broken", "out of order".to_owned()),
        ("expired", build_metadata("urn:expired", "https://old.example/in", &expired)),
    ];
    for (id, metadata) in published {
        let first = build_metadata(&format!("urn:{id}"), "https://old.example/in", &key);
        create(
            &fixture,
            id,
            &json!({ "saml_metadata": first, "saml_metadata_url": server.put(&format!("/{id}"), metadata) }),
        )
        .await?;
    }
    let has_three_problems = async || {
        let metrics = fixture.admin().get("/metrics").await.ok()?.body;
        metrics.contains("\nwoad_saml_warnings 3").then_some(())
    };
    eventually("the leader has refreshed the metadata", TIMEOUT, has_three_problems).await?;
    for (id, host, warning) in [
        ("moved", "new", ""),
        ("renamed", "old", "entityID has changed"),
        ("broken", "old", "could not be refreshed"),
        ("expired", "old", "has expired"),
    ] {
        let client = fixture.call("GET", &format!("/clients/{id}"), &Value::Null).await?.json()?;
        ensure!(client["redirect_uris"] == json!([format!("https://{host}.example/in")]), "{client}");
        ensure!(
            client["warnings"].is_null() == warning.is_empty() && client["warnings"].to_string().contains(warning),
            "{client}"
        );
    }
    let url = server.put("/broken", build_metadata("urn:broken", "https://new.example/in", &key));
    fixture.assert_woadctl_fails(&format!("client update main broken --saml-metadata-url {url}/missing"), "404")?;
    let output = fixture.woadctl(&format!("client update main broken --saml-metadata-url {url}"))?;
    ensure!(output.contains("https://new.example/in") && !output.contains("warnings"), "{output}");
    let refetch = format!("client update main renamed --saml-metadata-url {}", url.replace("/broken", "/renamed"));
    fixture.assert_woadctl_fails(&refetch, "another entityID")?;
    ensure!(fixture.woadctl(&format!("{refetch} --saml-entity-id urn:another"))?.contains("https://new.example/in"));

    // An application's outage does not prevent a change to its configuration.
    server.remove("/moved");
    let dir = tempfile::tempdir()?;
    let file = dir.path().join("realm.yaml");
    let exported = fixture.woadctl("config export main")?;
    let name_line = exported.lines().find(|line| line.ends_with("client_name: moved")).context("no client")?;
    let indent = name_line.trim_end_matches("client_name: moved");
    for (field, has_soap) in [("backchannel_logout_uri: ''", false), ("saml_entity_id: urn:moved", true)] {
        std::fs::write(&file, exported.replace(name_line, &format!("{name_line}\n{indent}{field}")))?;
        fixture.woadctl(&format!("config apply --file {}", file.display()))?;
        let output = fixture.woadctl("client show main moved")?;
        ensure!(output.contains("https://new.example/in/soap") == has_soap, "{output}");
        ensure!(fixture.woadctl("config export main")?.contains("backchannel_logout_uri") != has_soap);
    }
    fixture.cluster.finish().await
}
