//! Liveness and readiness of the node.

use std::time::Duration;

use raft_store::limits::READ_REPLICA_MAX_QUORUM_AGE;
use raft_store_core::cluster::{DiskSpace, NodeHealth};
use serde_json::{Map, Value, json};

use crate::phase::NodePhase;

/// A quorum must have responded within this time. A partitioned node becomes unready in less than 2 s, so that the load
/// balancer stops sending it requests, but a node stays ready during an election (400 to 800 ms).
pub const MAX_QUORUM_AGE: Duration = Duration::from_millis(1500);
/// The maximum number of committed entries that wait to be applied. A node that is further behind would delay reads.
pub const MAX_APPLY_LAG: u64 = 10_000;
/// The maximum offset of the clock from the voters' median, in ms.
pub const MAX_CLOCK_OFFSET_MS: u64 = 5_000;

/// One condition of readiness.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReadinessCheck {
    /// The name of the check in `/readyz`.
    pub name: &'static str,
    /// Whether the check passed.
    pub ok: bool,
    /// The observed value.
    pub observed: Value,
}

/// The health of a node at one point in time.
#[derive(Clone, Debug)]
pub struct HealthAssessment {
    /// The node's lifecycle phase.
    pub phase: NodePhase,
    /// Whether the node is live. False only when storage or Raft has failed permanently, so that a restart is needed.
    pub live: bool,
    /// All readiness checks. Empty until there is a store.
    pub checks: Vec<ReadinessCheck>,
}

impl HealthAssessment {
    /// Assesses the node from its phase and the health of its store, if it has one yet.
    #[must_use]
    pub fn new(phase: NodePhase, health: Option<&NodeHealth>) -> Self {
        let live = health.is_none_or(|health| health.storage_ok);
        Self { phase, live, checks: health.map_or_default(build_checks) }
    }

    /// Returns whether the node should receive requests.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        self.phase == NodePhase::Running && self.live && self.checks.iter().all(|check| check.ok)
    }

    /// Returns the details for operators and monitoring on the operations listener.
    #[must_use]
    pub fn details(&self) -> Value {
        let checks: Map<String, Value> = self
            .checks
            .iter()
            .map(|check| (check.name.to_owned(), json!({"ok": check.ok, "seen": check.observed})))
            .collect();
        json!({"ready": self.is_ready(), "live": self.live, "phase": self.phase.to_string(), "checks": checks})
    }
}

fn build_checks(health: &NodeHealth) -> Vec<ReadinessCheck> {
    let to_millis = |age: Duration| u64::try_from(age.as_millis()).unwrap_or(u64::MAX);
    let check = |name, ok, observed| ReadinessCheck { name, ok, observed };
    let max_quorum_age = if health.is_learner { READ_REPLICA_MAX_QUORUM_AGE } else { MAX_QUORUM_AGE };
    vec![
        check("member", health.initialised, json!(health.initialised)),
        check("storage", health.storage_ok, json!(health.storage_ok)),
        check("recovered", health.recovered, json!(health.recovered)),
        check("leader", health.leader.is_some(), json!(health.leader)),
        check(
            "quorum",
            health.quorum_age.is_some_and(|age| age <= max_quorum_age),
            json!({"age_ms": health.quorum_age.map(to_millis)}),
        ),
        check("lag", health.apply_lag <= MAX_APPLY_LAG, json!({"entries": health.apply_lag})),
        check("unsealed", !health.sealed, json!(!health.sealed)),
        check(
            "clock",
            health.clock_offset_ms.is_none_or(|offset| offset.unsigned_abs() <= MAX_CLOCK_OFFSET_MS),
            json!({"offset_ms": health.clock_offset_ms}),
        ),
        check("agreement", health.quarantine_reason.is_none(), json!(health.quarantine_reason)),
        check("disk", !health.fsync_stalled, json!(!health.fsync_stalled)),
        check("space", health.disk != DiskSpace::Exhausted, json!(health.disk.name())),
        check("data", health.fatal_error.is_none(), json!(health.fatal_error)),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn healthy() -> NodeHealth {
        NodeHealth {
            initialised: true,
            recovered: true,
            leader: Some(2),
            quorum_age: Some(Duration::from_millis(90)),
            is_learner: false,
            apply_lag: 3,
            sealed: false,
            clock_offset_ms: Some(-12),
            storage_ok: true,
            fsync_stalled: false,
            quarantine_reason: None,
            disk: DiskSpace::Low,
            fatal_error: None,
        }
    }

    #[test]
    fn healthy_node_is_ready_only_while_running() {
        for phase in
            [NodePhase::Uninitialised, NodePhase::Starting, NodePhase::Running, NodePhase::Draining, NodePhase::Stopped]
        {
            let observed = HealthAssessment::new(phase, Some(&healthy()));
            assert_eq!(observed.is_ready(), phase == NodePhase::Running, "{phase}");
            assert!(observed.live);
        }
    }

    #[test]
    fn each_failed_check_makes_the_node_unready_and_is_named() {
        type BreakHealth = fn(&mut NodeHealth);
        let cases: [(&str, BreakHealth); 14] = [
            ("member", |health| health.initialised = false),
            ("recovered", |health| health.recovered = false),
            ("leader", |health| health.leader = None),
            ("quorum", |health| health.quorum_age = None),
            ("quorum", |health| health.quorum_age = Some(Duration::from_millis(1501))),
            ("lag", |health| health.apply_lag = 10_001),
            ("unsealed", |health| health.sealed = true),
            ("clock", |health| health.clock_offset_ms = Some(5_001)),
            ("clock", |health| health.clock_offset_ms = Some(i64::MIN)),
            ("storage", |health| health.storage_ok = false),
            ("disk", |health| health.fsync_stalled = true),
            ("agreement", |health| health.quarantine_reason = Some("its state differs".to_owned())),
            ("space", |health| health.disk = DiskSpace::Exhausted),
            ("data", |health| health.fatal_error = Some("it is behind".to_owned())),
        ];
        for (name, break_health) in cases {
            let mut health = healthy();
            break_health(&mut health);
            let observed = HealthAssessment::new(NodePhase::Running, Some(&health));
            assert!(!observed.is_ready(), "{name}");
            let failed: Vec<_> = observed.checks.iter().filter(|check| !check.ok).map(|check| check.name).collect();
            assert_eq!(failed, [name]);
            assert_eq!(observed.live, name != "storage");
        }
    }

    #[test]
    fn read_replica_stays_ready_for_longer_without_a_quorum() {
        let is_ready = |age_ms| {
            let health = NodeHealth { is_learner: true, quorum_age: Some(Duration::from_millis(age_ms)), ..healthy() };
            HealthAssessment::new(NodePhase::Running, Some(&health)).is_ready()
        };
        assert_eq!([1_501, 5_000, 5_001].map(is_ready), [true, true, false]);
    }

    #[test]
    fn unknown_clock_offset_does_not_affect_readiness() {
        let health = NodeHealth { clock_offset_ms: None, ..healthy() };
        assert!(HealthAssessment::new(NodePhase::Running, Some(&health)).is_ready());
    }
}
