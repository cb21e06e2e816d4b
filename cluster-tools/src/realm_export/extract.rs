//! Extracts one group or one user from a restored copy, with the related data, as records that an import can create.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::Write;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::{Value, json};
use woad_admin_api::{group, user};

use super::{ExportCounts, ExportError, str_field, write_record, write_user_group_record};
use crate::admin::{AdminClient, ApiCall, Paginator, format_reference, is_id};
use crate::error::CliError;
use crate::import::records::{DEFAULT_CONCURRENCY, RecordKind};
use crate::table::array_field;

/// The group or user to extract, by name or ID.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ExtractTarget<'a> {
    /// A group with all its subgroups and their members.
    Group(&'a str),
    /// A user with their memberships.
    User(&'a str),
}

/// The users who were deleted after the restore point.
pub(crate) struct DeletedUsers<'a> {
    /// The IDs of the deleted users.
    pub(crate) ids: &'a BTreeSet<String>,
    /// Whether deleted users who were members are written too.
    pub(crate) include: bool,
}

/// The contents of an extracted file.
pub(crate) struct ExtractSummary {
    pub(crate) counts: ExportCounts,
    /// The names of the users in the file, by ID.
    pub(crate) user_names: HashMap<String, String>,
    /// The IDs of the groups whose members and managers were read.
    pub(crate) group_ids: BTreeSet<String>,
    /// The IDs of the members who were omitted because they were deleted.
    pub(crate) omitted_user_ids: BTreeSet<String>,
}

/// The end times that are on hold in the copy, by user and group. An entry without a group is the account's end time.
type EndTimes = HashMap<(String, Option<String>), u64>;

/// Writes the selected group or user. A group's ancestors are written too; an import leaves existing groups unchanged.
pub(crate) async fn extract(
    admin: &AdminClient,
    realm: &str,
    target: ExtractTarget<'_>,
    deleted: &DeletedUsers<'_>,
    out: &mut impl Write,
) -> Result<ExtractSummary, ExportError> {
    let held_ends = fetch_held_end_times(admin, realm).await?;
    let mut groups = Paginator::new(admin, "groups", || ApiCall::new(&group::LIST, &[realm])).fetch_all().await?;
    groups.sort_by_cached_key(|group| str_field(group, "full_name").to_owned());
    let user = match target {
        ExtractTarget::User(name) => {
            Some(admin.call(ApiCall::new(&user::SHOW, &[realm, &format_reference(name)])).await?)
        }
        ExtractTarget::Group(_) => None,
    };
    let (ancestors, groups) = match target {
        ExtractTarget::User(_) => (Vec::new(), groups),
        ExtractTarget::Group(name) => {
            let root = if is_id(name) { name.to_owned() } else { format!("name:{}", name.trim_matches('/')) };
            let root = admin.call(ApiCall::new(&group::SHOW, &[realm, &root])).await?;
            select_branch(groups, str_field(&root, "full_name"))
        }
    };

    let mut totals = ExportCounts::default();
    // For a user's groups, only the names are needed.
    let written = if user.is_none() { &groups[..] } else { &[] };
    for group in ancestors.iter().chain(written) {
        write_record(out, RecordKind::Group, group)?;
        totals.groups += 1;
    }

    let only_user = user.as_ref().map(|user| str_field(user, "id"));
    let is_selected = |entry: &Value| only_user.is_none_or(|only_user| str_field(entry, "user") == only_user);
    let mut pairs = Vec::new();
    for group in &groups {
        let path_params = [realm, str_field(group, "id")];
        let mut members = Paginator::new(admin, "members", || ApiCall::new(&group::MEMBERS, &path_params));
        while let Some(members) = members.next_page().await? {
            pairs.extend(members.into_iter().filter(is_selected).map(|member| (RecordKind::Membership, group, member)));
        }
        let managers = admin.call(ApiCall::new(&group::MANAGERS, &path_params)).await?;
        let managers = array_field(&managers, "managers").iter().filter(|manager| is_selected(manager)).cloned();
        pairs.extend(managers.map(|manager| (RecordKind::Manager, group, manager)));
    }
    let mut left_out = BTreeSet::new();
    let mut users = BTreeMap::new();
    pairs.retain(|(_, _, entry)| {
        let id = str_field(entry, "user").to_owned();
        let keep = only_user.is_some() || deleted.include || !deleted.ids.contains(&id);
        if keep {
            users.insert(id, str_field(entry, "user_name").to_owned());
        } else {
            left_out.insert(id);
        }
        keep
    });

    if let Some(user) = user {
        users.insert(str_field(&user, "id").to_owned(), str_field(&user, "user_name").to_owned());
        write_user(out, user, &held_ends)?;
        totals.users = 1;
    } else {
        let fetch_user = |id| admin.call(ApiCall::new(&user::SHOW, &[realm, id]));
        let fetched = stream::iter(users.keys().map(String::as_str)).map(fetch_user).buffered(DEFAULT_CONCURRENCY);
        let mut fetched = std::pin::pin!(fetched);
        while let Some(user) = fetched.try_next().await? {
            write_user(out, user, &held_ends)?;
            totals.users += 1;
        }
    }

    let names: HashMap<String, String> = users.into_iter().collect();
    // Memberships come first, as in an export.
    pairs.sort_by_key(|(kind, _, _)| *kind);
    for (kind, group, mut entry) in pairs {
        let held_end = held_ends.get(&(str_field(&entry, "user").to_owned(), Some(str_field(group, "id").to_owned())));
        if let (RecordKind::Membership, Some(end), Some(entry)) = (kind, held_end, entry.as_object_mut()) {
            entry.insert("ends_ms".to_owned(), json!(end));
        }
        write_user_group_record(out, kind, &entry, str_field(group, "full_name"), &names)?;
        *(if kind == RecordKind::Manager { &mut totals.managers } else { &mut totals.memberships }) += 1;
    }
    out.flush()?;
    let group_ids = groups.iter().map(|group| str_field(group, "id").to_owned()).collect();
    Ok(ExtractSummary { counts: totals, user_names: names, group_ids, omitted_user_ids: left_out })
}

/// Returns the ancestors of a group, and the group with its subgroups.
fn select_branch(groups: Vec<Value>, root: &str) -> (Vec<Value>, Vec<Value>) {
    let is_ancestor =
        |ancestor: &str, other: &str| other.strip_prefix(ancestor).is_some_and(|rest| rest.starts_with('/'));
    let groups = groups.into_iter().filter(|group| {
        let name = str_field(group, "full_name");
        name == root || is_ancestor(root, name) || is_ancestor(name, root)
    });
    groups.partition(|group| is_ancestor(str_field(group, "full_name"), root))
}

/// Fetches the end times that a restore has put on hold because they may have been extended since. The records contain
/// the original end times.
async fn fetch_held_end_times(admin: &AdminClient, realm: &str) -> Result<EndTimes, CliError> {
    let held_end_times =
        Paginator::new(admin, "held", || ApiCall::new(&user::HELD_END_TIMES, &[realm])).fetch_all().await?;
    let parse_end_time = |held_end_time: &Value| {
        let group = held_end_time.get("group").and_then(Value::as_str).map(str::to_owned);
        Some(((str_field(held_end_time, "user").to_owned(), group), held_end_time.get("end_ms")?.as_u64()?))
    };
    Ok(held_end_times.iter().filter(|held| held.get("role").is_none()).filter_map(parse_end_time).collect())
}

fn write_user(out: &mut impl Write, mut user: Value, held_ends: &EndTimes) -> std::io::Result<()> {
    let end = held_ends.get(&(str_field(&user, "id").to_owned(), None));
    if let (Some(end), Some(user)) = (end, user.as_object_mut()) {
        user.insert("end_time_ms".to_owned(), json!(end));
    }
    write_record(out, RecordKind::User, &user)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn branch_is_split_into_ancestors_and_subtree() {
        let group = |name: &str| json!({ "full_name": name });
        let groups = ["a", "a/b", "a/b/c", "a/bc", "b"].map(group).to_vec();
        let (ancestors, subtree) = select_branch(groups, "a/b");
        assert_eq!((ancestors, subtree), (vec![group("a")], vec![group("a/b"), group("a/b/c")]));
    }
}
