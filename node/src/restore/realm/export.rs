//! Applies a restore to a private copy of the realm, and uploads the result.

use std::cell::Cell;

use raft_store::env::{Env as _, SystemEnv};
use raft_store::recovery::RebuiltState;
use raft_store_core::{AbortError, View};
use tokio::runtime::Handle;
use woad_backup::BackupTarget;
use woad_identity::restore::single_realm::{self, RealmExporter, RealmManifest, SourceStates};
use woad_identity::restore::{IncarnationTag, RestoreInfo, RestorePlan};
use woad_identity::tokens::token;
use woad_identity::{Caller, RealmId};

use super::upload::RealmUpload;
use super::workspace::Workspace;
use crate::audit_archive::read_part;
use crate::restore::rebuild_states::boxed_step;
use crate::restore::{RestoreArgs, RestoreCommandError};

/// A realm at the restore point and in the last known state, with the plan that leads from there to its restored state.
pub(super) struct RealmExport<'a> {
    pub(super) realm: &'a RealmId,
    pub(super) point: &'a RebuiltState,
    pub(super) last: &'a RebuiltState,
    /// `None` for a move, which changes nothing.
    pub(super) plan: Option<&'a RestorePlan>,
    pub(super) backup: &'a str,
    pub(super) args: &'a RestoreArgs,
}

impl RealmExport<'_> {
    fn rehearse(&self, workspace: &Workspace, plan: &RestorePlan) -> Result<RebuiltState, RestoreCommandError> {
        let (restored_revision, restore_point_time) = self.point.position();
        let info = RestoreInfo {
            incarnation: self.last.view(|last| single_realm::next_incarnation(last, self.realm))?,
            tag: IncarnationTag::generate(|bytes| SystemEnv.fill_random(bytes)),
            restored_revision,
            restore_point_time,
            backup: self.backup.to_owned(),
            keeps_sessions: false,
            excluded_authors: self.args.excluded_authors.clone(),
            operator: Caller::system(),
        };
        self.last.view(|last| {
            let build_steps = |point: &View<'_>| {
                let mut steps = plan.steps(point, last, &info)?;
                if self.args.revoke_tokens {
                    steps.push(boxed_step(|tx| token::revoke_all(tx, self.realm, &Caller::system()).map(drop)));
                }
                Ok(steps)
            };
            Ok(workspace.rehearse(self.point, self.last, info.incarnation, &build_steps))
        })?
    }

    /// Uploads the restored realm and returns the manifest with which to commit it. Blocks the thread. The audit log is
    /// included if the target with its archived parts is given.
    pub(super) fn upload(
        &self,
        workspace: &Workspace,
        upload: &RealmUpload,
        archive_target: Option<&BackupTarget>,
    ) -> Result<RealmManifest, RestoreCommandError> {
        let rehearsed = self.plan.map(|plan| self.rehearse(workspace, plan)).transpose()?;
        // The exporter can only be aborted, so the cause is kept here.
        let failure = Cell::<Option<RestoreCommandError>>::new(None);
        let abort = |error: RestoreCommandError| {
            failure.set(Some(error));
            AbortError::corrupt("export")
        };
        let mut numbers = 0..;
        let mut send = |batch: &[u8]| {
            let sending = upload.send_batch(numbers.next().unwrap_or(u32::MAX), batch);
            Handle::current().block_on(sending).map_err(|error| abort(error.into()))
        };
        let mut export = |point: &View<'_>, restored: &View<'_>, last: &View<'_>| {
            let states = SourceStates::new(self.realm, point, restored, last)?;
            let mut exporter = RealmExporter::begin(self.realm, states, &mut send)?;
            if let Some(target) = archive_target {
                exporter.write_audit_log(|part| {
                    Handle::current().block_on(read_part(target, part)).map_err(|error| abort(error.into()))
                })?;
            }
            exporter.finish()
        };
        let restored = rehearsed.as_ref().unwrap_or(self.point);
        let exported = self
            .point
            .view(|point| Ok(restored.view(|restored| Ok(self.last.view(|last| export(point, restored, last))))));
        if let Some(error) = failure.take() {
            return Err(error);
        }
        Ok(RealmManifest {
            backup: self.backup.to_owned(),
            excluded_authors: self.args.excluded_authors.clone(),
            is_move: self.plan.is_none(),
            ..exported???
        })
    }
}
