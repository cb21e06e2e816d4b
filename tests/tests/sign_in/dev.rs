//! Tests `woad dev` as an application developer uses it.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use http::header::COOKIE;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::{Child, Command};
use woad_tests::{
    Answer, Browser, CHALLENGE, Foreign, Transport, VERIFIER, eventually, node_modules, not_exercised, program,
};

use crate::chromium;

/// Startup takes a second, or a few on a busy machine.
const STARTS: Duration = Duration::from_secs(30);
/// Chromium takes a few seconds.
const PATIENCE: Duration = Duration::from_secs(60);
/// The application's redirect URI. Nothing listens there.
const REDIRECT: &str = "http://localhost:3000/callback";

/// A running `woad dev`, whose temporary directory is inside the test's directory.
struct Dev {
    folder: TempDir,
    process: Child,
}

impl Dev {
    async fn start(options: &[&str]) -> Result<Self> {
        let folder = TempDir::with_prefix("woad-dev-test-")?;
        let mut command = Command::new(program("woad")?);
        command.args(["dev", "--port", "0", "--env-file", "app.env"]).args(options).current_dir(folder.path());
        // A shell in which a demo was tried may still have this variable set. It must not affect this node.
        command.env("WOAD_OPERATIONS_SOCKET", "/nowhere/woad.sock").env("TMPDIR", folder.path());
        let process = command.stdin(Stdio::null()).stdout(Stdio::null()).kill_on_drop(true).spawn()?;
        let this = Self { folder, process };
        let written = async || this.env_file().exists().then_some(());
        eventually("woad dev writes its variables", STARTS, written).await?;
        Ok(this)
    }

    fn env_file(&self) -> PathBuf {
        self.folder.path().join("app.env")
    }

    /// Runs a command in a fresh shell that has sourced the environment file, and returns its output.
    async fn shell(&self, command: &str) -> Result<String> {
        let script = format!(". '{}'\n{command}", self.env_file().display());
        Foreign::new(Path::new("sh")).args(["-euc", &script]).output(PATIENCE).await
    }

    /// Sends Ctrl-C and asserts that nothing is left behind.
    async fn finish(mut self) -> Result<()> {
        let pid = self.process.id().and_then(|pid| Pid::from_raw(i32::try_from(pid).ok()?)).context("it has ended")?;
        kill_process(pid, Signal::INT)?;
        let status = tokio::time::timeout(STARTS, self.process.wait()).await??;
        ensure!(status.success(), "woad dev: {status}");
        let left: Vec<_> = std::fs::read_dir(self.folder.path())?.collect::<Result<_, _>>()?;
        ensure!(left.is_empty(), "left behind: {left:?}");
        Ok(())
    }
}

/// A plain HTTP transport, as a browser uses for localhost.
struct Plain {
    issuer: String,
    client: reqwest::Client,
}

async fn read(response: reqwest::Response) -> Result<Answer> {
    let (status, headers) = (response.status().as_u16(), response.headers().clone());
    Ok(Answer { status, headers, body: response.text().await? })
}

impl Transport for Plain {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<Answer> {
        let mut request = self.client.request(method, format!("{}{path}", self.issuer));
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies);
        }
        if let Some(form) = form {
            request = request.form(form);
        }
        read(request.send().await?).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn somebody_signs_in_to_an_application_that_woad_dev_serves() -> Result<()> {
    let dev = Dev::start(&["--user", "zoe"]).await?;
    let variables = dev
        .shell("printf '%s\\n' \"$OIDC_ISSUER\" \"$OIDC_CLIENT_ID\" \"$OIDC_CLIENT_SECRET\" \"$OIDC_PASSWORD\"")
        .await?;
    let variables: Vec<&str> = variables.lines().collect();
    let [issuer, id, secret, password] = variables.as_slice() else { anyhow::bail!("{variables:?}") };

    // This fails only if another test in the same process has installed the provider. Nothing here is encrypted.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let client = reqwest::Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).build()?;
    let mut browser = Browser::over(Plain { issuer: (*issuer).to_owned(), client: client.clone() }, issuer);
    let ask = [
        ("response_type", "code"),
        ("client_id", id),
        ("redirect_uri", REDIRECT),
        ("scope", "openid email"),
        ("code_challenge", CHALLENGE),
        ("code_challenge_method", "S256"),
    ];
    let start = reqwest::Url::parse_with_params(&format!("{issuer}/authorize"), ask)?;
    let page = browser.open(&format!("/authorize?{}", start.query().unwrap_or_default())).await?;
    let page = browser.log_in(page, "zoe", password).await?;
    let back = browser.approve(page).await?;
    ensure!(back.left()?.starts_with(REDIRECT), "sent to {}", back.left()?);

    let code = back.parameter("code");
    let form = [
        ("grant_type", "authorization_code"),
        ("code", &code),
        ("redirect_uri", REDIRECT),
        ("code_verifier", VERIFIER),
    ];
    let request = client.post(format!("{issuer}/token")).basic_auth(id, Some(secret)).form(&form);
    let tokens = read(request.send().await?).await?.expect(200)?.json()?;
    let token = tokens.get("access_token").and_then(Value::as_str).context("no access token")?;
    let who = client.get(format!("{issuer}/userinfo")).bearer_auth(token).send().await?;
    let who = read(who).await?.expect(200)?.json()?;
    ensure!(who.get("email").and_then(Value::as_str) == Some("zoe@example.org"), "{who}");
    dev.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_first_application_works_with_chromium_and_woad_dev() -> Result<()> {
    let Some(modules) = node_modules() else {
        return not_exercised("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = chromium::program() else { return not_exercised("Chromium is not installed") };
    let dev = Dev::start(&[]).await?;
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("web/dev.mjs");
    let (modules, script) = (modules.display(), script.display());
    let run = format!("CHROMIUM={chromium} WOAD_NODE_MODULES='{modules}' exec node '{script}'");
    let who: Value = serde_json::from_str(&dev.shell(&run).await?)?;
    ensure!(who["preferred_username"] == "alice", "{who}");
    dev.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_kept_folder_goes_on_and_a_members_is_refused() -> Result<()> {
    let folder = TempDir::with_prefix("woad-dev-kept-")?;
    let data = folder.path().join("data");
    let data = data.to_str().context("no text")?;
    let mut seen = Vec::new();
    for _ in 0..2 {
        let dev = Dev::start(&["--data", data]).await?;
        let token = "curl -sf -u \"$OIDC_CLIENT_ID:$OIDC_CLIENT_SECRET\" -d grant_type=client_credentials \"$OIDC_ISSUER/token\"";
        let answer: Value = serde_json::from_str(&dev.shell(token).await?)?;
        ensure!(answer["token_type"] == "Bearer", "{answer}");
        seen.push(dev.shell("echo $OIDC_ISSUER $OIDC_CLIENT_SECRET $OIDC_PASSWORD").await?);
        dev.finish().await?;
    }
    ensure!(seen[0] == seen[1], "{seen:?}");

    // A regular node rejects a directory that has the dev marker. Without the marker, `woad dev` rejects it as a
    // cluster member's directory.
    let woad = || Command::new(program("woad").unwrap_or_default());
    let server = [("WOAD_NODE_DATA_DIR", data), ("WOAD_HTTPS_PLAIN", "true"), ("WOAD_HTTPS_LISTEN", "127.0.0.1:1")];
    let refused = woad().env_clear().envs(server).env("WOAD_PEER_LISTEN", "127.0.0.1:2").output().await?;
    ensure!(String::from_utf8_lossy(&refused.stderr).contains("made by `woad dev`"), "{refused:?}");
    std::fs::remove_file(Path::new(data).join("dev.json"))?;
    let refused = woad().args(["dev", "--data", data]).output().await?;
    ensure!(String::from_utf8_lossy(&refused.stderr).contains("belongs to a member of a cluster"), "{refused:?}");
    ensure!(refused.status.code() == Some(1), "{refused:?}");
    Ok(())
}
