//! Handlers for a user's sessions.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::{Problem, user_agent};
use woad_identity::RecordKey as _;
use woad_identity::authentication::session::{self, SessionId};
use woad_identity::transaction_step::TransactionStep;

use super::{change_user, read_user};
use crate::call::{AdminCall, not_found};
use crate::path::{UserPath, UserSessionPath};

/// A user session.
#[derive(Serialize, JsonSchema)]
struct SessionView {
    /// The session's public ID, which cannot be used to sign in.
    id: String,
    created_ms: u64,
    last_seen_ms: u64,
    /// The time at which the session expires unless it is used.
    #[serde(rename = "ends_ms")]
    expires_ms: u64,
    #[serde(rename = "address")]
    ip: String,
    user_agent: String,
    /// A summary of the user agent, such as "Firefox, Linux"; absent if the browser sent none.
    #[serde(skip_serializing_if = "Option::is_none")]
    device: Option<String>,
}

/// A user's sessions.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SessionList")]
pub(crate) struct ListSessionsResponse {
    sessions: Vec<SessionView>,
}

/// Handles `GET /v1/realms/{realm}/users/{user}/sessions`.
pub(crate) async fn list(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<ListSessionsResponse>, Problem> {
    let sessions = read_user(&call, &call.path, |access, user| {
        let views = access.sessions(user.id())?.into_iter().map(|session| SessionView {
            id: SessionId::from_hash(&session.key.1).to_string(),
            created_ms: session.row.created_ms,
            last_seen_ms: session.row.last_seen_ms,
            expires_ms: session.row.idle_expires_ms.min(session.row.absolute_expires_ms),
            ip: session.row.ip,
            device: user_agent::display_name(&session.row.user_agent),
            user_agent: session.row.user_agent,
        });
        Ok(views.collect())
    });
    Ok(Json(ListSessionsResponse { sessions: sessions.await? }))
}

/// The number of sessions that were terminated.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Ended")]
pub(crate) struct TerminateSessionsResponse {
    #[serde(rename = "ended")]
    terminated: usize,
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/sessions`.
pub(crate) async fn terminate_all(
    call: AdminCall<EmptyBody, UserPath>,
) -> Result<Json<TerminateSessionsResponse>, Problem> {
    let terminated = change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(session::revoke_all_access(tx, &realm.key, id, &call.caller)?.into_inner())
    });
    Ok(Json(TerminateSessionsResponse { terminated: terminated.await?.value.1 }))
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/sessions/{session}`.
pub(crate) async fn terminate(
    call: AdminCall<EmptyBody, UserSessionPath>,
) -> Result<Json<TerminateSessionsResponse>, Problem> {
    let session = SessionId::parse(&call.path.session);
    let session = session.ok_or_else(|| not_found("session", "no-such-session"))?;
    change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(session::terminate(tx, &realm.key, id, session, &call.caller).into_result()?)
    })
    .await?;
    Ok(Json(TerminateSessionsResponse { terminated: 1 }))
}
