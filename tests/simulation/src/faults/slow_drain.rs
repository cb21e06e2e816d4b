//! A leader that is cut off while a backlog of its followers' responses still drains to it.
//!
//! The responses are older than the next election, so they must not confirm any read. The leader is only read from: an
//! entry appended after the cut would never be acknowledged, and the leader would have nothing to misattribute.

use std::time::Duration;

use rand::RngExt;

use super::stranded::last_log_index;
use super::{FaultInjector, ScheduledAction, ordered_pair};
use crate::connections::{SocketId, SocketRole, TrafficShaping};
use crate::simulated_cluster::SimulatedCluster;

/// Ticks that the backlog should take to drain: time for an election, and for writes under the new leader.
const DRAIN_TICKS: u64 = 2_800;
/// Ticks without a new entry after which the responses to all entries have reached the backlog.
const QUIET_TICKS: u64 = 60;
/// Ticks after which the leader is cut off, whatever the backlog.
const BUILD_UP_TICKS: u64 = 4_000;

/// The first phase of the fault, in which the backlog builds up.
pub(super) struct SlowDrain {
    leader: usize,
    /// The leader's ends of the connections that it opened.
    sockets: Vec<SocketId>,
    links: Vec<(usize, usize)>,
    /// Ticks between two responses on a connection. Less than the keep-alive interval, so that connections stay open.
    gap_ticks: u64,
    start_tick: u64,
    /// The leader's last log index, and the tick at which it was first seen.
    last_entry: (u64, u64),
}

impl FaultInjector {
    /// Throttles the responses to the leader, unless one of its links already has a fault.
    pub(super) fn begin_slow_drain(&mut self, simulation: &mut SimulatedCluster, tick: u64, members: &[usize]) {
        let Some(leader) = members.iter().copied().find(|host| simulation.is_leader(*host)) else { return };
        let links: Vec<(usize, usize)> =
            members.iter().filter(|host| **host != leader).map(|host| (leader, *host)).collect();
        if self.slow_drain.is_some()
            || links.iter().any(|(a, b)| self.links_with_faults.contains(&ordered_pair(*a, *b)))
        {
            return;
        }
        self.links_with_faults.extend(links.iter().map(|(a, b)| ordered_pair(*a, *b)));
        let gap = simulation.rng.random_range(80..200);
        let sockets = simulation.connections.find(|ends| ends.host == leader && ends.role == SocketRole::Client);
        simulation
            .connections
            .shape(&sockets, TrafficShaping { segment_gap: Duration::from_millis(gap), ..TrafficShaping::default() });
        let mut state = simulation.shared.borrow_mut();
        state.trace_line(&format!("responses to n{} arrive every {gap} ms", leader + 1));
        state.clients.read_only_nodes.insert(leader as u64 + 1);
        self.slow_drain =
            Some(SlowDrain { leader, sockets, links, gap_ticks: gap, start_tick: tick, last_entry: (0, tick) });
    }

    /// Cuts the leader off once the backlog is long enough and holds the response to its last entry.
    pub(super) fn advance_slow_drain(&mut self, simulation: &mut SimulatedCluster, tick: u64) {
        let Some(drain) = &mut self.slow_drain else { return };
        let index = last_log_index(simulation, drain.leader);
        if index != drain.last_entry.0 {
            drain.last_entry = (index, tick);
        }
        let backlog = simulation.connections.longest_backlog(&drain.sockets) as u64;
        let is_ready = backlog * drain.gap_ticks >= DRAIN_TICKS && tick - drain.last_entry.1 >= QUIET_TICKS;
        if !is_ready && tick - drain.start_tick < BUILD_UP_TICKS {
            return;
        }
        let until = tick + backlog * drain.gap_ticks + simulation.rng.random_range(100..600);
        // Only a backlog that outlasts an election counts as this fault.
        let kind = if is_ready { "slow-drain" } else { "leader-cut" };
        simulation
            .shared
            .borrow_mut()
            .record_fault(kind, &format!("n{} with {backlog} responses until {until}", drain.leader + 1));
        for (a, b) in &drain.links {
            simulation.sim.partition(format!("n{}", a + 1).as_str(), format!("n{}", b + 1).as_str());
        }
        self.schedule_slow_drain_end(until);
    }

    /// Ends the first phase, and schedules the end of the whole fault for the tick `until`.
    pub(super) fn schedule_slow_drain_end(&mut self, until: u64) {
        if let Some(SlowDrain { leader, sockets, links, .. }) = self.slow_drain.take() {
            self.scheduled_actions.extend(
                [
                    ScheduledAction::RepairLinks(links),
                    ScheduledAction::ResetShaping(sockets),
                    ScheduledAction::AllowWrites(leader),
                ]
                .map(|scheduled_action| (until, scheduled_action)),
            );
        }
    }
}
