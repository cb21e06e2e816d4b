//! The fault matrix: one file for each family of faults, one scenario for each fault.

mod backups;
mod clocks;
mod crashes;
mod damaged;
mod disks;
mod killed;
mod lagging;
mod limits;
mod members;
mod middle;
mod network;
mod partitioned;
mod paused;
mod poison;
mod power;
mod slow_drain;
mod trusted;
mod upgraded;

use crate::scenario::Row;

/// Returns all scenarios in the order in which they run.
pub(crate) fn rows() -> Vec<&'static Row> {
    let families = [
        killed::ROWS,
        paused::ROWS,
        partitioned::ROWS,
        network::ROWS,
        power::ROWS,
        disks::ROWS,
        damaged::ROWS,
        lagging::ROWS,
        members::ROWS,
        clocks::ROWS,
        middle::ROWS,
        slow_drain::ROWS,
        crashes::ROWS,
        poison::ROWS,
        trusted::ROWS,
        limits::ROWS,
        backups::ROWS,
        upgraded::ROWS,
    ];
    families.into_iter().flatten().collect()
}
