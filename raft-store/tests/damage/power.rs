//! Tests the write-ahead log after a power failure, which leaves all synced data and any part of the unsynced data.

use std::fs;
use std::io::Write as _;

use raft_store::recovery::survey;

use crate::lives::{Copy, flip};

/// Sizes of a block of RocksDB's write-ahead log and of a record header, in bytes.
const BLOCK: usize = 32 * 1024;
const HEAD: usize = 7;
/// Size of a sentinel slot, and the offset of its record, in bytes.
const SLOT: usize = 4096;
const RECORD: usize = 16;

fn boot_id() -> String {
    fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap().trim().to_owned()
}

/// Rewrites the sentinel as if the directory had been written under another boot ID or, with `None`, by a version that
/// did not record one.
fn written_under(copy: &Copy, boot: Option<&str>) {
    let file = copy.path().join("sentinel");
    let mut slots = fs::read(&file).unwrap();
    for slot in slots.chunks_mut(SLOT) {
        let length = u32::from_be_bytes(slot[8..12].try_into().unwrap()) as usize;
        let mut body = slot[RECORD..RECORD + length].to_vec();
        // Field 8, a string of 36 characters.
        let field = [&[0x42, 36][..], boot_id().as_bytes()].concat();
        let at = body.windows(field.len()).position(|bytes| bytes == field).expect("the kernel's run is noted");
        let other = boot.map_or_else(Vec::new, |boot| [&[0x42, 36][..], boot.as_bytes()].concat());
        body.splice(at..at + field.len(), other);
        let length = u32::try_from(body.len()).unwrap().to_be_bytes();
        let checksum = crc32c::crc32c_append(crc32c::crc32c(&length), &body).to_be_bytes();
        let record = [&slot[..8], &length, &checksum, &body].concat();
        slot.fill(0);
        slot[..record.len()].copy_from_slice(&record);
    }
    fs::write(file, slots).unwrap();
}

const ANOTHER: Option<&str> = Some("00000000-0000-4000-8000-000000000000");

fn fragment(kind: u8, length: usize) -> Vec<u8> {
    let body = vec![7; length];
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&[kind]), &body);
    let masked = checksum.rotate_right(15).wrapping_add(0xa282_ead8).to_le_bytes();
    [&masked[..], &u16::try_from(length).unwrap().to_le_bytes(), &[kind], &body].concat()
}

/// Builds a record that was being written when the power failed. It was never acknowledged, and spans three blocks.
fn unsynced(written: usize) -> Vec<u8> {
    let rest = BLOCK - written % BLOCK;
    // If the rest of the block is too short for a header, it is padded.
    let first = if rest < HEAD { vec![0; rest] } else { Vec::new() };
    let room = if rest < HEAD { BLOCK } else { rest };
    [first, fragment(2, room - HEAD), fragment(3, BLOCK - HEAD), fragment(4, BLOCK / 2)].concat()
}

type Tear = fn(&mut Vec<u8>);

/// The forms in which the unsynced record may be on disk.
const TORN: [(&str, Tear); 4] = [
    ("it is cut", |tail| tail.truncate(tail.len() - 5_000)),
    ("its end is zeros", |tail| {
        let from = tail.len() - 8_192;
        tail[from..].fill(0);
    }),
    ("a page is zeros, later ones are there", |tail| {
        let from = tail.len() - BLOCK;
        tail[from..from + 4_096].fill(0);
    }),
    ("a block is zeros", |tail| {
        let from = tail.len() - BLOCK / 2 - HEAD - BLOCK;
        tail[from..from + BLOCK].fill(0);
    }),
];

fn torn(tear: Tear) -> Copy {
    let copy = Copy::new();
    let wal = copy.wal();
    let mut tail = unsynced(usize::try_from(fs::metadata(&wal).unwrap().len()).unwrap());
    tear(&mut tail);
    fs::OpenOptions::new().append(true).open(wal).unwrap().write_all(&tail).unwrap();
    copy
}

#[test]
fn after_a_power_cut_a_node_starts_whatever_the_unsynced_end_of_its_log_is() {
    for (what, tear) in TORN {
        for boot in [ANOTHER, None] {
            eprintln!("{what}, {boot:?}");
            let copy = torn(tear);
            written_under(&copy, boot);
            copy.is_whole();
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn such_a_node_can_be_the_survivor_of_a_lost_quorum() {
    for (what, tear) in TORN {
        let copy = torn(tear);
        written_under(&copy, ANOTHER);
        let found = survey(copy.options()).await;
        assert!(found.is_ok_and(|found| found.votes && found.last_index > 30), "{what}");
    }
}

#[test]
fn while_the_kernel_lives_on_an_end_that_is_no_short_record_is_damage() {
    for (what, tear) in &TORN[1..] {
        let said = torn(*tear).refused();
        assert!(said.contains("does not open") && said.contains("woad rejoin"), "{what}: {said}");
    }
}

/// RocksDB would drop everything after the corruption.
#[test]
fn damage_to_what_was_synced_is_refused_after_a_power_cut_too_and_the_log_left_as_it_is() {
    for tenth in [1, 5, 9] {
        let copy = Copy::new();
        written_under(&copy, ANOTHER);
        let wal = copy.wal();
        flip(&wal, tenth, 10);
        let before = fs::read(&wal).unwrap();
        let said = copy.refused();
        assert!(said.contains(&*wal.display().to_string()) && said.contains("woad rejoin"), "{said}");
        assert_eq!(before, fs::read(&wal).unwrap());
    }
}

#[test]
fn from_its_first_start_on_the_folder_is_of_this_run_of_the_kernel() {
    let copy = Copy::new();
    written_under(&copy, ANOTHER);
    copy.is_whole();
    let sentinel = fs::read(copy.path().join("sentinel")).unwrap();
    let id = boot_id();
    assert!(sentinel.windows(id.len()).any(|bytes| bytes == id.as_bytes()));
}
