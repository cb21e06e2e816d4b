//! Handlers for the members and managers of a group.

use axum::Json;
use raft_store_core::{Abort, Freshness, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::group::Span as WireSpan;
use woad_http::Problem;
use woad_identity::access::Seen;
use woad_identity::group::{self, Memberships, Span};
use woad_identity::step::Step;
use woad_identity::user::{Provenance, User};
use woad_identity::{GroupId, UserId};

use super::{change, read};
use crate::call::{Call, bad};
use crate::users::UserRef;

/// Maximum number of members per page.
const MAX_PAGE: usize = 1000;

/// A member of a group.
#[derive(Serialize, JsonSchema)]
struct MemberView {
    user: String,
    user_name: String,
    /// The user's display name.
    name: String,
    created_ms: u64,
    /// The start of the membership; absent if it applies from its creation.
    #[serde(skip_serializing_if = "Option::is_none")]
    starts_ms: Option<u64>,
    /// The end of the membership; absent if it never expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_ms: Option<u64>,
}

impl MemberView {
    fn new(stored: &Stored<Memberships>, user: Option<&User>) -> Self {
        let moment = |ms: u64| (ms != 0).then_some(ms);
        Self {
            user: stored.key.1.to_string(),
            user_name: user.map(|user| user.user_name.clone()).unwrap_or_default(),
            name: user.map(name).unwrap_or_default(),
            created_ms: stored.row.created_ms,
            starts_ms: moment(stored.row.starts_ms),
            ends_ms: moment(stored.row.ends_ms),
        }
    }
}

/// Returns the user's display name, or else the given and family names.
fn name(user: &User) -> String {
    if !user.display_name.is_empty() {
        return user.display_name.clone();
    }
    user.name.as_ref().map(|name| format!("{} {}", name.given, name.family).trim().to_owned()).unwrap_or_default()
}

/// One page of group members.
#[derive(Serialize, JsonSchema)]
pub(crate) struct MemberPage {
    members: Vec<MemberView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn members(call: Call) -> Result<Json<MemberPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after: not a user id"))?;
    let page = read(&call, |seen, group| {
        let found = seen.members(group.key.1, after, count)?;
        let next = found.last().filter(|_| found.len() == count).map(|last| last.key.1.to_string());
        let mut members = Vec::with_capacity(found.len());
        for member in &found {
            let user = seen.user(member.key.1)?;
            members.push(MemberView::new(member, user.as_ref().map(|user| &user.row)));
        }
        Ok(MemberPage { members, next })
    });
    page.await.map(Json)
}

/// A membership that was created or already existed.
#[derive(Serialize, JsonSchema)]
pub(crate) struct AddedMember {
    group: String,
    /// The group's full name.
    group_name: String,
    #[serde(flatten)]
    member: MemberView,
    /// Whether the user was not a member before.
    added: bool,
}

pub(crate) async fn add_member(call: Call<WireSpan>) -> Result<Json<AddedMember>, Problem> {
    // Without a body, an existing membership keeps its start and end.
    let WireSpan { starts_ms, ends_ms } = call.body;
    let span = (!call.bytes.is_empty()).then_some(Span { starts_ms, ends_ms });
    let named = UserRef::parse(call.parameter(2))?;
    let added = change(&call, |tx, realm, group| {
        let seen = call.see(tx, realm)?;
        let user = named.find(seen)?;
        let added = seen.membership(user.key.1, group)?.is_none();
        let group_name = seen.full_name(group)?.unwrap_or_default();
        let by = Provenance::Administrator;
        let made = group::add_member(tx, realm, user.key.1, group, span, by, &call.caller).step()?;
        Ok((MemberView::new(&made, Some(&user.row)), group_name, added))
    });
    let (group, (member, group_name, added)) = added.await?.answer;
    Ok(Json(AddedMember { group: group.to_string(), group_name, member, added }))
}

pub(crate) async fn remove_member(call: Call) -> Result<(), Problem> {
    let named = UserRef::parse(call.parameter(2))?;
    let removed = change(&call, |tx, realm, group| {
        let user = named.find(call.see(tx, realm)?)?.key.1;
        Ok(group::remove_member(tx, realm, user, group, &call.caller).step()?)
    });
    removed.await?;
    Ok(())
}

/// A group manager.
#[derive(Serialize, JsonSchema)]
struct ManagerView {
    user: String,
    user_name: String,
}

/// The managers of a group.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ManagerList {
    managers: Vec<ManagerView>,
    /// Only in the response to adding a manager: whether the user was not a manager before.
    #[serde(skip_serializing_if = "Option::is_none")]
    added: Option<bool>,
}

fn all(seen: Seen<'_, impl Read>, group: GroupId) -> Result<Vec<ManagerView>, Abort> {
    let mut managers = Vec::new();
    for manager in seen.managers(group)? {
        if let Some(user) = seen.user(manager.key.2)? {
            managers.push(ManagerView { user: user.key.1.to_string(), user_name: user.row.user_name });
        }
    }
    Ok(managers)
}

pub(crate) async fn managers(call: Call) -> Result<Json<ManagerList>, Problem> {
    let managers = read(&call, |seen, group| all(seen, group.key.1));
    Ok(Json(ManagerList { managers: managers.await?, added: None }))
}

pub(crate) async fn add_manager(call: Call) -> Result<Json<ManagerList>, Problem> {
    let named = UserRef::parse(call.parameter(2))?;
    let done = change(&call, |tx, realm, group| {
        let seen = call.see(tx, realm)?;
        let user = named.find(seen)?.key.1;
        let added = seen.managers(group)?.iter().all(|manager| manager.key.2 != user);
        group::add_manager(tx, realm, group, user, &call.caller).step()?;
        Ok(added)
    });
    let done = done.await?;
    let ((group, added), realm) = (done.answer, call.realm_id()?);
    let managers = call.view(Freshness::AtLeast(done.revision), |view| Ok(all(call.see(view, &realm)?, group)?));
    Ok(Json(ManagerList { managers: managers.await?, added: Some(added) }))
}

pub(crate) async fn remove_manager(call: Call) -> Result<(), Problem> {
    let named = UserRef::parse(call.parameter(2))?;
    let removed = change(&call, |tx, realm, group| {
        let user = named.find(call.see(tx, realm)?)?.key.1;
        Ok(group::remove_manager(tx, realm, group, user, &call.caller).step()?)
    });
    removed.await?;
    Ok(())
}
