//! The signals after which a restore cleans up before it exits.

use tokio::signal::unix::{SignalKind, signal};

/// Waits until the command is interrupted or terminated.
pub(super) async fn wait_for_signal() {
    let receive = async |kind| signal(kind).ok()?.recv().await;
    tokio::select! {
        Some(()) = receive(SignalKind::interrupt()) => {}
        Some(()) = receive(SignalKind::terminate()) => {}
        else => std::future::pending().await,
    }
}
