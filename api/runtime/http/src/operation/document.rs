//! Generates an API's OpenAPI 3.1 document from the request and response types of its operations.

use std::collections::BTreeSet;

use http::{Method, StatusCode};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};

use super::Answer;

/// The description of an operation for the OpenAPI document.
#[derive(Clone, Copy, Debug)]
pub struct Described<'a> {
    /// The HTTP method.
    pub method: &'a Method,
    /// The path template, with a `{name}` for each path parameter.
    pub path: &'a str,
    /// A short summary of the operation.
    pub summary: &'a str,
    /// The accepted query parameters.
    pub query: &'a [&'a str],
    /// The media type of the request body and whether a body is required, or `None` if the operation takes no body.
    pub body: Option<(&'a str, bool)>,
}

/// An OpenAPI document under construction.
#[derive(Debug)]
pub struct Document {
    schemas: SchemaGenerator,
    paths: Map<String, Value>,
}

impl Default for Document {
    fn default() -> Self {
        let settings = SchemaSettings::draft2020_12().with(|settings| {
            settings.definitions_path = "/components/schemas".into();
            settings.meta_schema = None;
        });
        Self { schemas: settings.into_generator(), paths: Map::new() }
    }
}

impl Document {
    /// Adds an operation with request body `B` and response `A`. Errors refer to `responses/Error`.
    pub fn add<B: JsonSchema, A: Answer>(&mut self, described: &Described<'_>) {
        let parameter = |name: &str, place: &str| json!({ "name": name, "in": place, "required": place == "path", "schema": { "type": "string" } });
        let parts = described.path.split('{').skip(1).filter_map(|rest| rest.split('}').next());
        let parameters = parts.map(|name| parameter(name, "path"));
        let parameters = parameters.chain(described.query.iter().map(|name| parameter(name, "query")));
        let mut answer = json!({ "description": A::STATUS.canonical_reason() });
        if let (Some(schema), Some(answer)) = (A::schema(&mut self.schemas), answer.as_object_mut()) {
            answer.insert("content".into(), json!({ A::MEDIA: { "schema": schema } }));
        }
        let mut responses =
            json!({ A::STATUS.as_str(): answer, "default": { "$ref": "#/components/responses/Error" } });
        if let (true, Some(responses)) = (A::CAN_BE_EMPTY, responses.as_object_mut()) {
            let status = StatusCode::NO_CONTENT;
            responses.insert(status.as_str().into(), json!({ "description": status.canonical_reason() }));
        }
        let mut operation = json!({
            "summary": described.summary,
            "parameters": parameters.collect::<Vec<_>>(),
            "responses": responses,
        });
        if let (Some((media, required)), Some(operation)) = (described.body, operation.as_object_mut()) {
            let content = json!({ media: { "schema": self.schemas.subschema_for::<B>() } });
            operation.insert("requestBody".into(), json!({ "required": required, "content": content }));
        }
        let method = described.method.as_str().to_ascii_lowercase();
        if let Some(path) = self.paths.entry(described.path).or_insert_with(|| json!({})).as_object_mut() {
            path.insert(method, operation);
        }
    }

    /// Serializes the document. `error` describes every error response, and `security` the authentication schemes.
    #[must_use]
    pub fn finish(mut self, title: &str, error: &Value, security: &Value) -> String {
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
