//! Injects network faults between nodes with firewall rules.
//!
//! Packets are dropped at the receiver, so to the sender they vanish in the network. Only isolation also drops them at
//! the sender, so that it starts in both directions at the same instant.

use std::fmt::Write as _;

use anyhow::{Context as _, Result};

use super::{MAX_NODES, Testbed, netns_path, node_ip};
use woad_tests::tools::run;

/// Matches all nodes, but not the test harness.
const NODE_SUBNET: &str = "10.77.0.0/28";
/// Ports from here on are ephemeral client ports (Linux's default).
const FIRST_EPHEMERAL_PORT: u16 = 32_768;

#[expect(clippy::unused_self, reason = "the receiver proves that the testbed exists")]
impl Testbed {
    fn run_nft(node_index: usize, script: &str) -> Result<String> {
        run("nsenter", &[&format!("--net={}", netns_path(node_index)), "nft", script])
    }

    fn add_input_rule(node_index: usize, rule: &str) -> Result<()> {
        let mut script = String::from("add table inet chaos; ");
        script.push_str("add chain inet chaos heard { type filter hook input priority 0; }; ");
        write!(script, "add rule inet chaos heard {rule}")?;
        Self::run_nft(node_index, &script).map(drop)
    }

    /// Drops all packets from node `from` at node `node_index`.
    pub(crate) fn drop_from(&self, node_index: usize, from: usize) -> Result<()> {
        Self::add_input_rule(node_index, &format!("ip saddr {} counter drop", node_ip(from)))
    }

    /// Prevents other nodes from calling `node_index`, which can still call them, by dropping packets to its listening
    /// ports.
    pub(crate) fn block_inbound(&self, node_index: usize) -> Result<()> {
        Self::add_input_rule(
            node_index,
            &format!("ip saddr {NODE_SUBNET} tcp dport < {FIRST_EPHEMERAL_PORT} counter drop"),
        )
    }

    /// Drops all packets between two nodes, in both directions.
    pub(crate) fn partition(&self, one: usize, other: usize) -> Result<()> {
        self.drop_from(one, other)?;
        self.drop_from(other, one)
    }

    /// Drops all packets between `node_index` and the other nodes, starting in both directions at the same instant.
    pub(crate) fn isolate(&self, node_index: usize) -> Result<()> {
        let script = "add table inet chaos; add chain inet chaos heard { type filter hook input priority 0; }; \
             add chain inet chaos said { type filter hook output priority 0; }; ";
        let rules = format!(
            "{script} add rule inet chaos heard ip saddr {NODE_SUBNET} counter drop; \
             add rule inet chaos said ip daddr {NODE_SUBNET} counter drop"
        );
        Self::run_nft(node_index, &rules).map(drop)
    }

    /// Drops the given percentage of the packets that other nodes send to `node_index`.
    pub(crate) fn add_packet_loss(&self, node_index: usize, percent: u8) -> Result<()> {
        Self::add_input_rule(
            node_index,
            &format!("ip saddr {NODE_SUBNET} numgen random mod 100 < {percent} counter drop"),
        )
    }

    /// Removes all rules at `node_index`, and returns the number of packets that they dropped.
    pub(crate) fn heal_node(&self, node_index: usize) -> Result<u64> {
        let dropped = Self::dropped_packets_at(node_index)?;
        Self::run_nft(node_index, "add table inet chaos; delete table inet chaos")?;
        Ok(dropped)
    }

    /// Removes the rules at all nodes, and returns the number of packets that they dropped.
    pub(crate) fn heal(&self) -> Result<u64> {
        (0..MAX_NODES).map(|node_index| self.heal_node(node_index)).sum()
    }

    /// Returns the number of packets dropped since the rules were last removed.
    pub(crate) fn dropped_packets(&self) -> Result<u64> {
        (0..MAX_NODES).map(Self::dropped_packets_at).sum()
    }

    fn dropped_packets_at(node_index: usize) -> Result<u64> {
        let rules = Self::run_nft(node_index, "list ruleset")?;
        let counts = rules.split("counter packets ").skip(1);
        counts
            .map(|rest| {
                rest.split(' ')
                    .next()
                    .context("invalid packet counter")?
                    .parse::<u64>()
                    .context("invalid packet counter")
            })
            .sum()
    }
}
