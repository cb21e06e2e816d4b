//! Generates an API's OpenAPI 3.1 document from the request and response types of its operations.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use http::{Method, StatusCode};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

use super::OperationResponse;

/// The description of an operation for the OpenAPI document.
#[derive(Clone, Debug)]
pub struct OperationSpec {
    /// The HTTP method.
    pub method: Method,
    /// The path template, with a `{name}` for each path parameter.
    pub path: &'static str,
    /// A short summary of the operation.
    pub summary: &'static str,
    /// The accepted query parameters.
    pub query: &'static [&'static str],
    /// The media type of the request body and whether a body is required, or `None` if the operation takes no body.
    pub body: Option<(&'static str, bool)>,
}

/// The description of an [`OperationResponse`].
#[derive(Debug)]
struct ResponseSpec {
    status: StatusCode,
    can_be_empty: bool,
    media_type: &'static str,
    schema: fn(&mut SchemaGenerator) -> Option<Schema>,
}

/// An operation with the functions that generate its schemas.
#[derive(Debug)]
struct DocumentedOperation {
    spec: OperationSpec,
    body_schema: fn(&mut SchemaGenerator) -> Schema,
    success: ResponseSpec,
}

/// The operations of an OpenAPI document.
#[derive(Debug, Default)]
pub struct OpenApiDocument {
    operations: Vec<DocumentedOperation>,
}

/// The JSON text of an OpenAPI document. It is generated on first use, because most nodes are never asked for it.
pub type LazyDocumentText = Arc<LazyLock<String, Box<dyn FnOnce() -> String + Send>>>;

impl OpenApiDocument {
    /// Adds an operation with request body `B` and response `A`. Errors refer to `responses/Error`.
    pub fn add<B: JsonSchema, A: OperationResponse>(&mut self, spec: OperationSpec) {
        let success = ResponseSpec {
            status: A::STATUS,
            can_be_empty: A::CAN_BE_EMPTY,
            media_type: A::MEDIA_TYPE,
            schema: A::schema,
        };
        self.operations.push(DocumentedOperation { spec, body_schema: SchemaGenerator::subschema_for::<B>, success });
    }

    /// Completes the document. `error` describes every error response, and `security` the authentication schemes.
    #[must_use]
    pub fn finish(self, title: &'static str, error: Value, security: Value) -> LazyDocumentText {
        Arc::new(LazyLock::new(Box::new(move || {
            let mut builder = DocumentBuilder::new();
            for operation in &self.operations {
                builder.add_operation(operation);
            }
            builder.serialize(title, &error, &security)
        })))
    }
}

/// An OpenAPI document under construction.
struct DocumentBuilder {
    schemas: SchemaGenerator,
    paths: Map<String, Value>,
}

impl DocumentBuilder {
    fn new() -> Self {
        let settings = SchemaSettings::draft2020_12().with(|settings| {
            settings.definitions_path = "/components/schemas".into();
            settings.meta_schema = None;
        });
        Self { schemas: settings.into_generator(), paths: Map::new() }
    }

    fn add_operation(&mut self, DocumentedOperation { spec, body_schema, success }: &DocumentedOperation) {
        let parameter = |name: &str, location: &str| json!({ "name": name, "in": location, "required": location == "path", "schema": { "type": "string" } });
        let parts = spec.path.split('{').skip(1).filter_map(|rest| rest.split('}').next());
        let parameters = parts.map(|name| parameter(name, "path"));
        let parameters = parameters.chain(spec.query.iter().map(|name| parameter(name, "query")));
        let mut response = json!({ "description": success.status.canonical_reason() });
        if let (Some(schema), Some(response)) = ((success.schema)(&mut self.schemas), response.as_object_mut()) {
            response.insert("content".into(), json!({ success.media_type: { "schema": schema } }));
        }
        let mut responses =
            json!({ success.status.as_str(): response, "default": { "$ref": "#/components/responses/Error" } });
        if let (true, Some(responses)) = (success.can_be_empty, responses.as_object_mut()) {
            let status = StatusCode::NO_CONTENT;
            responses.insert(status.as_str().into(), json!({ "description": status.canonical_reason() }));
        }
        let mut operation = json!({
            "summary": spec.summary,
            "parameters": parameters.collect::<Vec<_>>(),
            "responses": responses,
        });
        if let (Some((media, required)), Some(operation)) = (spec.body, operation.as_object_mut()) {
            let content = json!({ media: { "schema": body_schema(&mut self.schemas) } });
            operation.insert("requestBody".into(), json!({ "required": required, "content": content }));
        }
        let method = spec.method.as_str().to_ascii_lowercase();
        if let Some(path) = self.paths.entry(spec.path).or_insert_with(|| json!({})).as_object_mut() {
            path.insert(method, operation);
        }
    }

    fn serialize(mut self, title: &str, error: &Value, security: &Value) -> String {
        let schemes: BTreeSet<&String> = security.as_object().into_iter().flat_map(Map::keys).collect();
        let document = json!({
            "openapi": "3.1.0",
            "info": { "title": title, "version": env!("CARGO_PKG_VERSION") },
            "security": schemes.into_iter().map(|scheme| json!({ scheme: [] })).collect::<Vec<_>>(),
            "paths": self.paths,
            "components": {
                "securitySchemes": security,
                "responses": { "Error": error },
                "schemas": self.schemas.take_definitions(true),
            },
        });
        document.to_string()
    }
}
