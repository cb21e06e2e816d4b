//! The route requirement for requests that need no authentication.

use raft_store_core::{StoredRecord, Timestamp};
use woad_identity::realms::realm::Realms;

use crate::context::RequestContext;
use crate::host::{self, reject_unknown_realm};
use crate::incoming::{IncomingRequest, Rejection};
use crate::issuer_path::RequestedPath;
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;

/// A request to a realm that needs no authentication.
pub struct PublicCall {
    /// The request context.
    pub context: RequestContext,
    /// The realm for the request's host, as known to this replica.
    pub realm: StoredRecord<Realms>,
    /// The method, URI and headers.
    pub parts: http::request::Parts,
}

impl PublicCall {
    /// Returns the issuer that the request's host and path belong to: a previous one that is still accepted, or else
    /// the current one.
    #[must_use]
    pub fn requested_issuer(&self, now: Timestamp) -> &str {
        let realm = &self.realm.row;
        let Some(host) = host::for_previous_issuers(realm, &self.parts) else { return &realm.issuer };
        let path = self.parts.extensions.get::<RequestedPath>().map(|path| path.0.as_str());
        realm.issuer_at(&host, path, now)
    }
}

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for PublicCall {
    const KIND: RequirementKind = RequirementKind::Public;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let IncomingRequest { context, parts, .. } = incoming;
        let realm = host::resolve_realm(state.as_ref(), &context, &parts).await.map_err(reject_unknown_realm)?;
        Ok(Self { context, realm, parts })
    }
}
