//! The warnings of `woadctl backup extract`: tables that it omits, and access that was restricted later.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, View};
use serde::Serialize;

use super::table_lifecycle::OnExtract;
use super::{ExtractScope, RestorePlan, Revocation, RevocationKind, RevocationTarget};
use crate::ids::{GroupId, RealmId, UserId};
use crate::realms::realm;
use crate::tables::LIFECYCLES;
use crate::users::group;

/// The names of the tables that have records in a realm but are omitted from an extract.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ExtractOmissions {
    /// The tables omitted from the extract of a user.
    pub user: Vec<&'static str>,
    /// The tables omitted from the extract of a group, which includes the group's members.
    pub group: Vec<&'static str>,
}

/// Returns the omitted tables of each realm, by realm ID.
///
/// # Errors
/// When storage fails.
pub fn extract_omissions(view: &View<'_>) -> Result<BTreeMap<String, ExtractOmissions>, AbortError> {
    let mut by_realm = BTreeMap::new();
    for realm in realm::list_recoverable(view)? {
        let mut omissions = ExtractOmissions::default();
        for table in LIFECYCLES {
            let action = table.on_extract();
            if matches!(action, OnExtract::OmittedForUsers | OnExtract::OmittedForGroups)
                && table.has_records(view, Some(&realm.key))?
            {
                omissions.group.push(table.name());
                omissions.user.extend((action == OnExtract::OmittedForUsers).then(|| table.name()));
            }
        }
        by_realm.insert(realm.key.to_string(), omissions);
    }
    Ok(by_realm)
}

/// A change after the restore point that restricted one user's access, in records that the extract command exports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LaterRestriction {
    /// The realm's ID.
    pub realm: String,
    /// The user's ID.
    pub user: String,
    /// The group's ID, if the change is about a membership or a manager.
    pub group: Option<String>,
    /// The change, with its author if that is known.
    pub change: String,
    /// Whether the restore reapplies the change.
    #[serde(rename = "repeated")]
    pub reapplied: bool,
}

/// Lists the later restrictions in all realms. `restore_point` is the state at the restore point.
///
/// # Errors
/// When storage fails.
pub fn later_restrictions(restore_point: &View<'_>, plan: &RestorePlan) -> Result<Vec<LaterRestriction>, AbortError> {
    let mut changes = Vec::new();
    for revocation in plan.revocations.iter() {
        changes.extend(describe_revocation(restore_point, revocation, RevocationHandling::Reapplied)?);
    }
    for revocation in plan.revocations.excluded() {
        changes.extend(describe_revocation(restore_point, revocation, RevocationHandling::Excluded)?);
    }
    let unwritten = LIFECYCLES.iter().filter(|table| table.on_extract() != OnExtract::Written);
    let skipped: BTreeSet<&str> = unwritten.map(|table| table.name()).collect();
    for restriction in plan.reverted_restrictions.iter().filter(|restriction| !skipped.contains(restriction.table)) {
        let Some((user, _)) = &restriction.user else { continue };
        let groups = match &restriction.extract_scope {
            ExtractScope::Nothing => continue,
            ExtractScope::User | ExtractScope::AppliedToUser => vec![None],
            ExtractScope::Memberships(groups) => groups.iter().map(|group| Some(group.to_string())).collect(),
        };
        changes.extend(groups.into_iter().map(|group| LaterRestriction {
            realm: restriction.realm.clone(),
            user: user.to_string(),
            group,
            change: restriction.change.clone(),
            reapplied: restriction.extract_scope == ExtractScope::AppliedToUser,
        }));
    }
    Ok(changes)
}

/// Whether the restore plan reapplies a revocation or excludes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RevocationHandling {
    Reapplied,
    Excluded,
}

/// Returns the entries for a revocation: one for each of its groups, and none if it cannot affect an extract.
fn describe_revocation(
    restore_point: &View<'_>,
    revocation: &Revocation,
    handling: RevocationHandling,
) -> Result<Vec<LaterRestriction>, AbortError> {
    let reapplied = handling == RevocationHandling::Reapplied;
    let Ok(realm) = RealmId::parse(&revocation.realm) else { return Ok(Vec::new()) };
    let change = match revocation.kind {
        RevocationKind::Suspension => "suspended",
        RevocationKind::Deletion if reapplied => "deleted",
        RevocationKind::Deletion => "deleted, but written as before the deletion",
        RevocationKind::EndTime => "account end date brought forward",
        RevocationKind::Administrator => "administrator role revoked",
        RevocationKind::Reader => "reader role revoked",
        RevocationKind::Identity => "certificate, SSH key or linked account removed",
        RevocationKind::Member => "removed from",
        RevocationKind::Manager => "removed as manager of",
        _ => return Ok(Vec::new()),
    };
    let build_restriction = |user: UserId, group: Option<GroupId>, change: &str| LaterRestriction {
        realm: realm.to_string(),
        user: user.to_string(),
        group: group.map(|group| group.to_string()),
        change: format!("{change} (by {})", revocation.author),
        reapplied,
    };
    let (user, groups) = match &revocation.target {
        RevocationTarget::User(user) => return Ok(vec![build_restriction(*user, None, change)]),
        RevocationTarget::Member(target) => (target.0, target.1.clone()),
        RevocationTarget::Manager(target) => (target.1, vec![target.0]),
        _ => return Ok(Vec::new()),
    };
    let mut entries = Vec::new();
    for id in groups {
        entries.extend(
            group::full_name(restore_point, &realm, id)?
                .map(|name| build_restriction(user, Some(id), &format!("{change} {name}"))),
        );
    }
    Ok(entries)
}
