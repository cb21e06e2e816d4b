//! Temporary changes of the log level while the node runs.

use std::sync::OnceLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::json;
use tracing_subscriber::EnvFilter;

use super::level::{LogLevelError, parse_filter};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::log::dial";

/// A callback that replaces the logger's filter.
type ReloadFilter = Box<dyn Fn(EnvFilter) + Send + Sync>;

/// Process-wide, like the logger.
static LEVEL_CONTROL: OnceLock<LevelControl> = OnceLock::new();

struct LevelControl {
    reload: ReloadFilter,
    configured_level: String,
    state: Mutex<LevelOverride>,
}

/// An operator's request to change the log level.
#[derive(Deserialize)]
struct SetLevelRequest {
    /// The new level. `None` restores the configured level.
    level: Option<String>,
    seconds: u64,
}

/// The level that currently overrides the configuration.
#[derive(Default)]
struct LevelOverride {
    level: Option<(String, SystemTime)>,
    /// Incremented by each change, so that the timer of an earlier override does not reset a later one.
    generation: u64,
}

/// Registers the callback that changes the level. Only the first call has an effect.
pub(super) fn install(configured: &str, reload: impl Fn(EnvFilter) + Send + Sync + 'static) {
    let _ = LEVEL_CONTROL.set(LevelControl {
        reload: Box::new(reload),
        configured_level: configured.to_owned(),
        state: Mutex::default(),
    });
}

/// Returns this node's log level as JSON.
#[must_use]
pub fn current_level() -> Option<String> {
    LEVEL_CONTROL.get().map(LevelControl::to_json)
}

/// Changes the log level at another node's request, and returns the new level as JSON. Must be called within a runtime.
#[must_use]
pub fn set_level(request: &str) -> Option<String> {
    let control = LEVEL_CONTROL.get()?;
    Some(match control.set(&serde_json::from_str(request).ok()?) {
        Ok(()) => control.to_json(),
        Err(error) => json!({ "refused": error.to_string() }).to_string(),
    })
}

impl LevelControl {
    fn to_json(&self) -> String {
        let state = self.state.lock();
        let (level, until) = match &state.level {
            None => (&self.configured_level, None),
            Some((level, until)) => (level, until.duration_since(UNIX_EPOCH).ok()),
        };
        let until_ms = until.and_then(|until| u64::try_from(until.as_millis()).ok());
        json!({"level": {"level": level, "until_ms": until_ms}}).to_string()
    }

    fn set(&'static self, request: &SetLevelRequest) -> Result<(), LogLevelError> {
        let mut state = self.state.lock();
        (self.reload)(parse_filter(request.level.as_ref().unwrap_or(&self.configured_level))?);
        state.generation += 1;
        let duration = Duration::from_secs(request.seconds);
        state.level = request.level.clone().map(|level| (level, SystemTime::now() + duration));
        if state.level.is_some() {
            tokio::spawn(self.reset_after(duration, state.generation));
        }
        Ok(())
    }

    async fn reset_after(&self, duration: Duration, generation: u64) {
        tokio::time::sleep(duration).await;
        let mut state = self.state.lock();
        if state.generation != generation {
            return;
        }
        // The configured level was already parsed successfully at startup.
        if let Ok(filter) = parse_filter(&self.configured_level) {
            (self.reload)(filter);
        }
        state.level = None;
        tracing::info!(target: LOG_TARGET, log_level = self.configured_level, "the configured log level applies again");
    }
}
