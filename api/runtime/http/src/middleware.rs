//! The middleware that runs around every handler: limits, the request ID, security headers, the access log and metrics.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use axum::Router;
use axum::extract::{MatchedPath, Request};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use futures::FutureExt;
use http::header::{AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, TRANSFER_ENCODING};
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Uri};
use hyper::body::Body as _;
use tracing::Instrument;

use crate::certificates::ClientCertChain;
use crate::context::{ForwardedClientIp, Peer, RequestContext};
use crate::drain_body::BodyDrain;
use crate::error::{ErrorFormat, HttpRequestError};
use crate::issuer_path::{self, ResolvedRoute};
use crate::limits::{MAX_HEADER_BYTES, MAX_HEADERS, MAX_URI_BYTES};
use crate::load_shedding::{LoadShedder, RequestPermit};
use crate::metrics::Metrics;
use crate::rejection_responder::RejectionResponder;
use crate::security_headers::add_security_headers;
use crate::services::Services;

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// Headers that may occur only once, because it would be unclear which of two values applies.
const SINGLETON_HEADERS: [HeaderName; 4] = [AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, http::header::HOST];
/// Query parameters that are rejected, because logs would retain the secrets in them (RFC 6750 §2.3, RFC 9700 §4.3.2).
const FORBIDDEN_QUERY_PARAMS: [&str; 7] =
    ["access_token", "token", "refresh_token", "client_secret", "client_assertion", "password", "code_verifier"];

/// Paths that are also served with a doubled leading slash: some clients join an issuer that ends in `/` and a path
/// that begins with `/`.
pub const DOUBLE_SLASH_PATHS: [&str; 4] =
    ["//.well-known/openid-configuration", "//.well-known/oauth-authorization-server", "//jwk", "//token"];
/// Prefixes under which all paths are also served with a doubled leading slash: see
/// [`Routes::allow_double_slash`](crate::Routes::allow_double_slash).
const DOUBLE_SLASH_PREFIXES: [&str; 2] = ["//scim/", "//iam/"];

/// Marks a response whose handler has logged a line with all fields of the access log, so that no second one is written.
#[derive(Clone, Copy, Debug)]
pub struct AccessLogged;

/// The state of the middleware. It is shared because the router clones it several times per request.
struct MiddlewareState {
    responder: RejectionResponder,
    metrics: Metrics,
}

/// Wraps a router so that every request passes this module's checks. `responder` determines how rejections are
/// rendered.
pub fn wrap(router: Router, responder: impl Into<RejectionResponder>, metrics: Metrics) -> Router {
    wrap_with_realms(router, responder, metrics, None)
}

/// Like [`wrap`]. With `realms`, endpoints under an issuer's path are served as well.
pub fn wrap_with_realms(
    router: Router,
    responder: impl Into<RejectionResponder>,
    metrics: Metrics,
    realms: Option<Services>,
) -> Router {
    let issuer_routes = realms.map(|services| (services, router.clone()));
    let state = Arc::new(MiddlewareState { responder: responder.into(), metrics });
    let fallback_state = Arc::clone(&state);
    router
        .fallback(move |request: Request| async move {
            let context = request.extensions().get::<RequestContext>().cloned();
            let context = context.unwrap_or_else(|| RequestContext::new(Peer::Unknown));
            let (parts, body) = request.into_parts();
            if let Some((services, routes)) = issuer_routes
                && let Some((route, uri)) = issuer_path::resolve(&services, &context, &parts).await
            {
                return issuer_path::dispatch(routes, Request::from_parts(parts, body), route, uri).await;
            }
            drop(body);
            fallback_state.responder.reject(HttpRequestError::NotFound, &context, &parts.uri, &parts.headers).await
        })
        .layer(from_fn(move |request: Request, next: Next| handle_request(Arc::clone(&state), request, next)))
}

async fn handle_request(state: Arc<MiddlewareState>, request: Request, next: Next) -> Response {
    let MiddlewareState { responder, metrics } = &*state;
    let (mut request, leftover) = BodyDrain::watch(request);
    let peer = request.extensions().get::<Peer>().copied().unwrap_or(Peer::Unknown);
    let mut context = RequestContext::new(peer);
    context.forwarded_ip =
        request.extensions_mut().remove::<ForwardedClientIp>().map(|ForwardedClientIp(client)| client);
    context.cert_chain = request.extensions_mut().remove::<ClientCertChain>().unwrap_or_default();
    let span = tracing::info_span!("request", id = %context.id);
    let method = request.method().clone();
    let route = request.extensions().get::<MatchedPath>().cloned();
    let format = responder.format_for(strip_double_slash(request.uri().path()));
    let permit = admit(&mut request);
    let checked = permit.and_then(|permit| validate_request(request.uri(), request.headers(), format).map(|()| permit));
    let mut response = match checked {
        Err(rejection) => {
            let (parts, body) = request.into_parts();
            let response = Box::pin(responder.reject(rejection, &context, &parts.uri, &parts.headers)).await;
            drop(body);
            response
        }
        Ok(permit) => {
            request.extensions_mut().insert(context.clone());
            // Saved for the error page in case no handler responds. Only browsers get pages, so nothing is copied for
            // other clients.
            let page_head = responder.should_render_page(request.headers());
            let page_head = page_head.then(|| Box::new((request.uri().clone(), request.headers().clone())));
            // Unwind safe: the state that handlers share is the store, and a transaction interrupted by a panic writes
            // nothing.
            let outcome = AssertUnwindSafe(next.run(request).instrument(span.clone())).catch_unwind();
            let response = match (outcome.await, page_head) {
                // The user has opened the URL of a page that exists only as the response to a form.
                (Ok(response), Some(page_head))
                    if method == Method::GET && response.status() == StatusCode::METHOD_NOT_ALLOWED =>
                {
                    let (uri, headers) = *page_head;
                    Box::pin(responder.reject(HttpRequestError::MethodNotAllowed, &context, &uri, &headers)).await
                }
                (Ok(response), _) => response,
                (Err(_), Some(page_head)) => {
                    let (uri, headers) = *page_head;
                    Box::pin(responder.reject(HttpRequestError::Internal, &context, &uri, &headers)).await
                }
                (Err(_), None) => HttpRequestError::Internal.respond(format),
            };
            match permit {
                Some(permit) => charge_response(response, permit),
                None => response,
            }
        }
    };
    if let Some(leftover) = leftover {
        leftover.drain(response.status());
    }
    context.auth_attempt.finish(response.status());
    add_security_headers(response.headers_mut());
    if let Ok(id) = HeaderValue::from_str(&context.id) {
        // AuthZEN echoes the caller's own request ID, which must not be overwritten.
        response.headers_mut().entry(REQUEST_ID).or_insert(id);
    }
    let routed = response.extensions().get::<ResolvedRoute>().map_or("other", |routed| routed.0);
    let route = route.as_ref().map_or(routed, |route| strip_double_slash(route.as_str()));
    let elapsed = context.elapsed();
    metrics.record_response(route, &method, response.status(), elapsed);
    if response.extensions().get::<AccessLogged>().is_some() {
        return response;
    }
    let micros = u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX);
    let ip = context.client_ip().map(tracing::field::display);
    span.in_scope(|| {
        tracing::info!(
            target: "woad::access",
            request_id = %context.id,
            route,
            method = %method,
            status = response.status().as_u16(),
            micros,
            peer = ip,
        );
    });
    response
}

/// Counts the request as in flight, on listeners that limit concurrent requests.
fn admit(request: &mut Request) -> Result<Option<Arc<RequestPermit>>, HttpRequestError> {
    let Some(load) = request.extensions_mut().remove::<Arc<LoadShedder>>() else { return Ok(None) };
    let permit = load.admit().map_err(|_| HttpRequestError::Busy)?;
    request.extensions_mut().insert(Arc::clone(&permit));
    Ok(Some(permit))
}

/// Charges the response's bytes to the request as well, until the client has received them all.
fn charge_response(mut response: Response, permit: Arc<RequestPermit>) -> Response {
    let bytes = response.body().size_hint().lower();
    permit.charge(usize::try_from(bytes).unwrap_or(usize::MAX));
    response.extensions_mut().insert(permit);
    response
}

/// Rejects requests that no endpoint accepts.
fn validate_request(uri: &Uri, headers: &HeaderMap, format: ErrorFormat) -> Result<(), HttpRequestError> {
    let path = uri.path();
    let query = uri.query().unwrap_or_default();
    if path.len() + query.len() > MAX_URI_BYTES {
        return Err(HttpRequestError::UriTooLong);
    }
    let bytes: usize = headers.iter().map(|(name, value)| name.as_str().len() + value.len()).sum();
    if headers.len() > MAX_HEADERS || bytes > MAX_HEADER_BYTES {
        return Err(HttpRequestError::HeadersTooLarge);
    }
    let is_repeated = |name: &HeaderName| headers.get_all(name).iter().nth(1).is_some();
    let framed_twice = headers.contains_key(CONTENT_LENGTH) && headers.contains_key(TRANSFER_ENCODING);
    if framed_twice || SINGLETON_HEADERS.iter().any(is_repeated) {
        return Err(HttpRequestError::ConflictingHeaders);
    }
    let doubled =
        DOUBLE_SLASH_PATHS.contains(&path) || DOUBLE_SLASH_PREFIXES.iter().any(|prefix| path.starts_with(prefix));
    if !is_canonical(if doubled { strip_double_slash(path) } else { path }, format) {
        return Err(HttpRequestError::InvalidPath);
    }
    let parameter_name = |pair: &str| pair.split('=').next().unwrap_or_default().to_ascii_lowercase();
    if query.split('&').any(|pair| FORBIDDEN_QUERY_PARAMS.contains(&parameter_name(pair).as_str())) {
        return Err(HttpRequestError::ForbiddenQuery);
    }
    Ok(())
}

/// Removes the first of two leading slashes from a path.
fn strip_double_slash(path: &str) -> &str {
    if path.starts_with("//") { path.strip_prefix('/').unwrap_or(path) } else { path }
}

/// Returns whether a path is unambiguous. Routes match the path as sent and decode parameters afterwards, so an encoded
/// delimiter could only mislead a proxy in front of us. The admin API has no proxy in front of it, and allows encoded
/// delimiters because a client ID may contain them.
fn is_canonical(path: &str, format: ErrorFormat) -> bool {
    const ENCODED: [&str; 5] = ["%00", "%2f", "%5c", "%2e", "%25"];
    let encoded = if format == ErrorFormat::Problem { ENCODED.get(..1) } else { Some(ENCODED.as_slice()) };
    let has_encoded_delimiter = path.contains('%') && {
        let lower = path.to_ascii_lowercase();
        encoded.unwrap_or_default().iter().any(|bad| lower.contains(bad))
    };
    path.starts_with('/')
        && !path.contains("//")
        && !path.contains([';', '\\'])
        && !has_encoded_delimiter
        && path.split('/').all(|segment| segment != "." && segment != "..")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn validate(uri: &str, headers: &[(&'static str, &str)]) -> Result<(), HttpRequestError> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(*name, HeaderValue::from_str(value).unwrap());
        }
        validate_request(&uri.parse().unwrap(), &map, ErrorFormat::OAuth)
    }

    #[test]
    fn ordinary_requests_pass() {
        for uri in ["/", "/token", "/.well-known/openid-configuration", "/v1/realms/a/clients/b%20c?count=3"] {
            assert_eq!(validate(uri, &[("host", "a"), ("authorization", "Basic x")]), Ok(()), "{uri}");
        }
        for doubled in ["//token", "//jwk", "//scim/Users?count=1", "//iam/account/search"] {
            assert_eq!(validate(doubled, &[]), Ok(()), "{doubled}");
        }
    }

    #[test]
    fn ambiguous_paths_are_rejected() {
        let table = [
            "//login",
            "//token/",
            "///token",
            "//scim",
            "//scimitar",
            "//scim//Users",
            "//scim/../token",
            "//scim/%2e%2e/token",
            "/scim//Users",
            "/./token",
            "/a/../token",
            "/a//token",
            "/a%2ftoken",
            "/a%2Ftoken",
            "/%2e%2e/token",
            "/a%5ctoken",
            "/token;a=b",
            "/token%00",
            "/token%252f",
        ];
        for path in table {
            assert_eq!(validate(path, &[]), Err(HttpRequestError::InvalidPath), "{path}");
        }
    }

    #[tokio::test]
    async fn panic_fails_only_its_own_request_and_is_counted() {
        async fn broken() -> &'static str {
            panic!("a secret")
        }
        let registry = prometheus::Registry::new();
        let router = Router::new()
            .route("/broken", axum::routing::get(broken))
            .route("/good", axum::routing::get(|| async { "good" }));
        let metrics = Metrics::register(&registry).unwrap();
        let services = Services::new(woad_test_realm::TestRealm::new(crate::tables()).store(), metrics.clone());
        let router = wrap(router, RejectionResponder::from(ErrorFormat::OAuth).with_error_pages(services), metrics);
        let fetch = async |path: &str| {
            let response = woad_test_realm::call(&router, "GET", path, &[], "").await;
            (response.status, response.text)
        };
        let (status, body) = fetch("/broken").await;
        assert_eq!(status, 500);
        assert!(body.contains("server_error") && !body.contains("secret"), "{body}");
        assert_eq!(fetch("/good").await, (200, "good".to_owned()));
        let page = woad_test_realm::call(&router, "GET", "/broken", &[("accept", "text/html")], "").await;
        assert_eq!(page.status, 500);
        assert!(page.text.starts_with("Error: internal."), "{}", page.text);
        let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
        assert!(text.contains(r#"{code="500",method="GET",route="/broken"} 2"#), "{text}");
    }

    #[test]
    fn size_limits_are_enforced() {
        let long = format!("/{}", "a".repeat(MAX_URI_BYTES));
        assert_eq!(validate(&long, &[]), Err(HttpRequestError::UriTooLong));
        let long = format!("/a?{}", "a".repeat(MAX_URI_BYTES));
        assert_eq!(validate(&long, &[]), Err(HttpRequestError::UriTooLong));
        assert_eq!(validate("/", &[("cookie", &"c".repeat(MAX_HEADER_BYTES))]), Err(HttpRequestError::HeadersTooLarge));
        let too_many_headers = vec![("cookie", "a=b"); MAX_HEADERS + 1];
        assert_eq!(validate("/", &too_many_headers), Err(HttpRequestError::HeadersTooLarge));
        for repeated_header in ["authorization", "content-type", "content-length", "host"] {
            assert_eq!(
                validate("/", &[(repeated_header, "1"), (repeated_header, "1")]),
                Err(HttpRequestError::ConflictingHeaders),
                "{repeated_header}"
            );
        }
        let framed = [("content-length", "1"), ("transfer-encoding", "chunked")];
        assert_eq!(validate("/", &framed), Err(HttpRequestError::ConflictingHeaders));
    }

    proptest! {
        /// An accepted path is unambiguous: it has no `.` or `..`, no empty segment and no `;` parameter, whether
        /// literal or encoded.
        #[test]
        fn a_path_that_passes_is_read_by_everyone_alike(path in "/([a./;\\\\%]|%2[eEfF5]|%5[cC]|%00|%61){0,12}") {
            if is_canonical(&path, ErrorFormat::OAuth) {
                let decoded = crate::form::decode(path.as_bytes());
                let read = decoded.map_or(path.clone(), |bytes| String::from_utf8_lossy(&bytes).into_owned());
                prop_assert!(!read.contains("//") && !read.contains([';', '\\', '\0']), "{}", read);
                prop_assert!(read.split('/').all(|segment| segment != "." && segment != ".."), "{}", read);
                prop_assert_eq!(read.matches('/').count(), path.matches('/').count());
            }
        }
    }

    #[test]
    fn secrets_in_the_query_are_rejected() {
        for query in ["access_token=x", "a=b&token=x", "Client_Secret=x", "password"] {
            assert_eq!(validate(&format!("/jwk?{query}"), &[]), Err(HttpRequestError::ForbiddenQuery), "{query}");
        }
        assert_eq!(validate("/jwk?tokens=x&a=token", &[]), Ok(()));
    }
}
