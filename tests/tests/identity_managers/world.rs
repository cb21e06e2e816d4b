//! Test fixture: nodes that may connect to servers on loopback, a realm, and a client that users sign in to.

use std::time::Duration;

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{
    Admin, Answer, Application, Authority, Browser, Client, Cluster, Endpoint, Gate, Kind, PASSWORD, Page, Realm,
    Setup, Slapd, Tokens, eventually, program, tools,
};

pub(crate) const SCOPE: &str = "openid profile email offline_access wlcg.groups";
const OUTGOING: &str = "[outgoing]\nallow = ['127.0.0.0/8']\n";
pub(crate) const PATIENCE: Duration = Duration::from_secs(80);

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) gate: Gate,
    pub(crate) realm: Realm,
    pub(crate) portal: Application,
    /// A client that may introspect tokens.
    pub(crate) storage: Client,
    /// The CA of the external servers. Nodes trust it only where an identity source's settings specify it.
    pub(crate) authority: Authority,
    /// The index of the node that receives the test's requests.
    pub(crate) place: usize,
}

/// Merges two JSON objects. Members of the second override those of the first.
pub(crate) fn with(one: &Value, more: &Value) -> Value {
    one.as_object()
        .into_iter()
        .chain(more.as_object())
        .flatten()
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect()
}

pub(crate) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(crate) fn claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

/// Returns the groups in the access token, sorted and separated by spaces.
pub(crate) fn groups(tokens: &Tokens) -> Result<String> {
    let mut all: Vec<String> =
        serde_json::from_value(claims(&tokens.access)?["wlcg.groups"].clone()).unwrap_or_default();
    all.sort();
    Ok(all.join(" "))
}

/// Returns whether a page is displayed and contains the given text.
pub(crate) fn says(page: &Page, words: &str) -> bool {
    page.answer().is_ok_and(|answer| woad_tests::unescaped(&answer.body).contains(words))
}

impl World {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::with_outgoing(nodes, "").await
    }

    /// Starts a cluster with `lines` added to the `outgoing` section of each node's configuration.
    pub(crate) async fn with_outgoing(nodes: usize, lines: &str) -> Result<Self> {
        Self::of(Cluster::configured(Setup { nodes, ..Setup::default() }, &format!("{OUTGOING}{lines}")).await?).await
    }

    /// Starts a single-node cluster that can run alongside another cluster.
    pub(crate) async fn beside() -> Result<Self> {
        Self::of(Cluster::configured_beside(OUTGOING).await?).await
    }

    async fn of(cluster: Cluster) -> Result<Self> {
        let nodes = cluster.nodes.len();
        let gate = cluster.gate().await?;
        let realm = cluster.realm_behind(&gate, 0, json!({ "default_profile": "wlcg" })).await?;
        let portal = Application::register(&cluster.node(0)?.admin, &realm, "portal", Kind::Confidential).await?;
        let storage = cluster.client(0, &realm, "storage").await?;
        cluster.secret(PASSWORD);
        cluster.secret(Slapd::SECRET);
        Ok(Self {
            cluster,
            gate,
            realm,
            portal,
            storage,
            authority: Authority::named("Other servers")?,
            place: nodes - 1,
        })
    }

    /// Starts a cluster with the LDAP source `lab`, which holds these entries and is synchronised only when the test
    /// requests it.
    pub(crate) async fn with_directory(nodes: usize, entries: &str, settings: &Value) -> Result<(Self, Slapd)> {
        let world = Self::new(nodes).await?;
        let slapd = Slapd::start(entries, &world.authority).await?;
        world
            .connect("lab", "openldap", &with(&with(&slapd.settings(), &json!({ "sync_every": "0" })), settings))
            .await?;
        Ok((world, slapd))
    }

    pub(crate) fn admin(&self) -> &Admin {
        &self.cluster.nodes[self.place].admin
    }

    pub(crate) fn at(&self) -> &Endpoint {
        &self.cluster.nodes[self.place].https
    }

    /// Sends an admin API request to a path relative to the realm.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Result<Answer> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.admin().send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await
    }

    pub(crate) async fn connect(&self, id: &str, preset: &str, settings: &Value) -> Result<Value> {
        let body = json!({ "id": id, "preset": preset, "settings": settings });
        self.call("POST", "/identity-managers", &body).await?.expect(201)?.json()
    }

    pub(crate) async fn change(&self, id: &str, settings: &Value) -> Result<()> {
        let body = json!({ "settings": settings, "untested": true });
        self.call("PATCH", &format!("/identity-managers/{id}"), &body).await?.expect(200).map(drop)
    }

    pub(crate) async fn set(&self, settings: &Value) -> Result<()> {
        self.call("PATCH", "", &json!({ "settings": settings })).await?.expect(200).map(drop)
    }

    /// Waits until a source's sync status satisfies the predicate, and returns its last report.
    pub(crate) async fn report(&self, id: &str, is_it: impl Fn(&Value) -> bool) -> Result<Value> {
        let look = async || {
            let sync =
                self.admin().show(&format!("/v1/realms/main/identity-managers/{id}")).await.ok()?["sync"].clone();
            is_it(&sync).then(|| sync["last"].clone())
        };
        Ok(eventually("the directory is read", PATIENCE, look).await?.0)
    }

    /// Synchronises a source and returns the report.
    pub(crate) async fn sync(&self, id: &str) -> Result<Value> {
        let run =
            self.call("POST", &format!("/identity-managers/{id}/sync"), &Value::Null).await?.expect(200)?.json()?;
        self.report(id, |sync| sync["answered"] == run["run"]).await
    }

    pub(crate) async fn user(&self, name: &str) -> Result<Value> {
        self.admin().show(&format!("/v1/realms/main/users/name:{name}")).await
    }

    /// Runs `woadctl` with the given space-separated arguments.
    pub(crate) fn woadctl(&self, words: &str) -> Result<String> {
        let (program, socket) = (program("woadctl")?, self.cluster.nodes[self.place].data().join("woad.sock"));
        let socket = socket.to_string_lossy();
        tools::run(
            &program.to_string_lossy(),
            &["--socket", &socket].into_iter().chain(words.split(' ')).collect::<Vec<_>>(),
        )
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &self.realm.issuer)
    }

    /// Starts a sign-in to the portal and submits a user name and password.
    pub(crate) async fn log_in(&self, browser: &mut Browser, name: &str, password: &str) -> Result<Page> {
        let page = browser.open(&self.portal.authorize(SCOPE, &[])).await?;
        browser.log_in(page, name, password).await
    }

    /// Attempts a sign-in that must fail, and returns the status of the resulting page.
    pub(crate) async fn refusal(&self, name: &str, password: &str) -> Result<u16> {
        let page = self.log_in(&mut self.browser(), name, password).await?;
        anyhow::ensure!(page.asks_for("password"), "{name} is signed in");
        Ok(page.answer()?.status)
    }

    /// Completes the portal's authorization in a browser that has just signed in, and returns the tokens.
    pub(crate) async fn tokens(&self, browser: &mut Browser, page: Page) -> Result<Tokens> {
        let code = self.portal.code_in(&browser.approve(page).await?)?;
        Tokens::of(self.portal.redeem(self.at(), &code).await?)
    }

    /// Signs a user in with the default password and returns the portal's tokens.
    pub(crate) async fn sign_in(&self, name: &str) -> Result<Tokens> {
        let mut browser = self.browser();
        let page = self.log_in(&mut browser, name, PASSWORD).await?;
        self.tokens(&mut browser, page).await
    }

    pub(crate) async fn refresh(&self, tokens: &Tokens) -> Result<Tokens> {
        Tokens::of(self.portal.refresh(self.at(), &tokens.refresh).await?)
    }

    /// Returns whether any node reports the access token as active.
    pub(crate) async fn is_active_anywhere(&self, tokens: &Tokens) -> Result<bool> {
        for node in self.cluster.endpoints() {
            if node.introspect(&self.storage, &tokens.access).await?.active() != Some(false) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
