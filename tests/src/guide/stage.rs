//! A directory that simulates the hosts of a guide.

use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};
use tempfile::TempDir;

use crate::{Authority, ports, program};

/// The names of the hosts in the guides.
pub const HOSTS: [&str; 3] = ["iam1", "iam2", "iam3"];
/// The year in which the certificates in `/root/expired` expired.
const ENDED: i32 = 2020;
/// The number of lines of each log file that a failed run prints.
const TAIL: usize = 40;

/// Three simulated hosts in a temporary directory.
pub struct Stage {
    folder: TempDir,
    /// The HTTPS port of every host.
    pub https: u16,
    /// The peer port of every host.
    pub peer: u16,
    /// The VOMS port of every host.
    voms: u16,
}

/// A simulated host.
pub struct Host {
    /// The host name.
    pub name: String,
    /// The host's IP address.
    pub address: String,
    /// The directory that stands in for the host's `/`.
    pub folder: PathBuf,
    share: PathBuf,
    https: u16,
    peer: u16,
    voms: u16,
}

impl Stage {
    /// Creates the hosts. Each has a server certificate and, in `/root`, an expired certificate and a renewed one.
    ///
    /// # Errors
    /// When the files can't be created.
    pub fn new() -> Result<Self> {
        let folder = TempDir::with_prefix("woad-guide-")?;
        let authority = Authority::new()?;
        fs::write(folder.path().join("ca.pem"), authority.pem())?;
        let [https, peer, voms] = [ports::free()?, ports::free()?, ports::free()?].map(|address| address.port());
        let stage = Self { folder, https, peer, voms };
        fs::create_dir(stage.share())?;
        for name in HOSTS {
            let host = stage.host(name)?;
            for path in ["etc/woad/tls", "var/lib", "root/expired", "root/renewed"] {
                fs::create_dir_all(host.folder.join(path))?;
            }
            let names = ["iam.example.org", &format!("{name}.example.org"), "localhost"];
            authority.issue(&names, &host.folder.join("etc/woad/tls"))?;
            authority.issue_until(&names, &host.folder.join("root/expired"), Some(ENDED))?;
            authority.issue(&names, &host.folder.join("root/renewed"))?;
        }
        Ok(stage)
    }

    /// Returns the sandbox directory.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Returns the directory that stands in for `/srv`, a share that every host has mounted.
    fn share(&self) -> PathBuf {
        self.path().join("srv")
    }

    /// Returns the host with the given name.
    ///
    /// # Errors
    /// When there is no such host.
    pub fn host(&self, name: &str) -> Result<Host> {
        let number =
            HOSTS.iter().position(|host| *host == name).with_context(|| format!("no host is called {name}"))?;
        Ok(Host {
            name: name.to_owned(),
            address: format!("127.0.0.{}", number + 1),
            folder: self.path().join(name),
            share: self.share(),
            https: self.https,
            peer: self.peer,
            voms: self.voms,
        })
    }

    /// Runs a script with the programs under test on its `PATH`. If it fails, prints its output and the nodes' logs.
    ///
    /// # Errors
    /// When the script fails.
    #[expect(clippy::print_stderr, reason = "a failed test shows what happened")]
    pub fn run(&self, script: &str) -> Result<()> {
        let (path, log) = (self.path().join("script"), self.path().join("script.log"));
        File::create(&path)?.write_all(script.as_bytes())?;
        let programs = program("woad")?.parent().context("a program lies in a folder")?.to_owned();
        let mut search = programs.into_os_string();
        search.push(":");
        search.push(std::env::var_os("PATH").unwrap_or_default());
        let mut command = Command::new("bash");
        command.arg(&path).env_clear().env("PATH", search).env("HOME", self.path().join("root"));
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
            for line in lines.iter().skip(lines.len().saturating_sub(TAIL)) {
                eprintln!("{line}");
            }
        }
        bail!("the blocks failed: {status}")
    }
}

impl Host {
    /// Replaces the paths, addresses and ports in a guide's text with those of this host.
    #[must_use]
    pub fn place(&self, text: &str) -> String {
        let folder = self.folder.display();
        text.replace("/srv/", &format!("{}/", self.share.display()))
            .replace("/etc/woad", &format!("{folder}/etc/woad"))
            .replace("/etc/grid-security", &format!("{folder}/etc/grid-security"))
            .replace("/var/lib/woad", &format!("{folder}/var/lib/woad"))
            .replace("/root/", &format!("{folder}/root/"))
            .replace("0.0.0.0:443", &format!("{}:{}", self.address, self.https))
            .replace("0.0.0.0:7443", &format!("{}:{}", self.address, self.peer))
            .replace(":7443", &format!(":{}", self.peer))
            .replace("15000", &self.voms.to_string())
    }
}
