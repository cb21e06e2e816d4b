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
    Browser, BrowserTransport, CHALLENGE, ExternalProgram, HttpResponse, VERIFIER, eventually, find_chromium,
    find_node_modules, find_program, skip_test,
};

/// Startup takes a second, or a few on a busy machine.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// Chromium takes a few seconds.
const TIMEOUT: Duration = Duration::from_secs(60);
/// The application's redirect URI. Nothing listens there.
const REDIRECT_URI: &str = "http://localhost:3000/callback";

/// A running `woad dev`, whose temporary directory is inside the test's directory.
struct DevServer {
    dir: TempDir,
    process: Child,
}

impl DevServer {
    async fn start(options: &[&str]) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-dev-test-")?;
        let mut command = Command::new(find_program("woad")?);
        command.args(["dev", "--port", "0", "--env-file", "app.env"]).args(options).current_dir(dir.path());
        // A shell in which a demo was tried may still have this variable set. It must not affect this node.
        command.env("WOAD_OPERATIONS_SOCKET", "/nowhere/woad.sock").env("TMPDIR", dir.path());
        let process = command.stdin(Stdio::null()).stdout(Stdio::null()).kill_on_drop(true).spawn()?;
        let this = Self { dir, process };
        let has_env_file = async || this.env_file().exists().then_some(());
        eventually("woad dev writes its variables", START_TIMEOUT, has_env_file).await?;
        Ok(this)
    }

    fn env_file(&self) -> PathBuf {
        self.dir.path().join("app.env")
    }

    /// Runs a command in a fresh shell that has sourced the environment file, and returns its output.
    async fn run_shell(&self, command: &str) -> Result<String> {
        let script = format!(". '{}'\n{command}", self.env_file().display());
        ExternalProgram::new(Path::new("sh")).args(["-euc", &script]).output(TIMEOUT).await
    }

    /// Sends Ctrl-C and asserts that nothing is left behind.
    async fn finish(mut self) -> Result<()> {
        let pid = self
            .process
            .id()
            .and_then(|pid| Pid::from_raw(i32::try_from(pid).ok()?))
            .context("the process has already exited")?;
        kill_process(pid, Signal::INT)?;
        let status = tokio::time::timeout(START_TIMEOUT, self.process.wait()).await??;
        ensure!(status.success(), "woad dev: {status}");
        let leftovers: Vec<_> = std::fs::read_dir(self.dir.path())?.collect::<Result<_, _>>()?;
        ensure!(leftovers.is_empty(), "left behind: {leftovers:?}");
        Ok(())
    }
}

/// A plain HTTP transport, as a browser uses for localhost.
struct PlainTransport {
    issuer: String,
    client: reqwest::Client,
}

async fn read_response(response: reqwest::Response) -> Result<HttpResponse> {
    let status = response.status().as_u16();
    let headers = response.headers().clone();
    Ok(HttpResponse { status, headers, body: response.text().await? })
}

impl BrowserTransport for PlainTransport {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<HttpResponse> {
        let mut request = self.client.request(method, format!("{}{path}", self.issuer));
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies);
        }
        if let Some(form) = form {
            request = request.form(form);
        }
        read_response(request.send().await?).await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_signs_in_to_an_application_served_by_woad_dev() -> Result<()> {
    let dev = DevServer::start(&["--user", "zoe"]).await?;
    let variables = dev
        .run_shell("printf '%s\\n' \"$OIDC_ISSUER\" \"$OIDC_CLIENT_ID\" \"$OIDC_CLIENT_SECRET\" \"$OIDC_PASSWORD\"")
        .await?;
    let variables: Vec<&str> = variables.lines().collect();
    let [issuer, id, secret, password] = variables.as_slice() else { anyhow::bail!("{variables:?}") };

    // This fails only if another test in the same process has installed the provider. Nothing here is encrypted.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let client = reqwest::Client::builder().no_proxy().redirect(reqwest::redirect::Policy::none()).build()?;
    let mut browser =
        Browser::with_transport(PlainTransport { issuer: (*issuer).to_owned(), client: client.clone() }, issuer);
    let params = [
        ("response_type", "code"),
        ("client_id", id),
        ("redirect_uri", REDIRECT_URI),
        ("scope", "openid email groups"),
        ("code_challenge", CHALLENGE),
        ("code_challenge_method", "S256"),
    ];
    let start = reqwest::Url::parse_with_params(&format!("{issuer}/authorize"), params)?;
    let page = browser.open(&format!("/authorize?{}", start.query().unwrap_or_default())).await?;
    let page = browser.log_in(page, "zoe", password).await?;
    let callback = browser.approve_consent(page).await?;
    ensure!(callback.redirect_url()?.starts_with(REDIRECT_URI), "unexpected redirect to {}", callback.redirect_url()?);

    let code = callback.parameter("code");
    let form = [
        ("grant_type", "authorization_code"),
        ("code", &code),
        ("redirect_uri", REDIRECT_URI),
        ("code_verifier", VERIFIER),
    ];
    let request = client.post(format!("{issuer}/token")).basic_auth(id, Some(secret)).form(&form);
    let tokens = read_response(request.send().await?).await?.expect_status(200)?.json()?;
    let token = tokens.get("access_token").and_then(Value::as_str).context("no access token")?;
    let userinfo = client.get(format!("{issuer}/userinfo")).bearer_auth(token).send().await?;
    let userinfo = read_response(userinfo).await?.expect_status(200)?.json()?;
    ensure!(userinfo.get("email").and_then(Value::as_str) == Some("zoe@example.org"), "{userinfo}");
    ensure!(userinfo.get("groups").and_then(Value::as_array).is_some_and(|groups| !groups.is_empty()), "{userinfo}");
    dev.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_application_works_with_chromium_and_woad_dev() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = find_chromium() else { return skip_test("Chromium is not installed") };
    let dev = DevServer::start(&[]).await?;
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("web/dev.mjs");
    let modules = modules.display();
    let script = script.display();
    let run = format!("CHROMIUM={chromium} WOAD_NODE_MODULES='{modules}' exec node '{script}'");
    let userinfo: Value = serde_json::from_str(&dev.run_shell(&run).await?)?;
    ensure!(userinfo["preferred_username"] == "alice", "{userinfo}");
    dev.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kept_data_directory_is_reused_and_a_cluster_members_is_rejected() -> Result<()> {
    let dir = TempDir::with_prefix("woad-dev-kept-")?;
    let data = dir.path().join("data");
    let data = data.to_str().context("no text")?;
    let mut credentials = Vec::new();
    for _ in 0..2 {
        let dev = DevServer::start(&["--data", data]).await?;
        let token = "curl -sf -u \"$OIDC_CLIENT_ID:$OIDC_CLIENT_SECRET\" -d grant_type=client_credentials \"$OIDC_ISSUER/token\"";
        let response: Value = serde_json::from_str(&dev.run_shell(token).await?)?;
        ensure!(response["token_type"] == "Bearer", "{response}");
        credentials.push(dev.run_shell("echo $OIDC_ISSUER $OIDC_CLIENT_SECRET $OIDC_PASSWORD").await?);
        dev.finish().await?;
    }
    ensure!(credentials[0] == credentials[1], "{credentials:?}");

    // A regular node rejects a directory that has the dev marker. Without the marker, `woad dev` rejects it as a
    // cluster member's directory.
    let woad = || Command::new(find_program("woad").unwrap_or_default());
    let server = [("WOAD_NODE_DATA_DIR", data), ("WOAD_HTTPS_PLAIN", "true"), ("WOAD_HTTPS_LISTEN", "127.0.0.1:1")];
    let output = woad().env_clear().envs(server).env("WOAD_PEER_LISTEN", "127.0.0.1:2").output().await?;
    ensure!(String::from_utf8_lossy(&output.stderr).contains("created by `woad dev`"), "{output:?}");
    std::fs::remove_file(Path::new(data).join("dev.json"))?;
    let output = woad().args(["dev", "--data", data]).output().await?;
    ensure!(String::from_utf8_lossy(&output.stderr).contains("belongs to a member of a cluster"), "{output:?}");
    ensure!(output.status.code() == Some(1), "{output:?}");
    Ok(())
}
