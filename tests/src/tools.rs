//! Helpers for running programs that are installed on this machine.

use std::ffi::OsStr;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};

/// Runs a program to completion and returns its standard output.
///
/// # Errors
/// When the program can't be started or fails.
pub fn run<S: AsRef<OsStr>>(program: &str, words: &[S]) -> Result<String> {
    let output = Command::new(program).args(words).stdin(Stdio::null()).output().context(program.to_owned())?;
    let words: Vec<_> = words.iter().map(|word| word.as_ref().to_string_lossy()).collect();
    let error = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program} {}: {}: {}", words.join(" "), output.status, error.trim());
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Like [`run`], but takes the program and its arguments as one whitespace-separated line.
///
/// # Errors
/// Same as [`run`].
pub fn line(words: &str) -> Result<String> {
    let words: Vec<&str> = words.split_ascii_whitespace().collect();
    let (program, rest) = words.split_first().context("no program")?;
    run(program, rest)
}

/// Returns those of the given programs that are not on `PATH`.
#[must_use]
pub fn missing(programs: &[&'static str]) -> Vec<&'static str> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let found = |program: &str| std::env::split_paths(&path).any(|folder| folder.join(program).is_file());
    programs.iter().copied().filter(|program| !found(program)).collect()
}
