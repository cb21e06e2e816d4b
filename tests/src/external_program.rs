//! External programs that test Woad: Python and Node.js scripts, and their dependencies.

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::Command;

use crate::load_balancer::LoadBalancer;
use crate::test_size::quick_or_full;

/// Environment variables that can override the CAs that a program trusts.
const CA_OVERRIDE_VARIABLES: [&str; 4] =
    ["SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS"];
/// The line with which a script requests a switch to another node. The test replies with a line too.
const SWITCH_NODE_LINE: &str = "turn";
/// The line that ends a script's output and precedes its result.
const DONE_LINE: &str = "done";

/// Returns the Python interpreter that has the packages of `requirements.txt`, if there is one.
#[must_use]
pub fn find_python() -> Option<PathBuf> {
    std::env::var_os("WOAD_PYTHON").map(PathBuf::from).filter(|path| path.exists())
}

/// Returns the path of Chromium, if it is installed. The headless shell is preferred: it has the same engine, and
/// needs much less CPU time than the whole browser.
#[must_use]
pub fn find_chromium() -> Option<&'static str> {
    ["/usr/bin/chromium-headless-shell", "/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/lib/chromium/chromium"]
        .into_iter()
        .find(|path| Path::new(path).exists())
}

/// Returns the directory with the packages of `web/package.json`, if they are installed.
#[must_use]
pub fn find_node_modules() -> Option<PathBuf> {
    std::env::var_os("WOAD_NODE_MODULES").map(PathBuf::from).filter(|path| path.exists())
}

/// Creates a directory for files that a test leaves for later inspection.
///
/// # Errors
/// When the directory cannot be created.
pub fn create_artifacts_dir(name: &str) -> Result<PathBuf> {
    let root =
        std::env::var_os("WOAD_ARTIFACTS").map_or_else(|| std::env::temp_dir().join("woad-artifacts"), PathBuf::from);
    let dir = root.join(name);
    std::fs::create_dir_all(&dir)?;
    Ok(dir)
}

/// A builder for running an external program.
pub struct ExternalProgram {
    command: Command,
    name: String,
}

impl ExternalProgram {
    /// Creates a builder whose environment has no CA overrides and no proxy for loopback.
    #[must_use]
    pub fn new(program: &Path) -> Self {
        let mut command = Command::new(program);
        for name in CA_OVERRIDE_VARIABLES {
            command.env_remove(name);
        }
        command.env("NO_PROXY", "localhost,127.0.0.1").kill_on_drop(true);
        Self { command, name: program.display().to_string() }
    }

    fn from_script(program: &Path, dir: &str, script: &str) -> Self {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(dir).join(script);
        let mut external = Self::new(program);
        external.command.arg(path);
        script.clone_into(&mut external.name);
        external
    }

    /// Creates a builder for a script in `tests/python`.
    #[must_use]
    pub fn python(program: &Path, script: &str) -> Self {
        // Keeps bytecode files out of the checkout.
        Self::from_script(program, "python", script).env("PYTHONDONTWRITEBYTECODE", "1")
    }

    /// Creates a builder for a Node.js script in `tests/web`.
    #[must_use]
    pub fn node(modules: &Path, script: &str) -> Self {
        let script = Self::from_script(Path::new("node"), "web", script);
        script.env("WOAD_NODE_MODULES", modules).env("WOAD_FULL", quick_or_full("0", "1"))
    }

    /// Adds an argument.
    #[must_use]
    pub fn arg(mut self, argument: impl AsRef<std::ffi::OsStr>) -> Self {
        self.command.arg(argument);
        self
    }

    /// Adds arguments.
    #[must_use]
    pub fn args(mut self, arguments: impl IntoIterator<Item = impl AsRef<std::ffi::OsStr>>) -> Self {
        self.command.args(arguments);
        self
    }

    /// Sets the working directory.
    #[must_use]
    pub fn current_dir(mut self, dir: &Path) -> Self {
        self.command.current_dir(dir);
        self
    }

    /// Sets an environment variable.
    #[must_use]
    pub fn env(mut self, name: &str, value: impl AsRef<std::ffi::OsStr>) -> Self {
        self.command.env(name, value);
        self
    }

    /// Starts a server, which is killed when the returned handle is dropped.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn spawn(mut self) -> Result<tokio::process::Child> {
        Ok(self.command.stdin(Stdio::null()).spawn()?)
    }

    /// Starts the program with piped standard input and output. It is killed when the returned handle is dropped.
    ///
    /// # Errors
    /// When the process cannot be started.
    pub fn spawn_piped(mut self) -> Result<tokio::process::Child> {
        Ok(self.command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?)
    }

    /// Runs the program to completion and returns its standard output, decoded as UTF-8 with invalid bytes replaced.
    ///
    /// # Errors
    /// When the program takes longer than `timeout`, or fails. In that case the error includes its output.
    pub async fn output(mut self, timeout: Duration) -> Result<String> {
        let run = self.command.stdin(Stdio::null()).output();
        let output =
            tokio::time::timeout(timeout, run).await.with_context(|| format!("{} takes too long", self.name))??;
        let to_text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let stdout = to_text(&output.stdout);
        let stderr = to_text(&output.stderr);
        ensure!(output.status.success(), "{}: {}\n{stdout}\n{stderr}", self.name, output.status);
        Ok(stdout)
    }

    /// Runs a script interactively and returns its result. The script reads `request` as the first line of standard
    /// input, may have the load balancer switch to another node between its steps, and ends with the line `done`
    /// followed by a line of JSON.
    ///
    /// # Errors
    /// When the script fails or takes longer than `timeout`. Its standard error goes to that of the test.
    pub async fn run_interactive(
        mut self,
        request: &Value,
        load_balancer: &LoadBalancer,
        timeout: Duration,
    ) -> Result<Value> {
        let session = async {
            let mut child = self.command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
            let mut input = child.stdin.take().context("no standard input")?;
            let mut lines = BufReader::new(child.stdout.take().context("no standard output")?).lines();
            input.write_all(format!("{request}\n").as_bytes()).await?;
            let mut result = Value::Null;
            while let Some(line) = lines.next_line().await? {
                match line.as_str() {
                    SWITCH_NODE_LINE => {
                        load_balancer.reset_connections();
                        input.write_all(b"\n").await?;
                    }
                    DONE_LINE => result = serde_json::from_str(&lines.next_line().await?.context("no result")?)?,
                    other => print_script_line(other),
                }
            }
            drop(input);
            let status = child.wait().await?;
            ensure!(status.success(), "{}: {status}", self.name);
            Ok(result)
        };
        tokio::time::timeout(timeout, session).await.with_context(|| format!("{} takes too long", self.name))?
    }
}

fn print_script_line(line: &str) {
    println!("{line}");
}
