//! Handlers for expiring accounts and clients.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::lifecycle::Spare;
use woad_enrolment::lifecycle::{self, Shown};
use woad_http::Problem;
use woad_identity::ending::Whose;
use woad_identity::step::Step;
use woad_identity::{ClientId, UserId};

use crate::call::{Call, ClusterCall, bad, no_client};
use crate::users::UserRef;

/// Maximum number of entries per page. All approvals on a page share one transaction.
const MAX_PAGE: usize = 500;

/// An expiring account or client, and its current lifecycle stage.
#[derive(Serialize, JsonSchema)]
struct EndingView {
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
    waits: bool,
}

impl From<Shown> for EndingView {
    fn from(shown: Shown) -> Self {
        Self {
            kind: kind(&shown.whose),
            id: shown.whose.to_string(),
            name: shown.name,
            stage: shown.stage.name(),
            cause: shown.cause.name(),
            since_ms: shown.since_ms,
            until_ms: Some(shown.until_ms).filter(|until| *until != 0),
            waits: shown.waits,
        }
    }
}

const fn kind(whose: &Whose) -> &'static str {
    match whose {
        Whose::Person(_) => "account",
        Whose::Client(_) => "client",
    }
}

/// One page of expiring accounts and clients.
#[derive(Serialize, JsonSchema)]
pub(crate) struct EndingPage {
    ends: Vec<EndingView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// The result of approving pending suspensions and removals.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Agreed {
    /// The number of suspensions and removals that were approved.
    approved: usize,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Parses the `after` cursor.
fn place(text: &str) -> Result<Whose, Problem> {
    let parsed = match text.split_once('/') {
        Some(("account", id)) => UserId::parse(id).ok().map(Whose::Person),
        Some(("client", id)) => ClientId::parse(id).ok().map(Whose::Client),
        _ => None,
    };
    parsed.ok_or_else(|| bad("after must be the value of next in an earlier page"))
}

/// Loads the requested page of entries, and returns it with the cursor for the next page.
async fn page(call: &ClusterCall) -> Result<(Vec<Shown>, Option<String>), Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(place).transpose()?;
    let found = call.read(|view| {
        let realm = call.realm(view)?.key;
        Ok(lifecycle::list(view, &realm, after.as_ref(), count, &call.caller)?)
    });
    let found = found.await?;
    let last = found.last().filter(|_| found.len() == count);
    let next = last.map(|last| format!("{}/{}", kind(&last.whose), last.whose));
    Ok((found, next))
}

pub(crate) async fn list(call: Call) -> Result<Json<EndingPage>, Problem> {
    let (ends, next) = page(&call).await?;
    Ok(Json(EndingPage { ends: ends.into_iter().map(EndingView::from).collect(), next }))
}

pub(crate) async fn go_on(call: Call) -> Result<Json<Agreed>, Problem> {
    let (ends, next) = page(&call).await?;
    let waiting: Vec<_> = ends.into_iter().filter(|one| one.waits).map(|one| (one.whose, one.stage)).collect();
    let approved = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(lifecycle::approve(tx, &realm, &waiting, &call.caller)?.into_inner())
    });
    Ok(Json(Agreed { approved: approved.await?.answer, next }))
}

pub(crate) async fn spare(call: Call<Spare>) -> Result<(), Problem> {
    let spared = call.transact(|tx| {
        let realm = call.realm(tx)?;
        let whose = match (&call.body.user, &call.body.client) {
            (Some(user), None) => Whose::Person(UserRef::lenient(user).find(call.see(tx, &realm.key)?)?.key.1),
            (None, Some(client)) => Whose::Client(ClientId::parse(client).map_err(|_| no_client())?),
            _ => return Err(bad("specify either a user or a client").into()),
        };
        Ok(lifecycle::spare(tx, &realm, &whose, &call.caller).step()?)
    });
    spared.await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::testing::World;

    const ENDS: &str = "/v1/realms/vo/lifecycle";

    #[tokio::test]
    async fn somebody_is_exempt_until_the_label_is_taken() {
        let world = World::with_realm().await;
        world.post("/v1/realms/vo/users", &json!({ "user_name": "mira" }).to_string()).await;
        assert_eq!(world.get(ENDS).await.json(), json!({ "ends": [] }));
        assert_eq!(world.post(&format!("{ENDS}/go-on"), "").await.json(), json!({ "approved": 0 }));
        let spare = async |body: serde_json::Value| world.post(&format!("{ENDS}/spare"), &body.to_string()).await;
        assert_eq!(spare(json!({ "user": "mira" })).await.status, 204);
        let labels = &world.get("/v1/realms/vo/users/name:mira").await.json()["labels"];
        assert_eq!(labels[0]["name"], "lifecycle.ignore", "{labels}");
        assert_eq!(spare(json!({ "user": "nobody" })).await.problem(), (404, "no-such-user".to_owned()));
        assert_eq!(spare(json!({ "client": "none" })).await.problem(), (404, "no-such-client".to_owned()));
        assert_eq!(spare(json!({})).await.status, 400);
        assert_eq!(world.get(&format!("{ENDS}?after=x")).await.status, 400);
    }
}
