//! Users of SimpleSAMLphp, which is configured as a single IdP, and of LemonLDAP, which is in a federation, sign in
//! with Chromium.
//!
//! The IdPs are at `127.0.0.1` and Woad is at `localhost`. These are different sites, so the browser withholds
//! `SameSite` cookies between them.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{
    ClientType, DocumentServer, ExternalProgram, PASSWORD, TestApplication, TestUser, TokenSet, create_artifacts_dir,
    find_chromium, find_node_modules, skip_test,
};

use crate::fixture::{Fixture, SCOPE, as_text, merge, token_groups};
use crate::saml_idp_servers::{self, IdpProduct, IdpServer};

const TIMEOUT: Duration = Duration::from_secs(140);

/// Publishes the IdP's current metadata in the federation, among thirty other entities.
async fn publish_federation_metadata(
    fixture: &Fixture,
    server: &DocumentServer,
    signer: &SamlKey,
    provider: &IdpServer,
) -> Result<String> {
    let metadata = provider.fetch_descriptor(&fixture.ca).await?;
    let others = (0..30).map(|number| saml::entity_descriptor(number, &[signer], &[]));
    Ok(server.put("/all", saml::federation_metadata(signer, others.chain([metadata]), 86_400)?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn simplesamlphp_and_lemonldap_users_sign_in_and_out_with_chromium() -> Result<()> {
    let Some(modules) = find_node_modules().filter(|_| find_chromium().is_some() && saml_idp_servers::are_installed())
    else {
        return skip_test("this needs SimpleSAMLphp, LemonLDAP::NG, xmlsec1, Chromium and the packages of tests/web");
    };
    let fixture = Fixture::new(3).await?;
    let server = DocumentServer::start(&fixture.ca).await?;
    let signer = SamlKey::new()?;
    let mut simple = IdpServer::new(IdpProduct::SimpleSamlPhp, &fixture.ca).await?;
    let mut lemon = IdpServer::new(IdpProduct::LemonLdap, &fixture.ca).await?;
    let settings = json!({
        "metadata_urls": server.put("/all", saml::federation_metadata(&signer, [saml::entity_descriptor(0, &[&signer], &[])], 86_400)?),
        "metadata_certificates": signer.certificate, "certificate": fixture.ca.pem(), "newcomers": "create",
        "user_name_from": "uid", "groups_from": "isMemberOf",
    });
    fixture.create_source("fed", "edugain", &settings).await?;
    std::fs::write(
        lemon.dir.path().join("sp.xml"),
        &fixture.browser().open("/saml/metadata/fed").await?.response()?.body,
    )?;
    TestUser::create(fixture.admin(), &fixture.realm, "root").await?;
    fixture.woadctl("user grant root administrator")?;
    // The browser ends up at one of Woad's own pages, with the authorization code in the URL.
    let redirect_uri = format!("{}/readyz", fixture.realm.issuer);
    let client = fixture
        .realm
        .create_client_from(
            fixture.admin(),
            &TestApplication::registration_body("notebook", ClientType::Confidential, &redirect_uri),
        )
        .await?;
    let notebook = TestApplication::from_client(client, &redirect_uri, ClientType::Confidential);
    let input = json!({
        "chromium": find_chromium(), "artifacts": create_artifacts_dir("gallery/saml")?, "issuer": fixture.realm.issuer, "password": PASSWORD,
        "authorize": notebook.authorization_url(SCOPE, &[]), "authority": fixture.ca.pem(), "lemonldap": lemon.origin,
        "simplesamlphp": { "origin": simple.origin, "metadata": simple.metadata_url(), "folder": simple.dir.path() },
    });

    // In the second round both IdPs have replaced their certificates.
    for is_first in [true, false] {
        tokio::try_join!(simple.start_with_new_key(), lemon.start_with_new_key())?;
        publish_federation_metadata(&fixture, &server, &signer, &lemon).await?;
        for id in ["fed", "lab"].into_iter().take(if is_first { 1 } else { 2 }) {
            let report = fixture.sync(id).await?;
            ensure!(report["fault"] == "" && (is_first || report["changed"] == 1), "{report}");
        }
        let input = merge(&input, &json!({ "is_first": is_first }));
        let output: Value = ExternalProgram::node(&modules, "saml.mjs")
            .run_interactive(&input, &fixture.load_balancer, TIMEOUT)
            .await?;
        for (name, expected) in [("mira", "/lab /lab/atlas /lab/cms"), ("dwho", "/fed /fed/lhcb")] {
            let tokens = TokenSet::from_response(
                notebook.redeem_code(fixture.endpoint(), as_text(&output["codes"][name])).await?,
            )?;
            ensure!(token_groups(&tokens)? == expected, "{name}: {:?}", token_groups(&tokens));
            ensure!(fixture.get_user(name).await?["assurance"] == json!(["https://refeds.org/assurance/IAP/medium"]));
        }
    }
    fixture.cluster.finish().await
}
