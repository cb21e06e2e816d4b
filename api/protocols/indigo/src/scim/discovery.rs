//! The discovery documents (RFC 7644 §4) of this dialect. The schemas are derived from the objects that it returns.

use axum::Json;
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};
use woad_http::IamError;
use woad_identity::tokens::discovery::endpoint_url;

use crate::objects::{GroupObject, UserObject};
use crate::operation::{AuthenticatedCall, IamCall, Operation, OperationTable, ScimResponse};
use crate::path::IdPath;

const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0";
const RESOURCES: [&str; 2] = ["User", "Group"];
/// The attributes that no request can set.
const READ_ONLY: [&str; 15] = [
    "nickName",
    "profileUrl",
    "locale",
    "timezone",
    "groups",
    "managedGroups",
    "authorities",
    "attributes",
    "labels",
    "aupSignatureTime",
    "endTime",
    "created",
    "lastModified",
    "hasProxyCertificate",
    "proxyExpirationTime",
];

type DocumentResult = Result<ScimResponse<Json<Value>>, IamError>;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let get = |path, summary| Operation::get(path, summary).scim();
    table
        .with_optional_auth(&get("/scim/ServiceProviderConfig", "Get the supported features"), show_config)
        .with_optional_auth(&get("/scim/ResourceTypes", "List the resource types"), async |call: IamCall| {
            Ok(to_list(&list_resource_types(&call)))
        })
        .with_optional_auth(
            &get("/scim/ResourceTypes/{id}", "Get a resource type"),
            async |call: IamCall<(), IdPath>| select(list_resource_types(&call), &call.path),
        )
        .with_optional_auth(&get("/scim/Schemas", "List the schemas"), async |call: IamCall| {
            Ok(to_list(&list_schemas(&call)))
        })
        .with_optional_auth(&get("/scim/Schemas/{id}", "Get a schema"), async |call: IamCall<(), IdPath>| {
            select(list_schemas(&call), &call.path)
        })
}

fn to_list(resources: &[Value]) -> ScimResponse<Json<Value>> {
    let (schemas, count) = (["urn:ietf:params:scim:api:messages:2.0:ListResponse"], resources.len());
    ScimResponse(Json(
        json!({ "schemas": schemas, "totalResults": count, "startIndex": 1, "itemsPerPage": count, "Resources": resources }),
    ))
}

fn select(resources: Vec<Value>, path: &IdPath) -> DocumentResult {
    let is_requested = |resource: &Value| {
        resource.get("id").and_then(Value::as_str).is_some_and(|id| id.eq_ignore_ascii_case(&path.id))
    };
    resources
        .into_iter()
        .find(is_requested)
        .map(|resource| ScimResponse(Json(resource)))
        .ok_or_else(|| IamError::not_found("No such resource"))
}

fn build_meta(call: &AuthenticatedCall, resource_type: &str, path: &str) -> Value {
    json!({ "resourceType": resource_type, "location": endpoint_url(&call.realm.row.issuer, &format!("/scim/{path}")) })
}

fn format_extension_id(resource: &str) -> String {
    format!("urn:indigo-dc:scim:schemas:Indigo{resource}")
}

/// Describes the dialect to standard clients. Its parameter `filters` is not the standard `filter`.
async fn show_config(call: IamCall) -> DocumentResult {
    let unsupported = json!({ "supported": false });
    Ok(ScimResponse(Json(json!({
        "schemas": [format!("{CORE}:ServiceProviderConfig")],
        "patch": { "supported": true },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "filter": { "supported": false, "maxResults": super::DEFAULT_PAGE_SIZE },
        "changePassword": unsupported,
        "sort": unsupported,
        "etag": unsupported,
        "authenticationSchemes": [{
            "type": "oauthbearertoken",
            "name": "OAuth bearer token",
            "description": "An access token with the scope scim:read or scim:write",
        }],
        "meta": build_meta(&call, "ServiceProviderConfig", "ServiceProviderConfig"),
    }))))
}

fn list_resource_types(call: &AuthenticatedCall) -> Vec<Value> {
    let describe = |name| {
        json!({
            "schemas": [format!("{CORE}:ResourceType")],
            "id": name,
            "name": name,
            "endpoint": format!("/{name}s"),
            "schema": format!("{CORE}:{name}"),
            "schemaExtensions": [{ "schema": format_extension_id(name), "required": false }],
            "meta": build_meta(call, "ResourceType", &format!("ResourceTypes/{name}")),
        })
    };
    RESOURCES.map(describe).into()
}

fn list_properties(schema: &Value) -> Map<String, Value> {
    schema.get("properties").and_then(Value::as_object).cloned().unwrap_or_default()
}

fn has_type(schema: &Value, name: &str) -> bool {
    schema.get("type").is_some_and(|types| {
        types == name || types.as_array().is_some_and(|types| types.iter().any(|kind| kind == name))
    })
}

/// Converts the JSON Schema of a member to the definition of a SCIM attribute (RFC 7643 §7).
fn to_attribute((name, schema): (String, Value)) -> Value {
    let item = schema.get("items").unwrap_or(&schema);
    let kind =
        [("object", "complex"), ("boolean", "boolean")].into_iter().find(|(json_type, _)| has_type(item, json_type));
    let mut attribute = json!({
        "type": kind.map_or("string", |(_, scim_type)| scim_type),
        "multiValued": has_type(&schema, "array"),
        "required": matches!(name.as_str(), "userName" | "emails"),
        "mutability": if READ_ONLY.contains(&name.as_str()) { "readOnly" } else { "readWrite" },
        "returned": "default",
        "name": name,
    });
    if let Some(members) = attribute.as_object_mut().filter(|_| has_type(item, "object")) {
        members.insert("subAttributes".to_owned(), list_properties(item).into_iter().map(to_attribute).collect());
    }
    attribute
}

/// Returns the core schema and the extension schema of a resource.
fn describe_resource<T: JsonSchema>(call: &AuthenticatedCall, name: &str) -> [Value; 2] {
    let generator =
        SchemaSettings::default().with(|settings| settings.inline_subschemas = true).for_serialize().into_generator();
    let mut core = list_properties(generator.into_root_schema_for::<T>().as_value());
    let extension = list_properties(&core.remove(&format_extension_id(name)).unwrap_or_default());
    core.retain(|member, _| !["id", "meta", "schemas"].contains(&member.as_str()));
    [(format!("{CORE}:{name}"), name.to_owned(), core), (format_extension_id(name), format!("Indigo{name}"), extension)]
        .map(|(id, name, properties)| {
            json!({
                "schemas": [format!("{CORE}:Schema")],
                "name": name,
                "attributes": properties.into_iter().map(to_attribute).collect::<Value>(),
                "meta": build_meta(call, "Schema", &format!("Schemas/{id}")),
                "id": id,
            })
        })
}

fn list_schemas(call: &AuthenticatedCall) -> Vec<Value> {
    [describe_resource::<UserObject>(call, "User"), describe_resource::<GroupObject>(call, "Group")].concat()
}
