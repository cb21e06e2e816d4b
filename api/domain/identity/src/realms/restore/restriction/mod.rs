//! Changes after the restore point that narrowed access, and that a restore reverts.
//!
//! They are found by comparing the two states, so they do not depend on audit events. Where the effect of a change is not
//! known, it is listed.

pub(crate) mod clients;
mod comparison;
mod denials;
pub(crate) mod groups;
mod hidden_changes;
pub(crate) mod policies;
pub(crate) mod realms;
mod record;
pub(crate) mod users;

use std::collections::BTreeSet;

use raft_store_core::Abort;

pub(crate) use comparison::Comparison;
pub(super) use hidden_changes::{AuditedChange, ChangeHistories};
pub(super) use record::store_steps;
pub use record::{
    NamedRestriction, RevertedKey, RevertedRestriction, RevertedRestrictions, acknowledge_reverted, count_reverted,
    list_reverted,
};

use super::kind::Kind;
use super::withdrawal::{Object, Withdrawals};
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::Holder;

/// The heading for revocations that `--leave-out` has excluded, used in place of a table name.
const LEFT_OUT: &str = "left out";
/// The heading for changes that preceded a deletion.
const DELETED: &str = "deleted users and clients";

/// A change that narrowed access and is reverted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Restriction {
    /// The realm's id; empty for the cluster.
    pub realm: String,
    /// The name of the table that was changed.
    pub table: &'static str,
    /// The user whose access was narrowed, and their user name. Only the id is stored.
    pub user: Option<(UserId, String)>,
    /// The extracts that warn about the change. This field is not stored.
    pub extract_scope: ExtractScope,
    /// The change, as one line without personal data.
    pub change: String,
}

/// The records of an extracted file that a restriction concerns, provided that extracts write its table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExtractScope {
    /// No extract warns about the restriction.
    Nothing,
    /// The user's record.
    User,
    /// The user's record, which the extract writes with the change applied.
    AppliedToUser,
    /// The user's memberships in these groups.
    Memberships(Vec<GroupId>),
}

/// A reduction of access, found by comparing the two versions of one record.
pub(crate) struct Narrowing {
    user: Option<UserId>,
    extract_scope: ExtractScope,
    change: String,
}

impl Narrowing {
    pub(super) fn new(change: impl Into<String>) -> Self {
        Self { user: None, extract_scope: ExtractScope::Nothing, change: change.into() }
    }

    pub(super) fn of_user(user: UserId, change: impl Into<String>) -> Self {
        Self { user: Some(user), extract_scope: ExtractScope::User, change: change.into() }
    }

    fn with_scope(self, extract_scope: ExtractScope) -> Self {
        Self { extract_scope, ..self }
    }
}

/// The result of a [`Comparator`](super::lifecycle::Comparator).
type ComparisonResult = Result<Option<Narrowing>, Abort>;

/// Joins the texts whose condition holds. Returns `None` if none does.
fn joined<T: AsRef<str>>(parts: impl IntoIterator<Item = (bool, T)>) -> Option<String> {
    let parts: Vec<T> = parts.into_iter().filter_map(|(holds, text)| holds.then_some(text)).collect();
    (!parts.is_empty()).then(|| parts.iter().map(AsRef::as_ref).collect::<Vec<_>>().join("; "))
}

/// Returns `created`, `changed` or `deleted`, or `None` if the record is the same in both states.
fn verb<R: PartialEq>(before: Option<&R>, after: Option<&R>) -> Option<&'static str> {
    match (before, after) {
        _ if before == after => None,
        (None, _) => Some("created"),
        (_, None) => Some("deleted"),
        _ => Some("changed"),
    }
}

/// Lists the revocations that are not repeated because their author was left out.
pub(super) fn left_out(states: &Comparison<'_>, withdrawals: &Withdrawals) -> Result<Vec<Restriction>, Abort> {
    let mut found = Vec::new();
    for withdrawal in withdrawals.left_out() {
        let (realm, kind) = (RealmId::parse(&withdrawal.realm).ok(), withdrawal.kind.name());
        let of_holder = |holder: Holder, role: String| match holder {
            Holder::Person(id) => Narrowing::of_user(id, format!("{kind} {role}")),
            Holder::Group(id) => Narrowing::new(format!("{kind} {role} of group {id}")),
        };
        let narrowing = match &withdrawal.object {
            Object::User(id) => Narrowing::of_user(*id, kind),
            Object::Approval(of) | Object::Owner(of) => Narrowing::of_user(of.0, format!("{kind} {}", of.1)),
            Object::Role(of) => of_holder(of.0, of.1.to_string()),
            Object::AppRole(of) => of_holder(of.0, of.1.to_string()),
            Object::Member(of) => {
                let names =
                    realm.iter().flat_map(|realm| of.1.iter().map(move |group| states.group_name(realm, *group)));
                Narrowing::of_user(of.0, format!("{kind} of {}", names.collect::<Result<Vec<_>, _>>()?.join(", ")))
            }
            Object::Manager(of) => {
                let name = realm.as_ref().map(|realm| states.group_name(realm, of.0)).transpose()?;
                Narrowing::of_user(of.1, format!("{kind} of {}", name.unwrap_or_default()))
            }
            object => Narrowing::new(format!("{kind} {object}")),
        };
        let narrowing = Narrowing { change: format!("not repeated: {}", narrowing.change), ..narrowing };
        // An extract describes these revocations itself, with their authors.
        found.extend(states.restriction(realm.as_ref(), LEFT_OUT, narrowing.with_scope(ExtractScope::Nothing))?);
    }
    Ok(found)
}

/// Lists the credentials that a deleted user is restored without: the last state no longer shows which of them were
/// still valid.
pub(super) fn removed_credentials(
    states: &Comparison<'_>,
    withdrawals: &Withdrawals,
) -> Result<Vec<Restriction>, Abort> {
    let changed = withdrawals.iter().filter(|one| matches!(one.kind, Kind::Password | Kind::Identity));
    let mut found = Vec::new();
    for (realm, object, kind) in changed.map(|one| (&*one.realm, &one.object, one.kind)).collect::<BTreeSet<_>>() {
        if let (Ok(realm), Object::User(id)) = (RealmId::parse(realm), object)
            && !states.has_user(&realm, *id)?
        {
            let (what, scope) = match kind {
                Kind::Password => ("a password", ExtractScope::Nothing),
                _ => ("certificates, SSH keys and linked accounts", ExtractScope::AppliedToUser),
            };
            let narrowing =
                Narrowing::of_user(*id, format!("returns without {what}, after a change before the deletion"));
            found.extend(states.restriction(Some(&realm), DELETED, narrowing.with_scope(scope))?);
        }
    }
    Ok(found)
}

/// Lists the credential changes that cannot be repeated, because a left-out author may have set the latest credentials.
pub(super) fn distrusted_credentials(
    states: &Comparison<'_>,
    withdrawals: &Withdrawals,
) -> Result<Vec<Restriction>, Abort> {
    const REASON: &str = "a left-out author may have set";
    let distrusted =
        withdrawals.iter().filter(|one| one.kind != Kind::ClientDeletion && withdrawals.distrusted.contains(one));
    let mut found = Vec::new();
    for (realm, object, kind) in distrusted.map(|one| (&*one.realm, &one.object, one.kind)).collect::<BTreeSet<_>>() {
        let narrowing = match (object, kind) {
            (Object::User(id), Kind::Password) => {
                Narrowing::of_user(*id, format!("{REASON} the password, so it is removed"))
            }
            (Object::User(id), _) => {
                Narrowing::of_user(*id, format!("{REASON} the second factors, so those of the restore point return"))
            }
            (client, _) => Narrowing::new(format!("client {client}: {REASON} its credentials, so they are removed")),
        };
        let narrowing = narrowing.with_scope(ExtractScope::Nothing);
        found.extend(states.restriction(RealmId::parse(realm).ok().as_ref(), LEFT_OUT, narrowing)?);
    }
    Ok(found)
}
