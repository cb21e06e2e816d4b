//! Handlers for the administrative roles of a realm.

use axum::Json;
use raft_store_core::{Abort, Freshness, Read, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::role::GrantRole;
use woad_http::{Problem, Unavailable};
use woad_identity::access::{Right, Seen};
use woad_identity::listing::OfRealm;
use woad_identity::role::{self, Held, Holder, Role};
use woad_identity::step::{Step, Stop};
use woad_identity::user::Authority;
use woad_identity::{GroupId, UserId};

use crate::call::{Call, ClusterCall, bad};
use crate::groups::GroupRef;
use crate::users::UserRef;

/// Maximum number of role assignments in one response.
const MAX_LISTED: usize = 10_000;
/// The number of records to read at a time.
const PIECE: usize = 500;

/// A role and its holder: a user, all members of a group, or a user through a group.
#[derive(Serialize, JsonSchema)]
struct RoleView {
    role: &'static str,
    /// The managed group, for the manager role.
    #[serde(skip_serializing_if = "Option::is_none")]
    of: Option<String>,
    /// The full name of the managed group.
    #[serde(skip_serializing_if = "Option::is_none")]
    of_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group_name: Option<String>,
    /// The expiry time; absent if the assignment never expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_ms: Option<u64>,
}

impl RoleView {
    fn new(seen: Seen<'_, impl Read>, held: Held, user: Option<UserId>) -> Result<Self, Abort> {
        let name = |group: Option<GroupId>| group.map_or(Ok(None), |group| seen.full_name(group));
        let of = held.role.group();
        Ok(Self {
            role: held.role.name(),
            of: of.map(|id| id.to_string()),
            of_name: name(of)?,
            user: user.map(|id| id.to_string()),
            user_name: user.map_or(Ok(None), |id| seen.user(id))?.map(|user| user.row.user_name),
            group: held.by.map(|id| id.to_string()),
            group_name: name(held.by)?,
            ends_ms: Some(held.ends_ms).filter(|end| *end != 0),
        })
    }
}

/// A list of role assignments.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RoleList {
    roles: Vec<RoleView>,
}

/// Lists the roles of a group, or those of a user including roles held through a group.
fn of_holder(seen: Seen<'_, impl Read>, holder: Holder) -> Result<RoleList, Abort> {
    let (held, user) = match holder {
        Holder::Person(id) => (seen.user(id)?.map_or_else(|| Ok(Vec::new()), |user| seen.roles_of(&user))?, Some(id)),
        Holder::Group(id) => {
            let of_group = |held: Held| Held { by: Some(id), ..held };
            (seen.roles_of_group(id)?.into_iter().map(of_group).collect(), None)
        }
    };
    Ok(RoleList { roles: held.into_iter().map(|held| RoleView::new(seen, held, user)).collect::<Result<_, _>>()? })
}

/// Lists every role granted to a user or a group. Returns `None` if there are more than [`MAX_LISTED`].
fn of_realm(seen: Seen<'_, View<'_>>, lists: &OfRealm) -> Result<Option<RoleList>, Abort> {
    let for_ever = |role| Held { role, ends_ms: 0, by: None };
    let mut all: Vec<(Held, Option<UserId>)> = Vec::new();
    for (authority, role) in [(Authority::Administrator, Role::Administrator), (Authority::Reader, Role::Reader)] {
        let found = lists.people_with(authority, 0..MAX_LISTED + 1).ids;
        all.extend(found.into_iter().map(|id| (for_ever(role), Some(UserId(id)))));
    }
    let mut after = None;
    while all.len() <= MAX_LISTED {
        let some = seen.given_roles(after, PIECE)?;
        let Some(last) = some.last() else { break };
        after = Some((last.key.1, last.key.2));
        all.extend(some.into_iter().map(|one| {
            let held = Held { ends_ms: one.row.ends_ms, ..for_ever(one.key.2) };
            match one.key.1 {
                Holder::Person(id) => (held, Some(id)),
                Holder::Group(id) => (Held { by: Some(id), ..held }, None),
            }
        }));
    }
    let mut after = None;
    while all.len() <= MAX_LISTED {
        let some = seen.all_managers(after, PIECE)?;
        let Some(last) = some.last() else { break };
        after = Some((last.key.1, last.key.2));
        all.extend(some.into_iter().map(|one| (for_ever(Role::Manager(one.key.1)), Some(one.key.2))));
    }
    if all.len() > MAX_LISTED {
        return Ok(None);
    }
    let roles = all.into_iter().map(|(held, user)| RoleView::new(seen, held, user)).collect::<Result<_, _>>()?;
    Ok(Some(RoleList { roles }))
}

fn invalid(detail: impl Into<String>) -> Problem {
    bad(detail).of_kind("invalid-role")
}

/// Resolves the user or group that a request specifies.
fn holder(seen: Seen<'_, impl Read>, user: Option<&str>, group: Option<&str>) -> Result<Holder, Stop<Problem>> {
    Ok(match (user, group) {
        (Some(user), None) => Holder::Person(UserRef::lenient(user).find(seen)?.key.1),
        (None, Some(group)) => Holder::Group(GroupRef::lenient(group).find(seen)?.key.1),
        _ => return Err(invalid("a role is granted to a user or to a group: specify exactly one").into()),
    })
}

/// Resolves the role that a request specifies. `of` is the managed group, for the manager role.
fn named(seen: Seen<'_, impl Read>, role: &str, of: Option<&str>) -> Result<Role, Stop<Problem>> {
    let of = of.map(|group| GroupRef::lenient(group).find(seen)).transpose()?.map(|group| group.key.1);
    Ok(Role::by_name(role, of).map_err(|unknown| invalid(unknown.to_string()))?)
}

pub(crate) async fn list(call: Call) -> Result<Json<RoleList>, Problem> {
    let (user, group) = (call.text("user"), call.text("group"));
    if user.is_none() && group.is_none() {
        return everybody(&call).await.map(Json);
    }
    let found = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        Ok(of_holder(seen, holder(seen, user, group)?)?)
    });
    found.await.map(Json)
}

async fn everybody(call: &ClusterCall) -> Result<RoleList, Problem> {
    let realm = call.read(|view| call.realm(view)).await?.key;
    let (services, who) = (&call.running.services, (&realm, &call.caller, Right::ReadRealm));
    let all = services.listings.whole_at(&services.store, &call.request, who, call.freshness(), of_realm);
    let all = all.await.map_err(Problem::from)?.ok_or(Unavailable::STARTING)?.answer;
    all.ok_or_else(|| bad(format!("There are more than {MAX_LISTED} roles: specify a user or a group")))
}

pub(crate) async fn grant(call: Call<GrantRole>) -> Result<Json<RoleList>, Problem> {
    let GrantRole { role, of, user, group, ends_ms } = &call.body;
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let seen = call.see(tx, &realm)?;
        let holder = holder(seen, user.as_deref(), group.as_deref())?;
        let role = named(seen, role, of.as_deref())?;
        role::grant(tx, &realm, role, holder, *ends_ms, &call.caller).step()?;
        Ok(holder)
    });
    let done = done.await?;
    let shown = call.view(Freshness::AtLeast(done.revision), |view| {
        let realm = call.realm(view)?.key;
        Ok(of_holder(call.see(view, &realm)?, done.answer)?)
    });
    shown.await.map(Json)
}

pub(crate) async fn withdraw(call: Call) -> Result<(), Problem> {
    let role = call.text("role").ok_or_else(|| invalid("the role is missing"))?;
    let withdrawn = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let seen = call.see(tx, &realm)?;
        let holder = holder(seen, call.text("user"), call.text("group"))?;
        let role = named(seen, role, call.text("of"))?;
        Ok(role::withdraw(tx, &realm, role, holder, &call.caller).step()?)
    });
    withdrawn.await?;
    Ok(())
}
