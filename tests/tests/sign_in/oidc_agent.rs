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
use woad_tests::{Browser, eventually, not_exercised};

use crate::world::World;

const AGENT: &str = "/usr/bin/oidc-agent";
const SCOPE: &str = "openid profile offline_access storage.read:/ wlcg.groups";
/// The agent polls every five seconds, and reads the discovery document before each poll.
const PATIENCE: Duration = Duration::from_secs(40);

/// `oidc-agent` as users run it, with its files in the test's directory.
struct Agent {
    folder: PathBuf,
    _process: Child,
}

impl Agent {
    async fn start(folder: &Path) -> Result<Self> {
        let folder = folder.join("agent");
        fs::create_dir(&folder)?;
        let mut command = Self::command(AGENT, &folder);
        command.args(["--console", "--no-autoload", "--socket-path"]).arg(folder.join("socket"));
        let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let there = async || folder.join("socket").exists().then_some(());
        eventually("the agent listens", PATIENCE, there).await?;
        Ok(Self { folder, _process: process })
    }

    fn command(program: &str, folder: &Path) -> Command {
        let mut command = Command::new(program);
        command.env("HOME", folder).env("OIDC_CONFIG_DIR", folder).env("OIDC_SOCK", folder.join("socket"));
        command.env("PASSWORD", "for this test alone").env("NO_PROXY", "localhost,127.0.0.1");
        command.stdin(Stdio::null()).kill_on_drop(true);
        command
    }

    /// Adds an account with the device flow: the agent shows a code, and the user allows access.
    async fn connects(&self, world: &World, account: &str, options: &[String]) -> Result<()> {
        let path = self.folder.join(format!("{account}.said"));
        let output = File::create(&path)?;
        let mut command = Self::command("oidc-gen", &self.folder);
        command.arg(account).arg(format!("--issuer={}", world.realm.issuer)).arg("--cert-path").arg(world.authority());
        command.args(["--flow=device", "--pw-env=PASSWORD", "--confirm-yes", "--prompt=none", "--no-url-call"]);
        command.arg(format!("--scope={SCOPE}")).args(options);
        let mut generating = command.stdout(output.try_clone()?).stderr(output).spawn()?;
        let said = || fs::read_to_string(&path).unwrap_or_default();

        let pattern = Regex::new(r"\b[B-Z]{4}-[B-Z]{4}\b")?;
        let shown = async || pattern.find(&said()).map(|code| code.as_str().to_owned());
        let (code, _) = eventually("the agent shows a code", PATIENCE, shown).await.with_context(said)?;
        let mut browser = Browser::new(&world.cluster.endpoints(), &world.realm.issuer);
        let page = browser.open(&format!("/device?user_code={code}")).await?;
        let page = browser.log_in(page, &world.person.user_name, &world.person.password).await?;
        browser.approve(page).await?;
        let ended = tokio::time::timeout(PATIENCE, generating.wait()).await.with_context(said)??;
        ensure!(ended.success() && !said().contains("Error"), "oidc-gen failed: {}", said());
        Ok(())
    }

    /// Removes an account and the client that was registered for it.
    async fn removes(&self, account: &str) -> Result<()> {
        let mut command = Self::command("oidc-gen", &self.folder);
        let said = command.args(["--delete", account, "--pw-env=PASSWORD", "--confirm-yes"]).output().await?;
        ensure!(said.status.success(), "oidc-gen --delete failed: {}", String::from_utf8_lossy(&said.stderr));
        Ok(())
    }

    /// Has the agent get an access token by a refresh, and returns the token's claims.
    async fn token(&self, account: &str, options: &[&str]) -> Result<Value> {
        let said = Self::command("oidc-token", &self.folder).arg(account).args(options).output().await?;
        let token = String::from_utf8(said.stdout)?;
        let claims = token.trim().split('.').nth(1);
        let claims = claims.with_context(|| format!("no token: {}", String::from_utf8_lossy(&said.stderr)))?;
        Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(claims)?)?)
    }
}

/// Runs the agent, which gives up at any error that it does not know, against three nodes behind one host name. It uses
/// one client created by an operator and one that it registers itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oidc_agent_registers_connects_by_a_code_refreshes_and_narrows() -> Result<()> {
    if !Path::new(AGENT).exists() {
        return not_exercised("oidc-agent is not installed");
    }
    let world = World::new().await?;
    let admin = &world.cluster.nodes[1].admin;
    let open = json!({"settings": {"client_registration": "anyone", "registration_scopes": "storage.read:/"}});
    let path = format!("/v1/realms/{}", world.realm.id);
    admin.send("PATCH", &path, "application/json", open.to_string().into()).await?.expect(200)?;
    let body = json!({"client_id": "agent", "client": {
        "client_name": "oidc-agent",
        "grant_types": ["urn:ietf:params:oauth:grant-type:device_code", "refresh_token"],
        "scope": SCOPE,
    }});
    let client = world.realm.client_of(admin, &body).await?;
    world.cluster.secret(&client.secret);

    let agent = Agent::start(world.folder.path()).await?;
    let made = [format!("--client-id={}", client.id), format!("--client-secret={}", client.secret)];
    for (account, options) in [("made", &made[..]), ("registered", &[])] {
        agent.connects(&world, account, options).await?;
        let claims = agent.token(account, &[]).await?;
        ensure!(claims["sub"] == world.person.id.as_str() && claims["scope"] == SCOPE, "{account}: {claims}");
        let claims = agent.token(account, &["--scope=storage.read:/data", "--aud=https://storage.example.org"]).await?;
        let narrow = claims["scope"] == "storage.read:/data" && claims["aud"] == "https://storage.example.org";
        ensure!(narrow, "{account}: {claims}");
    }
    let clients = async || admin.show(&format!("{path}/clients")).await;
    let before = clients().await?["clients"].as_array().map(Vec::len);
    agent.removes("registered").await?;
    ensure!(clients().await?["clients"].as_array().map(Vec::len) < before, "the client is left behind");
    world.finish().await
}
