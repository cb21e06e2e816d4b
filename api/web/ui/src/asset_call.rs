//! Requests for static files, which are the same in every realm.

use http::{HeaderMap, Uri};
use woad_http::{IncomingRequest, Rejection, RequirementKind, RouteRequirement};

/// An unauthenticated request for a stylesheet or an icon. The host does not have to belong to a realm, so that the
/// error page for an unknown host is styled like the others.
pub struct AssetCall {
    /// The request URI.
    pub uri: Uri,
    /// The request headers.
    pub headers: HeaderMap,
}

impl<S: Sync> RouteRequirement<S> for AssetCall {
    const KIND: RequirementKind = RequirementKind::Public;

    async fn admit(_: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        Ok(Self { uri: incoming.parts.uri, headers: incoming.parts.headers })
    }
}
