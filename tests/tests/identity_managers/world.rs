//! Nodes that may ask servers on loopback, a realm, and an application at which people sign in.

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
    /// It may introspect.
    pub(crate) storage: Client,
    /// Of the other servers. Nodes trust it only where an identity manager's settings name it.
    pub(crate) authority: Authority,
    /// The node that is asked.
    pub(crate) place: usize,
}

/// The members of both.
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

/// The groups in an access token, between blanks.
pub(crate) fn groups(tokens: &Tokens) -> Result<String> {
    let mut all: Vec<String> =
        serde_json::from_value(claims(&tokens.access)?["wlcg.groups"].clone()).unwrap_or_default();
    all.sort();
    Ok(all.join(" "))
}

/// Whether a page is shown that has these words.
pub(crate) fn says(page: &Page, words: &str) -> bool {
    page.answer().is_ok_and(|answer| woad_tests::unescaped(&answer.body).contains(words))
}

impl World {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::with_outgoing(nodes, "").await
    }

    /// With these lines in the section `outgoing` of each node.
    pub(crate) async fn with_outgoing(nodes: usize, lines: &str) -> Result<Self> {
        Self::of(Cluster::configured(Setup { nodes, ..Setup::default() }, &format!("{OUTGOING}{lines}")).await?).await
    }

    /// Of one node, beside another.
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

    /// With the directory `lab`, which has these entries, and is read only when a test asks for that.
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

    /// A request below the realm, in the administration API.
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

    /// The last report of a directory, once its runs stand like this.
    pub(crate) async fn report(&self, id: &str, is_it: impl Fn(&Value) -> bool) -> Result<Value> {
        let look = async || {
            let sync =
                self.admin().show(&format!("/v1/realms/main/identity-managers/{id}")).await.ok()?["sync"].clone();
            is_it(&sync).then(|| sync["last"].clone())
        };
        Ok(eventually("the directory is read", PATIENCE, look).await?.0)
    }

    /// Has a directory read; the report.
    pub(crate) async fn sync(&self, id: &str) -> Result<Value> {
        let run =
            self.call("POST", &format!("/identity-managers/{id}/sync"), &Value::Null).await?.expect(200)?.json()?;
        self.report(id, |sync| sync["answered"] == run["run"]).await
    }

    pub(crate) async fn user(&self, name: &str) -> Result<Value> {
        self.admin().show(&format!("/v1/realms/main/users/name:{name}")).await
    }

    /// Runs `woadctl` with these words, between blanks.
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

    /// Types a name and a password on the way to the portal.
    pub(crate) async fn log_in(&self, browser: &mut Browser, name: &str, password: &str) -> Result<Page> {
        let page = browser.open(&self.portal.authorize(SCOPE, &[])).await?;
        browser.log_in(page, name, password).await
    }

    /// The status of the page that refuses a name and a password.
    pub(crate) async fn refusal(&self, name: &str, password: &str) -> Result<u16> {
        let page = self.log_in(&mut self.browser(), name, password).await?;
        anyhow::ensure!(page.asks_for("password"), "{name} is signed in");
        Ok(page.answer()?.status)
    }

    /// The portal's tokens, for a browser that has just signed in on the way there.
    pub(crate) async fn tokens(&self, browser: &mut Browser, page: Page) -> Result<Tokens> {
        let code = self.portal.code_in(&browser.approve(page).await?)?;
        Tokens::of(self.portal.redeem(self.at(), &code).await?)
    }

    /// The same for somebody who has the usual password.
    pub(crate) async fn sign_in(&self, name: &str) -> Result<Tokens> {
        let mut browser = self.browser();
        let page = self.log_in(&mut browser, name, PASSWORD).await?;
        self.tokens(&mut browser, page).await
    }

    pub(crate) async fn refresh(&self, tokens: &Tokens) -> Result<Tokens> {
        Tokens::of(self.portal.refresh(self.at(), &tokens.refresh).await?)
    }

    /// Whether any node says that an access token is active.
    pub(crate) async fn is_active_anywhere(&self, tokens: &Tokens) -> Result<bool> {
        for node in self.cluster.endpoints() {
            if node.introspect(&self.storage, &tokens.access).await?.active() != Some(false) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
