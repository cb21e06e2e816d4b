//! Handlers for a user's sessions.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{Problem, browser};
use woad_identity::session::{self, SessionId};
use woad_identity::step::Step;

use super::{change, read};
use crate::call::{Call, not_found};

/// A user session.
#[derive(Serialize, JsonSchema)]
struct SessionView {
    /// The session's public ID, which cannot be used to sign in.
    id: String,
    created_ms: u64,
    last_seen_ms: u64,
    /// The time at which the session expires unless it is used.
    ends_ms: u64,
    address: String,
    user_agent: String,
    /// A summary of the user agent, such as "Firefox, Linux"; absent if the browser sent none.
    #[serde(skip_serializing_if = "Option::is_none")]
    device: Option<String>,
}

/// A user's sessions.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SessionList {
    sessions: Vec<SessionView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<SessionList>, Problem> {
    let sessions = read(&call, |seen, user| {
        let all = seen.sessions(user.key.1)?.into_iter().map(|session| SessionView {
            id: SessionId::of(&session.key.1).to_string(),
            created_ms: session.row.created_ms,
            last_seen_ms: session.row.last_seen_ms,
            ends_ms: session.row.idle_end_ms.min(session.row.absolute_end_ms),
            address: session.row.address,
            device: browser::name(&session.row.user_agent),
            user_agent: session.row.user_agent,
        });
        Ok(all.collect())
    });
    Ok(Json(SessionList { sessions: sessions.await? }))
}

/// The number of sessions that were terminated.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Ended {
    ended: usize,
}

pub(crate) async fn end_all(call: Call) -> Result<Json<Ended>, Problem> {
    let ended =
        change(&call, |tx, realm, id| Ok(session::end_all_access(tx, &realm.key, id, &call.caller)?.into_inner()));
    Ok(Json(Ended { ended: ended.await?.answer.1 }))
}

pub(crate) async fn end(call: Call) -> Result<Json<Ended>, Problem> {
    let session = SessionId::parse(call.parameter(2));
    let session = session.ok_or_else(|| not_found("session", "no-such-session"))?;
    change(&call, |tx, realm, id| Ok(session::end(tx, &realm.key, id, session, &call.caller).step()?)).await?;
    Ok(Json(Ended { ended: 1 }))
}
