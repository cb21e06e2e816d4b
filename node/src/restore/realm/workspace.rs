//! The temporary directory in which the states of a realm's restore are built.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};

use http_body_util::BodyExt as _;
use raft_store::recovery::restore::RestoreSession;
use raft_store::recovery::{RebuiltState, RecoveryStepsFn};
use raft_store::trust::ClusterKey;
use tempfile::TempDir;
use woad_admin::restore_api::{CREATE_BACKUP, CreateBackupRequest};
use woad_backup::stream::{BackupFrame, FrameReader};
use woad_backup::{BackupKeyRing, BackupTarget, BackupUpload, TargetAddress};
use woad_identity::RealmId;
use woad_identity::restore::single_realm::RealmFilter;

use super::node_client::{NodeClient, NodeRequest};
use crate::config::Config;
use crate::restore::parse_restore_point::RestorePoint;
use crate::restore::plan::{self, ReplayPath, ReplayPlanError};
use crate::restore::rebuild_states::load_state;
use crate::restore::{RestoreCommandError, key_ring};
use crate::store::StoreOptions;

/// The number of attempts to copy the running cluster's state, in case its node restarts meanwhile.
const MAX_COPY_ATTEMPTS: u32 = 3;

/// A directory that only this user can read, and that is removed when the value is dropped.
pub(super) struct Workspace {
    realm: RealmId,
    cluster_keys: Vec<ClusterKey>,
    pub(super) keys: BackupKeyRing,
    session: RestoreSession,
    used_names: AtomicU32,
    dir: TempDir,
}

impl Workspace {
    pub(super) fn create(
        config: &Config,
        realm: &RealmId,
        cluster_keys: Vec<ClusterKey>,
    ) -> Result<Self, RestoreCommandError> {
        let created =
            tempfile::Builder::new().prefix("woad-restore-").permissions(Permissions::from_mode(0o700)).tempdir();
        let dir = created.map_err(RestoreCommandError::io(std::env::temp_dir().display()))?;
        let options =
            StoreOptions { data_dir: dir.path().join("states"), cluster_key_file: None, ..StoreOptions::from(config) };
        let (session, keys) = (RestoreSession::begin(options.into())?, key_ring(&cluster_keys)?);
        Ok(Self { realm: realm.clone(), cluster_keys, keys, session, used_names: AtomicU32::new(0), dir })
    }

    pub(super) fn path(&self) -> &Path {
        self.dir.path()
    }

    fn next_name(&self) -> String {
        format!("state-{}", self.used_names.fetch_add(1, Ordering::Relaxed))
    }

    /// Rebuilds a state from a backup and its log, up to `until`.
    pub(super) async fn load(
        &self,
        target: &BackupTarget,
        path: &ReplayPath<'_>,
        until: Option<RestorePoint>,
    ) -> Result<RebuiltState, RestoreCommandError> {
        let state = load_state(self.session.load_named(&self.next_name())?, target, path, until, &self.keys).await?;
        state.unseal(&self.cluster_keys)?;
        Ok(state)
    }

    /// Removes the other realms from a state.
    pub(super) fn isolate(&self, state: &RebuiltState) -> Result<(), RestoreCommandError> {
        let filter = RealmFilter::new(&self.realm);
        Ok(tokio::task::block_in_place(|| state.remove_records(|key, value| filter.is_unrelated(key, value)))?)
    }

    /// Runs the steps of a restore on a copy of `point`.
    pub(super) fn rehearse(
        &self,
        point: &RebuiltState,
        last: &RebuiltState,
        incarnation: u64,
        steps: RecoveryStepsFn<'_>,
    ) -> Result<RebuiltState, RestoreCommandError> {
        Ok(self.session.rehearse(&self.next_name(), point, last, incarnation, steps)?)
    }

    /// Copies the realm's current state from the running cluster, through a backup that is not kept.
    pub(super) async fn copy_running_state(
        &self,
        node: &NodeClient,
        cluster: &str,
    ) -> Result<RebuiltState, RestoreCommandError> {
        let dir = self.path().join("running");
        let mut attempts = 0;
        let target = loop {
            let _ = fs::remove_dir_all(&dir);
            fs::create_dir(&dir).map_err(RestoreCommandError::io(dir.display()))?;
            let target = BackupTarget::open(&TargetAddress::Folder(dir.clone()), None)?;
            attempts += 1;
            match download_backup(node, cluster, &target).await {
                Err(RestoreCommandError::UnusablePart(_)) if attempts < MAX_COPY_ATTEMPTS => {}
                result => break result.map(|()| target)?,
            }
        };
        let catalogue = target.load_catalogue().await?;
        let plan = match plan::build_plan(plan::find_incarnation(&catalogue, None, cluster)?, None, &self.keys) {
            Err(ReplayPlanError::WrongKey { .. }) => return Err(RestoreCommandError::OtherBundle(self.realm.clone())),
            plan => plan?,
        };
        let state = self.load(&target, &plan.to_restore_point, None).await?;
        self.isolate(&state)?;
        Ok(state)
    }
}

async fn download_backup(node: &NodeClient, cluster: &str, target: &BackupTarget) -> Result<(), RestoreCommandError> {
    let failed = |error: &dyn std::fmt::Display| {
        RestoreCommandError::UnusablePart(format!("cannot copy the state of the running cluster: {error}"))
    };
    let mut upload = BackupUpload::begin(target, cluster).await.map_err(|error| failed(&error))?;
    let request = NodeRequest::new(&CREATE_BACKUP, &[], &CreateBackupRequest { recipients: Vec::new() });
    let mut frames = FrameReader::new(node.stream(&request).await?.into_data_stream());
    let mut last_object = None;
    while let Some(frame) = frames.next().await.map_err(|error| failed(&error))? {
        if let BackupFrame::Object(object, _) = frame
            && let Some(part) = last_object.replace(object)
        {
            upload.put(part).await.map_err(|error| failed(&error))?;
        }
    }
    // The manifest comes last, and completes the backup.
    let manifest = last_object.ok_or_else(|| failed(&"the node sent nothing"))?;
    upload.complete(manifest).await.map(drop).map_err(|error| failed(&error))
}
