//! An OpenID Federation with two trust anchors, an intermediate under both, and a mock relying party under that.

use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use reqwest::Url;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use woad_tests::{DocumentServer, HttpResponse, TestCa, TestUser};

use crate::fixture::{Fixture, merge};
use crate::mock_entity::MockEntity;

pub(crate) const REDIRECT_URI: &str = "https://notebook.example/back";
pub(crate) const SIRTFI: &str = "https://refeds.org/sirtfi";
pub(crate) const NULL: Value = Value::Null;

pub(crate) struct FederationFixture {
    pub(crate) fixture: Fixture,
    pub(crate) server: Arc<DocumentServer>,
    pub(crate) strict_anchor: MockEntity,
    pub(crate) open_anchor: MockEntity,
    pub(crate) intermediate: MockEntity,
    pub(crate) relying_party: MockEntity,
    pub(crate) ca_file: NamedTempFile,
}

pub(crate) fn metadata_policy(client_policy: &Value) -> Value {
    json!({ "metadata_policy": { "openid_relying_party": client_policy } })
}

impl FederationFixture {
    /// Starts a cluster whose realm trusts only the anchor `strict`. For HTTPS, the nodes trust the given CAs in
    /// addition to the CA of the statement server.
    pub(crate) async fn new(nodes: usize, extra_cas: &str) -> Result<Self> {
        let ca = TestCa::with_name("Federation")?;
        let ca_file = NamedTempFile::new()?;
        std::fs::write(&ca_file, [ca.pem(), extra_cas].concat())?;
        let fixture = Fixture::with_outgoing(nodes, &format!("authorities = '{}'\n", ca_file.path().display())).await?;
        let server = Arc::new(DocumentServer::start(&ca).await?);
        let [strict, open, network, notebook] =
            ["strict", "open", "network", "notebook"].map(|name| MockEntity::new(&server, name));
        let federation = Self {
            fixture,
            strict_anchor: strict?,
            open_anchor: open?,
            intermediate: network?,
            relying_party: notebook?,
            server,
            ca_file,
        };
        federation
            .fixture
            .update_realm_settings(&json!({ "federation_anchors": federation.strict_anchor.to_pinned_anchor() }))
            .await?;
        TestUser::create(federation.fixture.admin(), &federation.fixture.realm, "alice").await?;
        federation.reset_statements().map(|()| federation)
    }

    /// Publishes every link of the trust chains, without policies.
    pub(crate) fn reset_statements(&self) -> Result<()> {
        for anchor in [&self.strict_anchor, &self.open_anchor] {
            anchor.publish(&[], &NULL)?;
            anchor.publish_subordinate(&self.intermediate, &NULL)?;
        }
        self.intermediate.publish(&[&self.strict_anchor, &self.open_anchor], &NULL)?;
        self.intermediate.publish_subordinate(&self.relying_party, &NULL)
    }

    pub(crate) fn build_metadata(&self, extra: &Value) -> Value {
        let base = json!({
            "client_name": "Notebook", "redirect_uris": [REDIRECT_URI], "scope": "openid profile email offline_access", "jwks": self.relying_party.jwks(),
            "grant_types": ["authorization_code", "refresh_token"], "contacts": ["own@example.org"],
        });
        json!({ "metadata": { "openid_relying_party": merge(&base, extra) } })
    }

    pub(crate) fn build_registration(&self, extra: &Value) -> Result<String> {
        let base = merge(&self.build_metadata(&NULL), &json!({ "aud": self.fixture.realm.issuer }));
        self.relying_party.build_configuration(&[&self.intermediate], &merge(&base, extra))
    }

    pub(crate) async fn register(&self, request: &str) -> Result<HttpResponse> {
        let post = self.fixture.endpoint().request(Method::POST, "/iam/api/oid-fed/client-registration");
        self.fixture
            .endpoint()
            .send(post.header("content-type", "application/entity-statement+jwt").body(request.to_owned()))
            .await
    }

    /// Asserts that registration is rejected with the given message, then publishes every link again.
    pub(crate) async fn assert_rejected(&self, extra: &Value, message: &str) -> Result<()> {
        let response = self.register(&self.build_registration(extra)?).await?;
        ensure!(
            response.status == 400 && response.body.contains(message),
            "not {message}: {} {}",
            response.status,
            response.body
        );
        self.reset_statements()
    }

    pub(crate) fn authorize_url(&self, parameters: &[(&str, &str)]) -> Result<String> {
        let base = [("client_id", self.relying_party.id.as_str()), ("response_type", "code")];
        let url = Url::parse_with_params(REDIRECT_URI, base.iter().chain(parameters))?;
        Ok(format!("/authorize?{}", url.query().unwrap_or_default()))
    }

    pub(crate) fn signed_authorize_url(&self) -> Result<String> {
        let params = json!({ "aud": self.fixture.realm.issuer, "response_type": "code", "redirect_uri": REDIRECT_URI, "scope": "openid offline_access" });
        self.authorize_url(&[("request", &self.relying_party.sign("oauth-authz-req+jwt", &params)?)])
    }

    /// Posts a form, authenticated as the notebook client.
    pub(crate) async fn post(&self, path: &str, form: &[(&str, &str)]) -> Result<HttpResponse> {
        let assertion = self
            .relying_party
            .sign("JWT", &json!({ "sub": self.relying_party.id, "aud": self.fixture.realm.issuer }))?;
        let proof = [
            ("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"),
            ("client_assertion", &assertion),
        ];
        self.fixture.endpoint().post_form(path, &[form, &proof].concat()).await
    }

    pub(crate) async fn find_client(&self) -> Result<Value> {
        let clients = self.fixture.call("GET", "/clients", &NULL).await?.expect_status(200)?.json()?;
        let mut clients = clients["clients"].as_array().into_iter().flatten();
        clients.find(|client| client["client_id"] == self.relying_party.id).cloned().context("no such client")
    }
}
