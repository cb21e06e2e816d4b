//! The database of a server that a site migrates from: MariaDB in the time zone `Europe/Rome`, on a private socket.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Result, ensure};
use tempfile::TempDir;

use crate::tools;
use crate::wait::eventually;

const PROGRAM: &str = "/usr/sbin/mariadbd";

/// A running server with the database `old`.
pub struct MariaDb {
    _child: tokio::process::Child,
    dir: TempDir,
}

impl MariaDb {
    /// Returns whether the MariaDB server and client programs are installed.
    #[must_use]
    pub fn is_installed() -> bool {
        Path::new(PROGRAM).exists() && tools::find_missing(&["mariadb", "mariadb-dump"]).is_empty()
    }

    /// Starts a server and loads these SQL files from `tests/import`.
    ///
    /// # Errors
    /// When the server does not start, or a statement fails.
    pub async fn start(files: &[&str]) -> Result<Self> {
        let dir = TempDir::with_prefix("woad-mariadb-")?;
        let path = dir.path().display();
        let user = tools::run_line("id -un")?;
        fs::create_dir(dir.path().join("data"))?;
        fs::write(
            dir.path().join("my.cnf"),
            format!("[client]\nsocket = {path}/socket\ndefault-character-set = utf8mb4\n"),
        )?;
        let mut command = tokio::process::Command::new(PROGRAM);
        // Without accounts and InnoDB, the server needs no installation and starts immediately.
        command.args(["--no-defaults", "--skip-networking", "--skip-grant-tables", "--skip-innodb", "--skip-sync-frm"]);
        command.args(["--default-storage-engine=MyISAM", "--character-set-server=latin1"]);
        command.args([
            format!("--datadir={path}/data"),
            format!("--socket={path}/socket"),
            format!("--user={}", user.trim()),
        ]);
        command.arg(format!("--tmpdir={path}"));
        command.env("TZ", "Europe/Rome").stdin(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
        let server = Self { _child: command.spawn()?, dir };
        let is_ready = async || server.run_client("mariadb", &["-e", "CREATE DATABASE old"], Stdio::null()).ok();
        eventually("MariaDB responds", Duration::from_secs(30), is_ready).await?;
        for file in files {
            server.load_file(file)?;
        }
        Ok(server)
    }

    /// Returns the path of the option file with which clients find the server.
    #[must_use]
    pub fn option_file(&self) -> PathBuf {
        self.dir.path().join("my.cnf")
    }

    fn run_client(&self, program: &str, args: &[&str], input: Stdio) -> Result<Vec<u8>> {
        let defaults_option = format!("--defaults-file={}", self.option_file().display());
        let output = Command::new(program).arg(defaults_option).args(args).stdin(input).output()?;
        ensure!(output.status.success(), "{program} {args:?}: {}", String::from_utf8_lossy(&output.stderr));
        Ok(output.stdout)
    }

    /// Executes an SQL file from `tests/import`.
    ///
    /// # Errors
    /// When a statement fails.
    pub fn load_file(&self, file: &str) -> Result<()> {
        let file = File::open(Path::new(env!("CARGO_MANIFEST_DIR")).join("import").join(file))?;
        self.run_client("mariadb", &["old"], file.into()).map(drop)
    }

    /// Executes SQL statements.
    ///
    /// # Errors
    /// When a statement fails.
    pub fn execute(&self, statements: &str) -> Result<()> {
        self.run_client("mariadb", &["old", "-e", statements], Stdio::null()).map(drop)
    }

    /// Runs `mariadb-dump` with these space-separated options and returns its output.
    ///
    /// # Errors
    /// When the dump fails.
    pub fn dump(&self, options: &str) -> Result<Vec<u8>> {
        let args: Vec<&str> = options.split_whitespace().chain(["old"]).collect();
        self.run_client("mariadb-dump", &args, Stdio::null())
    }
}
