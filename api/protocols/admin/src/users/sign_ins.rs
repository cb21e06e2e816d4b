//! The handler for a user's recent sign-ins.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::access::{Permission, check_permissions};
use woad_identity::authentication::signin::RecentSignIn;
use woad_identity::users::access_blocker::{AccessBlocker, AccessMethod};

use super::read_user;
use crate::call::AdminCall;
use crate::path::UserPath;

/// A successful sign-in, or a series of failures with the same reason.
#[derive(Serialize, JsonSchema)]
struct SignInView {
    /// The time of the last attempt.
    at_ms: u64,
    /// `signed_in`, or the reason for the failure, such as `wrong_password`.
    result: String,
    /// The number of attempts.
    count: u64,
    /// The authentication methods of a successful sign-in, as in the `amr` claim.
    amr: Vec<String>,
    /// The client that requested the sign-in; absent if none did, or the caller may not see the user's clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_id: Option<String>,
}

/// A user's recent sign-ins, and the conditions that decide the next one.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListSignInsResponse {
    /// The account statuses and required actions that block a sign-in, such as `suspended`.
    blockers: Vec<&'static str>,
    /// The sign-in methods for which the user has a credential.
    methods: Vec<&'static str>,
    /// The end of the account's delay after wrong passwords or codes; absent if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    delayed_until_ms: Option<u64>,
    /// The last ten entries of the last 30 days, newest first.
    sign_ins: Vec<SignInView>,
}

/// Handles `GET /v1/realms/{realm}/users/{user}/sign-ins`.
pub(crate) async fn list(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<ListSignInsResponse>, Problem> {
    let (id, status, recent) = read_user(&call, &call.path, |access, user| {
        Ok((user.id(), access.sign_in_status(&user)?, access.recent_sign_ins(user.id())?))
    })
    .await?;
    let allowed = call.read(|view| {
        Ok(check_permissions(view, &call.load_realm(view)?.key, &call.caller, &[Permission::ReadOwned(id)])?)
    });
    let can_see_clients = allowed.await?.contains(&true);
    let to_view = |entry: RecentSignIn| SignInView {
        at_ms: entry.at_ms,
        result: if entry.is_success() { "signed_in".to_owned() } else { entry.failure },
        count: entry.count,
        amr: entry.amr,
        client_id: Some(entry.client_id).filter(|client_id| can_see_clients && !client_id.is_empty()),
    };
    Ok(Json(ListSignInsResponse {
        blockers: status.blockers.into_iter().map(AccessBlocker::name).collect(),
        methods: status.methods.into_iter().map(AccessMethod::name).collect(),
        delayed_until_ms: status.delayed_until_ms,
        sign_ins: recent.into_iter().map(to_view).collect(),
    }))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::testing::TestNode;

    #[tokio::test]
    async fn blockers_and_methods_are_reported() {
        let node = TestNode::with_realm().await;
        let path = "/v1/realms/vo/users/name:kai/sign-ins";
        assert_eq!(node.get(path).await.status, 404);
        let user = json!({ "user_name": "kai", "active": false, "password": "nine blue herons fly" });
        assert_eq!(node.post("/v1/realms/vo/users", &user.to_string()).await.status, 201);
        assert_eq!(
            node.get(path).await.json(),
            json!({ "blockers": ["suspended"], "methods": ["password"], "sign_ins": [] })
        );
    }
}
