//! Tests packed objects: modified, truncated or swapped objects are rejected, and only the right keys decrypt them.

use std::io::Read as _;

use bytes::Bytes;
use proptest::prelude::*;
use woad_backup::{
    BackupKeyRing, BackupManifest, BackupObject, BackupPacker, LogSegment, MAX_PLAINTEXT_BYTES, PackError, PartError,
    SegmentError, SegmentMetadata, SignedDocumentError, open_part, open_segment, pack_segment,
};

use crate::fixtures::{CLUSTER, backup_metadata, keys, random_suffix};

fn pack(keys: &BackupKeyRing, pieces: &[(&str, Vec<u8>)]) -> (Vec<BackupObject>, BackupManifest) {
    let mut packer = BackupPacker::new(keys, &[], backup_metadata(10, 1000), 1, random_suffix()).unwrap();
    let mut objects = Vec::new();
    for (section, plaintext) in pieces {
        objects.extend(packer.write(section, plaintext).unwrap());
    }
    objects.extend(packer.finish().unwrap());
    let manifest = BackupManifest::parse(&objects.pop().unwrap().bytes).unwrap();
    (objects, manifest)
}

fn segment(keys: &BackupKeyRing, plaintext: &[u8]) -> (LogSegment, Bytes) {
    let cluster = CLUSTER.to_owned();
    let version = "0.1.0".to_owned();
    let first_index = 5;
    let last_index = 9;
    let first_ms = 1000;
    let last_ms = 2000;
    let metadata = SegmentMetadata {
        cluster,
        incarnation: 1,
        node: 1,
        version,
        level: 1,
        first_index,
        last_index,
        term: 1,
        first_ms,
        last_ms,
    };
    let object = pack_segment(keys, &[], metadata, plaintext, random_suffix()).unwrap();
    let name = object.name.strip_prefix("log/").unwrap().to_owned();
    let sealed_bytes = object.bytes.len() as u64;
    (LogSegment { cluster: CLUSTER.to_owned(), name, first_index, last_index, last_ms, sealed_bytes }, object.bytes)
}

fn read_part(
    keys: &BackupKeyRing,
    manifest: &BackupManifest,
    index: usize,
    sealed: &Bytes,
) -> Result<Vec<u8>, PartError> {
    let mut plaintext = Vec::new();
    open_part(keys, &manifest.parts[index], sealed.clone())?.read_to_end(&mut plaintext)?;
    Ok(plaintext)
}

fn corrupt(bytes: &Bytes, index: prop::sample::Index, truncate: bool) -> Bytes {
    let index = index.index(bytes.len());
    let mut changed = bytes.to_vec();
    changed[index] ^= 1;
    if truncate { bytes.slice(..index) } else { changed.into() }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn modified_segment_is_rejected(plain in prop::collection::vec(any::<u8>(), 1..2000), index: prop::sample::Index, truncate: bool) {
        let (segment, bytes) = segment(&keys(1), &plain);
        prop_assert_eq!(open_segment(&keys(1), &segment, &bytes).unwrap().1, plain);
        prop_assert!(open_segment(&keys(1), &segment, &corrupt(&bytes, index, truncate)).is_err());
    }

    #[test]
    fn modified_part_or_manifest_is_rejected(pieces in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..2000), 1..4), index: prop::sample::Index, truncate: bool) {
        let pieces: Vec<_> = pieces.into_iter().zip(["a", "b", "a"]).map(|(plain, section)| (section, plain)).collect();
        let (parts, manifest) = pack(&keys(1), &pieces);
        for (number, part) in parts.iter().enumerate() {
            prop_assert_eq!(&read_part(&keys(1), &manifest, number, &part.bytes).unwrap(), &pieces[number].1);
            prop_assert!(read_part(&keys(1), &manifest, number, &corrupt(&part.bytes, index, truncate)).is_err());
            let other = &parts[(number + 1) % parts.len()].bytes;
            prop_assert!(parts.len() == 1 || read_part(&keys(1), &manifest, number, other).is_err());
        }
        let mut packer = BackupPacker::new(&keys(1), &[], backup_metadata(10, 1000), 1, random_suffix()).unwrap();
        packer.write("a", b"x").unwrap();
        let text = packer.finish().unwrap().pop().unwrap().bytes;
        let damaged = BackupManifest::parse(&corrupt(&text, index, truncate)).and_then(|manifest| manifest.verify(&keys(1)));
        prop_assert!(damaged.is_err());
    }
}

#[test]
fn rotated_key_ring_opens_old_objects_but_old_key_cannot_open_new_ones() {
    let old = keys(1);
    let new = BackupKeyRing { current: keys(2).current, previous: vec![old.current.clone()] };
    let before = (pack(&old, &[("a", vec![1])]), segment(&old, b"x"));
    let after = (pack(&new, &[("a", vec![1])]), segment(&new, b"x"));
    for ((parts, manifest), (segment, bytes)) in [&before, &after] {
        manifest.verify(&new).unwrap();
        assert_eq!(read_part(&new, manifest, 0, &parts[0].bytes).unwrap(), [1]);
        open_segment(&new, segment, bytes).unwrap();
    }
    let ((parts, manifest), (segment, bytes)) = &after;
    assert!(matches!(manifest.verify(&old), Err(SignedDocumentError::UnknownKey { .. })));
    assert!(read_part(&old, manifest, 0, &parts[0].bytes).unwrap_err().to_string().contains("other keys"));
    assert!(matches!(
        open_segment(&old, segment, bytes),
        Err(SegmentError::Header(SignedDocumentError::UnknownKey { .. }))
    ));
}

#[test]
fn segment_stored_under_another_name_is_rejected() {
    let (mut segment, bytes) = segment(&keys(1), b"x");
    segment.first_index = 4;
    let error = open_segment(&keys(1), &segment, &bytes).unwrap_err();
    assert!(matches!(error, SegmentError::NameMismatch { first_index: 5, .. }), "{error}");
}

#[test]
fn newer_format_is_reported_with_its_version() {
    let text = b"{\"format\":7,\"version\":\"9.1\",\"parts\":{}}\nAAAA\n";
    let error = BackupManifest::parse(&Bytes::from_static(text)).unwrap_err().to_string();
    assert!(error.contains("newer version of Woad (9.1)") && error.contains("format 7"), "{error}");
}

#[test]
fn parts_stay_small_enough_for_memory() {
    let piece = vec![0; usize::try_from(MAX_PLAINTEXT_BYTES).unwrap() / 2 + 1];
    let (parts, manifest) = pack(&keys(1), &[("a", piece.clone()), ("a", piece.clone())]);
    assert_eq!(parts.len(), 2);
    assert_eq!(manifest.parts.iter().map(|part| part.name.as_str()).collect::<Vec<_>>(), ["a-0001", "a-0002"]);

    let mut noise = vec![0; 17 * 1024 * 1024];
    aws_lc_rs::rand::fill(&mut noise).unwrap();
    assert_eq!(pack(&keys(1), &[("a", noise), ("a", vec![1])]).0.len(), 2);

    let mut packer = BackupPacker::new(&keys(1), &[], backup_metadata(10, 1000), 1, random_suffix()).unwrap();
    assert!(matches!(packer.write("a", &[piece.as_slice(), &piece].concat()), Err(PackError::InputTooLarge(_))));
    assert!(matches!(packer.write("a/b", b"x"), Err(PackError::InvalidSectionName(_))));
    assert!(matches!(packer.finish(), Err(PackError::Empty)));
}
