//! Reports this process's state to systemd (`Type=notify` and `WatchdogSec=` in its unit). Does nothing outside
//! systemd.

use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::Duration;

use sd_notify::NotifyState;
use tokio::task::AbortHandle;

use crate::status::ProcessStatus;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::supervisor";

/// The interval at which a node that is still loading its data extends its startup timeout.
const EXTEND_INTERVAL: Duration = Duration::from_secs(5);
/// The length of each extension of the startup timeout, in microseconds.
const EXTEND_USEC: u32 = 30_000_000;

fn notify(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(target: LOG_TARGET, %error, "failed to notify systemd of this node's state");
    }
}

/// Reports that the listeners are open, whether or not there is a quorum, so that starting three nodes in turn does not
/// block on any of them.
pub(crate) fn notify_ready(text: &str) {
    notify(&[NotifyState::Ready, NotifyState::Status(text)]);
}

/// Reports that the process is about to exit.
pub(crate) fn notify_stopping() {
    notify(&[NotifyState::Stopping]);
}

/// Reports that the process is about to execute a new binary, which will report readiness again.
pub(crate) fn notify_restarting() {
    match NotifyState::monotonic_usec_now() {
        Ok(now) => notify(&[NotifyState::Reloading, now, NotifyState::Status("restarting")]),
        Err(error) => tracing::warn!(target: LOG_TARGET, %error, "failed to notify systemd of the restart"),
    }
}

/// Keeps extending systemd's startup timeout until it is dropped.
pub(crate) struct StartupTimeoutExtender(
    #[expect(dead_code, reason = "the thread exits when this is dropped")] Option<Sender<()>>,
);

impl StartupTimeoutExtender {
    /// Starts extending the timeout on an OS thread, because the runtime's threads may all be busy loading.
    pub(crate) fn start() -> Self {
        if std::env::var_os("NOTIFY_SOCKET").is_none() {
            return Self(None);
        }
        let (stop_tx, stop_rx) = channel();
        let extend_timeout = move || {
            notify(&[NotifyState::Status("loading data"), NotifyState::ExtendTimeoutUsec(EXTEND_USEC)]);
            while stop_rx.recv_timeout(EXTEND_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                notify(&[NotifyState::ExtendTimeoutUsec(EXTEND_USEC)]);
            }
        };
        let started = thread::Builder::new().name("more-time".to_owned()).spawn(extend_timeout);
        if let Err(error) = started {
            tracing::warn!(target: LOG_TARGET, %error, "cannot spawn the thread that extends systemd's startup timeout");
        }
        Self(Some(stop_tx))
    }
}

/// Pings systemd's watchdog while this process is responsive. A hung process stops pinging and is restarted.
pub(crate) fn spawn_watchdog(status: Arc<ProcessStatus>) -> Option<AbortHandle> {
    let limit = sd_notify::watchdog_enabled()?;
    let task = tokio::spawn(async move {
        let mut ticks = tokio::time::interval(limit / 4);
        loop {
            ticks.tick().await;
            // A deadlock would block here, because this takes the locks that every request takes. The result is
            // ignored, because being unready is no reason for a restart.
            let _ = status.assess();
            notify(&[NotifyState::Watchdog]);
        }
    });
    Some(task.abort_handle())
}
