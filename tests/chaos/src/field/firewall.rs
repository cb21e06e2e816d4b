//! Injects network faults between nodes with firewall rules.
//!
//! Packets are dropped at the receiver, so to the sender they vanish in the network. Only isolation also drops them at
//! the sender, so that it starts in both directions at the same instant.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};

use super::{Field, PLACES, address, namespace};
use woad_tests::tools::run;

/// Matches all nodes, but not the lab.
const NODES: &str = "10.77.0.0/28";
/// Ports from here on are ephemeral client ports (Linux's default).
const EPHEMERAL: u16 = 32_768;

#[expect(clippy::unused_self, reason = "the receiver proves that the testbed exists")]
impl Field {
    fn nft(place: usize, script: &str) -> Result<String> {
        run("nsenter", &[&format!("--net={}", namespace(place)), "nft", script])
    }

    fn rule(place: usize, rule: &str) -> Result<()> {
        let mut script = String::from("add table inet chaos; ");
        script.push_str("add chain inet chaos heard { type filter hook input priority 0; }; ");
        write!(script, "add rule inet chaos heard {rule}")?;
        Self::nft(place, &script).map(drop)
    }

    /// Drops all packets from node `from` at node `place`.
    pub(crate) fn deafen(&self, place: usize, from: usize) -> Result<()> {
        Self::rule(place, &format!("ip saddr {} counter drop", address(from)))
    }

    /// Prevents other nodes from calling `place`, which can still call them, by dropping packets to its listening
    /// ports.
    pub(crate) fn close(&self, place: usize) -> Result<()> {
        Self::rule(place, &format!("ip saddr {NODES} tcp dport < {EPHEMERAL} counter drop"))
    }

    /// Drops all packets between two nodes, in both directions.
    pub(crate) fn cut(&self, one: usize, other: usize) -> Result<()> {
        self.deafen(one, other)?;
        self.deafen(other, one)
    }

    /// Drops all packets between `place` and the other nodes, starting in both directions at the same instant.
    pub(crate) fn isolate(&self, place: usize) -> Result<()> {
        let script = "add table inet chaos; add chain inet chaos heard { type filter hook input priority 0; }; \
             add chain inet chaos said { type filter hook output priority 0; }; ";
        let rules = format!(
            "{script} add rule inet chaos heard ip saddr {NODES} counter drop; \
             add rule inet chaos said ip daddr {NODES} counter drop"
        );
        Self::nft(place, &rules).map(drop)
    }

    /// Drops the given percentage of the packets that other nodes send to `place`.
    pub(crate) fn lose(&self, place: usize, percent: u8) -> Result<()> {
        Self::rule(place, &format!("ip saddr {NODES} numgen random mod 100 < {percent} counter drop"))
    }

    /// Removes all rules at `place`, and returns the number of packets that they dropped.
    pub(crate) fn heal_at(&self, place: usize) -> Result<u64> {
        let dropped = Self::dropped_at(place)?;
        Self::nft(place, "add table inet chaos; delete table inet chaos")?;
        Ok(dropped)
    }

    /// Removes the rules at all nodes, and returns the number of packets that they dropped.
    pub(crate) fn heal(&self) -> Result<u64> {
        (0..PLACES).map(|place| self.heal_at(place)).sum()
    }

    /// Returns the number of packets dropped since the rules were last removed.
    pub(crate) fn dropped(&self) -> Result<u64> {
        (0..PLACES).map(Self::dropped_at).sum()
    }

    fn dropped_at(place: usize) -> Result<u64> {
        let rules = Self::nft(place, "list ruleset")?;
        let counts = rules.split("counter packets ").skip(1);
        counts.map(|rest| rest.split(' ').next().context("invalid packet counter")?.parse::<u64>().context("invalid packet counter")).sum()
    }
}
