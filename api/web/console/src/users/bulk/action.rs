//! Actions that apply to one user or to many at once, and their inverses for undo.

use raft_store_core::{StoredRecord, Tx};
use woad_http::Form;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm::Realms;
use woad_identity::transaction_step::{self, HandlerError, TransactionStep};
use woad_identity::users::group::{add_member, remove_member};
use woad_identity::users::user::{self, Provenance, User, Users};
use woad_identity::{Caller, DomainError, GroupId, RealmId, TxResult, UserId};
use woad_ui::form_fields::ACTION_FIELD;

use crate::groups::undo::{MembershipPeriods, load_memberships};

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
                let before = load_memberships(tx, &realm.key, id, caller)?;
                if let Self::AddToGroup(_) = self {
                    add_member(tx, &realm.key, id, group, None, Provenance::Administrator, caller).into_result()?;
                } else {
                    remove_member(tx, &realm.key, id, group, caller).into_result()?;
                }
                let after = load_memberships(tx, &realm.key, id, caller)?;
                Ok(if before == after { ActionEffect::Unchanged } else { ActionEffect::Groups(before, after) })
            }
        })
    }

    fn apply_to_account(
        self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        caller: &Caller,
    ) -> Result<ActionEffect, HandlerError<DomainError>> {
        let load = |tx: &Tx<'_>| access::authorize_read(tx, realm, caller, Permission::ReadUser(id))?.user(id);
        let before = load(tx)?;
        let inverse: fn(&User) -> Self = match self {
            Self::SetExpiry(ms) => {
                user::set_end_time(tx, realm, id, Some(ms).filter(|ms| *ms != 0), caller).into_result()?;
                |before| Self::SetExpiry(before.end_time_ms)
            }
            Self::Resume => {
                user::set_status(tx, realm, id, true, caller).into_result()?;
                |_| Self::Suspend
            }
            _ => {
                user::set_status(tx, realm, id, false, caller).into_result()?;
                |_| Self::Resume
            }
        };
        let account_state = |user: &StoredRecord<Users>| (user.row.status, user.row.end_time_ms);
        let (Some(before), Some(after)) = (before, load(tx)?) else { return Ok(ActionEffect::Unchanged) };
        Ok(if account_state(&before) == account_state(&after) {
            ActionEffect::Unchanged
        } else {
            ActionEffect::Account(inverse(&before.row))
        })
    }
}
