//! The endpoints of identity sources, `/scim/v2/idm/{manager}`. Each accepts only the keys of its own source.

use http::request::Parts;
use raft_store_core::{Freshness, StoredRecord, View};
use serde::Deserialize;
use woad_http::bearer::token_from_header;
use woad_http::host::{self, RealmLookupError};
use woad_http::{BearerError, ErrorFormat, IncomingRequest, Rejection, RequestContext, Services};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, SourceId};
use woad_identity_sources::inbound_scim::ScimSource;
use woad_identity_sources::scim_keys;

use crate::error::ScimApiError;

/// An identity source that has authenticated with one of its keys.
pub(crate) struct AuthenticatedSource {
    pub(crate) id: SourceId,
    /// Whether the passwords that the source sends are applied.
    pub(crate) sets_passwords: bool,
}

/// The path parameter that specifies an identity source. Only the routes under a source's base URL have it.
#[derive(Deserialize)]
struct SourcePath {
    #[serde(rename = "manager")]
    source: Option<String>,
}

/// The names of the path parameters that [`parse_source_id`] reads.
pub(crate) const SOURCE_PATH_PARAMS: &[&str] = &["manager"];

/// Validates the path parameters and returns the identity source's ID. Returns `None` if the path does not belong to an
/// identity source.
pub(crate) async fn parse_source_id(incoming: &mut IncomingRequest) -> Result<Option<SourceId>, Rejection> {
    let path: SourcePath = incoming.path().await.map_err(|rejection| rejection.respond(ErrorFormat::Scim))?;
    Ok(path.source.map(|id| SourceId::parse(&id)).transpose().map_err(|_| ScimApiError::not_found())?)
}

/// Loads the realm that a request is addressed to.
pub(crate) async fn load_realm(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
) -> Result<StoredRecord<Realms>, ScimApiError> {
    host::resolve_realm(services, context, parts).await.map_err(|error| match error {
        RealmLookupError::Rejected(rejection) => ScimApiError::from(rejection),
        RealmLookupError::Store(error) => ScimApiError::from(error),
    })
}

impl AuthenticatedSource {
    /// Authenticates a request by its key. Each operation checks the key again in its own view.
    pub(crate) async fn authenticate(
        services: &Services,
        incoming: &mut IncomingRequest,
        id: SourceId,
    ) -> Result<(Self, Caller, StoredRecord<Realms>), ScimApiError> {
        let IncomingRequest { context, parts, .. } = incoming;
        let realm = load_realm(services, context, parts).await?;
        let token = token_from_header(&parts.headers)?.ok_or(BearerError::Missing)?;
        services.check_throttle(context, "", token)?;
        let key = TokenHash::from_presented(token).ok_or(BearerError::Invalid)?;
        let caller = Caller::scim_key(&realm.key, &id, key, context.client_ip(), context.id.as_ref());
        let request = context.store_request();
        let read = |view: &View<'_>| {
            let Some(is_due) = scim_keys::authenticate(view, &realm.key, &id, &key)? else { return Ok(None) };
            Ok(Some((is_due, ScimSource::from_caller(view, &realm.key, &caller)?.can_set_passwords())))
        };
        let verified = services.store.view(&request, Freshness::Linearizable, read).await?.value;
        let (is_due, sets_passwords) = verified.ok_or(BearerError::Invalid)?;
        if is_due {
            services.store.transact(&request, |tx| scim_keys::record_use(tx, &realm.key, &id, &key)).await?;
        }
        services.metrics.record_source_request(realm.key.as_str(), id.as_str(), "scim", "done");
        Ok((Self { id, sets_passwords }, caller, realm))
    }
}
