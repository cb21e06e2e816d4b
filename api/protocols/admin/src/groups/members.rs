//! Handlers for the members of a group.

use axum::Json;
use raft_store_core::StoredRecord;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::group::MembershipPeriod as WireMembershipPeriod;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group::{self, MembershipPeriod, Memberships};
use woad_identity::users::user::{Provenance, User};
use woad_identity::{RecordKey as _, UserId};

use super::{change_group, read_group};
use crate::call::{AdminCall, bad_request};
use crate::path::{GroupPath, GroupUserPath};
use crate::users::UserRef;

/// Maximum number of members per page.
const MAX_PAGE: usize = 1000;

/// A member of a group.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "MemberView")]
struct GroupMemberView {
    user: String,
    user_name: String,
    /// The user's display name.
    name: String,
    created_ms: u64,
    /// The start of the membership; absent if it applies from its creation.
    #[serde(skip_serializing_if = "Option::is_none")]
    starts_ms: Option<u64>,
    /// The end of the membership; absent if it never expires.
    #[serde(rename = "ends_ms", skip_serializing_if = "Option::is_none")]
    expires_ms: Option<u64>,
}

impl GroupMemberView {
    fn new(stored: &StoredRecord<Memberships>, user: Option<&User>) -> Self {
        let non_zero = |ms: u64| (ms != 0).then_some(ms);
        Self {
            user: stored.user_id().to_string(),
            user_name: user.map_or_default(|user| user.user_name.clone()),
            name: user.map_or_default(format_display_name),
            created_ms: stored.row.created_ms,
            starts_ms: non_zero(stored.row.starts_ms),
            expires_ms: non_zero(stored.row.expires_ms),
        }
    }
}

/// Returns the user's display name, or else the given and family names.
fn format_display_name(user: &User) -> String {
    if !user.display_name.is_empty() {
        return user.display_name.clone();
    }
    user.name.as_ref().map_or_default(|name| format!("{} {}", name.given, name.family).trim().to_owned())
}

/// One page of group members.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "MemberPage")]
pub(crate) struct GroupMemberPage {
    members: Vec<GroupMemberView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/groups/{group}/members`.
pub(crate) async fn list_members(call: AdminCall<EmptyBody, GroupPath>) -> Result<Json<GroupMemberPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.query_param("after").map(UserId::parse).transpose().map_err(|_| bad_request("after must be a user ID"))?;
    let page = read_group(&call, &call.path, |access, group| {
        let memberships = access.members(group.id(), after, count)?;
        let next = memberships.last().filter(|_| memberships.len() == count).map(|last| last.user_id().to_string());
        let mut members = Vec::with_capacity(memberships.len());
        for member in &memberships {
            let user = access.user(member.user_id())?;
            members.push(GroupMemberView::new(member, user.as_ref().map(|user| &user.row)));
        }
        Ok(GroupMemberPage { members, next })
    });
    page.await.map(Json)
}

/// A membership that was created or already existed.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "AddedMember")]
pub(crate) struct AddMemberResponse {
    group: String,
    /// The group's full name.
    group_name: String,
    #[serde(flatten)]
    member: GroupMemberView,
    /// Whether the user was not a member before.
    added: bool,
}

/// Handles `PUT /v1/realms/{realm}/groups/{group}/members/{user}`.
pub(crate) async fn add_member(
    call: AdminCall<WireMembershipPeriod, GroupUserPath>,
) -> Result<Json<AddMemberResponse>, Problem> {
    // Without a body, an existing membership keeps its start and end.
    let WireMembershipPeriod { starts_ms, expires_ms } = call.body;
    let validity = (!call.raw_body.is_empty()).then_some(MembershipPeriod { starts_ms, expires_ms });
    let user_ref = UserRef::parse(&call.path.user)?;
    let added = change_group(&call, &call.path.group, |tx, realm, group| {
        let access = call.authorize_read(tx, realm)?;
        let user = user_ref.load(access)?;
        let added = access.membership(user.id(), group)?.is_none();
        let group_name = access.full_name(group)?.unwrap_or_default();
        let provenance = Provenance::Administrator;
        let membership =
            group::add_member(tx, realm, user.id(), group, validity, provenance, &call.caller).into_result()?;
        Ok((GroupMemberView::new(&membership, Some(&user.row)), group_name, added))
    });
    let (group, (member, group_name, added)) = added.await?.value;
    Ok(Json(AddMemberResponse { group: group.to_string(), group_name, member, added }))
}

/// Handles `DELETE /v1/realms/{realm}/groups/{group}/members/{user}`.
pub(crate) async fn remove_member(call: AdminCall<EmptyBody, GroupUserPath>) -> Result<(), Problem> {
    let user_ref = UserRef::parse(&call.path.user)?;
    let removed = change_group(&call, &call.path.group, |tx, realm, group| {
        let user = user_ref.load(call.authorize_read(tx, realm)?)?.key.1;
        Ok(group::remove_member(tx, realm, user, group, &call.caller).into_result()?)
    });
    removed.await?;
    Ok(())
}
