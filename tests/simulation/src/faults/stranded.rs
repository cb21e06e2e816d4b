//! A leader that is cut off together with one follower, and reconnects before that follower, which still considers it
//! the leader.

use rand::RngExt;

use super::{Faults, Undo, connection, pair};
use crate::world::{HOSTS, World};

/// A leader whose entries have reached the other nodes without its knowledge, and the one follower that can still talk
/// to it. The leader reconnects first. It may then tell the follower that it has discarded an entry, although the other
/// nodes have committed an earlier copy with the same attempt ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stranded {
    pub(super) leader: usize,
    follower: usize,
    /// Ticks from the cut until the leader is reconnected.
    leader_until: u64,
    /// Ticks from the cut until the follower is reconnected.
    follower_until: u64,
    /// The leader's last log index when the fault began.
    last: u64,
}

/// How long, in ticks, the fault waits for an entry of the leader to reach the other nodes.
const REACHES: u64 = 1_500;
/// Ticks for which further entries reach the others. The leader's lease must outlast them.
const REPLICATES: u64 = 150;

/// Returns the last log index of a host, or 0 if its member is not open.
pub(super) fn last(world: &World, at: usize) -> u64 {
    let node = world.shared.borrow().hosts[at].node.clone();
    node.and_then(|node| node.look().last).map_or(0, |last| last.index)
}

impl Faults {
    /// Starts a [`Stranded`] fault, if there is a leader with enough other members and none of the affected links
    /// already has a fault.
    pub(super) fn strand(&mut self, world: &mut World, tick: u64, members: &[usize]) {
        let Some(leader) = members.iter().copied().find(|at| world.leads(*at)) else { return };
        let rest: Vec<usize> = members.iter().copied().filter(|at| *at != leader).collect();
        if rest.len() < 3 {
            return;
        }
        let follower = rest[world.rng.random_range(0..rest.len())];
        let others: Vec<usize> = rest.into_iter().filter(|at| *at != follower).collect();
        let pairs = || [leader, follower].into_iter().flat_map(|a| others.iter().map(move |b| (a, *b)));
        if pairs().any(|(a, b)| self.links.contains(&pair(a, b))) {
            return;
        }
        let leader_until = world.rng.random_range(900..2_800);
        let follower_until = leader_until + world.rng.random_range(200..2_500);
        let stranded = Stranded { leader, follower, leader_until, follower_until, last: last(world, leader) };
        world.shared.borrow_mut().fault("stranded", &format!("{stranded:?}"));
        for (a, b) in pairs() {
            self.take(a, b);
        }
        for other in others {
            world.sim.partition_oneway(format!("n{}", other + 1).as_str(), format!("n{}", leader + 1).as_str());
        }
        self.undo.push((tick + REACHES, Undo::Strand(stranded)));
    }

    /// Brings the cut forward to shortly after the other nodes have received an entry without the leader's knowledge.
    pub(super) fn reached(&mut self, world: &World, tick: u64) {
        for (at, undo) in &mut self.undo {
            if let Undo::Strand(Stranded { leader, follower, last: before, .. }) = undo {
                let others = (0..HOSTS).filter(|at| at != leader && at != follower);
                if others.map(|other| last(world, other)).any(|last| last > *before) {
                    *at = (*at).min(tick + REPLICATES);
                }
            }
        }
    }

    /// Returns the links of a host that have a fault.
    pub(super) fn wrong_links(&self, of: usize) -> Vec<(usize, usize)> {
        (0..HOSTS).map(|other| (of, other)).filter(|(a, b)| self.links.contains(&pair(*a, *b))).collect()
    }

    /// Starts the second phase: the other nodes are cut off from both hosts, and elect a new leader. The follower loses
    /// its connections and resends its attempts, so the leader appends copies that it will have to discard.
    pub(super) fn cut_off(&mut self, world: &mut World, stranded: Stranded) {
        let Stranded { leader, follower, leader_until, follower_until, .. } = stranded;
        let tick = world.shared.borrow().tick;
        connection::reset(world, leader, follower);
        for (one, after) in [(leader, leader_until), (follower, follower_until)] {
            let links = self.wrong_links(one);
            for (a, b) in &links {
                world.sim.partition(format!("n{}", a + 1).as_str(), format!("n{}", b + 1).as_str());
            }
            self.undo.push((tick + after, Undo::Repair(links)));
        }
    }
}
