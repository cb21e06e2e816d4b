//! Routes that declare their authentication requirement.
//!
//! Besides the state, a handler takes one [`RouteRequirement`]: the conditions that a request must meet before the
//! handler runs, and the only access to the request's content. A route without conditions must therefore declare
//! [`PublicCall`](crate::PublicCall), and a route that declares nothing does not compile.

use std::future::Future;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, MethodRouter};
use http::Method;
use raft_store_core::store::BoxFuture;

use crate::cors::{add_cors_headers, preflight_response};
use crate::error::{ErrorFormat, HttpRequestError};
use crate::incoming::{IncomingRequest, Rejection};
use crate::page_size::serve_within_limit;

/// The kind of requirement that a route has, for listings and tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequirementKind {
    /// No authentication: anyone may call.
    Public,
    /// A confidential client's credentials, which the operation verifies.
    ClientCredentials,
    /// An access token issued by a realm, which the requirement verifies.
    AccessToken,
    /// Authentication is optional, but the caller's permissions depend on it.
    OptionalAuth,
    /// An access token, or the session of a user who is signed in on our own pages.
    TokenOrSession,
    /// No authentication: a browser page whose content depends on the session.
    Page,
    /// A form that one of our own pages showed to this browser.
    CsrfCheckedForm,
    /// A cluster operator.
    Operator,
}

/// The conditions that a request must meet before it reaches its handler.
pub trait RouteRequirement<S>: Sized + Send {
    /// The requirement's kind, for listings and tests.
    const KIND: RequirementKind;

    /// The path parameters that the requirement reads itself, and that a handler's path type therefore omits.
    const OWN_PATH_PARAMS: &'static [&'static str] = &[];

    /// Returns whether a path template has the parameters that the handler receives: see [`crate::path`].
    #[must_use]
    fn accepts_template(_template: &str) -> bool {
        true
    }

    /// Admits a request, or responds to it in place of the handler.
    ///
    /// # Errors
    /// The response to a request that is not admitted.
    fn admit(state: &S, incoming: IncomingRequest) -> impl Future<Output = Result<Self, Rejection>> + Send;
}

type BoxedHandler<S> = Arc<dyn Fn(S, Request) -> BoxFuture<'static, Response> + Send + Sync>;

/// Boxes the future of a requirement, so that its code is compiled once and not into each of a thousand routes.
#[inline(never)]
fn admit<'a, S, C: RouteRequirement<S> + 'a>(state: &'a S, request: Request) -> BoxFuture<'a, Result<C, Rejection>> {
    Box::pin(C::admit(state, IncomingRequest::new(request)))
}

/// A method and path template, with the route's requirement and handler.
pub struct Route<S> {
    method: Method,
    path: &'static str,
    requirement: RequirementKind,
    cors: bool,
    shares_path: bool,
    handler: BoxedHandler<S>,
}

impl<S: Clone + Send + Sync + 'static> Route<S> {
    /// Creates a route for any method.
    ///
    /// # Panics
    /// In debug builds, when the template does not match the handler's path type. Any test that builds a protocol's
    /// routes therefore checks all of them.
    pub fn new<C, F, Fut, R>(method: Method, path: &'static str, handler: F) -> Self
    where
        C: RouteRequirement<S> + 'static,
        F: Fn(S, C) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = R> + Send + 'static,
        R: IntoResponse,
    {
        debug_assert!(C::accepts_template(path), "{method} {path} does not match the handler's path type");
        let handler: BoxedHandler<S> = Arc::new(move |state: S, request| {
            let handler = handler.clone();
            Box::pin(async move {
                match admit::<S, C>(&state, request).await {
                    Ok(call) => handler(state, call).await.into_response(),
                    Err(rejection) => rejection.into_response(),
                }
            })
        });
        Self { method, path, requirement: C::KIND, cors: false, shares_path: false, handler }
    }

    /// Marks the path as shared with another protocol, which serves other methods on it and responds to unsupported
    /// ones.
    #[must_use]
    pub const fn with_shared_path(mut self) -> Self {
        self.shares_path = true;
        self
    }

    /// Lets scripts from any origin call this route (CORS). Never use it for a route that authenticates by cookie,
    /// unless the cookie is accepted only from our own pages, as in [`OptionalAuthCall`](crate::OptionalAuthCall).
    #[must_use]
    pub const fn with_cors(mut self) -> Self {
        self.cors = true;
        self
    }

    /// Makes a `GET` route serve a page of 100 KiB or more again with [fewer rows](crate::page::PageCall::fit_rows).
    /// Routes for other methods are returned unchanged, because their handlers must not run twice: they use
    /// [`render_within_limit`](crate::page::PageCall::render_within_limit).
    #[must_use]
    pub fn with_size_limit(self) -> Self {
        if self.method != Method::GET {
            return self;
        }
        let unlimited = self.handler;
        let handler: BoxedHandler<S> = Arc::new(move |state: S, request| {
            let unlimited = Arc::clone(&unlimited);
            Box::pin(serve_within_limit(request, move |attempt| unlimited(state.clone(), attempt)))
        });
        Self { handler, ..self }
    }
}

macro_rules! methods {
    ($($name:ident: $method:ident),*) => {$(
        impl<S: Clone + Send + Sync + 'static> Route<S> {
            #[doc = concat!("A `", stringify!($method), "` route.")]
            pub fn $name<C, F, Fut, R>(path: &'static str, handler: F) -> Self
            where
                C: RouteRequirement<S> + 'static,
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
    error_format: ErrorFormat,
    declared: Vec<Route<S>>,
    allows_trailing_slash: bool,
    allows_double_slash: bool,
}

impl<S: Clone + Send + Sync + 'static> Routes<S> {
    /// Creates an empty set of routes. Unsupported methods are rejected in this error format.
    #[must_use]
    pub const fn new(error_format: ErrorFormat) -> Self {
        Self { error_format, declared: Vec::new(), allows_trailing_slash: false, allows_double_slash: false }
    }

    /// Also serves each path with a trailing `/`, which some clients add when they join URLs.
    #[must_use]
    pub const fn allow_trailing_slash(mut self) -> Self {
        self.allows_trailing_slash = true;
        self
    }

    /// Also serves each path with a second leading `/`: some clients join an issuer that ends in `/` and a path.
    /// The [`middleware`](crate::middleware) decides which of these requests are admitted.
    #[must_use]
    pub const fn allow_double_slash(mut self) -> Self {
        self.allows_double_slash = true;
        self
    }

    /// Adds a route.
    #[must_use]
    pub fn with(mut self, route: Route<S>) -> Self {
        self.declared.push(route);
        self
    }

    /// Returns the method, path template and requirement of every route, as declared.
    pub fn declared(&self) -> impl Iterator<Item = (&Method, &'static str, RequirementKind)> {
        self.declared.iter().map(|route| (&route.method, route.path, route.requirement))
    }

    /// Converts the routes to a router, without a fallback or the [`middleware`](crate::middleware).
    pub fn into_router(self, state: S) -> Router {
        let error_format = self.error_format;
        let mut paths: Vec<(&'static str, MethodRouter<S>, bool, bool)> = Vec::new();
        for Route { method, path, cors, shares_path, handler, .. } in self.declared {
            let serve = move |State(state): State<S>, request: Request| async move {
                let mut response = handler(state, request).await;
                if cors {
                    add_cors_headers(&mut response);
                }
                response
            };
            let filter = MethodFilter::try_from(method).unwrap_or(MethodFilter::TRACE);
            match paths.iter_mut().find(|(existing, ..)| *existing == path) {
                Some((_, router, any_cors, _)) => {
                    *router = std::mem::take(router).on(filter, serve);
                    *any_cors |= cors;
                }
                None => paths.push((path, MethodRouter::new().on(filter, serve), cors, shares_path)),
            }
        }
        let method_not_allowed = move || async move { HttpRequestError::MethodNotAllowed.respond(error_format) };
        let mut out = Router::new();
        for (path, mut router, cors, shares_path) in paths {
            if cors {
                router = router.on(MethodFilter::OPTIONS, || async { preflight_response() });
            }
            let router = if shares_path { router } else { router.fallback(method_not_allowed) };
            if self.allows_trailing_slash {
                out = out.route(&format!("{path}/"), router.clone());
            }
            if self.allows_double_slash {
                out = out.route(&format!("/{path}"), router.clone());
            }
            out = out.route(path, router);
        }
        out.with_state(state)
    }
}
