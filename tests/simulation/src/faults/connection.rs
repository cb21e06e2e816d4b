//! Faults of single connections, or of one direction between two hosts. They may coincide with a fault of the link.

use std::time::Duration;

use rand::RngExt;

use super::{FaultInjector, ScheduledAction};
use crate::connections::{SocketId, TrafficShaping};
use crate::simulated_cluster::SimulatedCluster;

/// Returns the sockets on which the host `to` receives from the host `from`.
fn find_sockets(simulation: &SimulatedCluster, from: usize, to: usize) -> Vec<SocketId> {
    let peer = simulation.sim.lookup(format!("n{}", from + 1).as_str());
    simulation.connections.find(|ends| ends.host == to && ends.peer == peer)
}

/// Resets the connections between two hosts, at the end of `to`.
pub(super) fn reset(simulation: &SimulatedCluster, from: usize, to: usize) {
    let sockets = find_sockets(simulation, from, to);
    if !sockets.is_empty() {
        simulation.shared.borrow_mut().record_fault("reset", &format!("n{} to n{}", from + 1, to + 1));
        simulation.connections.reset(&sockets);
    }
}

impl FaultInjector {
    /// Delays or throttles one direction of one connection, so that the other connections between the two hosts
    /// overtake it: heartbeats overtake appends, for example, or the reverse.
    pub(super) fn slow_connection(&mut self, simulation: &mut SimulatedCluster, tick: u64, from: usize, to: usize) {
        let sockets = find_sockets(simulation, from, to);
        if sockets.is_empty() {
            return;
        }
        let socket = sockets[simulation.rng.random_range(0..sockets.len())];
        let shaping = if simulation.rng.random_bool(0.5) {
            TrafficShaping {
                delay: Duration::from_millis(simulation.rng.random_range(100..2_500)),
                ..TrafficShaping::default()
            }
        } else {
            TrafficShaping {
                segment_gap: Duration::from_millis(simulation.rng.random_range(20..400)),
                ..TrafficShaping::default()
            }
        };
        let until = tick + simulation.rng.random_range(500..5_000);
        let line = format!("n{} to n{}, socket {socket}, {shaping:?} until {until}", from + 1, to + 1);
        simulation.shared.borrow_mut().record_fault("slow-connection", &line);
        simulation.connections.shape(&[socket], shaping);
        self.scheduled_actions.push((until, ScheduledAction::ResetShaping(vec![socket])));
    }

    /// Delays one direction of all open connections between two hosts, perhaps for longer than an election.
    pub(super) fn one_way_delay(&mut self, simulation: &mut SimulatedCluster, tick: u64, from: usize, to: usize) {
        let sockets = find_sockets(simulation, from, to);
        if sockets.is_empty() {
            return;
        }
        let delay = Duration::from_millis(simulation.rng.random_range(100..2_500));
        let until = tick + simulation.rng.random_range(500..4_000);
        let line = format!("n{} to n{} by {delay:?} until {until}", from + 1, to + 1);
        simulation.shared.borrow_mut().record_fault("one-way-delay", &line);
        simulation.connections.shape(&sockets, TrafficShaping { delay, ..TrafficShaping::default() });
        self.scheduled_actions.push((until, ScheduledAction::ResetShaping(sockets)));
    }
}
