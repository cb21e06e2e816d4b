//! The context in which identity sources are queried, and the transactions that store what they return about a user.

use raft_store_core::{AbortError, Freshness, StoreRequest, StoredRecord, Tx, TxDecision, View};
use woad_http::{RequestContext, Services};
use woad_identity::realms::realm::{self, Realms};
use woad_identity::users::user::LinkedIdentity;
use woad_identity::{Caller, UserId};
use woad_identity_sources::groups::{self, GroupPath, ResolvedGroup};
use woad_identity_sources::{MappedUser, SourceConfig, UpsertOutcome, UpsertRequest, upsert_user};

use crate::error::ConnectorError;

/// The number of groups that are found or created in one transaction.
const GROUPS_PER_TRANSACTION: usize = 24;

/// The request or job on whose behalf identity sources are queried.
pub struct SourceRequestContext<'a> {
    /// The shared services.
    pub services: &'a Services,
    /// The request context for store operations.
    pub request: StoreRequest,
    /// The caller who triggered the query. Data from a source is written in the source's name.
    pub caller: Caller,
}

/// Whether a transaction that has written something is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteMode {
    Commit,
    DryRun,
}

/// The action to take for a user who has no account yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IfNoAccount {
    Create,
    Skip,
}

impl<'a> SourceRequestContext<'a> {
    /// Creates the context for an unauthenticated request.
    #[must_use]
    pub fn anonymous(services: &'a Services, context: &RequestContext) -> Self {
        Self {
            services,
            request: context.store_request(),
            caller: Caller::anonymous(context.client_ip(), context.id.as_ref()),
        }
    }

    pub(crate) async fn view<A: Send>(
        &self,
        freshness: Freshness,
        read: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, ConnectorError> {
        Ok(self.services.store.view(&self.request, freshness, read).await?.value)
    }

    /// Runs a transaction, provided that the source's settings are still those that it was queried with.
    pub(crate) async fn transact<A: Send>(
        &self,
        source: &SourceConfig,
        mode: WriteMode,
        mut steps: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>) -> Result<A, AbortError> + Send,
    ) -> Result<A, ConnectorError> {
        let committed = self.services.store.transact(&self.request, |tx| {
            let realm = match realm::get(tx, &source.realm)? {
                Some(realm) if source.is_current(tx)? => realm,
                _ => return Ok(TxDecision::NoWrite(None)),
            };
            let result = Some(steps(tx, &realm)?);
            Ok(if mode == WriteMode::Commit && tx.has_written() {
                TxDecision::Commit(result)
            } else {
                TxDecision::NoWrite(result)
            })
        });
        committed.await?.value.ok_or(ConnectorError::SettingsChanged)
    }

    /// Finds or creates groups. Returns, for each path, the group or the reason that it is unavailable.
    pub(crate) async fn resolve_groups(
        &self,
        source: &SourceConfig,
        mode: WriteMode,
        paths: &[GroupPath],
    ) -> Result<Vec<Result<ResolvedGroup, String>>, ConnectorError> {
        let mut resolved = Vec::new();
        for chunk in paths.chunks(GROUPS_PER_TRANSACTION) {
            let seed = self.services.random()?;
            let resolve = |tx: &mut Tx<'_>, _: &StoredRecord<Realms>| {
                chunk
                    .iter()
                    .map(|path| groups::find_or_create(tx, source, path, &seed, &self.caller))
                    .collect::<Result<Vec<_>, _>>()
            };
            resolved.extend(self.transact(source, mode, resolve).await?);
        }
        Ok(resolved)
    }

    /// Updates a user's account with the attributes read at `read_ms`.
    pub(crate) async fn upsert_user(
        &self,
        source: &SourceConfig,
        user: &MappedUser,
        account: Option<&LinkedIdentity>,
        if_no_account: IfNoAccount,
        read_ms: u64,
    ) -> Result<UpsertOutcome, ConnectorError> {
        let paths = user.groups.as_deref().filter(|_| user.active);
        let mut notes = user.notes.clone();
        let mut resolved = Vec::new();
        for group in self.resolve_groups(source, WriteMode::Commit, paths.unwrap_or_default()).await? {
            match group {
                Ok(group) => resolved.push(group),
                Err(reason) => notes.push(reason),
            }
        }
        let fresh_id = (if_no_account == IfNoAccount::Create).then_some(UserId::from_random(self.services.random()?));
        let update = UpsertRequest {
            user,
            groups: paths.map(|_| resolved.as_slice()),
            account,
            new_user_id: fresh_id,
            fetched_at_ms: read_ms,
            allow_suspend: true,
        };
        let upserted = self.upsert_until_complete(source, &update).await?;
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
    ) -> Result<UpsertOutcome, ConnectorError> {
        let run_upsert = || {
            self.transact(source, WriteMode::Commit, |tx, realm| upsert_user(tx, realm, source, update, &self.caller))
        };
        let first = run_upsert().await?;
        let mut has_more = first.has_more;
        while has_more {
            has_more = run_upsert().await?.has_more;
        }
        Ok(first)
    }
}
