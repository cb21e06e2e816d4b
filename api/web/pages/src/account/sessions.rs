//! The user's sessions: a row for each session, `POST /account/sessions/end` and `POST /account/sessions/end-all`.

use axum::response::Response;
use raft_store_core::{Stored, Timestamp};
use woad_http::page::PageCall;
use woad_http::{Services, browser};
use woad_identity::session::{self, LiveSession, SessionId, Sessions};
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::moment::Moment;
use crate::text::Lang;
use crate::{logout, moment, page};

/// A session, as the account page shows it.
pub(super) struct SessionLine {
    pub(super) id: String,
    /// Whether this is the session that is viewing the page.
    pub(super) this: bool,
    pub(super) device: String,
    pub(super) address: String,
    pub(super) began: Moment,
    pub(super) seen: Moment,
    /// The last activity as text, such as "active 3 minutes ago".
    pub(super) active: String,
}

impl SessionLine {
    pub(super) fn of(lang: Lang, stored: &Stored<Sessions>, this: &LiveSession, now: Timestamp) -> Self {
        let row = &stored.row;
        let this = stored.key.1 == *this.hash();
        let idle = now.0.saturating_sub(row.last_seen_ms) / 1000;
        Self {
            id: SessionId::of(&stored.key.1).to_string(),
            this,
            device: browser::name(&row.user_agent).unwrap_or_else(|| lang.text("account-session-unknown")),
            address: row.address.clone(),
            began: moment::minute(lang, row.created_ms),
            seen: moment::minute(lang, row.last_seen_ms),
            active: if this || idle < 60 {
                lang.text("account-session-now")
            } else {
                lang.with("account-session-active", "span", moment::span(lang, idle))
            },
        }
    }
}

/// Returns the response for when this browser's own session has been terminated: it clears the cookie and redirects to
/// the sign-in page.
fn signed_out() -> Response {
    logout::cleared(page::see_other("/login?done=logout"))
}

/// Terminates one of the user's sessions. If there is no such session, or it is another user's, nothing happens and the
/// response is the same.
pub(crate) async fn end(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return Ok(page::see_other("/account"));
    }
    if let Some(id) = visitor.form().get("session").and_then(SessionId::parse) {
        let (realm, user, caller) = (visitor.realm(), visitor.id(), &visitor.caller);
        let _already_over = visitor.transact(|tx| session::end(tx, realm, user, id, caller)).await?;
        if id == visitor.session.id() {
            return Ok(signed_out());
        }
    }
    Ok(page::see_other("/account?done=session"))
}

/// Terminates all of the user's sessions, including this one, and revokes every token that clients hold for the user.
pub(crate) async fn end_all(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return Ok(page::see_other("/account"));
    }
    let (realm, user, caller) = (visitor.realm(), visitor.id(), &visitor.caller);
    visitor.transact(|tx| session::end_all_access(tx, realm, user, caller)).await?;
    Ok(signed_out())
}
