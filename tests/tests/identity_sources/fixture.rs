//! Test fixture: nodes that may connect to servers on loopback, a realm, and a client that users sign in to.

use std::time::Duration;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{
    AdminClient, Browser, BrowserPage, Client, ClientType, Cluster, ClusterSetup, HttpResponse, HttpsEndpoint,
    LoadBalancer, PASSWORD, Realm, Slapd, TestApplication, TestCa, TokenSet, eventually, find_program, tools,
};

pub(crate) const SCOPE: &str = "openid profile email offline_access wlcg.groups";
const OUTGOING: &str = "[outgoing]\nallow = ['127.0.0.0/8']\n";
pub(crate) const TIMEOUT: Duration = Duration::from_secs(80);

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) load_balancer: LoadBalancer,
    pub(crate) realm: Realm,
    pub(crate) portal: TestApplication,
    /// A client that may introspect tokens.
    pub(crate) introspection_client: Client,
    /// The CA of the external servers. Nodes trust it only where an identity source's settings specify it.
    pub(crate) ca: TestCa,
    /// The index of the node that receives the test's requests.
    pub(crate) node_index: usize,
}

/// Merges two JSON objects. Members of the second override those of the first.
pub(crate) fn merge(base: &Value, overrides: &Value) -> Value {
    base.as_object()
        .into_iter()
        .chain(overrides.as_object())
        .flatten()
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect()
}

/// Returns the LDIF that replaces one attribute of an entry.
pub(crate) fn replace_ldif(dn: &str, attribute: &str, value: &str) -> String {
    format!("dn: {dn}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}\n\n")
}

pub(crate) fn as_text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(crate) fn decode_claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

/// Returns the groups in the access token, sorted and separated by spaces.
pub(crate) fn token_groups(tokens: &TokenSet) -> Result<String> {
    let mut names: Vec<String> =
        serde_json::from_value(decode_claims(&tokens.access_token)?["wlcg.groups"].clone()).unwrap_or_default();
    names.sort();
    Ok(names.join(" "))
}

/// Returns whether a page is displayed and contains the given text.
pub(crate) fn page_contains(page: &BrowserPage, input: &str) -> bool {
    page.response().is_ok_and(|response| woad_tests::unescape_html(&response.body).contains(input))
}

impl Fixture {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::with_outgoing(nodes, "").await
    }

    /// Starts a cluster with `lines` added to the `outgoing` section of each node's configuration.
    pub(crate) async fn with_outgoing(nodes: usize, lines: &str) -> Result<Self> {
        Self::from_cluster(
            Cluster::start_with_config(
                ClusterSetup { nodes, ..ClusterSetup::default() },
                &format!("{OUTGOING}{lines}"),
            )
            .await?,
        )
        .await
    }

    /// Starts a single-node cluster that can run alongside another cluster.
    pub(crate) async fn new_secondary() -> Result<Self> {
        Self::from_cluster(Cluster::start_secondary_with_config(OUTGOING).await?).await
    }

    async fn from_cluster(cluster: Cluster) -> Result<Self> {
        let nodes = cluster.nodes.len();
        let gate = cluster.start_load_balancer().await?;
        let realm = cluster.create_realm_behind(&gate, 0, json!({ "default_profile": "wlcg" })).await?;
        let portal =
            TestApplication::register(&cluster.node(0)?.admin, &realm, "portal", ClientType::Confidential).await?;
        let introspection_client = cluster.create_client(0, &realm, "storage").await?;
        cluster.register_secret(PASSWORD);
        cluster.register_secret(Slapd::BIND_PASSWORD);
        Ok(Self {
            cluster,
            load_balancer: gate,
            realm,
            portal,
            introspection_client,
            ca: TestCa::with_name("Other servers")?,
            node_index: nodes - 1,
        })
    }

    /// Starts a cluster with the LDAP source `lab`, which holds these entries and is synchronised only when the test
    /// requests it.
    pub(crate) async fn with_directory(nodes: usize, entries: &str, settings: &Value) -> Result<(Self, Slapd)> {
        let fixture = Self::new(nodes).await?;
        let slapd = Slapd::start(entries, &fixture.ca).await?;
        fixture
            .create_source(
                "lab",
                "openldap",
                &merge(&merge(&slapd.source_settings(), &json!({ "sync_every": "0" })), settings),
            )
            .await?;
        Ok((fixture, slapd))
    }

    pub(crate) fn admin(&self) -> &AdminClient {
        &self.cluster.nodes[self.node_index].admin
    }

    pub(crate) fn endpoint(&self) -> &HttpsEndpoint {
        &self.cluster.nodes[self.node_index].https
    }

    /// Sends an admin API request to a path relative to the realm.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Result<HttpResponse> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.admin().send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await
    }

    pub(crate) async fn create_source(&self, id: &str, preset: &str, settings: &Value) -> Result<Value> {
        let body = json!({ "id": id, "preset": preset, "settings": settings });
        self.call("POST", "/identity-managers", &body).await?.expect_status(201)?.json()
    }

    pub(crate) async fn update_source(&self, id: &str, settings: &Value) -> Result<()> {
        let body = json!({ "settings": settings, "untested": true });
        self.call("PATCH", &format!("/identity-managers/{id}"), &body).await?.expect_status(200).map(drop)
    }

    pub(crate) async fn update_realm_settings(&self, settings: &Value) -> Result<()> {
        self.call("PATCH", "", &json!({ "settings": settings })).await?.expect_status(200).map(drop)
    }

    /// Waits until a source's sync status satisfies the predicate, and returns its last report.
    pub(crate) async fn wait_for_report(&self, id: &str, predicate: impl Fn(&Value) -> bool) -> Result<Value> {
        let poll = async || {
            let sync =
                self.admin().get_json(&format!("/v1/realms/main/identity-managers/{id}")).await.ok()?["sync"].clone();
            predicate(&sync).then(|| sync["last"].clone())
        };
        Ok(eventually("the directory is read", TIMEOUT, poll).await?.0)
    }

    /// Synchronises a source and returns the report.
    pub(crate) async fn sync(&self, id: &str) -> Result<Value> {
        let run = self
            .call("POST", &format!("/identity-managers/{id}/sync"), &Value::Null)
            .await?
            .expect_status(200)?
            .json()?;
        self.wait_for_report(id, |sync| sync["answered"] == run["run"]).await
    }

    pub(crate) async fn get_user(&self, name: &str) -> Result<Value> {
        self.admin().get_json(&format!("/v1/realms/main/users/name:{name}")).await
    }

    /// Returns those of the named users who are active, separated by spaces.
    pub(crate) async fn active_among(&self, names: &[&str]) -> Result<String> {
        let mut active = Vec::new();
        for name in names {
            if self.get_user(name).await?["status"] == "active" {
                active.push(*name);
            }
        }
        Ok(active.join(" "))
    }

    /// Returns the groups in the token that a user gets at a sign-in.
    pub(crate) async fn groups_at_sign_in(&self, name: &str) -> Result<String> {
        token_groups(&self.sign_in(name).await?)
    }

    /// Returns whether a sign-in is rejected with the message for an expired password.
    pub(crate) async fn reports_expired_password(&self, name: &str, password: &str) -> Result<bool> {
        Ok(page_contains(&self.log_in(&mut self.browser(), name, password).await?, "Your password has expired"))
    }

    fn prepare_woadctl(&self, input: &str) -> Result<impl FnOnce() -> Result<String> + Send + use<>> {
        let program = find_program("woadctl")?.to_string_lossy().into_owned();
        let socket = self.cluster.nodes[self.node_index].data_dir().join("woad.sock");
        let arguments: Vec<String> =
            ["--socket", &socket.to_string_lossy()].into_iter().chain(input.split(' ')).map(str::to_owned).collect();
        Ok(move || tools::run(&program, &arguments))
    }

    /// Runs `woadctl` with the given space-separated arguments.
    pub(crate) fn woadctl(&self, input: &str) -> Result<String> {
        self.prepare_woadctl(input)?()
    }

    /// Like [`Self::woadctl`], without blocking the test's other futures.
    pub(crate) async fn spawn_woadctl(&self, input: &str) -> Result<String> {
        tokio::task::spawn_blocking(self.prepare_woadctl(input)?).await?
    }

    /// Runs `woadctl` and checks that it fails with this text in its output.
    pub(crate) fn assert_woadctl_fails(&self, input: &str, expected: &str) -> Result<()> {
        let result = self.woadctl(input);
        anyhow::ensure!(
            result.as_ref().is_err_and(|error| error.to_string().contains(expected)),
            "{input}: {result:?}"
        );
        Ok(())
    }

    /// Returns the body of a public page.
    pub(crate) async fn fetch_text(&self, path: &str) -> Result<String> {
        Ok(self.browser().fetch(http::Method::GET, path, None).await?.expect_status(200)?.body)
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    /// Starts a sign-in to the portal and submits a user name and password.
    pub(crate) async fn log_in(&self, browser: &mut Browser, name: &str, password: &str) -> Result<BrowserPage> {
        let page = browser.open(&self.portal.authorization_url(SCOPE, &[])).await?;
        browser.log_in(page, name, password).await
    }

    /// Attempts a sign-in that must fail, and returns the status of the resulting page.
    pub(crate) async fn failed_login_status(&self, name: &str, password: &str) -> Result<u16> {
        let page = self.log_in(&mut self.browser(), name, password).await?;
        anyhow::ensure!(page.has_input("password"), "{name} is signed in");
        Ok(page.response()?.status)
    }

    /// Completes the portal's authorization in a browser that has just signed in, and returns the tokens.
    pub(crate) async fn finish_sign_in(&self, browser: &mut Browser, page: BrowserPage) -> Result<TokenSet> {
        let code = self.portal.extract_code(&browser.approve_consent(page).await?)?;
        TokenSet::from_response(self.portal.redeem_code(self.endpoint(), &code).await?)
    }

    /// Signs a user in with the default password and returns the portal's tokens.
    pub(crate) async fn sign_in(&self, name: &str) -> Result<TokenSet> {
        let mut browser = self.browser();
        let page = self.log_in(&mut browser, name, PASSWORD).await?;
        self.finish_sign_in(&mut browser, page).await
    }

    pub(crate) async fn refresh(&self, tokens: &TokenSet) -> Result<TokenSet> {
        TokenSet::from_response(self.portal.refresh(self.endpoint(), &tokens.refresh_token).await?)
    }

    /// Returns whether any node reports the access token as active.
    pub(crate) async fn is_active_anywhere(&self, tokens: &TokenSet) -> Result<bool> {
        for node in self.cluster.endpoints() {
            if node.introspect(&self.introspection_client, &tokens.access_token).await?.active() != Some(false) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
