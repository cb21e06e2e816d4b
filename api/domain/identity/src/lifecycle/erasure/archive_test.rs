//! Tests that an erasure covers the audit archive.

use memchr::memmem;

use super::tests::{BERT, MIRA, PSEUDONYM, remaining_traces, setup, traces};
use super::*;
use crate::events::audit::archive::testing::{FakeTarget, load_parts};
use crate::testing::{TestRealm, root, vo};

/// Erases Mira as the job does, and archives all events after the first step for which `archives_after` is true.
fn erase_while_archiving(fixture: &TestRealm, archives_after: fn(&ErasureStep) -> bool) -> FakeTarget {
    let (key, mut target) = ((vo(), PSEUDONYM), FakeTarget::default());
    fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
    let mut scan = ErasureScan::new(key.clone());
    loop {
        match fixture.store.with_view(|view| scan.scan_next(view)).unwrap() {
            ScanOutcome::Found(step) => {
                while fixture.store.run(|tx| apply_step(tx, &key, &step, &root())).unwrap() == StepOutcome::Repeat {}
                if archives_after(&step) && load_parts(fixture).is_empty() {
                    target.archive(fixture);
                }
            }
            ScanOutcome::ArchivedPart(part) => {
                let mut content = target.read(&part);
                let redactions = fixture.store.with_view(|view| scan.examine_part(view, &content)).unwrap();
                let count = redactions.len();
                for (number, body) in redactions {
                    content.redact(number, body);
                }
                if count > 0 {
                    let uploaded = target.upload(fixture, part.row.clone(), &content);
                    assert!(fixture.store.run(|tx| apply_part_rewrite(tx, &key, &part, &uploaded, count)).unwrap());
                }
            }
            ScanOutcome::Continue => {}
            ScanOutcome::Finished => return target,
        }
    }
}

#[test]
fn no_trace_remains_in_events_that_are_archived_before_or_during_their_redaction() {
    let steps: [fn(&ErasureStep) -> bool; 3] = [
        |step| matches!(step, ErasureStep::Records),
        |step| matches!(step, ErasureStep::Traces(..)),
        |step| matches!(step, ErasureStep::Events(..)),
    ];
    for archives_after in steps {
        let fixture = setup();
        let target = erase_while_archiving(&fixture, archives_after);
        let parts = load_parts(&fixture);
        let is_archived = |bytes: &[u8]| parts.iter().any(|part| memmem::find(target.plaintext(part), bytes).is_some());
        assert_eq!(remaining_traces(&fixture, &traces()), [""; 0]);
        for (name, bytes) in traces() {
            assert!(!is_archived(&bytes), "{name}");
        }
        assert!([BERT, PSEUDONYM].iter().all(|id| is_archived(id.to_string().as_bytes())));
    }
}
