//! Fuzzes audit chains: both the store's own verification and `woadctl audit verify` must detect any tampering.

use data_encoding::HEXLOWER;
use raft_store_core::audit::{ChainHead, StoredEvent, body_digest, event_digest};
use raft_store_core::{Revision, Timestamp};

use crate::Target;
use crate::script::InputScript;

pub(super) const TARGET: Target = Target { name: "audit_chain", run: target, seeds, dictionary: &[], rounds: 4000 };

// `woadctl` is a binary, not a library, so its verifier is included as a source file.
#[path = "../../../../cluster-tools/src/audit_chain.rs"]
#[allow(dead_code, reason = "the half that reads is enough")]
mod verifier;

/// The limit on the number of events in one input.
const MAX_EVENTS: u8 = 8;

fn seeds() -> Vec<Vec<u8>> {
    vec![
        b"\x03\x03one\x03two\x00\x00\x00\x00".to_vec(),
        b"\x02\x03one\x03two\x01\x00\x12\x40".to_vec(),
        b"\x04\x01a\x01b\x01c\x01d\x02\x01\x02\x00".to_vec(),
        b"\x02\x05erase\x01x\x03\x00\x00\x00".to_vec(),
    ]
}

/// Builds a chain in its stored form: event numbers and encoded values.
fn build_chain(script: &mut InputScript<'_>) -> (Vec<(u64, Vec<u8>)>, ChainHead) {
    let mut head = ChainHead::EMPTY;
    let mut events = Vec::new();
    for position in 0..u64::from(script.next_below(MAX_EVENTS)) {
        let index = Revision(10 + position * 3);
let event_timestamp = Timestamp(1_000 + position);
        let body = script.next_bytes(12).to_vec();
        let digest_of_body = body_digest(&body);
        head = head.extend(index, event_digest(event_timestamp, digest_of_body));
        let event = StoredEvent {
            number: head.count,
            index,
            timestamp: event_timestamp,
            body_digest: digest_of_body,
            head: head.digest,
            body,
        };
        events.push((event.number, event.to_value()));
    }
    (events, head)
}

/// Modifies the chain as an attacker with access to the files could. Returns whether the modification is legitimate.
fn tamper(script: &mut InputScript<'_>, events: &mut Vec<(u64, Vec<u8>)>) -> bool {
    if events.is_empty() {
        return true;
    }
    let index = usize::from(script.next_byte()) % events.len();
    let before = events.clone();
    let erasure = match script.next_below(5) {
        0 => false,
        1 => {
            let value = &mut events[index].1;
            let position = usize::from(script.next_byte()) % value.len();
            value[position] ^= script.next_byte();
            false
        }
        2 => {
            let other = usize::from(script.next_byte()) % before.len();
            events[index].1.clone_from(&before[other].1);
            false
        }
        3 => {
            // Bodies may be erased.
            let end = events[index].1.len().min(80);
            events[index].1.truncate(end);
            true
        }
        _ => {
            events.remove(index);
            false
        }
    };
    erasure || *events == before
}

/// Verifies the chain with the store's own code.
fn is_valid_for_store(events: &[(u64, Vec<u8>)], end: ChainHead) -> bool {
    let mut head = ChainHead::EMPTY;
    for (number, value) in events {
        let Some(next) = StoredEvent::parse(*number, value).ok().and_then(|event| event.verify_after(head)) else {
            return false;
        };
        head = next;
    }
    head == end
}

/// Verifies the chain with the verifier of `woadctl`. Returns `None` if an event cannot be passed to it.
fn verify_with_woadctl(events: &[(u64, Vec<u8>)], end: ChainHead) -> Option<bool> {
    let anchors = verifier::ChainAnchors {
        chain: "vo".into(),
        base_count: 0,
        base_head: "0".repeat(64),
        base_checkpoint: None,
        checkpoint: None,
        keys: Vec::new(),
    };
    let mut verifier =
        verifier::ChainVerifier::start(&anchors).expect("the verifier must start at the beginning of a chain");
    for (number, value) in events {
        let event = StoredEvent::parse(*number, value).ok()?;
        let record = verifier::ChainRecord {
            number: event.number,
            index: event.index.0,
            at_ms: event.timestamp.0,
            body_digest: HEXLOWER.encode(&event.body_digest),
            head: HEXLOWER.encode(&event.head),
            // A body that is not UTF-8 cannot be displayed, so such a chain is not compared here.
            body: if event.body.is_empty() { None } else { Some(String::from_utf8(event.body).ok()?) },
        };
        if verifier.verify_record(&record).is_err() {
            return Some(false);
        }
    }
    Some(verifier.verify_end(&verifier::ChainEnd { count: end.count, head: HEXLOWER.encode(&end.digest) }).is_ok())
}

fn check_anchors_parser(data: &[u8]) {
    let Ok(anchors) = serde_json::from_slice::<verifier::ChainAnchors>(data) else { return };
    let _ = verifier::ChainVerifier::start(&anchors);
}

/// Builds a chain from the input, modifies it as the input dictates, and checks that both verifiers detect exactly the
/// illegitimate changes.
pub fn target(data: &[u8]) {
    check_anchors_parser(data);
    let _ =
        StoredEvent::parse(1, data).map(|event| event.verify_after(ChainHead { count: u64::MAX - 1, digest: [0; 32] }));
    let mut script = InputScript::new(data);
    let (mut events, head) = build_chain(&mut script);
    assert!(is_valid_for_store(&events, head), "an unmodified chain must be valid");
    let allowed = tamper(&mut script, &mut events);
    assert_eq!(is_valid_for_store(&events, head), allowed, "the store must detect tampering");
    if let Some(verified) = verify_with_woadctl(&events, head) {
        assert_eq!(verified, allowed, "woadctl must detect tampering");
    }
}
