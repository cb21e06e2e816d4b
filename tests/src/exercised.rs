//! Skipping of tests whose requirements this machine doesn't meet.

use anyhow::{Result, ensure};

/// Reports that a test was skipped, and why.
///
/// # Errors
/// When skipping is not allowed (`WOAD_REQUIRE_ALL=1`).
#[expect(clippy::print_stderr, reason = "a test that proves nothing must say so")]
pub fn not_exercised(why: &str) -> Result<()> {
    ensure!(std::env::var_os("WOAD_REQUIRE_ALL").is_none_or(|value| value != "1"), "{why}");
    eprintln!("not exercised: {why}");
    Ok(())
}
