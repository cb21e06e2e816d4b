//! Tests damage to the files next to the database.

use std::fs;

use raft_store::StartError;

use crate::data_dir::{DataDirCopy, flip_bit};

fn start_error_message(copy: &DataDirCopy) -> String {
    match copy.start() {
        Ok(_) => panic!("the node started, but must fail"),
        Err(error) => error.to_string(),
    }
}

#[test]
fn damaged_member_file_or_certificate_is_rejected_and_named() {
    let copy = DataDirCopy::new();
    fs::write(copy.path().join("member"), [0xff, 0xfe]).unwrap();
    assert!(start_error_message(&copy).contains("member"));

    let copy = DataDirCopy::new();
    flip_bit(&copy.path().join("peer/peer.pem"), 1, 10);
    let text = start_error_message(&copy);
    assert!(text.contains("peer.pem"), "{text}");

    let copy = DataDirCopy::new();
    fs::remove_file(copy.path().join("peer/peer.pem")).unwrap();
    let text = start_error_message(&copy);
    assert!(text.contains("certificate is missing") || text.contains("peer.pem"), "{text}");

    let copy = DataDirCopy::new();
    fs::write(copy.path().join("ca.der"), "none").unwrap();
    assert!(copy.start().is_err(), "an invalid CA file must be rejected");
}

#[test]
fn with_a_damaged_cluster_key_the_node_votes_and_serves_nothing() {
    let copy = DataDirCopy::new();
    flip_bit(&copy.path().join("cluster.key"), 1, 2);
    match copy.start() {
        Ok(running) => {
            assert!(running.node.health().sealed);
            running.runtime.block_on(running.node.shutdown());
        }
        Err(StartError::File(error)) => assert!(error.to_string().contains("cluster.key"), "{error}"),
        Err(error) => panic!("{error:?}"),
    }
}

#[test]
fn damaged_local_snapshot_is_discarded_without_data_loss() {
    let copy = DataDirCopy::new();
    let dir = copy.path().join("snapshots/77-1");
    fs::create_dir_all(&dir).unwrap();
    fs::write(dir.join("CURRENT"), "MANIFEST-000000\n").unwrap();
    copy.assert_intact();
}
