//! The endpoints of identity sources, `/scim/v2/idm/{manager}`. Each accepts only the keys of its own source.

use http::request::Parts;
use raft_store_core::{Freshness, StoredRecord, View};
use woad_http::bearer::token_from_header;
use woad_http::host::{self, RealmLookupError};
use woad_http::{BearerError, IncomingRequest, RequestContext, Services};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::{Caller, SourceId};
use woad_identity_sources::provision::ScimSource;
use woad_identity_sources::scim_keys;

use crate::error::ScimApiError;

/// An identity source that has authenticated with one of its keys.
pub(crate) struct AuthenticatedSource {
    pub(crate) id: SourceId,
    /// Whether the passwords that the source sends are applied.
    pub(crate) sets_passwords: bool,
}

/// Removes the identity source's ID from the path parameters and returns it. Returns `None` if the path does not belong
/// to an identity source.
pub(crate) fn take_source_id(
    incoming: &IncomingRequest,
    parameters: &mut Vec<String>,
) -> Result<Option<SourceId>, ScimApiError> {
    if !incoming.parts.uri.path().starts_with("/scim/v2/idm/") || parameters.is_empty() {
        return Ok(None);
    }
    SourceId::parse(&parameters.remove(0)).map(Some).map_err(|_| ScimApiError::not_found())
}

/// Loads the realm that a request is addressed to.
pub(crate) async fn load_realm(
    services: &Services,
    (context, parts): (&RequestContext, &Parts),
) -> Result<StoredRecord<Realms>, ScimApiError> {
    host::resolve_realm(services, context, parts).await.map_err(|error| match error {
        RealmLookupError::Rejected(refused) => ScimApiError::from(refused),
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
        let realm = load_realm(services, (context, parts)).await?;
        let token = token_from_header(&parts.headers)?.ok_or(BearerError::Missing)?;
        services.check_throttle(context, "", token)?;
        let (key, source_ref) = (TokenHash::from_presented(token).ok_or(BearerError::Invalid)?, (&realm.key, &id));
        let (caller, request) =
            (Caller::scim_key(source_ref, key, context.client_ip(), context.id.as_ref()), context.store_request());
        let read = |view: &View<'_>| {
            let Some(is_due) = scim_keys::authenticate(view, source_ref, &key)? else { return Ok(None) };
            Ok(Some((is_due, ScimSource::from_caller(view, &realm.key, &caller)?.can_set_passwords())))
        };
        let verified = services.store.view(&request, Freshness::Linearizable, read).await?.value;
        let (is_due, sets_passwords) = verified.ok_or(BearerError::Invalid)?;
        if is_due {
            services.store.transact(&request, |tx| scim_keys::record_use(tx, source_ref, &key)).await?;
        }
        services.metrics.record_source_request((realm.key.as_str(), id.as_str()), "scim", "done");
        Ok((Self { id, sets_passwords }, caller, realm))
    }
}
