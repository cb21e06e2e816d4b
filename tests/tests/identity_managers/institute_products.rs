//! Users of SimpleSAMLphp, which is configured as a single IdP, and of LemonLDAP, which is in a federation, sign in
//! with Chromium.
//!
//! The IdPs are at `127.0.0.1` and Woad is at `localhost`. These are different sites, so the browser withholds
//! `SameSite` cookies between them.

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{
    Application, Documents, Foreign, Kind, PASSWORD, Person, Tokens, artifacts, node_modules, not_exercised,
};

use crate::saml_products::{self, Product, Provider};
use crate::world::{SCOPE, World, groups, text, with};

const CHROMIUM: &str = "/usr/bin/chromium";
const PATIENCE: Duration = Duration::from_secs(140);

/// Publishes the IdP's current metadata in the federation, among thirty other entities.
async fn publish(world: &World, server: &Documents, signer: &SamlKey, provider: &Provider) -> Result<String> {
    let trusted = [reqwest::Certificate::from_pem(world.authority.pem().as_bytes())?];
    let client = reqwest::Client::builder().tls_certs_only(trusted).no_proxy().build()?;
    let own = client.get(provider.metadata_url()).send().await?.error_for_status()?.text().await?;
    let own = own.split_once("?>").map_or(own.as_str(), |(_, rest)| rest).to_owned();
    let others = (0..30).map(|number| saml::entity(number, &[signer], &[]));
    Ok(server.put("/all", saml::federation(signer, others.chain([own]), 86_400)?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_of_simplesamlphp_and_lemonldap_sign_in_and_out_with_chromium() -> Result<()> {
    let Some(modules) = node_modules().filter(|_| Path::new(CHROMIUM).exists() && saml_products::are_installed())
    else {
        return not_exercised(
            "this needs SimpleSAMLphp, LemonLDAP::NG, xmlsec1, Chromium and the packages of tests/web",
        );
    };
    let world = World::new(3).await?;
    let (server, signer) = (Documents::start(&world.authority).await?, SamlKey::new()?);
    let mut simple = Provider::new(Product::SimpleSamlPhp, &world.authority).await?;
    let mut lemon = Provider::new(Product::LemonLdap, &world.authority).await?;
    let settings = json!({
        "metadata_urls": server.put("/all", saml::federation(&signer, [saml::entity(0, &[&signer], &[])], 86_400)?),
        "metadata_certificates": signer.certificate, "certificate": world.authority.pem(), "newcomers": "create",
        "user_name_from": "uid", "groups_from": "isMemberOf",
    });
    world.connect("fed", "edugain", &settings).await?;
    std::fs::write(
        lemon.folder.path().join("sp.xml"),
        &world.browser().open("/saml/metadata/fed").await?.answer()?.body,
    )?;
    Person::create(world.admin(), &world.realm, "root").await?;
    world.woadctl("user grant root administrator")?;
    // The browser ends up at one of Woad's own pages, with the authorization code in the URL.
    let back = format!("{}/readyz", world.realm.issuer);
    let client =
        world.realm.client_of(world.admin(), &Application::body("notebook", Kind::Confidential, &back)).await?;
    let notebook = Application::of(client, &back, Kind::Confidential);
    let asked = json!({
        "chromium": CHROMIUM, "artifacts": artifacts("saml")?, "issuer": world.realm.issuer, "password": PASSWORD,
        "authorize": notebook.authorize(SCOPE, &[]), "authority": world.authority.pem(), "lemonldap": lemon.origin,
        "simplesamlphp": { "origin": simple.origin, "metadata": simple.metadata_url(), "folder": simple.folder.path() },
    });

    // In the second round both IdPs have replaced their certificates.
    for is_first in [true, false] {
        tokio::try_join!(simple.start_with_new_key(), lemon.start_with_new_key())?;
        publish(&world, &server, &signer, &lemon).await?;
        for id in ["fed", "lab"].into_iter().take(if is_first { 1 } else { 2 }) {
            let report = world.sync(id).await?;
            ensure!(report["fault"] == "" && (is_first || report["changed"] == 1), "{report}");
        }
        let asked = with(&asked, &json!({ "is_first": is_first }));
        let saw: Value = Foreign::node(&modules, "saml.mjs").converse(&asked, &world.gate, PATIENCE).await?;
        for (name, expected) in [("mira", "/lab /lab/atlas /lab/cms"), ("dwho", "/fed /fed/lhcb")] {
            let tokens = Tokens::of(notebook.redeem(world.at(), text(&saw["codes"][name])).await?)?;
            ensure!(groups(&tokens)? == expected, "{name}: {:?}", groups(&tokens));
            ensure!(world.user(name).await?["assurance"] == json!(["https://refeds.org/assurance/IAP/medium"]));
        }
    }
    world.cluster.finish().await
}
