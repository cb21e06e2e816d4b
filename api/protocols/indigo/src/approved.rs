//! `/iam/api/approved`: the clients that the caller has allowed to access their data.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::consent::{self, Access};
use woad_identity::{ClientId, UserId};

use crate::objects::text_of;
use crate::operation::{Call, Empty, Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    let (list, show) = ("List the clients that you have approved", "Get a client that you have approved");
    let end = "Revoke your consent for a client, and its tokens";
    all.with(&Operation::get("/iam/api/approved", list), all_of)
        .with(&Operation::get("/iam/api/approved/{client}", show), one)
        .with(&Operation::delete("/iam/api/approved/{client}", end), take_back)
        .with(&Operation::get("/api/approved", list), all_of)
        .with(&Operation::get("/api/approved/{client}", show), one)
        .with(&Operation::delete("/api/approved/{client}", end), take_back_as_before)
}

/// A client that a user has approved. The date fields have different names in different INDIGO IAM releases.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ApprovedSite {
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
fn second(ms: u64) -> String {
    text_of(ms - ms % 1000).replace(".000Z", "Z")
}

impl ApprovedSite {
    fn of(user_name: &str, access: Access) -> Self {
        let (id, since) = (access.client.key.1.to_string(), second(access.since_ms));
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
            timeout_date: access.until_ms.map(second),
            allowed_scopes: access.scopes.iter().map(|scope| scope.as_str().to_owned()).collect(),
        }
    }
}

fn unknown(id: &str) -> IamError {
    IamError::not_found(format!("The requested approved site with id: {id} could not be found."))
}

async fn sites(call: &Call, person: UserId) -> Result<Vec<ApprovedSite>, IamError> {
    let sites = call.read(|view| {
        let seen = call.see(view, Right::ReadOwned(person))?;
        let name = seen.user(person)?.map(|person| person.row.user_name).unwrap_or_default();
        Ok(seen.accesses(person)?.clients.into_iter().map(|access| ApprovedSite::of(&name, access)).collect())
    });
    sites.await
}

async fn all_of(call: Call) -> Result<Json<Vec<ApprovedSite>>, IamError> {
    sites(&call, call.person()?).await.map(Json)
}

async fn one(call: Call) -> Result<Json<ApprovedSite>, IamError> {
    let (all, id) = (sites(&call, call.person()?).await?, call.parameter(0));
    all.into_iter().find(|site| site.id == id).map(Json).ok_or_else(|| unknown(id))
}

async fn take_back(call: Call) -> Result<(), IamError> {
    let (person, text) = (call.person()?, call.parameter(0));
    let done = call.transact(|tx| {
        call.may(tx, Right::ActFor(person))?;
        let client = ClientId::parse(text).map_err(|_| unknown(text))?;
        Ok(consent::remove(tx, call.realm_id(), person, &client, &call.caller)?.into_inner())
    });
    // Commit first, so that tokens with no record are revoked too. Only then report that there was nothing to revoke.
    done.await?.answer.map_err(|_| unknown(text))
}

async fn take_back_as_before(call: Call) -> Result<Empty<200>, IamError> {
    take_back(call).await.map(|()| Empty)
}
