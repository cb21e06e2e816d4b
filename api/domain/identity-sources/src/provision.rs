//! SCIM provisioning by an identity source. Its key grants only [`Right::Supply`], and each function here checks that
//! the affected user or group belongs to the source.

use raft_store_core::{Abort, Denied, Read, Stored, Tx, TxDecision};
use woad_identity::access::{self, Right};
use woad_identity::domain::{self, user as people};
use woad_identity::group::{self, CreateGroupError, GroupPatch, Groups, InvalidGroup, MemberError, NewGroup};
use woad_identity::password::PasswordHash;
use woad_identity::realm::Realms;
use woad_identity::user::{
    self, CreateUserError, Managed, NewUser, Provenance, UpdateUserError, User, UserPatch, Users, changed_fields,
};
use woad_identity::{Caller, Class, Decided, GroupId, RealmId, Refusal, UserId};
use woad_settings::idm;

use crate::source::Source;
use crate::{groups, lint, names};

const THEIRS: Provenance = Provenance::Upstream;

/// An error from creating or updating a provisioned user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotSupplied {
    /// Another user of this source has the user name or external ID, or a user outside the source has the name and
    /// suffixes are disabled.
    #[error("the user name or the externalId is taken")]
    Taken,
    /// The realm rejected the new user.
    #[error(transparent)]
    Create(#[from] CreateUserError),
    /// The realm rejected the update.
    #[error(transparent)]
    Update(#[from] UpdateUserError),
}

impl Refusal for NotSupplied {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Taken => (Class::Taken, "name-taken"),
            Self::Create(error) => error.kind(),
            Self::Update(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::Taken => None,
            Self::Create(error) => error.field(),
            Self::Update(error) => error.field(),
        }
    }
}

/// An identity source whose SCIM key is valid in the current state.
pub struct Supplier {
    source: Source,
    by: Caller,
}

fn denied() -> Abort {
    Abort::denied(Denied::Outranked)
}

impl Supplier {
    /// Loads the identity source whose key the caller presented.
    ///
    /// # Errors
    /// When the key is not valid, or storage fails.
    pub fn of(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<Self, Abort> {
        access::may(read, realm, caller, Right::Supply)?;
        let source = Source::get(read, realm, caller.manager().ok_or_else(denied)?)?.ok_or_else(denied)?;
        Ok(Self { by: source.acting(caller), source })
    }

    /// Returns whether passwords sent by this source are stored. A provider's users sign in at the provider, whatever
    /// passwords it generates for them.
    #[must_use]
    pub const fn sets_passwords(&self) -> bool {
        !self.source.kind.is_provider()
    }

    /// Returns a caller with a provisioning client's permissions on this user.
    ///
    /// # Errors
    /// When the user does not belong to the source, or storage fails.
    pub fn over_person(&self, read: &impl Read, id: UserId) -> Result<&Caller, Abort> {
        self.source.person(read, id)?.map(|_| &self.by).ok_or_else(denied)
    }

    /// Returns a caller with a provisioning client's permissions on this group.
    ///
    /// # Errors
    /// When the group does not belong to the source, or storage fails.
    pub fn over_group(&self, read: &impl Read, id: GroupId) -> Result<&Caller, Abort> {
        if self.owns(read, id)? { Ok(&self.by) } else { Err(denied()) }
    }

    fn owns(&self, read: &impl Read, id: GroupId) -> Result<bool, Abort> {
        Ok(domain::group::get(read, &self.source.realm, id)?
            .is_some_and(|it| it.row.manager == self.source.id.as_str()))
    }

    /// Returns the fields with the user's local user name, or `None` if that name or the external ID is taken.
    fn named(
        &self,
        read: &impl Read,
        fields: &UserPatch,
        old: Option<&Stored<Users>>,
    ) -> Result<Option<UserPatch>, Abort> {
        let (source, own) = (&self.source, old.map(|old| old.key.1));
        let (login, id) =
            (fields.user_name.as_deref().unwrap_or_default(), fields.external_id.as_deref().unwrap_or_default());
        for identity in [Managed::by_login(&source.id, login), Managed::by_external_id(&source.id, id)] {
            if people::by_identity(read, &source.realm, identity)?.is_some_and(|other| Some(other.key.1) != own) {
                return Ok(None);
            }
        }
        let user_name = match old {
            Some(old) if old.row.managed.as_ref().is_some_and(|managed| managed.login == login) => None,
            // The realm's validation reports that the user name is required.
            _ if login.is_empty() => Some(String::new()),
            _ => match names::free(read, source, login, own)? {
                None => return Ok(None),
                free => free,
            },
        };
        Ok(Some(UserPatch { user_name, ..fields.clone() }))
    }

    /// Records which fields the source manages after a change to `old`: every field that it has ever set and that is
    /// still set.
    fn note(
        &self,
        tx: &mut Tx<'_>,
        old: &User,
        new: &Stored<Users>,
        login: Option<&str>,
    ) -> Result<Stored<Users>, Abort> {
        let before = new.row.managed.as_deref().cloned().unwrap_or_else(|| Managed {
            manager: self.source.id.to_string(),
            suspended: new.row.status().is_ok_and(|status| status == user::Status::Suspended),
            ..Managed::default()
        });
        let changed = changed_fields(old, &new.row);
        let is_theirs = |field: &&str| changed.contains(field) || before.fields.iter().any(|owned| owned == field);
        let fields =
            changed_fields(&User::default(), &new.row).into_iter().filter(is_theirs).map(str::to_owned).collect();
        let (login, external_id) = (login.unwrap_or_default().to_owned(), new.row.external_id.clone());
        let managed = Managed { login, external_id, fields, provisioned: true, ..before };
        people::set_managed(tx, new, Some(managed))?.map_err(|_| Abort::corrupt("user name at an identity source"))
    }

    /// Creates a user.
    ///
    /// # Errors
    /// Inner: see [`NotSupplied`]; nothing is written in that case.
    pub fn create(
        &self,
        tx: &mut Tx<'_>,
        realm: &Stored<Realms>,
        new: &NewUser,
        password: Option<&PasswordHash>,
    ) -> Decided<Stored<Users>, NotSupplied> {
        let Some(fields) = self.named(tx, &new.fields, None)? else {
            return Ok(TxDecision::NoWrite(Err(NotSupplied::Taken)));
        };
        let (here, password) =
            (NewUser { id: new.id, fields, provenance: THEIRS }, password.filter(|_| self.sets_passwords()));
        let made = match user::create(tx, realm, &here, password, &self.by)?.into_inner() {
            Ok(made) => self.note(tx, &User::default(), &made, new.fields.user_name.as_deref())?,
            Err(refused) => return Ok(TxDecision::NoWrite(Err(refused.into()))),
        };
        groups::join_defaults(tx, &self.source, new.id, &self.by)?;
        Ok(TxDecision::Commit(Ok(made)))
    }

    /// Updates one of the source's users. `fields` contains their user name at the source.
    ///
    /// # Errors
    /// Inner: see [`NotSupplied`]; nothing is written in that case.
    pub fn update(
        &self,
        tx: &mut Tx<'_>,
        realm: &Stored<Realms>,
        id: UserId,
        fields: &UserPatch,
    ) -> Decided<Stored<Users>, NotSupplied> {
        let old = self.source.person(tx, id)?.ok_or_else(denied)?;
        let Some(here) = self.named(tx, fields, Some(&old))? else {
            return Ok(TxDecision::NoWrite(Err(NotSupplied::Taken)));
        };
        Ok(match user::update(tx, realm, id, &here, None, THEIRS, &self.by)?.into_inner() {
            Ok(new) => TxDecision::Commit(Ok(self.note(tx, &old.row, &new, fields.user_name.as_deref())?)),
            Err(refused) => TxDecision::NoWrite(Err(refused.into())),
        })
    }

    /// Checks a group's name for personal data, if the source's settings require that.
    ///
    /// # Errors
    /// When the name looks like personal data.
    pub fn check_name(&self, patch: &GroupPatch) -> Result<(), InvalidGroup> {
        let is_personal =
            self.source.is_on(idm::STRICT_NAMES) && patch.name.as_deref().and_then(lint::looks_like).is_some();
        if is_personal { Err(InvalidGroup { field: "displayName", why: "looks like personal data" }) } else { Ok(()) }
    }

    /// Resolves the parent of a group, given the parent that the source specified. `seed` is fresh randomness.
    ///
    /// # Errors
    /// Inner: the parent is not one of the source's groups. Outer: when storage fails.
    pub fn parent(
        &self,
        tx: &mut Tx<'_>,
        named: Option<GroupId>,
        seed: &[u8; 16],
    ) -> Decided<Option<GroupId>, CreateGroupError> {
        let parent = match named {
            Some(id) => self.owns(tx, id)?.then_some(named),
            None => groups::parent(tx, &self.source, seed, &self.by)?.ok(),
        };
        Ok(TxDecision::Commit(parent.ok_or(CreateGroupError::NoSuchParent)))
    }

    /// Creates a group without members.
    ///
    /// # Errors
    /// Inner: see [`CreateGroupError`]; the transaction must not be committed in that case.
    pub fn create_group(&self, tx: &mut Tx<'_>, new: &NewGroup) -> Decided<Stored<Groups>, CreateGroupError> {
        if let Err(invalid) = self.check_name(&GroupPatch { name: Some(new.name.clone()), ..GroupPatch::default() }) {
            return Ok(TxDecision::NoWrite(Err(invalid.into())));
        }
        let parent = match self.parent(tx, new.parent, &new.id.0)?.into_inner() {
            Ok(parent) => parent,
            Err(refused) => return Ok(TxDecision::NoWrite(Err(refused))),
        };
        let new = NewGroup { parent, manager: Some(self.source.id.clone()), ..new.clone() };
        group::create(tx, &self.source.realm, &new, &self.by)
    }

    /// Adds one of the source's users to one of its groups, or removes them.
    ///
    /// # Errors
    /// Inner: see [`MemberError`]; nothing is written in that case.
    pub fn set_member(&self, tx: &mut Tx<'_>, id: GroupId, user: UserId, is_member: bool) -> Decided<(), MemberError> {
        let (realm, by) = (&self.source.realm, self.over_group(tx, id)?);
        if self.source.person(tx, user)?.is_none() {
            return Ok(TxDecision::NoWrite(Err(MemberError::NoSuchUser)));
        }
        if is_member {
            return Ok(group::add_member(tx, realm, user, id, None, THEIRS, by)?.map(|joined| joined.map(drop)));
        }
        group::remove_member(tx, realm, user, id, by)
    }
}
