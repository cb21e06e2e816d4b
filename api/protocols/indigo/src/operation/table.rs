//! Collects an API's operations into routes and an OpenAPI document.

use std::any::TypeId;
use std::future::Future;
use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use http::{Method, StatusCode};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde_json::json;
use woad_http::operation::{OpenApiDocument, OperationResponse, OperationSpec};
use woad_http::{ErrorFormat, IamError, PublicCall, Route, Routes, Services, WithPath};

use super::call::MaybeAuthenticatedCall;
use super::{AuthenticatedCall, IamCall};

/// An operation's method, path, parameters and summary.
#[derive(Clone, Debug)]
pub(crate) struct Operation {
    method: Method,
    path: &'static str,
    summary: &'static str,
    query_params: &'static [&'static str],
    is_scim: bool,
}

macro_rules! methods {
    ($($name:ident: $method:ident),*) => {$(
        #[doc = concat!("A `", stringify!($method), "` operation with a short `summary` of what it does.")]
        #[must_use]
        pub(crate) const fn $name(path: &'static str, summary: &'static str) -> Self {
            Self { method: Method::$method, path, summary, query_params: &[], is_scim: false }
        }
    )*};
}

impl Operation {
    methods!(get: GET, head: HEAD, post: POST, put: PUT, patch: PATCH, delete: DELETE);

    /// Declares the parameters that the operation accepts in the query or as form fields.
    #[must_use]
    pub(crate) const fn query(mut self, names: &'static [&'static str]) -> Self {
        self.query_params = names;
        self
    }

    /// Uses SCIM's media type for bodies and errors.
    #[must_use]
    pub(crate) const fn scim(mut self) -> Self {
        self.is_scim = true;
        self
    }

    const fn error_format(&self) -> ErrorFormat {
        if self.is_scim { ErrorFormat::Scim } else { ErrorFormat::Iam }
    }
}

/// A set of operations with their handlers.
pub(crate) struct OperationTable {
    routes: Routes<Services>,
    document: OpenApiDocument,
}

impl Default for OperationTable {
    fn default() -> Self {
        Self {
            routes: Routes::new(ErrorFormat::Iam).allow_trailing_slash().allow_double_slash(),
            document: OpenApiDocument::default(),
        }
    }
}

impl OperationTable {
    /// Adds an operation that requires an access token or a session.
    #[must_use]
    pub(crate) fn with<B, P, A, F, Fut>(mut self, operation: &Operation, handler: F) -> Self
    where
        B: JsonSchema + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(IamCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, IamError>> + Send + 'static,
    {
        let format = operation.error_format();
        let serve = move |_: Services, WithPath(call, path): WithPath<AuthenticatedCall, P>| {
            let handler = handler.clone();
            async move { to_http_response(handler(IamCall::new(call, path)).await, format) }
        };
        self.describe::<B, A>(operation);
        let route = Route::new(operation.method.clone(), operation.path, serve).with_cors();
        Self { routes: self.routes.with(route), ..self }
    }

    /// Adds an operation that anyone may call. The caller is still identified if the request has credentials.
    #[must_use]
    pub(crate) fn with_optional_auth<B, P, A, F, Fut>(mut self, operation: &Operation, handler: F) -> Self
    where
        B: JsonSchema + 'static,
        P: DeserializeOwned + Send + 'static,
        A: OperationResponse,
        F: Fn(IamCall<B, P>) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, IamError>> + Send + 'static,
    {
        let format = operation.error_format();
        let serve =
            move |_: Services, WithPath(MaybeAuthenticatedCall(call), path): WithPath<MaybeAuthenticatedCall, P>| {
                let handler = handler.clone();
                async move { to_http_response(handler(IamCall::new(call, path)).await, format) }
            };
        self.describe::<B, A>(operation);
        let route = Route::new(operation.method.clone(), operation.path, serve).with_cors();
        Self { routes: self.routes.with(route), ..self }
    }

    /// Adds a public operation that takes neither parameters nor a body.
    #[must_use]
    pub(crate) fn with_public<A, F, Fut>(mut self, operation: &Operation, handler: F) -> Self
    where
        A: OperationResponse,
        F: Fn(Services, PublicCall) -> Fut + Clone + Send + Sync + 'static,
        Fut: Future<Output = Result<A, IamError>> + Send + 'static,
    {
        let format = operation.error_format();
        let serve = move |services: Services, call: PublicCall| {
            let handler = handler.clone();
            async move { to_http_response(handler(services, call).await, format) }
        };
        self.describe::<(), A>(operation);
        let route = Route::new(operation.method.clone(), operation.path, serve).with_cors();
        Self { routes: self.routes.with(route), ..self }
    }

    fn describe<B: JsonSchema + 'static, A: OperationResponse>(&mut self, operation: &Operation) {
        let media = if operation.is_scim { "application/scim+json" } else { "application/json" };
        let is_required = true;
        let body = (TypeId::of::<B>() != TypeId::of::<()>()).then_some((media, is_required));
        let Operation { method, path, summary, query_params: query, .. } = operation;
        self.document.add::<B, A>(OperationSpec { method: method.clone(), path, summary, query, body });
    }

    /// Returns all routes, plus one at `path` that serves the OpenAPI document.
    #[must_use]
    pub(crate) fn into_routes(self, path: &'static str, title: &'static str) -> Routes<Services> {
        let error = json!({
            "description": "An error response",
            "content": { "application/json": { "schema": {
                "type": "object",
                "properties": {
                    "error": { "type": "string" },
                    "error_description": { "type": "string" },
                    "status": { "type": "string", "description": "Only in SCIM errors" },
                    "detail": { "type": "string", "description": "Only in SCIM errors" },
                },
            } } },
        });
        let token = json!({ "token": { "type": "http", "scheme": "bearer", "bearerFormat": "JWT" } });
        let document = self.document.finish(title, error, token);
        let serve_document = move |_: Services, _: PublicCall| {
            let document = Arc::clone(&document);
            async move { (StatusCode::OK, [(http::header::CONTENT_TYPE, "application/json")], String::clone(&document)) }
        };
        self.routes.with(Route::get(path, serve_document).with_cors())
    }
}

fn to_http_response<A: OperationResponse>(outcome: Result<A, IamError>, format: ErrorFormat) -> Response {
    match outcome {
        Ok(serve) => serve.into_http_response(),
        Err(error) => error.respond(format).into_response(),
    }
}
