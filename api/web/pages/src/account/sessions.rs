//! The user's sessions: a row for each session, `POST /account/sessions/end` and `POST /account/sessions/end-all`.

use axum::response::Response;
use raft_store_core::{StoredRecord, Timestamp};
use woad_http::page::PageCall;
use woad_http::{Services, user_agent};
use woad_identity::authentication::session::{self, LiveSession, SessionId, Sessions};
use woad_ui::authenticated_request::AuthenticatedRequest;

use crate::error::PageError;
use crate::i18n::Lang;
use crate::time_format::FormattedTime;
use crate::{logout, page, time_format};

/// A session, as the account page shows it.
pub(super) struct SessionRow {
    pub(super) id: String,
    /// Whether this is the session that is viewing the page.
    pub(super) is_current: bool,
    pub(super) device: String,
    pub(super) ip: String,
    pub(super) started_at: FormattedTime,
    pub(super) last_seen: FormattedTime,
    /// The last activity as text, such as "active 3 minutes ago".
    pub(super) active: String,
}

impl SessionRow {
    pub(super) fn new(
        lang: Lang,
        stored: &StoredRecord<Sessions>,
        current_session: &LiveSession,
        now: Timestamp,
    ) -> Self {
        let row = &stored.row;
        let (_, session_hash) = &stored.key;
        let is_current = session_hash == current_session.hash();
        let idle = now.0.saturating_sub(row.last_seen_ms) / 1000;
        Self {
            id: SessionId::from_hash(session_hash).to_string(),
            is_current,
            device: user_agent::display_name(&row.user_agent).unwrap_or_else(|| lang.text("account-session-unknown")),
            ip: row.ip.clone(),
            started_at: time_format::format_date_time(lang, row.created_ms),
            last_seen: time_format::format_date_time(lang, row.last_seen_ms),
            active: if is_current || idle < 60 {
                lang.text("account-session-now")
            } else {
                lang.with("account-session-active", "duration", time_format::format_duration(lang, idle))
            },
        }
    }
}

/// Returns the response for when this browser's own session has been terminated: it clears the cookie and redirects to
/// the sign-in page.
fn signed_out_response() -> Response {
    logout::clear_session_cookie(page::see_other("/login?done=logout"))
}

/// Terminates one of the user's sessions. If there is no such session, or it is another user's, nothing happens and the
/// response is the same.
pub(crate) async fn terminate(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other("/account/security"));
    }
    if let Some(id) = request.form().get("session").and_then(SessionId::parse) {
        let realm = request.realm();
        let user = request.user_id();
        let caller = &request.caller;
        let _already_terminated = request.transact(|tx| session::terminate(tx, realm, user, id, caller)).await?;
        if id == request.session.id() {
            return Ok(signed_out_response());
        }
    }
    Ok(page::see_other("/account/security?done=session"))
}

/// Terminates all of the user's sessions, including this one, and revokes every token that clients hold for the user.
pub(crate) async fn terminate_all(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other("/account/security"));
    }
    let realm = request.realm();
    let user = request.user_id();
    let caller = &request.caller;
    request.transact(|tx| session::revoke_all_access(tx, realm, user, caller)).await?;
    Ok(signed_out_response())
}
