//! Creates users.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::parts::Provenance;
use super::patch::UserPatch;
use super::record::{User, UserByName, UserNotBefore, UserStatus, Users, UsersWithEmail, email_key};
use super::validation::InvalidUserError;
use crate::access::{self, Caller, Permission};
use crate::authentication::password::{self, PasswordHash};
use crate::clients::client::Clients;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId, UserId};
use crate::lifecycle::erasure::{self, ErasureStatus};
use crate::mutant::Mutant;
use crate::realms::realm::Realms;
use crate::text::fold;
use crate::users::group;
use crate::{RecordKey as _, TxResult, fail};

/// The user to create.
#[derive(Clone, Debug)]
pub struct NewUser {
    /// The user's ID, which never changes. It is the `sub` of their tokens.
    pub id: UserId,
    /// The user's fields. A user name is required.
    pub fields: UserPatch,
    /// The source of the field values.
    pub provenance: Provenance,
}

/// The part of an error message that explains why an erased user's identifiers cannot be reused.
pub(super) const ERASED_MESSAGE: &str =
    "belonged to an erased user; only an administrator can release it (woadctl user readmit)";

/// An error from creating a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateUserError {
    /// A user or client already has this ID, so tokens of both would have the same `sub`.
    #[error("the ID is in use")]
    IdInUse,
    /// A user with this ID was deleted, and some of their records have not been removed yet.
    #[error("the ID belongs to a deleted user who is still being removed; try again in a moment")]
    BeingRemoved,
    /// Another user has this user name, or has it as an email address.
    #[error("the user name is taken")]
    NameTaken,
    /// Another user has one of these email addresses, or has it as a user name.
    #[error("the email address is taken")]
    EmailTaken,
    /// The ID, the name, an email address or another identifier belonged to an erased user.
    #[error("the user name, the ID or an email address {}", ERASED_MESSAGE)]
    Erased,
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidUserError),
}

impl ClassifiedError for CreateUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::IdInUse => (ErrorClass::AlreadyExists, "id-in-use"),
            Self::BeingRemoved => (ErrorClass::Conflict, "being-removed"),
            Self::NameTaken => (ErrorClass::AlreadyExists, "name-taken"),
            Self::EmailTaken => (ErrorClass::AlreadyExists, "email-taken"),
            Self::Erased => (ErrorClass::AlreadyExists, "erased"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Creates a user, with a password if one is given, and adds them to the realm's default groups. The caller must first
/// validate the password with [`password::check_policy`].
///
/// # Errors
/// Returns [`CreateUserError`] as the inner error, in which case nothing is written.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewUser,
    password: Option<&PasswordHash>,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, CreateUserError> {
    // Fields that grant permissions elsewhere need the same permission for a new user as for an existing one.
    let permission = if new.fields.grants_permissions() { Permission::Administer } else { Permission::Provision };
    let write_access = access::authorize(tx, &realm.key, caller, permission)?;
    let key = (realm.key.clone(), new.id);
    match tx.get::<Users>(&key)? {
        Some(existing) if existing.row.status()? == UserStatus::Deleting => {
            return fail(CreateUserError::BeingRemoved);
        }
        None if !is_client(tx, &realm.key, new.id)? => {}
        _ => return fail(CreateUserError::IdInUse),
    }
    let now = tx.now().0;
    let active = new.fields.active.unwrap_or(true);
    let mut row = User {
        status: if active { UserStatus::Active } else { UserStatus::Suspended }.to_stored(),
        created_ms: now,
        modified_ms: now,
        status_changed_ms: now,
        ..User::default()
    };
    if let Err(invalid) = new.fields.apply(&mut row, new.provenance) {
        return fail(invalid.into());
    }
    if row.user_name.is_empty() {
        return fail(InvalidUserError { field: "userName", reason: "is required" }.into());
    }
    match find_conflict(tx, realm, new.id, None, &row)? {
        Some(TakenValue::Name) => return fail(CreateUserError::NameTaken),
        Some(TakenValue::Email) => return fail(CreateUserError::EmailTaken),
        None => {}
    }
    match erasure::erasure_status(tx, &realm.key, new.id, &row)? {
        ErasureStatus::Erased => return fail(CreateUserError::Erased),
        ErasureStatus::AddressReserved => return fail(CreateUserError::EmailTaken),
        // Anything issued to the user before the erasure must not become valid again.
        ErasureStatus::Readmitted => tx.touch::<UserNotBefore>(&key),
        ErasureStatus::NotErased => {}
    }
    // Only the user name can conflict: the other unique index is on linked identities, which are added later.
    if tx.insert::<Users>(key.clone(), row.clone())?.is_err() {
        return fail(CreateUserError::NameTaken);
    }
    if let Some(hash) = password {
        password::put(tx, &realm.key, new.id, hash, now)?;
    }
    let (groups, missing) = realm.row.default_groups().resolve(tx, &realm.key)?;
    let mut changes = json!({ "fields": set_field_names(&row), "active": active, "password": password.is_some() });
    if let Some(changes) = changes.as_object_mut().filter(|_| !missing.is_empty()) {
        changes.insert("missing_groups".to_owned(), json!(missing));
    }
    write_access.record_event(tx, "user.create", &new.id.to_string(), changes)?;
    // An identity source removes the memberships that it created, but these belong to the realm.
    let membership_provenance =
        if new.provenance == Provenance::IdentitySource { Provenance::Provisioning } else { new.provenance };
    group::join_default_groups(tx, &realm.key, new.id, &groups, membership_provenance, &write_access)?;
    Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(key, row))))
}

/// Returns whether a client of the realm has this ID.
fn is_client(read: &dyn Read, realm: &RealmId, id: UserId) -> Result<bool, AbortError> {
    let client = ClientId::parse(&id.to_string()).map_err(|_| AbortError::corrupt("user id"))?;
    Ok(read.get::<Clients>(&(realm.clone(), client))?.is_some())
}

/// The kind of value that another user already has.
pub(super) enum TakenValue {
    Name,
    Email,
}

/// Checks whether another user has this user name, also as their ID, or one of the email addresses.
///
/// A name that equals another user's email address would take over that user's sign-in, and vice versa. Values that
/// `before` already had are not checked again, so that addresses shared before the realm required unique ones do not
/// prevent other changes.
pub(super) fn find_conflict(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    before: Option<&User>,
    row: &User,
) -> Result<Option<TakenValue>, AbortError> {
    let find_by_name = |name: &str| tx.find::<UserByName>(&(realm.key.clone(), fold::user_name(name)));
    let with_email = |email: &str| tx.all::<UsersWithEmail>(&(realm.key.clone(), email_key(email)));
    let name = &row.user_name;
    if before.is_none_or(|before| fold::user_name(&before.user_name) != fold::user_name(name)) {
        let with_email = if name.contains('@') { with_email(name)? } else { Vec::new() };
        let with_id = UserId::parse(name).map_or(Ok(None), |id| tx.get::<Users>(&(realm.key.clone(), id)))?;
        let with_id = with_id.filter(|_| !Mutant::UserNameMayBeId.is_active());
        if find_by_name(name)?.iter().chain(&with_email).chain(&with_id).any(|other| other.id() != id) {
            return Ok(Some(TakenValue::Name));
        }
    }
    let previous_emails: Vec<String> =
        before.iter().flat_map(|row| &row.emails).map(|email| fold::email(&email.value)).collect();
    for email in
        row.emails.iter().map(|email| &email.value).filter(|email| !previous_emails.contains(&fold::email(email)))
    {
        let with_email = if realm.row.email_unique { with_email(email)? } else { Vec::new() };
        if find_by_name(email)?.iter().chain(&with_email).any(|other| other.id() != id) {
            return Ok(Some(TakenValue::Email));
        }
    }
    Ok(None)
}

/// Returns the names of the fields that are set. Audit events never hold personal data, so that deleting a user does
/// not require rewriting the audit chain.
fn set_field_names(row: &User) -> Vec<&'static str> {
    super::patch::changed_fields(&User::default(), row)
}
