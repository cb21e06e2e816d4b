//! Handlers for the groups of a realm. A path identifies a group by its ID, or by `name:` followed by its full name.

pub(crate) mod managers;
pub(crate) mod members;

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read, StoreResponse, StoredRecord, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::group::{CreateGroupRequest, MoveGroupRequest, SHOW, UpdateGroupRequest};
use woad_admin_api::{EmptyBody, JsonObject, user as wire};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::access::ReadAccess;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::group::{self, CreateGroupError, GroupPatch, Groups, NewGroup};
use woad_identity::users::user::Label;
use woad_identity::{DomainError, GroupId, RealmId, RecordKey, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::GroupPath;
use crate::responses::CreatedResponse;
use crate::users::{BY_NAME, to_api_part, to_record_parts};

/// Maximum number of groups per page. A group can take several KiB.
const MAX_PAGE: usize = 500;

/// Maximum number of groups in a tree. A larger tree is rejected; the caller can request subtrees with `below`.
const MAX_TREE: usize = 5_000;

/// Maximum number of members to count when a group is shown, so that the request never waits for a long list.
const MAX_COUNTED_MEMBERS: usize = 1000;
/// Maximum number of members to list by name when a group is shown.
const MAX_NAMED_MEMBERS: usize = 10;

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
            Some(name) => Ok(Self::Name(strip_leading_slash(name).to_owned())),
            None => GroupId::parse(text).map(Self::Id).map_err(|_| group_not_found()),
        }
    }

    /// Parses a reference in a body or query, where any text that is not an ID is a full name, with or without `name:`.
    pub(crate) fn parse_lenient(text: &str) -> Self {
        Self::parse(text).unwrap_or_else(|_| Self::Name(strip_leading_slash(text).to_owned()))
    }

    /// Returns the group, if it exists.
    fn find(&self, access: ReadAccess<'_, impl Read>) -> Result<Option<StoredRecord<Groups>>, AbortError> {
        match self {
            Self::Id(id) => access.group(*id),
            Self::Name(name) => access.group_by_full_name(name),
        }
    }

    /// Returns the group, or a 404 problem.
    pub(crate) fn load(
        &self,
        access: ReadAccess<'_, impl Read>,
    ) -> Result<StoredRecord<Groups>, HandlerError<Problem>> {
        Ok(self.find(access)?.ok_or_else(group_not_found)?)
    }
}

/// Removes the leading slash from a group's full name. Tokens include the slash, so callers may send it too.
fn strip_leading_slash(text: &str) -> &str {
    text.strip_prefix('/').unwrap_or(text)
}

fn group_not_found() -> Problem {
    not_found("group", "no-such-group")
}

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
    fn from_stored(access: ReadAccess<'_, impl Read>, stored: &StoredRecord<Groups>) -> Result<Self, AbortError> {
        let id = stored.id();
        let row = &stored.row;
        Ok(Self {
            id: id.to_string(),
            full_name: access.full_name(id)?.unwrap_or_default(),
            leaf: row.name.clone(),
            parent: row.parent().map(|parent| parent.to_string()),
            description: row.description.clone(),
            optional: row.is_optional(),
            labels: row.labels.iter().map(to_api_part).collect(),
            attributes: row.attributes.iter().map(to_api_part).collect(),
            external_id: row.external_id.clone(),
            created_ms: row.created_ms,
            modified_ms: row.modified_ms,
            revision: stored.revision.0,
        })
    }
}

/// A group with its subgroups, managers and members.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "GroupDetails")]
pub(crate) struct GroupDetailsView {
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

impl GroupDetailsView {
    fn load(access: ReadAccess<'_, View<'_>>, stored: &StoredRecord<Groups>) -> Result<Self, AbortError> {
        let id = stored.id();
        let mut subgroups: Vec<String> = access.subgroups(Some(id))?.into_iter().map(|group| group.row.name).collect();
        subgroups.sort();
        let memberships = access.members(id, None, MAX_COUNTED_MEMBERS)?;
        let user_names = |ids: &[UserId]| -> Result<Vec<String>, AbortError> {
            let mut names = Vec::with_capacity(ids.len());
            for id in ids {
                names.extend(access.user(*id)?.map(|user| user.row.user_name));
            }
            Ok(names)
        };
        let managers: Vec<UserId> = access.managers(id)?.iter().map(RecordKey::user_id).collect();
        let sample: Vec<UserId> = memberships.iter().take(MAX_NAMED_MEMBERS).map(RecordKey::user_id).collect();
        Ok(Self {
            group: GroupView::from_stored(access, stored)?,
            subgroups,
            managers: user_names(&managers)?,
            member_count: memberships.len(),
            members: user_names(&sample)?,
        })
    }
}

/// Changes the group in the request path, or its members or managers, in one transaction.
async fn change_group<T: Send>(
    call: &ClusterCall,
    name_or_id: &str,
    mut steps: impl FnMut(&mut Tx<'_>, &RealmId, GroupId) -> Result<T, HandlerError<Problem>> + Send,
) -> Result<StoreResponse<(GroupId, T)>, Problem> {
    let group_ref = GroupRef::parse(name_or_id)?;
    call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let id = group_ref.load(call.authorize_read(tx, &realm)?)?.key.1;
        Ok((id, steps(tx, &realm, id)?))
    })
    .await
}

/// Reads the group in the request path.
async fn read_group<T: Send>(
    call: &ClusterCall,
    path: &GroupPath,
    mut read_fn: impl FnMut(ReadAccess<'_, View<'_>>, StoredRecord<Groups>) -> Result<T, AbortError> + Send,
) -> Result<T, Problem> {
    let group_ref = GroupRef::parse(&path.group)?;
    call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        Ok(read_fn(access, group_ref.load(access)?)?)
    })
    .await
}

async fn load_view(call: &ClusterCall, id: GroupId, freshness: Freshness) -> Result<GroupView, Problem> {
    let realm = call.realm_id()?;
    call.read_at(freshness, |view| {
        let access = call.authorize_read(view, &realm)?;
        Ok(GroupView::from_stored(access, &access.group(id)?.ok_or_else(group_not_found)?)?)
    })
    .await
}

/// Changes the group in the request path, and returns the updated group.
async fn change_and_show<T: Send>(
    call: &ClusterCall,
    path: &GroupPath,
    steps: impl FnMut(&mut Tx<'_>, &RealmId, GroupId) -> Result<T, HandlerError<Problem>> + Send,
) -> Result<Json<GroupView>, Problem> {
    let result = change_group(call, &path.group, steps).await?;
    load_view(call, result.value.0, Freshness::AtLeast(result.revision)).await.map(Json)
}

fn to_labels(labels: &[JsonObject<wire::Label>]) -> Vec<Label> {
    to_record_parts(labels)
}

/// Handles `POST /v1/realms/{realm}/groups`.
pub(crate) async fn create(call: AdminCall<CreateGroupRequest>) -> Result<CreatedResponse<GroupView>, Problem> {
    let realm = call.realm_id()?;
    let body = &call.body;
    let invalid_id = |_| bad_request("id must be a UUID").with_kind("invalid-group");
    let id = match &body.id {
        Some(text) => GroupId::parse(text).map_err(invalid_id)?,
        None => GroupId::from_random(call.random_bytes()?),
    };
    let name = strip_leading_slash(&body.full_name);
    let (parent_name, leaf) = name.rsplit_once('/').map_or((None, name), |(above, leaf)| (Some(above), leaf));
    let new = NewGroup {
        id,
        name: leaf.to_owned(),
        parent: None,
        description: body.description.clone(),
        labels: to_labels(&body.labels),
        attributes: to_record_parts(&body.attributes),
        external_id: body.external_id.clone(),
        source: None,
    };
    let key = call.idempotency_key(realm.as_str())?;
    let result = call.transact(|tx| {
        create_once(
            tx,
            key.as_ref(),
            |()| id.to_string(),
            |tx| {
                call.load_realm(tx)?;
                // Other services may know a deleted group by its ID.
                if body.id.is_some() {
                    call.authorize_operator(tx)?;
                }
                let parent = match parent_name {
                    Some(above) => match call.authorize_read(tx, &realm)?.group_by_full_name(above)? {
                        Some(group) => Some(group.id()),
                        None => return Err(parent_not_found(above).into()),
                    },
                    None => None,
                };
                match group::create(tx, &realm, &NewGroup { parent, ..new.clone() }, &call.caller)?.into_inner() {
                    Ok(_) => Ok(()),
                    Err(error) => Err(to_create_problem(&error, call.authorize_read(tx, &realm)?, id, body)?.into()),
                }
            },
        )
    });
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(()) => (id, false),
        CreateOutcome::Replayed(id) => (GroupId::parse(&id).map_err(|_| group_not_found())?, true),
    };
    let body = load_view(&call, id, Freshness::AtLeast(result.revision)).await?;
    Ok(CreatedResponse { location: Some(SHOW.build_path(&[realm.as_str(), &id.to_string()])), replayed, body })
}

/// Returns the problem for a parent group whose name or ID does not exist.
fn parent_not_found(name: &str) -> Problem {
    let rejection = DomainError::from(CreateGroupError::ParentNotFound);
    let detail = format!("The parent group {name} does not exist; create it with woadctl group create");
    Problem::new(Problem::from(rejection.clone()).status(), detail).with_kind(rejection.code)
}

/// Converts a creation error to a problem. Its kind is `exists` only if the requested group itself exists: a group has
/// the requested ID and name, or the request has no ID and a group has the name. A group with the same ID and another
/// name is a different group, or was renamed.
fn to_create_problem(
    error: &CreateGroupError,
    access: ReadAccess<'_, impl Read>,
    id: GroupId,
    body: &CreateGroupRequest,
) -> Result<Problem, AbortError> {
    let rejection = DomainError::from(error.clone());
    let is_same = |existing: StoredRecord<Groups>| existing.id() == id;
    Ok(match error {
        CreateGroupError::NameTaken if body.id.is_none() => rejection.with_code("exists"),
        CreateGroupError::IdInUse
            if !access.group_by_full_name(strip_leading_slash(&body.full_name))?.is_some_and(is_same) =>
        {
            let rejection = rejection.with_code("id-in-use");
            match access.full_name(id)? {
                Some(name) => rejection.with_holder(&name),
                None => rejection,
            }
        }
        _ => rejection,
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

/// Handles `GET /v1/realms/{realm}/groups`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<GroupPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call
        .query_param("after")
        .map(GroupId::parse)
        .transpose()
        .map_err(|_| bad_request("after must be a group ID"))?;
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let records = access.groups(after, count)?;
        let next = records.last().filter(|_| records.len() == count).map(|last| last.id().to_string());
        Ok(GroupPage {
            groups: records.iter().map(|group| GroupView::from_stored(access, group)).collect::<Result<_, _>>()?,
            next,
        })
    });
    page.await.map(Json)
}

/// A group with its subgroups.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Branch")]
pub(crate) struct GroupTreeNode {
    id: String,
    leaf: String,
    groups: Vec<GroupTreeNode>,
}

/// A tree of groups.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "GroupTree")]
pub(crate) struct GroupTreeView {
    groups: Vec<GroupTreeNode>,
}

fn build_tree(
    access: ReadAccess<'_, impl Read>,
    parent_id: Option<GroupId>,
    remaining: &mut usize,
) -> Result<Vec<GroupTreeNode>, HandlerError<Problem>> {
    let mut subgroups = access.subgroups(parent_id)?;
    subgroups.sort_by(|left, right| left.row.name.cmp(&right.row.name));
    *remaining = remaining.checked_sub(subgroups.len()).ok_or_else(|| {
        Problem::new(
            http::StatusCode::CONFLICT,
            format!("More than {MAX_TREE} groups: specify a parent group to list its subtree"),
        )
        .with_kind("too-many-groups")
    })?;
    let to_node = |group: StoredRecord<Groups>| {
        let id = group.id();
        Ok(GroupTreeNode { id: id.to_string(), leaf: group.row.name, groups: build_tree(access, Some(id), remaining)? })
    };
    subgroups.into_iter().map(to_node).collect()
}

/// Handles `GET /v1/realms/{realm}/group-tree`.
pub(crate) async fn show_tree(call: AdminCall) -> Result<Json<GroupTreeView>, Problem> {
    let root_ref = call.query_param("below").map(GroupRef::parse_lenient);
    let tree = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let parent_id = root_ref.as_ref().map(|below| below.load(access)).transpose()?.map(|group| group.id());
        Ok(GroupTreeView { groups: build_tree(access, parent_id, &mut { MAX_TREE })? })
    });
    tree.await.map(Json)
}

/// Handles `GET /v1/realms/{realm}/groups/{group}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, GroupPath>) -> Result<Json<GroupDetailsView>, Problem> {
    read_group(&call, &call.path, |access, group| GroupDetailsView::load(access, &group)).await.map(Json)
}

/// Handles `PATCH /v1/realms/{realm}/groups/{group}`.
pub(crate) async fn update(call: AdminCall<UpdateGroupRequest, GroupPath>) -> Result<Json<GroupView>, Problem> {
    let body = call.body.clone();
    let if_revision = call.if_match()?;
    let patch = GroupPatch {
        name: body.leaf,
        description: body.description,
        labels: body.labels.as_deref().map(to_labels),
        attributes: body.attributes.as_deref().map(to_record_parts),
        external_id: body.external_id,
    };
    let changed = change_and_show(&call, &call.path, |tx, realm, id| {
        Ok(group::update(tx, realm, id, &patch, if_revision, &call.caller).into_result()?)
    });
    changed.await
}

/// Handles `DELETE /v1/realms/{realm}/groups/{group}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, GroupPath>) -> Result<(), Problem> {
    change_group(
        &call,
        &call.path.group,
        |tx, realm, id| Ok(group::delete(tx, realm, id, &call.caller).into_result()?),
    )
    .await?;
    Ok(())
}

/// Handles `PUT /v1/realms/{realm}/groups/{group}/parent`.
pub(crate) async fn set_parent(call: AdminCall<MoveGroupRequest, GroupPath>) -> Result<Json<GroupView>, Problem> {
    let parent_ref = GroupRef::parse_lenient(&call.body.parent);
    let moved = change_and_show(&call, &call.path, |tx, realm, id| {
        let parent_group =
            parent_ref.find(call.authorize_read(tx, realm)?)?.ok_or_else(|| parent_not_found(&call.body.parent))?;
        Ok(group::set_parent(tx, realm, id, Some(parent_group.id()), &call.caller).into_result()?)
    });
    moved.await
}

/// Handles `DELETE /v1/realms/{realm}/groups/{group}/parent`.
pub(crate) async fn move_to_top(call: AdminCall<EmptyBody, GroupPath>) -> Result<Json<GroupView>, Problem> {
    let moved = change_and_show(&call, &call.path, |tx, realm, id| {
        Ok(group::set_parent(tx, realm, id, None, &call.caller).into_result()?)
    });
    moved.await
}
