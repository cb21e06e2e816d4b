//! Woad between real products: SimpleSAMLphp as an IdP of a federation, and applications built with SAML libraries.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey};
use woad_tests::{Browser, DocumentServer, ExternalProgram, HttpsEndpoint, PASSWORD, find_node_modules, find_python};

use crate::fixture::{Fixture, TIMEOUT, as_text, merge};
use crate::mock_saml_idp::post_cross_site;
use crate::npm_provider::find_link;
use crate::saml_federation_fixture::DAY;
use crate::saml_idp_servers::{self, IdpProduct, IdpServer};

pub(crate) const LIBRARIES: [&str; 3] = ["pysaml2", "python3-saml", "node-saml"];
pub(crate) const REQUIREMENTS: &str =
    "this needs SimpleSAMLphp, xmlsec1, and the packages of tests/requirements.txt and tests/web";

pub(crate) struct ProxyFixture {
    pub(crate) fixture: Fixture,
    idp: IdpServer,
    /// Woad's IdP metadata, as the applications last fetched it.
    idp_metadata: Mutex<String>,
    python: PathBuf,
    node_modules: PathBuf,
    _feed_server: DocumentServer,
}

impl ProxyFixture {
    /// Starts a cluster with the source `edugain` and one client for each library. Returns `None` if a program is
    /// missing.
    pub(crate) async fn start(nodes: usize) -> Result<Option<Self>> {
        let Some((python, node_modules)) =
            find_python().zip(find_node_modules()).filter(|_| saml_idp_servers::are_installed())
        else {
            return Ok(None);
        };
        let fixture = Fixture::new(nodes).await?;
        let mut idp = IdpServer::new(IdpProduct::SimpleSamlPhp, &fixture.ca).await?;
        idp.start_with_new_key().await?;
        let (server, signer) = (DocumentServer::start(&fixture.ca).await?, SamlKey::new()?);
        let feed = saml::federation_metadata(&signer, [idp.fetch_descriptor(&fixture.ca).await?], DAY)?;
        let settings = json!({
            "metadata_urls": server.put("/all", feed), "metadata_certificates": signer.certificate,
            "certificate": fixture.ca.pem(), "newcomers": "create",
        });
        fixture.create_source("edugain", "edugain", &settings).await?;
        fixture.sync("edugain").await?;
        let proxy = Self { fixture, idp, idp_metadata: Mutex::default(), python, node_modules, _feed_server: server };
        proxy.distribute_metadata().await?;
        for library in LIBRARIES {
            let metadata = proxy.run_application(library, json!({ "step": "metadata" })).await?;
            let client = json!({ "client_name": library, "scope": "openid profile email", "saml_metadata": metadata });
            proxy.fixture.call("POST", "/clients", &json!({ "client": client })).await?.expect_status(201)?;
        }
        Ok(Some(proxy))
    }

    /// Gives Woad's current metadata to SimpleSAMLphp and to the applications.
    pub(crate) async fn distribute_metadata(&self) -> Result<()> {
        let next = self.idp.dir.path().join("next.xml");
        std::fs::write(&next, self.fixture.fetch_text("/saml/metadata/edugain").await?)?;
        std::fs::rename(next, self.idp.dir.path().join("sp.xml"))?;
        let metadata = self.fixture.fetch_text("/saml/idp/metadata").await?;
        *self.idp_metadata.lock().unwrap_or_else(PoisonError::into_inner) = metadata;
        Ok(())
    }

    async fn run_application(&self, library: &str, task: Value) -> Result<Value> {
        let program = if library == "node-saml" {
            ExternalProgram::node(&self.node_modules, "saml_application.mjs")
        } else {
            ExternalProgram::python(&self.python, "saml_application.py")
        };
        let idp_metadata = self.idp_metadata.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let common =
            json!({ "library": library, "origin": format!("https://{library}.example"), "idp_metadata": idp_metadata });
        Ok(serde_json::from_str(&program.arg(merge(&common, &task).to_string()).output(TIMEOUT).await?)?)
    }

    /// Signs SimpleSAMLphp's user in to an application in a new browser, and returns what the application learns.
    pub(crate) async fn sign_in(&self, library: &str) -> Result<Value> {
        let request = self.run_application(library, json!({ "step": "request" })).await?;
        let mut browser = self.fixture.browser();
        let origin = self.fixture.realm.issuer.trim_end_matches('/');
        let login = browser.open(as_text(&request["url"]).strip_prefix(origin).context("another origin")?).await?;
        let discovery = browser.open(&find_link(&login, "/login/with/edugain")?).await?;
        let redirect = browser.open(&find_link(&discovery, "/login/with/edugain?idp=")?).await?;

        let address = self.idp.origin.trim_start_matches("https://").parse()?;
        let mut idp_browser =
            Browser::for_node(&HttpsEndpoint::for_ip_address(address, self.fixture.ca.pem())?, &self.idp.origin);
        let idp_login =
            idp_browser.open(redirect.redirect_url()?.strip_prefix(&self.idp.origin).context("another IdP")?).await?;
        let mut credentials = idp_login.form("password")?.with("username", "mira").with("password", PASSWORD);
        "/module.php/core/loginuserpass.php".clone_into(&mut credentials.action);
        let mut assertion = idp_browser.submit(&credentials).await?.form("SAMLResponse")?;
        assertion.action = assertion.action.replace(origin, "");

        let page = post_cross_site(&self.fixture, &mut browser, &assertion).await?;
        let page = if page.has_input("abort") { browser.submit(&page.consent_form()?).await? } else { page };
        let response = page.form("SAMLResponse")?.value("SAMLResponse").to_owned();
        self.run_application(library, json!({ "step": "verify", "response": response, "request_id": request["id"] }))
            .await
    }
}
