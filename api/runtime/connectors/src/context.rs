//! The context in which identity sources are queried.

use raft_store_core::{AbortError, Freshness, StoreRequest, StoredRecord, Tx, TxDecision, View};
use woad_http::{RequestContext, Services};
use woad_identity::Caller;
use woad_identity::realms::realm::{self, Realms};
use woad_identity_sources::SourceConfig;

use crate::error::ConnectorError;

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

/// The attributes that hooks have returned.
pub(crate) type HookAttributes = std::collections::BTreeMap<String, Option<String>>;

/// The action to take for a user who has no account yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IfNoAccount<'a> {
    Create,
    /// Create the account together with these attributes.
    CreateWith(&'a HookAttributes),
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
        self.try_transact(source, mode, |tx, realm| steps(tx, realm).map(Ok)).await
    }

    /// Works like [`Self::transact`], but writes nothing if the steps return an inner error.
    pub(crate) async fn try_transact<A: Send>(
        &self,
        source: &SourceConfig,
        mode: WriteMode,
        mut steps: impl FnMut(&mut Tx<'_>, &StoredRecord<Realms>) -> Result<Result<A, ConnectorError>, AbortError> + Send,
    ) -> Result<A, ConnectorError> {
        let committed = self.services.store.transact(&self.request, |tx| {
            let realm = match realm::get(tx, &source.realm)? {
                Some(realm) if source.is_current(tx)? => realm,
                _ => return Ok(TxDecision::NoWrite(Err(ConnectorError::SettingsChanged))),
            };
            let result = steps(tx, &realm)?;
            Ok(if mode == WriteMode::Commit && result.is_ok() && tx.has_written() {
                TxDecision::Commit(result)
            } else {
                TxDecision::NoWrite(result)
            })
        });
        committed.await?.value
    }
}
