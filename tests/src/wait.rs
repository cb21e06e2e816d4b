//! Polling until a condition holds.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};

/// The shortest pause between two checks.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The pause between slow checks. Most of these start a program, and running them back to back would keep a processor
/// busy.
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Polls until the check returns a value, and returns that value and the elapsed time.
///
/// # Errors
/// When the check returns no value within `timeout`. The error names the condition.
pub async fn eventually<T>(
    description: &str,
    timeout: Duration,
    mut check: impl AsyncFnMut() -> Option<T>,
) -> Result<(T, Duration)> {
    let start = Instant::now();
    loop {
        let check_start = Instant::now();
        if let Some(value) = check().await {
            return Ok((value, start.elapsed()));
        }
        if start.elapsed() > timeout {
            bail!("timed out after {timeout:?}: {description}");
        }
        tokio::time::sleep((check_start.elapsed() * 3).clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL)).await;
    }
}
