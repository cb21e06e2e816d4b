//! A leader that is cut off together with one follower, and reconnects before that follower, which still considers it
//! the leader.

use rand::RngExt;

use super::{FaultInjector, ScheduledAction, connection, ordered_pair};
use crate::simulated_cluster::{HOSTS, SimulatedCluster};

/// A leader whose entries have reached the other nodes without its knowledge, and the one follower that can still talk
/// to it. The leader reconnects first. It may then tell the follower that it has discarded an entry, although the other
/// nodes have committed an earlier copy with the same attempt ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct StrandedLeader {
    pub(super) leader: usize,
    follower: usize,
    /// Ticks from the cut until the leader is reconnected.
    leader_cut_ticks: u64,
    /// Ticks from the cut until the follower is reconnected.
    follower_cut_ticks: u64,
    /// The leader's last log index when the fault began.
    initial_last_index: u64,
}

/// How long, in ticks, the fault waits for an entry of the leader to reach the other nodes.
const REPLICATION_TIMEOUT_TICKS: u64 = 1_500;
/// Ticks for which further entries reach the others. The leader's lease must outlast them.
const EXTRA_REPLICATION_TICKS: u64 = 150;

/// Returns the last log index of a host, or 0 if its node is not running.
pub(super) fn last_log_index(simulation: &SimulatedCluster, host_index: usize) -> u64 {
    let node = simulation.shared.borrow().hosts[host_index].node.clone();
    node.and_then(|node| node.raft_status().last_log).map_or(0, |last| last.index)
}

impl FaultInjector {
    /// Starts a [`StrandedLeader`] fault, if there is a leader with enough other members and none of the affected links
    /// already has a fault.
    pub(super) fn begin_stranded_leader(&mut self, simulation: &mut SimulatedCluster, tick: u64, members: &[usize]) {
        let Some(leader) = members.iter().copied().find(|host| simulation.is_leader(*host)) else { return };
        let rest: Vec<usize> = members.iter().copied().filter(|host| *host != leader).collect();
        if rest.len() < 3 {
            return;
        }
        let follower = rest[simulation.rng.random_range(0..rest.len())];
        let others: Vec<usize> = rest.into_iter().filter(|host| *host != follower).collect();
        let host_pairs = || [leader, follower].into_iter().flat_map(|a| others.iter().map(move |b| (a, *b)));
        if host_pairs().any(|(a, b)| self.links_with_faults.contains(&ordered_pair(a, b))) {
            return;
        }
        let leader_cut_ticks = simulation.rng.random_range(900..2_800);
        let follower_cut_ticks = leader_cut_ticks + simulation.rng.random_range(200..2_500);
        let stranded = StrandedLeader {
            leader,
            follower,
            leader_cut_ticks,
            follower_cut_ticks,
            initial_last_index: last_log_index(simulation, leader),
        };
        simulation.shared.borrow_mut().record_fault("stranded", &format!("{stranded:?}"));
        for (a, b) in host_pairs() {
            self.claim_link(a, b);
        }
        for other in others {
            simulation.sim.partition_oneway(format!("n{}", other + 1).as_str(), format!("n{}", leader + 1).as_str());
        }
        self.scheduled_actions.push((tick + REPLICATION_TIMEOUT_TICKS, ScheduledAction::StrandLeader(stranded)));
    }

    /// Brings the cut forward to shortly after the other nodes have received an entry without the leader's knowledge.
    pub(super) fn advance_stranded_leaders(&mut self, simulation: &SimulatedCluster, tick: u64) {
        for (due_tick, action) in &mut self.scheduled_actions {
            if let ScheduledAction::StrandLeader(StrandedLeader {
                leader, follower, initial_last_index: before, ..
            }) = action
            {
                let others = (0..HOSTS).filter(|host| host != leader && host != follower);
                if others.map(|other| last_log_index(simulation, other)).any(|last| last > *before) {
                    *due_tick = (*due_tick).min(tick + EXTRA_REPLICATION_TICKS);
                }
            }
        }
    }

    /// Returns the links of a host that have a fault.
    pub(super) fn faulty_links(&self, host: usize) -> Vec<(usize, usize)> {
        (0..HOSTS)
            .map(|other| (host, other))
            .filter(|(a, b)| self.links_with_faults.contains(&ordered_pair(*a, *b)))
            .collect()
    }

    /// Starts the second phase: the other nodes are cut off from both hosts, and elect a new leader. The follower loses
    /// its connections and resends its attempts, so the leader appends copies that it will have to discard.
    pub(super) fn cut_off_stranded_leader(&mut self, simulation: &mut SimulatedCluster, stranded: StrandedLeader) {
        let StrandedLeader { leader, follower, leader_cut_ticks, follower_cut_ticks, .. } = stranded;
        let tick = simulation.shared.borrow().tick;
        connection::reset(simulation, leader, follower);
        for (host, after) in [(leader, leader_cut_ticks), (follower, follower_cut_ticks)] {
            let links = self.faulty_links(host);
            for (a, b) in &links {
                simulation.sim.partition(format!("n{}", a + 1).as_str(), format!("n{}", b + 1).as_str());
            }
            self.scheduled_actions.push((tick + after, ScheduledAction::RepairLinks(links)));
        }
    }
}
