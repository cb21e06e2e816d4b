//! Tests the write-ahead log after a power failure, which leaves all synced data and any part of the unsynced data.

use std::fs;
use std::io::Write as _;

use raft_store::recovery::survey;

use crate::data_dir::{DataDirCopy, flip_bit};

/// The size of a block of RocksDB's write-ahead log.
const WAL_BLOCK_BYTES: usize = 32 * 1024;
/// The size of a record header in the write-ahead log.
const WAL_HEADER_BYTES: usize = 7;
/// The size of a sentinel slot.
const SLOT_BYTES: usize = 4096;
/// The offset of the record in a sentinel slot, in bytes.
const RECORD_OFFSET: usize = 16;

fn boot_id() -> String {
    fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap().trim().to_owned()
}

/// Rewrites the sentinel as if the directory had been written under another boot ID or, with `None`, by a version that
/// did not record one.
fn set_sentinel_boot_id(copy: &DataDirCopy, boot: Option<&str>) {
    let file = copy.path().join("sentinel");
    let mut slots = fs::read(&file).unwrap();
    for slot in slots.chunks_mut(SLOT_BYTES) {
        let length = u32::from_be_bytes(slot[8..12].try_into().unwrap()) as usize;
        let mut body = slot[RECORD_OFFSET..RECORD_OFFSET + length].to_vec();
        // Field 8, a string of 36 characters.
        let field = [&[0x42, 36][..], boot_id().as_bytes()].concat();
        let offset =
            body.windows(field.len()).position(|bytes| bytes == field).expect("the sentinel must record the boot ID");
        let other = boot.map_or_else(Vec::new, |boot| [&[0x42, 36][..], boot.as_bytes()].concat());
        body.splice(offset..offset + field.len(), other);
        let length = u32::try_from(body.len()).unwrap().to_be_bytes();
        let checksum = crc32c::crc32c_append(crc32c::crc32c(&length), &body).to_be_bytes();
        let record = [&slot[..8], &length, &checksum, &body].concat();
        slot.fill(0);
        slot[..record.len()].copy_from_slice(&record);
    }
    fs::write(file, slots).unwrap();
}

const OTHER_BOOT_ID: Option<&str> = Some("00000000-0000-4000-8000-000000000000");

fn wal_fragment(kind: u8, length: usize) -> Vec<u8> {
    let body = vec![7; length];
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&[kind]), &body);
    let masked = checksum.rotate_right(15).wrapping_add(0xa282_ead8).to_le_bytes();
    [&masked[..], &u16::try_from(length).unwrap().to_le_bytes(), &[kind], &body].concat()
}

/// Builds a record that was being written when the power failed. It was never acknowledged, and spans three blocks.
fn unsynced_record(written: usize) -> Vec<u8> {
    let rest = WAL_BLOCK_BYTES - written % WAL_BLOCK_BYTES;
    // If the rest of the block is too short for a header, it is padded.
    let first = if rest < WAL_HEADER_BYTES { vec![0; rest] } else { Vec::new() };
    let block_space = if rest < WAL_HEADER_BYTES { WAL_BLOCK_BYTES } else { rest };
    [
        first,
        wal_fragment(2, block_space - WAL_HEADER_BYTES),
        wal_fragment(3, WAL_BLOCK_BYTES - WAL_HEADER_BYTES),
        wal_fragment(4, WAL_BLOCK_BYTES / 2),
    ]
    .concat()
}

type TearFn = fn(&mut Vec<u8>);

/// The forms in which the unsynced record may be on disk.
const TORN_TAILS: [(&str, TearFn); 4] = [
    ("it is cut", |tail| tail.truncate(tail.len() - 5_000)),
    ("its end is zeros", |tail| {
        let from = tail.len() - 8_192;
        tail[from..].fill(0);
    }),
    ("a page is zeros, later ones are there", |tail| {
        let from = tail.len() - WAL_BLOCK_BYTES;
        tail[from..from + 4_096].fill(0);
    }),
    ("a block is zeros", |tail| {
        let from = tail.len() - WAL_BLOCK_BYTES / 2 - WAL_HEADER_BYTES - WAL_BLOCK_BYTES;
        tail[from..from + WAL_BLOCK_BYTES].fill(0);
    }),
];

fn copy_with_torn_tail(tear: TearFn) -> DataDirCopy {
    let copy = DataDirCopy::new();
    let wal = copy.wal();
    let mut tail = unsynced_record(usize::try_from(fs::metadata(&wal).unwrap().len()).unwrap());
    tear(&mut tail);
    fs::OpenOptions::new().append(true).open(wal).unwrap().write_all(&tail).unwrap();
    copy
}

#[test]
fn node_starts_after_a_power_failure_with_any_unsynced_wal_tail() {
    for (case, tear) in TORN_TAILS {
        for boot in [OTHER_BOOT_ID, None] {
            eprintln!("{case}, {boot:?}");
            let copy = copy_with_torn_tail(tear);
            set_sentinel_boot_id(&copy, boot);
            copy.assert_intact();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_a_torn_wal_tail_can_be_the_survivor_of_a_lost_quorum() {
    for (case, tear) in TORN_TAILS {
        let copy = copy_with_torn_tail(tear);
        set_sentinel_boot_id(&copy, OTHER_BOOT_ID);
        let report = survey(copy.options()).await;
        assert!(report.is_ok_and(|report| report.is_voter && report.last_index > 30), "{case}");
    }
}

#[test]
fn without_a_reboot_any_tail_other_than_a_truncated_record_is_corruption() {
    for (case, tear) in &TORN_TAILS[1..] {
        let message = copy_with_torn_tail(*tear).expect_rejection();
        assert!(message.contains("cannot be opened") && message.contains("woad rejoin"), "{case}: {message}");
    }
}

/// RocksDB would drop everything after the corruption.
#[test]
fn corrupt_synced_data_is_rejected_after_a_power_failure_and_the_wal_is_unchanged() {
    for tenth in [1, 5, 9] {
        let copy = DataDirCopy::new();
        set_sentinel_boot_id(&copy, OTHER_BOOT_ID);
        let wal = copy.wal();
        flip_bit(&wal, tenth, 10);
        let before = fs::read(&wal).unwrap();
        let message = copy.expect_rejection();
        assert!(message.contains(&*wal.display().to_string()) && message.contains("woad rejoin"), "{message}");
        assert_eq!(before, fs::read(&wal).unwrap());
    }
}

#[test]
fn first_start_records_the_current_boot_id() {
    let copy = DataDirCopy::new();
    set_sentinel_boot_id(&copy, OTHER_BOOT_ID);
    copy.assert_intact();
    let sentinel = fs::read(copy.path().join("sentinel")).unwrap();
    let id = boot_id();
    assert!(sentinel.windows(id.len()).any(|bytes| bytes == id.as_bytes()));
}
