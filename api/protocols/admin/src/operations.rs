//! Registers each endpoint with its handler. The OpenAPI 3.1 document is generated from the same declarations.

use std::future::Future;
use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use http::{Method, StatusCode};
use raft_store_core::store::BoxFuture;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde_json::json;
use woad_admin_api::{BodyRequirement, EmptyBody, Endpoint, realm, realm_restore};
use woad_http::operation::{OpenApiDocument, OperationResponse, OperationSpec};
use woad_http::{ErrorFormat, Problem, Route, RouteRequirement, Routes, Services, WithPath};
use woad_identity::access::Permission;

use crate::AdminState;
use crate::call::{AdminCall, ClusterCall, NodeCall};
use crate::login::LoginCall;

const OPENAPI_PATH: &str = "/v1/openapi.json";
/// The path prefixes of the only operations that accept a realm that is deleted or being restored.
const OUT_OF_SERVICE_PATHS: [&str; 3] = [realm::RECOVER.path, realm::PURGE.path, realm_restore::BEGIN.path];

/// An operation's handler for a request that has been admitted. The routes are generic only over the path parameters, so
/// that their code is not compiled again for each operation.
type BoxedHandler<P> = Arc<dyn Fn(ClusterCall, P) -> BoxFuture<'static, Result<Response, Problem>> + Send + Sync>;

fn box_handler<W, B, P, A, F, Fut>(endpoint: Endpoint<W>, handler: F) -> BoxedHandler<P>
where
    W: 'static,
    B: DeserializeOwned + Send + 'static,
    P: Send + 'static,
    A: OperationResponse,
    F: Fn(AdminCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
    Fut: Future<Output = Result<A, Problem>> + Send + 'static,
{
    Arc::new(move |call, path| {
        let age = call.age.clone();
        let response = call.parse(&endpoint, path).map(&handler);
        Box::pin(async move { Ok(age.add_header(response?.await?.into_http_response())) })
    })
}

fn to_method(name: &str) -> Method {
    Method::from_bytes(name.as_bytes()).unwrap_or_default()
}

/// The registered operations, as routes and as entries in the OpenAPI document.
pub(crate) struct OperationRegistry {
    routes: Routes<AdminState>,
    /// The operations that declare a permission, as routes at a realm's own URL.
    login_routes: Routes<Services>,
    document: OpenApiDocument,
}

impl OperationRegistry {
    pub(crate) fn new() -> Self {
        Self {
            routes: Routes::new(ErrorFormat::Problem),
            login_routes: Routes::new(ErrorFormat::Problem),
            document: OpenApiDocument::default(),
        }
    }

    /// Adds an operation that only operators can call.
    pub(crate) fn with<B, P, A, F, Fut>(self, endpoint: Endpoint<B>, handler: F) -> Self
    where
        B: DeserializeOwned + JsonSchema + Send + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(AdminCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        self.with_domain_body(endpoint, handler)
    }

    /// Adds a cluster operation whose body the node parses as a domain type (`B`). API clients do not have that type
    /// and send `W` instead.
    pub(crate) fn with_domain_body<W, B, P, A, F, Fut>(self, endpoint: Endpoint<W>, handler: F) -> Self
    where
        W: 'static,
        B: DeserializeOwned + JsonSchema + Send + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(AdminCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let handler = box_handler(endpoint, handler);
        self.with_description::<W, B, A>(&endpoint).with_operator_route(endpoint.method.name(), endpoint.path, handler)
    }

    fn with_operator_route<P>(mut self, method: &str, template: &'static str, handler: BoxedHandler<P>) -> Self
    where
        P: DeserializeOwned + Send + 'static,
    {
        let route_handler = move |_: AdminState, WithPath(call, path): WithPath<ClusterCall, P>| {
            let handler = Arc::clone(&handler);
            async move {
                if !OUT_OF_SERVICE_PATHS.iter().any(|prefix| template.starts_with(prefix)) {
                    call.check_realm_not_deleted().await?;
                }
                handler(call, path).await
            }
        };
        self.routes = self.routes.with(Route::new(to_method(method), template, route_handler));
        self
    }

    fn with_login_route<P>(
        mut self,
        permission: Permission,
        method: &str,
        template: &'static str,
        handler: BoxedHandler<P>,
    ) -> Self
    where
        P: DeserializeOwned + Send + 'static,
    {
        let route_handler = move |services: Services, WithPath(call, path): WithPath<LoginCall, P>| {
            let handler = Arc::clone(&handler);
            async move {
                match call.authorize(services, permission).await {
                    Ok(call) => handler(call, path).await,
                    Err(rejection) => Ok(rejection.into_response()),
                }
            }
        };
        self.login_routes = self.login_routes.with(Route::new(to_method(method), template, route_handler));
        self
    }

    /// Adds an operation on a realm, for operators and for the realm's users who have this permission. The permission
    /// must cover everything that the response can reveal. Domain functions authorize each change themselves.
    pub(crate) fn with_permission<B, P, A, F, Fut>(
        self,
        permission: Permission,
        endpoint: Endpoint<B>,
        handler: F,
    ) -> Self
    where
        B: DeserializeOwned + JsonSchema + Send + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(AdminCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        self.with_permission_and_domain_body(permission, endpoint, handler)
    }

    /// Combines [`Self::with_permission`] and [`Self::with_domain_body`].
    pub(crate) fn with_permission_and_domain_body<W, B, P, A, F, Fut>(
        self,
        permission: Permission,
        endpoint: Endpoint<W>,
        handler: F,
    ) -> Self
    where
        W: 'static,
        B: DeserializeOwned + JsonSchema + Send + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(AdminCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let (method, handler) = (endpoint.method.name(), box_handler(endpoint, handler));
        self.with_description::<W, B, A>(&endpoint)
            .with_login_route(permission, method, endpoint.path, Arc::clone(&handler))
            .with_operator_route(method, endpoint.path, handler)
    }

    /// Adds an operation that also works on a node that belongs to no cluster.
    pub(crate) fn with_node<A, F, Fut>(self, endpoint: &Endpoint, handler: F) -> Self
    where
        A: OperationResponse,
        F: Fn(AdminState, NodeCall) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let route_handler = move |admin: AdminState, call: NodeCall| {
            let handler = handler.clone();
            async move { Ok::<_, Problem>(handler(admin, call.require_no_body()?).await?.into_http_response()) }
        };
        self.with_description::<EmptyBody, EmptyBody, A>(endpoint).with_route(endpoint, route_handler)
    }

    /// Adds an operation that has a body and also works on a node that belongs to no cluster.
    pub(crate) fn with_node_body<B, A, F, Fut>(self, endpoint: &Endpoint<B>, handler: F) -> Self
    where
        B: DeserializeOwned + JsonSchema + Send + 'static,
        A: OperationResponse,
        F: Fn(AdminState, NodeCall, B) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let route_handler = move |admin: AdminState, call: NodeCall| {
            let handler = handler.clone();
            async move {
                let body = call.parse_body()?;
                Ok::<_, Problem>(handler(admin, call, body).await?.into_http_response())
            }
        };
        self.with_description::<B, B, A>(endpoint).with_route(endpoint, route_handler)
    }

    fn with_route<W, C, F, Fut, R>(mut self, endpoint: &Endpoint<W>, handler: F) -> Self
    where
        C: RouteRequirement<AdminState> + 'static,
        F: Fn(AdminState, C) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = R> + Send + 'static,
        R: IntoResponse,
    {
        let method = to_method(endpoint.method.name());
        self.routes = self.routes.with(Route::new(method, endpoint.path, handler));
        self
    }

    fn with_description<W, B: JsonSchema, A: OperationResponse>(mut self, endpoint: &Endpoint<W>) -> Self {
        let body = match endpoint.body {
            BodyRequirement::Optional | BodyRequirement::Required => {
                Some(("application/json", endpoint.body == BodyRequirement::Required))
            }
            BodyRequirement::None => None,
        };
        let method = to_method(endpoint.method.name());
        let path = endpoint.path;
        let summary = endpoint.summary;
        let query = endpoint.query;
        self.document.add::<B, A>(OperationSpec { method, path, summary, query, body });
        self
    }

    /// Returns the routes for users who have signed in with `woadctl login`.
    pub(crate) fn into_login_routes(self) -> Routes<Services> {
        self.login_routes
    }

    /// Returns all routes for operators, including the one that serves the OpenAPI document.
    pub(crate) fn into_routes(self) -> Routes<AdminState> {
        let error = json!({
            "description": "Problem details (RFC 9457)",
            "content": { "application/problem+json": { "schema": {
                "type": "object",
                "required": ["type", "title", "status", "detail"],
                "properties": {
                    "type": { "type": "string", "description": "urn:woad:problem: followed by a stable name" },
                    "title": { "type": "string" },
                    "status": { "type": "integer" },
                    "detail": { "type": "string" },
                },
            } } },
        });
        let operator = "The operator token; not required on the operations socket";
        let security = json!({ "operator": { "type": "http", "scheme": "bearer", "description": operator } });
        let document = self.document.finish("Woad: administration", error, security);
        let serve_document = move |_: AdminState, _: NodeCall| {
            let document = Arc::clone(&document);
            async move { json_response(&document) }
        };
        self.routes.with(Route::get(OPENAPI_PATH, serve_document))
    }
}

fn json_response(text: &str) -> Response {
    (StatusCode::OK, [(http::header::CONTENT_TYPE, "application/json")], text.to_owned()).into_response()
}
