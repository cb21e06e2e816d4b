//! A cluster with a SAML federation whose metadata a test publishes.

use std::ops::Range;

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::saml::{self, SamlKey, entity_descriptor, entity_id};
use woad_tests::{DocumentServer, eventually};

use crate::fixture::{Fixture, TIMEOUT, merge};

const SIRTFI: &str = "https://refeds.org/sirtfi";
pub(crate) const DAY: i64 = raft_store_core::DAY_SECS.cast_signed();

/// Whether users can select an IdP of the federation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IdpVisibility {
    Selectable,
    Hidden,
}

/// A cluster and a federation whose IdPs all share one key.
pub(crate) struct FederationFixture {
    pub(crate) fixture: Fixture,
    pub(crate) server: DocumentServer,
    pub(crate) signer: SamlKey,
    pub(crate) key: SamlKey,
}

impl FederationFixture {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        let fixture = Fixture::new(nodes).await?;
        Ok(Self {
            server: DocumentServer::start(&fixture.ca).await?,
            fixture,
            signer: SamlKey::new()?,
            key: SamlKey::new()?,
        })
    }

    /// Builds the federation's signed metadata. IdP 1 is hidden from discovery, and IdP 2 declares Sirtfi.
    pub(crate) fn build_metadata(&self, signer: &SamlKey, numbers: Range<usize>, expires_in: i64) -> Result<String> {
        let categories = |number| match number {
            1 => &["http://refeds.org/category/hide-from-discovery"][..],
            2 => &[SIRTFI],
            _ => &[],
        };
        saml::federation_metadata(
            signer,
            numbers.map(|number| entity_descriptor(number, &[&self.key], categories(number))),
            expires_in,
        )
    }

    pub(crate) fn build_settings(&self, extra: &Value) -> Value {
        let default_settings = json!({
            "certificate": self.fixture.ca.pem(), "metadata_certificates": self.signer.certificate, "sync_every": "0",
            "saml_key": self.key.combined_pem(), "newcomers": "create",
        });
        merge(&default_settings, extra)
    }

    /// Creates the identity source `fed` and waits for its first metadata load, which starts automatically.
    pub(crate) async fn create_source(&self, extra: &Value) -> Result<Value> {
        self.fixture.create_source("fed", "edugain", &self.build_settings(extra)).await?;
        self.fixture.wait_for_report("fed", |sync| !sync["last"].is_null()).await
    }

    pub(crate) async fn can_select(&self, idp: usize) -> Result<bool> {
        let page = self.fixture.browser().open(&format!("/saml/login?idp={}", entity_id(idp))).await?;
        Ok(page.redirect_url().is_ok_and(|url| url.starts_with(&format!("{}/sign-in?SAMLRequest=", entity_id(idp)))))
    }

    pub(crate) async fn wait_for_visibility(&self, idp: usize, expected: IdpVisibility) -> Result<()> {
        eventually("the identity provider is listed or hidden as expected", TIMEOUT, async || {
            (self.can_select(idp).await.ok()? == (expected == IdpVisibility::Selectable)).then_some(())
        })
        .await
        .map(drop)
    }

    /// Sums the samples in a node's metrics whose lines contain all the given substrings.
    pub(crate) async fn sum_metric(&self, node_index: usize, needle: &[&str]) -> Result<u64> {
        let metrics_text = self.fixture.cluster.node(node_index)?.admin.get("/metrics").await?.body;
        let lines =
            metrics_text.lines().filter(|line| !line.starts_with('#') && needle.iter().all(|word| line.contains(word)));
        Ok(lines.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok()).sum())
    }
}

/// Starts a single node with a federation of the IdPs 3 and 4.
pub(crate) async fn start(settings: Value) -> Result<FederationFixture> {
    let federation = FederationFixture::new(1).await?;
    let url = federation.server.put("/all", federation.build_metadata(&federation.signer, 3..5, DAY)?);
    federation.create_source(&merge(&json!({ "metadata_urls": url }), &settings)).await?;
    Ok(federation)
}
