//! The fault matrix: one file for each family of faults, one scenario for each fault.

mod backups;
mod clocks;
mod corruption;
mod crashes;
mod disks;
mod distant_replica;
mod kills;
mod lagging;
mod limits;
mod membership;
mod network;
mod partitions;
mod pauses;
mod peer_proxy;
mod poison;
mod power;
mod rotation_and_recovery;
mod slow_drain;
mod upgrade;

use crate::scenario::Scenario;

/// Returns all scenarios in the order in which they run.
pub(crate) fn all() -> Vec<&'static Scenario> {
    let families = [
        kills::SCENARIOS,
        pauses::SCENARIOS,
        partitions::SCENARIOS,
        network::SCENARIOS,
        power::SCENARIOS,
        disks::SCENARIOS,
        corruption::SCENARIOS,
        lagging::SCENARIOS,
        membership::SCENARIOS,
        clocks::SCENARIOS,
        peer_proxy::SCENARIOS,
        slow_drain::SCENARIOS,
        distant_replica::SCENARIOS,
        crashes::SCENARIOS,
        poison::SCENARIOS,
        rotation_and_recovery::SCENARIOS,
        limits::SCENARIOS,
        backups::SCENARIOS,
        upgrade::SCENARIOS,
    ];
    families.into_iter().flatten().collect()
}
