//! Injects a bit flip into a snapshot in transit.

use std::cell::Cell;

use crate::proto::SnapshotRun;

thread_local! {
    static CORRUPT_NEXT: Cell<bool> = const { Cell::new(false) };
    static CORRUPTED_COUNT: Cell<u64> = const { Cell::new(0) };
}

/// Corrupts the next snapshot run that any member of this thread's simulation receives.
pub fn corrupt_next_run() {
    CORRUPT_NEXT.set(true);
}

/// Returns the number of runs that were corrupted.
#[must_use]
pub fn corrupted_run_count() -> u64 {
    CORRUPTED_COUNT.get()
}

/// Flips the last bit of a run's middle value, if corruption was requested.
pub(crate) fn corrupt_run_if_requested(run: &mut SnapshotRun) {
    let middle = run.pairs.len() / 2;
    if let Some(last) = run.pairs.get_mut(middle).and_then(|pair| pair.value.last_mut())
        && CORRUPT_NEXT.replace(false)
    {
        *last ^= 1;
        CORRUPTED_COUNT.set(CORRUPTED_COUNT.get() + 1);
    }
}
