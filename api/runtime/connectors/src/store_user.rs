//! The transactions that store what an identity source returns about a user and their groups.

use std::sync::Arc;

use raft_store_core::{StoreError, StoredRecord, Tx};
use woad_identity::UserId;
use woad_identity::authentication::hook;
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::LinkedIdentity;
use woad_identity_sources::groups::{GroupPath, GroupResolution};
use woad_identity_sources::{MappedUser, SourceConfig, UpsertOutcome, UpsertRequest, resolve_group_path, upsert_user};

use crate::connector::SourceConnector;
use crate::context::{HookAttributes, IfNoAccount, SourceRequestContext, WriteMode};
use crate::error::ConnectorError;
use crate::ldap;

/// The number of groups that are found or created in one transaction.
const GROUPS_PER_TRANSACTION: usize = 24;

impl SourceRequestContext<'_> {
    /// Finds or creates the groups for each path.
    pub(crate) async fn resolve_groups(
        &self,
        connector: &Arc<SourceConnector>,
        mode: WriteMode,
        paths: &[GroupPath],
    ) -> Result<Vec<GroupResolution>, ConnectorError> {
        let mut resolutions = self.resolve_in_batches(connector, mode, paths).await?;
        // A second pass has checked names, and finds those free that renames in the first pass gave up.
        let (incomplete, mut paths): (Vec<&mut GroupResolution>, Vec<GroupPath>) = resolutions
            .iter_mut()
            .zip(paths.iter().cloned())
            .filter(|(resolution, path)| {
                matches!(path, GroupPath::Directory(_)) && (resolution.needs_name_check || !resolution.notes.is_empty())
            })
            .unzip();
        if incomplete.iter().any(|resolution| resolution.needs_name_check) {
            paths = ldap::check_group_names(connector, paths).await?;
        }
        let repeated = self.resolve_in_batches(connector, mode, &paths).await?;
        for (resolution, repeated) in incomplete.into_iter().zip(repeated) {
            *resolution = repeated;
        }
        let error = resolutions.iter_mut().find_map(|resolution| resolution.error.take());
        error.map_or(Ok(resolutions), |error| Err(ConnectorError::BadResponse(error)))
    }

    async fn resolve_in_batches(
        &self,
        connector: &SourceConnector,
        mode: WriteMode,
        paths: &[GroupPath],
    ) -> Result<Vec<GroupResolution>, ConnectorError> {
        let mut resolutions = Vec::new();
        let mut pending: Vec<&[GroupPath]> = paths.chunks(GROUPS_PER_TRANSACTION).rev().collect();
        while let Some(chunk) = pending.pop() {
            let seed = self.services.random()?;
            let resolve = |tx: &mut Tx<'_>, _: &StoredRecord<Realms>| {
                chunk
                    .iter()
                    .map(|path| resolve_group_path(tx, &connector.mapping, path, &seed, &self.caller))
                    .collect::<Result<Vec<_>, _>>()
            };
            match self.transact(connector.source(), mode, resolve).await {
                Err(ConnectorError::Store(StoreError::TooLarge)) if chunk.len() > 1 => {
                    pending.extend(chunk.chunks(1).rev());
                }
                result => resolutions.extend(result?),
            }
        }
        Ok(resolutions)
    }

    /// Updates a user's account with the attributes read at `read_ms`.
    pub(crate) async fn upsert_user(
        &self,
        connector: &Arc<SourceConnector>,
        user: &MappedUser,
        account: Option<&LinkedIdentity>,
        if_no_account: IfNoAccount<'_>,
        read_ms: u64,
    ) -> Result<UpsertOutcome, ConnectorError> {
        let source = connector.source();
        let paths = user.groups.as_deref().filter(|_| user.active);
        let mut notes = user.notes.clone();
        let mut resolved = Vec::new();
        for resolution in self.resolve_groups(connector, WriteMode::Commit, paths.unwrap_or_default()).await? {
            resolved.extend(resolution.groups);
            notes.extend(resolution.notes);
        }
        let fresh_id = (if_no_account != IfNoAccount::Skip).then_some(UserId::from_random(self.services.random()?));
        let update = UpsertRequest {
            user,
            groups: paths.map(|_| resolved.as_slice()),
            account,
            new_user_id: fresh_id,
            fetched_at_ms: read_ms,
            allow_suspend: true,
        };
        let attributes = if let IfNoAccount::CreateWith(attributes) = if_no_account { Some(attributes) } else { None };
        let upserted = self.upsert_until_complete(source, &update, attributes).await?;
        notes.extend(upserted.notes.iter().cloned());
        if !notes.is_empty() {
            let realm = &source.realm;
            let source_id = &source.id;
            let detail = notes.join("; ");
            tracing::info!(%realm, manager = %source_id, detail, "some of the data that an identity source returned for a user was not applied");
        }
        Ok(upserted)
    }

    /// Applies an update in as many transactions as it needs. Returns the outcome of the first.
    pub(crate) async fn upsert_until_complete(
        &self,
        source: &SourceConfig,
        update: &UpsertRequest<'_>,
        attributes: Option<&HookAttributes>,
    ) -> Result<UpsertOutcome, ConnectorError> {
        let run_upsert = || {
            self.try_transact(source, WriteMode::Commit, |tx, realm| {
                let outcome = upsert_user(tx, realm, source, update, &self.caller)?;
                // The attributes may restrict the user, so the account must never exist without them.
                if let (Some(id), Some(attributes)) = (outcome.user, attributes)
                    && let Err(error) = hook::store_attributes(tx, realm, id, attributes)?.into_inner()
                {
                    return Ok(Err(ConnectorError::HookAttributes(error)));
                }
                Ok(Ok(outcome))
            })
        };
        let first = run_upsert().await?;
        let mut has_more = first.has_more;
        while has_more {
            has_more = run_upsert().await?.has_more;
        }
        Ok(first)
    }
}
