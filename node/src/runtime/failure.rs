//! Exits the process when the store can no longer serve.

use std::time::Duration;

use super::listeners::ListenerDependencies;
use super::{NodeControls, RunError};

/// A shutdown takes less than 3 s. One that hangs because the disk does is aborted from outside the runtime after this
/// time.
const ABORT_TIMEOUT: Duration = Duration::from_secs(10);

/// Returns when the node is told to stop or its store has failed. A node that the other members reject keeps running,
/// unready, so that operators can ask it what is wrong.
pub(super) async fn wait_for_stop(shared: &ListenerDependencies, controls: &NodeControls) -> Result<(), RunError> {
    let member = shared.status.wait_for_member().await;
    let fatal_error = tokio::select! {
        () = controls.stop.cancelled() => return Ok(()),
        fatal_error = member.wait_for_failure() => fatal_error,
    };
    if fatal_error.keeps_process_running() {
        controls.stop.cancelled().await;
        return Ok(());
    }
    spawn_abort_timer();
    Err(RunError::StoreFailed(fatal_error))
}

/// Ensures that the process exits even if the shutdown hangs.
fn spawn_abort_timer() {
    let timer = std::thread::Builder::new().name("abort".to_owned()).spawn(|| {
        std::thread::sleep(ABORT_TIMEOUT);
        tracing::error!("the shutdown is hanging; aborting the process");
        std::process::abort();
    });
    if let Err(error) = timer {
        tracing::error!(%error, "cannot spawn the shutdown watchdog thread");
    }
}
