//! Test fixture: a cluster behind a proxy, and a user.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Browser, ClientType, Cluster, HOST, HttpsEndpoint, NodeSpec, Realm, TestApplication, TestUser, TokenSet,
    eventually, free_address,
};

use crate::USER_IP;
use crate::example::{Proxy, ProxyExample, Substitutions};
use crate::lossy_link::LossyLink;

const SCOPE: &str = "openid offline_access";
/// How long to wait for the trusted CAs, which a node reloads every few seconds.
const CA_RELOAD_TIMEOUT: Duration = Duration::from_secs(20);

fn pki_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("voms/pki")
}

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) proxy: Proxy,
    pub(crate) realm: Realm,
    pub(crate) user: TestUser,
    /// The service's endpoint, as the user reaches it.
    pub(crate) https: HttpsEndpoint,
    /// The endpoint that requests a client certificate, reached with Alice's certificate.
    certificate_endpoint: HttpsEndpoint,
    /// The link between the proxy and the first node, if the proxy terminates TLS.
    lossy_link: Option<LossyLink>,
    _dir: TempDir,
}

impl Fixture {
    pub(crate) async fn new(example: &ProxyExample) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-proxies-")?;
        let ca_dir = dir.path().join("authorities");
        fs::create_dir(&ca_dir)?;
        fs::copy(pki_dir().join("certificates/4cfec168.0"), ca_dir.join("4cfec168.0"))?;
        fs::copy(pki_dir().join("certificates/4cfec168.0"), dir.path().join("clients.pem"))?;

        let proxy_addresses = (free_address()?, free_address()?);
        let mut sites = Vec::new();
        let mut nodes = Vec::new();
        for _ in 0..3 {
            let mut site = NodeSpec::loopback()?;
            let certificates = free_address()?;
            let certificate_setting = if example.passthrough {
                format!("listen = ['{certificates}']")
            } else {
                "forwarded = true".to_owned()
            };
            site.config_sections = format!(
                "[certificates]\nauthorities = '{}'\n{certificate_setting}\npublic_port = {}\n",
                ca_dir.display(),
                proxy_addresses.1.port()
            );
            site.environment.push(("WOAD_HTTPS_TRUSTED_PROXIES".to_owned(), "127.0.0.1".to_owned()));
            site.environment.push(("WOAD_HTTPS_PROXY_PROTOCOL".to_owned(), example.passthrough.to_string()));
            nodes.push((site.https, certificates));
            sites.push(site);
        }
        let cluster = Cluster::start_from_specs(sites, 3, dir.path()).await?;
        cluster.ca.issue(&[HOST], dir.path())?;
        fs::write(dir.path().join("authority.pem"), cluster.ca.pem())?;
        let lossy = if example.passthrough { None } else { Some(LossyLink::open(nodes[0].0).await?) };
        if let Some(lossy) = &lossy {
            nodes[0].0 = lossy.address;
        }
        let substitutions = Substitutions { dir: dir.path(), nodes: &nodes, proxy_addresses };
        let process = example.start(&substitutions).await?;

        let admin = &cluster.node(0)?.admin;
        let hosts = [proxy_addresses.0, proxy_addresses.1].map(|address| format!("{HOST}:{}", address.port()));
        let realm = Realm::create(admin, "main", &hosts, json!({})).await?;
        let user = TestUser::create(admin, &realm, "alice").await?;
        cluster.register_secret(&user.password);
        let read_pem = |name: &str| fs::read_to_string(pki_dir().join(name));
        let identity = read_pem("user.cert.pem")? + &read_pem("user.key.pem")?;
        let ca = cluster.ca.pem();
        let https = HttpsEndpoint::with_source_ip(USER_IP, proxy_addresses.0, ca, None)?;
        let certificates = HttpsEndpoint::with_source_ip(USER_IP, proxy_addresses.1, ca, Some(&identity))?;
        Ok(Self {
            cluster,
            proxy: process,
            realm,
            user,
            https,
            certificate_endpoint: certificates,
            lossy_link: lossy,
            _dir: dir,
        })
    }

    pub(crate) async fn register_application(&self, id: &str, kind: ClientType) -> Result<TestApplication> {
        TestApplication::register(&self.cluster.node(0)?.admin, &self.realm, id, kind).await
    }

    /// Signs in to an application `count` times and returns the refresh tokens.
    pub(crate) async fn collect_refresh_tokens(
        &self,
        application: &TestApplication,
        count: usize,
    ) -> Result<Vec<String>> {
        let mut browser = Browser::for_node(&self.https, &self.realm.issuer);
        let mut refresh_tokens = Vec::new();
        for _ in 0..count {
            refresh_tokens.push(application.sign_in(&mut browser, &self.https, &self.user, SCOPE).await?.refresh_token);
        }
        Ok(refresh_tokens)
    }

    /// Returns the events with this name from the realm's audit chain.
    async fn list_audit_events(&self, name: &str) -> Result<Vec<Value>> {
        let page = self.cluster.node(0)?.admin.get_json(&format!("/v1/realms/{}/audit", self.realm.id)).await?;
        let events = page.get("events").and_then(Value::as_array).context("no events")?.iter();
        let events = events.filter_map(|event| event.get("event"));
        Ok(events.filter(|event| event.get("what") == Some(&name.into())).cloned().collect())
    }

    pub(crate) async fn assert_password_sign_in(&self) -> Result<()> {
        let application = self.register_application("portal", ClientType::Confidential).await?;
        let tokens = self.collect_refresh_tokens(&application, 1).await.with_context(|| self.proxy.log_tail())?;
        ensure!(tokens.iter().all(|token| !token.is_empty()), "no refresh token");
        let sign_ins = self.list_audit_events("session.start").await?;
        let from_user_ip = sign_ins.iter().all(|event| event.get("address") == Some(&USER_IP.to_string().into()));
        ensure!(!sign_ins.is_empty() && from_user_ip, "not from {USER_IP}: {sign_ins:?}");
        Ok(())
    }

    pub(crate) async fn assert_certificate_sign_in(&self) -> Result<()> {
        let page = "/login/certificate";
        let issuer = self.certificate_endpoint.base_url().to_owned();
        let mut browser = Browser::for_node(&self.certificate_endpoint, &issuer);
        let is_loaded = async || {
            let displayed = self.certificate_endpoint.get(page).await.ok()?;
            displayed.body.contains("is not linked to an account").then_some(())
        };
        eventually("the authorities are read", CA_RELOAD_TIMEOUT, is_loaded)
            .await
            .with_context(|| self.proxy.log_tail())?;
        let link = json!({ "pem": fs::read_to_string(pki_dir().join("user.cert.pem"))? });
        let path = format!("/v1/realms/{}/users/{}/certificates", self.realm.id, self.user.id);
        self.cluster.node(0)?.admin.post(&path, &link).await?.expect_status(200)?;

        let displayed = browser.open(page).await?;
        ensure!(displayed.response()?.body.contains("signs you in as alice"), "{displayed:?}");
        let form = woad_tests::parse_forms(&displayed.response()?.body).into_iter().next().context("no form")?;
        let action = if form.action.is_empty() { page } else { &form.action };
        let response = browser.fetch(http::Method::POST, action, Some(&form.fields)).await?.expect_status(303)?;
        ensure!(response.header("location").ends_with("/home"), "{:?}", response.headers);
        // Only the proxy may set this header, and only if it terminates TLS. A client's value is never trusted.
        let forged = self.https.request(http::Method::GET, page).header("x-ssl-client-cert", certificate_header()?);
        let response = self.https.send(forged).await?;
        ensure!(!response.body.contains("signs you in"), "a forged header signed a user in: {}", response.body);
        Ok(())
    }
}

/// The number of refreshes. Every third goes to the node whose responses are dropped.
const REFRESHES: usize = 9;

impl Fixture {
    /// Checks that a refresh succeeds when the proxy retries it on another node after a lost response, although the
    /// first node has already rotated the token.
    pub(crate) async fn assert_retried_refresh_succeeds(&self) -> Result<()> {
        let Some(lossy) = &self.lossy_link else { return Ok(()) };
        let application = self.register_application("twice", ClientType::Confidential).await?;
        let mut token = self.collect_refresh_tokens(&application, 1).await?.remove(0);
        lossy.set_dropping(true);
        for _ in 0..REFRESHES {
            let response = application.refresh(&self.https, &token).await?;
            token = TokenSet::from_response(response).with_context(|| self.proxy.log_tail())?.refresh_token;
        }
        lossy.set_dropping(false);
        // One of the dropped responses may belong to HAProxy's health check.
        ensure!(lossy.dropped_count() >= 2, "only {} responses were dropped", lossy.dropped_count());
        TokenSet::from_response(application.refresh(&self.https, &token).await?).map(drop)
    }
}

/// Returns Alice's certificate, formatted as a header value.
fn certificate_header() -> Result<String> {
    Ok(fs::read_to_string(pki_dir().join("user.cert.pem"))?.trim().replace('\n', " "))
}
