//! Routes that declare their authentication requirement.
//!
//! Besides the state, a handler takes one [`Requirement`]: the conditions that a request must meet before the handler
//! runs, and the only access to the request's content. A route without conditions must therefore declare
//! [`PublicCall`](crate::PublicCall), and a route that declares nothing does not compile.

use std::future::Future;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, MethodRouter};
use http::header::{ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN};
use http::header::{ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE};
use http::{HeaderValue, Method, StatusCode};
use raft_store_core::store::BoxFuture;

use crate::error::{RequestRejected, Shape};
use crate::incoming::{Incoming, Rejection};
use crate::limits::CORS_MAX_AGE_SECONDS;

/// The kind of requirement that a route has, for listings and tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Requires {
    /// No authentication: anyone may call.
    Public,
    /// A confidential client's credentials, which the operation verifies.
    ClientCredentials,
    /// An access token issued by a realm, which the requirement verifies.
    AccessToken,
    /// Authentication is optional, but the caller's permissions depend on it.
    Anyone,
    /// An access token, or the session of a user who is signed in on our own pages.
    Member,
    /// No authentication: a browser page whose content depends on the session.
    Page,
    /// A form that one of our own pages showed to this browser.
    OwnForm,
    /// A cluster operator.
    Operator,
}

/// The conditions that a request must meet before it reaches its handler.
pub trait Requirement<S>: Sized + Send {
    /// The requirement's kind, for listings and tests.
    const REQUIRES: Requires;

    /// Admits a request, or responds to it in place of the handler.
    ///
    /// # Errors
    /// The response to a request that is not admitted.
    fn admit(state: &S, incoming: Incoming) -> impl Future<Output = Result<Self, Rejection>> + Send;
}

type Handler<S> = Arc<dyn Fn(S, Request) -> BoxFuture<'static, Response> + Send + Sync>;

/// A method and path template, with the route's requirement and handler.
pub struct Route<S> {
    method: Method,
    path: &'static str,
    requires: Requires,
    cors: bool,
    shares: bool,
    handler: Handler<S>,
}

impl<S: Clone + Send + Sync + 'static> Route<S> {
    /// Creates a route for any method.
    pub fn new<C, F, Fut, R>(method: Method, path: &'static str, handler: F) -> Self
    where
        C: Requirement<S> + 'static,
        F: Fn(S, C) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = R> + Send + 'static,
        R: IntoResponse,
    {
        let handler: Handler<S> = Arc::new(move |state: S, request| {
            let handler = handler.clone();
            Box::pin(async move {
                match C::admit(&state, Incoming::new(request)).await {
                    Ok(call) => handler(state, call).await.into_response(),
                    Err(rejection) => rejection.into_response(),
                }
            })
        });
        Self { method, path, requires: C::REQUIRES, cors: false, shares: false, handler }
    }

    /// Marks the path as shared with another protocol, which serves other methods on it and responds to unsupported
    /// ones.
    #[must_use]
    pub const fn sharing_its_path(mut self) -> Self {
        self.shares = true;
        self
    }

    /// Lets scripts from any origin call this route (CORS). Never use it for a route that authenticates by cookie,
    /// unless the cookie is accepted only from our own pages, as in [`AnyoneCall`](crate::AnyoneCall).
    #[must_use]
    pub const fn with_cors(mut self) -> Self {
        self.cors = true;
        self
    }
}

macro_rules! methods {
    ($($name:ident: $method:ident),*) => {$(
        impl<S: Clone + Send + Sync + 'static> Route<S> {
            #[doc = concat!("A `", stringify!($method), "` route.")]
            pub fn $name<C, F, Fut, R>(path: &'static str, handler: F) -> Self
            where
                C: Requirement<S> + 'static,
                F: Fn(S, C) -> Fut + Clone + Send + Sync + 'static,
                Fut: Future<Output = R> + Send + 'static,
                R: IntoResponse,
            {
                Self::new(Method::$method, path, handler)
            }
        }
    )*};
}
methods!(get: GET, post: POST, put: PUT, patch: PATCH, delete: DELETE);

/// The routes of a protocol.
pub struct Routes<S> {
    shape: Shape,
    declared: Vec<Route<S>>,
    with_slash: bool,
    doubled: bool,
}

impl<S: Clone + Send + Sync + 'static> Routes<S> {
    /// Creates an empty set of routes. Unsupported methods are rejected in this error format.
    #[must_use]
    pub const fn new(shape: Shape) -> Self {
        Self { shape, declared: Vec::new(), with_slash: false, doubled: false }
    }

    /// Also serves each path with a trailing `/`, which some clients add when they join URLs.
    #[must_use]
    pub const fn or_with_slash(mut self) -> Self {
        self.with_slash = true;
        self
    }

    /// Also serves each path with a second leading `/`: some clients join an issuer that ends in `/` and a path.
    /// [`edge`](crate::edge) decides which of these requests are admitted.
    #[must_use]
    pub const fn or_doubled(mut self) -> Self {
        self.doubled = true;
        self
    }

    /// Adds a route.
    #[must_use]
    pub fn with(mut self, route: Route<S>) -> Self {
        self.declared.push(route);
        self
    }

    /// Returns the method, path template and requirement of every route, as declared.
    pub fn declared(&self) -> impl Iterator<Item = (&Method, &'static str, Requires)> {
        self.declared.iter().map(|route| (&route.method, route.path, route.requires))
    }

    /// Converts the routes to a router, without a fallback or [`edge`](crate::edge).
    pub fn into_router(self, state: S) -> Router {
        let shape = self.shape;
        let mut paths: Vec<(&'static str, MethodRouter<S>, bool, bool)> = Vec::new();
        for Route { method, path, cors, shares, handler, .. } in self.declared {
            let answer = move |State(state): State<S>, request: Request| async move {
                let mut response = handler(state, request).await;
                if cors {
                    open(&mut response);
                }
                response
            };
            let filter = MethodFilter::try_from(method).unwrap_or(MethodFilter::TRACE);
            match paths.iter_mut().find(|(known, ..)| *known == path) {
                Some((_, router, any, _)) => {
                    *router = std::mem::take(router).on(filter, answer);
                    *any |= cors;
                }
                None => paths.push((path, MethodRouter::new().on(filter, answer), cors, shares)),
            }
        }
        let refused = move || async move { RequestRejected::Method.respond(shape) };
        let mut out = Router::new();
        for (path, mut router, cors, shares) in paths {
            if cors {
                router = router.on(MethodFilter::OPTIONS, || async { preflight() });
            }
            let router = if shares { router } else { router.fallback(refused) };
            if self.with_slash {
                out = out.route(&format!("{path}/"), router.clone());
            }
            if self.doubled {
                out = out.route(&format!("/{path}"), router.clone());
            }
            out = out.route(path, router);
        }
        out.with_state(state)
    }
}

/// Lets scripts from any origin read the response, except for requests with cookies, which no such route uses.
fn open(response: &mut Response) {
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static("WWW-Authenticate, Retry-After, ETag"));
}

fn preflight() -> Response {
    let mut response = StatusCode::NO_CONTENT.into_response();
    open(&mut response);
    let headers = response.headers_mut();
    let methods = HeaderValue::from_static("HEAD, GET, POST, PUT, DELETE, PATCH, OPTIONS");
    headers.insert(ACCESS_CONTROL_ALLOW_METHODS, methods);
    headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, HeaderValue::from_static("Authorization, Content-Type, DPoP"));
    headers.insert(ACCESS_CONTROL_MAX_AGE, HeaderValue::from(CORS_MAX_AGE_SECONDS));
    response
}
