//! The route requirement for requests that need no authentication.

use raft_store_core::StoredRecord;
use woad_identity::realms::realm::Realms;

use crate::context::RequestContext;
use crate::host::{self, reject_unknown_realm};
use crate::incoming::{IncomingRequest, Rejection};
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

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for PublicCall {
    const KIND: RequirementKind = RequirementKind::Public;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let IncomingRequest { context, parts, .. } = incoming;
        let realm = host::resolve_realm(state.as_ref(), &context, &parts).await.map_err(reject_unknown_realm)?;
        Ok(Self { context, realm, parts })
    }
}
