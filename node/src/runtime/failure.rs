//! Exits the process when the store can no longer serve.

use std::time::Duration;

use super::listeners::Shared;
use super::{Controls, RunError};

/// A shutdown takes less than 3 s. One that hangs because the disk does is aborted from outside the runtime after this
/// time.
const ABORT: Duration = Duration::from_secs(10);

/// Returns when the node is told to stop or its store has failed. A node that the other members reject keeps running,
/// unready, so that operators can ask it what is wrong.
pub(super) async fn until_stopped(part: &Shared, controls: &Controls) -> Result<(), RunError> {
    let member = part.status.opened().await;
    let fault = tokio::select! {
        () = controls.stop.cancelled() => return Ok(()),
        fault = member.failed() => fault,
    };
    if fault.leaves_process() {
        controls.stop.cancelled().await;
        return Ok(());
    }
    abort_later();
    Err(RunError::Failed(fault))
}

/// Ensures that the process exits even if the shutdown hangs.
fn abort_later() {
    let watch = std::thread::Builder::new().name("abort".to_owned()).spawn(|| {
        std::thread::sleep(ABORT);
        tracing::error!("the shutdown is hanging; aborting the process");
        std::process::abort();
    });
    if let Err(error) = watch {
        tracing::error!(%error, "cannot spawn the shutdown watchdog thread");
    }
}
