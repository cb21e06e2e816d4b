//! `POST /scim/Users/Bulk`: creates and updates users one after the other, each in its own transaction.

use std::collections::BTreeMap;

use axum::Json;
use axum::response::IntoResponse;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::tokens::discovery::endpoint_url;

use super::create::create_user;
use super::input::UserInput;
use super::patch::{PatchTarget, PatchUserRequest, patch_user};
use super::user_not_found;
use crate::limits::MAX_BULK_OPERATIONS;
use crate::operation::{AuthenticatedCall, IamCall, ScimResponse};

/// A list of bulk operations.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct BulkRequest {
    /// The number of errors after which processing stops. If omitted or 0, all operations are attempted.
    #[serde(default)]
    fail_on_errors: usize,
    #[serde(alias = "Operations")]
    operations: Vec<BulkOperation>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct BulkOperation {
    /// `POST` or `PATCH`.
    method: String,
    /// `/Users`, or `/Users/` followed by an ID, or by `bulkId:` and the `bulkId` of a user created earlier in the
    /// request.
    path: String,
    #[serde(default)]
    bulk_id: Option<String>,
    /// The user to create, or the patch to apply.
    #[serde(default)]
    data: Value,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct BulkResponse {
    schemas: [&'static str; 1],
    operations: Vec<BulkOutcome>,
}

/// The outcome of one operation.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct BulkOutcome {
    method: String,
    status: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    location: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    bulk_id: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error_response: Option<ErrorResponse>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct ErrorResponse {
    status: String,
    detail: String,
    schemas: [&'static str; 1],
}

fn parse_data<T: serde::de::DeserializeOwned>(data: Value) -> Result<T, IamError> {
    // serde's message would quote the value, which may be a password.
    serde_json::from_value(data).map_err(|_| {
        IamError::bad_request("Failed to process operation data: the data does not have the expected structure")
    })
}

/// Runs one operation, and returns its status and the user's location.
async fn run_operation(
    call: &AuthenticatedCall,
    operation: BulkOperation,
    created: &mut BTreeMap<String, UserId>,
) -> Result<(&'static str, String), IamError> {
    match operation.method.as_str() {
        "POST" => {
            let bulk_id = operation.bulk_id.unwrap_or_default();
            if created.contains_key(&bulk_id) {
                return Err(IamError::bad_request(format!("Duplicate bulkId {bulk_id}")));
            }
            let (id, _) = create_user(call, &parse_data::<UserInput>(operation.data)?).await?;
            created.insert(bulk_id, id);
            Ok(("201", endpoint_url(&call.realm.row.issuer, &format!("/scim/Users/{id}"))))
        }
        "PATCH" => {
            let target = operation.path.rsplit('/').next().unwrap_or_default();
            let bulk_reference = target.split_once(':').filter(|(prefix, _)| prefix.eq_ignore_ascii_case("bulkId"));
            let id = match bulk_reference {
                Some((_, bulk_id)) => created.get(bulk_id).copied(),
                None => UserId::parse(target).ok(),
            };
            let id = id.ok_or_else(|| user_not_found(target))?;
            patch_user(call, PatchTarget::AnyUser(id), parse_data::<PatchUserRequest>(operation.data)?).await?;
            Ok(("200", format!("/Users/{id}")))
        }
        other => Err(IamError::bad_request(format!("{other} method not supported for bulk operations."))),
    }
}

fn to_error_response(error: IamError) -> ErrorResponse {
    let detail = match &error {
        IamError::Message(_, text) => text.clone(),
        IamError::Unavailable(cause) => cause.text().to_owned(),
        IamError::Bearer(cause) => cause.to_string(),
        IamError::Rejected(cause) => cause.to_string(),
        IamError::Unauthorized(reason) => (*reason).to_owned(),
        IamError::Denied => "Access is denied".to_owned(),
    };
    let status = error.respond(woad_http::ErrorFormat::Scim).into_response().status().as_str().to_owned();
    ErrorResponse { status, detail, schemas: ["urn:ietf:params:scim:api:messages:2.0:Error"] }
}

pub(super) async fn handle(call: IamCall<BulkRequest>) -> Result<ScimResponse<Json<BulkResponse>>, IamError> {
    let request = call.body(Permission::Provision).await?;
    call.read(|view| Ok(call.authorize(view, Permission::Provision).map(drop)?)).await?;
    if request.operations.len() > MAX_BULK_OPERATIONS {
        let text = format!("Maximum number of operations exceeded ({MAX_BULK_OPERATIONS})");
        return Err(IamError::Message(StatusCode::PAYLOAD_TOO_LARGE, text));
    }
    let lacks_bulk_id =
        |entry: &BulkOperation| entry.method == "POST" && entry.bulk_id.as_deref().unwrap_or_default().is_empty();
    if request.operations.is_empty() || request.operations.iter().any(lacks_bulk_id) {
        return Err(IamError::bad_request("Invalid Bulk Request: [POST operations require a bulkId]"));
    }
    let mut created = BTreeMap::new();
    let mut outcomes = Vec::new();
    let mut failed = 0;
    for operation in request.operations {
        if request.fail_on_errors > 0 && failed >= request.fail_on_errors {
            break;
        }
        let method = operation.method.clone();
        let bulk_id = operation.bulk_id.clone();
        let outcome = match run_operation(&call, operation, &mut created).await {
            Ok((status, location)) => (status.to_owned(), Some(location), None),
            Err(error) => {
                failed += 1;
                let error = to_error_response(error);
                (error.status.clone(), None, Some(error))
            }
        };
        let (status, location, error_response) = outcome;
        outcomes.push(BulkOutcome { method, status, location, bulk_id, error_response });
    }
    let schemas = ["urn:ietf:params:scim:api:messages:2.0:BulkResponse"];
    Ok(ScimResponse(Json(BulkResponse { schemas, operations: outcomes })))
}
