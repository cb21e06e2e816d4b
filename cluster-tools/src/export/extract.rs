//! Extracts one group or one user from a restored copy, with the related data, as records that an import can create.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io::Write;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde_json::{Value, json};
use woad_admin_api::{group, user};

use super::{Broken, Exported, pair, text, write};
use crate::admin::{Admin, Call, Pages, is_id, reference};
use crate::failure::Failure;
use crate::import::records::{AT_ONCE, Kind};
use crate::table::list;

/// The group or user to extract, by name or ID.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wanted<'a> {
    /// A group with all its subgroups and their members.
    Group(&'a str),
    /// A user with their memberships.
    Person(&'a str),
}

/// The users who were deleted after the restore point.
pub(crate) struct Deleted<'a> {
    /// The IDs of the deleted users.
    pub(crate) ids: &'a BTreeSet<String>,
    /// Whether deleted users who were members are written too.
    pub(crate) come_back: bool,
}

/// The contents of an extracted file.
pub(crate) struct ExtractSummary {
    pub(crate) exported: Exported,
    /// The names of the users in the file, by ID.
    pub(crate) user_names: HashMap<String, String>,
    /// The IDs of the groups whose members and managers were read.
    pub(crate) group_ids: BTreeSet<String>,
    /// The IDs of the members who were omitted because they were deleted.
    pub(crate) left_out: BTreeSet<String>,
}

/// The end dates that are on hold in the copy, by user and group. An entry without a group is the account's end time.
type EndDates = HashMap<(String, Option<String>), u64>;

/// Writes the selected group or user. A group's ancestors are written too; an import leaves existing groups unchanged.
pub(crate) async fn extract(
    admin: &Admin,
    realm: &str,
    wanted: Wanted<'_>,
    deleted: &Deleted<'_>,
    out: &mut impl Write,
) -> Result<ExtractSummary, Broken> {
    let ends = end_dates(admin, realm).await?;
    let mut groups = Pages::new(admin, "groups", || Call::ask(&group::LIST, &[realm])).all().await?;
    groups.sort_by_cached_key(|group| text(group, "full_name").to_owned());
    let person = match wanted {
        Wanted::Person(name) => Some(admin.call(Call::ask(&user::SHOW, &[realm, &reference(name)])).await?),
        Wanted::Group(_) => None,
    };
    let (above, groups) = match wanted {
        Wanted::Person(_) => (Vec::new(), groups),
        Wanted::Group(name) => {
            let top = if is_id(name) { name.to_owned() } else { format!("name:{}", name.trim_matches('/')) };
            let top = admin.call(Call::ask(&group::SHOW, &[realm, &top])).await?;
            branch(groups, text(&top, "full_name"))
        }
    };

    let mut exported = Exported::default();
    // For a user's groups, only the names are needed.
    let written = if person.is_none() { &groups[..] } else { &[] };
    for group in above.iter().chain(written) {
        write(out, Kind::Group, group)?;
        exported.groups += 1;
    }

    let only = person.as_ref().map(|person| text(person, "id"));
    let counts = |entry: &Value| only.is_none_or(|only| text(entry, "user") == only);
    let mut pairs = Vec::new();
    for group in &groups {
        let parts = [realm, text(group, "id")];
        let mut members = Pages::new(admin, "members", || Call::ask(&group::MEMBERS, &parts));
        while let Some(members) = members.next().await? {
            pairs.extend(members.into_iter().filter(counts).map(|member| (Kind::Membership, group, member)));
        }
        let managers = admin.call(Call::ask(&group::MANAGERS, &parts)).await?;
        let managers = list(&managers, "managers").iter().filter(|manager| counts(manager)).cloned();
        pairs.extend(managers.map(|manager| (Kind::Manager, group, manager)));
    }
    let (mut left_out, mut people) = (BTreeSet::new(), BTreeMap::new());
    pairs.retain(|(_, _, entry)| {
        let id = text(entry, "user").to_owned();
        let stays = only.is_some() || deleted.come_back || !deleted.ids.contains(&id);
        if stays {
            people.insert(id, text(entry, "user_name").to_owned());
        } else {
            left_out.insert(id);
        }
        stays
    });

    if let Some(person) = person {
        people.insert(text(&person, "id").to_owned(), text(&person, "user_name").to_owned());
        write_person(out, person, &ends)?;
        exported.users = 1;
    } else {
        let show = |id| admin.call(Call::ask(&user::SHOW, &[realm, id]));
        let shown = stream::iter(people.keys().map(String::as_str)).map(show).buffered(AT_ONCE);
        let mut shown = std::pin::pin!(shown);
        while let Some(person) = shown.try_next().await? {
            write_person(out, person, &ends)?;
            exported.users += 1;
        }
    }

    let names: HashMap<String, String> = people.into_iter().collect();
    // Memberships come first, as in an export.
    pairs.sort_by_key(|(kind, _, _)| *kind);
    for (kind, group, mut entry) in pairs {
        let held = ends.get(&(text(&entry, "user").to_owned(), Some(text(group, "id").to_owned())));
        if let (Kind::Membership, Some(end), Some(entry)) = (kind, held, entry.as_object_mut()) {
            entry.insert("ends_ms".to_owned(), json!(end));
        }
        pair(out, kind, &entry, text(group, "full_name"), &names)?;
        *(if kind == Kind::Manager { &mut exported.managers } else { &mut exported.memberships }) += 1;
    }
    out.flush()?;
    let group_ids = groups.iter().map(|group| text(group, "id").to_owned()).collect();
    Ok(ExtractSummary { exported, user_names: names, group_ids, left_out })
}

/// Returns the ancestors of a group, and the group with its subgroups.
fn branch(groups: Vec<Value>, top: &str) -> (Vec<Value>, Vec<Value>) {
    let is_above = |one: &str, other: &str| other.strip_prefix(one).is_some_and(|rest| rest.starts_with('/'));
    let groups = groups.into_iter().filter(|group| {
        let name = text(group, "full_name");
        name == top || is_above(top, name) || is_above(name, top)
    });
    groups.partition(|group| is_above(text(group, "full_name"), top))
}

/// Fetches the end dates that a restore has put on hold because they may have been extended since. The records contain
/// the original dates.
async fn end_dates(admin: &Admin, realm: &str) -> Result<EndDates, Failure> {
    let held = Pages::new(admin, "held", || Call::ask(&user::HELD_END_DATES, &[realm])).all().await?;
    let date = |held: &Value| {
        let group = held.get("group").and_then(Value::as_str).map(str::to_owned);
        Some(((text(held, "user").to_owned(), group), held.get("end_ms")?.as_u64()?))
    };
    Ok(held.iter().filter(|held| held.get("role").is_none()).filter_map(date).collect())
}

fn write_person(out: &mut impl Write, mut person: Value, ends: &EndDates) -> std::io::Result<()> {
    let end = ends.get(&(text(&person, "id").to_owned(), None));
    if let (Some(end), Some(person)) = (end, person.as_object_mut()) {
        person.insert("end_time_ms".to_owned(), json!(end));
    }
    write(out, Kind::User, &person)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_branch_has_what_is_below_it_and_knows_what_is_above() {
        let group = |name: &str| json!({ "full_name": name });
        let all = ["a", "a/b", "a/b/c", "a/bc", "b"].map(group).to_vec();
        let (above, below) = branch(all, "a/b");
        assert_eq!((above, below), (vec![group("a")], vec![group("a/b"), group("a/b/c")]));
    }
}
