//! What an identity manager does by SCIM. Its key gives it no right but [`Right::Supply`]; each function here checks that what it
//! touches is the manager's own.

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

/// Why a person was not made or changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotSupplied {
    /// Another of the manager's people has it, or somebody else and no suffix is allowed.
    #[error("the user name or the externalId is taken")]
    Taken,
    /// The realm's refusal of a new person.
    #[error(transparent)]
    Create(#[from] CreateUserError),
    /// The realm's refusal of a change.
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

/// An identity manager whose key counts at this state.
pub struct Supplier {
    source: Source,
    by: Caller,
}

fn denied() -> Abort {
    Abort::denied(Denied::Outranked)
}

impl Supplier {
    /// The manager whose key the caller has presented.
    ///
    /// # Errors
    /// When that is no key that counts, or storage fails.
    pub fn of(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<Self, Abort> {
        access::may(read, realm, caller, Right::Supply)?;
        let source = Source::get(read, realm, caller.manager().ok_or_else(denied)?)?.ok_or_else(denied)?;
        Ok(Self { by: source.acting(caller), source })
    }

    /// Whether passwords that it sends count. People of a provider sign in there, whatever it makes up for them.
    #[must_use]
    pub const fn sets_passwords(&self) -> bool {
        !self.source.kind.is_provider()
    }

    /// The caller who may do with this person what a provisioning client may.
    ///
    /// # Errors
    /// When they are not the manager's, or storage fails.
    pub fn over_person(&self, read: &impl Read, id: UserId) -> Result<&Caller, Abort> {
        self.source.person(read, id)?.map(|_| &self.by).ok_or_else(denied)
    }

    /// The same for a group.
    ///
    /// # Errors
    /// When it is not the manager's, or storage fails.
    pub fn over_group(&self, read: &impl Read, id: GroupId) -> Result<&Caller, Abort> {
        if self.owns(read, id)? { Ok(&self.by) } else { Err(denied()) }
    }

    fn owns(&self, read: &impl Read, id: GroupId) -> Result<bool, Abort> {
        Ok(domain::group::get(read, &self.source.realm, id)?
            .is_some_and(|it| it.row.manager == self.source.id.as_str()))
    }

    /// The fields with the user name that the person has here; `None`: that or the external id is taken.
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
            // The realm says that it is required.
            _ if login.is_empty() => Some(String::new()),
            _ => match names::free(read, source, login, own)? {
                None => return Ok(None),
                free => free,
            },
        };
        Ok(Some(UserPatch { user_name, ..fields.clone() }))
    }

    /// Notes what is the manager's after a change of `old`: all that it has ever set, and is set still.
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
        people::set_managed(tx, new, Some(managed))?.map_err(|_| Abort::corrupt("name at an identity manager"))
    }

    /// Makes a person.
    ///
    /// # Errors
    /// Inner: see [`NotSupplied`]; nothing is written then.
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

    /// Changes one of its people. `fields` has their user name there.
    ///
    /// # Errors
    /// Inner: see [`NotSupplied`]; nothing is written then.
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

    /// Checks a group's name, where the manager's settings want that.
    ///
    /// # Errors
    /// When it looks like personal data.
    pub fn check_name(&self, patch: &GroupPatch) -> Result<(), InvalidGroup> {
        let is_personal =
            self.source.is_on(idm::STRICT_NAMES) && patch.name.as_deref().and_then(lint::looks_like).is_some();
        if is_personal { Err(InvalidGroup { field: "displayName", why: "looks like personal data" }) } else { Ok(()) }
    }

    /// Where a group lies for which the manager names this parent. `seed` is fresh randomness.
    ///
    /// # Errors
    /// Inner: there is no such parent among the manager's groups. Outer: when storage fails.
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

    /// Makes a group without members.
    ///
    /// # Errors
    /// Inner: see [`CreateGroupError`]; the transaction must not be committed then.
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

    /// Puts one of its people into one of its groups, or takes them out.
    ///
    /// # Errors
    /// Inner: see [`MemberError`]; nothing is written then.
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
