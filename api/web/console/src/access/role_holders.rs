//! Reads one page of the users and groups to which an application role is assigned.

use raft_store_core::View;
use woad_authorization::{AuthorizationResult, report};
use woad_enrolment::group_request::display_name;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format;

use crate::panel::cell_text;

/// A page ends with the step that reaches this number of rows.
const MIN_PAGE_ROWS: usize = 25;

/// A user or group to which a role is assigned.
pub(crate) struct HolderRow {
    pub(crate) id: String,
    pub(crate) name: String,
    /// `None` for a group.
    pub(crate) user_name: Option<String>,
    /// The first and the last day; empty if there is none.
    pub(crate) starts: String,
    pub(crate) ends: String,
}

/// Returns the holders that `steps` steps of the assignments report find after a cursor, and the next cursor.
pub(super) fn list_holders(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    role: &str,
    after: &str,
    steps: usize,
) -> AuthorizationResult<(Vec<HolderRow>, Option<String>)> {
    let parameters = [("role", role), ("after", after)].into_iter().filter(|(_, value)| !value.is_empty()).collect();
    let mut running = report::start(view, request.realm(), "assignments", &parameters, &request.caller)?;
    for _ in 0..steps {
        if !running.step(view, MIN_PAGE_ROWS)? {
            break;
        }
    }
    let table = running.into_table();
    let reader = request.authorize_read(view, Permission::ReadRealm)?;
    let mut holders = Vec::new();
    for row in &table.rows {
        let [kind, id, name, starts, ends] =
            ["holder", "id", "name", "starts", "ends"].map(|column| cell_text(&table, row, column));
        let user = UserId::parse(&id).ok().filter(|_| kind == "user").map_or(Ok(None), |id| reader.user(id))?;
        holders.push(HolderRow {
            id,
            name: user.as_ref().map_or(name, |user| display_name(&user.row)),
            user_name: user.map(|user| user.row.user_name),
            starts: parse_ms(&starts).map_or(starts, |ms| time_format::format_date(request.lang(), ms).text),
            ends: parse_ms(&ends).map_or(ends, |ms| time_format::format_expiry_date(request.lang(), ms).text),
        });
    }
    Ok((holders, table.next))
}

fn parse_ms(text: &str) -> Option<u64> {
    let parsed = time::OffsetDateTime::parse(text, &time::format_description::well_known::Rfc3339).ok()?;
    u64::try_from(parsed.unix_timestamp_nanos() / 1_000_000).ok()
}
