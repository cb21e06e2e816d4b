//! Runs the chaos tests in two parts that can run in parallel: the scenarios of the gate profile or, in a full test
//! run, those of the quick profile.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};

/// Runs one part of the scenarios. The error names the failed scenarios, because CI may keep only the end of the
/// output.
fn run_part(part: &str) -> Result<()> {
    let mut harness = Command::new(env!("CARGO_BIN_EXE_woad-chaos"))
        .args(["--profile", woad_tests::quick_or_full("gate", "quick"), "--part", part])
        .stdout(Stdio::piped())
        .spawn()?;
    let mut failures = Vec::new();
    for line in BufReader::new(harness.stdout.take().context("no standard output")?).lines() {
        let line = line?;
        writeln!(std::io::stdout(), "{line}")?;
        failures.extend(line.strip_prefix("failed: ").map(str::to_owned));
    }
    let status = harness.wait()?;
    ensure!(status.success(), "the chaos tests exited with {status}\n{}", failures.join("\n"));
    Ok(())
}

#[test]
fn first_half_of_the_scenarios_passes() -> Result<()> {
    run_part("1/2")
}

#[test]
fn second_half_of_the_scenarios_passes() -> Result<()> {
    run_part("2/2")
}
