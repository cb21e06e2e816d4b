//! Reads individual groups: those of one user, and those that share a name.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use woad_identity_sources::directory_groups::{self, DirectoryGroup, NameUniqueness, normalise_dn, split_dn};
use woad_identity_sources::groups::GroupPath;
use woad_identity_sources::{SourceConfig, source_setting};

use super::connection::{LdapConnection, PagedSearch};
use super::entry::{LdapEntry, SID};
use super::filter::{and_any, decoded_equality, equality, similar_name};
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// The number of a POSIX group, and of a user's primary group.
pub(super) const GID_NUMBER: &str = "gidNumber";
/// The number of groups that are queried with one filter.
const GROUPS_PER_FILTER: usize = 50;
/// The maximum number of groups read for one user.
const MAX_GROUPS: usize = 10_000;
/// Selects the groups to which `memberOf` can refer.
const ANY_GROUP: &str = "(|(objectClass=group)(objectClass=groupOfNames)(objectClass=groupOfUniqueNames))";

/// Groups by their normalised DN.
pub(crate) type GroupsByDn = BTreeMap<String, Arc<DirectoryGroup>>;

/// Returns the base DN for group searches.
pub(crate) fn group_base(source: &SourceConfig) -> &str {
    Some(source.text(source_setting::GROUP_BASE))
        .filter(|base| !base.is_empty())
        .unwrap_or(source.text(source_setting::BASE))
}

/// Returns whether groups list their members by user name, as in POSIX, rather than by distinguished name.
pub(super) fn lists_members_by_uid(source: &SourceConfig) -> bool {
    source.text(source_setting::GROUP_MEMBER).eq_ignore_ascii_case("memberUid")
}

/// Returns the value by which groups list this user.
pub(super) fn member_value<'a>(source: &SourceConfig, entry: &'a LdapEntry) -> &'a str {
    if lists_members_by_uid(source) { entry.first("uid").unwrap_or_default() } else { &entry.dn }
}

/// Returns the attribute and value of the user's primary group, which does not list the user as a member.
pub(super) fn primary_group(source: &SourceConfig, user: &LdapEntry) -> Option<(&'static str, String)> {
    let number = user.first(GID_NUMBER).filter(|_| lists_members_by_uid(source));
    user.primary_group().map(|sid| (SID, sid)).or(number.map(|number| (GID_NUMBER, number.to_owned())))
}

/// Returns the attributes that hold a group's name and ID.
pub(super) fn naming_attributes(source: &SourceConfig) -> [String; 2] {
    [source.text(source_setting::GROUP_NAME).to_owned(), directory_groups::id_attribute(source)]
}

/// Converts an entry with the [`naming_attributes`], unless it has no name.
pub(super) fn from_entry(entry: &LdapEntry, [name, id]: &[String; 2]) -> Option<DirectoryGroup> {
    Some(DirectoryGroup::new(entry.first(id), &entry.dn, entry.first(name)?))
}

/// Returns whether a value of `groups_from` refers to an entry.
pub(super) fn is_dn(value: &str) -> bool {
    value.contains('=')
}

pub(super) fn first_rdn_value(dn: &str) -> String {
    split_dn(dn).first().and_then(|rdn| rdn.split_once('=')).map_or_default(|(_, value)| value.to_owned())
}

/// Searches for a user's groups, including the groups that those are nested in.
pub(super) async fn search_by_member(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    user: &LdapEntry,
) -> Result<GroupsByDn, ConnectorError> {
    let source = connector.source();
    let filter = source.text(source_setting::GROUP_FILTER);
    let member = source.text(source_setting::GROUP_MEMBER);
    let mut groups = GroupsByDn::new();
    if filter.is_empty() || !connector.mapping.is_authoritative() {
        return Ok(groups);
    }
    let attributes = naming_attributes(source);
    let mut level = vec![equality(member, member_value(source, user))];
    level.extend(primary_group(source, user).map(|(name, value)| decoded_equality(name, &value)));
    let mut visited = BTreeSet::new();
    for _ in 0..=if lists_members_by_uid(source) { 0 } else { source.number(source_setting::NESTING) } {
        let mut parents = Vec::new();
        for chunk in level.chunks(GROUPS_PER_FILTER) {
            let filter = and_any(filter, chunk.iter().cloned());
            let search = PagedSearch::new(connector, group_base(source), &filter, &attributes);
            for entry in search.collect_at_least(connection, MAX_GROUPS).await?.0 {
                if visited.insert(entry.dn.clone()) {
                    parents.push(equality(member, &entry.dn));
                    groups.extend(from_entry(&entry, &attributes).map(|group| (group.dn.clone(), Arc::new(group))));
                }
            }
            if visited.len() >= MAX_GROUPS {
                return Err(ConnectorError::BadResponse(format!("a user is in more than {MAX_GROUPS} groups")));
            }
        }
        level = parents;
    }
    Ok(groups)
}

/// Returns the groups whose DNs are in the user's `groups_from` attribute. Reads those that are not yet `known`.
pub(crate) async fn read_referenced(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    user: &LdapEntry,
    known: &mut GroupsByDn,
) -> Result<Vec<Arc<DirectoryGroup>>, ConnectorError> {
    let source = connector.source();
    let mut groups = Vec::new();
    for dn in user.values(source.text(source_setting::GROUPS_FROM)) {
        if !is_dn(dn) || !connector.mapping.is_authoritative() {
            continue;
        }
        groups.push(Arc::clone(match known.entry(normalise_dn(dn)) {
            Entry::Occupied(slot) => slot.into_mut(),
            Entry::Vacant(slot) => {
                let id = [directory_groups::id_attribute(source)];
                let entry = connection.read_entry(dn, &id).await?.unwrap_or_default();
                slot.insert(Arc::new(DirectoryGroup::new(entry.first(&id[0]), dn, &first_rdn_value(dn))))
            }
        }));
    }
    Ok(groups)
}

/// Searches for other groups with the same names, and records the result in each path's directory group.
pub(super) async fn check_names(
    connector: &SourceConnector,
    connection: &mut LdapConnection,
    paths: &mut [GroupPath],
) -> Result<(), ConnectorError> {
    let source = connector.source();
    let attributes = naming_attributes(source);
    let mut filter = source.text(source_setting::GROUP_FILTER).to_owned();
    let mut base = group_base(source).to_owned();
    if !source.text(source_setting::GROUPS_FROM).is_empty() {
        // `memberOf` can refer to any group of the domain.
        filter = format!("(|{filter}{ANY_GROUP})");
        let domain = split_dn(&base)
            .into_iter()
            .skip_while(|part| !part.to_ascii_lowercase().starts_with("dc="))
            .collect::<Vec<_>>()
            .join(",");
        if !domain.is_empty() && connection.read_entry(&domain, &attributes).await?.is_some() {
            base = domain;
        }
    }
    let mut groups: Vec<&mut DirectoryGroup> = paths
        .iter_mut()
        .filter_map(|path| if let GroupPath::Directory(group) = path { Some(Arc::make_mut(group)) } else { None })
        .collect();
    for chunk in groups.chunks_mut(GROUPS_PER_FILTER) {
        let filter = and_any(&filter, chunk.iter().map(|group| similar_name(&attributes[0], &group.name)));
        let search = PagedSearch::new(connector, &base, &filter, &attributes);
        let (entries, has_more) = search.collect_at_least(connection, MAX_GROUPS).await?;
        let others: Vec<(String, String)> = entries
            .iter()
            .filter_map(|entry| from_entry(entry, &attributes))
            .map(|other| (other.folded_name(), other.id))
            .collect();
        for group in chunk {
            let name = group.folded_name();
            let ids: Vec<&String> =
                others.iter().filter(|(other_name, _)| *other_name == name).map(|(_, id)| id).collect();
            group.uniqueness = match ids.as_slice() {
                [] => NameUniqueness::Unsearchable,
                [id] if **id == group.id && !has_more => NameUniqueness::Unique,
                _ => NameUniqueness::Shared,
            };
        }
    }
    Ok(())
}
