//! SCIM provisioning by an identity source. Its key grants only [`Permission::ProvisionFromSource`], and each function
//! here checks that the affected user or group belongs to the source.

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, Tx, TxDecision};
use woad_identity::access::{self, Permission};
use woad_identity::authentication::password::PasswordHash;
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{self, user as domain_user};
use woad_identity::users::group::{
    self, CreateGroupError, GroupPatch, Groups, InvalidGroupError, MembershipError, NewGroup,
};
use woad_identity::users::user::{
    self, CreateUserError, NewUser, Provenance, SourceLink, UpdateUserError, User, UserPatch, Users, changed_fields,
};
use woad_identity::{Caller, ClassifiedError, ErrorClass, GroupId, RealmId, RecordKey, TxResult, UserId};
use woad_settings::source_setting;

use crate::account_matching::{AccountMatch, NoAccountReason, match_by_name};
use crate::mapping::MappedUser;
use crate::move_user::reassign_user;
use crate::source::SourceConfig;
use crate::upsert::is_email_taken;
use crate::{groups, lint, user_names};

const UPSTREAM: Provenance = Provenance::IdentitySource;

/// An error from creating or updating a provisioned user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProvisionUserError {
    /// Another user of this source has the user name or external ID, or a user outside the source has the name and
    /// suffixes are disabled.
    #[error("the user name or the externalId is taken")]
    NameTaken,
    /// An account with this name cannot be moved to the source automatically.
    #[error(transparent)]
    NotMovable(NoAccountReason),
    /// The realm rejected the new user.
    #[error(transparent)]
    Create(#[from] CreateUserError),
    /// The realm rejected the update.
    #[error(transparent)]
    Update(#[from] UpdateUserError),
}

impl ClassifiedError for ProvisionUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NameTaken | Self::NotMovable(_) => (ErrorClass::AlreadyExists, "name-taken"),
            Self::Create(error) => error.kind(),
            Self::Update(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        match self {
            Self::NameTaken | Self::NotMovable(_) => None,
            Self::Create(error) => error.field(),
            Self::Update(error) => error.field(),
        }
    }
}

/// An identity source whose SCIM key is valid in the current state.
pub struct ScimSource {
    source: SourceConfig,
    actor: Caller,
}

fn denied_error() -> AbortError {
    AbortError::denied(PermissionDenial::Outranked)
}

impl ScimSource {
    /// Loads the identity source whose key the caller presented.
    ///
    /// # Errors
    /// When the key is not valid, or storage fails.
    pub fn from_caller(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Self, AbortError> {
        access::authorize(read, realm, caller, Permission::ProvisionFromSource)?;
        let source =
            SourceConfig::load(read, realm, caller.source_id().ok_or_else(denied_error)?)?.ok_or_else(denied_error)?;
        Ok(Self { actor: source.as_caller(caller), source })
    }

    /// Returns whether passwords sent by this source are stored. A provider's users sign in at the provider, whatever
    /// passwords it generates for them.
    #[must_use]
    pub const fn can_set_passwords(&self) -> bool {
        !self.source.kind.is_provider()
    }

    /// Returns a caller with a provisioning client's permissions on this user.
    ///
    /// # Errors
    /// When the user does not belong to the source, or storage fails.
    pub fn authorize_user(&self, read: &dyn Read, id: UserId) -> Result<&Caller, AbortError> {
        self.source.find_user(read, id)?.map(|_| &self.actor).ok_or_else(denied_error)
    }

    /// Returns a caller with a provisioning client's permissions on this group.
    ///
    /// # Errors
    /// When the group does not belong to the source, or storage fails.
    pub fn authorize_group(&self, read: &dyn Read, id: GroupId) -> Result<&Caller, AbortError> {
        if self.owns_group(read, id)? { Ok(&self.actor) } else { Err(denied_error()) }
    }

    fn owns_group(&self, read: &dyn Read, id: GroupId) -> Result<bool, AbortError> {
        Ok(unchecked::group::get(read, &self.source.realm, id)?
            .is_some_and(|group| group.row.source == self.source.id.as_str()))
    }

    /// Returns the fields with the user's local user name, or `None` if that name or the external ID is taken.
    fn resolve_user_name(
        &self,
        read: &dyn Read,
        fields: &UserPatch,
        old: Option<&StoredRecord<Users>>,
    ) -> Result<Option<UserPatch>, AbortError> {
        let source = &self.source;
        let own_id = old.map(RecordKey::id);
        let login = fields.user_name.as_deref().unwrap_or_default();
        let id = fields.external_id.as_deref().unwrap_or_default();
        for identity in [SourceLink::login_key(&source.id, login), SourceLink::external_id_key(&source.id, id)] {
            if domain_user::find_by_identity(read, &source.realm, identity)?
                .is_some_and(|other| Some(other.id()) != own_id)
            {
                return Ok(None);
            }
        }
        let user_name = match old {
            Some(old) if old.row.managed.as_ref().is_some_and(|managed| managed.login == login) => None,
            // The realm's validation reports that the user name is required.
            _ if login.is_empty() => Some(String::new()),
            _ => match user_names::find_available(read, source, login, own_id)? {
                None => return Ok(None),
                available => available,
            },
        };
        Ok(Some(UserPatch { user_name, ..fields.clone() }))
    }

    /// Records which fields the source manages after a change to `old`: every field that it has ever set and that is
    /// still set.
    fn record_managed_fields(
        &self,
        tx: &mut Tx<'_>,
        old: &User,
        new: &StoredRecord<Users>,
        login: Option<&str>,
    ) -> Result<StoredRecord<Users>, AbortError> {
        let before = new.row.managed.as_deref().cloned().unwrap_or_else(|| SourceLink {
            source_id: self.source.id.to_string(),
            suspended: new.row.status().is_ok_and(|status| status == user::UserStatus::Suspended),
            ..SourceLink::default()
        });
        let changed = changed_fields(old, &new.row);
        let is_managed = |field: &&str| changed.contains(field) || before.fields.iter().any(|owned| owned == field);
        let fields =
            changed_fields(&User::default(), &new.row).into_iter().filter(is_managed).map(str::to_owned).collect();
        let login = login.unwrap_or_default().to_owned();
        let external_id = new.row.external_id.clone();
        let managed = SourceLink { login, external_id, fields, provisioned: true, ..before };
        domain_user::set_source_link(tx, new, Some(managed))?
            .map_err(|_| AbortError::corrupt("user name at an identity source"))
    }

    /// Removes the addresses that other users have, if `equal_addresses` says to omit them.
    fn omit_taken_emails(
        &self,
        tx: &Tx<'_>,
        realm: &StoredRecord<Realms>,
        id: UserId,
        fields: &mut UserPatch,
    ) -> Result<(), AbortError> {
        if let Some(emails) = &mut fields.emails
            && self.source.text(source_setting::EQUAL_ADDRESSES) != "refuse"
            && self.source.has_setting(source_setting::EQUAL_ADDRESSES)
        {
            let own = domain_user::get(tx, &realm.key, id)?.map_or_default(|user| user.row.emails);
            for email in std::mem::take(emails) {
                if own.iter().any(|own| own.value.eq_ignore_ascii_case(&email.value))
                    || !is_email_taken(tx, realm, &self.source, &email.value, id)?
                {
                    emails.push(email);
                }
            }
        }
        Ok(())
    }

    /// Moves the account with the same user name from the source in `move_from`. Returns its ID, if there is one.
    fn move_existing_user(
        &self,
        tx: &mut Tx<'_>,
        fields: &UserPatch,
    ) -> Result<Result<Option<UserId>, ProvisionUserError>, AbortError> {
        if self.source.text(source_setting::MOVE_FROM).is_empty() {
            return Ok(Ok(None));
        }
        let user = MappedUser { login: fields.user_name.clone().unwrap_or_default(), ..MappedUser::default() };
        Ok(match match_by_name(tx, &self.source, &user)? {
            Ok(AccountMatch::Movable(user)) => reassign_user(tx, &user, Some((&self.source, "")), &self.actor)?
                .map(|moved| Some(moved.id()))
                .ok_or(ProvisionUserError::NameTaken),
            Ok(_) => Ok(None),
            Err(reason) => Err(ProvisionUserError::NotMovable(reason)),
        })
    }

    /// Creates a user, or takes over an account as `move_from` specifies.
    ///
    /// # Errors
    /// Inner error: see [`ProvisionUserError`]; the transaction must not be committed in that case.
    pub fn create_user(
        &self,
        tx: &mut Tx<'_>,
        realm: &StoredRecord<Realms>,
        new: &NewUser,
        password: Option<&PasswordHash>,
    ) -> TxResult<StoredRecord<Users>, ProvisionUserError> {
        match self.move_existing_user(tx, &new.fields)? {
            Ok(Some(id)) => {
                return Ok(match self.update_user(tx, realm, id, &new.fields)?.into_inner() {
                    // The source also manages the names and addresses that the account already had.
                    Ok(user) => TxDecision::Commit(Ok(self.record_managed_fields(
                        tx,
                        &User {
                            user_name: String::new(),
                            name: None,
                            display_name: String::new(),
                            emails: Vec::new(),
                            ..user.row.clone()
                        },
                        &user,
                        new.fields.user_name.as_deref(),
                    )?)),
                    Err(error) => TxDecision::NoWrite(Err(error)),
                });
            }
            Ok(None) => {}
            Err(error) => return Ok(TxDecision::NoWrite(Err(error))),
        }
        let Some(mut fields) = self.resolve_user_name(tx, &new.fields, None)? else {
            return Ok(TxDecision::NoWrite(Err(ProvisionUserError::NameTaken)));
        };
        self.omit_taken_emails(tx, realm, new.id, &mut fields)?;
        let local = NewUser { id: new.id, fields, provenance: UPSTREAM };
        let password = password.filter(|_| self.can_set_passwords());
        let created = match user::create(tx, realm, &local, password, &self.actor)?.into_inner() {
            Ok(created) => {
                self.record_managed_fields(tx, &User::default(), &created, new.fields.user_name.as_deref())?
            }
            Err(error) => return Ok(TxDecision::NoWrite(Err(error.into()))),
        };
        groups::join_defaults(tx, &self.source, new.id, &self.actor)?;
        Ok(TxDecision::Commit(Ok(created)))
    }

    /// Updates one of the source's users. `fields` contains their user name at the source.
    ///
    /// # Errors
    /// Inner error: see [`ProvisionUserError`]; nothing is written in that case.
    pub fn update_user(
        &self,
        tx: &mut Tx<'_>,
        realm: &StoredRecord<Realms>,
        id: UserId,
        fields: &UserPatch,
    ) -> TxResult<StoredRecord<Users>, ProvisionUserError> {
        let old = self.source.find_user(tx, id)?.ok_or_else(denied_error)?;
        let Some(mut local) = self.resolve_user_name(tx, fields, Some(&old))? else {
            return Ok(TxDecision::NoWrite(Err(ProvisionUserError::NameTaken)));
        };
        self.omit_taken_emails(tx, realm, id, &mut local)?;
        Ok(match user::update(tx, realm, id, &local, None, UPSTREAM, &self.actor)?.into_inner() {
            Ok(new) => {
                TxDecision::Commit(Ok(self.record_managed_fields(tx, &old.row, &new, fields.user_name.as_deref())?))
            }
            Err(error) => TxDecision::NoWrite(Err(error.into())),
        })
    }

    /// Checks a group's name for personal data, if the source's settings require that.
    ///
    /// # Errors
    /// When the name looks like personal data.
    pub fn validate_group_name(&self, patch: &GroupPatch) -> Result<(), InvalidGroupError> {
        let is_personal = self.source.is_on(source_setting::STRICT_NAMES)
            && patch.name.as_deref().and_then(lint::detect_personal_data).is_some();
        if is_personal {
            Err(InvalidGroupError { field: "displayName", reason: "looks like personal data" })
        } else {
            Ok(())
        }
    }

    /// Resolves the parent of a group, given the parent that the source specified. `seed` is fresh randomness.
    ///
    /// # Errors
    /// Inner error: the parent is not one of the source's groups. Outer error: when storage fails.
    pub fn resolve_parent(
        &self,
        tx: &mut Tx<'_>,
        requested: Option<GroupId>,
        seed: &[u8; 16],
    ) -> TxResult<Option<GroupId>, CreateGroupError> {
        let parent = match requested {
            Some(id) => self.owns_group(tx, id)?.then_some(requested),
            None => groups::find_or_create_parent(tx, &self.source, seed, &self.actor)?.ok(),
        };
        Ok(TxDecision::Commit(parent.ok_or(CreateGroupError::ParentNotFound)))
    }

    /// Creates a group without members.
    ///
    /// # Errors
    /// Inner error: see [`CreateGroupError`]; the transaction must not be committed in that case.
    pub fn create_group(&self, tx: &mut Tx<'_>, new: &NewGroup) -> TxResult<StoredRecord<Groups>, CreateGroupError> {
        if let Err(invalid) =
            self.validate_group_name(&GroupPatch { name: Some(new.name.clone()), ..GroupPatch::default() })
        {
            return Ok(TxDecision::NoWrite(Err(invalid.into())));
        }
        let parent = match self.resolve_parent(tx, new.parent, &new.id.0)?.into_inner() {
            Ok(parent) => parent,
            Err(error) => return Ok(TxDecision::NoWrite(Err(error))),
        };
        let new = NewGroup { parent, source: Some(self.source.id.clone()), ..new.clone() };
        group::create(tx, &self.source.realm, &new, &self.actor)
    }

    /// Adds one of the source's users to one of its groups.
    ///
    /// # Errors
    /// Inner error: see [`MembershipError`]; nothing is written in that case.
    pub fn add_member(&self, tx: &mut Tx<'_>, id: GroupId, user: UserId) -> TxResult<(), MembershipError> {
        let actor = self.authorize_group(tx, id)?;
        if self.source.find_user(tx, user)?.is_none() {
            return Ok(TxDecision::NoWrite(Err(MembershipError::UserNotFound)));
        }
        Ok(group::add_member(tx, &self.source.realm, user, id, None, UPSTREAM, actor)?.map(|joined| joined.map(drop)))
    }

    /// Removes one of the source's users from one of its groups.
    ///
    /// # Errors
    /// Inner error: see [`MembershipError`]; nothing is written in that case.
    pub fn remove_member(&self, tx: &mut Tx<'_>, id: GroupId, user: UserId) -> TxResult<(), MembershipError> {
        let actor = self.authorize_group(tx, id)?;
        if self.source.find_user(tx, user)?.is_none() {
            return Ok(TxDecision::NoWrite(Err(MembershipError::UserNotFound)));
        }
        group::remove_member(tx, &self.source.realm, user, id, actor)
    }
}
