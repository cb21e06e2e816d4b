//! Fault injection: which faults occur, when they start, and when they end.

mod connection;
mod slow_drain;
mod stranded;

use std::collections::BTreeSet;
use std::time::Duration;

use rand::RngExt;

use self::slow_drain::SlowDrain;
use self::stranded::StrandedLeader;
use crate::connections::{SocketId, TrafficShaping};
use crate::focus::FaultFocus;
use crate::simulated_cluster::{FLUSH_US, HOSTS, SimulatedCluster};
use crate::state::HostJob;

/// Every kind of fault, by its name in the coverage counters. Each must be activated at least once over a batch of
/// seeds.
pub(crate) const FAULT_KINDS: [&str; 26] = [
    "crash-short",
    "crash-long",
    "power-cut",
    "partition",
    "one-way",
    "leader-cut",
    "stranded",
    "slow-drain",
    "slow-connection",
    "one-way-delay",
    "reset",
    "hold",
    "latency",
    "loss",
    "slow-disk",
    "clock-jump",
    "damage",
    "transfer",
    "join",
    "remove",
    "snapshots-installed",
    "elections",
    "conflicts",
    "duplicates",
    "unknown",
    "in-grace",
];

/// An action scheduled for a later tick, usually the end of a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
enum ScheduledAction {
    StartHost(usize),
    /// Repairs the links between these pairs of hosts.
    RepairLinks(Vec<(usize, usize)>),
    ReleaseLink(usize, usize),
    ResetLatency(usize, usize),
    EndPacketLoss(usize, usize),
    ResetDiskLatency(usize),
    ResetClock(usize),
    /// Crashes a host.
    CrashHost(usize),
    /// Switches off a removed host.
    PowerOff(usize),
    /// Cuts off a leader that could send but not receive, together with one follower.
    StrandLeader(StrandedLeader),
    /// Removes the delay from these sockets.
    ResetShaping(Vec<SocketId>),
    /// Lets clients send writes to a host again.
    AllowWrites(usize),
}

#[derive(Default)]
pub(crate) struct FaultInjector {
    scheduled_actions: Vec<(u64, ScheduledAction)>,
    /// Links that currently have a fault.
    links_with_faults: BTreeSet<(usize, usize)>,
    next_fault_tick: u64,
    removed_hosts: BTreeSet<usize>,
    /// The number of elections seen so far.
    elections: u64,
    /// The only host whose clock jumps. Offsets are remembered for ten seconds, and the median tolerates one wrong
    /// clock, but not two.
    skewed_host: Option<usize>,
    slow_drain: Option<SlowDrain>,
}

const fn ordered_pair(a: usize, b: usize) -> (usize, usize) {
    if a < b { (a, b) } else { (b, a) }
}

impl FaultInjector {
    /// Runs the scheduled actions that are due, and possibly starts a new fault.
    pub(crate) fn step(&mut self, simulation: &mut SimulatedCluster) {
        let tick = simulation.shared.borrow().tick;
        self.advance_stranded_leaders(simulation, tick);
        self.advance_slow_drain(simulation, tick);
        let (due_actions, rest): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.scheduled_actions).into_iter().partition(|(due_tick, _)| *due_tick <= tick);
        self.scheduled_actions = rest;
        for (_, scheduled) in due_actions {
            self.run_action(simulation, scheduled);
        }
        self.apply_membership_changes(simulation, tick);
        self.disrupt_new_leader(simulation, tick);
        if tick >= self.next_fault_tick {
            self.inject_random_fault(simulation, tick);
            self.next_fault_tick = tick + simulation.rng.random_range(20..800);
        }
    }

    /// Starts the hosts that were admitted, and schedules the shutdown of those that were removed.
    fn apply_membership_changes(&mut self, simulation: &mut SimulatedCluster, tick: u64) {
        let admitted = std::mem::take(&mut simulation.shared.borrow_mut().admitted_hosts);
        for (host_index, id) in admitted {
            simulation.shared.borrow_mut().hosts[host_index].id = id;
            simulation.start_host(host_index);
        }
        for host_index in 0..HOSTS {
            let is_removed = simulation.shared.borrow().hosts[host_index].is_removed;
            if is_removed && self.removed_hosts.insert(host_index) {
                let after = simulation.rng.random_range(100..3_000);
                self.scheduled_actions.push((tick + after, ScheduledAction::PowerOff(host_index)));
            }
        }
    }

    /// Sometimes cuts a newly elected leader off from some of the other nodes, and sometimes also crashes it. A third
    /// leader may or may not take over the entries that it appended.
    fn disrupt_new_leader(&mut self, simulation: &mut SimulatedCluster, tick: u64) {
        if simulation.safety_checker.elections
            == std::mem::replace(&mut self.elections, simulation.safety_checker.elections)
            || simulation.focus != FaultFocus::Mixed
        {
            return;
        }
        let leader = (0..HOSTS).rev().find(|host| {
            simulation.is_leader(*host) && simulation.safety_checker.newest_leader() == Some(*host as u64)
        });
        let Some(leader) = leader.filter(|_| simulation.rng.random_bool(0.5)) else { return };
        let exempt = simulation.rng.random_range(0..HOSTS);
        let links: Vec<(usize, usize)> = simulation
            .open_hosts()
            .into_iter()
            .filter(|host| *host != leader && *host != exempt)
            .map(|host| (leader, host))
            .filter(|(a, b)| self.claim_link(*a, *b))
            .collect();
        let until = tick + simulation.rng.random_range(200..2_500);
        simulation
            .shared
            .borrow_mut()
            .record_fault("leader-cut", &format!("n{} except from n{} until {until}", leader + 1, exempt + 1));
        for (a, b) in &links {
            simulation.sim.partition(format!("n{}", a + 1).as_str(), format!("n{}", b + 1).as_str());
        }
        self.scheduled_actions.push((until, ScheduledAction::RepairLinks(links)));
        if simulation.rng.random_bool(0.4) {
            let crash_tick = tick + simulation.rng.random_range(10..300);
            self.scheduled_actions.push((crash_tick, ScheduledAction::CrashHost(leader)));
        }
    }

    #[expect(clippy::too_many_lines, reason = "one match arm per fault")]
    fn inject_random_fault(&mut self, simulation: &mut SimulatedCluster, tick: u64) {
        let running_hosts: Vec<usize> =
            (0..HOSTS).filter(|host| simulation.shared.borrow().hosts[*host].is_up).collect();
        let members: Vec<usize> =
            running_hosts.iter().copied().filter(|host| !self.removed_hosts.contains(host)).collect();
        if members.len() < 2 {
            return;
        }
        let target_host = members[simulation.rng.random_range(0..members.len())];
        let other = loop {
            let other = members[simulation.rng.random_range(0..members.len())];
            if other != target_host {
                break other;
            }
        };
        match simulation.focus {
            FaultFocus::Stranded => return self.begin_stranded_leader(simulation, tick, &members),
            FaultFocus::SlowDrain => return self.begin_slow_drain(simulation, tick, &members),
            FaultFocus::Mixed => {}
        }
        let host_name = |host_index: usize| format!("n{}", host_index + 1);
        let a = host_name(target_host);
        let b = host_name(other);
        let random_end =
            |simulation: &mut SimulatedCluster, from: u64, to: u64| tick + simulation.rng.random_range(from..to);
        match simulation.rng.random_range(0..126) {
            0..16 => {
                let is_long = simulation.rng.random_bool(0.35);
                let until =
                    if is_long { random_end(simulation, 2_000, 6_000) } else { random_end(simulation, 30, 600) };
                let kind = if is_long { "crash-long" } else { "crash-short" };
                simulation.shared.borrow_mut().record_fault(kind, &format!("{a} until {until}"));
                self.crash(simulation, target_host, until);
            }
            16..21 => {
                let only_majority = simulation.rng.random_bool(0.5);
                let survivors = if only_majority { members.len().div_ceil(2) - 1 } else { 0 };
                simulation
                    .shared
                    .borrow_mut()
                    .record_fault("power-cut", &format!("of {} hosts starting at {a}", members.len() - survivors));
                let from = members.iter().position(|host| *host == target_host).unwrap_or_default();
                for step in 0..members.len() - survivors {
                    let until = random_end(simulation, 50, 1_200);
                    self.crash(simulation, members[(from + step) % members.len()], until);
                }
            }
            21..33 => {
                let size = simulation.rng.random_range(1..=members.len() / 2);
                let from = simulation.rng.random_range(0..members.len());
                let minority: Vec<usize> = (0..size).map(|step| members[(from + step) % members.len()]).collect();
                let rest = members.iter().filter(|host| !minority.contains(host));
                let links: Vec<(usize, usize)> = rest
                    .flat_map(|b| minority.iter().map(move |a| (*a, *b)))
                    .filter(|(a, b)| self.claim_link(*a, *b))
                    .collect();
                let until = random_end(simulation, 100, 4_000);
                simulation.shared.borrow_mut().record_fault("partition", &format!("{minority:?} until {until}"));
                for (a, b) in &links {
                    simulation.sim.partition(host_name(*a).as_str(), host_name(*b).as_str());
                }
                self.scheduled_actions.push((until, ScheduledAction::RepairLinks(links)));
            }
            33..41 if self.claim_link(target_host, other) => {
                let until = random_end(simulation, 100, 3_000);
                simulation.shared.borrow_mut().record_fault("one-way", &format!("{a} to {b} until {until}"));
                simulation.sim.partition_oneway(a.as_str(), b.as_str());
                self.scheduled_actions.push((until, ScheduledAction::RepairLinks(vec![(target_host, other)])));
            }
            41..50 if self.claim_link(target_host, other) => {
                let until = random_end(simulation, 50, 1_200);
                simulation.shared.borrow_mut().record_fault("hold", &format!("{a} and {b} until {until}"));
                simulation.sim.hold(a.as_str(), b.as_str());
                self.scheduled_actions.push((until, ScheduledAction::ReleaseLink(target_host, other)));
            }
            50..60 if self.claim_link(target_host, other) => {
                let until = random_end(simulation, 200, 3_000);
                let ms = simulation.rng.random_range(30..400);
                simulation.shared.borrow_mut().record_fault("latency", &format!("{a} and {b} {ms} ms until {until}"));
                simulation.sim.set_link_latency(a.as_str(), b.as_str(), Duration::from_millis(ms));
                self.scheduled_actions.push((until, ScheduledAction::ResetLatency(target_host, other)));
            }
            60..68 if self.claim_link(target_host, other) => {
                let until = random_end(simulation, 200, 2_000);
                let rate = simulation.rng.random_range(0.005..0.1);
                simulation.shared.borrow_mut().record_fault("loss", &format!("{a} and {b} {rate:.3} until {until}"));
                simulation.sim.set_link_fail_rate(a.as_str(), b.as_str(), rate);
                self.scheduled_actions.push((until, ScheduledAction::EndPacketLoss(target_host, other)));
            }
            68..76 => {
                let until = random_end(simulation, 300, 3_000);
                let ms = simulation.rng.random_range(10..1_300);
                simulation.shared.borrow_mut().record_fault("slow-disk", &format!("{a} {ms} ms until {until}"));
                simulation.shared.borrow().hosts[target_host].flush_us.set((ms * 100, ms * 1_000));
                self.scheduled_actions.push((until, ScheduledAction::ResetDiskLatency(target_host)));
            }
            76..82
                if !self
                    .scheduled_actions
                    .iter()
                    .any(|(_, scheduled)| matches!(scheduled, ScheduledAction::ResetClock(_))) =>
            {
                let target_host = *self.skewed_host.get_or_insert(target_host);
                let a = host_name(target_host);
                let until = random_end(simulation, 500, 6_000);
                let ms: i64 = simulation.rng.random_range(1_000..4_000_000);
                let ms = if simulation.rng.random_bool(0.5) { ms } else { -ms };
                simulation.shared.borrow_mut().record_fault("clock-jump", &format!("{a} by {ms} ms until {until}"));
                simulation.shared.borrow().hosts[target_host].env.skew_ms.set(ms);
                self.scheduled_actions.push((until, ScheduledAction::ResetClock(target_host)));
            }
            82..85 => {
                simulation.shared.borrow_mut().trace_line(&"fault: corrupt the next run of a snapshot");
                raft_store::simulation::corrupt_next_run();
            }
            85..92 => drop(simulation.send_job(target_host, HostJob::Transfer)),
            92..96 => Self::add_member(simulation, target_host),
            96..106 => Self::remove_member(simulation, target_host, other),
            106..115 => self.slow_connection(simulation, tick, target_host, other),
            115..119 => self.one_way_delay(simulation, tick, target_host, other),
            119..124 => connection::reset(simulation, target_host, other),
            124..126 => self.begin_slow_drain(simulation, tick, &members),
            _ => {}
        }
    }

    fn add_member(simulation: &mut SimulatedCluster, via_host: usize) {
        let mut state = simulation.shared.borrow_mut();
        let unused = (0..HOSTS).find(|host| !state.hosts[*host].has_member_id);
        if let Some(host) = unused.filter(|_| !state.is_changing_membership) {
            state.is_changing_membership = true;
            drop(state);
            if !simulation.send_job(via_host, HostJob::Admit { host }) {
                simulation.shared.borrow_mut().is_changing_membership = false;
            }
        }
    }

    fn remove_member(simulation: &mut SimulatedCluster, via_host: usize, host: usize) {
        let members = (0..HOSTS).filter(|host| {
            let state = simulation.shared.borrow();
            state.hosts[*host].start_mode == crate::state::StartMode::Restart && !state.hosts[*host].is_removed
        });
        if members.count() <= 3 || simulation.shared.borrow().is_changing_membership {
            return;
        }
        simulation.shared.borrow_mut().is_changing_membership = true;
        if !simulation.send_job(via_host, HostJob::Remove { host }) {
            simulation.shared.borrow_mut().is_changing_membership = false;
        }
    }

    /// Marks a link as faulty. Returns `false` if it already has a fault.
    fn claim_link(&mut self, a: usize, b: usize) -> bool {
        self.links_with_faults.insert(ordered_pair(a, b))
    }

    fn crash(&mut self, simulation: &mut SimulatedCluster, host_index: usize, until: u64) {
        let torn = simulation.rng.random_bool(0.5);
        let part: u64 = simulation.rng.random();
        simulation.crash_host(
            host_index,
            |pending| if torn { usize::try_from(part).unwrap_or(0) % (pending + 1) } else { 0 },
        );
        self.scheduled_actions.push((until, ScheduledAction::StartHost(host_index)));
    }

    fn run_action(&mut self, simulation: &mut SimulatedCluster, scheduled: ScheduledAction) {
        simulation.shared.borrow_mut().trace_line(&format!("scheduled action {scheduled:?}"));
        let host_name = |host_index: usize| format!("n{}", host_index + 1);
        match scheduled {
            ScheduledAction::StartHost(host) => simulation.start_host(host),
            ScheduledAction::RepairLinks(links) => {
                for (a, b) in links {
                    simulation.sim.repair(host_name(a).as_str(), host_name(b).as_str());
                    self.links_with_faults.remove(&ordered_pair(a, b));
                }
            }
            ScheduledAction::ReleaseLink(a, b) => {
                simulation.sim.release(host_name(a).as_str(), host_name(b).as_str());
                self.links_with_faults.remove(&ordered_pair(a, b));
            }
            ScheduledAction::ResetLatency(a, b) => {
                simulation.sim.set_link_latency(host_name(a).as_str(), host_name(b).as_str(), Duration::from_millis(2));
                simulation.sim.set_link_max_message_latency(
                    host_name(a).as_str(),
                    host_name(b).as_str(),
                    Duration::from_millis(15),
                );
                self.links_with_faults.remove(&ordered_pair(a, b));
            }
            ScheduledAction::EndPacketLoss(a, b) => {
                simulation.sim.set_link_fail_rate(host_name(a).as_str(), host_name(b).as_str(), 0.0);
                simulation.sim.repair(host_name(a).as_str(), host_name(b).as_str());
                self.links_with_faults.remove(&ordered_pair(a, b));
            }
            ScheduledAction::StrandLeader(stranded) => self.cut_off_stranded_leader(simulation, stranded),
            ScheduledAction::ResetShaping(sockets) => simulation.connections.shape(&sockets, TrafficShaping::default()),
            ScheduledAction::AllowWrites(host) => {
                simulation.shared.borrow_mut().clients.read_only_nodes.remove(&(host as u64 + 1));
            }
            ScheduledAction::ResetDiskLatency(host) => simulation.shared.borrow().hosts[host].flush_us.set(FLUSH_US),
            ScheduledAction::ResetClock(host) => simulation.shared.borrow().hosts[host].env.skew_ms.set(0),
            ScheduledAction::CrashHost(host) => {
                let (tick, is_up) = (simulation.shared.borrow().tick, simulation.shared.borrow().hosts[host].is_up);
                if is_up && !self.removed_hosts.contains(&host) {
                    let until = tick + simulation.rng.random_range(300..2_500);
                    self.crash(simulation, host, until);
                }
            }
            ScheduledAction::PowerOff(host) => {
                let is_up = simulation.shared.borrow().hosts[host].is_up;
                if is_up {
                    simulation.crash_host(host, |pending| pending);
                }
                self.scheduled_actions.retain(|(_, scheduled)| *scheduled != ScheduledAction::StartHost(host));
            }
        }
    }

    /// Ends all faults.
    pub(crate) fn end_all(&mut self, simulation: &mut SimulatedCluster) {
        let tick = simulation.shared.borrow().tick;
        self.apply_membership_changes(simulation, tick);
        self.schedule_slow_drain_end(tick);
        let mut scheduled = std::mem::take(&mut self.scheduled_actions);
        scheduled.sort_by_key(|(due_tick, _)| *due_tick);
        scheduled.retain(|(_, scheduled_action)| !matches!(scheduled_action, ScheduledAction::CrashHost(_)));
        for (_, scheduled_action) in &mut scheduled {
            if let ScheduledAction::StrandLeader(stranded) = *scheduled_action {
                *scheduled_action = ScheduledAction::RepairLinks(self.faulty_links(stranded.leader));
            }
        }
        // Hosts that are switched off stay off.
        let powered_off_hosts: Vec<usize> = scheduled
            .iter()
            .filter_map(|(_, scheduled_action)| {
                if let ScheduledAction::PowerOff(host_index) = scheduled_action { Some(*host_index) } else { None }
            })
            .collect();
        for (_, scheduled_action) in scheduled {
            if !matches!(scheduled_action, ScheduledAction::StartHost(host) if powered_off_hosts.contains(&host)) {
                self.run_action(simulation, scheduled_action);
            }
        }
    }
}
