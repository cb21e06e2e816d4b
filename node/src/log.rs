//! Logging to standard error, one event per line.

mod audit;
mod cure;
mod dial;
mod failed;
mod gathered;
pub mod json;
mod level;
mod openraft_filter;

use std::io;

use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;

pub use self::audit::observer as audit_observer;
use self::cure::Cures;
pub use self::dial::{level, set_level};
use self::failed::FailedRequests;
pub use self::failed::{explain, failed_requests};
use self::gathered::Gathered;
pub use self::gathered::Rest;
pub use self::level::{LevelError, filter};
use self::openraft_filter::OpenraftFilter;
use crate::config::{Format, Log};

/// An error in initialising the logger.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The log level is invalid.
    #[error("log.level: {0}")]
    Level(#[from] LevelError),
    /// This process already has a logger.
    #[error("a logger is already installed")]
    Installed,
    /// The writer thread cannot be spawned.
    #[error("cannot spawn the log thread: {0}")]
    Thread(#[from] io::Error),
}

/// Initialises logging. Warnings and errors are written immediately; other lines are buffered for a few milliseconds.
///
/// # Errors
/// When the level is invalid, a logger is already installed, or the writer thread cannot be spawned.
pub fn init(config: &Log) -> Result<Rest, LogError> {
    start(config, false)
}

/// Initialises logging like [`init`], and adds hints that tell application developers how to fix a rejected request.
///
/// # Errors
/// As for [`init`].
pub fn init_for_development(config: &Log) -> Result<Rest, LogError> {
    start(config, true)
}

fn start(config: &Log, with_cures: bool) -> Result<Rest, LogError> {
    let (lines, rest) = Gathered::new(io::stderr())?;
    let cures = with_cures.then(|| Cures(lines.clone()));
    let builder = tracing_subscriber::fmt().with_env_filter(filter(&config.level)?).with_writer(lines);
    let installed = match config.format {
        Format::Json => {
            let builder = builder.fmt_fields(json::Fields).event_format(json::Lines).with_filter_reloading();
            let handle = builder.reload_handle();
            // Reloading fails only if the logger is gone, and then there is nothing to change.
            dial::install(&config.level, move |filter| drop(handle.reload(filter)));
            builder.finish().with(FailedRequests).with(cures).with(OpenraftFilter::default()).try_init()
        }
        Format::Text => {
            let builder = builder.with_ansi(false).with_filter_reloading();
            let handle = builder.reload_handle();
            dial::install(&config.level, move |filter| drop(handle.reload(filter)));
            builder.finish().with(FailedRequests).with(cures).with(OpenraftFilter::default()).try_init()
        }
    };
    installed.map_err(|_| LogError::Installed)?;
    Ok(rest)
}
