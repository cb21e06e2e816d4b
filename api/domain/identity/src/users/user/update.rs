//! Updates a user's record.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::create::{ERASED_MESSAGE, TakenValue, find_conflict};
use super::managed_fields::{self, ManagedBySourceError};
use super::parts::Attribute;
use super::parts::Provenance;
use super::patch::{UserPatch, changed_fields};
use super::record::{User, UserStatus, Users, UsersWithEmail, email_key};
use super::validation::InvalidUserError;
use super::{administrators, lookup, status};
use crate::access::{self, Caller, Permission};
use crate::authentication::sign_in_rule;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::erasure;
use crate::realms::realm::Realms;
use crate::text::fold;
use crate::{TxResult, fail};

/// An error from updating a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdateUserError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The user has been modified since the given revision.
    #[error("the user has been modified since it was read")]
    RevisionMismatch,
    /// Another user has this user name, or has it as an email address.
    #[error("the user name is taken")]
    NameTaken,
    /// Another user has one of these email addresses, or has it as a user name.
    #[error("the email address is taken")]
    EmailTaken,
    /// The user name belonged to an erased user.
    #[error("the user name {}", ERASED_MESSAGE)]
    Erased,
    /// The realm would be left without an administrator.
    #[error("the realm would be left without an active administrator: add another one first")]
    LastAdministrator,
    /// The user's identity source manages a changed field.
    #[error(transparent)]
    ManagedBySource(#[from] ManagedBySourceError),
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidUserError),
}

impl ClassifiedError for UpdateUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::NameTaken => (ErrorClass::AlreadyExists, "name-taken"),
            Self::EmailTaken => (ErrorClass::AlreadyExists, "email-taken"),
            Self::Erased => (ErrorClass::AlreadyExists, "erased"),
            Self::LastAdministrator => (ErrorClass::Conflict, "last-administrator"),
            Self::ManagedBySource(_) => (ErrorClass::Conflict, "owned"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Returns the patch with its attributes marked as self-entered, if the caller is a user but not an administrator. Such
/// a caller may change the attributes that users can edit, but must not grant access with them.
fn to_unconfirmed(
    read: &dyn Read,
    realm: &RealmId,
    patch: &UserPatch,
    caller: &Caller,
) -> Result<Option<UserPatch>, AbortError> {
    let Some(attributes) = patch.attributes.as_ref().filter(|_| caller.user_id().is_some()) else { return Ok(None) };
    if access::check_permissions(read, realm, caller, &[Permission::Administer])? == [true] {
        return Ok(None);
    }
    let mark =
        |attribute: &Attribute| Attribute { provenance: Provenance::SelfService.to_stored(), ..attribute.clone() };
    Ok(Some(UserPatch { attributes: Some(attributes.iter().map(mark).collect()), ..patch.clone() }))
}

/// Whether `attributes` lack a confirmed value of the user that a sign-in rule may read. Only an administrator can make
/// such a change.
///
/// # Errors
/// When storage fails.
pub fn replaces_rule_attribute(
    read: &dyn Read,
    user: &StoredRecord<Users>,
    attributes: &[Attribute],
) -> Result<bool, AbortError> {
    let is_lost = |old: &&Attribute| !old.is_self_entered() && !attributes.contains(old);
    let lost: Vec<&str> = user.row.attributes.iter().filter(is_lost).map(|old| old.name.as_str()).collect();
    Ok(!lost.is_empty() && sign_in_rule::is_any_attribute_read(read, &user.key.0, &lost)?)
}

/// Updates a user's fields. `active` suspends or resumes the user, as [`super::set_status`] does.
///
/// # Errors
/// Returns [`UpdateUserError`] as the inner error, in which case nothing is written.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    patch: &UserPatch,
    if_revision: Option<Revision>,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UpdateUserError> {
    let stored = lookup::get(tx, &realm.key, id)?;
    let before = stored.as_ref().map(|stored| &stored.row);
    let write_access = access::authorize(tx, &realm.key, caller, patch.required_permission(id, &realm.row, before))?;
    let Some(stored) = stored else { return fail(UpdateUserError::NotFound) };
    if if_revision.is_some_and(|revision| revision != stored.revision) {
        return fail(UpdateUserError::RevisionMismatch);
    }
    let unconfirmed = to_unconfirmed(tx, &realm.key, patch, caller)?;
    let patch = unconfirmed.as_ref().unwrap_or(patch);
    let mut row = stored.row.clone();
    if let Err(invalid) = patch.apply(&mut row, provenance) {
        return fail(invalid.into());
    }
    if row.emails != stored.row.emails {
        access::deny_skipped_factor(tx, &realm.key, caller, id)?;
    }
    // Even if users may edit an attribute, they must not remove a value by which a sign-in rule restricts them.
    if replaces_rule_attribute(tx, &stored, &row.attributes)? {
        access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    }
    // A service account is exempt from the AUP and from some MFA rules.
    if row.service_account && !stored.row.service_account && caller.user_id() == Some(id) {
        access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    }
    if let Err(error) =
        managed_fields::check_source_fields(&stored.row, &row, &changed_fields(&stored.row, &row), caller)
    {
        return fail(error.into());
    }
    match find_conflict(tx, realm, id, Some(&stored.row), &row)? {
        Some(TakenValue::Name) => return fail(UpdateUserError::NameTaken),
        Some(TakenValue::Email) => return fail(UpdateUserError::EmailTaken),
        None => {}
    }
    if erasure::gains_address_being_erased(tx, &realm.key, &stored.row.emails, &row.emails)? {
        return fail(UpdateUserError::EmailTaken);
    }
    let is_renamed = fold::user_name(&row.user_name) != fold::user_name(&stored.row.user_name);
    if is_renamed && erasure::is_name_of_erased(tx, &realm.key, &row.user_name)? {
        return fail(UpdateUserError::Erased);
    }
    let old = stored.row.status()?;
    // Clients send back the status that they have read, which is not a request to suspend or resume.
    let is_echo =
        |active: &bool| managed_fields::is_managed_by_other(&row, caller) && *active == (old == UserStatus::Active);
    let requested = patch.active.filter(|active| !is_echo(active));
    let new = match requested.map_or(Ok(old), |active| managed_fields::resolve_status(&mut row, active, caller)) {
        Ok(new) => new,
        Err(error) => return fail(error.into()),
    };
    if new != old {
        if new == UserStatus::Suspended && administrators::is_last_administrator(tx, &realm.key, &stored)? {
            return fail(UpdateUserError::LastAdministrator);
        }
        status::transition(tx, &realm.key, id, &mut row, new, &write_access)?;
    }
    let fields = changed_fields(&stored.row, &row);
    if fields.is_empty() && new == old && row.managed == stored.row.managed {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if !fields.is_empty() {
        write_access.record_event(tx, "user.update", &id.to_string(), json!({ "fields": fields }))?;
    }
    match write(tx, stored.key, row)? {
        Some(changed) => {
            if changed.row.emails != stored.row.emails {
                remove_unused_email_sets(tx, &realm.key, &stored.row)?;
            }
            Ok(TxDecision::Commit(Ok(changed)))
        }
        // No linked identity changed, so only the user name can be taken.
        None => fail(UpdateUserError::NameTaken),
    }
}

/// Writes a changed record. Returns `None` if another user has one of its unique keys.
pub(super) fn write(
    tx: &mut Tx<'_>,
    key: (RealmId, UserId),
    mut row: User,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    row.modified_ms = tx.now().0;
    Ok(match tx.put::<Users>(key.clone(), row.clone())? {
        Ok(()) => Some(StoredRecord::uncommitted(key, row)),
        Err(_) => None,
    })
}

/// Removes the sets of a user's former email addresses that no user has any more, because each set's key is the
/// address's hash.
pub(super) fn remove_unused_email_sets(tx: &mut Tx<'_>, realm: &RealmId, before: &User) -> Result<(), AbortError> {
    let mut sets = before.emails.iter().map(|email| (realm.clone(), email_key(&email.value)));
    sets.try_for_each(|set| tx.forget_set::<UsersWithEmail>(&set))
}
