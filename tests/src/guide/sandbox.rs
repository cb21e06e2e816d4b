//! A directory that simulates the hosts of a guide.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};
use tempfile::TempDir;

use crate::{TestCa, find_program, ports};

/// The names of the hosts in the guides.
pub const HOSTS: [&str; 3] = ["iam1", "iam2", "iam3"];
/// The year in which the certificates in `/root/expired` expired.
const EXPIRY_YEAR: i32 = 2020;
/// The number of lines of each log file that a failed run prints.
const LOG_TAIL_LINES: usize = 40;

/// Three simulated hosts in a temporary directory.
pub struct GuideSandbox {
    dir: TempDir,
    /// The HTTPS port of every host.
    pub https_port: u16,
    /// The peer port of every host.
    pub peer_port: u16,
    /// The VOMS port of every host.
    voms_port: u16,
}

/// A simulated host.
pub struct SandboxHost {
    /// The host name.
    pub name: String,
    /// The host's IP address.
    pub address: String,
    /// The directory that stands in for the host's `/`.
    pub root: PathBuf,
    share_dir: PathBuf,
    https_port: u16,
    peer_port: u16,
    voms_port: u16,
}

impl GuideSandbox {
    /// Creates the hosts. Each has a server certificate and, in `/root`, an expired certificate and a renewed one.
    ///
    /// # Errors
    /// When the files cannot be created.
    pub fn new() -> Result<Self> {
        let dir = TempDir::with_prefix("woad-guide-")?;
        let ca = TestCa::new()?;
        fs::write(dir.path().join("ca.pem"), ca.pem())?;
        let [https_port, peer_port, voms_port] =
            [ports::free()?, ports::free()?, ports::free()?].map(|address| address.port());
        let sandbox = Self { dir, https_port, peer_port, voms_port };
        fs::create_dir(sandbox.share_dir())?;
        for name in HOSTS {
            let host = sandbox.host(name)?;
            for path in ["etc/woad/tls", "var/lib", "root/expired", "root/renewed"] {
                fs::create_dir_all(host.root.join(path))?;
            }
            let names = ["iam.example.org", &format!("{name}.example.org"), "localhost"];
            ca.issue(&names, &host.root.join("etc/woad/tls"))?;
            ca.issue_until(&names, &host.root.join("root/expired"), Some(EXPIRY_YEAR))?;
            ca.issue(&names, &host.root.join("root/renewed"))?;
        }
        Ok(sandbox)
    }

    /// Returns the sandbox directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Returns the directory that stands in for `/srv`, a share that every host has mounted.
    fn share_dir(&self) -> PathBuf {
        self.path().join("srv")
    }

    /// Returns the host with the given name.
    ///
    /// # Errors
    /// When there is no such host.
    pub fn host(&self, name: &str) -> Result<SandboxHost> {
        let number =
            HOSTS.iter().position(|host| *host == name).with_context(|| format!("no host is called {name}"))?;
        Ok(SandboxHost {
            name: name.to_owned(),
            address: format!("127.0.0.{}", number + 1),
            root: self.path().join(name),
            share_dir: self.share_dir(),
            https_port: self.https_port,
            peer_port: self.peer_port,
            voms_port: self.voms_port,
        })
    }

    /// Runs a script with the programs under test on its `PATH`. If it fails, prints its output and the nodes' logs.
    ///
    /// # Errors
    /// When the script fails.
    pub fn run(&self, script: &str) -> Result<()> {
        let path = self.path().join("script");
        let log = self.path().join("script.log");
        File::create(&path)?.write_all(script.as_bytes())?;
        let bin_dir = find_program("woad")?.parent().context("no parent directory")?.to_owned();
        let mut search_path = bin_dir.into_os_string();
        search_path.push(":");
        search_path.push(std::env::var_os("PATH").unwrap_or_default());
        let mut command = Command::new("bash");
        command.arg(&path).env_clear().env("PATH", search_path).env("HOME", self.path().join("root"));
        let output = File::create(&log)?;
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).current_dir(self.path());
        let status = command.status()?;
        if status.success() {
            return Ok(());
        }
        let files = HOSTS.iter().map(|host| self.path().join(host).join("log")).chain([log]);
        for file in files.filter(|file| file.exists()) {
            eprintln!("---- {}", file.display());
            let text = fs::read_to_string(file)?;
            let lines: Vec<&str> = text.lines().collect();
            for line in lines.iter().skip(lines.len().saturating_sub(LOG_TAIL_LINES)) {
                eprintln!("{line}");
            }
        }
        bail!("the blocks failed: {status}")
    }
}

impl SandboxHost {
    /// Replaces the paths, addresses and ports in a guide's text with those of this host.
    #[must_use]
    pub fn rewrite_commands(&self, text: &str) -> String {
        let dir = self.root.display();
        text.replace("/srv/", &format!("{}/", self.share_dir.display()))
            .replace("/etc/woad", &format!("{dir}/etc/woad"))
            .replace("/etc/grid-security", &format!("{dir}/etc/grid-security"))
            .replace("/var/lib/woad", &format!("{dir}/var/lib/woad"))
            .replace("/root/", &format!("{dir}/root/"))
            .replace("0.0.0.0:443", &format!("{}:{}", self.address, self.https_port))
            .replace("0.0.0.0:7443", &format!("{}:{}", self.address, self.peer_port))
            .replace(":7443", &format!(":{}", self.peer_port))
            .replace("15000", &self.voms_port.to_string())
    }
}
