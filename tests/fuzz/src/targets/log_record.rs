//! Fuzzes the decoding of log records read from disk.

use prost::Message;
use raft_store::fuzz::reencode_log_record;

use crate::Target;

pub(super) const TARGET: Target = Target { name: "log_record", run: target, seeds, dictionary: &[], rounds: 20_000 };

fn seeds() -> Vec<Vec<u8>> {
    super::peer_message::sample_log_records().iter().map(Message::encode_to_vec).collect()
}

/// Checks that a decoded record is unchanged after it is encoded and decoded again.
pub fn target(data: &[u8]) {
    if let Some(encoded) = reencode_log_record(data) {
        assert_eq!(reencode_log_record(&encoded).as_ref(), Some(&encoded), "a record must survive a round trip");
    }
}
