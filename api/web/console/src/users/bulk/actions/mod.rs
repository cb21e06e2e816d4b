//! Actions that apply to one user or to many at once, and their inverses for undo.

mod group_membership;
mod suspend_resume_expiry;

use raft_store_core::{StoredRecord, Tx};
use woad_http::Form;
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step;
use woad_identity::{Caller, DomainError, GroupId, TxResult, UserId};
use woad_ui::form_fields::ACTION_FIELD;

use crate::groups::undo::MembershipPeriods;

/// The kind of a bulk action, without its argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BulkActionKind {
    Suspend,
    Resume,
    AddToGroup,
    RemoveFromGroup,
    SetExpiry,
}

impl BulkActionKind {
    const ALL: [(Self, &'static str); 5] = [
        (Self::Suspend, "suspend"),
        (Self::Resume, "let-in"),
        (Self::AddToGroup, "join"),
        (Self::RemoveFromGroup, "leave"),
        (Self::SetExpiry, "end"),
    ];

    /// Parses the kind from a form.
    pub(crate) fn from_form(form: &Form) -> Option<Self> {
        let name = form.get(ACTION_FIELD)?;
        Self::ALL.into_iter().find(|(_, known)| *known == name).map(|(kind, _)| kind)
    }

    /// Returns the name that [`from_form`](Self::from_form) parses.
    pub(crate) fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(kind, _)| *kind == self).map_or("", |(_, name)| name)
    }

    /// Returns whether a user must be active (`true`) or suspended (`false`) for the action to have an effect, or
    /// `None` if it does not matter.
    pub(crate) const fn required_active_state(self) -> Option<bool> {
        match self {
            Self::Suspend => Some(true),
            Self::Resume => Some(false),
            Self::AddToGroup | Self::RemoveFromGroup | Self::SetExpiry => None,
        }
    }
}

/// An action on a user that can also be applied in bulk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BulkAction {
    Suspend,
    Resume,
    /// Adds the user to a group and its ancestors.
    AddToGroup(GroupId),
    /// Removes the user from a group and its subgroups.
    RemoveFromGroup(GroupId),
    /// Sets the account's expiry, as cluster time in ms. Zero means never.
    SetExpiry(u64),
}

/// The effect of an action on one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ActionEffect {
    Unchanged,
    /// The account changed. Holds the action that undoes the change.
    Account(BulkAction),
    /// The user's memberships before and after.
    Groups(MembershipPeriods, MembershipPeriods),
}

impl BulkAction {
    pub(super) const fn kind(self) -> BulkActionKind {
        match self {
            Self::Suspend => BulkActionKind::Suspend,
            Self::Resume => BulkActionKind::Resume,
            Self::AddToGroup(_) => BulkActionKind::AddToGroup,
            Self::RemoveFromGroup(_) => BulkActionKind::RemoveFromGroup,
            Self::SetExpiry(_) => BulkActionKind::SetExpiry,
        }
    }

    /// Returns the action's argument, as forms carry it in `ARGUMENT_FIELD`.
    pub(super) fn argument(self) -> String {
        match self {
            Self::Suspend | Self::Resume => String::new(),
            Self::AddToGroup(group) | Self::RemoveFromGroup(group) => group.to_string(),
            Self::SetExpiry(ms) => ms.to_string(),
        }
    }

    /// Applies the action to one user.
    pub(super) fn apply(
        self,
        tx: &mut Tx<'_>,
        realm: &StoredRecord<Realms>,
        id: UserId,
        caller: &Caller,
    ) -> TxResult<ActionEffect, DomainError> {
        transaction_step::run_all(tx, |tx| match self {
            Self::Suspend | Self::Resume | Self::SetExpiry(_) => self.apply_to_account(tx, &realm.key, id, caller),
            Self::AddToGroup(group) | Self::RemoveFromGroup(group) => {
                self.apply_to_memberships(tx, &realm.key, id, group, caller)
            }
        })
    }
}
