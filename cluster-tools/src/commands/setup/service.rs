//! Runs the node as a systemd service on this host.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::commands::cluster::recover::program;
use crate::failure::Failure;
use crate::output::note;

const UNIT: &str = "woad.service";
/// Exists while systemd is running: see `sd_booted(3)`.
const BOOTED: &str = "/run/systemd/system";

pub(super) struct Service {
    config: PathBuf,
}

fn text(output: &Output) -> String {
    let texts = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes).trim().to_owned());
    texts.join("\n").trim().to_owned()
}

fn systemctl(words: &[&str]) -> Result<Output, Failure> {
    Command::new("systemctl").args(words).output().map_err(Failure::Machine)
}

impl Service {
    pub(super) fn of(config: &Path) -> Self {
        Self { config: config.to_owned() }
    }

    /// Checks that the node would start. Runs as the node's user, because root can read files that this user cannot.
    pub(super) fn check(&self) -> Result<(), Failure> {
        let woad = program(None);
        let mut command = if rustix::process::geteuid().is_root() {
            let mut command = Command::new("runuser");
            command.args(["-u", "woad", "--"]).arg(woad);
            command
        } else {
            Command::new(woad)
        };
        let output =
            command.arg("--config").arg(&self.config).arg("check-config").output().map_err(Failure::Machine)?;
        if output.status.success() {
            return Ok(());
        }
        let said = text(&output);
        let errors: Vec<&str> = said.lines().filter(|line| line.contains("error")).collect();
        let why = if errors.is_empty() { said.clone() } else { errors.join("\n") };
        Err(Failure::Stopped(format!("the node would not start with {}:\n{why}", self.config.display())))
    }

    /// Starts the node, or restarts it so that it reads its configuration.
    pub(super) fn start(&self, runs: bool) -> Result<(), Failure> {
        if !Path::new(BOOTED).exists() {
            let config = self.config.display();
            note(&format!("systemd is not running here, so start the node yourself: woad --config {config}"));
            return Ok(());
        }
        let enabled = systemctl(&["enable", UNIT])?;
        if !enabled.status.success() {
            return Err(Failure::Stopped(format!("systemctl enable {UNIT}: {}", text(&enabled))));
        }
        let started = systemctl(&[if runs { "restart" } else { "start" }, UNIT])?;
        if started.status.success() {
            return Ok(());
        }
        // Otherwise systemd would keep restarting it.
        systemctl(&["stop", UNIT])?;
        let log = Command::new("journalctl").args(["-u", UNIT, "-o", "cat", "-n", "20", "--no-pager"]).output();
        let log = log.map(|output| text(&output)).unwrap_or_default();
        let told = log.lines().rev().find(|line| line.starts_with("woad: ")).unwrap_or(&log);
        Err(Failure::Stopped(format!("the node did not start: {}", told.trim_start_matches("woad: "))))
    }
}
