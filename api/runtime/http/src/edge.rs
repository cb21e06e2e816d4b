//! The middleware that runs around every handler: limits, the request ID, security headers, the access log and metrics.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Instant;

use axum::Router;
use axum::extract::{MatchedPath, Request};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use futures::FutureExt;
use http::header::{
    AUTHORIZATION, CACHE_CONTROL, CONTENT_LENGTH, CONTENT_SECURITY_POLICY, CONTENT_TYPE, PRAGMA, REFERRER_POLICY,
    STRICT_TRANSPORT_SECURITY, TRANSFER_ENCODING, X_CONTENT_TYPE_OPTIONS, X_FRAME_OPTIONS,
};
use http::{HeaderMap, HeaderName, HeaderValue, Uri};
use hyper::body::Body as _;
use tracing::Instrument;

use crate::answers::Answers;
use crate::certificates::ClientChain;
use crate::context::{Behind, Peer, RequestContext};
use crate::error::{RequestRejected, Shape};
use crate::issuer_path::{self, Routed};
use crate::leftover::Leftover;
use crate::limits::{MAX_HEADER_BYTES, MAX_HEADERS, MAX_URI_BYTES};
use crate::load::{Admitted, Load};
use crate::metrics::Metrics;
use crate::services::Services;

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// Headers that may occur only once, because it would be unclear which of two values applies.
const SINGLE: [HeaderName; 4] = [AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, http::header::HOST];
/// Query parameters that are rejected, because logs would retain the secrets in them (RFC 6750 §2.3, RFC 9700 §4.3.2).
const NOT_IN_QUERY: [&str; 7] =
    ["access_token", "token", "refresh_token", "client_secret", "client_assertion", "password", "code_verifier"];

/// Paths that are also served with a doubled leading slash: some clients join an issuer that ends in `/` and a path
/// that begins with `/`.
pub const DOUBLED: [&str; 4] =
    ["//.well-known/openid-configuration", "//.well-known/oauth-authorization-server", "//jwk", "//token"];
/// Prefixes under which all paths are also served with a doubled leading slash: see
/// [`Routes::or_doubled`](crate::Routes::or_doubled).
const DOUBLED_BELOW: [&str; 2] = ["//scim/", "//iam/"];

/// Wraps a router so that every request passes this module's checks. `answers` determines how rejections are rendered.
pub fn wrap(router: Router, answers: impl Into<Answers>, metrics: Metrics) -> Router {
    wrap_realms(router, answers, metrics, None)
}

/// Like [`wrap`]. With `realms`, endpoints under an issuer's path are served as well.
pub fn wrap_realms(router: Router, answers: impl Into<Answers>, metrics: Metrics, realms: Option<Services>) -> Router {
    let below = realms.map(|services| (services, router.clone()));
    let answers: Arc<Answers> = Arc::new(answers.into());
    let unknown = Arc::clone(&answers);
    router
        .fallback(move |request: Request| async move {
            let context = request.extensions().get::<RequestContext>().cloned();
            let context = context.unwrap_or_else(|| RequestContext::new(Peer::Unknown));
            let (parts, body) = request.into_parts();
            if let Some((services, routes)) = below
                && let Some(found) = issuer_path::find(&services, &context, &parts).await
            {
                return issuer_path::answer(routes, Request::from_parts(parts, body), found).await;
            }
            drop(body);
            unknown.refuse(RequestRejected::NotFound, &context, &parts.uri, &parts.headers).await
        })
        .layer(from_fn(move |request: Request, next: Next| edge(Arc::clone(&answers), metrics.clone(), request, next)))
}

async fn edge(answers: Arc<Answers>, metrics: Metrics, request: Request, next: Next) -> Response {
    let start = Instant::now();
    let (mut request, leftover) = Leftover::watch(request);
    let peer = request.extensions().get::<Peer>().copied().unwrap_or(Peer::Unknown);
    let mut context = RequestContext::new(peer);
    context.behind = request.extensions_mut().remove::<Behind>().map(|Behind(client)| client);
    context.chain = request.extensions_mut().remove::<ClientChain>().unwrap_or_default();
    let span = tracing::info_span!("request", id = %context.id);
    let method = request.method().clone();
    let route = request.extensions().get::<MatchedPath>().cloned();
    let shape = answers.shape(single(request.uri().path()));
    let admitted = admit(&mut request);
    let checked = admitted.and_then(|admitted| check(request.uri(), request.headers(), shape).map(|()| admitted));
    let mut response = match checked {
        Err(refused) => {
            let (parts, body) = request.into_parts();
            let response = answers.refuse(refused, &context, &parts.uri, &parts.headers).await;
            drop(body);
            response
        }
        Ok(admitted) => {
            request.extensions_mut().insert(context.clone());
            // Saved for the error page in case the handler panics. Only browsers get pages, so nothing is copied for
            // other clients.
            let shown = answers.shows_pages(request.headers());
            let shown = shown.then(|| Box::new((request.uri().clone(), request.headers().clone())));
            // Unwind safe: the state that handlers share is the store, and a transaction interrupted by a panic writes
            // nothing.
            let answered = AssertUnwindSafe(next.run(request).instrument(span.clone())).catch_unwind();
            let response = match (answered.await, shown) {
                (Ok(response), _) => response,
                (Err(_), Some(shown)) => {
                    let (uri, headers) = *shown;
                    answers.refuse(RequestRejected::Broken, &context, &uri, &headers).await
                }
                (Err(_), None) => RequestRejected::Broken.respond(shape),
            };
            match admitted {
                Some(admitted) => counted(response, admitted),
                None => response,
            }
        }
    };
    if let Some(leftover) = leftover {
        leftover.discard(response.status());
    }
    context.presented.ended(response.status());
    protect(response.headers_mut());
    if let Ok(id) = HeaderValue::from_str(&context.id) {
        // AuthZEN echoes the caller's own request ID, which must not be overwritten.
        response.headers_mut().entry(REQUEST_ID).or_insert(id);
    }
    let routed = response.extensions().get::<Routed>().map_or("other", |routed| routed.0);
    let route = route.as_ref().map_or(routed, |route| single(route.as_str()));
    let took = start.elapsed();
    metrics.answered(route, &method, response.status(), took);
    let micros = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
    let ip = context.client().map(tracing::field::display);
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
fn admit(request: &mut Request) -> Result<Option<Arc<Admitted>>, RequestRejected> {
    let Some(load) = request.extensions_mut().remove::<Arc<Load>>() else { return Ok(None) };
    let admitted = load.admit().map_err(|_| RequestRejected::Busy)?;
    request.extensions_mut().insert(Arc::clone(&admitted));
    Ok(Some(admitted))
}

/// Charges the response's bytes to the request as well, until the client has received them all.
fn counted(mut response: Response, admitted: Arc<Admitted>) -> Response {
    let bytes = response.body().size_hint().lower();
    admitted.hold(usize::try_from(bytes).unwrap_or(usize::MAX));
    response.extensions_mut().insert(admitted);
    response
}

/// Rejects requests that no endpoint accepts.
fn check(uri: &Uri, headers: &HeaderMap, shape: Shape) -> Result<(), RequestRejected> {
    let path = uri.path();
    let query = uri.query().unwrap_or_default();
    if path.len() + query.len() > MAX_URI_BYTES {
        return Err(RequestRejected::UriTooLong);
    }
    let bytes: usize = headers.iter().map(|(name, value)| name.as_str().len() + value.len()).sum();
    if headers.len() > MAX_HEADERS || bytes > MAX_HEADER_BYTES {
        return Err(RequestRejected::HeadersTooLarge);
    }
    let repeated = |name: &HeaderName| headers.get_all(name).iter().nth(1).is_some();
    let framed_twice = headers.contains_key(CONTENT_LENGTH) && headers.contains_key(TRANSFER_ENCODING);
    if framed_twice || SINGLE.iter().any(repeated) {
        return Err(RequestRejected::ConflictingHeaders);
    }
    let doubled = DOUBLED.contains(&path) || DOUBLED_BELOW.iter().any(|above| path.starts_with(above));
    if !canonical(if doubled { single(path) } else { path }, shape) {
        return Err(RequestRejected::Path);
    }
    let name_of = |pair: &str| pair.split('=').next().unwrap_or_default().to_ascii_lowercase();
    if query.split('&').any(|pair| NOT_IN_QUERY.contains(&name_of(pair).as_str())) {
        return Err(RequestRejected::Query);
    }
    Ok(())
}

/// Removes the first of two leading slashes from a path.
fn single(path: &str) -> &str {
    if path.starts_with("//") { path.strip_prefix('/').unwrap_or(path) } else { path }
}

/// Returns whether a path is unambiguous. Routes match the path as sent and decode parameters afterwards, so an encoded
/// delimiter could only mislead a proxy in front of us. The admin API has no proxy in front of it, and allows encoded
/// delimiters because a client ID may contain them.
fn canonical(path: &str, shape: Shape) -> bool {
    const ENCODED: [&str; 5] = ["%00", "%2f", "%5c", "%2e", "%25"];
    let lower = path.to_ascii_lowercase();
    let encoded = if shape == Shape::Problem { ENCODED.get(..1) } else { Some(ENCODED.as_slice()) };
    path.starts_with('/')
        && !lower.contains("//")
        && !lower.contains([';', '\\'])
        && !encoded.unwrap_or_default().iter().any(|bad| lower.contains(bad))
        && lower.split('/').all(|segment| segment != "." && segment != "..")
}

/// Adds the security headers that every response carries. Responses are not cached unless the handler allows it.
fn protect(headers: &mut HeaderMap) {
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(X_FRAME_OPTIONS, HeaderValue::from_static("DENY"));
    headers.insert(REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    headers.insert(STRICT_TRANSPORT_SECURITY, HeaderValue::from_static("max-age=31536000"));
    let policy = HeaderValue::from_static("default-src 'none'; frame-ancestors 'none'");
    headers.entry(CONTENT_SECURITY_POLICY).or_insert(policy);
    if !headers.contains_key(CACHE_CONTROL) {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        headers.insert(PRAGMA, HeaderValue::from_static("no-cache"));
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn checked(uri: &str, headers: &[(&'static str, &str)]) -> Result<(), RequestRejected> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(*name, HeaderValue::from_str(value).unwrap());
        }
        check(&uri.parse().unwrap(), &map, Shape::OAuth)
    }

    #[test]
    fn ordinary_requests_pass() {
        for uri in ["/", "/token", "/.well-known/openid-configuration", "/v1/realms/a/clients/b%20c?count=3"] {
            assert_eq!(checked(uri, &[("host", "a"), ("authorization", "Basic x")]), Ok(()), "{uri}");
        }
        for doubled in ["//token", "//jwk", "//scim/Users?count=1", "//iam/account/search"] {
            assert_eq!(checked(doubled, &[]), Ok(()), "{doubled}");
        }
    }

    #[test]
    fn paths_that_can_be_read_in_two_ways_are_refused() {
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
            assert_eq!(checked(path, &[]), Err(RequestRejected::Path), "{path}");
        }
    }

    #[tokio::test]
    async fn a_panic_ends_its_own_request_alone_and_is_counted() {
        async fn broken() -> &'static str {
            panic!("a secret")
        }
        let registry = prometheus::Registry::new();
        let router = Router::new()
            .route("/broken", axum::routing::get(broken))
            .route("/good", axum::routing::get(|| async { "good" }));
        let metrics = Metrics::register(&registry).unwrap();
        let services = Services::new(woad_test_realm::TestRealm::new(crate::tables()).store(), metrics.clone());
        let router = wrap(router, Answers::from(Shape::OAuth).with_pages(services), metrics);
        let ask = async |path: &str| {
            let answer = woad_test_realm::call(&router, "GET", path, &[], "").await;
            (answer.status, answer.text)
        };
        let (status, body) = ask("/broken").await;
        assert_eq!(status, 500);
        assert!(body.contains("server_error") && !body.contains("secret"), "{body}");
        assert_eq!(ask("/good").await, (200, "good".to_owned()));
        let page = woad_test_realm::call(&router, "GET", "/broken", &[("accept", "text/html")], "").await;
        assert_eq!(page.status, 500);
        assert!(page.text.starts_with("Error: internal."), "{}", page.text);
        let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap();
        assert!(text.contains(r#"{code="500",method="GET",route="/broken"} 2"#), "{text}");
    }

    #[test]
    fn limits_hold() {
        let long = format!("/{}", "a".repeat(MAX_URI_BYTES));
        assert_eq!(checked(&long, &[]), Err(RequestRejected::UriTooLong));
        let long = format!("/a?{}", "a".repeat(MAX_URI_BYTES));
        assert_eq!(checked(&long, &[]), Err(RequestRejected::UriTooLong));
        assert_eq!(checked("/", &[("cookie", &"c".repeat(MAX_HEADER_BYTES))]), Err(RequestRejected::HeadersTooLarge));
        let many = vec![("cookie", "a=b"); MAX_HEADERS + 1];
        assert_eq!(checked("/", &many), Err(RequestRejected::HeadersTooLarge));
        for twice in ["authorization", "content-type", "content-length", "host"] {
            assert_eq!(
                checked("/", &[(twice, "1"), (twice, "1")]),
                Err(RequestRejected::ConflictingHeaders),
                "{twice}"
            );
        }
        let framed = [("content-length", "1"), ("transfer-encoding", "chunked")];
        assert_eq!(checked("/", &framed), Err(RequestRejected::ConflictingHeaders));
    }

    proptest! {
        /// An accepted path is unambiguous: it has no `.` or `..`, no empty segment and no `;` parameter, whether
        /// literal or encoded.
        #[test]
        fn a_path_that_passes_is_read_by_everyone_alike(path in "/([a./;\\\\%]|%2[eEfF5]|%5[cC]|%00|%61){0,12}") {
            if canonical(&path, Shape::OAuth) {
                let decoded = crate::form::decode(path.as_bytes());
                let read = decoded.map_or(path.clone(), |bytes| String::from_utf8_lossy(&bytes).into_owned());
                prop_assert!(!read.contains("//") && !read.contains([';', '\\', '\0']), "{}", read);
                prop_assert!(read.split('/').all(|segment| segment != "." && segment != ".."), "{}", read);
                prop_assert_eq!(read.matches('/').count(), path.matches('/').count());
            }
        }
    }

    #[test]
    fn secrets_in_the_query_are_refused() {
        for query in ["access_token=x", "a=b&token=x", "Client_Secret=x", "password"] {
            assert_eq!(checked(&format!("/jwk?{query}"), &[]), Err(RequestRejected::Query), "{query}");
        }
        assert_eq!(checked("/jwk?tokens=x&a=token", &[]), Ok(()));
    }
}
