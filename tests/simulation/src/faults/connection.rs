//! Faults of single connections, or of one direction between two hosts. They may coincide with a fault of the link.

use std::time::Duration;

use rand::RngExt;

use super::{Faults, Undo};
use crate::connections::{Shaping, SocketId};
use crate::world::World;

/// Returns the sockets on which the host `to` receives from the host `from`.
fn sockets(world: &World, from: usize, to: usize) -> Vec<SocketId> {
    let peer = world.sim.lookup(format!("n{}", from + 1).as_str());
    world.connections.find(|ends| ends.host == to && ends.peer == peer)
}

/// Resets the connections between two hosts, at the end of `to`.
pub(super) fn reset(world: &World, from: usize, to: usize) {
    let sockets = sockets(world, from, to);
    if !sockets.is_empty() {
        world.shared.borrow_mut().fault("reset", &format!("n{} to n{}", from + 1, to + 1));
        world.connections.reset(&sockets);
    }
}

impl Faults {
    /// Delays or throttles one direction of one connection, so that the other connections between the two hosts overtake
    /// it: heartbeats overtake appends, for example, or the reverse.
    pub(super) fn slow_connection(&mut self, world: &mut World, tick: u64, from: usize, to: usize) {
        let sockets = sockets(world, from, to);
        if sockets.is_empty() {
            return;
        }
        let socket = sockets[world.rng.random_range(0..sockets.len())];
        let shaping = if world.rng.random_bool(0.5) {
            Shaping { delay: Duration::from_millis(world.rng.random_range(100..2_500)), ..Shaping::default() }
        } else {
            Shaping { gap: Duration::from_millis(world.rng.random_range(20..400)), ..Shaping::default() }
        };
        let until = tick + world.rng.random_range(500..5_000);
        let line = format!("n{} to n{}, socket {socket}, {shaping:?} until {until}", from + 1, to + 1);
        world.shared.borrow_mut().fault("slow-connection", &line);
        world.connections.shape(&[socket], shaping);
        self.undo.push((until, Undo::Shaping(vec![socket])));
    }

    /// Delays one direction of all open connections between two hosts, perhaps for longer than an election.
    pub(super) fn one_way_delay(&mut self, world: &mut World, tick: u64, from: usize, to: usize) {
        let sockets = sockets(world, from, to);
        if sockets.is_empty() {
            return;
        }
        let delay = Duration::from_millis(world.rng.random_range(100..2_500));
        let until = tick + world.rng.random_range(500..4_000);
        let line = format!("n{} to n{} by {delay:?} until {until}", from + 1, to + 1);
        world.shared.borrow_mut().fault("one-way-delay", &line);
        world.connections.shape(&sockets, Shaping { delay, ..Shaping::default() });
        self.undo.push((until, Undo::Shaping(sockets)));
    }
}
