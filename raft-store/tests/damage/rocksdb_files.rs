//! Tests damage to each kind of RocksDB file, with the store's options.

use std::fs;
use std::time::Duration;

use raft_store::{FatalError, StartError};
use raft_store_core::Freshness;

use crate::data_dir::{DataDirCopy, ITEM_COUNT, flip_bit};
use crate::fixture::get;

#[test]
fn undamaged_copy_is_intact() {
    DataDirCopy::new().assert_intact();
}

/// Catches the mutant `default-wal-recovery`: by default, RocksDB opens with only the records before the corruption.
#[test]
fn flipped_bit_in_the_wal_is_rejected_and_the_file_is_named() {
    for tenth in [1, 3, 5, 7] {
        let copy = DataDirCopy::new();
        let wal = copy.wal();
        flip_bit(&wal, tenth, 10);
        let message = copy.expect_rejection();
        assert!(message.contains("cannot be opened") && message.contains("checksum"), "{message}");
        assert!(
            message.contains(&*wal.file_name().unwrap().to_string_lossy()) && message.contains("woad rejoin"),
            "{message}"
        );
    }
}

#[test]
fn torn_unacknowledged_last_record_is_tolerated() {
    let copy = DataDirCopy::new();
    let wal = copy.wal();
    // The last record was written by the state machine after the entry was synced, so the Raft log still has that
    // entry.
    let length = fs::metadata(&wal).unwrap().len();
    fs::OpenOptions::new().write(true).open(&wal).unwrap().set_len(length - 50).unwrap();
    copy.assert_intact();
}

#[test]
fn wal_truncated_into_acknowledged_data_is_rejected() {
    let copy = DataDirCopy::new();
    let wal = copy.wal();
    let length = fs::metadata(&wal).unwrap().len();
    fs::OpenOptions::new().write(true).open(&wal).unwrap().set_len(length / 2).unwrap();
    let message = copy.expect_rejection();
    assert!(message.contains("behind the sentinel") && message.contains("woad rejoin"), "{message}");
}

#[test]
fn missing_wal_is_rejected() {
    let copy = DataDirCopy::new();
    fs::remove_file(copy.wal()).unwrap();
    let message = copy.expect_rejection();
    assert!(message.contains("woad rejoin"), "{message}");
}

#[test]
fn flipped_bit_in_the_manifest_never_loses_a_record_silently() {
    let mut rejections = 0;
    for numerator in 0..20 {
        let copy = DataDirCopy::new();
        let manifest = copy.db_files(|name| name.starts_with("MANIFEST")).pop().unwrap();
        flip_bit(&manifest, numerator, 20);
        match copy.start() {
            Ok(running) => assert_eq!(running.count_items_and_stop(), ITEM_COUNT, "flipped at {numerator}/20"),
            Err(StartError::Damaged { reason }) => {
                rejections += 1;
                assert!(
                    reason.contains("MANIFEST") || reason.contains("sentinel") || reason.contains("db"),
                    "{reason}"
                );
            }
            Err(error) => panic!("flipped at {numerator}/20: {error:?}"),
        }
    }
    assert!(rejections > 10, "only {rejections} of 20 flipped bits were detected at startup");
}

#[test]
fn missing_current_file_is_rejected_before_an_empty_database_is_created() {
    let copy = DataDirCopy::new();
    let current = copy.path().join("db/CURRENT");
    fs::remove_file(&current).unwrap();
    let tables = copy.db_files(|name| name.ends_with(".sst"));
    let message = copy.expect_rejection();
    assert!(message.contains("db/CURRENT") && message.contains("woad rejoin"), "{message}");
    assert!(tables.iter().all(|table| table.exists()), "the table files must not be deleted");
}

#[test]
fn missing_sst_file_is_rejected_and_named() {
    let copy = DataDirCopy::new();
    let table = copy.db_files(|name| name.ends_with(".sst")).pop().unwrap();
    fs::remove_file(&table).unwrap();
    let message = copy.expect_rejection();
    assert!(message.contains(&*table.file_name().unwrap().to_string_lossy()), "{message}");
}

/// A read that hits corruption fails and takes the node out of service, even after a restart. It never reports a record
/// as absent, and no scan ends early without an error.
#[test]
fn flipped_bit_in_an_sst_file_never_reads_as_an_absent_record() {
    let mut fatal_errors = 0;
    let tables = DataDirCopy::new().db_files(|name| name.ends_with(".sst")).len();
    for (number, numerator) in (0..tables).flat_map(|table| [1, 3].map(|numerator| (table, numerator))) {
        let copy = DataDirCopy::new();
        let table = copy.db_files(|name| name.ends_with(".sst")).remove(number);
        flip_bit(&table, numerator, 8);
        let running = match copy.start() {
            Ok(running) => running,
            Err(StartError::Damaged { reason }) => {
                // RocksDB may blame the manifest for an SST file's properties.
                assert!(reason.contains(".sst") || reason.contains("MANIFEST"), "{reason}");
                continue;
            }
            Err(error) => panic!("{error:?}"),
        };
        let (absent, fatal_error) = running.runtime.block_on(async {
            let store = running.node.store();
            let mut absent = 0;
            for id in 0..ITEM_COUNT {
                // A local read: whatever state the node has reached, its result must be correct.
                if let Ok(None) = get(&store, Freshness::Local, id).await {
                    absent += 1;
                }
            }
            drop(running.node.state_digest());
            let fatal_error =
                tokio::time::timeout(Duration::from_secs(1), running.node.wait_for_fatal_error()).await.ok();
            running.node.shutdown().await;
            (absent, fatal_error)
        });
        if let Some(fatal_error) = fatal_error {
            assert!(matches!(&fatal_error, FatalError::Damaged(reason) if reason.contains(".sst")), "{fatal_error:?}");
            fatal_errors += 1;
            drop(running);
            let message = copy.expect_rejection();
            assert!(message.contains(".sst") && message.contains("woad rejoin"), "{message}");
        } else {
            assert_eq!(absent, 0, "table {number} flipped at {numerator}/8");
        }
    }
    assert!(fatal_errors > 0, "no read hit a flipped bit");
}
