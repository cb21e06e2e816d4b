use std::fs::{self, File};
use std::net::SocketAddr;
use std::os::unix::fs::chown;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{Client, ExternalProgram, eventually, free_address, skip_test};

use crate::fixture::Fixture;

const PROGRAM: &str = "/usr/bin/xrootd";
/// The CA bundle that libcurl trusts. The token plugin cannot be configured with another.
const SYSTEM_CA_BUNDLE: &str = "/etc/ssl/certs/ca-certificates.crt";
/// The user ID of Debian's `nobody`, because XRootD does not run as root.
const UNPRIVILEGED_UID: u32 = 65534;
/// Startup takes a second.
const TIMEOUT: Duration = Duration::from_secs(40);

/// A storage server as grid sites run it: files under `/grid`, accessible with the realm's tokens.
struct StorageServer {
    address: SocketAddr,
    ca_file: PathBuf,
    log: PathBuf,
    _process: Child,
}

impl StorageServer {
    /// Returns whether XRootD is installed and can run in a mount namespace in which only it trusts the test's CA.
    async fn is_available() -> bool {
        let can_unshare = Command::new("unshare").args(["--mount", "true"]).stderr(Stdio::null()).status();
        Path::new(PROGRAM).exists() && can_unshare.await.is_ok_and(|status| status.success())
    }

    fn write_config(dir: &Path, issuer: &str, port: u16, https: SocketAddr) -> Result<PathBuf> {
        let root = dir.display();
        let plugin = format!(
            "[Global]\naudience = https://wlcg.cern.ch/jwt/v1/any\n\
             [Issuer woad]\nissuer = {issuer}\nbase_path = /grid\nmap_subject = False\ndefault_user = nobody\n"
        );
        fs::write(dir.join("tokens.conf"), plugin)?;
        // An empty authorization database denies every request without a token.
        fs::write(dir.join("rights"), "")?;
        let server = format!(
            "all.role server\nxrd.port {port}\nall.adminpath {root}/admin\nall.pidpath {root}/admin\n\
             oss.localroot {root}/files\nall.export /grid\n\
             xrd.protocol http:{} libXrdHttp.so\nhttp.cert {root}/server.pem\nhttp.key {root}/server.key\n\
             http.cafile {root}/authority.pem\nhttp.header2cgi Authorization authz\n\
             xrootd.seclib libXrdSec.so\nofs.authorize 1\n\
             ofs.authlib ++ libXrdAccSciTokens.so config={root}/tokens.conf\nacc.authdb {root}/rights\nscitokens.trace all\n",
            https.port(),
        );
        let path = dir.join("xrootd.conf");
        fs::write(&path, server)?;
        Ok(path)
    }

    async fn start(fixture: &Fixture, files: &[&str]) -> Result<Self> {
        let dir = fixture.dir.path().join("storage");
        let xroot_address = free_address()?;
        let https = free_address()?;
        for name in files {
            let path = dir.join("files/grid").join(name);
            fs::create_dir_all(path.parent().context("no directory")?)?;
            fs::write(path, name)?;
        }
        fs::create_dir(dir.join("admin"))?;
        fs::copy(fixture.ca_file(), dir.join("authority.pem"))?;
        fixture.cluster.ca.issue(&["localhost"], &dir)?;
        let configuration = Self::write_config(&dir, &fixture.realm.issuer, xroot_address.port(), https)?;
        for name in ["", "admin", "server.pem", "server.key"] {
            chown(dir.join(name), Some(UNPRIVILEGED_UID), Some(UNPRIVILEGED_UID))?;
        }
        let log = dir.join("log");
        let output = File::create(dir.join("said"))?;
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", "mount --bind \"$0\" \"$(readlink -f \"$1\")\" && shift && exec \"$@\""]);
        command.arg(fixture.ca_file()).arg(SYSTEM_CA_BUNDLE);
        command.args([
            "setpriv",
            "--reuid",
            &UNPRIVILEGED_UID.to_string(),
            "--regid",
            &UNPRIVILEGED_UID.to_string(),
            "--clear-groups",
        ]);
        command.arg(PROGRAM).arg("-c").arg(configuration).arg("-l").arg(&log);
        command.current_dir(&dir).env("HOME", &dir).env("XDG_CACHE_HOME", &dir);
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
        let process = command.spawn()?;
        let storage = Self { address: https, ca_file: fixture.ca_file(), log, _process: process };
        let probe = async || TcpStream::connect(https).await.ok().map(drop);
        eventually("XRootD listens", TIMEOUT, probe).await.with_context(|| storage.read_log())?;
        Ok(storage)
    }

    fn read_log(&self) -> String {
        format!("XRootD said: {}", fs::read_to_string(&self.log).unwrap_or_default())
    }

    /// Sends a request with this token and returns the status. XRootD needs header names in the case that curl uses.
    async fn request_status(&self, method: &str, path: &str, token: &str) -> Result<String> {
        let curl = ExternalProgram::new(Path::new("curl")).args(["--silent", "--path-as-is", "--output", "/dev/null"]);
        let curl = curl.args(["--write-out", "%{http_code}", "--request", method, "--cacert"]).arg(&self.ca_file);
        let curl = curl.arg("--header").arg(format!("Authorization: Bearer {token}"));
        curl.arg(format!("https://localhost:{}/grid/{path}", self.address.port())).output(TIMEOUT).await
    }
}

async fn issue_token(fixture: &Fixture, client: &Client, scope: &str) -> Result<String> {
    let form = [("grant_type", "client_credentials"), ("scope", scope)];
    let response =
        fixture.cluster.nodes[2].https.post_as_client("/token", client, &form).await?.expect_status(200)?.json()?;
    response["access_token"].as_str().map(str::to_owned).context("no token")
}

/// XRootD's token plugin fetches the issuer's metadata and keys by itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn xrootd_lets_a_token_read_only_within_its_path() -> Result<()> {
    if !StorageServer::is_available().await {
        return skip_test("XRootD is not installed, or may not run in a mount namespace");
    }
    let fixture = Fixture::new().await?;
    let client = fixture.cluster.create_client(0, &fixture.realm, "transfers").await?;
    let storage = StorageServer::start(&fixture, &["run3/events", "run3/raw/events", "secret"]).await?;
    let read_token = issue_token(&fixture, &client, "storage.read:/run3").await?;
    for (method, path, token, status) in [
        ("GET", "run3/events", read_token.as_str(), "200"),
        ("GET", "run3/raw/events", &read_token, "200"),
        ("GET", "secret", &read_token, "403"),
        ("GET", "run3/../secret", &read_token, "403"),
        ("DELETE", "run3/events", &read_token, "403"),
        ("GET", "run3/events", "nonsense", "403"),
        ("GET", "run3/events", &issue_token(&fixture, &client, "wlcg").await?, "403"),
    ] {
        let actual = storage.request_status(method, path, token).await?;
        ensure!(actual == status, "{method} {path} with {token}: {actual}, not {status}. {}", storage.read_log());
    }
    drop(storage);
    fixture.cluster.finish().await
}
