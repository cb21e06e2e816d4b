//! Polling until a condition holds.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};

/// The shortest pause between two checks.
const STEP: Duration = Duration::from_millis(20);
/// The pause between slow checks. Most of these start a program, and running them back to back would keep a processor
/// busy.
const LONG_STEP: Duration = Duration::from_millis(200);

/// Polls until the check returns a value, and returns that value and the elapsed time.
///
/// # Errors
/// When the check returns no value within `limit`. The error names the condition.
pub async fn eventually<T>(
    what: &str,
    limit: Duration,
    mut look: impl AsyncFnMut() -> Option<T>,
) -> Result<(T, Duration)> {
    let start = Instant::now();
    loop {
        let began = Instant::now();
        if let Some(value) = look().await {
            return Ok((value, start.elapsed()));
        }
        if start.elapsed() > limit {
            bail!("not within {limit:?}: {what}");
        }
        tokio::time::sleep((began.elapsed() * 3).clamp(STEP, LONG_STEP)).await;
    }
}
