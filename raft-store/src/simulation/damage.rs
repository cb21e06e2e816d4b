//! Injects a bit flip into a snapshot in transit.

use std::cell::Cell;

use crate::proto::SnapshotRun;

thread_local! {
    static DUE: Cell<bool> = const { Cell::new(false) };
    static DONE: Cell<u64> = const { Cell::new(0) };
}

/// Corrupts the next snapshot run that any member of this thread's simulation receives.
pub fn damage_next_run() {
    DUE.set(true);
}

/// Returns the number of runs that were corrupted.
#[must_use]
pub fn damaged_runs() -> u64 {
    DONE.get()
}

/// Flips the last bit of a run's middle value, if corruption was requested.
pub(crate) fn damage(run: &mut SnapshotRun) {
    let middle = run.pairs.len() / 2;
    if let Some(last) = run.pairs.get_mut(middle).and_then(|pair| pair.value.last_mut())
        && DUE.replace(false)
    {
        *last ^= 1;
        DONE.set(DONE.get() + 1);
    }
}
