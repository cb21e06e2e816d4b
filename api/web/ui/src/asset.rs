//! A request for a file that is the same in every realm.

use http::{HeaderMap, Uri};
use woad_http::{Incoming, Rejection, Requirement, Requires};

/// Anyone's request for a style or an icon. No realm needs to answer under its host: the page that says that none does
/// looks like the others.
pub struct AssetCall {
    /// What was asked for.
    pub uri: Uri,
    /// With what.
    pub headers: HeaderMap,
}

impl<S: Sync> Requirement<S> for AssetCall {
    const REQUIRES: Requires = Requires::Public;

    async fn admit(_: &S, incoming: Incoming) -> Result<Self, Rejection> {
        Ok(Self { uri: incoming.parts.uri, headers: incoming.parts.headers })
    }
}
