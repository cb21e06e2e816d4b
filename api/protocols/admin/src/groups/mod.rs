//! Handlers for the groups of a realm. A path identifies a group by its ID, or by `name:` followed by its full name.

pub(crate) mod people;

use axum::Json;
use raft_store_core::{Abort, Done, Freshness, Read, Stored, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::group::{CreateGroup, MoveGroup, SHOW, UpdateGroup};
use woad_admin_api::{Object, user as wire};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::access::Seen;
use woad_identity::group::{self, CreateGroupError, GroupPatch, Groups, NewGroup};
use woad_identity::step::{Step, Stop};
use woad_identity::user::Label;
use woad_identity::{DomainError, GroupId, RealmId, UserId};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, not_found};
use crate::users::{BY_NAME, part, parts};

/// Maximum number of groups per page. A group can take several KiB.
const MAX_PAGE: usize = 500;

/// Maximum number of groups in a tree. A larger tree is rejected; the caller can request subtrees with `below`.
const MAX_TREE: usize = 5_000;

/// Maximum number of members to count when a group is shown, so that the request never waits for a long list.
const MOST_COUNTED: usize = 1000;
/// Maximum number of members to list by name when a group is shown.
const MOST_NAMED: usize = 10;

/// A reference to a group in a request.
#[derive(Clone, Debug)]
pub(crate) enum GroupRef {
    Id(GroupId),
    Name(String),
}

impl GroupRef {
    /// Parses a path parameter: an ID, or `name:` followed by a full name.
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        match text.strip_prefix(BY_NAME) {
            Some(name) => Ok(Self::Name(full_name(name).to_owned())),
            None => GroupId::parse(text).map(Self::Id).map_err(|_| no_group()),
        }
    }

    /// Parses a reference in a body or query, where any text that is not an ID is a full name, with or without `name:`.
    pub(crate) fn lenient(text: &str) -> Self {
        Self::parse(text).unwrap_or_else(|_| Self::Name(full_name(text).to_owned()))
    }

    /// Returns the group, if it exists.
    fn look(&self, seen: Seen<'_, impl Read>) -> Result<Option<Stored<Groups>>, Abort> {
        match self {
            Self::Id(id) => seen.group(*id),
            Self::Name(name) => seen.group_by_full_name(name),
        }
    }

    /// Returns the group, or a 404 problem.
    pub(crate) fn find(&self, seen: Seen<'_, impl Read>) -> Result<Stored<Groups>, Stop<Problem>> {
        Ok(self.look(seen)?.ok_or_else(no_group)?)
    }
}

/// Removes the leading slash from a group's full name. Tokens include the slash, so callers may send it too.
fn full_name(text: &str) -> &str {
    text.strip_prefix('/').unwrap_or(text)
}

fn no_group() -> Problem {
    not_found("group", "no-such-group")
}

/// A group.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupView {
    id: String,
    /// The full name, such as `a/b/c`.
    full_name: String,
    /// The last segment of the full name.
    leaf: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    parent: Option<String>,
    description: String,
    /// Whether tokens include the group only when it is requested by name.
    optional: bool,
    labels: Vec<wire::Label>,
    attributes: Vec<wire::Attribute>,
    external_id: String,
    created_ms: u64,
    modified_ms: u64,
    /// The group's revision, for `If-Match`.
    revision: u64,
}

impl GroupView {
    fn of(seen: Seen<'_, impl Read>, stored: &Stored<Groups>) -> Result<Self, Abort> {
        let (id, row) = (stored.key.1, &stored.row);
        Ok(Self {
            id: id.to_string(),
            full_name: seen.full_name(id)?.unwrap_or_default(),
            leaf: row.name.clone(),
            parent: row.parent().map(|parent| parent.to_string()),
            description: row.description.clone(),
            optional: row.is_optional(),
            labels: row.labels.iter().map(part).collect(),
            attributes: row.attributes.iter().map(part).collect(),
            external_id: row.external_id.clone(),
            created_ms: row.created_ms,
            modified_ms: row.modified_ms,
            revision: stored.revision.0,
        })
    }
}

/// A group with its subgroups, managers and members.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupDetails {
    #[serde(flatten)]
    group: GroupView,
    /// The leaf names of the group's direct subgroups.
    subgroups: Vec<String>,
    /// The user names of the group's managers.
    managers: Vec<String>,
    /// The number of members, counted up to 1000.
    member_count: usize,
    /// The user names of some of the members.
    members: Vec<String>,
}

impl GroupDetails {
    fn of(seen: Seen<'_, View<'_>>, stored: &Stored<Groups>) -> Result<Self, Abort> {
        let id = stored.key.1;
        let mut subgroups: Vec<String> = seen.subgroups(Some(id))?.into_iter().map(|group| group.row.name).collect();
        subgroups.sort();
        let found = seen.members(id, None, MOST_COUNTED)?;
        let names = |ids: &[UserId]| -> Result<Vec<String>, Abort> {
            let mut names = Vec::with_capacity(ids.len());
            for id in ids {
                names.extend(seen.user(*id)?.map(|user| user.row.user_name));
            }
            Ok(names)
        };
        let managers: Vec<UserId> = seen.managers(id)?.iter().map(|manager| manager.key.2).collect();
        let some: Vec<UserId> = found.iter().take(MOST_NAMED).map(|member| member.key.1).collect();
        Ok(Self {
            group: GroupView::of(seen, stored)?,
            subgroups,
            managers: names(&managers)?,
            member_count: found.len(),
            members: names(&some)?,
        })
    }
}

/// Changes the group in the request path, or its members or managers, in one transaction.
async fn change<T: Send>(
    call: &ClusterCall,
    mut steps: impl FnMut(&mut Tx<'_>, &RealmId, GroupId) -> Result<T, Stop<Problem>> + Send,
) -> Result<Done<(GroupId, T)>, Problem> {
    let named = GroupRef::parse(call.parameter(1))?;
    call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let id = named.find(call.see(tx, &realm)?)?.key.1;
        Ok((id, steps(tx, &realm, id)?))
    })
    .await
}

/// Reads the group in the request path.
async fn read<T: Send>(
    call: &ClusterCall,
    mut look: impl FnMut(Seen<'_, View<'_>>, Stored<Groups>) -> Result<T, Abort> + Send,
) -> Result<T, Problem> {
    let named = GroupRef::parse(call.parameter(1))?;
    call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        Ok(look(seen, named.find(seen)?)?)
    })
    .await
}

async fn shown(call: &ClusterCall, id: GroupId, fresh: Freshness) -> Result<GroupView, Problem> {
    let realm = call.realm_id()?;
    call.view(fresh, |view| {
        let seen = call.see(view, &realm)?;
        Ok(GroupView::of(seen, &seen.group(id)?.ok_or_else(no_group)?)?)
    })
    .await
}

/// Changes the group in the request path, and returns the updated group.
async fn change_and_show<T: Send>(
    call: &ClusterCall,
    steps: impl FnMut(&mut Tx<'_>, &RealmId, GroupId) -> Result<T, Stop<Problem>> + Send,
) -> Result<Json<GroupView>, Problem> {
    let done = change(call, steps).await?;
    shown(call, done.answer.0, Freshness::AtLeast(done.revision)).await.map(Json)
}

fn labels(labels: &[Object<wire::Label>]) -> Vec<Label> {
    parts(labels)
}

pub(crate) async fn create(call: Call<CreateGroup>) -> Result<Created<GroupView>, Problem> {
    let (realm, body) = (call.realm_id()?, &call.body);
    let bad_id = |_| bad("id must be a UUID").of_kind("invalid-group");
    let id = match &body.id {
        Some(text) => GroupId::parse(text).map_err(bad_id)?,
        None => GroupId::from_random(call.random()?),
    };
    let name = full_name(&body.full_name);
    let (above, leaf) = name.rsplit_once('/').map_or((None, name), |(above, leaf)| (Some(above), leaf));
    let new = NewGroup {
        id,
        name: leaf.to_owned(),
        parent: None,
        description: body.description.clone(),
        labels: labels(&body.labels),
        attributes: parts(&body.attributes),
        external_id: body.external_id.clone(),
        manager: None,
    };
    let key = call.idempotency_key(realm.as_str())?;
    let done = call.transact(|tx| {
        idempotent(
            tx,
            key.as_ref(),
            |()| id.to_string(),
            |tx| {
                call.realm(tx)?;
                let parent = match above {
                    Some(above) => match call.see(tx, &realm)?.group_by_full_name(above)? {
                        Some(group) => Some(group.key.1),
                        None => return Err(no_parent(above).into()),
                    },
                    None => None,
                };
                match group::create(tx, &realm, &NewGroup { parent, ..new.clone() }, &call.caller)?.into_inner() {
                    Ok(_) => Ok(()),
                    Err(error) => Err(refused(&error, call.see(tx, &realm)?, id, body)?.into()),
                }
            },
        )
    });
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(()) => (id, false),
        Creation::Replayed(id) => (GroupId::parse(&id).map_err(|_| no_group())?, true),
    };
    let body = shown(&call, id, Freshness::AtLeast(done.revision)).await?;
    Ok(Created { location: Some(SHOW.at(&[realm.as_str(), &id.to_string()])), replayed, body })
}

/// Returns the problem for a parent group whose name or ID does not exist.
fn no_parent(name: &str) -> Problem {
    let refused = DomainError::from(CreateGroupError::NoSuchParent);
    let detail = format!("The parent group {name} does not exist; create it with woadctl group create");
    Problem::new(Problem::from(refused.clone()).status(), detail).of_kind(refused.code)
}

/// Converts a creation error to a problem. Its kind is `exists` only if the requested group itself exists: a group has
/// the requested ID and name, or the request has no ID and a group has the name. A group with the same ID and another
/// name is a different group, or was renamed.
fn refused(
    error: &CreateGroupError,
    seen: Seen<'_, impl Read>,
    id: GroupId,
    body: &CreateGroup,
) -> Result<Problem, Abort> {
    let refused = DomainError::from(error.clone());
    let is_same = |there: Stored<Groups>| there.key.1 == id;
    Ok(match error {
        CreateGroupError::NameTaken if body.id.is_none() => refused.with_code("exists"),
        CreateGroupError::IdInUse if !seen.group_by_full_name(full_name(&body.full_name))?.is_some_and(is_same) => {
            let refused = refused.with_code("id-in-use");
            match seen.full_name(id)? {
                Some(name) => refused.held_by(&name),
                None => refused,
            }
        }
        _ => refused,
    }
    .into())
}

/// One page of groups.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupPage {
    groups: Vec<GroupView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn list(call: Call) -> Result<Json<GroupPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(GroupId::parse).transpose().map_err(|_| bad("after: not a group id"))?;
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let found = seen.groups(after, count)?;
        let next = found.last().filter(|_| found.len() == count).map(|last| last.key.1.to_string());
        Ok(GroupPage { groups: found.iter().map(|group| GroupView::of(seen, group)).collect::<Result<_, _>>()?, next })
    });
    page.await.map(Json)
}

/// A group with its subgroups.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Branch {
    id: String,
    leaf: String,
    groups: Vec<Branch>,
}

/// A tree of groups.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupTree {
    groups: Vec<Branch>,
}

fn branches(seen: Seen<'_, impl Read>, above: Option<GroupId>, room: &mut usize) -> Result<Vec<Branch>, Stop<Problem>> {
    let mut found = seen.subgroups(above)?;
    found.sort_by(|one, other| one.row.name.cmp(&other.row.name));
    *room = room.checked_sub(found.len()).ok_or_else(|| {
        Problem::new(http::StatusCode::CONFLICT, format!("More than {MAX_TREE} groups: specify a parent group to list its subtree"))
            .of_kind("too-many-groups")
    })?;
    let branch = |group: Stored<Groups>| {
        let id = group.key.1;
        Ok(Branch { id: id.to_string(), leaf: group.row.name, groups: branches(seen, Some(id), room)? })
    };
    found.into_iter().map(branch).collect()
}

pub(crate) async fn tree(call: Call) -> Result<Json<GroupTree>, Problem> {
    let below = call.text("below").map(GroupRef::lenient);
    let tree = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let above = below.as_ref().map(|below| below.find(seen)).transpose()?.map(|group| group.key.1);
        Ok(GroupTree { groups: branches(seen, above, &mut { MAX_TREE })? })
    });
    tree.await.map(Json)
}

pub(crate) async fn show(call: Call) -> Result<Json<GroupDetails>, Problem> {
    read(&call, |seen, group| GroupDetails::of(seen, &group)).await.map(Json)
}

pub(crate) async fn update(call: Call<UpdateGroup>) -> Result<Json<GroupView>, Problem> {
    let (body, if_revision) = (call.body.clone(), call.if_match()?);
    let patch = GroupPatch {
        name: body.leaf,
        description: body.description,
        labels: body.labels.as_deref().map(labels),
        attributes: body.attributes.as_deref().map(parts),
        external_id: body.external_id,
    };
    let changed = change_and_show(&call, |tx, realm, id| {
        Ok(group::update(tx, realm, id, &patch, if_revision, &call.caller).step()?)
    });
    changed.await
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    change(&call, |tx, realm, id| Ok(group::delete(tx, realm, id, &call.caller).step()?)).await?;
    Ok(())
}

pub(crate) async fn set_parent(call: Call<MoveGroup>) -> Result<Json<GroupView>, Problem> {
    let above = GroupRef::lenient(&call.body.parent);
    let moved = change_and_show(&call, |tx, realm, id| {
        let above = above.look(call.see(tx, realm)?)?.ok_or_else(|| no_parent(&call.body.parent))?;
        Ok(group::set_parent(tx, realm, id, Some(above.key.1), &call.caller).step()?)
    });
    moved.await
}

pub(crate) async fn move_to_top(call: Call) -> Result<Json<GroupView>, Problem> {
    let moved =
        change_and_show(&call, |tx, realm, id| Ok(group::set_parent(tx, realm, id, None, &call.caller).step()?));
    moved.await
}
