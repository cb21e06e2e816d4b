//! Test fixture: nodes with an empty realm, `woadctl` connected to a follower, and its import report.

use std::fs;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_test_authenticator::App;
use woad_tests::{
    Admin, Answer, Application, Browser, Client, Cluster, Endpoint, HOST, Kind, MariaDb, Node, PASSWORD, Page, Realm,
    Setup, Tokens, not_exercised, program,
};

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    /// The index of the node that receives the test's requests: a follower, if there is one.
    pub(crate) place: usize,
    /// The working directory of `woadctl`.
    pub(crate) folder: TempDir,
    /// A client that was registered directly, not imported.
    pub(crate) probe: Application,
}

/// The output of a `woadctl` run.
#[derive(Debug)]
pub(crate) struct Report {
    pub(crate) succeeded: bool,
    pub(crate) json: Value,
    pub(crate) errors: String,
}

pub(crate) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns the value of `member` for each entry of a JSON array, sorted.
pub(crate) fn each<'a>(list: &'a Value, member: &str) -> Vec<&'a str> {
    let mut all: Vec<&str> = list.as_array().into_iter().flatten().map(|one| text(&one[member])).collect();
    all.sort_unstable();
    all
}

pub(crate) fn client(id: &str, secret: &str) -> Client {
    Client { id: id.to_owned(), secret: secret.to_owned() }
}

/// Starts MariaDB and loads `files`. Returns `None`, which skips the test, if MariaDB is not installed.
pub(crate) async fn database(files: &[&str]) -> Result<Option<MariaDb>> {
    if !MariaDb::is_installed() {
        return not_exercised("mariadb-server-core or mariadb-client is not installed").map(|()| None);
    }
    MariaDb::start(files).await.map(Some)
}

impl Report {
    /// Returns the report lines with this verdict, each formatted as location, name and reason.
    pub(crate) fn lines(&self, verdict: &str) -> Vec<String> {
        let all = self.json["lines"].as_array().into_iter().flatten().filter(|line| line["verdict"] == verdict);
        all.map(|line| format!("{}, {}: {}", text(&line["place"]), text(&line["what"]), text(&line["why"]))).collect()
    }

    /// Asserts that a line with this verdict contains all the given fragments.
    pub(crate) fn has(&self, verdict: &str, words: &[&str]) -> Result<()> {
        let lines = self.lines(verdict);
        ensure!(
            lines.iter().any(|line| words.iter().all(|word| line.contains(word))),
            "no {words:?} in {lines:#?} {}",
            self.errors
        );
        Ok(())
    }

    /// Asserts that the lines with this verdict are exactly those that start with the given prefixes.
    pub(crate) fn has_only(&self, verdict: &str, starts: &[&str]) -> Result<()> {
        let lines = self.lines(verdict);
        let all_are_there = starts.iter().all(|start| lines.iter().any(|line| line.starts_with(start)));
        ensure!(
            self.json.is_object() && all_are_there && lines.len() == starts.len(),
            "{starts:#?}, but {lines:#?} {}",
            self.errors
        );
        Ok(())
    }

    /// Sums a column over the record kinds whose names start with `kind`.
    pub(crate) fn count(&self, kind: &str, column: &str) -> u64 {
        let all = self.json["counts"].as_array().into_iter().flatten();
        all.filter(|count| text(&count["kind"]).starts_with(kind)).filter_map(|count| count[column].as_u64()).sum()
    }

    /// Asserts that the import aborted before its first write, with the given reason.
    pub(crate) fn stopped(&self, why: &str) -> Result<()> {
        ensure!(!self.succeeded && self.json.is_null() && self.errors.contains(why), "{self:?}");
        Ok(())
    }
}

impl World {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::of(Cluster::start(Setup { nodes, ..Setup::default() }).await?, "").await
    }

    /// Starts a single node in a test that already has another cluster.
    pub(crate) async fn beside() -> Result<Self> {
        Self::of(Cluster::one_beside().await?, "").await
    }

    /// Creates the realm in `cluster`, with `path` as the path of its issuer.
    pub(crate) async fn of(mut cluster: Cluster, path: &str) -> Result<Self> {
        let all = cluster.running();
        let place = (cluster.leader(&all).await? + 1) % all.len();
        let names = |node: &Node| [format!("{HOST}:{}", node.https_address.port()), node.https_address.to_string()];
        let hosts = [HOST.to_owned()].into_iter().chain(cluster.nodes.iter().flat_map(names));
        let realm = Realm { id: "main".to_owned(), issuer: format!("https://{HOST}{path}") };
        let (hosts, settings) = (hosts.collect::<Vec<_>>(), json!({ "access_token_alg": "RS256" }));
        let body = json!({ "id": realm.id, "issuer": realm.issuer, "hosts": hosts, "settings": settings });
        let admin = &cluster.node(place)?.admin;
        admin.post("/v1/realms", &body).await?.expect(201)?;
        let probe = Application::register(admin, &realm, "probe", Kind::Confidential).await?;
        cluster.secret(PASSWORD);
        Ok(Self { cluster, realm, place, folder: TempDir::with_prefix("woad-import-")?, probe })
    }

    pub(crate) fn admin(&self) -> &Admin {
        &self.cluster.nodes[self.place].admin
    }

    pub(crate) fn at(&self) -> &Endpoint {
        &self.cluster.nodes[self.place].https
    }

    /// Returns the origin at which external programs reach the selected node.
    pub(crate) fn origin(&self) -> String {
        format!("https://{}", self.cluster.nodes[self.place].https_address)
    }

    pub(crate) fn write(&self, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
        let path = self.folder.path().join(name);
        fs::create_dir_all(path.parent().context("no folder")?)?;
        Ok(fs::write(path, content)?)
    }

    /// Builds a `woadctl` command with the given space-separated arguments.
    pub(crate) fn command(&self, words: &str) -> Result<Command> {
        let mut command = Command::new(program("woadctl")?);
        command.arg("--socket").arg(self.cluster.nodes[self.place].data().join("woad.sock")).args(["--output", "json"]);
        command.args(words.split_whitespace()).current_dir(self.folder.path()).stdin(Stdio::null());
        Ok(command)
    }

    /// Runs `woadctl` to completion and asserts that its output contains none of the test's secrets.
    pub(crate) async fn woadctl(&self, words: &str) -> Result<Report> {
        let output = tokio::process::Command::from(self.command(words)?).output().await?;
        let (said, errors) = (String::from_utf8(output.stdout)?, String::from_utf8(output.stderr)?);
        ensure!(
            !self.cluster.secrets().iter().any(|one| said.contains(one) || errors.contains(one)),
            "{words} shows a secret"
        );
        Ok(Report { succeeded: output.status.success(), json: serde_json::from_str(&said).unwrap_or_default(), errors })
    }

    pub(crate) async fn import(&self, words: &str) -> Result<Report> {
        self.woadctl(&format!("import {words} --realm main")).await
    }

    /// Sends an admin API request to a path relative to the realm and asserts that it succeeds.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Result<Answer> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let answer =
            self.admin().send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await?;
        ensure!(answer.status < 300, "{method} {path}: {} {}", answer.status, answer.body);
        Ok(answer)
    }

    pub(crate) async fn show(&self, path: &str) -> Result<Value> {
        self.admin().show(&format!("/v1/realms/main{path}")).await
    }

    pub(crate) async fn user(&self, name: &str) -> Result<Value> {
        self.show(&format!("/users/name:{name}")).await
    }

    pub(crate) async fn groups_of(&self, name: &str) -> Result<String> {
        Ok(each(&self.user(name).await?["groups"], "full_name").join(" "))
    }

    /// Returns the names of all users, sorted and separated by spaces.
    pub(crate) async fn people(&self) -> Result<String> {
        Ok(each(&self.show("/users").await?["users"], "user_name").join(" "))
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &format!("https://{HOST}"))
    }

    /// Starts a sign-in to the probe client and submits a user name and password. Returns the browser and the next
    /// page.
    pub(crate) async fn log_in(&self, name: &str, password: &str) -> Result<(Browser, Page)> {
        let mut browser = self.browser();
        let page = browser.open(&self.probe.authorize("openid", &[])).await?;
        let page = browser.log_in(page, name, password).await?;
        Ok((browser, page))
    }

    /// Completes the authorization and returns the probe client's tokens. Fails if the browser is not signed in.
    pub(crate) async fn tokens(&self, (mut browser, page): (Browser, Page)) -> Result<Tokens> {
        let code = self.probe.code_in(&browser.approve(page).await?)?;
        Tokens::of(self.probe.redeem(self.at(), &code).await?)
    }

    /// Returns whether a user name and password are enough for the probe client to get tokens.
    pub(crate) async fn signs_in(&self, name: &str, password: &str) -> Result<bool> {
        Ok(self.tokens(self.log_in(name, password).await?).await.is_ok())
    }

    /// Signs in with the default password and a TOTP code generated from this base32 seed.
    pub(crate) async fn sign_in_with_app(&self, name: &str, seed: &str) -> Result<Tokens> {
        let (mut browser, page) = self.log_in(name, PASSWORD).await?;
        let page = browser.submit(&page.form("code")?.with("code", &App::new(seed).code_in(0))).await?;
        self.tokens((browser, page)).await
    }

    /// Signs a user in with the default password and returns the `sub` from the userinfo endpoint.
    pub(crate) async fn subject(&self, name: &str) -> Result<String> {
        let tokens = self.tokens(self.log_in(name, PASSWORD).await?).await?;
        Ok(text(&self.at().get_as("/userinfo", &tokens.access).await?.expect(200)?.json()?["sub"]).to_owned())
    }
}
