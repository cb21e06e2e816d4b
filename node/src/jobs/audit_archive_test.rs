//! Tests the archive job and the sweep with directories as backup targets.

use std::fs;

use raft_store_core::memory::MemoryStore;
use raft_store_core::{Read as _, Timestamp};
use tempfile::TempDir;
use woad_backup::{BackupKey, BackupKeyRing, BackupMetadata, BackupPacker, BackupTarget, BackupUpload, TargetAddress};
use woad_identity::Caller;
use woad_identity::cluster_settings::{self, BackupSchedule, ClusterSettings};
use woad_identity::events::audit::{self, archive::AuditChainStatus};

use super::*;
use crate::audit_archive::sweep;

const CHAIN: AuditChain = AuditChain::Cluster;

struct Fixture {
    memory: Arc<MemoryStore>,
    dir: TempDir,
}

impl Fixture {
    /// Creates a cluster `c1` with one archived part at the target `a`.
    async fn new() -> Self {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let fixture = Self { memory, dir: tempfile::tempdir().unwrap() };
        fixture.set_target("a").await;
        fixture.memory.run(|tx| archive::set_age(tx, &CHAIN, Some(1), &Caller::system())).unwrap();
        fixture.memory.set_now(Timestamp(10_000));
        assert_eq!(fixture.run_job("c1").await.parts, 1);
        fixture
    }

    fn open(&self, target: &str) -> BackupTarget {
        BackupTarget::open(&TargetAddress::Folder(self.dir.path().join(target)), None).unwrap()
    }

    async fn set_target(&self, target: &str) {
        let path = self.dir.path().join(target);
        fs::create_dir(&path).unwrap();
        self.open(target).ensure_marker().await.unwrap();
        let edit = |settings: &mut ClusterSettings| {
            settings.backup =
                Some(BackupSchedule { to: path.display().to_string(), ..BackupSchedule::with_defaults() });
        };
        self.memory.run(|tx| cluster_settings::update(tx, edit, None, &Caller::system())).unwrap().unwrap();
    }

    fn context(&self, cluster: &str) -> JobContext {
        JobContext { cluster_id: cluster.to_owned(), ..JobContext::for_test(&self.memory, NAME) }
    }

    /// Runs one round as the leader of a cluster with this ID.
    async fn run_job(&self, cluster: &str) -> AuditChainStatus {
        AuditArchiveJob::default().maintain(&self.context(cluster), &CHAIN).await.unwrap();
        self.memory.with_view(|view| archive::list_chains(view, cluster, &Caller::system())).unwrap().remove(0)
    }

    async fn count_objects(&self, target: &str, cluster: &str) -> usize {
        self.open(target).list_archive_objects(cluster).await.unwrap().len()
    }

    /// Writes a backup of `c1` at the current revision to the target `a`, and sweeps that target.
    async fn back_up_and_sweep(&self) {
        let target = self.open("a");
        let index = self.memory.with_view(|view| Ok(view.revision().0)).unwrap();
        let (cluster, version) = ("c1".to_owned(), "0.4.0".to_owned());
        let metadata =
            BackupMetadata { cluster, incarnation: 1, node: 1, version, level: 4, index, term: 1, time_ms: 1 };
        let keys = BackupKeyRing { current: BackupKey::from_secret(&[1; 32]).unwrap(), previous: Vec::new() };
        let mut packer = BackupPacker::new(&keys, &[], metadata, 1, [0; 8]).unwrap();
        assert!(packer.write("state", b"records").unwrap().is_none());
        let mut objects = packer.finish().unwrap();
        let manifest = objects.pop().unwrap();
        let mut upload = BackupUpload::begin(&target, "c1").await.unwrap();
        for part in objects {
            upload.put(part).await.unwrap();
        }
        upload.complete(manifest).await.unwrap();
        sweep(self.context("c1").store(), &target, "c1").await.unwrap();
    }
}

#[tokio::test]
async fn parts_are_copied_to_a_new_target_and_by_a_restored_cluster_and_the_originals_stay() {
    let fixture = Fixture::new().await;
    fixture.set_target("b").await;
    let (original, unmounted) = (fixture.dir.path().join("a"), fixture.dir.path().join("away"));
    fs::rename(&original, &unmounted).unwrap();
    let status = fixture.run_job("c1").await;
    assert!(status.has_parts_elsewhere && status.failures[0].contains("a/audit/c1/cluster/"), "{status:?}");
    assert_eq!(fixture.memory.with_view(archive::has_failures), Ok(true));

    fs::rename(&unmounted, &original).unwrap();
    for cluster in ["c1", "c2", "c0"] {
        assert!(!fixture.run_job(cluster).await.needs_attention(), "{cluster}");
        assert_eq!(fixture.count_objects("b", cluster).await, 1, "{cluster}");
    }
    assert_eq!((fixture.count_objects("a", "c1").await, fixture.count_objects("b", "c1").await), (1, 1));
}

#[tokio::test]
async fn replaced_object_is_deleted_once_no_backup_can_refer_to_it() {
    let fixture = Fixture::new().await;
    fixture.back_up_and_sweep().await;
    fixture.memory.run(|tx| audit::erase_event(tx, &CHAIN, 1, &Caller::system())).unwrap();
    fixture.run_job("c1").await;
    for _ in 0..2 {
        fixture.back_up_and_sweep().await;
        assert_eq!(fixture.count_objects("a", "c1").await, 2, "the first backup refers to the old object");
    }

    fs::remove_dir_all(fixture.dir.path().join("a/c1")).unwrap();
    fixture.back_up_and_sweep().await;
    assert_eq!(fixture.count_objects("a", "c1").await, 1);
    let part = fixture.memory.with_view(|view| archive::open_part(view, &CHAIN, 1)).unwrap().unwrap();
    let content = fixture.context("c1").download_part(&part).await.unwrap();
    assert!(part.pending_erasures.is_empty() && content.events[0].body.is_empty());
}
