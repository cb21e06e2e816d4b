//! Fuzzes shipped log segments, which are read from a directory or bucket that others can write to.

use bytes::Bytes;
use woad_backup::{LogSegment, SegmentMetadata, open_segment, pack_segment};

use super::backup_manifest::test_key_ring;
use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "backup_segment",
    run: target,
    seeds,
    dictionary: &[
        "\"first_index\":",
        "\"sealed_bytes\":18446744073709551615",
        "\"format\":2",
        "\n",
        "age-encryption.org/v1",
        "-> X25519 ",
    ],
    rounds: 5000,
};

const CLUSTER: &str = "0b0a8a2e-3a0c-4d3f-9d2c-1f2e3d4c5b6a";
const PLAINTEXT: &[u8] = b"some entries of the log";

fn seeds() -> Vec<Vec<u8>> {
    let metadata = SegmentMetadata {
        cluster: CLUSTER.to_owned(),
        incarnation: 0,
        node: 1,
        version: "1.0.0".to_owned(),
        level: 2,
        first_index: 3,
        last_index: 9,
        term: 1,
        first_ms: 1_700_000_000_000,
        last_ms: 1_700_000_001_000,
    };
    vec![pack_segment(&test_key_ring(), &[], metadata, PLAINTEXT, [7; 8]).unwrap().bytes.to_vec()]
}

/// Checks that any input that opens as a segment holds exactly the entries that were shipped.
pub fn target(data: &[u8]) {
    let segment = LogSegment {
        cluster: CLUSTER.to_owned(),
        name: String::new(),
        first_index: 3,
        last_index: 9,
        last_ms: 1_700_000_001_000,
        sealed_bytes: data.len() as u64,
    };
    if let Ok((head, plaintext)) = open_segment(&test_key_ring(), &segment, &Bytes::copy_from_slice(data)) {
        assert_eq!((head.metadata.last_index, plaintext.as_slice()), (9, PLAINTEXT));
    }
}
