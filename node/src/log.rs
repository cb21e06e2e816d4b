//! Logging to standard error, one event per line.

mod audit;
mod buffered_writer;
mod dev_hints;
mod dynamic_level;
pub mod json;
mod level;
mod openraft_filter;
mod recent_failures;

use std::io;

use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;

pub use self::audit::observer as audit_observer;
use self::buffered_writer::BufferedWriter;
pub use self::buffered_writer::FlushGuard;
use self::dev_hints::DevHintsLayer;
pub use self::dynamic_level::{current_level, set_level};
pub use self::level::{LogLevelError, parse_filter};
use self::openraft_filter::OpenraftFilter;
use self::recent_failures::FailedRequestsLayer;
pub use self::recent_failures::{explain, failed_requests};
use crate::config::{LogConfig, LogFormat};

/// An error in initialising the logger.
#[derive(Debug, thiserror::Error)]
pub enum LogInitError {
    /// The log level is invalid.
    #[error("log.level: {0}")]
    Level(#[from] LogLevelError),
    /// This process already has a logger.
    #[error("a logger is already installed")]
    AlreadyInstalled,
    /// The writer thread cannot be spawned.
    #[error("cannot spawn the log thread: {0}")]
    Thread(#[from] io::Error),
}

/// Whether the log includes hints for application developers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DevHints {
    Omit,
    Include,
}

/// Initialises logging. Warnings and errors are written immediately; other lines are buffered for a few milliseconds.
///
/// # Errors
/// When the level is invalid, a logger is already installed, or the writer thread cannot be spawned.
pub fn init(config: &LogConfig) -> Result<FlushGuard, LogInitError> {
    install(config, DevHints::Omit)
}

/// Initialises logging like [`init`], and adds hints that tell application developers how to fix a rejected request.
///
/// # Errors
/// As for [`init`].
pub fn init_for_development(config: &LogConfig) -> Result<FlushGuard, LogInitError> {
    install(config, DevHints::Include)
}

fn install(config: &LogConfig, dev_hints: DevHints) -> Result<FlushGuard, LogInitError> {
    let (writer, guard) = BufferedWriter::new(io::stderr())?;
    let hints = (dev_hints == DevHints::Include).then(|| DevHintsLayer(writer.clone()));
    let builder = tracing_subscriber::fmt().with_env_filter(parse_filter(&config.level)?).with_writer(writer);
    let installed = match config.format {
        LogFormat::Json => {
            let builder =
                builder.fmt_fields(json::JsonFields).event_format(json::JsonFormatter).with_filter_reloading();
            let handle = builder.reload_handle();
            // Reloading fails only if the logger is gone, and then there is nothing to change.
            dynamic_level::install(&config.level, move |filter| drop(handle.reload(filter)));
            builder.finish().with(FailedRequestsLayer).with(hints).with(OpenraftFilter::default()).try_init()
        }
        LogFormat::Text => {
            let builder = builder.with_ansi(false).with_filter_reloading();
            let handle = builder.reload_handle();
            dynamic_level::install(&config.level, move |filter| drop(handle.reload(filter)));
            builder.finish().with(FailedRequestsLayer).with(hints).with(OpenraftFilter::default()).try_init()
        }
    };
    installed.map_err(|_| LogInitError::AlreadyInstalled)?;
    Ok(guard)
}
