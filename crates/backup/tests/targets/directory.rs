//! Tests backups in a directory: creating, listing and verifying them, and reporting every kind of damage.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::Path;

use crate::fixtures::{CLUSTER, backup_metadata, create_backup, keys, plaintext, random_suffix};
use woad_backup::{
    BackupPacker, BackupTarget, BackupUpload, RetentionPolicy, SegmentMetadata, TargetErrorKind, UploadError,
    open_part, open_segment, pack_segment, prune, verify,
};

fn open_target(dir: &Path) -> BackupTarget {
    BackupTarget::open(&dir.to_str().unwrap().parse().unwrap(), None).unwrap()
}

#[tokio::test]
async fn backup_is_listed_and_its_content_can_be_read() {
    let dir = tempfile::tempdir().unwrap();
    let target = open_target(dir.path());
    let created = create_backup(&target, &keys(1), 10, 1000).await.unwrap();

    let catalogue = target.load_catalogue().await.unwrap();
    let incarnation = catalogue.find_incarnation(CLUSTER).unwrap();
    assert_eq!(incarnation.backups.len(), 1);
    let backup = &incarnation.backups[0];
    assert_eq!(backup.manifest.name, created.manifest.name);
    let mut progress = Vec::new();
    let manifest = verify(&target, backup, &keys(1), |done, total| progress.push((done, total))).await.unwrap();
    assert_eq!(progress.last(), Some(&(backup.sealed_bytes, backup.sealed_bytes)));
    assert_eq!(manifest.metadata, backup_metadata(10, 1000));

    let mut contents = Vec::new();
    for part in &manifest.parts {
        let sealed = target.read_part(backup, part).await.unwrap();
        std::io::copy(&mut open_part(&keys(1), part, sealed).unwrap(), &mut contents).unwrap();
    }
    assert_eq!(contents, [plaintext(0), plaintext(1), plaintext(2)].concat());
}

#[tokio::test]
async fn every_kind_of_damage_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let target = open_target(dir.path());
    create_backup(&target, &keys(1), 10, 1000).await.unwrap();
    let listed_backup = target.load_catalogue().await.unwrap().incarnations.remove(0).backups.remove(0);
    let backup_dir = dir.path().join(CLUSTER).join("full").join(&listed_backup.manifest.name);
    for name in ["users-0001", "groups-0001", "manifest"] {
        let path = backup_dir.join(name);
        let intact_bytes = fs::read(&path).unwrap();
        let mut flipped = intact_bytes.clone();
        flipped[intact_bytes.len() / 2] ^= 1;
        for damaged_bytes in [Some(&intact_bytes[..intact_bytes.len() - 1]), Some(flipped.as_slice()), None] {
            match damaged_bytes {
                Some(bytes) => fs::write(&path, bytes).unwrap(),
                None => fs::remove_file(&path).unwrap(),
            }
            let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
            let reason = match incarnation.backups.first() {
                Some(backup) => verify(&target, backup, &keys(1), |_, _| {}).await.unwrap_err().to_string(),
                None if incarnation.damaged.is_empty() => format!("{} has no manifest", incarnation.incomplete[0].name),
                None => format!("{} {}", incarnation.damaged[0].name, incarnation.damaged[0].reason),
            };
            assert!(reason.contains(&listed_backup.manifest.name) && reason.contains(name), "{reason}");
            fs::write(&path, &intact_bytes).unwrap();
        }
    }
    verify(&target, &listed_backup, &keys(1), |_, _| {}).await.unwrap();
    let reason = verify(&target, &listed_backup, &keys(2), |_, _| {}).await.unwrap_err().to_string();
    assert!(reason.contains(keys(1).current.id()) && reason.contains(keys(2).current.id()), "{reason}");
}

#[tokio::test]
async fn unfinished_backup_does_not_count_as_a_backup() {
    let dir = tempfile::tempdir().unwrap();
    let target = open_target(dir.path());
    let mut packer = BackupPacker::new(&keys(1), &[], backup_metadata(10, 1000), 1, random_suffix()).unwrap();
    assert!(packer.write("users", b"x").unwrap().is_none());
    let objects = packer.finish().unwrap();
    let mut upload = BackupUpload::begin(&target, CLUSTER).await.unwrap();
    upload.put(objects[0].clone()).await.unwrap();
    let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!((incarnation.backups.len(), incarnation.incomplete.len()), (0, 1));

    // A part is deleted while the upload is in progress.
    fs::remove_file(dir.path().join(CLUSTER).join(&objects[0].name)).unwrap();
    let error = upload.complete(objects[1].clone()).await.unwrap_err();
    assert!(matches!(&error, UploadError::PartMissing(name) if *name == objects[0].name), "{error}");
    assert!(
        target.load_catalogue().await.unwrap().incarnations.iter().all(|incarnation| incarnation.backups.is_empty())
    );
}

#[tokio::test]
async fn swapped_disk_is_rejected() {
    let disks = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let markers = [
        open_target(disks[0].path()).ensure_marker().await.unwrap(),
        open_target(disks[1].path()).ensure_marker().await.unwrap(),
    ];
    let error_kind = |error: woad_backup::TargetError| error.kind;

    let target = open_target(disks[0].path());
    target.expect_marker(Some(&markers[0])).await.unwrap();
    let error = open_target(disks[0].path()).expect_marker(Some(&markers[1])).await.unwrap_err();
    assert!(matches!(error_kind(error), TargetErrorKind::MarkerMismatch { .. }));

    // The disk is unmounted while the target is open. Its empty mount point must be left untouched.
    fs::remove_file(disks[0].path().join("woad-backups.json")).unwrap();
    let error = BackupUpload::begin(&target, CLUSTER).await.unwrap_err();
    assert!(matches!(error, UploadError::Target(error) if matches!(error.kind, TargetErrorKind::MarkerNotFound(_))));
    assert_eq!(fs::read_dir(disks[0].path()).unwrap().count(), 0);

    fs::write(disks[0].path().join("thesis.tex"), "").unwrap();
    let error = open_target(disks[0].path()).ensure_marker().await.unwrap_err();
    assert!(error.to_string().contains("thesis.tex"), "{error}");
    let error = open_target(&disks[0].path().join("none")).ensure_marker().await.unwrap_err();
    assert!(matches!(error_kind(error), TargetErrorKind::DirectoryNotFound));
}

#[tokio::test]
async fn concurrent_first_backups_share_a_marker() {
    let dir = tempfile::tempdir().unwrap();
    let targets = [open_target(dir.path()), open_target(dir.path())];
    let ours = keys(1);
    let theirs = keys(1);
    let (one, other) =
        tokio::join!(create_backup(&targets[0], &ours, 10, 1000), create_backup(&targets[1], &theirs, 10, 1000));
    assert_ne!(one.unwrap().manifest.name, other.unwrap().manifest.name);
    assert_eq!(targets[0].ensure_marker().await.unwrap(), targets[1].ensure_marker().await.unwrap());
    assert_eq!(targets[0].load_catalogue().await.unwrap().incarnations[0].backups.len(), 2);
}

#[tokio::test]
async fn failed_backups_do_not_displace_good_ones() {
    let dir = tempfile::tempdir().unwrap();
    let target = open_target(dir.path());
    for index in [1, 2, 3, 4, 5, 6] {
        if (3..=5).contains(&index) {
            let mut packer =
                BackupPacker::new(&keys(1), &[], backup_metadata(index, index * 1000), 1, random_suffix()).unwrap();
            packer.write("users", b"x").unwrap();
            let first = packer.finish().unwrap().remove(0);
            BackupUpload::begin(&target, CLUSTER).await.unwrap().put(first).await.unwrap();
        } else {
            create_backup(&target, &keys(1), index, index * 1000).await.unwrap();
        }
    }
    let policy = RetentionPolicy { keep: Some(2), keep_for_ms: None };
    let pruned = prune(&target, CLUSTER, policy, &keys(1), None).await.unwrap();
    // The failed uploads are recent, so they might still be in progress.
    assert_eq!((pruned.removed.len(), pruned.kept.len()), (1, 5));
    let incarnation = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!(incarnation.backups.iter().map(|backup| backup.manifest.metadata.index).collect::<Vec<_>>(), [2, 6]);
    for backup in &incarnation.backups {
        verify(&target, backup, &keys(1), |_, _| {}).await.unwrap();
    }
    let folders = fs::read_dir(dir.path().join(CLUSTER).join("full")).unwrap().count();
    assert_eq!(folders, 5);
}

#[tokio::test]
async fn segments_determine_the_latest_restorable_time() {
    let dir = tempfile::tempdir().unwrap();
    let target = open_target(dir.path());
    create_backup(&target, &keys(1), 10, 1000).await.unwrap();
    for (first_index, last_index) in [(11, 20), (21, 21), (30, 40)] {
        let cluster = CLUSTER.to_owned();
        let version = String::new();
        let last_ms = last_index * 1000;
        let incarnation = 1;
        let node = 1;
        let level = 1;
        let term = 1;
        let first_ms = first_index * 1000;
        let metadata = SegmentMetadata {
            cluster,
            incarnation,
            node,
            version,
            level,
            first_index,
            last_index,
            term,
            first_ms,
            last_ms,
        };
        let segment = pack_segment(&keys(1), &[], metadata, b"entries", random_suffix()).unwrap();
        target.put_segment(CLUSTER, segment).await.unwrap();
    }
    let incarnation_backups = target.load_catalogue().await.unwrap().incarnations.remove(0);
    assert_eq!(incarnation_backups.restorable_until(), Some(21_000));
    let chain = incarnation_backups.segments_after(10);
    assert_eq!(chain.gap.map(|hole| (hole.after_index, hole.before_index)), Some((21, 30)));
    let bytes = target.read_segment(chain.segments[0]).await.unwrap();
    assert_eq!(open_segment(&keys(1), chain.segments[0], &bytes).unwrap().1, b"entries");
}

#[tokio::test]
async fn files_are_private_to_the_directory_owner() {
    let dir = tempfile::tempdir().unwrap();
    // Only root can change a directory's owner. For other users it stays their own.
    let _ = chown(dir.path(), Some(12345), Some(12345));
    let owner = fs::metadata(dir.path()).unwrap().uid();
    let created = create_backup(&open_target(dir.path()), &keys(1), 10, 1000).await.unwrap();
    let backup = dir.path().join(CLUSTER).join("full").join(created.manifest.name);
    for (path, mode) in [(backup.join("manifest"), 0o600), (backup, 0o700), (dir.path().join(CLUSTER), 0o700)] {
        let metadata = fs::metadata(&path).unwrap();
        assert_eq!((metadata.uid(), metadata.mode() & 0o7777), (owner, mode), "{}", path.display());
    }
}
