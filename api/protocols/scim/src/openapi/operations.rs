//! Describes the parameters, request body and responses of each route.

use serde_json::{Map, Value, json};

const MEDIA_TYPE: &str = "application/scim+json";
const LIST_PARAMETERS: [&str; 8] =
    ["filter", "sortBy", "sortOrder", "startIndex", "count", "cursor", "attributes", "excludedAttributes"];
const PROJECTION_PARAMETERS: [&str; 2] = ["attributes", "excludedAttributes"];

/// A builder for the description of one operation.
struct OperationBuilder {
    id: &'static str,
    summary: &'static str,
    parameters: Vec<&'static str>,
    body: Option<&'static str>,
    /// The successful responses: status, body schema and headers.
    responses: Vec<(u16, Option<&'static str>, &'static [&'static str])>,
    error_statuses: Vec<u16>,
    is_public: bool,
}

impl OperationBuilder {
    fn new(id: &'static str, summary: &'static str) -> Self {
        Self {
            id,
            summary,
            parameters: Vec::new(),
            body: None,
            responses: Vec::new(),
            error_statuses: vec![400, 401, 403, 404, 405, 414, 421, 431, 500, 503],
            is_public: false,
        }
    }

    fn public(mut self) -> Self {
        self.is_public = true;
        self.error_statuses.retain(|status| *status != 401);
        self
    }

    fn with_parameters(mut self, parameters: &[&'static str]) -> Self {
        self.parameters.extend(parameters);
        self
    }

    fn with_body(mut self, schema: &'static str) -> Self {
        self.body = Some(schema);
        self.error_statuses.extend([408, 413, 415]);
        self
    }

    fn with_response(mut self, status: u16, schema: Option<&'static str>, headers: &'static [&'static str]) -> Self {
        self.responses.push((status, schema, headers));
        self
    }

    fn with_errors(mut self, statuses: &[u16]) -> Self {
        self.error_statuses.extend(statuses);
        self
    }

    fn build(mut self) -> Value {
        let parameter_ref = |name: &&str| json!({ "$ref": format!("#/components/parameters/{name}") });
        let schema_ref = |name: &str| json!({ "$ref": format!("#/components/schemas/{name}") });
        let mut responses = Map::new();
        for (status, name, headers) in self.responses {
            let mut response = json!({ "description": "Success" });
            if let (Some(name), Some(fields)) = (name, response.as_object_mut()) {
                let media = if name == "OpenApi" { "application/json" } else { MEDIA_TYPE };
                let body = if name == "OpenApi" { json!({ "type": "object" }) } else { schema_ref(name) };
                fields.insert("content".into(), json!({ media: { "schema": body } }));
            }
            if let (false, Some(fields)) = (headers.is_empty(), response.as_object_mut()) {
                let header_ref =
                    |name: &&str| ((*name).to_owned(), json!({ "$ref": format!("#/components/headers/{name}") }));
                fields.insert("headers".into(), Value::Object(headers.iter().map(header_ref).collect()));
            }
            responses.insert(status.to_string(), response);
        }
        self.error_statuses.sort_unstable();
        self.error_statuses.dedup();
        for status in self.error_statuses {
            responses.insert(status.to_string(), json!({ "$ref": format!("#/components/responses/{status}") }));
        }
        let mut out = json!({
            "operationId": self.id,
            "summary": self.summary,
            "security": if self.is_public { json!([]) } else { json!([{ "bearer": [] }]) },
        });
        if let Some(fields) = out.as_object_mut() {
            if !self.parameters.is_empty() {
                fields.insert("parameters".into(), self.parameters.iter().map(parameter_ref).collect());
            }
            if let Some(name) = self.body {
                let content = json!({ MEDIA_TYPE: { "schema": schema_ref(name) }, "application/json": { "schema": schema_ref(name) } });
                fields.insert("requestBody".into(), json!({ "required": true, "content": content }));
            }
            fields.insert("responses".into(), responses.into());
        }
        out
    }
}

/// Builds the document's `paths` object.
pub(super) fn paths() -> Value {
    let document_operation =
        |id, summary, schema| OperationBuilder::new(id, summary).public().with_response(200, Some(schema), &[]).build();
    let document_by_id_operation = |id, summary| {
        let operation = OperationBuilder::new(id, summary).public().with_parameters(&["id"]);
        operation.with_response(200, Some("Document"), &[]).build()
    };
    let search_operation = |id, summary, list| {
        OperationBuilder::new(id, summary).with_body("SearchRequest").with_response(200, Some(list), &[]).build()
    };
    json!({
        "/scim/v2/ServiceProviderConfig": { "get": document_operation("getConfig", "Get the service provider configuration", "Document") },
        "/scim/v2/Schemas": { "get": document_operation("listSchemas", "List schemas", "DocumentList") },
        "/scim/v2/Schemas/{id}": { "get": document_by_id_operation("getSchema", "Get a schema by URN") },
        "/scim/v2/ResourceTypes": { "get": document_operation("listResourceTypes", "List resource types", "DocumentList") },
        "/scim/v2/ResourceTypes/{id}": { "get": document_by_id_operation("getResourceType", "Get a resource type by name") },
        "/scim/v2/openapi.json": { "get": document_operation("getOpenApi", "Get this OpenAPI document", "OpenApi") },
        "/scim/v2/.search": { "post": search_operation("search", "Search users and groups", "ResourceList") },
        "/scim/v2/Users": collection_operations("User", "UserInput", "UserList"),
        "/scim/v2/Users/.search": { "post": search_operation("searchUsers", "Search users", "UserList") },
        "/scim/v2/Users/{id}": resource_operations("User", "UserInput", &["id"]),
        "/scim/v2/Groups": collection_operations("Group", "GroupInput", "GroupList"),
        "/scim/v2/Groups/.search": { "post": search_operation("searchGroups", "Search groups", "GroupList") },
        "/scim/v2/Groups/{id}": resource_operations("Group", "GroupInput", &["id"]),
        "/scim/v2/Me": resource_operations("Me", "UserInput", &[]),
    })
}

fn collection_operations(name: &str, input: &'static str, list: &'static str) -> Value {
    let (list_id, create_id, schema) = match name {
        "User" => ("listUsers", "createUser", "User"),
        _ => ("listGroups", "createGroup", "Group"),
    };
    let created_headers: &[&str] = &["ETag", "Location", "Idempotency-Replayed"];
    json!({
        "get": OperationBuilder::new(list_id, "List the resources that match a filter").with_parameters(&LIST_PARAMETERS).with_response(200, Some(list), &[]).build(),
        "post": OperationBuilder::new(create_id, "Create a resource")
            .with_parameters(&PROJECTION_PARAMETERS)
            .with_parameters(&["idempotencyKey"])
            .with_body(input)
            .with_response(201, Some(schema), created_headers)
            .with_errors(&[409, 422, 507])
            .build(),
    })
}

fn resource_operations(name: &str, input: &'static str, path: &[&'static str]) -> Value {
    let (ids, schema): ([&'static str; 4], _) = match name {
        "User" => (["getUser", "replaceUser", "patchUser", "deleteUser"], "User"),
        "Group" => (["getGroup", "replaceGroup", "patchGroup", "deleteGroup"], "Group"),
        _ => (["getMe", "replaceMe", "patchMe", "deleteMe"], "User"),
    };
    let [read, replace, modify, delete] = ids;
    let update_operation = |id, summary, body| {
        OperationBuilder::new(id, summary)
            .with_parameters(path)
            .with_parameters(&PROJECTION_PARAMETERS)
            .with_parameters(&["ifMatch"])
            .with_body(body)
            .with_response(200, Some(schema), &["ETag"])
            .with_errors(&[409, 412, 507])
            .build()
    };
    json!({
        "get": OperationBuilder::new(read, "Get the current state of a resource, consistent across replicas")
            .with_parameters(path)
            .with_parameters(&PROJECTION_PARAMETERS)
            .with_parameters(&["ifNoneMatch"])
            .with_response(200, Some(schema), &["ETag"])
            .with_response(304, None, &["ETag"])
            .build(),
        "put": update_operation(replace, "Replace all writable attributes of a resource", input),
        "patch": update_operation(modify, "Apply patch operations to a resource atomically", "PatchOp"),
        "delete": OperationBuilder::new(delete, "Delete a resource")
            .with_parameters(path)
            .with_parameters(&["ifMatch"])
            .with_response(204, None, &[])
            .with_errors(&[409, 412, 507])
            .build(),
    })
}
