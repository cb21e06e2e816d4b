//! `/iam/api/approved`: the clients that the caller has allowed to access their data.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::tokens::consent::{self, ClientAccess};
use woad_identity::{ClientId, RecordKey as _, UserId};

use crate::objects::format_timestamp;
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::ClientPath;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let list_summary = "List the clients that you have approved";
    let show_summary = "Get a client that you have approved";
    let revoke_summary = "Revoke your consent for a client, and its tokens";
    table
        .with(&Operation::get("/iam/api/approved", list_summary), list_sites)
        .with(&Operation::get("/iam/api/approved/{client}", show_summary), show_site)
        .with(&Operation::delete("/iam/api/approved/{client}", revoke_summary), revoke)
        .with(&Operation::get("/api/approved", list_summary), list_sites)
        .with(&Operation::get("/api/approved/{client}", show_summary), show_site)
        .with(&Operation::delete("/api/approved/{client}", revoke_summary), revoke_legacy)
}

/// A client that a user has approved. The date fields have different names in different INDIGO IAM releases.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ApprovedSite")]
struct ApprovedSiteView {
    /// The same as `clientId`.
    id: String,
    /// The user name.
    user_id: String,
    client_id: String,
    client_name: String,
    client_description: Option<String>,
    /// The time of the latest approval. `authorizationDate` and `accessDate` have the same value.
    creation_date: String,
    authorization_date: String,
    access_date: String,
    /// The time at which the approval expires, or null if it lasts until revoked.
    timeout_date: Option<String>,
    allowed_scopes: Vec<String>,
}

/// Formats a timestamp with a precision of one second.
fn format_seconds(ms: u64) -> String {
    format_timestamp(ms - ms % 1000).replace(".000Z", "Z")
}

impl ApprovedSiteView {
    fn from_access(user_name: &str, access: ClientAccess) -> Self {
        let id = access.client.client_id().to_string();
        let since = format_seconds(access.granted_ms);
        let client = access.client.row;
        Self {
            id: id.clone(),
            user_id: user_name.to_owned(),
            client_id: id,
            client_name: client.client_name,
            client_description: Some(client.client_description).filter(|text| !text.is_empty()),
            creation_date: since.clone(),
            authorization_date: since.clone(),
            access_date: since,
            timeout_date: access.expires_ms.map(format_seconds),
            allowed_scopes: access.scopes.iter().map(|scope| scope.as_str().to_owned()).collect(),
        }
    }
}

fn site_not_found(id: &str) -> IamError {
    IamError::not_found(format!("The requested approved site with id: {id} could not be found."))
}

async fn load_sites(call: &AuthenticatedCall, user: UserId) -> Result<Vec<ApprovedSiteView>, IamError> {
    let sites = call.read(|view| {
        let read_access = call.authorize_read(view, Permission::ReadOwned(user))?;
        let name = read_access.user(user)?.map_or_default(|user| user.row.user_name);
        Ok(read_access
            .client_access(user)?
            .clients
            .into_iter()
            .map(|access| ApprovedSiteView::from_access(&name, access))
            .collect())
    });
    sites.await
}

async fn list_sites(call: IamCall) -> Result<Json<Vec<ApprovedSiteView>>, IamError> {
    load_sites(&call, call.require_user()?).await.map(Json)
}

async fn show_site(call: IamCall<(), ClientPath>) -> Result<Json<ApprovedSiteView>, IamError> {
    let sites = load_sites(&call, call.require_user()?).await?;
    let id = call.path.client.as_str();
    sites.into_iter().find(|site| site.id == id).map(Json).ok_or_else(|| site_not_found(id))
}

async fn revoke(call: IamCall<(), ClientPath>) -> Result<(), IamError> {
    let user = call.require_user()?;
    let text = call.path.client.as_str();
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::ManageSessions(user))?;
        let client = ClientId::parse(text).map_err(|_| site_not_found(text))?;
        Ok(consent::revoke(tx, call.realm_id(), user, &client, &call.caller)?.into_inner())
    });
    // Commit first, so that tokens with no record are revoked too. Only then report that there was nothing to revoke.
    result.await?.value.map_err(|_| site_not_found(text))
}

async fn revoke_legacy(call: IamCall<(), ClientPath>) -> Result<EmptyResponse<200>, IamError> {
    revoke(call).await.map(|()| EmptyResponse)
}
