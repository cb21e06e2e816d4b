//! The schemas, parameters and responses that operations share.

use serde_json::{Map, Value, json};
use woad_scim_resources::limits::{MAX_ATTRIBUTES, MAX_FILTER_BYTES, MAX_OPERATIONS};
use woad_scim_resources::schema::{Attribute, AttributeType, GROUPS, Mutability, ResourceType, ReturnPolicy, USERS};

/// Whether a schema describes a request or a response.
#[derive(Clone, Copy, PartialEq)]
enum Direction {
    /// Sent by a client.
    Request,
    /// Returned to a client.
    Response,
}

/// Builds the document's `components` object.
pub(super) fn build() -> Value {
    json!({
        "securitySchemes": {
            "bearer": {
                "type": "http",
                "scheme": "bearer",
                "description": "An access token with scim:read or scim:write; any user's token can read /Me",
            },
        },
        "parameters": parameters(),
        "headers": headers(),
        "responses": responses(),
        "schemas": {
            "User": resource_schema(&USERS, Direction::Response),
            "UserInput": resource_schema(&USERS, Direction::Request),
            "Group": resource_schema(&GROUPS, Direction::Response),
            "GroupInput": resource_schema(&GROUPS, Direction::Request),
            "UserList": list_schema(&json!({ "$ref": "#/components/schemas/User" })),
            "GroupList": list_schema(&json!({ "$ref": "#/components/schemas/Group" })),
            "ResourceList": list_schema(&json!({ "anyOf": [
                { "$ref": "#/components/schemas/User" },
                { "$ref": "#/components/schemas/Group" },
            ] })),
            "Document": { "type": "object", "required": ["schemas"] },
            "DocumentList": list_schema(&json!({ "$ref": "#/components/schemas/Document" })),
            "PatchOp": patch_schema(),
            "SearchRequest": search_schema(),
            "Error": error_schema(),
        },
    })
}

fn resource_schema(kind: &'static ResourceType, direction: Direction) -> Value {
    let mut properties = property_schemas(kind.attributes(), direction);
    let schema_ids: Vec<&str> = [kind.core].iter().chain(kind.extensions).map(|schema| schema.id).collect();
    // A client may list other schemas, which are ignored.
    let items =
        if direction == Direction::Response { json!({ "enum": schema_ids }) } else { json!({ "type": "string" }) };
    properties.insert(
        "schemas".into(),
        json!({ "type": "array", "items": items, "contains": { "const": kind.core.id }, "uniqueItems": true }),
    );
    for extension in kind.extensions {
        let fields = self::property_schemas(extension.attributes.iter(), direction);
        properties.insert(extension.id.into(), json!({ "type": "object", "properties": fields }));
    }
    let required: Vec<&str> = match direction {
        Direction::Response => vec!["schemas", "id"],
        Direction::Request => kind
            .attributes()
            .filter(|attribute| attribute.required && attribute.name != "active")
            .map(|attribute| attribute.name)
            .collect(),
    };
    let mut out = json!({ "type": "object", "required": required, "properties": properties });
    if let (Direction::Response, Some(fields)) = (direction, out.as_object_mut()) {
        fields.insert("additionalProperties".into(), false.into());
    }
    out
}

fn property_schemas(attributes: impl Iterator<Item = &'static Attribute>, direction: Direction) -> Map<String, Value> {
    let is_included = |attribute: &&'static Attribute| match direction {
        Direction::Request => attribute.mutability != Mutability::ReadOnly,
        Direction::Response => attribute.returned != ReturnPolicy::Never,
    };
    attributes
        .filter(is_included)
        .map(|attribute| (attribute.name.to_owned(), property_schema(attribute, direction)))
        .collect()
}

fn property_schema(attribute: &'static Attribute, direction: Direction) -> Value {
    let value_schema = match attribute.kind {
        AttributeType::String | AttributeType::Reference(_) => json!({ "type": "string" }),
        AttributeType::Boolean => json!({ "type": "boolean" }),
        AttributeType::Integer => json!({ "type": "integer" }),
        AttributeType::DateTime => json!({ "type": "string", "format": "date-time" }),
        AttributeType::Complex(subs) => {
            let required: Vec<&str> = match direction {
                Direction::Request => subs.iter().filter(|sub| sub.required).map(|sub| sub.name).collect(),
                Direction::Response => Vec::new(),
            };
            let mut object = json!({ "type": "object", "properties": property_schemas(subs.iter(), direction) });
            if let (false, Some(fields)) = (required.is_empty(), object.as_object_mut()) {
                fields.insert("required".into(), required.into());
            }
            object
        }
    };
    let mut out = if attribute.multi_valued { json!({ "type": "array", "items": value_schema }) } else { value_schema };
    if let Some(fields) = out.as_object_mut() {
        fields.insert("description".into(), attribute.description.into());
    }
    out
}

fn list_schema(resource_schema: &Value) -> Value {
    json!({
        "type": "object",
        "required": ["schemas", "itemsPerPage", "Resources"],
        "properties": {
            "schemas": { "const": ["urn:ietf:params:scim:api:messages:2.0:ListResponse"] },
            "totalResults": {
                "type": "integer",
                "minimum": 0,
                "description": "Omitted from a cursor page if not all results were counted",
            },
            "startIndex": { "type": "integer", "minimum": 1, "description": "Present only with index pagination" },
            "itemsPerPage": { "type": "integer", "minimum": 0 },
            "nextCursor": { "type": "string", "description": "Omitted from the last page" },
            "previousCursor": { "type": "string", "description": "Present if a previous page is available" },
            "Resources": { "type": "array", "items": resource_schema },
        },
        "additionalProperties": false,
    })
}

fn patch_schema() -> Value {
    json!({
        "type": "object",
        "required": ["schemas", "Operations"],
        "properties": {
            "schemas": { "const": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"] },
            "Operations": {
                "type": "array",
                "minItems": 1,
                "description": format!("At most {MAX_OPERATIONS}, except for those that add or remove members by ID."),
                "items": {
                    "type": "object",
                    "required": ["op"],
                    "properties": {
                        "op": { "enum": ["add", "remove", "replace"] },
                        "path": { "type": "string", "maxLength": 1024 },
                        "value": {},
                    },
                    "additionalProperties": false,
                },
            },
        },
    })
}

fn search_schema() -> Value {
    let names = json!({ "type": "array", "items": { "type": "string" }, "maxItems": MAX_ATTRIBUTES });
    json!({
        "type": "object",
        "required": ["schemas"],
        "properties": {
            "schemas": { "const": ["urn:ietf:params:scim:api:messages:2.0:SearchRequest"] },
            "filter": { "type": "string", "maxLength": MAX_FILTER_BYTES },
            "sortBy": { "type": "string" },
            "sortOrder": { "enum": ["ascending", "descending"] },
            "startIndex": { "type": "integer" },
            "count": { "type": "integer" },
            "cursor": { "type": "string" },
            "attributes": names,
            "excludedAttributes": names,
        },
        "additionalProperties": false,
    })
}

fn error_schema() -> Value {
    json!({
        "type": "object",
        "required": ["schemas", "status"],
        "properties": {
            "schemas": { "const": ["urn:ietf:params:scim:api:messages:2.0:Error"] },
            "status": { "type": "string", "pattern": "^[45][0-9][0-9]$" },
            "scimType": {
                "enum": [
                    "invalidFilter", "tooMany", "uniqueness", "mutability", "invalidSyntax", "invalidPath",
                    "noTarget", "invalidValue", "invalidVers", "sensitive", "invalidCursor", "expiredCursor",
                    "invalidCount",
                ],
            },
            "detail": { "type": "string" },
        },
        "additionalProperties": false,
    })
}

fn parameters() -> Value {
    let query_parameter = |name: &str, schema: Value, text: &str| json!({ "name": name, "in": "query", "required": false, "schema": schema, "description": text });
    let header_parameter = |name: &str, text: &str| {
        json!({
            "name": name, "in": "header", "required": false, "schema": { "type": "string" }, "description": text,
        })
    };
    // A URI is limited to 8 KiB, and one character may take up to 12 bytes.
    let string_schema = |max_length: usize| json!({ "type": "string", "maxLength": max_length });
    json!({
        "id": {
            "name": "id", "in": "path", "required": true, "schema": { "type": "string", "minLength": 1 },
            "description": "The resource's ID",
        },
        "filter": query_parameter("filter", string_schema(1024), "Filter expression (RFC 7644 §3.4.2.2); send longer filters to .search"),
        "sortBy": query_parameter("sortBy", string_schema(256), "The attribute to sort by"),
        "sortOrder": query_parameter("sortOrder", json!({ "enum": ["ascending", "descending"] }), "The sort direction"),
        "startIndex": query_parameter("startIndex", json!({ "type": "integer" }), "The 1-based index of the first result; smaller values are treated as 1"),
        "count": query_parameter("count", json!({ "type": "integer" }), "The maximum number of results; values above 100 are treated as 100"),
        "cursor": query_parameter("cursor", json!({ "type": "string", "pattern": "^[A-Za-z0-9_-]*$" }), "Empty for the first page, or a cursor from a previous response (RFC 9865)"),
        "attributes": query_parameter("attributes", string_schema(512), "Comma-separated attributes to return"),
        "excludedAttributes": query_parameter("excludedAttributes", string_schema(512), "Comma-separated attributes to omit"),
        "ifMatch": header_parameter("If-Match", "Entity tags, one of which the resource must have, or *"),
        "ifNoneMatch": header_parameter("If-None-Match", "Entity tags that the caller already has"),
        "idempotencyKey": header_parameter("Idempotency-Key", "A request repeated with the same key within a day does not create a second resource"),
    })
}

fn headers() -> Value {
    let response_header = |text: &str| json!({ "schema": { "type": "string" }, "description": text });
    json!({
        "ETag": response_header("The entity tag, which changes when the record or its memberships change"),
        "Location": response_header("The resource's URI"),
        "WWW-Authenticate": response_header("The challenge (RFC 6750)"),
        "Retry-After": response_header("The number of seconds to wait before retrying"),
        "Idempotency-Replayed": response_header("true if an earlier request created the resource"),
    })
}

/// Every error status with its description.
pub(super) const ERROR_RESPONSES: [(u16, &str); 17] = [
    (400, "The request is invalid; scimType gives the reason"),
    (401, "The access token is missing or invalid"),
    (403, "The token lacks the required permission, or the request queries a secret attribute"),
    (404, "The resource does not exist"),
    (405, "The method is not allowed on this path"),
    (408, "The request body was not received in time"),
    (409, "Another resource already has a unique value, or the resource cannot be deleted"),
    (412, "The resource does not satisfy If-Match"),
    (413, "The request is too large"),
    (414, "The URI is too long"),
    (415, "The body is not JSON in UTF-8"),
    (421, "No realm is served at this host"),
    (422, "The Idempotency-Key was already used for a different request"),
    (431, "The header fields are too large"),
    (500, "Internal server error"),
    (503, "The service is temporarily unavailable"),
    (507, "Storage is full"),
];

fn responses() -> Map<String, Value> {
    let error_response = |(status, text): (u16, &str)| {
        let mut body = json!({ "description": text });
        // Headers that overflow the read buffer are rejected before the request is routed, so that response has no SCIM
        // body.
        if let (false, Some(fields)) = (status == 431, body.as_object_mut()) {
            let error = json!({ "schema": { "$ref": "#/components/schemas/Error" } });
            fields.insert("content".into(), json!({ "application/scim+json": error }));
        }
        let header = match status {
            401 | 403 => Some("WWW-Authenticate"),
            503 => Some("Retry-After"),
            _ => None,
        };
        if let (Some(name), Some(fields)) = (header, body.as_object_mut()) {
            let headers = json!({ name: { "$ref": format!("#/components/headers/{name}") } });
            fields.insert("headers".into(), headers);
        }
        (status.to_string(), body)
    };
    ERROR_RESPONSES.into_iter().map(error_response).collect()
}
