//! Skipping of tests whose requirements this machine doesn't meet.

use anyhow::{Result, ensure};

/// Reports that a test was skipped, and why.
///
/// # Errors
/// When skipping is not allowed (`WOAD_REQUIRE_ALL=1`).
pub fn skip_test(reason: &str) -> Result<()> {
    ensure!(std::env::var_os("WOAD_REQUIRE_ALL").is_none_or(|value| value != "1"), "{reason}");
    eprintln!("not exercised: {reason}");
    Ok(())
}
