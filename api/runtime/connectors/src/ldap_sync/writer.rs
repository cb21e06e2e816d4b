//! The part of a sync that writes accounts, many per transaction.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::join_all;
use raft_store_core::{Freshness, StoreError, StoredRecord, Tx};
use woad_identity::UserId;
use woad_identity::realms::realm::Realms;
use woad_identity::users::identity_source::SyncReport;
use woad_identity_sources::groups::{GroupPath, ResolvedGroup};
use woad_identity_sources::{
    AccountChange, MappedUser, NoAccountReason, SourceConfig, UpsertOutcome, UpsertRequest, sync_runs, upsert_user,
};

use super::reader::SyncPage;
use crate::connector::SourceConnector;
use crate::context::{SourceRequestContext, WriteMode};
use crate::error::ConnectorError;

/// The initial number of users per transaction. It is halved whenever a transaction is too large.
const INITIAL_BATCH_SIZE: usize = 32;
/// The maximum number of concurrent transactions.
const MAX_IN_FLIGHT: usize = 4;

/// Writes the pages of a sync and accumulates its report.
pub(super) struct SyncWriter<'a> {
    pub(super) context: &'a SourceRequestContext<'a>,
    connector: &'a Arc<SourceConnector>,
    pub(super) source: &'a SourceConfig,
    pub(super) report: SyncReport,
    /// The realm's groups for each path.
    resolved_groups: BTreeMap<GroupPath, Vec<ResolvedGroup>>,
    batch_size: usize,
    /// The accounts of the users that the directory has listed.
    pub(super) listed_users: BTreeSet<UserId>,
    /// The listed users who are disabled in the directory and not yet suspended.
    pub(super) users_to_suspend: Vec<UserId>,
}

/// A user whose groups have been resolved.
struct PreparedUser {
    user: MappedUser,
    groups: Option<Vec<ResolvedGroup>>,
    new_user_id: UserId,
    /// In a dry run, whether the user would join a group that does not exist yet.
    joins_new_group: bool,
}

impl PreparedUser {
    fn to_upsert(&self, read_ms: u64) -> UpsertRequest<'_> {
        let user = &self.user;
        let groups = self.groups.as_deref();
        let fresh_id = Some(self.new_user_id);
        UpsertRequest {
            user,
            groups,
            account: None,
            new_user_id: fresh_id,
            fetched_at_ms: read_ms,
            allow_suspend: false,
        }
    }
}

impl<'a> SyncWriter<'a> {
    pub(super) fn new(
        context: &'a SourceRequestContext<'a>,
        connector: &'a Arc<SourceConnector>,
        report: SyncReport,
    ) -> Self {
        let resolved = BTreeMap::new();
        let listed = BTreeSet::new();
        Self {
            context,
            connector,
            source: connector.source(),
            report,
            resolved_groups: resolved,
            batch_size: INITIAL_BATCH_SIZE,
            listed_users: listed,
            users_to_suspend: Vec::new(),
        }
    }

    pub(super) const fn mode(&self) -> WriteMode {
        if self.report.dry_run { WriteMode::DryRun } else { WriteMode::Commit }
    }

    /// Writes a page of groups and users.
    pub(super) async fn write_page(&mut self, page: SyncPage) -> Result<(), ConnectorError> {
        let SyncPage { is_first, mut groups, users, unmapped_entries: unusable, unreadable_users, notes } = page;
        if is_first {
            (self.report.read, self.report.skipped) = (0, 0);
            self.listed_users.clear();
            self.users_to_suspend.clear();
            if self.report.dry_run {
                (self.report.created, self.report.changed, self.report.moved) = (0, 0, 0);
            }
        }
        for id in &unreadable_users {
            let user = self.context.view(Freshness::Local, |view| self.source.find_by_external_id(view, id)).await?;
            self.listed_users.extend(user);
        }
        for note in &notes {
            sync_runs::add_note(&mut self.report, note);
        }
        self.report.read += unusable;
        self.report.skipped += unusable;
        groups.extend(users.iter().filter(|user| user.active).flat_map(|user| user.groups.iter().flatten().cloned()));
        let new: Vec<GroupPath> = groups.into_iter().filter(|path| !self.resolved_groups.contains_key(path)).collect();
        let resolutions = self.context.resolve_groups(self.connector, self.mode(), &new).await?;
        for (path, resolution) in new.into_iter().zip(resolutions) {
            for note in &resolution.notes {
                sync_runs::add_note(&mut self.report, note);
            }
            self.resolved_groups.insert(path, resolution.groups);
        }
        let prepared: Vec<PreparedUser> = users.into_iter().map(|user| self.prepare(user)).collect::<Result<_, _>>()?;
        let mut pending: Vec<&[PreparedUser]> = prepared.chunks(self.batch_size).rev().collect();
        while !pending.is_empty() {
            let batches: Vec<&[PreparedUser]> = std::iter::from_fn(|| pending.pop()).take(MAX_IN_FLIGHT).collect();
            let mut writes = Vec::new();
            for batch in &batches {
                writes.push(self.write_batch(batch));
            }
            for (written, batch) in join_all(writes).await.into_iter().zip(batches) {
                match written {
                    Ok(upserted) => batch
                        .iter()
                        .zip(upserted)
                        .for_each(|(prepared, upserted)| self.record_outcome(prepared, &upserted)),
                    Err(ConnectorError::Store(StoreError::TooLarge)) if batch.len() > 1 => {
                        self.batch_size = self.batch_size.min(batch.len() / 2);
                        pending.extend(batch.chunks(self.batch_size).rev());
                    }
                    Err(ConnectorError::Store(StoreError::TooLarge)) => {
                        return Err(ConnectorError::BadResponse(
                            "a user has more groups and attributes than an account can hold".to_owned(),
                        ));
                    }
                    Err(error) => return Err(error),
                }
            }
            // Yield, because transactions that write nothing may complete without ever waiting.
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    fn prepare(&self, user: MappedUser) -> Result<PreparedUser, ConnectorError> {
        let resolve_groups = |paths: &Vec<GroupPath>| {
            paths.iter().filter_map(|path| self.resolved_groups.get(path)).flatten().cloned().collect::<Vec<_>>()
        };
        let mut groups = user.groups.as_ref().map(resolve_groups);
        let is_uncreated = |group: &ResolvedGroup| self.report.dry_run && group.is_new;
        let joins_new_group = groups.iter().flatten().any(is_uncreated);
        if let Some(groups) = &mut groups {
            groups.retain(|group| !is_uncreated(group));
        }
        Ok(PreparedUser {
            user,
            groups,
            joins_new_group,
            new_user_id: UserId::from_random(self.context.services.random()?),
        })
    }

    async fn write_batch(&self, batch: &[PreparedUser]) -> Result<Vec<UpsertOutcome>, ConnectorError> {
        let context = self.context;
        let source = self.source;
        let read_ms = self.report.began_ms;
        let upsert_all = |tx: &mut Tx<'_>, realm: &StoredRecord<Realms>| {
            batch
                .iter()
                .map(|prepared| upsert_user(tx, realm, source, &prepared.to_upsert(read_ms), &context.caller))
                .collect::<Result<Vec<_>, _>>()
        };
        let upserted = context.transact(source, self.mode(), upsert_all).await?;
        for (prepared, upserted) in batch.iter().zip(&upserted) {
            if upserted.has_more && self.mode() == WriteMode::Commit {
                context.upsert_until_complete(source, &prepared.to_upsert(read_ms), None).await?;
            }
        }
        Ok(upserted)
    }

    fn record_outcome(&mut self, prepared: &PreparedUser, upserted: &UpsertOutcome) {
        let report = &mut self.report;
        let mut skip_note = None;
        report.read += 1;
        self.listed_users.extend(upserted.user);
        match upserted.change {
            AccountChange::Unchanged => report.changed += u64::from(prepared.joins_new_group),
            AccountChange::Changed => report.changed += 1,
            AccountChange::Created => report.created += 1,
            AccountChange::Moved => report.moved += 1,
            AccountChange::Suspended => report.suspended += 1,
            AccountChange::SuspensionDue => self.users_to_suspend.extend(upserted.user),
            AccountChange::Skipped(reason) => {
                report.skipped += 1;
                skip_note = (reason != NoAccountReason::Inactive).then(|| reason.to_string());
            }
        }
        for note in prepared.user.notes.iter().chain(&upserted.notes).chain(&skip_note) {
            sync_runs::add_note(report, &format!("{}: {note}", prepared.user.login));
        }
    }
}
