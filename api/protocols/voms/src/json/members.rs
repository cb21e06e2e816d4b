//! `GET /voms/{vo}/members`: the paginated list of users who have a group or role.

use axum::Json;
use http::StatusCode;
use serde::Serialize;
use woad_http::{Problem, Services};
use woad_identity::UserId;
use woad_identity::protocols::voms::Fqan;

use super::call::{VoCall, not_found};
use super::error::JsonApiError;

/// The maximum number of users scanned for one page.
const MAX_PAGE_SIZE: usize = 1_000;

/// A member of a VO.
#[derive(Serialize)]
struct MemberView {
    /// The user's ID, which is `sub` in tokens.
    user: String,
    /// The subjects of the user's certificates, in grid-map format.
    subjects: Vec<String>,
}

/// One page of members. Any page may have fewer than were requested, because users whose access is blocked are omitted.
#[derive(Serialize)]
pub(super) struct ListMembersResponse {
    members: Vec<MemberView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Lists the members of the group or role `fqan`, which defaults to the whole VO. `count` and `after` select the page.
pub(super) async fn list_members(services: Services, call: VoCall) -> Result<Json<ListMembersResponse>, JsonApiError> {
    let query = call.query(&["fqan", "count", "after"])?;
    let fqan =
        query.get("fqan").map(Fqan::parse).transpose().map_err(|error| {
            Problem::new(StatusCode::BAD_REQUEST, format!("fqan: {error}")).with_kind("invalid-fqan")
        })?;
    let after = query.get("after").map(UserId::parse).transpose();
    let after =
        after.map_err(|_| JsonApiError::bad_request("after: must be the `next` value of a previous response"))?;
    let count = query.get("count").map_or(Some(MAX_PAGE_SIZE), |count| count.parse().ok());
    let count = count.filter(|count| (1..=MAX_PAGE_SIZE).contains(count));
    let count = count.ok_or_else(|| JsonApiError::bad_request(format!("count: must be 1 to {MAX_PAGE_SIZE}")))?;
    let page = call.read(&services, |_, read_access, vo| {
        let page = read_access.vo_members(vo, fqan.as_ref(), after, count)?;
        Ok(page.map_err(|_| not_found("The VO has no such group or role", "no-such-group")))
    });
    let page = page.await?;
    let members =
        page.members.into_iter().map(|member| MemberView { user: member.user.to_string(), subjects: member.subjects });
    Ok(Json(ListMembersResponse { members: members.collect(), next: page.next.map(|next| next.to_string()) }))
}
