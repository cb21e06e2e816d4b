//! Logs: one event a line on standard error.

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

/// The logger can't be had.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// The level isn't one.
    #[error("log.level: {0}")]
    Level(#[from] LevelError),
    /// Another logger runs in this process.
    #[error("a logger is installed already")]
    Installed,
    /// There is no thread that could write.
    #[error("log: {0}")]
    Thread(#[from] io::Error),
}

/// Starts writing: warnings and errors at once, other lines together with those of a few milliseconds.
///
/// # Errors
/// See [`LogError`].
pub fn init(config: &Log) -> Result<Rest, LogError> {
    start(config, false)
}

/// The same for somebody who writes an application, and is told what to do about a refusal.
///
/// # Errors
/// See [`LogError`].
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
            // A logger that is gone has nothing to change.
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
