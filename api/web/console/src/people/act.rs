//! Actions that apply to one user or to many at once, and their inverses for undo.

use raft_store_core::{Stored, Tx};
use woad_http::Form;
use woad_identity::access::{self, Right};
use woad_identity::group::{add_member, remove_member};
use woad_identity::realm::Realms;
use woad_identity::step::{self, Step, Stop};
use woad_identity::user::{self, Provenance, User, Users};
use woad_identity::{Caller, Decided, DomainError, GroupId, RealmId, UserId};

use crate::groups::before::{Memberships, memberships};

/// The kind of a bulk action, without its argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Suspend,
    LetIn,
    Join,
    Leave,
    End,
}

impl Kind {
    const ALL: [(Self, &'static str); 5] = [
        (Self::Suspend, "suspend"),
        (Self::LetIn, "let-in"),
        (Self::Join, "join"),
        (Self::Leave, "leave"),
        (Self::End, "end"),
    ];

    /// Parses the kind from a form.
    pub(super) fn of(form: &Form) -> Option<Self> {
        let name = form.get("act")?;
        Self::ALL.into_iter().find(|(_, known)| *known == name).map(|(kind, _)| kind)
    }

    /// Returns the name that [`of`](Self::of) parses.
    pub(super) fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(kind, _)| *kind == self).map_or("", |(_, name)| name)
    }

    /// Returns whether a user must be active (`true`) or suspended (`false`) for the action to have an effect, or
    /// `None` if it does not matter.
    pub(super) const fn active(self) -> Option<bool> {
        match self {
            Self::Suspend => Some(true),
            Self::LetIn => Some(false),
            Self::Join | Self::Leave | Self::End => None,
        }
    }
}

/// An action on a user that can also be applied in bulk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Act {
    Suspend,
    LetIn,
    /// Adds the user to a group and its ancestors.
    Join(GroupId),
    /// Removes the user from a group and its subgroups.
    Leave(GroupId),
    /// Sets the account's expiry, as cluster time in ms. Zero means never.
    End(u64),
}

/// The effect of an action on one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Changed {
    Nothing,
    /// The account changed. Holds the action that undoes the change.
    Person(Act),
    /// The user's memberships before and after.
    Groups(Memberships, Memberships),
}

impl Act {
    pub(super) const fn kind(self) -> Kind {
        match self {
            Self::Suspend => Kind::Suspend,
            Self::LetIn => Kind::LetIn,
            Self::Join(_) => Kind::Join,
            Self::Leave(_) => Kind::Leave,
            Self::End(_) => Kind::End,
        }
    }

    /// Returns the action's argument, as forms carry it in the field named "about".
    pub(super) fn about(self) -> String {
        match self {
            Self::Suspend | Self::LetIn => String::new(),
            Self::Join(group) | Self::Leave(group) => group.to_string(),
            Self::End(ms) => ms.to_string(),
        }
    }

    /// Applies the action to one user.
    pub(super) fn take(
        self,
        tx: &mut Tx<'_>,
        realm: &Stored<Realms>,
        id: UserId,
        caller: &Caller,
    ) -> Decided<Changed, DomainError> {
        step::all(tx, |tx| match self {
            Self::Suspend | Self::LetIn | Self::End(_) => self.person(tx, &realm.key, id, caller),
            Self::Join(group) | Self::Leave(group) => {
                let before = memberships(tx, &realm.key, id, caller)?;
                if let Self::Join(_) = self {
                    add_member(tx, &realm.key, id, group, None, Provenance::Administrator, caller).step()?;
                } else {
                    remove_member(tx, &realm.key, id, group, caller).step()?;
                }
                let after = memberships(tx, &realm.key, id, caller)?;
                Ok(if before == after { Changed::Nothing } else { Changed::Groups(before, after) })
            }
        })
    }

    fn person(
        self,
        tx: &mut Tx<'_>,
        realm: &RealmId,
        id: UserId,
        caller: &Caller,
    ) -> Result<Changed, Stop<DomainError>> {
        let look = |tx: &Tx<'_>| access::see(tx, realm, caller, Right::ReadPerson(id))?.user(id);
        let before = look(tx)?;
        let back: fn(&User) -> Self = match self {
            Self::End(ms) => {
                user::set_end_time(tx, realm, id, Some(ms).filter(|ms| *ms != 0), caller).step()?;
                |before| Self::End(before.end_time_ms)
            }
            Self::LetIn => {
                user::set_status(tx, realm, id, true, caller).step()?;
                |_| Self::Suspend
            }
            _ => {
                user::set_status(tx, realm, id, false, caller).step()?;
                |_| Self::LetIn
            }
        };
        let state = |person: &Stored<Users>| (person.row.status, person.row.end_time_ms);
        let (Some(before), Some(after)) = (before, look(tx)?) else { return Ok(Changed::Nothing) };
        Ok(if state(&before) == state(&after) { Changed::Nothing } else { Changed::Person(back(&before.row)) })
    }
}
