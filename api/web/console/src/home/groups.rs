//! The user's memberships and pending group requests on the start page.

use raft_store_core::{AbortError, View};
use woad_enrolment::group_request::list_own;
use woad_identity::access::ReadAccess;
use woad_identity::lifecycle::group_request::GroupRequestState;
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format::{format_date, format_expiry_date};

use super::tasks::notice_horizon;

/// The maximum number of memberships shown, and also of requests.
const MAX_ROWS: usize = 6;
const MAX_DESCRIPTION_CHARS: usize = 80;

pub(super) struct GroupRow {
    pub(super) name: String,
    pub(super) text: String,
    /// The end of the membership or the state of the request; may be empty.
    pub(super) status: String,
    /// The tone of the status badge; empty for plain text.
    pub(super) tone: &'static str,
}

/// Returns the rows, and whether any were omitted.
pub(super) fn list(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
) -> Result<(Vec<GroupRow>, bool), AbortError> {
    let lang = request.lang();
    let groups = reader.user_groups(request.user_id())?;
    let mut pending = list_own(view, request.realm(), request.user_id(), &request.caller)?;
    pending.retain(|own| own.state == GroupRequestState::Pending);
    let has_more = groups.len().max(pending.len()) > MAX_ROWS;
    let mut rows = Vec::new();
    for group in groups.into_iter().take(MAX_ROWS) {
        let description = reader.group(group.id)?.map_or_default(|stored| stored.row.description);
        let expiry = Some(group.expires_ms).filter(|expires_ms| *expires_ms != 0);
        rows.push(GroupRow {
            name: group.full_name,
            text: to_single_line(&description, MAX_DESCRIPTION_CHARS),
            status: expiry.map_or_default(|ms| lang.with("home-until", "day", format_expiry_date(lang, ms).text)),
            tone: if expiry.is_some_and(|ms| ms <= notice_horizon(view)) { "warn" } else { "" },
        });
    }
    rows.extend(pending.into_iter().take(MAX_ROWS).map(|own| GroupRow {
        name: own.group_name,
        text: lang.with("home-requested", "day", format_date(lang, own.row.created_ms).text),
        status: lang.text("groups-pending"),
        tone: "info",
    }));
    Ok((rows, has_more))
}
