//! A leader that is cut off while a backlog of its followers' responses still drains to it.
//!
//! The responses are older than the next election, so they must not confirm any read. The leader is only read from: an
//! entry appended after the cut would never be acknowledged, and the leader would have nothing to misattribute.

use std::time::Duration;

use rand::RngExt;

use super::stranded::last;
use super::{Faults, Undo, pair};
use crate::connections::{Shaping, SocketId};
use crate::world::World;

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
    gap: u64,
    began: u64,
    /// The leader's last log index, and the tick at which it was first seen.
    last_entry: (u64, u64),
}

impl Faults {
    /// Throttles the responses to the leader, unless one of its links already has a fault.
    pub(super) fn begin_slow_drain(&mut self, world: &mut World, tick: u64, members: &[usize]) {
        let Some(leader) = members.iter().copied().find(|at| world.leads(*at)) else { return };
        let links: Vec<(usize, usize)> = members.iter().filter(|at| **at != leader).map(|at| (leader, *at)).collect();
        if self.slow_drain.is_some() || links.iter().any(|(a, b)| self.links.contains(&pair(*a, *b))) {
            return;
        }
        self.links.extend(links.iter().map(|(a, b)| pair(*a, *b)));
        let gap = world.rng.random_range(80..200);
        let sockets = world.connections.find(|ends| ends.host == leader && ends.is_client);
        world.connections.shape(&sockets, Shaping { gap: Duration::from_millis(gap), ..Shaping::default() });
        let mut bench = world.shared.borrow_mut();
        bench.line(&format!("responses to n{} arrive every {gap} ms", leader + 1));
        bench.clients.read_only.insert(leader as u64 + 1);
        self.slow_drain = Some(SlowDrain { leader, sockets, links, gap, began: tick, last_entry: (0, tick) });
    }

    /// Cuts the leader off once the backlog is long enough and holds the response to its last entry.
    pub(super) fn advance_slow_drain(&mut self, world: &mut World, tick: u64) {
        let Some(drain) = &mut self.slow_drain else { return };
        let index = last(world, drain.leader);
        if index != drain.last_entry.0 {
            drain.last_entry = (index, tick);
        }
        let backlog = world.connections.longest_backlog(&drain.sockets) as u64;
        let is_ready = backlog * drain.gap >= DRAIN_TICKS && tick - drain.last_entry.1 >= QUIET_TICKS;
        if !is_ready && tick - drain.began < BUILD_UP_TICKS {
            return;
        }
        let until = tick + backlog * drain.gap + world.rng.random_range(100..600);
        // Only a backlog that outlasts an election counts as this fault.
        let kind = if is_ready { "slow-drain" } else { "leader-cut" };
        world.shared.borrow_mut().fault(kind, &format!("n{} with {backlog} responses until {until}", drain.leader + 1));
        for (a, b) in &drain.links {
            world.sim.partition(format!("n{}", a + 1).as_str(), format!("n{}", b + 1).as_str());
        }
        self.schedule_slow_drain_end(until);
    }

    /// Ends the first phase, and schedules the end of the whole fault for the tick `until`.
    pub(super) fn schedule_slow_drain_end(&mut self, until: u64) {
        if let Some(SlowDrain { leader, sockets, links, .. }) = self.slow_drain.take() {
            self.undo
                .extend([Undo::Repair(links), Undo::Shaping(sockets), Undo::ReadOnly(leader)].map(|it| (until, it)));
        }
    }
}
