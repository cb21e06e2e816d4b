use super::*;

fn members(count: u64) -> Vec<Membership> {
    (1..=count)
        .map(|id| Membership { id, voter: true, is_promotion_pending: false, address: format!("n{id}:7443") })
        .collect()
}

fn well() -> MemberReport {
    MemberReport { has_quorum: true, leader: Some(1), ..MemberReport::default() }
}

type Change = fn(&mut BTreeMap<u64, MemberReport>);

fn silent_since(reports: &mut BTreeMap<u64, MemberReport>, node: u64, seconds: u32) {
    reports.remove(&node);
    for report in reports.values_mut() {
        report.unanswered.insert(node, seconds);
    }
}

#[test]
fn each_state_has_one_verdict_and_a_way_out() {
    let cases: [(&str, Change, Condition, &str, &str); 12] = [
        ("healthy", |_| {}, Condition::Healthy, "healthy: 3 voters, node 1 leads", ""),
        (
            "one dead",
            |reports| silent_since(reports, 3, 25),
            Condition::Degraded,
            "degraded: node 3 has been silent for 25 s",
            "woadctl cluster replace 3",
        ),
        (
            "two dead",
            |reports| {
                silent_since(reports, 2, 9);
                silent_since(reports, 3, 25);
            },
            Condition::NoQuorum,
            "NO QUORUM: 1 of 3 voters can be reached from here; nothing can be written",
            "A lost quorum",
        ),
        (
            "not heard since this node's start",
            |reports| drop(reports.remove(&2)),
            Condition::Degraded,
            "degraded: node 2 is silent",
            "start it",
        ),
        (
            "an old report",
            |reports| reports.get_mut(&2).unwrap().age = SILENT_AFTER,
            Condition::Degraded,
            "degraded: node 2 is silent",
            "start it",
        ),
        (
            "one way",
            |reports| {
                reports.get_mut(&1).unwrap().unanswered.insert(2, 12);
            },
            Condition::Degraded,
            "degraded: node 1 gets no answer from node 2 for 12 s, though both are up",
            "open n2:7443 for node 1",
        ),
        (
            "a call lost now and then",
            |reports| {
                reports.get_mut(&1).unwrap().unanswered.insert(2, MISSED_CALLS - 1);
            },
            Condition::Healthy,
            "healthy: 3 voters, node 1 leads",
            "",
        ),
        (
            "no leader",
            |reports| reports.values_mut().for_each(|report| report.has_quorum = false),
            Condition::NoQuorum,
            "NO QUORUM: no node leads; nothing can be written",
            "election",
        ),
        (
            "one without a quorum",
            |reports| reports.get_mut(&3).unwrap().has_quorum = false,
            Condition::Degraded,
            "degraded: node 3 is cut off: no quorum answers it",
            "network",
        ),
        (
            "a full disk",
            |reports| reports.get_mut(&2).unwrap().disk = DiskSpace::Exhausted,
            Condition::Degraded,
            "degraded: the disk of node 2 is full: it gets no requests and can't lead",
            "free some space",
        ),
        (
            "a clock that is off",
            |reports| reports.get_mut(&2).unwrap().clock_offset_ms = -7_500,
            Condition::Degraded,
            "degraded: the clock of node 2 is 7 s behind the others'",
            "NTP",
        ),
        (
            "a damaged node, and a nearly full disk",
            |reports| {
                reports.get_mut(&2).unwrap().fault = Some("a block is damaged".to_owned());
                reports.get_mut(&3).unwrap().disk = DiskSpace::Low;
            },
            Condition::Degraded,
            "degraded: node 2 does not serve: a block is damaged (and 1 more)",
            "A damaged node",
        ),
    ];
    for (name, change, condition, summary, remedy) in cases {
        let mut reports: BTreeMap<u64, MemberReport> = (1..=3).map(|id| (id, well())).collect();
        change(&mut reports);
        let health = judge(&members(3), &reports);
        assert_eq!((health.condition, health.summary.as_str()), (condition, summary), "{name}");
        let first = health.findings.first().map(|finding| finding.remedy.as_str()).unwrap_or_default();
        assert!(first.contains(remedy), "{name}: {first}");
    }
}

#[test]
fn a_learner_counts_for_no_quorum_and_is_missed() {
    let mut members = members(3);
    members.push(Membership { id: 4, voter: false, is_promotion_pending: false, address: "n4:7443".to_owned() });
    let mut reports: BTreeMap<u64, MemberReport> = (1..=4).map(|id| (id, well())).collect();
    assert_eq!(judge(&members, &reports).condition, Condition::Healthy);
    silent_since(&mut reports, 4, 5);
    assert_eq!(judge(&members, &reports).summary, "degraded: node 4 has been silent for 5 s");
    silent_since(&mut reports, 3, 5);
    silent_since(&mut reports, 2, 5);
    assert_eq!(judge(&members, &reports).condition, Condition::NoQuorum);
}

#[test]
fn the_newest_report_names_the_leader() {
    let report = |leader, age| MemberReport { has_quorum: true, leader: Some(leader), age, ..MemberReport::default() };
    let reports = [(1, report(1, SILENT_AFTER / 2)), (2, report(2, Duration::ZERO))].into();
    assert_eq!(judge(&members(2), &reports).summary, "healthy: 2 voters, node 2 leads");
}

#[test]
fn every_summary_names_a_pending_promotion_once() {
    let mut members = members(3);
    members[2].is_promotion_pending = true;
    let health = |running: u64| judge(&members, &(1..=running).map(|id| (id, well())).collect());
    assert_eq!(health(3).with(Vec::new()).summary, "healthy: 2 voters, node 1 leads; node 3 is being promoted");
    assert_eq!(health(2).findings[0].what, "node 3 is silent");

    let added =
        Finding { code: "backup", node: None, what: "no backup".to_owned(), remedy: String::new(), seconds: None };
    for (running, start) in [
        (3, "degraded: no backup"),
        (2, "degraded: node 3 is silent (and 1 more)"),
        (1, "NO QUORUM: 1 of 3 voters can be reached from here; nothing can be written"),
    ] {
        let expected = format!("{start}; node 3 is being promoted and already counts towards the quorum");
        assert_eq!(health(running).with(vec![added.clone()]).summary, expected);
    }
}
