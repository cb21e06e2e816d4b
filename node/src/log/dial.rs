//! Temporary changes of the log level while the node runs.

use std::sync::OnceLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::json;
use tracing_subscriber::EnvFilter;

use super::level::{LevelError, filter};

/// A callback that replaces the logger's filter.
type Turn = Box<dyn Fn(EnvFilter) + Send + Sync>;

/// Process-wide, like the logger.
static DIAL: OnceLock<Dial> = OnceLock::new();

struct Dial {
    turn: Turn,
    configured: String,
    now: Mutex<Now>,
}

/// An operator's request to change the log level.
#[derive(Deserialize)]
struct Wanted {
    /// The new level. `None` restores the configured level.
    level: Option<String>,
    seconds: u64,
}

/// The level that currently overrides the configuration.
#[derive(Default)]
struct Now {
    level: Option<(String, SystemTime)>,
    /// Incremented by each change, so that the timer of an earlier override does not reset a later one.
    turns: u64,
}

/// Registers the callback that changes the level. Only the first call has an effect.
pub(super) fn install(configured: &str, turn: impl Fn(EnvFilter) + Send + Sync + 'static) {
    let _ = DIAL.set(Dial { turn: Box::new(turn), configured: configured.to_owned(), now: Mutex::default() });
}

/// Returns this node's log level as JSON.
#[must_use]
pub fn level() -> Option<String> {
    DIAL.get().map(Dial::told)
}

/// Changes the log level at another node's request, and returns the new level as JSON. Must be called within a runtime.
#[must_use]
pub fn set_level(wanted: &str) -> Option<String> {
    let dial = DIAL.get()?;
    Some(match dial.set(&serde_json::from_str(wanted).ok()?) {
        Ok(()) => dial.told(),
        Err(error) => json!({ "refused": error.to_string() }).to_string(),
    })
}

impl Dial {
    fn told(&self) -> String {
        let now = self.now.lock();
        let (level, until) = match &now.level {
            None => (&self.configured, None),
            Some((level, until)) => (level, until.duration_since(UNIX_EPOCH).ok()),
        };
        let until_ms = until.and_then(|until| u64::try_from(until.as_millis()).ok());
        json!({"level": {"level": level, "until_ms": until_ms}}).to_string()
    }

    fn set(&'static self, wanted: &Wanted) -> Result<(), LevelError> {
        let mut now = self.now.lock();
        (self.turn)(filter(wanted.level.as_ref().unwrap_or(&self.configured))?);
        now.turns += 1;
        let time = Duration::from_secs(wanted.seconds);
        now.level = wanted.level.clone().map(|level| (level, SystemTime::now() + time));
        if now.level.is_some() {
            tokio::spawn(self.reset_after(time, now.turns));
        }
        Ok(())
    }

    async fn reset_after(&self, time: Duration, turns: u64) {
        tokio::time::sleep(time).await;
        let mut now = self.now.lock();
        if now.turns != turns {
            return;
        }
        // The configured level was already parsed successfully at startup.
        if let Ok(filter) = filter(&self.configured) {
            (self.turn)(filter);
        }
        now.level = None;
        tracing::info!(log_level = self.configured, "the configured log level applies again");
    }
}
