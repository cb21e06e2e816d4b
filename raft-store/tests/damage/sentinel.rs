//! Tests the sentinel against a database that was rolled back to an older copy.

use std::fs;

use raft_store::StartError;

use crate::data_dir::{DataDirCopy, flip_bit};
use crate::fixture::new_item;

fn replace_database(copy: &DataDirCopy, older: &DataDirCopy) {
    fs::remove_dir_all(copy.path().join("db")).unwrap();
    fs::rename(older.path().join("db"), copy.path().join("db")).unwrap();
}

fn run_and_write(copy: &DataDirCopy) {
    let running = copy.start().unwrap();
    running.runtime.block_on(async {
        crate::fixture::wait_until("the node is the leader", || running.node.control().status().state == "leader")
            .await;
        assert!(crate::fixture::insert(&running.node.store(), 1_000_000, new_item(1_000_000)).await.unwrap());
        running.node.shutdown().await;
    });
}

/// Catches the mutant `sentinel-ignored`.
#[test]
fn database_older_than_the_sentinel_is_rejected() {
    let copy = DataDirCopy::new();
    let older = DataDirCopy::new();
    run_and_write(&copy);
    replace_database(&copy, &older);
    let message = copy.expect_rejection();
    assert!(message.contains("behind the sentinel") && message.contains("woad rejoin"), "{message}");
}

#[test]
fn database_newer_than_the_sentinel_is_accepted() {
    // This is the state after a crash between the two writes.
    let copy = DataDirCopy::new();
    let newer = DataDirCopy::new();
    run_and_write(&newer);
    replace_database(&copy, &newer);
    copy.assert_intact();
}

#[test]
fn one_corrupt_slot_is_tolerated_and_two_are_rejected() {
    let copy = DataDirCopy::new();
    let file = copy.path().join("sentinel");
    flip_bit(&file, 20, 8192);
    copy.assert_intact();
    // The start has overwritten the corrupt slot, because the node voted.
    for slot in [0, 1] {
        flip_bit(&file, slot * 4096 + 20, 8192);
    }
    let message = copy.expect_rejection();
    assert!(
        message.contains("both slots") && message.contains("sentinel") && message.contains("woad rejoin"),
        "{message}"
    );
    fs::remove_file(file).unwrap();
    assert!(copy.expect_rejection().contains("is missing"));
}

#[test]
fn directory_of_another_member_is_rejected_even_if_all_else_matches() {
    let copy = DataDirCopy::new();
    let other = DataDirCopy::new();
    let text = fs::read_to_string(copy.path().join("member")).unwrap();
    let (_, cluster) = text.split_once(' ').unwrap();
    fs::write(other.path().join("member"), format!("2 {cluster}")).unwrap();
    assert!(matches!(other.start(), Err(StartError::MismatchedFiles(_))));
}
