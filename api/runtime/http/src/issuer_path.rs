//! Routing for URLs under the path of an issuer URL. It applies only when no route matches the path directly.

use axum::Router;
use axum::extract::Request;
use axum::response::Response;
use http::Uri;
use http::request::Parts;
use tower::ServiceExt as _;
use woad_identity::tokens::discovery::resolve_issuer_relative;

use crate::context::RequestContext;
use crate::host;
use crate::services::Services;

/// The route that actually handled a request under an issuer's path, for logs and metrics.
#[derive(Clone, Copy)]
pub(crate) struct ResolvedRoute(pub(crate) &'static str);

/// The path with which a request under an issuer's path arrived, before it was rewritten.
#[derive(Clone)]
pub(crate) struct RequestedPath(pub(crate) String);

/// Returns the route that a request maps to, and the rewritten URI.
pub(crate) async fn resolve(
    services: &Services,
    context: &RequestContext,
    parts: &Parts,
) -> Option<(ResolvedRoute, Uri)> {
    let realm = host::find_local_realm(services, context, &parts.uri, &parts.headers).await?;
    let path = realm.row.reserved_issuers().find_map(|issuer| resolve_issuer_relative(issuer, parts.uri.path()))?;
    let query = parts.uri.query().map_or_default(|query| format!("?{query}"));
    let mut uri = parts.uri.clone().into_parts();
    uri.path_and_query = Some(format!("{path}{query}").parse().ok()?);
    Some((ResolvedRoute(path), Uri::from_parts(uri).ok()?))
}

/// Passes the request to the resolved route.
pub(crate) async fn dispatch(routes: Router, mut request: Request, route: ResolvedRoute, uri: Uri) -> Response {
    let requested = RequestedPath(request.uri().path().to_owned());
    request.extensions_mut().insert(requested);
    *request.uri_mut() = uri;
    let Ok(mut response) = routes.oneshot(request).await;
    response.extensions_mut().insert(route);
    response
}
