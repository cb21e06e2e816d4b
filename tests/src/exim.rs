//! Exim, Debian's mail server, running on loopback and delivering to a directory.

use std::fs;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::Result;
use tempfile::TempDir;
use tokio::process::{Child, Command};

const PROGRAM: &str = "/usr/sbin/exim4";

/// A running Exim server, which is killed when this value is dropped.
pub struct Exim {
    dir: TempDir,
    _process: Child,
}

/// Renders a configuration that delivers everything to one directory. Exim drops root privileges because this is not
/// the system's configuration.
fn render_config(address: SocketAddr, dir: &Path) -> String {
    let host = address.ip();
    let port = address.port();
    let dir = dir.display();
    format!(
        "daemon_smtp_ports = {port}
local_interfaces = {host}
spool_directory = {dir}/spool
log_file_path = {dir}/%slog
pid_file_path = {dir}/pid
primary_hostname = mail.woad.test
tls_advertise_hosts =
keep_environment =
disable_ipv6
acl_smtp_rcpt = accept
begin routers
all:
  driver = accept
  transport = kept
begin transports
kept:
  driver = appendfile
  directory = {dir}/mails
  maildir_format
  user = Debian-exim
  group = Debian-exim
begin retry
* * F,1h,1s
"
    )
}

impl Exim {
    /// Starts Exim at the given address. Returns `None` if it is not installed or the test is not running as root.
    ///
    /// # Errors
    /// When its directory cannot be created, or it does not start.
    pub fn start(address: SocketAddr) -> Result<Option<Self>> {
        if !Path::new(PROGRAM).exists() || !rustix::process::getuid().is_root() {
            return Ok(None);
        }
        let dir = TempDir::with_prefix("woad-exim-")?;
        for name in ["", "spool", "mails"] {
            let path = dir.path().join(name);
            fs::create_dir_all(&path)?;
            fs::set_permissions(&path, fs::Permissions::from_mode(0o777))?;
        }
        let file = dir.path().join("exim.conf");
        fs::write(&file, render_config(address, dir.path()))?;
        let mut command = Command::new(PROGRAM);
        command.arg("-C").arg(&file).args(["-bdf", "-q1s"]).stdin(Stdio::null()).stdout(Stdio::null());
        let process = command.stderr(Stdio::null()).kill_on_drop(true).spawn()?;
        Ok(Some(Self { dir, _process: process }))
    }

    /// Returns the emails delivered so far.
    ///
    /// # Errors
    /// When its directory cannot be read.
    pub fn delivered_emails(&self) -> Result<Vec<String>> {
        let new_dir: PathBuf = self.dir.path().join("mails/new");
        if !new_dir.exists() {
            return Ok(Vec::new());
        }
        fs::read_dir(new_dir)?.map(|file| Ok(fs::read_to_string(file?.path())?)).collect()
    }
}
