//! Handles with which a running node is told to stop, reload or restart.

use std::io;
use std::sync::Arc;

use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use crate::node_binary::NodeBinary;

/// The handles that control a running node.
#[derive(Clone, Debug, Default)]
pub struct NodeControls {
    /// Cancel this to stop the node gracefully.
    pub stop: CancellationToken,
    /// Notify this to reload the certificate.
    pub reload_signal: Arc<Notify>,
    /// Notified by the node once all its listeners are open.
    pub serving_signal: Arc<Notify>,
    /// The binary that the node may be told to restart into. `None`: the node cannot be restarted remotely.
    pub binary: Option<Arc<NodeBinary>>,
}

impl NodeControls {
    /// Connects signals to the handles: SIGTERM and SIGINT stop the node, a second one exits immediately, and SIGHUP
    /// reloads. Must be called within a runtime.
    ///
    /// # Errors
    /// When the signal handlers cannot be installed.
    pub fn install_signal_handlers(&self) -> io::Result<()> {
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut hangup = signal(SignalKind::hangup())?;
        let Self { stop, reload_signal, .. } = self.clone();
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    _ = terminate.recv() => request_stop(&stop, "SIGTERM"),
                    _ = interrupt.recv() => request_stop(&stop, "SIGINT"),
                    _ = hangup.recv() => reload_signal.notify_one(),
                }
            }
        });
        Ok(())
    }
}

fn request_stop(stop: &CancellationToken, name: &'static str) {
    if stop.is_cancelled() {
        tracing::error!(signal = name, "received a second stop signal; exiting immediately");
        std::process::exit(1);
    }
    tracing::info!(signal = name, "stopping");
    stop.cancel();
}
