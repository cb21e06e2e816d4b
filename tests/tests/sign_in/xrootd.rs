use std::fs::{self, File};
use std::net::SocketAddr;
use std::os::unix::fs::chown;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use woad_tests::{Client, Foreign, eventually, free_address, not_exercised};

use crate::world::World;

const PROGRAM: &str = "/usr/bin/xrootd";
/// The CA bundle that libcurl trusts. The token plugin cannot be configured with another.
const TRUSTED: &str = "/etc/ssl/certs/ca-certificates.crt";
/// The user ID of Debian's `nobody`, because XRootD does not run as root.
const SOMEBODY: u32 = 65534;
/// Startup takes a second.
const PATIENCE: Duration = Duration::from_secs(40);

/// A storage server as grid sites run it: files under `/grid`, accessible with the realm's tokens.
struct Storage {
    address: SocketAddr,
    authority: PathBuf,
    log: PathBuf,
    _process: Child,
}

impl Storage {
    /// Returns whether XRootD is installed and can run in a mount namespace in which only it trusts the test's CA.
    async fn available() -> bool {
        let own_mounts = Command::new("unshare").args(["--mount", "true"]).stderr(Stdio::null()).status();
        Path::new(PROGRAM).exists() && own_mounts.await.is_ok_and(|status| status.success())
    }

    fn configure(folder: &Path, issuer: &str, port: u16, https: SocketAddr) -> Result<PathBuf> {
        let shown = folder.display();
        let plugin = format!(
            "[Global]\naudience = https://wlcg.cern.ch/jwt/v1/any\n\
             [Issuer woad]\nissuer = {issuer}\nbase_path = /grid\nmap_subject = False\ndefault_user = nobody\n"
        );
        fs::write(folder.join("tokens.conf"), plugin)?;
        // An empty authorization database denies every request without a token.
        fs::write(folder.join("rights"), "")?;
        let server = format!(
            "all.role server\nxrd.port {port}\nall.adminpath {shown}/admin\nall.pidpath {shown}/admin\n\
             oss.localroot {shown}/files\nall.export /grid\n\
             xrd.protocol http:{} libXrdHttp.so\nhttp.cert {shown}/server.pem\nhttp.key {shown}/server.key\n\
             http.cafile {shown}/authority.pem\nhttp.header2cgi Authorization authz\n\
             xrootd.seclib libXrdSec.so\nofs.authorize 1\n\
             ofs.authlib ++ libXrdAccSciTokens.so config={shown}/tokens.conf\nacc.authdb {shown}/rights\nscitokens.trace all\n",
            https.port(),
        );
        let path = folder.join("xrootd.conf");
        fs::write(&path, server)?;
        Ok(path)
    }

    async fn start(world: &World, files: &[&str]) -> Result<Self> {
        let folder = world.folder.path().join("storage");
        let (own, https) = (free_address()?, free_address()?);
        for name in files {
            let path = folder.join("files/grid").join(name);
            fs::create_dir_all(path.parent().context("no folder")?)?;
            fs::write(path, name)?;
        }
        fs::create_dir(folder.join("admin"))?;
        fs::copy(world.authority(), folder.join("authority.pem"))?;
        world.cluster.authority.issue(&["localhost"], &folder)?;
        let configuration = Self::configure(&folder, &world.realm.issuer, own.port(), https)?;
        for name in ["", "admin", "server.pem", "server.key"] {
            chown(folder.join(name), Some(SOMEBODY), Some(SOMEBODY))?;
        }
        let (log, output) = (folder.join("log"), File::create(folder.join("said"))?);
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", "mount --bind \"$0\" \"$(readlink -f \"$1\")\" && shift && exec \"$@\""]);
        command.arg(world.authority()).arg(TRUSTED);
        command.args(["setpriv", "--reuid", &SOMEBODY.to_string(), "--regid", &SOMEBODY.to_string(), "--clear-groups"]);
        command.arg(PROGRAM).arg("-c").arg(configuration).arg("-l").arg(&log);
        command.current_dir(&folder).env("HOME", &folder).env("XDG_CACHE_HOME", &folder);
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
        let process = command.spawn()?;
        let storage = Self { address: https, authority: world.authority(), log, _process: process };
        let listens = async || TcpStream::connect(https).await.ok().map(drop);
        eventually("XRootD listens", PATIENCE, listens).await.with_context(|| storage.said())?;
        Ok(storage)
    }

    fn said(&self) -> String {
        format!("XRootD said: {}", fs::read_to_string(&self.log).unwrap_or_default())
    }

    /// Sends a request with this token and returns the status. XRootD needs header names in the case that curl uses.
    async fn answers(&self, method: &str, path: &str, token: &str) -> Result<String> {
        let curl = Foreign::new(Path::new("curl")).args(["--silent", "--path-as-is", "--output", "/dev/null"]);
        let curl = curl.args(["--write-out", "%{http_code}", "--request", method, "--cacert"]).arg(&self.authority);
        let curl = curl.arg("--header").arg(format!("Authorization: Bearer {token}"));
        curl.arg(format!("https://localhost:{}/grid/{path}", self.address.port())).output(PATIENCE).await
    }
}

async fn token(world: &World, client: &Client, scope: &str) -> Result<String> {
    let form = [("grant_type", "client_credentials"), ("scope", scope)];
    let answer = world.cluster.nodes[2].https.post("/token", client, &form).await?.expect(200)?.json()?;
    answer["access_token"].as_str().map(str::to_owned).context("no token")
}

/// XRootD's token plugin fetches the issuer's metadata and keys by itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn xrootd_lets_a_token_read_within_its_path_alone() -> Result<()> {
    if !Storage::available().await {
        return not_exercised("XRootD is not installed, or may not run in a mount namespace");
    }
    let world = World::new().await?;
    let client = world.cluster.client(0, &world.realm, "transfers").await?;
    let storage = Storage::start(&world, &["run3/events", "run3/raw/events", "secret"]).await?;
    let reads = token(&world, &client, "storage.read:/run3").await?;
    for (method, path, token, status) in [
        ("GET", "run3/events", reads.as_str(), "200"),
        ("GET", "run3/raw/events", &reads, "200"),
        ("GET", "secret", &reads, "403"),
        ("GET", "run3/../secret", &reads, "403"),
        ("DELETE", "run3/events", &reads, "403"),
        ("GET", "run3/events", "nonsense", "403"),
        ("GET", "run3/events", &token(&world, &client, "wlcg").await?, "403"),
    ] {
        let answered = storage.answers(method, path, token).await?;
        ensure!(answered == status, "{method} {path} with {token}: {answered}, not {status}. {}", storage.said());
    }
    drop(storage);
    world.cluster.finish().await
}
