//! Addresses below the path of an issuer that has one. They are looked for only where no route has the path.

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use http::Uri;
use http::request::Parts;
use tower::ServiceExt as _;
use woad_identity::discovery::below_issuer;

use crate::context::RequestContext;
use crate::host;
use crate::services::Services;

/// The route that has answered in place of the one that was named, for log and metrics.
#[derive(Clone, Copy)]
pub(crate) struct Routed(pub(crate) &'static str);

/// The route to which a request leads, and its address there.
pub(crate) async fn find(services: &Services, context: &RequestContext, parts: &Parts) -> Option<(Routed, Uri)> {
    let realm = host::known_realm(services, context, &parts.uri, &parts.headers).await?;
    let path = below_issuer(&realm.row.issuer, parts.uri.path())?;
    let query = parts.uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut uri = parts.uri.clone().into_parts();
    uri.path_and_query = Some(format!("{path}{query}").parse().ok()?);
    Some((Routed(path), Uri::from_parts(uri).ok()?))
}

/// Has that route answer.
pub(crate) async fn answer(routes: Router, mut request: Request, (routed, uri): (Routed, Uri)) -> Response {
    *request.uri_mut() = uri;
    let Ok(mut response) = routes.oneshot(request).await;
    response.extensions_mut().insert(routed);
    response
}
