//! `GET /voms/{vo}/members`: who has a group or role, in pages.

use axum::Json;
use http::StatusCode;
use serde::Serialize;
use woad_http::{Problem, Services};
use woad_identity::UserId;
use woad_identity::voms::Fqan;

use super::call::{Call, not_found};
use super::fault::HttpFault;

/// People who are looked at for one page.
const MAX_PAGE: usize = 1_000;

/// Somebody in a VO.
#[derive(Serialize)]
struct Member {
    /// Their id, which is `sub` in tokens.
    user: String,
    /// The subjects of their certificates, as grid-maps have them.
    subjects: Vec<String>,
}

/// Members of one page. There may be fewer than were asked for on every page: those who may not act are left out.
#[derive(Serialize)]
pub(super) struct Page {
    members: Vec<Member>,
    /// What to ask for next, as `after`; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// `fqan` names the group or role, by default the whole VO; `count` and `after` the page.
pub(super) async fn members(services: Services, call: Call) -> Result<Json<Page>, HttpFault> {
    let query = call.query(&["fqan", "count", "after"])?;
    let fqan = query
        .get("fqan")
        .map(Fqan::parse)
        .transpose()
        .map_err(|fault| Problem::new(StatusCode::BAD_REQUEST, format!("fqan: {fault}")).of_kind("invalid-fqan"))?;
    let after = query.get("after").map(UserId::parse).transpose();
    let after = after.map_err(|_| HttpFault::bad("after: not what an answer had as `next`"))?;
    let count = query.get("count").map_or(Some(MAX_PAGE), |count| count.parse().ok());
    let count = count.filter(|count| (1..=MAX_PAGE).contains(count));
    let count = count.ok_or_else(|| HttpFault::bad(format!("count: must be 1 to {MAX_PAGE}")))?;
    let page = call.read(&services, |_, seen, vo| {
        let page = seen.vo_members(vo, fqan.as_ref(), after, count)?;
        Ok(page.map_err(|_| not_found("The VO has no such group or role", "no-such-group")))
    });
    let page = page.await?;
    let members = page.members.into_iter().map(|one| Member { user: one.user.to_string(), subjects: one.subjects });
    Ok(Json(Page { members: members.collect(), next: page.next.map(|next| next.to_string()) }))
}
