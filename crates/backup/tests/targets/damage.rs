//! Tests packed objects: modified, truncated or swapped objects are rejected, and only the right keys decrypt them.

use std::io::Read as _;

use bytes::Bytes;
use proptest::prelude::*;
use woad_backup::{
    KeyRing, MAX_PLAIN, Manifest, Object, PackError, Packer, PartError, Segment, SegmentAbout, SegmentError,
    SignedError, open_part, open_segment, pack_segment,
};

use crate::world::{CLUSTER, about, keys, random};

fn pack(keys: &KeyRing, pieces: &[(&str, Vec<u8>)]) -> (Vec<Object>, Manifest) {
    let mut packer = Packer::new(keys, &[], about(10, 1000), 1, random()).unwrap();
    let mut objects = Vec::new();
    for (section, plain) in pieces {
        objects.extend(packer.write(section, plain).unwrap());
    }
    objects.extend(packer.finish().unwrap());
    let manifest = Manifest::parse(&objects.pop().unwrap().bytes).unwrap();
    (objects, manifest)
}

fn segment(keys: &KeyRing, plain: &[u8]) -> (Segment, Bytes) {
    let (cluster, version) = (CLUSTER.to_owned(), "0.1.0".to_owned());
    let (first_index, last_index, first_ms, last_ms) = (5, 9, 1000, 2000);
    let about = SegmentAbout {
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
    let object = pack_segment(keys, &[], about, plain, random()).unwrap();
    let name = object.name.strip_prefix("log/").unwrap().to_owned();
    let sealed_bytes = object.bytes.len() as u64;
    (Segment { cluster: CLUSTER.to_owned(), name, first_index, last_index, last_ms, sealed_bytes }, object.bytes)
}

fn opened(keys: &KeyRing, manifest: &Manifest, at: usize, sealed: &Bytes) -> Result<Vec<u8>, PartError> {
    let mut plain = Vec::new();
    open_part(keys, &manifest.parts[at], sealed.clone())?.read_to_end(&mut plain)?;
    Ok(plain)
}

fn changed(bytes: &Bytes, at: prop::sample::Index, cut: bool) -> Bytes {
    let at = at.index(bytes.len());
    let mut changed = bytes.to_vec();
    changed[at] ^= 1;
    if cut { bytes.slice(..at) } else { changed.into() }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_changed_segment_is_refused(plain in prop::collection::vec(any::<u8>(), 1..2000), at: prop::sample::Index, cut: bool) {
        let (segment, bytes) = segment(&keys(1), &plain);
        prop_assert_eq!(open_segment(&keys(1), &segment, &bytes).unwrap().1, plain);
        prop_assert!(open_segment(&keys(1), &segment, &changed(&bytes, at, cut)).is_err());
    }

    #[test]
    fn a_changed_part_or_manifest_is_refused(pieces in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..2000), 1..4), at: prop::sample::Index, cut: bool) {
        let pieces: Vec<_> = pieces.into_iter().zip(["a", "b", "a"]).map(|(plain, section)| (section, plain)).collect();
        let (parts, manifest) = pack(&keys(1), &pieces);
        for (number, part) in parts.iter().enumerate() {
            prop_assert_eq!(&opened(&keys(1), &manifest, number, &part.bytes).unwrap(), &pieces[number].1);
            prop_assert!(opened(&keys(1), &manifest, number, &changed(&part.bytes, at, cut)).is_err());
            let other = &parts[(number + 1) % parts.len()].bytes;
            prop_assert!(parts.len() == 1 || opened(&keys(1), &manifest, number, other).is_err());
        }
        let mut packer = Packer::new(&keys(1), &[], about(10, 1000), 1, random()).unwrap();
        packer.write("a", b"x").unwrap();
        let text = packer.finish().unwrap().pop().unwrap().bytes;
        let damaged = Manifest::parse(&changed(&text, at, cut)).and_then(|manifest| manifest.verify(&keys(1)));
        prop_assert!(damaged.is_err());
    }
}

#[test]
fn a_rotated_key_opens_what_was_before_and_the_old_one_nothing_new() {
    let old = keys(1);
    let new = KeyRing { sealing: keys(2).sealing, earlier: vec![old.sealing.clone()] };
    let before = (pack(&old, &[("a", vec![1])]), segment(&old, b"x"));
    let after = (pack(&new, &[("a", vec![1])]), segment(&new, b"x"));
    for ((parts, manifest), (segment, bytes)) in [&before, &after] {
        manifest.verify(&new).unwrap();
        assert_eq!(opened(&new, manifest, 0, &parts[0].bytes).unwrap(), [1]);
        open_segment(&new, segment, bytes).unwrap();
    }
    let ((parts, manifest), (segment, bytes)) = &after;
    assert!(matches!(manifest.verify(&old), Err(SignedError::OtherKey { .. })));
    assert!(opened(&old, manifest, 0, &parts[0].bytes).unwrap_err().to_string().contains("other keys"));
    assert!(matches!(open_segment(&old, segment, bytes), Err(SegmentError::Head(SignedError::OtherKey { .. }))));
}

#[test]
fn a_segment_under_another_name_is_refused() {
    let (mut segment, bytes) = segment(&keys(1), b"x");
    segment.first_index = 4;
    let error = open_segment(&keys(1), &segment, &bytes).unwrap_err();
    assert!(matches!(error, SegmentError::Name { first_index: 5, .. }), "{error}");
}

#[test]
fn a_newer_format_is_named() {
    let text = b"{\"format\":7,\"version\":\"9.1\",\"parts\":{}}\nAAAA\n";
    let error = Manifest::parse(&Bytes::from_static(text)).unwrap_err().to_string();
    assert!(error.contains("newer version of Woad (9.1)") && error.contains("format 7"), "{error}");
}

#[test]
fn parts_stay_small_enough_for_memory() {
    let piece = vec![0; usize::try_from(MAX_PLAIN).unwrap() / 2 + 1];
    let (parts, manifest) = pack(&keys(1), &[("a", piece.clone()), ("a", piece.clone())]);
    assert_eq!(parts.len(), 2);
    assert_eq!(manifest.parts.iter().map(|part| part.name.as_str()).collect::<Vec<_>>(), ["a-0001", "a-0002"]);

    let mut noise = vec![0; 17 * 1024 * 1024];
    aws_lc_rs::rand::fill(&mut noise).unwrap();
    assert_eq!(pack(&keys(1), &[("a", noise), ("a", vec![1])]).0.len(), 2);

    let mut packer = Packer::new(&keys(1), &[], about(10, 1000), 1, random()).unwrap();
    assert!(matches!(packer.write("a", &[piece.as_slice(), &piece].concat()), Err(PackError::Piece(_))));
    assert!(matches!(packer.write("a/b", b"x"), Err(PackError::Section(_))));
    assert!(matches!(packer.finish(), Err(PackError::Empty)));
}
