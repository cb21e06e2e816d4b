//! `woad restore --realm`: restores one realm into the running cluster, or moves it there from another cluster.

mod export;
mod later_deletion;
mod node_client;
mod preview;
mod upload;
mod workspace;

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;

use parking_lot::Mutex;
use raft_store::recovery::RebuiltState;
use raft_store_core::View;
use serde_json::Value;
use woad_admin::restore_api::{CLUSTER_STATUS, EmptyBody, SHOW_REALM};
use woad_backup::{BackupTarget, CredentialsFile};
use woad_identity::RealmId;
use woad_identity::realms::realm::list_recoverable;
use woad_identity::restore::single_realm::{check_movable, check_replaceable, check_restorable};
use woad_identity::restore::{RestorePlan, revocations_since};

use super::signals::wait_for_signal;
use super::{RestoreArgs, RestoreCommandError, cluster_keys, confirm, plan, read_bundle, remove_dir_with_retries};
use crate::config::Config;

use export::RealmExport;
pub use node_client::NodeError;
use node_client::{NodeClient, NodeRequest};
use upload::RealmUpload;
use workspace::Workspace;

/// The number of times that the realm's latest state is read. Jobs may still record events in the first seconds after
/// the realm was taken out of service.
const MAX_UPLOADS: u32 = 4;

/// The relation of the restored realm to the running cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RestoreMode {
    /// The cluster has the realm, and provides its last known state.
    Replace,
    /// The cluster does not have the realm, and changes after the restore point are lost.
    Import,
    /// The cluster does not have the realm, which has not changed since it was backed up.
    Move,
}

/// A restore whose restore point has been rebuilt.
struct RealmRestore<'a> {
    realm: &'a RealmId,
    args: &'a RestoreArgs,
    mode: RestoreMode,
    node: NodeClient,
    cluster_id: String,
    target: &'a BackupTarget,
    backup: String,
    point: RebuiltState,
    /// The upload to cancel if the command is interrupted.
    current_upload: Arc<Mutex<Option<RealmUpload>>>,
    workspace: &'a Workspace,
}

fn stdout_error() -> impl FnOnce(io::Error) -> RestoreCommandError {
    RestoreCommandError::io("standard output")
}

async fn choose_mode(node: &NodeClient, id: &RealmId, args: &RestoreArgs) -> Result<RestoreMode, RestoreCommandError> {
    let exists = match node.call::<Value>(&NodeRequest::new(&SHOW_REALM, &[id.as_str()], &EmptyBody {})).await {
        Ok(_) => true,
        Err(error) if error.is("realm-deleted") || error.is("realm-restoring") => true,
        Err(error) if error.is("no-such-realm") => false,
        Err(error) => return Err(error.into()),
    };
    match (exists, args.is_move) {
        (true, true) => Err(RestoreCommandError::RealmExists(id.clone())),
        (true, false) => Ok(RestoreMode::Replace),
        (false, false) => Ok(RestoreMode::Import),
        (false, true) => Ok(RestoreMode::Move),
    }
}

/// Cancels the upload and removes the copies of the cluster's data when the command is interrupted.
fn clean_up_on_signal(dir: PathBuf, current_upload: Arc<Mutex<Option<RealmUpload>>>) {
    tokio::spawn(async move {
        wait_for_signal().await;
        let upload = current_upload.lock().clone();
        if let Some(upload) = upload {
            let outcome = upload.abandon().await;
            let _ = writeln!(io::stderr(), "\n{outcome}");
        }
        remove_dir_with_retries(&dir);
        // Blocking work cannot be stopped in any other way.
        std::process::exit(1);
    });
}

/// Shows what the restore of a realm would do, and performs it if the operator confirms.
pub(super) async fn run(config: &Config, args: &RestoreArgs, realm: &RealmId) -> Result<ExitCode, RestoreCommandError> {
    let bundle = read_bundle(&args.bundle)?;
    let node = NodeClient::new(config.socket_path());
    let status: Value = node.without_retries().call(&NodeRequest::new(&CLUSTER_STATUS, &[], &EmptyBody {})).await?;
    let cluster_id = status.get("cluster_id").and_then(Value::as_str).unwrap_or_default().to_owned();
    let mode = choose_mode(&node, realm, args).await?;
    let workspace = Workspace::create(config, realm, cluster_keys(&bundle))?;
    let current_upload = Arc::default();
    clean_up_on_signal(workspace.path().to_owned(), Arc::clone(&current_upload));

    let target = BackupTarget::open(&args.from, args.credentials.clone().map(CredentialsFile::new).as_ref())?;
    let mut catalogue = target.load_catalogue().await?;
    plan::exclude(&mut catalogue, &args.without)?;
    let backups = plan::find_incarnation(&catalogue, args.cluster.as_deref(), &bundle.cluster.to_string())?;
    let replay = plan::build_plan(backups, args.until, &workspace.keys)?;
    replay.write_summary(&mut io::stdout()).map_err(stdout_error())?;
    let point = workspace.load(&target, &replay.to_restore_point, replay.restore_point).await?;
    point.view(|view| check_restorable(view, realm))??;
    workspace.isolate(&point)?;
    let last = match mode {
        RestoreMode::Replace => Some(workspace.copy_running_state(&node, &cluster_id).await?),
        RestoreMode::Import if args.until.is_some() => {
            let last = workspace
                .load(&target, replay.to_last_known.as_ref().unwrap_or(&replay.to_restore_point), None)
                .await?;
            workspace.isolate(&last)?;
            Some(last)
        }
        RestoreMode::Import | RestoreMode::Move => None,
    };
    let backup = replay.to_restore_point.backup.manifest.name.clone();
    let restore = RealmRestore {
        realm,
        args,
        mode,
        node,
        cluster_id,
        target: &target,
        backup,
        point,
        current_upload,
        workspace: &workspace,
    };
    let last = last.as_ref().unwrap_or(&restore.point);
    let mut plan = restore.build_plan(last)?;
    if mode != RestoreMode::Replace && restore.was_served_after(last).await? {
        plan.as_mut().ok_or_else(|| RestoreCommandError::OutdatedMove(realm.clone()))?.assume_purged(realm);
    }
    preview::write(&restore.export(last, plan.as_ref()), mode, &mut io::stdout()).map_err(stdout_error())?;
    if mode != RestoreMode::Replace {
        super::preview::write_newer_clusters(&catalogue, backups, Some(&restore.cluster_id), &mut io::stdout())
            .map_err(stdout_error())?;
    }
    let verb = if mode == RestoreMode::Move { "Move" } else { "Restore" };
    if !confirm(args, &format!("{verb} realm {realm} into the running cluster?"))? {
        writeln!(io::stdout(), "\nNothing was changed. To continue, pass --yes").map_err(stdout_error())?;
        return Ok(ExitCode::FAILURE);
    }
    if let Err(error) = restore.apply(last, plan.as_ref()).await {
        let upload = restore.current_upload.lock().clone();
        let outcome = match upload {
            Some(upload) => upload.abandon().await,
            None => "",
        };
        return Err(RestoreCommandError::Abandoned(Box::new(error), outcome));
    }
    restore.write_result().await
}

impl RealmRestore<'_> {
    /// Checks the last known state and compares it with the restore point. Returns `None` for a move.
    fn build_plan(&self, last: &RebuiltState) -> Result<Option<RestorePlan>, RestoreCommandError> {
        let compare = |point: &View<'_>, last: &View<'_>| {
            match self.mode {
                RestoreMode::Move => return Ok(check_movable(last, self.realm)?.map(|()| None)?),
                RestoreMode::Replace => check_replaceable(point, last, self.realm)??,
                RestoreMode::Import => {}
            }
            let mut revocations = revocations_since(point, last)?;
            for author in &self.args.excluded_authors {
                revocations.without_author(author)?;
            }
            Ok::<_, RestoreCommandError>(Some(RestorePlan::new(point, last, revocations)?))
        };
        tokio::task::block_in_place(|| self.point.view(|point| Ok(last.view(|last| Ok(compare(point, last))))))??
    }

    /// Returns whether the running cluster has had the realm in service after the last known state.
    async fn was_served_after(&self, last: &RebuiltState) -> Result<bool, RestoreCommandError> {
        let load = |state: &RebuiltState| {
            state.view(|view| Ok(list_recoverable(view)?.into_iter().find(|stored| stored.key == *self.realm)))
        };
        let Some(at_point) = load(&self.point)? else { return Ok(false) };
        // If the source has purged the realm since, the restore point is the last state that is known of it.
        let (stored, state) = match load(last)?.filter(|later| later.row.created_ms == at_point.row.created_ms) {
            Some(later) => (later, last),
            None => (at_point, &self.point),
        };
        // A cluster goes on saving after it has deleted a realm, but learns nothing more about it.
        let known_until_ms = stored.row.deletion.map_or(state.position().1.0, |deletion| deletion.deleted_ms);
        Ok(later_deletion::was_deleted_after(&self.node, &stored, known_until_ms).await?)
    }

    fn export<'a>(&'a self, last: &'a RebuiltState, plan: Option<&'a RestorePlan>) -> RealmExport<'a> {
        RealmExport { realm: self.realm, point: &self.point, last, plan, backup: &self.backup, args: self.args }
    }

    /// Uploads the realm, commits the restore and waits for the cluster to complete it.
    async fn apply(&self, last: &RebuiltState, plan: Option<&RestorePlan>) -> Result<(), RestoreCommandError> {
        let mut uploads = 0;
        loop {
            let upload = RealmUpload::new(&self.node, self.realm);
            *self.current_upload.lock() = Some(upload.clone());
            let renewal = upload.begin(self.mode == RestoreMode::Replace).await?;
            let manifest = if self.mode == RestoreMode::Replace {
                // The realm has changed since the preview, and no longer does.
                let last = self.workspace.copy_running_state(&self.node, &self.cluster_id).await?;
                let plan = self.build_plan(&last)?;
                tokio::task::block_in_place(|| self.export(&last, plan.as_ref()).upload(self.workspace, &upload, None))?
            } else {
                tokio::task::block_in_place(|| {
                    self.export(last, plan).upload(self.workspace, &upload, Some(self.target))
                })?
            };
            uploads += 1;
            match upload.commit(&manifest).await {
                Err(error) if error.is("restore-outdated") && uploads < MAX_UPLOADS => continue,
                result => result?,
            }
            drop(renewal);
            return Ok(upload.wait_until_completed().await?);
        }
    }

    async fn write_result(&self) -> Result<ExitCode, RestoreCommandError> {
        let realm = self.realm;
        let shown = self.node.call::<Value>(&NodeRequest::new(&SHOW_REALM, &[realm.as_str()], &EmptyBody {})).await;
        let result = match shown {
            Err(error) if error.is("realm-deleted") => {
                format!("is restored as deleted. To put it into service, run: woadctl realm recover {realm}")
            }
            _ if self.mode == RestoreMode::Move => "is in service. Point its host names at this cluster.".to_owned(),
            _ => "is restored and in service. To see what remains to be done, run: woadctl cluster doctor".to_owned(),
        };
        writeln!(io::stdout(), "\nRealm {realm} {result}").map_err(stdout_error())?;
        Ok(ExitCode::SUCCESS)
    }
}
