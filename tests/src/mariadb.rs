//! The database of a server that a site moves away from: MariaDB in Rome's time zone, at a socket of its own.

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
    folder: TempDir,
}

impl MariaDb {
    /// Whether the programs are there.
    #[must_use]
    pub fn is_installed() -> bool {
        Path::new(PROGRAM).exists() && tools::missing(&["mariadb", "mariadb-dump"]).is_empty()
    }

    /// One that has run these files of `tests/import`.
    ///
    /// # Errors
    /// When it does not start, or refuses a statement.
    pub async fn start(files: &[&str]) -> Result<Self> {
        let folder = TempDir::with_prefix("woad-mariadb-")?;
        let (at, user) = (folder.path().display(), tools::line("id -un")?);
        fs::create_dir(folder.path().join("data"))?;
        fs::write(
            folder.path().join("my.cnf"),
            format!("[client]\nsocket = {at}/socket\ndefault-character-set = utf8mb4\n"),
        )?;
        let mut command = tokio::process::Command::new(PROGRAM);
        // Without accounts and InnoDB it needs no installation, and starts at once.
        command.args(["--no-defaults", "--skip-networking", "--skip-grant-tables", "--skip-innodb", "--skip-sync-frm"]);
        command.args(["--default-storage-engine=MyISAM", "--character-set-server=latin1"]);
        command.args([
            format!("--datadir={at}/data"),
            format!("--socket={at}/socket"),
            format!("--user={}", user.trim()),
        ]);
        command.arg(format!("--tmpdir={at}"));
        command.env("TZ", "Europe/Rome").stdin(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
        let server = Self { _child: command.spawn()?, folder };
        let answers = async || server.client("mariadb", &["-e", "CREATE DATABASE old"], Stdio::null()).ok();
        eventually("MariaDB answers", Duration::from_secs(30), answers).await?;
        for file in files {
            server.load(file)?;
        }
        Ok(server)
    }

    /// The settings by which its clients find it.
    #[must_use]
    pub fn settings(&self) -> PathBuf {
        self.folder.path().join("my.cnf")
    }

    fn client(&self, program: &str, words: &[&str], input: Stdio) -> Result<Vec<u8>> {
        let settings = format!("--defaults-file={}", self.settings().display());
        let output = Command::new(program).arg(settings).args(words).stdin(input).output()?;
        ensure!(output.status.success(), "{program} {words:?}: {}", String::from_utf8_lossy(&output.stderr));
        Ok(output.stdout)
    }

    /// Runs a file of `tests/import`.
    ///
    /// # Errors
    /// When a statement is refused.
    pub fn load(&self, file: &str) -> Result<()> {
        let file = File::open(Path::new(env!("CARGO_MANIFEST_DIR")).join("import").join(file))?;
        self.client("mariadb", &["old"], file.into()).map(drop)
    }

    /// Runs statements.
    ///
    /// # Errors
    /// When one is refused.
    pub fn run(&self, statements: &str) -> Result<()> {
        self.client("mariadb", &["old", "-e", statements], Stdio::null()).map(drop)
    }

    /// What `mariadb-dump` writes with these options, between blanks.
    ///
    /// # Errors
    /// When it fails.
    pub fn dump(&self, options: &str) -> Result<Vec<u8>> {
        let words: Vec<&str> = options.split_whitespace().chain(["old"]).collect();
        self.client("mariadb-dump", &words, Stdio::null())
    }
}
