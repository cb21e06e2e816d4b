//! Routing for URLs under the path of an issuer that has one. It applies only when no route matches the path directly.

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

/// The route that actually handled a request under an issuer's path, for logs and metrics.
#[derive(Clone, Copy)]
pub(crate) struct Routed(pub(crate) &'static str);

/// Returns the route that a request maps to, and the rewritten URI.
pub(crate) async fn find(services: &Services, context: &RequestContext, parts: &Parts) -> Option<(Routed, Uri)> {
    let realm = host::known_realm(services, context, &parts.uri, &parts.headers).await?;
    let path = below_issuer(&realm.row.issuer, parts.uri.path())?;
    let query = parts.uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut uri = parts.uri.clone().into_parts();
    uri.path_and_query = Some(format!("{path}{query}").parse().ok()?);
    Some((Routed(path), Uri::from_parts(uri).ok()?))
}

/// Passes the request to the resolved route.
pub(crate) async fn answer(routes: Router, mut request: Request, (routed, uri): (Routed, Uri)) -> Response {
    *request.uri_mut() = uri;
    let Ok(mut response) = routes.oneshot(request).await;
    response.extensions_mut().insert(routed);
    response
}
