//! The endpoints of identity sources, `/scim/v2/idm/{manager}`. Each accepts only the keys of its own source.

use http::request::Parts;
use raft_store_core::{Freshness, Stored, View};
use woad_http::bearer::in_header;
use woad_http::host::{self, NoRealm};
use woad_http::{BearerError, Incoming, RequestContext, Services};
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::{Caller, ManagerId};
use woad_identity_sources::keys;
use woad_identity_sources::provision::Supplier;

use crate::fault::Fault;

/// An identity source that has authenticated with one of its keys.
pub(crate) struct Manager {
    pub(crate) id: ManagerId,
    /// Whether the passwords that the source sends are applied.
    pub(crate) sets_passwords: bool,
}

/// Removes the identity source's ID from the path parameters and returns it. Returns `None` if the path does not belong
/// to an identity source.
pub(crate) fn named(incoming: &Incoming, parameters: &mut Vec<String>) -> Result<Option<ManagerId>, Fault> {
    if !incoming.parts.uri.path().starts_with("/scim/v2/idm/") || parameters.is_empty() {
        return Ok(None);
    }
    ManagerId::parse(&parameters.remove(0)).map(Some).map_err(|_| Fault::not_found())
}

/// Loads the realm that a request is addressed to.
pub(crate) async fn realm_of(
    services: &Services,
    (context, parts): (&RequestContext, &Parts),
) -> Result<Stored<Realms>, Fault> {
    host::realm(services, context, parts).await.map_err(|error| match error {
        NoRealm::Refused(refused) => Fault::from(refused),
        NoRealm::Store(error) => Fault::from(error),
    })
}

impl Manager {
    /// Authenticates a request by its key. Each operation checks the key again in its own view.
    pub(crate) async fn admit(
        services: &Services,
        incoming: &mut Incoming,
        id: ManagerId,
    ) -> Result<(Self, Caller, Stored<Realms>), Fault> {
        let Incoming { context, parts, .. } = incoming;
        let realm = realm_of(services, (context, parts)).await?;
        let text = in_header(&parts.headers)?.ok_or(BearerError::Missing)?;
        services.guard(context, "", text)?;
        let (key, at) = (TokenHash::of_presented(text).ok_or(BearerError::Invalid)?, (&realm.key, &id));
        let (caller, request) = (Caller::scim_key(at, key, context.client(), context.id.as_ref()), context.request());
        let look = |view: &View<'_>| {
            let Some(is_due) = keys::opens(view, at, &key)? else { return Ok(None) };
            Ok(Some((is_due, Supplier::of(view, &realm.key, &caller)?.sets_passwords())))
        };
        let opened = services.store.view(&request, Freshness::Linearizable, look).await?.answer;
        let (is_due, sets_passwords) = opened.ok_or(BearerError::Invalid)?;
        if is_due {
            services.store.transact(&request, |tx| keys::note_use(tx, at, &key)).await?;
        }
        services.metrics.identity_manager((realm.key.as_str(), id.as_str()), "scim", "done");
        Ok((Self { id, sets_passwords }, caller, realm))
    }
}
