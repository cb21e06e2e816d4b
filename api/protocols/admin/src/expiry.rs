//! Handlers for expiring accounts and clients.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::lifecycle::ExemptRequest;
use woad_enrolment::account_expiry::{self, ExpiryListEntry};
use woad_http::Problem;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{ClientId, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request, client_not_found};
use crate::users::UserRef;

/// Maximum number of entries per page. All approvals on a page share one transaction.
const MAX_PAGE: usize = 500;

/// An expiring account or client, and its current lifecycle stage.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "EndingView")]
struct ExpiryView {
    /// `account` or `client`.
    kind: &'static str,
    id: String,
    /// The user name or the client name.
    name: String,
    /// `announced`, `pending-suspension`, `suspended` or `pending-removal`.
    stage: &'static str,
    /// `end-date` or `unused`.
    cause: &'static str,
    /// The time at which this stage began.
    since_ms: u64,
    /// The earliest time of the next stage; absent if there is no next stage.
    #[serde(skip_serializing_if = "Option::is_none")]
    until_ms: Option<u64>,
    /// Whether the next stage awaits an operator's approval.
    #[serde(rename = "waits")]
    awaits_approval: bool,
}

impl From<ExpiryListEntry> for ExpiryView {
    fn from(entry: ExpiryListEntry) -> Self {
        Self {
            kind: subject_kind(&entry.subject),
            id: entry.subject.to_string(),
            name: entry.name,
            stage: entry.stage.name(),
            cause: entry.cause.name(),
            since_ms: entry.since_ms,
            until_ms: Some(entry.until_ms).filter(|until| *until != 0),
            awaits_approval: entry.awaits_approval,
        }
    }
}

const fn subject_kind(subject: &LifecycleSubject) -> &'static str {
    match subject {
        LifecycleSubject::User(_) => "account",
        LifecycleSubject::Client(_) => "client",
    }
}

/// One page of expiring accounts and clients.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "EndingPage")]
pub(crate) struct ExpiryPage {
    #[serde(rename = "ends")]
    expiries: Vec<ExpiryView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// The result of approving pending suspensions and removals.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Agreed")]
pub(crate) struct ApproveExpiriesResponse {
    /// The number of suspensions and removals that were approved.
    approved: usize,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Parses the `after` cursor.
fn parse_cursor(text: &str) -> Result<LifecycleSubject, Problem> {
    let parsed = match text.split_once('/') {
        Some(("account", id)) => UserId::parse(id).ok().map(LifecycleSubject::User),
        Some(("client", id)) => ClientId::parse(id).ok().map(LifecycleSubject::Client),
        _ => None,
    };
    parsed.ok_or_else(|| bad_request("after must be the value of next in an earlier page"))
}

/// Loads the requested page of entries, and returns it with the cursor for the next page.
async fn load_page(call: &ClusterCall) -> Result<(Vec<ExpiryListEntry>, Option<String>), Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.query_param("after").map(parse_cursor).transpose()?;
    let records = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        Ok(account_expiry::list(view, &realm, after.as_ref(), count, &call.caller)?)
    });
    let records = records.await?;
    let last = records.last().filter(|_| records.len() == count);
    let next = last.map(|last| format!("{}/{}", subject_kind(&last.subject), last.subject));
    Ok((records, next))
}

/// Handles `GET /v1/realms/{realm}/lifecycle`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ExpiryPage>, Problem> {
    let (expiries, next) = load_page(&call).await?;
    Ok(Json(ExpiryPage { expiries: expiries.into_iter().map(ExpiryView::from).collect(), next }))
}

/// Handles `POST /v1/realms/{realm}/lifecycle/go-on`.
pub(crate) async fn approve(call: AdminCall) -> Result<Json<ApproveExpiriesResponse>, Problem> {
    let (expiries, next) = load_page(&call).await?;
    let waiting: Vec<_> = expiries
        .into_iter()
        .filter(|expiry| expiry.awaits_approval)
        .map(|expiry| (expiry.subject, expiry.stage))
        .collect();
    let approved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(account_expiry::approve(tx, &realm, &waiting, &call.caller)?.into_inner())
    });
    Ok(Json(ApproveExpiriesResponse { approved: approved.await?.value, next }))
}

/// Handles `POST /v1/realms/{realm}/lifecycle/spare`.
pub(crate) async fn exempt(call: AdminCall<ExemptRequest>) -> Result<(), Problem> {
    let exempted = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let subject = match (&call.body.user, &call.body.client) {
            (Some(user), None) => {
                LifecycleSubject::User(UserRef::parse_lenient(user).load(call.authorize_read(tx, &realm.key)?)?.key.1)
            }
            (None, Some(client)) => LifecycleSubject::Client(ClientId::parse(client).map_err(|_| client_not_found())?),
            _ => return Err(bad_request("specify either a user or a client").into()),
        };
        Ok(account_expiry::exempt(tx, &realm, &subject, &call.caller).into_result()?)
    });
    exempted.await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::testing::TestNode;

    const LIFECYCLE_PATH: &str = "/v1/realms/vo/lifecycle";

    #[tokio::test]
    async fn user_is_exempt_until_the_label_is_removed() {
        let node = TestNode::with_realm().await;
        node.post("/v1/realms/vo/users", &json!({ "user_name": "mira" }).to_string()).await;
        assert_eq!(node.get(LIFECYCLE_PATH).await.json(), json!({ "ends": [] }));
        assert_eq!(node.post(&format!("{LIFECYCLE_PATH}/go-on"), "").await.json(), json!({ "approved": 0 }));
        let exempt =
            async |body: serde_json::Value| node.post(&format!("{LIFECYCLE_PATH}/spare"), &body.to_string()).await;
        assert_eq!(exempt(json!({ "user": "mira" })).await.status, 204);
        let labels = &node.get("/v1/realms/vo/users/name:mira").await.json()["labels"];
        assert_eq!(labels[0]["name"], "lifecycle.ignore", "{labels}");
        assert_eq!(exempt(json!({ "user": "unknown" })).await.problem(), (404, "no-such-user".to_owned()));
        assert_eq!(exempt(json!({ "client": "none" })).await.problem(), (404, "no-such-client".to_owned()));
        assert_eq!(exempt(json!({})).await.status, 400);
        assert_eq!(node.get(&format!("{LIFECYCLE_PATH}?after=x")).await.status, 400);
    }
}
