//! The command-line interface.

use clap::{Parser, ValueEnum};

/// Inject faults into clusters of real processes, and report which guarantees held.
///
/// Everything runs in new network, mount and process namespaces, which end with this program. Exit status: 0 if
/// everything that must pass did, 1 if a guarantee was violated or a scenario was not exercised, 2 if the harness
/// failed.
#[derive(Clone, Debug, Parser)]
#[command(name = "woad-chaos")]
pub(crate) struct Cli {
    /// The set of scenarios to run.
    #[arg(long, value_enum, default_value = "quick")]
    pub(crate) profile: Profile,
    /// Run only these scenarios, by fault ID, from any profile.
    #[arg(long, value_delimiter = ',')]
    pub(crate) only: Vec<String>,
    /// Split the scenarios into PARTS equal parts and run only part number PART, so that several runs can share the
    /// work.
    #[arg(long, value_name = "PART/PARTS", value_parser = parse_part)]
    pub(crate) part: Option<(usize, usize)>,
    /// List the scenarios without running them.
    #[arg(long)]
    pub(crate) list: bool,
    /// Keep the nodes' directories and logs.
    #[arg(long)]
    pub(crate) keep: bool,
    /// Set an environment variable for the node processes, as `NAME=VALUE`.
    #[arg(long = "env", value_name = "NAME=VALUE")]
    pub(crate) environment: Vec<String>,
    /// Run the selected scenarios this many times.
    #[arg(long, default_value_t = 1)]
    pub(crate) times: usize,
}

fn parse_part(text: &str) -> Result<(usize, usize), String> {
    let parsed = text.split_once('/').and_then(|(part, parts)| Some((part.parse().ok()?, parts.parse().ok()?)));
    parsed
        .filter(|(part, parts)| (1..=*parts).contains(part))
        .ok_or_else(|| "expected PART/PARTS, such as 1/2".to_owned())
}

/// A set of scenarios. Each profile includes the previous ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Profile {
    /// The scenarios that run for every change: crashes, restarts, power failures, network faults and malformed log
    /// entries.
    Gate,
    /// Also damaged files, failing disks, a paused process and a clock jump.
    Quick,
    /// All scenarios.
    Full,
}
