use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use regex::Regex;
use serde_json::{Value, json};
use tokio::process::{Child, Command};
use woad_tests::{Browser, eventually, skip_test};

use crate::fixture::Fixture;

const AGENT_PATH: &str = "/usr/bin/oidc-agent";
const SCOPE: &str = "openid profile offline_access storage.read:/ wlcg.groups";
/// The agent polls every five seconds, and reads the discovery document before each poll.
const TIMEOUT: Duration = Duration::from_secs(40);

/// `oidc-agent` as users run it, with its files in the test's directory.
struct OidcAgent {
    dir: PathBuf,
    _process: Child,
}

impl OidcAgent {
    async fn start(dir: &Path) -> Result<Self> {
        let dir = dir.join("agent");
        fs::create_dir(&dir)?;
        let mut command = Self::command(AGENT_PATH, &dir);
        command.args(["--console", "--no-autoload", "--socket-path"]).arg(dir.join("socket"));
        let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let is_listening = async || dir.join("socket").exists().then_some(());
        eventually("the agent listens", TIMEOUT, is_listening).await?;
        Ok(Self { dir, _process: process })
    }

    fn command(program: &str, dir: &Path) -> Command {
        let mut command = Command::new(program);
        command.env("HOME", dir).env("OIDC_CONFIG_DIR", dir).env("OIDC_SOCK", dir.join("socket"));
        command.env("PASSWORD", "for this test alone").env("NO_PROXY", "localhost,127.0.0.1");
        command.stdin(Stdio::null()).kill_on_drop(true);
        command
    }

    /// Adds an account with the device flow: the agent shows a code, and the user allows access.
    async fn add_account(&self, fixture: &Fixture, account: &str, options: &[String]) -> Result<()> {
        let path = self.dir.join(format!("{account}.said"));
        let output = File::create(&path)?;
        let mut command = Self::command("oidc-gen", &self.dir);
        command
            .arg(account)
            .arg(format!("--issuer={}", fixture.realm.issuer))
            .arg("--cert-path")
            .arg(fixture.ca_file());
        command.args(["--flow=device", "--pw-env=PASSWORD", "--confirm-yes", "--prompt=none", "--no-url-call"]);
        command.arg(format!("--scope={SCOPE}")).args(options);
        let mut generator = command.stdout(output.try_clone()?).stderr(output).spawn()?;
        let read_output = || fs::read_to_string(&path).unwrap_or_default();

        let pattern = Regex::new(r"\b[B-Z]{4}-[B-Z]{4}\b")?;
        let find_code = async || pattern.find(&read_output()).map(|code| code.as_str().to_owned());
        let (code, _) = eventually("the agent shows a code", TIMEOUT, find_code).await.with_context(read_output)?;
        let mut browser = Browser::new(&fixture.cluster.endpoints(), &fixture.realm.issuer);
        let page = browser.open(&format!("/device?user_code={code}")).await?;
        let page = browser.log_in(page, &fixture.user.user_name, &fixture.user.password).await?;
        browser.approve_consent(page).await?;
        let status = tokio::time::timeout(TIMEOUT, generator.wait()).await.with_context(read_output)??;
        ensure!(status.success() && !read_output().contains("Error"), "oidc-gen failed: {}", read_output());
        Ok(())
    }

    /// Removes an account and the client that was registered for it.
    async fn remove_account(&self, account: &str) -> Result<()> {
        let mut command = Self::command("oidc-gen", &self.dir);
        let printed = command.args(["--delete", account, "--pw-env=PASSWORD", "--confirm-yes"]).output().await?;
        ensure!(printed.status.success(), "oidc-gen --delete failed: {}", String::from_utf8_lossy(&printed.stderr));
        Ok(())
    }

    /// Has the agent get an access token by a refresh, and returns the token's claims.
    async fn fetch_token_claims(&self, account: &str, options: &[&str]) -> Result<Value> {
        let printed = Self::command("oidc-token", &self.dir).arg(account).args(options).output().await?;
        let token = String::from_utf8(printed.stdout)?;
        let claims = token.trim().split('.').nth(1);
        let claims = claims.with_context(|| format!("no token: {}", String::from_utf8_lossy(&printed.stderr)))?;
        Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(claims)?)?)
    }
}

/// Runs the agent, which gives up at any error that it does not know, against three nodes behind one host name. It uses
/// one client created by an operator and one that it registers itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oidc_agent_registers_uses_the_device_flow_refreshes_and_narrows_scopes() -> Result<()> {
    if !Path::new(AGENT_PATH).exists() {
        return skip_test("oidc-agent is not installed");
    }
    let fixture = Fixture::new().await?;
    let admin = &fixture.cluster.nodes[1].admin;
    let open = json!({"settings": {"client_registration": "anyone", "registration_scopes": "storage.read:/"}});
    let path = format!("/v1/realms/{}", fixture.realm.id);
    admin.send("PATCH", &path, "application/json", open.to_string().into()).await?.expect_status(200)?;
    let body = json!({"client_id": "agent", "client": {
        "client_name": "oidc-agent",
        "grant_types": ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"],
        "scope": SCOPE,
    }});
    let client = fixture.realm.create_client_from(admin, &body).await?;
    fixture.cluster.register_secret(&client.secret);

    let agent = OidcAgent::start(fixture.dir.path()).await?;
    let credentials = [format!("--client-id={}", client.id), format!("--client-secret={}", client.secret)];
    for (account, options) in [("made", &credentials[..]), ("registered", &[])] {
        agent.add_account(&fixture, account, options).await?;
        let claims = agent.fetch_token_claims(account, &[]).await?;
        ensure!(claims["sub"] == fixture.user.id.as_str() && claims["scope"] == SCOPE, "{account}: {claims}");
        let claims = agent
            .fetch_token_claims(account, &["--scope=storage.read:/data", "--aud=https://storage.example.org"])
            .await?;
        let narrow = claims["scope"] == "storage.read:/data" && claims["aud"] == "https://storage.example.org";
        ensure!(narrow, "{account}: {claims}");
    }
    let list_clients = async || admin.get_json(&format!("{path}/clients")).await;
    let before = list_clients().await?["clients"].as_array().map(Vec::len);
    agent.remove_account("registered").await?;
    ensure!(list_clients().await?["clients"].as_array().map(Vec::len) < before, "the client is left behind");
    fixture.finish().await
}
