//! Runs the node as a systemd service on this host.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::commands::cluster::recover::find_node_binary;
use crate::error::CliError;
use crate::output::print_note;

const UNIT: &str = "woad.service";
/// Exists while systemd is running: see `sd_booted(3)`.
const SYSTEMD_RUNTIME_DIR: &str = "/run/systemd/system";

pub(super) struct NodeService {
    config_path: PathBuf,
}

fn combined_output(output: &Output) -> String {
    let texts = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes).trim().to_owned());
    texts.join("\n").trim().to_owned()
}

fn systemctl(args: &[&str]) -> Result<Output, CliError> {
    Command::new("systemctl").args(args).output().map_err(CliError::Io)
}

impl NodeService {
    pub(super) fn new(config: &Path) -> Self {
        Self { config_path: config.to_owned() }
    }

    /// Checks that the node would start. Runs as the node's user, because root can read files that this user cannot.
    pub(super) fn check_config(&self) -> Result<(), CliError> {
        let woad = find_node_binary(None);
        let mut command = if rustix::process::geteuid().is_root() {
            let mut command = Command::new("runuser");
            command.args(["-u", "woad", "--"]).arg(woad);
            command
        } else {
            Command::new(woad)
        };
        let output =
            command.arg("--config").arg(&self.config_path).arg("check-config").output().map_err(CliError::Io)?;
        if output.status.success() {
            return Ok(());
        }
        let printed = combined_output(&output);
        let errors: Vec<&str> = printed.lines().filter(|line| line.contains("error")).collect();
        let reason = if errors.is_empty() { printed.clone() } else { errors.join("\n") };
        Err(CliError::Aborted(format!("the node would not start with {}:\n{reason}", self.config_path.display())))
    }

    /// Starts the node, or restarts it so that it reads its configuration.
    pub(super) fn start(&self, is_running: bool) -> Result<(), CliError> {
        if !Path::new(SYSTEMD_RUNTIME_DIR).exists() {
            let config = self.config_path.display();
            print_note(&format!("systemd is not running here, so start the node yourself: woad --config {config}"));
            return Ok(());
        }
        let enabled = systemctl(&["enable", UNIT])?;
        if !enabled.status.success() {
            return Err(CliError::Aborted(format!("systemctl enable {UNIT}: {}", combined_output(&enabled))));
        }
        let started = systemctl(&[if is_running { "restart" } else { "start" }, UNIT])?;
        if started.status.success() {
            return Ok(());
        }
        // Otherwise systemd would keep restarting it.
        systemctl(&["stop", UNIT])?;
        let log = Command::new("journalctl").args(["-u", UNIT, "-o", "cat", "-n", "20", "--no-pager"]).output();
        let log = log.map_or_default(|output| combined_output(&output));
        let cause = log.lines().rev().find(|line| line.starts_with("woad: ")).unwrap_or(&log);
        Err(CliError::Aborted(format!("the node did not start: {}", cause.trim_start_matches("woad: "))))
    }
}
