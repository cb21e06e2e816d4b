//! Test fixture: nodes with an empty realm, `woadctl` connected to a follower, and its import report.

use std::fs;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::{
    AdminClient, Browser, BrowserPage, Client, ClientType, Cluster, ClusterSetup, HOST, HttpResponse, HttpsEndpoint,
    MariaDb, Node, PASSWORD, Realm, TestApplication, TokenSet, find_program, skip_test,
};

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    /// The index of the node that receives the test's requests: a follower, if there is one.
    pub(crate) node_index: usize,
    /// The working directory of `woadctl`.
    pub(crate) dir: TempDir,
    /// A client that was registered directly, not imported.
    pub(crate) probe_client: TestApplication,
}

/// The output of a `woadctl` run.
#[derive(Debug)]
pub(crate) struct ImportReport {
    pub(crate) succeeded: bool,
    pub(crate) json: Value,
    pub(crate) stderr: String,
}

pub(crate) fn as_text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns the value of `member` for each entry of a JSON array, sorted.
pub(crate) fn pluck<'a>(list: &'a Value, member: &str) -> Vec<&'a str> {
    let mut values: Vec<&str> = list.as_array().into_iter().flatten().map(|entry| as_text(&entry[member])).collect();
    values.sort_unstable();
    values
}

/// Decodes the header (0) or the payload (1) of a JWT.
pub(crate) fn decode_jwt_part(token: &str, index: usize) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(index).context("no JWT")?)?)?)
}

pub(crate) fn client(id: &str, secret: &str) -> Client {
    Client { id: id.to_owned(), secret: secret.to_owned() }
}

/// Starts MariaDB and loads `files`. Returns `None`, which skips the test, if MariaDB is not installed.
pub(crate) async fn start_database(files: &[&str]) -> Result<Option<MariaDb>> {
    if !MariaDb::is_installed() {
        return skip_test("mariadb-server-core or mariadb-client is not installed").map(|()| None);
    }
    MariaDb::start(files).await.map(Some)
}

impl ImportReport {
    /// Returns the report lines with this verdict, each formatted as location, name and reason.
    pub(crate) fn lines(&self, verdict: &str) -> Vec<String> {
        let matching_lines =
            self.json["lines"].as_array().into_iter().flatten().filter(|line| line["verdict"] == verdict);
        matching_lines
            .map(|line| format!("{}, {}: {}", as_text(&line["place"]), as_text(&line["what"]), as_text(&line["why"])))
            .collect()
    }

    /// Asserts that a line with this verdict contains all the given fragments.
    pub(crate) fn assert_line(&self, verdict: &str, parts: &[&str]) -> Result<()> {
        let lines = self.lines(verdict);
        ensure!(
            lines.iter().any(|line| parts.iter().all(|word| line.contains(word))),
            "no {parts:?} in {lines:#?} {}",
            self.stderr
        );
        Ok(())
    }

    /// Asserts that the lines with this verdict are exactly those that start with the given prefixes.
    pub(crate) fn assert_only_lines(&self, verdict: &str, prefixes: &[&str]) -> Result<()> {
        let lines = self.lines(verdict);
        let all_present = prefixes.iter().all(|start| lines.iter().any(|line| line.starts_with(start)));
        ensure!(
            self.json.is_object() && all_present && lines.len() == prefixes.len(),
            "{prefixes:#?}, but {lines:#?} {}",
            self.stderr
        );
        Ok(())
    }

    /// Sums a column over the record kinds whose names start with `kind`.
    pub(crate) fn count(&self, kind: &str, column: &str) -> u64 {
        let count_rows = self.json["counts"].as_array().into_iter().flatten();
        count_rows
            .filter(|count| as_text(&count["kind"]).starts_with(kind))
            .filter_map(|count| count[column].as_u64())
            .sum()
    }

    /// Asserts that the import aborted before its first write, with the given reason.
    pub(crate) fn assert_aborted(&self, reason: &str) -> Result<()> {
        ensure!(!self.succeeded && self.json.is_null() && self.stderr.contains(reason), "{self:?}");
        Ok(())
    }
}

impl Fixture {
    pub(crate) async fn new(nodes: usize) -> Result<Self> {
        Self::from_cluster(Cluster::start(ClusterSetup { nodes, ..ClusterSetup::default() }).await?, "").await
    }

    /// Starts a single node in a test that already has another cluster.
    pub(crate) async fn new_secondary() -> Result<Self> {
        Self::from_cluster(Cluster::start_secondary().await?, "").await
    }

    /// Creates the realm in `cluster`, with `path` as the path of its issuer.
    pub(crate) async fn from_cluster(mut cluster: Cluster, path: &str) -> Result<Self> {
        let running_nodes = cluster.running_nodes();
        let node_index = (cluster.wait_for_leader(&running_nodes).await? + 1) % running_nodes.len();
        let host_names =
            |node: &Node| [format!("{HOST}:{}", node.https_address.port()), node.https_address.to_string()];
        let hosts = [HOST.to_owned()].into_iter().chain(cluster.nodes.iter().flat_map(host_names));
        let realm = Realm { id: "main".to_owned(), issuer: format!("https://{HOST}{path}") };
        let hosts = hosts.collect::<Vec<_>>();
        let settings = json!({ "access_token_alg": "RS256" });
        let body = json!({ "id": realm.id, "issuer": realm.issuer, "hosts": hosts, "settings": settings });
        let admin = &cluster.node(node_index)?.admin;
        admin.post("/v1/realms", &body).await?.expect_status(201)?;
        let probe = TestApplication::register(admin, &realm, "probe", ClientType::Confidential).await?;
        cluster.register_secret(PASSWORD);
        Ok(Self { cluster, realm, node_index, dir: TempDir::with_prefix("woad-import-")?, probe_client: probe })
    }

    pub(crate) fn admin(&self) -> &AdminClient {
        &self.cluster.nodes[self.node_index].admin
    }

    pub(crate) fn endpoint(&self) -> &HttpsEndpoint {
        &self.cluster.nodes[self.node_index].https
    }

    /// Returns the origin at which external programs reach the selected node.
    pub(crate) fn origin(&self) -> String {
        format!("https://{}", self.cluster.nodes[self.node_index].https_address)
    }

    pub(crate) fn write_file(&self, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
        let path = self.dir.path().join(name);
        fs::create_dir_all(path.parent().context("no directory")?)?;
        Ok(fs::write(path, content)?)
    }

    /// Builds a `woadctl` command with the given space-separated arguments.
    pub(crate) fn woadctl_command(&self, parts: &str) -> Result<Command> {
        let mut command = Command::new(find_program("woadctl")?);
        command
            .arg("--socket")
            .arg(self.cluster.nodes[self.node_index].data_dir().join("woad.sock"))
            .args(["--output", "json"]);
        command.args(parts.split_whitespace()).current_dir(self.dir.path()).stdin(Stdio::null());
        Ok(command)
    }

    /// Runs `woadctl` to completion and asserts that its output contains none of the test's secrets.
    pub(crate) async fn woadctl(&self, parts: &str) -> Result<ImportReport> {
        let output = tokio::process::Command::from(self.woadctl_command(parts)?).output().await?;
        let stdout = String::from_utf8(output.stdout)?;
        let stderr = String::from_utf8(output.stderr)?;
        ensure!(
            !self.cluster.secrets().iter().any(|secret| stdout.contains(secret) || stderr.contains(secret)),
            "{parts} shows a secret"
        );
        Ok(ImportReport {
            succeeded: output.status.success(),
            json: serde_json::from_str(&stdout).unwrap_or_default(),
            stderr,
        })
    }

    pub(crate) async fn import(&self, parts: &str) -> Result<ImportReport> {
        self.woadctl(&format!("import {parts} --realm main")).await
    }

    /// Sends an admin API request to a path relative to the realm and asserts that it succeeds.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Result<HttpResponse> {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let response =
            self.admin().send(method, &format!("/v1/realms/main{path}"), "application/json", body.into()).await?;
        ensure!(response.status < 300, "{method} {path}: {} {}", response.status, response.body);
        Ok(response)
    }

    pub(crate) async fn get_json(&self, path: &str) -> Result<Value> {
        self.admin().get_json(&format!("/v1/realms/main{path}")).await
    }

    pub(crate) async fn get_user(&self, name: &str) -> Result<Value> {
        self.get_json(&format!("/users/name:{name}")).await
    }

    pub(crate) async fn list_group_names(&self, name: &str) -> Result<String> {
        Ok(pluck(&self.get_user(name).await?["groups"], "full_name").join(" "))
    }

    /// Returns the names of all users, sorted and separated by spaces.
    pub(crate) async fn list_user_names(&self) -> Result<String> {
        Ok(pluck(&self.get_json("/users").await?["users"], "user_name").join(" "))
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::new(&self.cluster.endpoints(), &format!("https://{HOST}"))
    }

    /// Starts a sign-in to the probe client and submits a user name and password. Returns the browser and the next
    /// page.
    pub(crate) async fn log_in(&self, name: &str, password: &str) -> Result<(Browser, BrowserPage)> {
        let mut browser = self.browser();
        let page = browser.open(&self.probe_client.authorization_url("openid", &[])).await?;
        let page = browser.log_in(page, name, password).await?;
        Ok((browser, page))
    }

    /// Completes the authorization and returns the probe client's tokens. Fails if the browser is not signed in.
    pub(crate) async fn finish_sign_in(&self, mut browser: Browser, page: BrowserPage) -> Result<TokenSet> {
        let code = self.probe_client.extract_code(&browser.approve_consent(page).await?)?;
        TokenSet::from_response(self.probe_client.redeem_code(self.endpoint(), &code).await?)
    }

    /// Returns whether a user name and password are enough for the probe client to get tokens.
    pub(crate) async fn can_sign_in(&self, name: &str, password: &str) -> Result<bool> {
        let (browser, page) = self.log_in(name, password).await?;
        Ok(self.finish_sign_in(browser, page).await.is_ok())
    }

    /// Signs in with the default password and a TOTP code generated from this base32 seed.
    pub(crate) async fn sign_in_with_totp(&self, name: &str, seed: &str) -> Result<TokenSet> {
        let (mut browser, page) = self.log_in(name, PASSWORD).await?;
        let page = browser.submit(&page.form("code")?.with("code", &AuthenticatorApp::new(seed).code_in(0))).await?;
        self.finish_sign_in(browser, page).await
    }

    /// Signs a user in with the default password and returns the `sub` from the userinfo endpoint.
    pub(crate) async fn fetch_subject(&self, name: &str) -> Result<String> {
        let (browser, page) = self.log_in(name, PASSWORD).await?;
        let tokens = self.finish_sign_in(browser, page).await?;
        Ok(
            as_text(
                &self
                    .endpoint()
                    .get_with_bearer("/userinfo", &tokens.access_token)
                    .await?
                    .expect_status(200)?
                    .json()?["sub"],
            )
            .to_owned(),
        )
    }
}
