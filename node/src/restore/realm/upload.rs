//! One restore in the running cluster: its start, the upload of the realm, and the wait for the result.

use std::io::{self, Write as _};
use std::time::{Duration, Instant};

use data_encoding::{BASE64, HEXLOWER};
use raft_store::env::{Env as _, SystemEnv};
use tokio_util::task::AbortOnDropHandle;
use woad_admin::restore_api::{
    BEGIN, BeginRestoreRequest, CANCEL, COMMIT, CommitRestoreRequest, EmptyBody, RENEW, RealmRestoreStatus,
    RenewRestoreRequest, SHOW, UPLOAD, UploadBatchRequest,
};
use woad_identity::RealmId;
use woad_identity::restore::single_realm::{LEASE_MS, RealmManifest, RealmRestorePhase};

use super::node_client::{NodeClient, NodeError, NodeRequest};

/// Several renewals may fail before the upload times out.
const RENEWAL_INTERVAL: Duration = Duration::from_millis(LEASE_MS / 6);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The interval between progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// The requests of one restore.
#[derive(Clone)]
pub(super) struct RealmUpload {
    node: NodeClient,
    realm: RealmId,
    id: String,
}

impl RealmUpload {
    /// Generates the ID of a restore, without sending anything.
    pub(super) fn new(node: &NodeClient, realm: &RealmId) -> Self {
        let mut random = [0; 16];
        SystemEnv.fill_random(&mut random);
        Self { node: node.clone(), realm: realm.clone(), id: HEXLOWER.encode(&random) }
    }

    async fn call(&self, request: NodeRequest) -> Result<RealmRestoreStatus, NodeError> {
        self.node.call(&request).await
    }

    /// Begins the restore, and keeps it from timing out until the returned task is dropped.
    pub(super) async fn begin(&self, replaces_realm: bool) -> Result<AbortOnDropHandle<()>, NodeError> {
        let body = BeginRestoreRequest { id: self.id.clone(), replaces_realm };
        self.call(NodeRequest::new(&BEGIN, &[self.realm.as_str()], &body)).await?;
        let renewal = NodeRequest::new(&RENEW, &[self.realm.as_str()], &RenewRestoreRequest { id: self.id.clone() });
        let node = self.node.without_retries();
        Ok(AbortOnDropHandle::new(tokio::spawn(async move {
            loop {
                tokio::time::sleep(RENEWAL_INTERVAL).await;
                // If the restore has ended, the next upload reports it.
                let _ = node.call::<RealmRestoreStatus>(&renewal).await;
            }
        })))
    }

    pub(super) async fn send_batch(&self, number: u32, batch: &[u8]) -> Result<(), NodeError> {
        let body = UploadBatchRequest { id: self.id.clone(), number, data: BASE64.encode(batch) };
        self.call(NodeRequest::new(&UPLOAD, &[self.realm.as_str()], &body)).await.map(drop)
    }

    pub(super) async fn commit(&self, manifest: &RealmManifest) -> Result<(), NodeError> {
        let body = CommitRestoreRequest { id: self.id.clone(), manifest: BASE64.encode(&manifest.to_bytes()) };
        self.call(NodeRequest::new(&COMMIT, &[self.realm.as_str()], &body)).await.map(drop)
    }

    /// Cancels the restore if that is still possible, and describes the state in which the realm is left.
    pub(super) async fn abandon(&self) -> &'static str {
        let request = NodeRequest::new(&CANCEL, &[self.realm.as_str()], &EmptyBody {}).with_query("id", &self.id);
        match self.node.without_retries().call::<RealmRestoreStatus>(&request).await {
            Ok(_) => "The restore was cancelled, and no realm was changed.",
            Err(error) if error.is("no-such-restore") => "This command has no restore in progress.",
            Err(error) if error.is("restore-committed") => {
                "The cluster completes the restore by itself; woadctl realm list shows the progress."
            }
            Err(_) => {
                "The cluster either completes the restore by itself, or cancels it within two minutes; woadctl realm \
                 list shows which."
            }
        }
    }

    /// Waits until the cluster has imported the realm, and reports the progress on standard error.
    pub(super) async fn wait_until_completed(&self) -> Result<(), NodeError> {
        let mut last_report = Instant::now();
        loop {
            let status = self.call(NodeRequest::new(&SHOW, &[self.realm.as_str()], &EmptyBody {})).await?;
            // A committed restore can be replaced only after it has completed.
            if status.id != self.id || status.phase == RealmRestorePhase::Completed.name() {
                return Ok(());
            }
            if last_report.elapsed() >= PROGRESS_INTERVAL {
                last_report = Instant::now();
                // If standard error is closed, there is nowhere to report that.
                let _ = writeln!(io::stderr(), "{}", describe_progress(&status));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

fn describe_progress(status: &RealmRestoreStatus) -> String {
    if !status.problem.is_empty() {
        format!("the import waits until this is resolved: {}", status.problem)
    } else if status.phase == RealmRestorePhase::Importing.name() {
        format!("imported {} of {} batches", status.imported_batches, status.batches)
    } else {
        "waiting for the realm's jobs to stop, and removing its current data".to_owned()
    }
}
