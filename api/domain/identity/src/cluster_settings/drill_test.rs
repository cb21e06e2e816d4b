use raft_store_core::DAY_MS;

use super::tests::SettingsFixture;
use super::*;
use crate::access::Caller;
use crate::testing::START;

const HOUR: u64 = 3_600 * 1000;
const JOB: Caller = Caller::job("restore_drill");

fn is_due(fixture: &SettingsFixture) -> bool {
    fixture.0.with_view(|view| find_due_drill(view)).unwrap().is_some()
}

fn drill_status(fixture: &SettingsFixture) -> DrillStatus {
    fixture.0.with_view(|view| load_drill_status(view)).unwrap()
}

fn finish_drill(fixture: &SettingsFixture, finish_offset_ms: u64, failure: &str) {
    fixture.0.set_now(START.plus_ms(finish_offset_ms));
    fixture.0.run(|tx| save_drill_result(tx, "/srv/backup", "b1", failure, &JOB)).unwrap();
}

#[test]
fn drill_is_due_after_its_interval_and_sooner_after_a_failure() {
    let fixture = SettingsFixture::with_schedule();
    assert!(!is_due(&fixture), "drills are not configured");
    fixture.edit(|backup| backup.drill_every_seconds = Some(86_400)).unwrap();
    assert!(is_due(&fixture));
    // Each case gives the time of the drill, its failure, and the delay until the next drill.
    for (finish_offset_ms, failure, pause) in
        [(HOUR, "", DAY_MS), (2 * DAY_MS, "damaged", HOUR), (3 * DAY_MS, "", DAY_MS)]
    {
        finish_drill(&fixture, finish_offset_ms, failure);
        for (elapsed_ms, expected) in [(pause - 1, false), (pause, true)] {
            fixture.0.set_now(START.plus_ms(finish_offset_ms + elapsed_ms));
            assert_eq!(is_due(&fixture), expected, "{elapsed_ms} ms after {finish_offset_ms}");
        }
    }
    // An ordinary settings change keeps the drill result, but a new target needs its own drill.
    finish_drill(&fixture, 5 * DAY_MS, "");
    fixture.edit(|backup| backup.keep = 8).unwrap();
    assert!(!is_due(&fixture));
    fixture.edit(|backup| "/srv/other".clone_into(&mut backup.to)).unwrap();
    assert!(is_due(&fixture) && drill_status(&fixture).succeeded_ms.is_none());
    finish_drill(&fixture, 5 * DAY_MS, "");
    assert!(is_due(&fixture), "the last drill was of the previous target");
}

#[test]
fn status_reports_failed_and_overdue_drills() {
    let fixture = SettingsFixture::with_schedule();
    fixture.edit(|backup| backup.drill_every_seconds = Some(86_400)).unwrap();
    assert_eq!(drill_status(&fixture), DrillStatus::default());
    finish_drill(&fixture, HOUR, "");
    let good = DrillStatus { succeeded_ms: Some(START.0 + HOUR), failure: String::new() };
    assert_eq!(drill_status(&fixture), good);
    finish_drill(&fixture, 2 * HOUR, "damaged");
    assert_eq!(drill_status(&fixture), DrillStatus { failure: "damaged".to_owned(), ..good.clone() });
    let event = fixture.events().pop().unwrap();
    assert_eq!((&event["what"], &event["object"]), (&"backup.drill".into(), &"b1".into()));
    assert_eq!(event["actor"], serde_json::json!({ "kind": "system", "job": "restore_drill" }));
    finish_drill(&fixture, 3 * HOUR, "");
    fixture.0.set_now(START.plus_ms(3 * HOUR + 2 * DAY_MS));
    assert!(drill_status(&fixture).failure.is_empty());
    fixture.0.set_now(START.plus_ms(3 * HOUR + 2 * DAY_MS + 1));
    assert!(drill_status(&fixture).failure.contains("twice the configured interval"));
    fixture.edit(|backup| backup.drill_every_seconds = None).unwrap();
    assert!(drill_status(&fixture).failure.is_empty() && !is_due(&fixture));
}
