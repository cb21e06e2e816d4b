//! Stops the operating system's clocks for a run.
//!
//! Simulated time reaches only code that uses tokio's clock. `h2` forgets a reset stream after one second of real time
//! and then responds differently to its late frames, so a run would depend on the speed of the machine.

use std::os::unix::process::CommandExt as _;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};

/// The dynamic linker expands `$LIB`.
const LIBRARY: &str = "/usr/$LIB/faketime/libfaketime.so.1";
/// An absolute time makes libfaketime stop all clocks.
const TIME: &str = "2030-01-01 00:00:00";

/// Restarts this process under libfaketime, unless it already runs under it.
pub(crate) fn freeze() -> Result<()> {
    if std::env::var_os("FAKETIME").is_none_or(|time| time != TIME) {
        let error = Command::new(std::env::current_exe()?)
            .args(std::env::args_os().skip(1))
            .envs([("LD_PRELOAD", LIBRARY), ("FAKETIME", TIME), ("FAKETIME_DONT_FAKE_MONOTONIC", "0")])
            .exec();
        return Err(error).context("cannot restart under libfaketime");
    }
    let start = Instant::now();
    std::thread::sleep(Duration::from_millis(1));
    ensure!(start.elapsed().is_zero(), "libfaketime is missing; scripts/setup.sh test installs it");
    Ok(())
}
