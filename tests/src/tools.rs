//! Helpers for running programs that are installed on this machine.

use std::ffi::OsStr;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};

/// Runs a program to completion and returns its standard output.
///
/// # Errors
/// When the program cannot be started or fails.
pub fn run<S: AsRef<OsStr>>(program: &str, args: &[S]) -> Result<String> {
    let output = Command::new(program).args(args).stdin(Stdio::null()).output().context(program.to_owned())?;
    let args: Vec<_> = args.iter().map(|arg| arg.as_ref().to_string_lossy()).collect();
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program} {}: {}: {}", args.join(" "), output.status, stderr.trim());
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Like [`run`], but takes the program and its arguments as one whitespace-separated line.
///
/// # Errors
/// Same as [`run`].
pub fn run_line(args: &str) -> Result<String> {
    let args: Vec<&str> = args.split_ascii_whitespace().collect();
    let (program, rest) = args.split_first().context("no program")?;
    run(program, rest)
}

/// Returns those of the given programs that are not on `PATH`.
#[must_use]
pub fn find_missing(programs: &[&'static str]) -> Vec<&'static str> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_on_path = |program: &str| std::env::split_paths(&path).any(|dir| dir.join(program).is_file());
    programs.iter().copied().filter(|program| !is_on_path(program)).collect()
}
