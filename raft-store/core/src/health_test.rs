use super::*;

fn members(count: u64) -> Vec<MemberConfig> {
    (1..=count)
        .map(|id| MemberConfig { id, voter: true, is_promotion_pending: false, address: format!("n{id}:7443") })
        .collect()
}

fn healthy_report() -> MemberReport {
    MemberReport { has_quorum: true, leader: Some(1), ..MemberReport::default() }
}

type ReportChange = fn(&mut BTreeMap<u64, MemberReport>);

fn mark_silent(reports: &mut BTreeMap<u64, MemberReport>, node: u64, seconds: u32) {
    reports.remove(&node);
    for report in reports.values_mut() {
        report.missed_calls.insert(node, seconds);
    }
}

#[test]
fn each_cluster_state_has_one_condition_and_a_remedy() {
    let cases: [(&str, ReportChange, ClusterCondition, &str, &str); 12] = [
        ("healthy", |_| {}, ClusterCondition::Healthy, "healthy: 3 voters, node 1 is the leader", ""),
        (
            "one dead",
            |reports| mark_silent(reports, 3, 25),
            ClusterCondition::Degraded,
            "degraded: node 3 has been silent for 25 s",
            "woadctl cluster replace 3",
        ),
        (
            "two dead",
            |reports| {
                mark_silent(reports, 2, 9);
                mark_silent(reports, 3, 25);
            },
            ClusterCondition::NoQuorum,
            "NO QUORUM: 1 of 3 voters can be reached from here; nothing can be written",
            "A lost quorum",
        ),
        (
            "not heard since this node's start",
            |reports| drop(reports.remove(&2)),
            ClusterCondition::Degraded,
            "degraded: node 2 is silent",
            "start it",
        ),
        (
            "an old report",
            |reports| reports.get_mut(&2).unwrap().age = SILENCE_TIMEOUT,
            ClusterCondition::Degraded,
            "degraded: node 2 is silent",
            "start it",
        ),
        (
            "one way",
            |reports| {
                reports.get_mut(&1).unwrap().missed_calls.insert(2, 12);
            },
            ClusterCondition::Degraded,
            "degraded: node 1 has had no response from node 2 for 12 s, although both are up",
            "open n2:7443 for node 1",
        ),
        (
            "a call lost now and then",
            |reports| {
                reports.get_mut(&1).unwrap().missed_calls.insert(2, MISSED_CALLS_THRESHOLD - 1);
            },
            ClusterCondition::Healthy,
            "healthy: 3 voters, node 1 is the leader",
            "",
        ),
        (
            "no leader",
            |reports| reports.values_mut().for_each(|report| report.has_quorum = false),
            ClusterCondition::NoQuorum,
            "NO QUORUM: there is no leader; nothing can be written",
            "election",
        ),
        (
            "one without a quorum",
            |reports| reports.get_mut(&3).unwrap().has_quorum = false,
            ClusterCondition::Degraded,
            "degraded: node 3 is cut off: it cannot reach a quorum",
            "network",
        ),
        (
            "a full disk",
            |reports| reports.get_mut(&2).unwrap().disk = DiskSpace::Exhausted,
            ClusterCondition::Degraded,
            "degraded: the disk of node 2 is full: the node receives no requests and cannot be the leader",
            "free up space",
        ),
        (
            "a clock that is off",
            |reports| reports.get_mut(&2).unwrap().clock_offset_ms = -7_500,
            ClusterCondition::Degraded,
            "degraded: the clock of node 2 is 7 s behind the other nodes",
            "NTP",
        ),
        (
            "a damaged node, and a nearly full disk",
            |reports| {
                reports.get_mut(&2).unwrap().failure = Some("a block is damaged".to_owned());
                reports.get_mut(&3).unwrap().disk = DiskSpace::Low;
            },
            ClusterCondition::Degraded,
            "degraded: node 2 is not serving: a block is damaged (and 1 more)",
            "A damaged node",
        ),
    ];
    for (name, change, condition, summary, remedy) in cases {
        let mut reports: BTreeMap<u64, MemberReport> = (1..=3).map(|id| (id, healthy_report())).collect();
        change(&mut reports);
        let health = evaluate_cluster(&members(3), &reports);
        assert_eq!((health.condition, health.summary.as_str()), (condition, summary), "{name}");
        let first = health.findings.first().map_or_default(|finding| finding.remedy.as_str());
        assert!(first.contains(remedy), "{name}: {first}");
    }
}

#[test]
fn learner_does_not_count_towards_quorum_but_is_reported_when_silent() {
    let mut members = members(3);
    members.push(MemberConfig { id: 4, voter: false, is_promotion_pending: false, address: "n4:7443".to_owned() });
    let mut reports: BTreeMap<u64, MemberReport> = (1..=4).map(|id| (id, healthy_report())).collect();
    assert_eq!(evaluate_cluster(&members, &reports).condition, ClusterCondition::Healthy);
    mark_silent(&mut reports, 4, 5);
    assert_eq!(evaluate_cluster(&members, &reports).summary, "degraded: node 4 has been silent for 5 s");
    mark_silent(&mut reports, 3, 5);
    mark_silent(&mut reports, 2, 5);
    assert_eq!(evaluate_cluster(&members, &reports).condition, ClusterCondition::NoQuorum);
}

#[test]
fn leader_is_taken_from_the_latest_report() {
    let report = |leader, age| MemberReport { has_quorum: true, leader: Some(leader), age, ..MemberReport::default() };
    let reports = [(1, report(1, SILENCE_TIMEOUT / 2)), (2, report(2, Duration::ZERO))].into();
    assert_eq!(evaluate_cluster(&members(2), &reports).summary, "healthy: 2 voters, node 2 is the leader");
}

#[test]
fn every_summary_names_a_pending_promotion_once() {
    let mut members = members(3);
    members[2].is_promotion_pending = true;
    let health = |running: u64| evaluate_cluster(&members, &(1..=running).map(|id| (id, healthy_report())).collect());
    assert_eq!(
        health(3).with_findings(Vec::new()).summary,
        "healthy: 2 voters, node 1 is the leader; node 3 is being promoted"
    );
    assert_eq!(health(2).findings[0].message, "node 3 is silent");

    let added = HealthFinding {
        code: "backup",
        node: None,
        message: "no backup".to_owned(),
        remedy: String::new(),
        seconds: None,
    };
    for (running, start) in [
        (3, "degraded: no backup"),
        (2, "degraded: node 3 is silent (and 1 more)"),
        (1, "NO QUORUM: 1 of 3 voters can be reached from here; nothing can be written"),
    ] {
        let expected = format!("{start}; node 3 is being promoted and already counts towards the quorum");
        assert_eq!(health(running).with_findings(vec![added.clone()]).summary, expected);
    }
}
