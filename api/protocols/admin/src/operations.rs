//! Registers each endpoint with its handler. The OpenAPI 3.1 document is generated from the same declarations.

use std::future::Future;
use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use http::{Method, StatusCode};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde_json::json;
use woad_admin_api::{Body, Endpoint, Nothing};
use woad_http::operation::{Answer, Described, Document};
use woad_http::{Problem, Requirement, Route, Routes, Shape};

use crate::Admin;
use crate::call::{Call, ClusterCall, NodeCall};

const DOCUMENT: &str = "/v1/openapi.json";

/// The registered operations, as routes and as entries in the OpenAPI document.
pub(crate) struct Operations {
    routes: Routes<Admin>,
    document: Document,
}

impl Operations {
    pub(crate) fn new() -> Self {
        Self { routes: Routes::new(Shape::Problem), document: Document::default() }
    }

    /// Adds an operation on the cluster.
    pub(crate) fn with<B, A, F, Fut>(self, endpoint: Endpoint<B>, handler: F) -> Self
    where
        B: DeserializeOwned + JsonSchema + Send + 'static,
        A: Answer,
        F: Fn(Call<B>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        self.reading(endpoint, handler)
    }

    /// Adds a cluster operation whose body the node parses as a domain type (`B`). API clients do not have that type
    /// and send `W` instead.
    pub(crate) fn reading<W, B, A, F, Fut>(self, endpoint: Endpoint<W>, handler: F) -> Self
    where
        W: 'static,
        B: DeserializeOwned + JsonSchema + Send + 'static,
        A: Answer,
        F: Fn(Call<B>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let answer = move |_: Admin, call: ClusterCall| {
            let handler = handler.clone();
            async move {
                let age = call.age.clone();
                Ok::<_, Problem>(age.tell(handler(call.understood(&endpoint)?).await?.response()))
            }
        };
        self.described::<W, B, A>(&endpoint).routed(&endpoint, answer)
    }

    /// Adds an operation that also works on a node that belongs to no cluster.
    pub(crate) fn of_node<A, F, Fut>(self, endpoint: &Endpoint, handler: F) -> Self
    where
        A: Answer,
        F: Fn(Admin, NodeCall) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let answer = move |admin: Admin, call: NodeCall| {
            let handler = handler.clone();
            async move { Ok::<_, Problem>(handler(admin, call.without_body()?).await?.response()) }
        };
        self.described::<Nothing, Nothing, A>(endpoint).routed(endpoint, answer)
    }

    /// Adds an operation that has a body and also works on a node that belongs to no cluster.
    pub(crate) fn of_node_with<B, A, F, Fut>(self, endpoint: &Endpoint<B>, handler: F) -> Self
    where
        B: DeserializeOwned + JsonSchema + Send + 'static,
        A: Answer,
        F: Fn(Admin, NodeCall, B) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, Problem>> + Send + 'static,
    {
        let answer = move |admin: Admin, call: NodeCall| {
            let handler = handler.clone();
            async move {
                let body = call.understood()?;
                Ok::<_, Problem>(handler(admin, call, body).await?.response())
            }
        };
        self.described::<B, B, A>(endpoint).routed(endpoint, answer)
    }

    fn routed<W, C, F, Fut, R>(mut self, endpoint: &Endpoint<W>, handler: F) -> Self
    where
        C: Requirement<Admin> + 'static,
        F: Fn(Admin, C) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = R> + Send + 'static,
        R: IntoResponse,
    {
        let method = Method::from_bytes(endpoint.method.name().as_bytes()).unwrap_or_default();
        self.routes = self.routes.with(Route::new(method, endpoint.path, handler));
        self
    }

    fn described<W, B: JsonSchema, A: Answer>(mut self, endpoint: &Endpoint<W>) -> Self {
        let body = match endpoint.body {
            Body::Optional | Body::Required => Some(("application/json", endpoint.body == Body::Required)),
            Body::None => None,
        };
        let method = Method::from_bytes(endpoint.method.name().as_bytes()).unwrap_or_default();
        let (path, summary, query) = (endpoint.path, endpoint.summary, endpoint.query);
        self.document.add::<B, A>(&Described { method: &method, path, summary, query, body });
        self
    }

    /// Returns all routes, including the one that serves the OpenAPI document.
    pub(crate) fn into_routes(self) -> Routes<Admin> {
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
        let document: Arc<str> = self.document.finish("Woad: administration", &error, &security).into();
        let show = move |_: Admin, _: NodeCall| {
            let document = Arc::clone(&document);
            async move { json_text(&document) }
        };
        self.routes.with(Route::get(DOCUMENT, show))
    }
}

fn json_text(text: &str) -> Response {
    (StatusCode::OK, [(http::header::CONTENT_TYPE, "application/json")], text.to_owned()).into_response()
}
