//! Changes after the restore point that restricted access, and that a restore reverts.
//!
//! They are found by comparing the state at the restore point with the last known state, so they do not depend on audit
//! events. A change is also listed if Woad cannot tell whether it restricted access.

pub(crate) mod clients;
mod comparison;
mod denials;
pub(crate) mod extensions;
pub(crate) mod groups;
mod hidden_changes;
pub(crate) mod policies;
pub(crate) mod realms;
mod record;
pub(crate) mod users;

use std::collections::BTreeSet;

use raft_store_core::AbortError;

pub(crate) use comparison::StateComparison;
pub(super) use hidden_changes::{AuditedChange, ChangeHistories};
pub(super) use record::store_steps;
pub use record::{
    NamedRestriction, RevertedKey, RevertedRestriction, RevertedRestrictions, acknowledge_reverted, count_reverted,
    list_reverted,
};

use super::revocation::{RevocationTarget, Revocations};
use super::revocation_kind::RevocationKind;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::RoleHolder;

/// The heading for revocations that `--exclude-author` has excluded. It is stored in place of a table name.
const EXCLUDED_HEADING: &str = "left out";
/// The heading for changes that preceded a deletion.
const DELETED_HEADING: &str = "deleted users and clients";

/// A change that restricted access and is reverted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Restriction {
    /// The realm's ID; empty for the cluster.
    pub realm: String,
    /// The name of the table that was changed.
    pub table: &'static str,
    /// The user whose access was restricted, and their user name. Only the ID is stored.
    pub user: Option<(UserId, String)>,
    /// The records for which `woadctl backup extract` warns about this change. This field is not stored.
    pub extract_scope: ExtractScope,
    /// The change, as one line without personal data.
    pub change: String,
}

/// The records in the output of `woadctl backup extract` that a restriction affects. Applies only to tables that the
/// command exports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExtractScope {
    /// The extract command does not warn about the restriction.
    Nothing,
    /// The user's record.
    User,
    /// The user's record, which the extract command writes with the change applied.
    AppliedToUser,
    /// The user's memberships in these groups.
    Memberships(Vec<GroupId>),
}

/// A reduction of access, found by comparing the two versions of one record.
pub(crate) struct AccessReduction {
    user: Option<UserId>,
    extract_scope: ExtractScope,
    change: String,
}

impl AccessReduction {
    pub(super) fn new(change: impl Into<String>) -> Self {
        Self { user: None, extract_scope: ExtractScope::Nothing, change: change.into() }
    }

    pub(super) fn for_user(user: UserId, change: impl Into<String>) -> Self {
        Self { user: Some(user), extract_scope: ExtractScope::User, change: change.into() }
    }

    fn with_scope(self, extract_scope: ExtractScope) -> Self {
        Self { extract_scope, ..self }
    }
}

/// The result of a [`Comparator`](super::table_lifecycle::Comparator).
type ComparisonResult = Result<Option<AccessReduction>, AbortError>;

/// Joins the texts whose condition holds. Returns `None` if none does.
fn join_applicable<T: AsRef<str>>(parts: impl IntoIterator<Item = (bool, T)>) -> Option<String> {
    let parts: Vec<T> = parts.into_iter().filter_map(|(applies, text)| applies.then_some(text)).collect();
    (!parts.is_empty()).then(|| parts.iter().map(AsRef::as_ref).collect::<Vec<_>>().join("; "))
}

/// Returns `created`, `changed` or `deleted`, or `None` if the record is the same in both states.
fn change_verb<R: PartialEq>(before: Option<&R>, after: Option<&R>) -> Option<&'static str> {
    match (before, after) {
        _ if before == after => None,
        (None, _) => Some("created"),
        (_, None) => Some("deleted"),
        _ => Some("changed"),
    }
}

/// Lists the revocations that are not reapplied because their author was excluded.
pub(super) fn list_excluded(
    states: &StateComparison<'_>,
    revocations: &Revocations,
) -> Result<Vec<Restriction>, AbortError> {
    let mut restrictions = Vec::new();
    for revocation in revocations.excluded() {
        let realm = RealmId::parse(&revocation.realm).ok();
        let kind = revocation.kind.name();
        let build_reduction = |holder: RoleHolder, role: String| match holder {
            RoleHolder::User(id) => AccessReduction::for_user(id, format!("{kind} {role}")),
            RoleHolder::Group(id) => AccessReduction::new(format!("{kind} {role} of group {id}")),
        };
        let reduction = match &revocation.target {
            RevocationTarget::User(id) => AccessReduction::for_user(*id, kind),
            RevocationTarget::Consent(target) | RevocationTarget::Owner(target) => {
                AccessReduction::for_user(target.0, format!("{kind} {}", target.1))
            }
            RevocationTarget::Role(target) => build_reduction(target.0, target.1.to_string()),
            RevocationTarget::AppRole(target) => build_reduction(target.0, target.1.to_string()),
            RevocationTarget::Member(target) => {
                let names =
                    realm.iter().flat_map(|realm| target.1.iter().map(move |group| states.group_name(realm, *group)));
                AccessReduction::for_user(
                    target.0,
                    format!("{kind} of {}", names.collect::<Result<Vec<_>, _>>()?.join(", ")),
                )
            }
            RevocationTarget::Manager(target) => {
                let name = realm.as_ref().map(|realm| states.group_name(realm, target.0)).transpose()?;
                AccessReduction::for_user(target.1, format!("{kind} of {}", name.unwrap_or_default()))
            }
            RevocationTarget::Client(id) => {
                let note =
                    realm.as_ref().map(|realm| clients::describe_new_issuer_keys(states, realm, id)).transpose()?;
                AccessReduction::new(format!("{kind} {id}{}", note.flatten().unwrap_or_default()))
            }
            object => AccessReduction::new(format!("{kind} {object}")),
        };
        let reduction = AccessReduction { change: format!("not repeated: {}", reduction.change), ..reduction };
        // The extract command describes these revocations itself, with their authors.
        restrictions.extend(states.build_restriction(
            realm.as_ref(),
            EXCLUDED_HEADING,
            reduction.with_scope(ExtractScope::Nothing),
        )?);
    }
    Ok(restrictions)
}

/// Lists the credentials that a deleted user is restored without: the last state no longer shows which of them were
/// still valid.
pub(super) fn list_removed_credentials(
    states: &StateComparison<'_>,
    revocations: &Revocations,
) -> Result<Vec<Restriction>, AbortError> {
    let changed = revocations
        .iter()
        .filter(|revocation| matches!(revocation.kind, RevocationKind::Password | RevocationKind::Identity));
    let mut restrictions = Vec::new();
    for (realm, object, kind) in
        changed.map(|revocation| (&*revocation.realm, &revocation.target, revocation.kind)).collect::<BTreeSet<_>>()
    {
        if let (Ok(realm), RevocationTarget::User(id)) = (RealmId::parse(realm), object)
            && !states.has_user(&realm, *id)?
        {
            let (credentials, scope) = match kind {
                RevocationKind::Password => ("a password", ExtractScope::Nothing),
                _ => ("certificates, SSH keys and linked accounts", ExtractScope::AppliedToUser),
            };
            let reduction = AccessReduction::for_user(
                *id,
                format!("returns without {credentials}, after a change before the deletion"),
            );
            restrictions.extend(states.build_restriction(
                Some(&realm),
                DELETED_HEADING,
                reduction.with_scope(scope),
            )?);
        }
    }
    Ok(restrictions)
}

/// Lists the credential changes that cannot be reapplied, because an excluded author may have set the latest
/// credentials.
pub(super) fn list_distrusted_credentials(
    states: &StateComparison<'_>,
    revocations: &Revocations,
) -> Result<Vec<Restriction>, AbortError> {
    const REASON: &str = "a left-out author may have set";
    let distrusted = revocations.iter().filter(|revocation| {
        revocation.kind != RevocationKind::ClientDeletion && revocations.distrusted_credentials.contains(revocation)
    });
    let mut restrictions = Vec::new();
    for (realm, object, kind) in
        distrusted.map(|revocation| (&*revocation.realm, &revocation.target, revocation.kind)).collect::<BTreeSet<_>>()
    {
        let reduction = match (object, kind) {
            (RevocationTarget::User(id), RevocationKind::Password) => {
                AccessReduction::for_user(*id, format!("{REASON} the password, so it is removed"))
            }
            (RevocationTarget::User(id), _) => AccessReduction::for_user(
                *id,
                format!("{REASON} the second factors, so those of the restore point return"),
            ),
            (RevocationTarget::WorkloadIssuer(name), _) => {
                AccessReduction::new(format!("workload issuer {name}: {REASON} its keys, so they are removed"))
            }
            (client, _) => {
                AccessReduction::new(format!("client {client}: {REASON} its credentials, so they are removed"))
            }
        };
        let reduction = reduction.with_scope(ExtractScope::Nothing);
        restrictions.extend(states.build_restriction(
            RealmId::parse(realm).ok().as_ref(),
            EXCLUDED_HEADING,
            reduction,
        )?);
    }
    Ok(restrictions)
}
