use super::tests::World;
use super::*;
use crate::access::Caller;
use crate::testing::START;

const HOUR: u64 = 3_600 * 1000;
const DAY: u64 = 24 * HOUR;
const JOB: Caller = Caller::job("restore_drill");

fn due(world: &World) -> bool {
    world.0.look(|view| drill_due(view)).unwrap().is_some()
}

fn known(world: &World) -> Drills {
    world.0.look(|view| drills(view)).unwrap()
}

fn drilled(world: &World, at: u64, fault: &str) {
    world.0.set_now(START.plus_ms(at));
    world.0.run(|tx| note_drill(tx, "/srv/backup", "b1", fault, &JOB)).unwrap();
}

#[test]
fn a_drill_is_due_when_its_time_has_come_and_sooner_after_a_failure() {
    let world = World::with_schedule();
    assert!(!due(&world), "nobody asked for drills");
    world.edit(|backup| backup.drill_every_seconds = Some(86_400)).unwrap();
    assert!(due(&world));
    // Each case gives the time of the drill, its failure, and the delay until the next drill.
    for (at, fault, pause) in [(HOUR, "", DAY), (2 * DAY, "damaged", HOUR), (3 * DAY, "", DAY)] {
        drilled(&world, at, fault);
        for (later, expected) in [(pause - 1, false), (pause, true)] {
            world.0.set_now(START.plus_ms(at + later));
            assert_eq!(due(&world), expected, "{later} ms after {at}");
        }
    }
    // An ordinary settings change keeps the drill result, but a new target needs its own drill.
    drilled(&world, 5 * DAY, "");
    world.edit(|backup| backup.keep = 8).unwrap();
    assert!(!due(&world));
    world.edit(|backup| "/srv/other".clone_into(&mut backup.to)).unwrap();
    assert!(due(&world) && known(&world).succeeded_ms.is_none());
    drilled(&world, 5 * DAY, "");
    assert!(due(&world), "that was a drill of the old place");
}

#[test]
fn operators_are_told_of_a_drill_that_failed_and_of_none_at_all() {
    let world = World::with_schedule();
    world.edit(|backup| backup.drill_every_seconds = Some(86_400)).unwrap();
    assert_eq!(known(&world), Drills::default());
    drilled(&world, HOUR, "");
    let good = Drills { succeeded_ms: Some(START.0 + HOUR), fault: String::new() };
    assert_eq!(known(&world), good);
    drilled(&world, 2 * HOUR, "damaged");
    assert_eq!(known(&world), Drills { fault: "damaged".to_owned(), ..good.clone() });
    let event = world.events().pop().unwrap();
    assert_eq!((&event["what"], &event["object"]), (&"backup.drill".into(), &"b1".into()));
    assert_eq!(event["actor"], serde_json::json!({ "kind": "system", "job": "restore_drill" }));
    drilled(&world, 3 * HOUR, "");
    world.0.set_now(START.plus_ms(3 * HOUR + 2 * DAY));
    assert!(known(&world).fault.is_empty());
    world.0.set_now(START.plus_ms(3 * HOUR + 2 * DAY + 1));
    assert!(known(&world).fault.contains("twice the time"));
    world.edit(|backup| backup.drill_every_seconds = None).unwrap();
    assert!(known(&world).fault.is_empty() && !due(&world));
}
