//! The report on current access and its reasons. The same function builds the rows, whether the report is about a user
//! or about an access.

use raft_store_core::{AbortError, Read as _, StoredRecord, View};
use woad_identity::listing::RealmLists;
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token;
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::users::user::Users;
use woad_identity::{GroupId, RealmId, RecordKey as _, unchecked};

use super::access_filter::{AccessEntry, AccessFilter, COLUMNS};
use super::parameters::ReportParameters;
use super::past_access;
use super::role_holders::HolderCandidates;
use super::table::{ReportColumns, ReportRow, ReportStep, scan_listed_users, scan_users};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Builds one user's rows. `access_groups` are those of the client that the report is about, if any, and `scopes` are
/// the scopes to check.
fn build_rows(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    filter: &AccessFilter,
    access_groups: &[GroupId],
    scopes: &ScopeList,
) -> Result<Vec<ReportRow>, AbortError> {
    let id = user.id();
    let mut entries = Vec::new();
    let group_name =
        |group: Option<GroupId>| group.map_or(Ok(None), |group| unchecked::group::full_name(view, &realm.key, group));
    if matches!(filter, AccessFilter::User(_) | AccessFilter::Group(_)) || !access_groups.is_empty() {
        let groups = unchecked::group::effective_groups(view, &realm.key, id)?
            .into_iter()
            .filter(|group| filter.matches_group(group.id) || access_groups.contains(&group.id));
        entries.extend(groups.map(|group| AccessEntry::direct("group", group.full_name, group.expires_ms)));
    }
    if !matches!(filter, AccessFilter::Group(_) | AccessFilter::Scope(_)) {
        let effective_roles = CatalogueCache::new(view, &realm.key)
            .effective_roles(id, &|application| filter.matches_application(application))?;
        for assignment in effective_roles.into_iter().filter(|assignment| filter.matches_role(&assignment.role)) {
            let via_group = group_name(assignment.via_group)?;
            let including_role = assignment.included_by.map(|role| role.to_string());
            entries.push(AccessEntry {
                via_group,
                via_role_or_policy: including_role,
                ..AccessEntry::direct("role", assignment.role.to_string(), assignment.expires_ms)
            });
        }
    }
    if matches!(filter, AccessFilter::User(_)) {
        for assignment in unchecked::role::list_for_user(view, &realm.key, &user)? {
            let role = group_name(assignment.role.group())?
                .map_or_else(|| assignment.role.name().to_owned(), |group| format!("manager:{group}"));
            entries.push(AccessEntry {
                via_group: group_name(assignment.via_group)?,
                ..AccessEntry::direct("woad-role", role, assignment.expires_ms)
            });
        }
    }
    let user_name = user.row.user_name.clone();
    let active = unchecked::user::can_act(view, &user)?;
    if !scopes.is_empty() {
        for (scope, policy_decision) in token::list_permitted_scopes(view, realm, user, scopes)? {
            entries.push(AccessEntry {
                via_role_or_policy: Some(format!("policy {}", policy_decision.policy)),
                ..AccessEntry::direct("scope", scope.to_string(), 0)
            });
        }
    }
    Ok(entries.into_iter().map(|access| access.into_row(id, Some(&user_name), active)).collect())
}

pub(super) fn start(
    view: &View<'_>,
    realm: &RealmId,
    parameters: &ReportParameters,
    lists: Option<&RealmLists>,
) -> AuthorizationResult<(ReportColumns, ReportStep)> {
    let at_ms: Option<u64> = parameters.number("at_ms")?;
    let filter = AccessFilter::parse(view, realm, parameters, at_ms.is_some())?;
    if let Some(at_ms) = at_ms {
        return Ok((COLUMNS, past_access::build_step(filter, at_ms.min(view.now().0))));
    }
    if let AccessFilter::Role(role) = &filter
        && CatalogueCache::new(view, realm).find_role(role)?.is_none()
    {
        return AuthorizationError::RoleNotFound(role.to_string()).into_result();
    }
    let access_groups: Vec<GroupId> = match &filter {
        AccessFilter::Application(id) => find::client(view, realm, id)?.row.access_group_ids().collect(),
        _ => Vec::new(),
    };
    let scopes: ScopeList = match &filter {
        AccessFilter::User(_) => token::list_scopes_in_use(view, realm, lists)?.into_iter().collect(),
        AccessFilter::Scope(scope) => [scope.clone()].into_iter().collect(),
        _ => ScopeList::default(),
    };
    let candidates = HolderCandidates::find(view, realm, &filter, &access_groups)?;
    let step_filter = filter.clone();
    let to_rows = move |view: &View<'_>, realm: &StoredRecord<Realms>, user| {
        build_rows(view, realm, user, &step_filter, &access_groups, &scopes)
    };
    let step = match filter {
        AccessFilter::User(id) => scan_listed_users(
            move |view, realm, _, _| Ok(unchecked::user::get(view, realm, id)?.into_iter().collect()),
            to_rows,
        ),
        AccessFilter::Group(group) => scan_listed_users(
            move |view, realm, after, limit| {
                let members = unchecked::group::list_members(view, realm, group, after, limit)?;
                members
                    .iter()
                    .filter_map(|membership| unchecked::user::get(view, realm, membership.key.1).transpose())
                    .collect()
            },
            to_rows,
        ),
        AccessFilter::Application(_) | AccessFilter::Role(_) | AccessFilter::Scope(_) => match candidates {
            Some(mut holders) => {
                scan_listed_users(move |view, realm, after, limit| holders.list(view, realm, after, limit), to_rows)
            }
            None => scan_users(to_rows),
        },
    };
    Ok((COLUMNS, step))
}
