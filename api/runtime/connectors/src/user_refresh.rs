//! Queries a user's directory or endpoint before the user gets or uses a session, or gets a token or an attribute
//! certificate.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use raft_store_core::{AbortError, Freshness, Read as _, StoreError, StoredRecord, View};
use woad_http::{RequestContext, Services};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::user::{SourceLink, Users};
use woad_identity::{RealmId, UserId};
use woad_identity_sources::missing_user::set_missing;
use woad_identity_sources::{MappedUser, SourceConfig, SourceKind, source_setting, sync_runs};

use crate::connector::SourceConnector;
use crate::context::{IfNoAccount, SourceRequestContext, WriteMode};
use crate::error::ConnectorError;
use crate::ldap::{self, LookupKey, LookupOutcome};
use crate::lookup_cache::{LastLookup, LookupState};

/// How long an identity source is not queried after a failure, so that token requests do not wait for it.
const BACKOFF: Duration = Duration::from_secs(10);

/// The reason that a user could not be confirmed at their identity source, and so gets no token.
#[derive(Debug, thiserror::Error)]
pub enum UserRefreshError {
    /// The user's directory no longer lists them.
    #[error("The user's identity source no longer lists them.")]
    UserNotListed,
    /// The user's identity source is unavailable, and its last response is too old.
    #[error(transparent)]
    Connector(#[from] ConnectorError),
}

/// A user whose identity source can be queried.
struct RefreshTarget {
    connector: Arc<SourceConnector>,
    user: UserId,
    source_link: SourceLink,
    /// When a response about the user was last stored.
    stored_ms: u64,
    now_ms: u64,
}

fn load_target(
    services: &Services,
    view: &View<'_>,
    user: StoredRecord<Users>,
) -> Result<Option<RefreshTarget>, AbortError> {
    let connector =
        user.row.source_id()?.map(|id| SourceConnector::get(services, view, &user.key.0, &id)).transpose()?.flatten();
    let (Some(connector), Some(managed)) =
        (connector.filter(|connector| connector.source().can_look_up_users()), user.row.managed)
    else {
        return Ok(None);
    };
    let source = connector.source();
    let synchronised_ms = if source.has_endpoint() { 0 } else { sync_runs::load_state(view, source)?.succeeded_ms };
    let stored_ms = synchronised_ms.max(managed.authenticated_ms).max(managed.read_ms);
    Ok(Some(RefreshTarget { user: user.key.1, source_link: *managed, stored_ms, now_ms: view.now().0, connector }))
}

/// Queries the source, stores any changes, and returns whether the source lists the user.
async fn query_source(
    source_context: &SourceRequestContext<'_>,
    target: &RefreshTarget,
) -> Result<bool, ConnectorError> {
    let connector = &target.connector;
    let source = target.connector.source();
    if connector.lookups.is_backing_off() || !source.is_on(source_setting::ENABLED) {
        return Err(ConnectorError::BackingOff);
    }
    let mut user = if source.kind == SourceKind::Ldap {
        match ldap::look_up_user(
            connector,
            LookupKey::for_existing_user(source, &target.source_link),
            None,
            target.now_ms,
        )
        .await?
        {
            LookupOutcome::Found(attributes) => connector
                .mapping
                .map_user(&attributes)
                .map_err(|error| ConnectorError::BadResponse(error.to_string()))?,
            // Only a sync suspends the user, because it can tell whether all users have disappeared.
            LookupOutcome::NotFound | LookupOutcome::WrongPassword | LookupOutcome::PasswordExpired => {
                return Ok(false);
            }
        }
    } else {
        MappedUser::from_managed(&target.source_link)
    };
    if !connector.enrich_from_endpoint(&mut user).await? {
        return Ok(false);
    }
    // A user who was moved to this source by name may turn out to be a different user.
    Ok(source_context.upsert_user(connector, &user, None, IfNoAccount::Skip, target.now_ms).await?.user
        == Some(target.user))
}

async fn mark_missing(source_context: &SourceRequestContext<'_>, target: &RefreshTarget) -> Result<(), ConnectorError> {
    let source = target.connector.source();
    let marked = source_context.transact(source, WriteMode::Commit, |tx, _| {
        let Some(user) = source.find_user(tx, target.user)? else { return Ok(()) };
        set_missing(tx, source, user, true, target.now_ms, &source_context.caller).map(drop)
    });
    marked.await
}

/// Returns whether the source lists the user, querying it unless the cached response is recent enough.
fn refresh_if_stale<'a>(
    source_context: &'a SourceRequestContext<'a>,
    target: &'a RefreshTarget,
    arrived_at: Instant,
) -> BoxFuture<'a, Result<bool, ConnectorError>> {
    Box::pin(async move {
        let connector = &target.connector;
        let source = target.connector.source();
        let slot = connector.lookups.slot(target.user);
        let LookupState { last, failed_at: failed } = &mut *slot.lock().await;
        // Discard the cached result if another node or a sync has since found the opposite.
        last.take_if(|last| {
            last.is_listed == target.source_link.missing && last.requested_ms < target.source_link.read_ms
        });
        let is_fresh = |last: &LastLookup| {
            arrived_at.saturating_duration_since(last.requested_at) <= source.duration(source_setting::MAX_AGE)
        };
        if !last.as_ref().is_some_and(is_fresh) {
            let requested_at = Instant::now();
            let is_backing_off = failed.is_some_and(|failed_at| requested_at < failed_at + BACKOFF);
            let response = if is_backing_off {
                Err(ConnectorError::BackingOff)
            } else {
                query_source(source_context, target).await
            };
            match response {
                Ok(is_listed) => {
                    connector.record_outcome("token", if is_listed { "done" } else { "refused" });
                    if !is_listed {
                        mark_missing(source_context, target).await?;
                    }
                    *last = Some(LastLookup { requested_at, requested_ms: target.now_ms, is_listed });
                }
                Err(error) => {
                    connector.record_failure("token", &error);
                    if error.is_outage() {
                        *connector.lookups.backoff_until.lock() = Some(Instant::now() + BACKOFF);
                    } else if matches!(error, ConnectorError::BadResponse(_)) {
                        *failed = Some(Instant::now());
                    }
                    let responded_ms = target.stored_ms.max(last.map_or(0, |value| value.requested_ms));
                    let keep_for = source.duration_ms(source_setting::KEEP_FOR);
                    if error.is_internal() || keep_for == 0 || responded_ms.saturating_add(keep_for) <= target.now_ms {
                        return Err(error);
                    }
                }
            }
        }
        Ok(last.map_or(!target.source_link.missing, |last| last.is_listed))
    })
}

/// Returns whether [`refresh_user`] must run for a user, so that a caller that has already read them can skip it.
///
/// # Errors
/// When storage fails.
pub fn is_refresh_due(services: &Services, view: &View<'_>, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    if user.row.managed.is_none() {
        return Ok(false);
    }
    let Some(target) = load_target(services, view, user.clone())? else { return Ok(false) };
    let max_age = target.connector.source().duration(source_setting::MAX_AGE);
    let slot = target.connector.lookups.slot(target.user);
    let last = slot.try_lock().ok().and_then(|state| state.last);
    Ok(last.is_none_or(|last| !last.is_listed || last.requested_at.elapsed() >= max_age))
}

/// Returns whether the realm has a directory or an endpoint.
///
/// # Errors
/// When storage fails.
pub fn has_queryable_source(view: &View<'_>, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(SourceConfig::list(view, realm)?.iter().any(SourceConfig::can_look_up_users))
}

impl SourceRequestContext<'_> {
    /// Updates the account behind a credential from its directory or endpoint, if the last response is older than
    /// `max_age`. Returns false only if that source no longer lists the user. The credential itself is validated
    /// afterwards, by the transaction that redeems it.
    ///
    /// # Errors
    /// When the source is unavailable and its last response is older than `keep_for`, or the store fails.
    pub async fn confirm_user(
        &self,
        realm: &RealmId,
        presented: PresentedCredential<'_>,
    ) -> Result<bool, ConnectorError> {
        let arrived_at = Instant::now();
        if !self.view(Freshness::Local, |view| has_queryable_source(view, realm)).await? {
            return Ok(true);
        }
        // Boxed, so that the futures of requests in other realms stay small.
        Box::pin(async {
            let find = |view: &View<'_>| {
                let Some(realm) = realm::get(view, realm)? else { return Ok((None, Vec::new())) };
                let holders = presented.find_holders(view, &realm, &self.services.keys)?;
                let load_user_target = |user| load_target(self.services, view, user).transpose();
                Ok((
                    holders.user.and_then(load_user_target).transpose()?,
                    holders.owners.into_iter().filter_map(load_user_target).collect::<Result<_, _>>()?,
                ))
            };
            let (user, owners) = self.view(Freshness::Linearizable, find).await?;
            // A missing owner is recorded in the state. The client keeps the scopes that an administrator granted.
            for owner in &owners {
                refresh_if_stale(self, owner, arrived_at).await?;
            }
            match user {
                Some(target) => refresh_if_stale(self, &target, arrived_at).await,
                None => Ok(true),
            }
        })
        .await
    }
}

/// Runs [`SourceRequestContext::confirm_user`] for the token endpoint.
///
/// # Errors
/// See [`UserRefreshError`].
pub async fn refresh_user(
    services: &Services,
    context: &RequestContext,
    realm: &StoredRecord<Realms>,
    presented: PresentedCredential<'_>,
) -> Result<(), UserRefreshError> {
    if SourceRequestContext::anonymous(services, context).confirm_user(&realm.key, presented).await? {
        Ok(())
    } else {
        Err(UserRefreshError::UserNotListed)
    }
}

/// Runs [`SourceRequestContext::confirm_user`] as a [`SessionCheck`](woad_http::SessionCheck). While the source is down
/// for longer than `keep_for`, the browser is treated as signed out instead of getting an error, so that it can sign in
/// as another user.
pub fn confirm_session<'a>(
    services: &'a Services,
    context: &'a RequestContext,
    realm: &'a RealmId,
    session: &'a TokenHash,
) -> BoxFuture<'a, Result<bool, StoreError>> {
    Box::pin(async move {
        match SourceRequestContext::anonymous(services, context)
            .confirm_user(realm, PresentedCredential::Session(session))
            .await
        {
            Ok(is_listed) => Ok(is_listed),
            Err(ConnectorError::Store(error)) => Err(error),
            // [`refresh_if_stale`] has logged and counted the failure.
            Err(_) => Ok(false),
        }
    })
}
