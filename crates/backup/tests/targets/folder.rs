//! Tests backups in a directory: creating, listing and verifying them, and reporting every kind of damage.

use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::Path;

use crate::world::{CLUSTER, about, backup, keys, plain, random};
use woad_backup::{
    Packer, Policy, SegmentAbout, Target, TargetErrorKind, Upload, UploadError, open_part, open_segment, pack_segment,
    prune, verify,
};

fn open(folder: &Path) -> Target {
    Target::open(&folder.to_str().unwrap().parse().unwrap(), None).unwrap()
}

#[tokio::test]
async fn a_backup_is_found_and_gives_its_bytes_back() {
    let folder = tempfile::tempdir().unwrap();
    let target = open(folder.path());
    let made = backup(&target, &keys(1), 10, 1000).await.unwrap();

    let catalogue = target.catalogue().await.unwrap();
    let life = catalogue.life(CLUSTER).unwrap();
    assert_eq!(life.backups.len(), 1);
    let found = &life.backups[0];
    assert_eq!(found.manifest.name, made.manifest.name);
    let mut heard = Vec::new();
    let manifest = verify(&target, found, &keys(1), |done, total| heard.push((done, total))).await.unwrap();
    assert_eq!(heard.last(), Some(&(found.sealed_bytes, found.sealed_bytes)));
    assert_eq!(manifest.about, about(10, 1000));

    let mut all = Vec::new();
    for part in &manifest.parts {
        let sealed = target.part(found, part).await.unwrap();
        std::io::copy(&mut open_part(&keys(1), part, sealed).unwrap(), &mut all).unwrap();
    }
    assert_eq!(all, [plain(0), plain(1), plain(2)].concat());
}

#[tokio::test]
async fn every_damage_is_named() {
    let folder = tempfile::tempdir().unwrap();
    let target = open(folder.path());
    backup(&target, &keys(1), 10, 1000).await.unwrap();
    let found = target.catalogue().await.unwrap().lives.remove(0).backups.remove(0);
    let place = folder.path().join(CLUSTER).join("full").join(&found.manifest.name);
    for name in ["people-0001", "groups-0001", "manifest"] {
        let path = place.join(name);
        let good = fs::read(&path).unwrap();
        let mut flipped = good.clone();
        flipped[good.len() / 2] ^= 1;
        for wrong in [Some(&good[..good.len() - 1]), Some(flipped.as_slice()), None] {
            match wrong {
                Some(bytes) => fs::write(&path, bytes).unwrap(),
                None => fs::remove_file(&path).unwrap(),
            }
            let life = target.catalogue().await.unwrap().lives.remove(0);
            let why = match life.backups.first() {
                Some(backup) => verify(&target, backup, &keys(1), |_, _| {}).await.unwrap_err().to_string(),
                None if life.damaged.is_empty() => format!("{} has no manifest", life.incomplete[0].name),
                None => format!("{} {}", life.damaged[0].name, life.damaged[0].why),
            };
            assert!(why.contains(&found.manifest.name) && why.contains(name), "{why}");
            fs::write(&path, &good).unwrap();
        }
    }
    verify(&target, &found, &keys(1), |_, _| {}).await.unwrap();
    let why = verify(&target, &found, &keys(2), |_, _| {}).await.unwrap_err().to_string();
    assert!(why.contains(keys(1).sealing.id()) && why.contains(keys(2).sealing.id()), "{why}");
}

#[tokio::test]
async fn an_unfinished_backup_counts_as_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let target = open(folder.path());
    let mut packer = Packer::new(&keys(1), &[], about(10, 1000), 1, random()).unwrap();
    assert!(packer.write("people", b"x").unwrap().is_none());
    let objects = packer.finish().unwrap();
    let mut upload = Upload::begin(&target, CLUSTER).await.unwrap();
    upload.put(objects[0].clone()).await.unwrap();
    let life = target.catalogue().await.unwrap().lives.remove(0);
    assert_eq!((life.backups.len(), life.incomplete.len()), (0, 1));

    // A part is deleted while the upload is in progress.
    fs::remove_file(folder.path().join(CLUSTER).join(&objects[0].name)).unwrap();
    let error = upload.complete(objects[1].clone()).await.unwrap_err();
    assert!(matches!(&error, UploadError::Part(name) if *name == objects[0].name), "{error}");
    assert!(target.catalogue().await.unwrap().lives.iter().all(|life| life.backups.is_empty()));
}

#[tokio::test]
async fn another_disk_than_yesterday_is_refused() {
    let disks = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let marks = [open(disks[0].path()).make_mark().await.unwrap(), open(disks[1].path()).make_mark().await.unwrap()];
    let kind = |error: woad_backup::TargetError| error.kind;

    let target = open(disks[0].path());
    target.expect_mark(Some(&marks[0])).await.unwrap();
    let error = open(disks[0].path()).expect_mark(Some(&marks[1])).await.unwrap_err();
    assert!(matches!(kind(error), TargetErrorKind::OtherMark { .. }));

    // The disk is unmounted while the target is open. Its empty mount point must be left untouched.
    fs::remove_file(disks[0].path().join("woad-backups.json")).unwrap();
    let error = Upload::begin(&target, CLUSTER).await.unwrap_err();
    assert!(matches!(error, UploadError::Target(error) if matches!(error.kind, TargetErrorKind::NoMark(_))));
    assert_eq!(fs::read_dir(disks[0].path()).unwrap().count(), 0);

    fs::write(disks[0].path().join("thesis.tex"), "").unwrap();
    let error = open(disks[0].path()).make_mark().await.unwrap_err();
    assert!(error.to_string().contains("thesis.tex"), "{error}");
    let error = open(&disks[0].path().join("none")).make_mark().await.unwrap_err();
    assert!(matches!(kind(error), TargetErrorKind::NoFolder));
}

#[tokio::test]
async fn two_first_backups_at_once_share_a_mark() {
    let folder = tempfile::tempdir().unwrap();
    let targets = [open(folder.path()), open(folder.path())];
    let (ours, theirs) = (keys(1), keys(1));
    let (one, other) = tokio::join!(backup(&targets[0], &ours, 10, 1000), backup(&targets[1], &theirs, 10, 1000));
    assert_ne!(one.unwrap().manifest.name, other.unwrap().manifest.name);
    assert_eq!(targets[0].make_mark().await.unwrap(), targets[1].make_mark().await.unwrap());
    assert_eq!(targets[0].catalogue().await.unwrap().lives[0].backups.len(), 2);
}

#[tokio::test]
async fn failed_runs_push_no_good_backup_out() {
    let folder = tempfile::tempdir().unwrap();
    let target = open(folder.path());
    for index in [1, 2, 3, 4, 5, 6] {
        if (3..=5).contains(&index) {
            let mut packer = Packer::new(&keys(1), &[], about(index, index * 1000), 1, random()).unwrap();
            packer.write("people", b"x").unwrap();
            let first = packer.finish().unwrap().remove(0);
            Upload::begin(&target, CLUSTER).await.unwrap().put(first).await.unwrap();
        } else {
            backup(&target, &keys(1), index, index * 1000).await.unwrap();
        }
    }
    let policy = Policy { keep: Some(2), keep_for_ms: None };
    let pruned = prune(&target, CLUSTER, policy, &keys(1), None).await.unwrap();
    // The failed uploads are recent, so they might still be in progress.
    assert_eq!((pruned.removed.len(), pruned.spared.len()), (1, 5));
    let life = target.catalogue().await.unwrap().lives.remove(0);
    assert_eq!(life.backups.iter().map(|backup| backup.manifest.about.index).collect::<Vec<_>>(), [2, 6]);
    for backup in &life.backups {
        verify(&target, backup, &keys(1), |_, _| {}).await.unwrap();
    }
    let folders = fs::read_dir(folder.path().join(CLUSTER).join("full")).unwrap().count();
    assert_eq!(folders, 5);
}

#[tokio::test]
async fn segments_tell_the_last_moment_that_can_be_restored() {
    let folder = tempfile::tempdir().unwrap();
    let target = open(folder.path());
    backup(&target, &keys(1), 10, 1000).await.unwrap();
    for (first_index, last_index) in [(11, 20), (21, 21), (30, 40)] {
        let (cluster, version, last_ms) = (CLUSTER.to_owned(), String::new(), last_index * 1000);
        let (incarnation, node, level, term, first_ms) = (1, 1, 1, 1, first_index * 1000);
        let about = SegmentAbout {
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
        let segment = pack_segment(&keys(1), &[], about, b"entries", random()).unwrap();
        target.put_segment(CLUSTER, segment).await.unwrap();
    }
    let life = target.catalogue().await.unwrap().lives.remove(0);
    assert_eq!(life.restorable_until(), Some(21_000));
    let chain = life.chain(10);
    assert_eq!(chain.hole.map(|hole| (hole.after_index, hole.before_index)), Some((21, 30)));
    let bytes = target.segment(chain.segments[0]).await.unwrap();
    assert_eq!(open_segment(&keys(1), chain.segments[0], &bytes).unwrap().1, b"entries");
}

#[tokio::test]
async fn files_belong_to_the_folders_owner_alone() {
    let folder = tempfile::tempdir().unwrap();
    // Only root can change a directory's owner. For other users it stays their own.
    let _ = chown(folder.path(), Some(12345), Some(12345));
    let owner = fs::metadata(folder.path()).unwrap().uid();
    let made = backup(&open(folder.path()), &keys(1), 10, 1000).await.unwrap();
    let backup = folder.path().join(CLUSTER).join("full").join(made.manifest.name);
    for (path, mode) in [(backup.join("manifest"), 0o600), (backup, 0o700), (folder.path().join(CLUSTER), 0o700)] {
        let found = fs::metadata(&path).unwrap();
        assert_eq!((found.uid(), found.mode() & 0o7777), (owner, mode), "{}", path.display());
    }
}
