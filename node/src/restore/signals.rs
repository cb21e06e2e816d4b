//! The signals after which a restore cleans up before it exits.

use tokio::signal::unix::{SignalKind, signal};

/// Returns whether the process was started with `SIGHUP` ignored, as by `nohup`. A handler would override that.
fn is_hangup_ignored() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    mask.is_some_and(|mask| mask & 1 != 0)
}

/// Waits until the command is interrupted or terminated, or its terminal is closed.
pub(super) async fn wait_for_signal() {
    async fn receive(kind: SignalKind) -> Option<()> {
        signal(kind).ok()?.recv().await
    }
    tokio::select! {
        Some(()) = receive(SignalKind::interrupt()) => {}
        Some(()) = receive(SignalKind::terminate()) => {}
        Some(()) = receive(SignalKind::hangup()), if !is_hangup_ignored() => {}
        else => std::future::pending().await,
    }
}
