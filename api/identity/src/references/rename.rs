//! Keeps references intact when a group gets another full name.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read, Stored, Tx};
use woad_fields::idm::SCIM;

use super::cascade::invalidate_compiled_policies;
use super::declarations::TargetKind;
use super::find::by_kind;
use super::migrate::{bind, can_bind};
use super::reference::{Reference, ReferrerKind as Kind, Referrers, Target};
use crate::access::{self, Caller};
use crate::domain_error::{Class, Refusal};
use crate::group::{Group, Groups};
use crate::ids::{ManagerId, RealmId};
use crate::policy_set::{BINDINGS_SINCE, GroupNamesChanged};
use crate::text::fold;
use crate::{group, idm};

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
}

impl Refusal for GroupNameError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Locked(_) => (Class::Conflict, "in-use"),
            Self::NotMigrated(_) => (Class::Conflict, "upgrade-not-finalised"),
            Self::Reserved => (Class::Conflict, "name-reserved"),
        }
    }
}

/// Whether an unresolved reference has the full name of `new`, or a name below it, and the caller may not resolve it.
pub(crate) fn is_reserved(read: &impl Read, realm: &RealmId, new: &Group, caller: &Caller) -> Result<bool, Abort> {
    if access::can_resolve_references(read, realm, caller)? {
        return Ok(false);
    }
    let folded = |name: &str| name.split('/').map(fold::group_name).collect::<Vec<_>>();
    let parent = new.parent().map(|id| group::full_name(read, realm, id)).transpose()?.flatten();
    let path = folded(&parent.map_or_else(|| new.name.clone(), |parent| format!("{parent}/{}", new.name)));
    for reference in by_kind(read, realm, TargetKind::Group)?.iter().filter(|reference| reference.kind != Kind::Vo) {
        if let Target::GroupName(name) = &reference.target
            && folded(name).starts_with(&path)
            && reference.is_unresolved(read.unguarded(), realm)?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The identity source that would create the group again under its old name. One that uses SCIM knows its groups by id.
fn naming_source(read: &impl Read, group: &Stored<Groups>) -> Result<Option<Reference>, Abort> {
    let source = ManagerId::parse(&group.row.manager).map_or(Ok(None), |id| idm::get(read, &group.key.0, &id))?;
    let by_name = source.filter(|source| source.row.settings.get(SCIM.name).is_none_or(|value| value != "true"));
    Ok(by_name.map(|source| Reference::new(Kind::IdentitySource, &source.key.1, "", Target::Group(group.key.1))))
}

/// Makes every reference to a group or its subgroups follow the group to the name and parent of `new`. Call it before
/// writing the group.
pub(crate) fn prepare_rename(
    tx: &mut Tx<'_>,
    old: &Stored<Groups>,
    new: &Group,
    caller: &Caller,
) -> Result<Result<(), GroupNameError>, Abort> {
    let ((realm, id), view) = (&old.key, tx.unguarded());
    if is_reserved(tx, realm, new, caller)? {
        return Ok(Err(GroupNameError::Reserved));
    }
    let (mut unbound, mut clients) = (Vec::new(), BTreeSet::new());
    let mut locks = Vec::from_iter(naming_source(tx, old)?);
    for reference in by_kind(tx, realm, TargetKind::Group)? {
        if reference.kind == Kind::CedarPolicies {
            // A concurrent move could bring its group into this subtree.
            tx.marker::<GroupNamesChanged>(realm)?;
        }
        let chain =
            reference.group(view, realm)?.map(|target| group::chain(view, realm, target)).transpose()?.flatten();
        if !chain.iter().flatten().any(|ancestor| ancestor.key.1 == *id) {
            continue;
        }
        clients.extend((reference.kind == Kind::CedarPolicies).then(|| reference.name.clone()));
        if matches!(reference.target, Target::GroupName(_)) {
            if reference.kind == Kind::Vo { &mut locks } else { &mut unbound }.push(reference);
        }
    }
    if !locks.is_empty() {
        return Ok(Err(GroupNameError::Locked(Referrers(locks))));
    }
    unbound.dedup_by(|one, other| one.kind == other.kind && one.name == other.name);
    let (bindable, waiting): (Vec<_>, Vec<_>) = unbound.into_iter().partition(|reference| can_bind(tx, reference));
    if !waiting.is_empty() {
        return Ok(Err(GroupNameError::NotMigrated(Referrers(waiting))));
    }
    bindable.iter().try_for_each(|reference| bind(tx, realm, reference))?;
    clients.iter().try_for_each(|client| invalidate_compiled_policies(tx, realm, client))?;
    if tx.level() >= BINDINGS_SINCE {
        tx.touch::<GroupNamesChanged>(realm);
    }
    Ok(Ok(()))
}
