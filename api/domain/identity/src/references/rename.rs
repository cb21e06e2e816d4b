//! Keeps references intact when a group gets another full name.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, StoredRecord, Tx};
use woad_settings::source_setting::{GROUP_PARENT, SCIM};

use super::cascade::invalidate_compiled_policies;
use super::declarations::TargetKind;
use super::find::find_by_kind;
use super::migrate::{bind, can_bind};
use super::reference::{Reference, ReferenceTarget, ReferrerKind, Referrers};
use crate::RecordKey as _;
use crate::access::{self, Caller};
use crate::clients::cedar_policies::{BINDINGS_SINCE, GroupNameMarker};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, SourceId};
use crate::text::fold;
use crate::users::group::{Group, Groups};
use crate::users::{group, identity_source};

/// The reason why a group cannot get or lose a name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GroupNameError {
    /// A VO or an identity source finds the group by its name.
    #[error("the group cannot be renamed or moved, because its name identifies it for {0}")]
    Locked(Referrers),
    /// Nodes of release 0.3 find the group by its name.
    #[error("the group's name is used by {0}: run `woadctl upgrade finalise` before renaming or moving it")]
    NotMigrated(Referrers),
    /// The group would inherit an unresolved reference.
    #[error("a setting or policy refers to a missing group of this name, so only an administrator can use the name")]
    Reserved,
    /// Applications may pass the group's name in decision requests.
    #[error("a Cedar policy names this group or a subgroup, so only an administrator can rename or move it")]
    NamedByPolicy,
    /// Settings and files accept a name or an ID, and would confuse the two groups.
    #[error("the name of a top-level group cannot be the id of another group")]
    SameAsId,
}

impl ClassifiedError for GroupNameError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Locked(_) | Self::NamedByPolicy => (ErrorClass::Conflict, "in-use"),
            Self::NotMigrated(_) => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::Reserved | Self::SameAsId => (ErrorClass::Conflict, "name-reserved"),
        }
    }
}

/// Returns the segments of a full name, folded for comparison.
fn fold_segments(name: &str) -> Vec<String> {
    name.split('/').map(fold::group_name).collect()
}

/// Returns whether an unresolved reference has the full name of `new`, or a name below it, and the caller may not
/// resolve that reference.
pub(crate) fn is_reserved(read: &dyn Read, realm: &RealmId, new: &Group, caller: &Caller) -> Result<bool, AbortError> {
    if access::can_resolve_references(read, realm, caller)? {
        return Ok(false);
    }
    let parent = new.parent().map(|id| group::full_name(read, realm, id)).transpose()?.flatten();
    let path = fold_segments(&parent.map_or_else(|| new.name.clone(), |parent| format!("{parent}/{}", new.name)));
    for reference in
        find_by_kind(read, realm, TargetKind::Group)?.iter().filter(|reference| reference.kind != ReferrerKind::Vo)
    {
        if let ReferenceTarget::GroupName(name) = &reference.target
            && fold_segments(name).starts_with(&path)
            && reference.resolve_target_group(read.unguarded(), realm)?.is_none()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns whether the full name of the group `id` would be the ID of another group.
pub(crate) fn is_other_groups_id(
    read: &dyn Read,
    realm: &RealmId,
    id: GroupId,
    new: &Group,
) -> Result<bool, AbortError> {
    match GroupId::parse(&new.name) {
        Ok(other) if other != id && new.parent().is_none() => Ok(group::get(read, realm, other)?.is_some()),
        _ => Ok(false),
    }
}

/// Returns the identity source that would give the group its old name again, or create it again. A source that uses SCIM
/// would not.
fn find_naming_source(read: &dyn Read, group: &StoredRecord<Groups>) -> Result<Option<Reference>, AbortError> {
    let source =
        SourceId::parse(&group.row.source).map_or(Ok(None), |id| identity_source::get(read, group.realm_id(), &id))?;
    let by_name = source.filter(|source| source.row.settings.get(SCIM.name).is_none_or(|value| value != "true"));
    Ok(by_name.map(|source| {
        Reference::new(ReferrerKind::IdentitySource, source.source_id(), "", ReferenceTarget::Group(group.id()))
    }))
}

/// Makes every reference to a group or its subgroups follow the group to the name and parent of `new`. Call it before
/// writing the group.
pub(crate) fn prepare_rename(
    tx: &mut Tx<'_>,
    old: &StoredRecord<Groups>,
    new: &Group,
    caller: &Caller,
) -> Result<Result<(), GroupNameError>, AbortError> {
    let (realm, id) = &old.key;
    let view = tx.unguarded();
    if is_reserved(tx, realm, new, caller)? {
        return Ok(Err(GroupNameError::Reserved));
    }
    if is_other_groups_id(tx, realm, *id, new)? {
        return Ok(Err(GroupNameError::SameAsId));
    }
    let mut unbound = Vec::new();
    let mut clients = BTreeSet::new();
    let mut locks = Vec::from_iter(find_naming_source(tx, old)?.filter(|_| !access::is_own_source(caller, &old.row)));
    let old_path = fold_segments(&group::full_name(view, realm, *id)?.unwrap_or_default());
    for reference in find_by_kind(tx, realm, TargetKind::Group)? {
        if reference.kind == ReferrerKind::CedarPolicies {
            // A concurrent move could bring its group into this subtree.
            tx.marker::<GroupNameMarker>(realm)?;
        }
        let chain = reference
            .resolve_target_group(view, realm)?
            .map(|target| group::load_ancestry(view, realm, target))
            .transpose()?
            .flatten();
        if !chain.iter().flatten().any(|ancestor| ancestor.id() == *id) {
            // A source that has not created its parent group yet would create the old name again.
            if reference.field == GROUP_PARENT.name
                && matches!(&reference.target, ReferenceTarget::GroupName(name) if fold_segments(name).starts_with(&old_path))
            {
                locks.push(reference);
            }
            continue;
        }
        clients.extend((reference.kind == ReferrerKind::CedarPolicies).then(|| reference.name.clone()));
        if matches!(reference.target, ReferenceTarget::GroupName(_)) {
            if reference.kind == ReferrerKind::Vo { &mut locks } else { &mut unbound }.push(reference);
        }
    }
    if !locks.is_empty() {
        return Ok(Err(GroupNameError::Locked(Referrers(locks))));
    }
    if !clients.is_empty() && !access::can_rename_policy_group(tx, realm, caller, &old.row)? {
        return Ok(Err(GroupNameError::NamedByPolicy));
    }
    unbound.dedup_by(|left, right| left.kind == right.kind && left.name == right.name);
    let (bindable, waiting): (Vec<_>, Vec<_>) = unbound.into_iter().partition(|reference| can_bind(tx, reference));
    if !waiting.is_empty() {
        return Ok(Err(GroupNameError::NotMigrated(Referrers(waiting))));
    }
    bindable.iter().try_for_each(|reference| bind(tx, realm, reference))?;
    clients.iter().try_for_each(|client| invalidate_compiled_policies(tx, realm, client))?;
    if tx.level() >= BINDINGS_SINCE {
        tx.touch::<GroupNameMarker>(realm);
    }
    Ok(Ok(()))
}
