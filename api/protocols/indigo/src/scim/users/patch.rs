//! `PATCH` of a user, by a provisioning caller or by the user themselves.

use raft_store_core::{StoredRecord, Tx};
use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::user::{self, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_identity::{DomainError, RecordKey as _, UserId};
use woad_scim_resources::limits::MAX_OPERATIONS;

use super::identities::{self, UserIdentities};
use super::input::UserInput;
use super::password::NewPassword;
use super::user_not_found;
use crate::operation::AuthenticatedCall;
use crate::scim::PatchOp;

/// The changes to a user. `path` is ignored if present.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "PersonPatch")]
pub(in crate::scim) struct PatchUserRequest {
    /// The operations. Unlike in the standard, this member's name is in lower case.
    #[serde(alias = "Operations")]
    operations: Vec<UserOperation>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "PersonOperation")]
struct UserOperation {
    op: PatchOp,
    /// A partial user.
    #[serde(default)]
    value: UserInput,
}

/// The record that is patched, and in which capacity.
#[derive(Clone, Copy, Debug)]
pub(in crate::scim) enum PatchTarget {
    /// Any user's record, changed by a caller who provisions users.
    AnyUser(UserId),
    /// The caller's own record: name, picture, postal address, SSH keys, and removal of linked accounts.
    OwnRecord(UserId),
}

/// An operation with the validation and password hashing that are done before the transaction.
struct PreparedOperation {
    op: PatchOp,
    value: UserInput,
    identities: UserIdentities,
    password: Option<NewPassword>,
}

impl PatchTarget {
    const fn permission(self) -> Permission {
        match self {
            Self::AnyUser(_) => Permission::Provision,
            Self::OwnRecord(id) => Permission::UpdateProfile(id),
        }
    }
}

/// The extent to which users may change a part of their own record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SelfServiceAccess {
    Forbidden,
    /// Users may only send the current value, as forms do.
    UnchangedOnly,
    /// Users may only remove it.
    RemoveOnly,
    Editable,
}

/// INDIGO IAM's name for changing the email address.
const REPLACE_EMAIL: &str = "Replace user email";

fn not_supported(action: &str) -> IamError {
    IamError::bad_request(format!("{action} not supported"))
}

/// Checks that the email address is the user's current one, and removes it from the patch.
fn require_unchanged_email(fields: UserPatch, before: &User) -> Result<UserPatch, IamError> {
    let new = fields.emails.iter().flatten().next().map(|email| fold::email(&email.value));
    if new.is_some() && new != before.primary_email().map(|email| fold::email(&email.value)) {
        return Err(not_supported(REPLACE_EMAIL));
    }
    Ok(UserPatch { emails: None, ..fields })
}

impl UserOperation {
    /// Rejects an operation that contains no field, or a field that it cannot change.
    fn validate(&self, target: PatchTarget) -> Result<(), IamError> {
        let value = &self.value;
        let extension = self.value.extension();
        let name = value.name.as_ref();
        let emails = value.emails.as_ref().is_some_and(|emails| !emails.is_empty());
        // Each row: whether the field is present, INDIGO IAM's name for the change, whether it can be removed, and
        // self-service access.
        let parts = [
            (
                name.is_some_and(|name| name.given_name.is_some()),
                "Replace user given name",
                false,
                SelfServiceAccess::Editable,
            ),
            (
                name.is_some_and(|name| name.family_name.is_some()),
                "Replace user family name",
                false,
                SelfServiceAccess::Editable,
            ),
            (value.photos.is_some(), "Replace user picture", true, SelfServiceAccess::Editable),
            (value.addresses.is_some(), "Replace user address", false, SelfServiceAccess::Editable),
            (emails, REPLACE_EMAIL, false, SelfServiceAccess::UnchangedOnly),
            (value.password.is_some(), "Replace user password", false, SelfServiceAccess::Forbidden),
            (value.user_name.is_some(), "Replace user username", false, SelfServiceAccess::Forbidden),
            (value.active.is_some(), "Replace user active status", false, SelfServiceAccess::Forbidden),
            (
                extension.service_account().is_some(),
                "Replace user service account status",
                false,
                SelfServiceAccess::Forbidden,
            ),
            (extension.affiliation().is_some(), "Replace user affiliation", false, SelfServiceAccess::Forbidden),
            (extension.ssh_keys.is_some(), "Add ssh key to user", true, SelfServiceAccess::Editable),
            (extension.oidc_ids.is_some(), "Add OpenID Connect account to user", true, SelfServiceAccess::RemoveOnly),
            (extension.saml_ids.is_some(), "Add SAML account to user", true, SelfServiceAccess::RemoveOnly),
            (extension.certificates.is_some(), "Add x509 certificate to user", true, SelfServiceAccess::Forbidden),
        ];
        let removes = self.op == PatchOp::Remove;
        let present_parts = || parts.iter().filter(|(is_present, ..)| *is_present);
        let is_permitted = |self_service: SelfServiceAccess| {
            matches!(self_service, SelfServiceAccess::Editable | SelfServiceAccess::UnchangedOnly)
                || (self_service == SelfServiceAccess::RemoveOnly && removes)
        };
        if let PatchTarget::OwnRecord(_) = target
            && let Some((_, action, ..)) = present_parts().find(|(.., self_service)| !is_permitted(*self_service))
        {
            return Err(not_supported(action));
        }
        if present_parts().next().is_some() && present_parts().all(|(_, _, removable, _)| *removable || !removes) {
            return Ok(());
        }
        let op = match self.op {
            PatchOp::Add => "add",
            PatchOp::Remove => "remove",
            PatchOp::Replace => "replace",
        };
        Err(IamError::bad_request(format!("{op} operation not supported")))
    }

    async fn prepare(self, call: &AuthenticatedCall) -> Result<PreparedOperation, IamError> {
        let password = if self.op == PatchOp::Remove { None } else { self.value.password.as_ref() };
        let password = NewPassword::from_input(call, password).await?;
        let identities = if self.op == PatchOp::Remove {
            UserIdentities::default()
        } else {
            UserIdentities::from_input(self.value.extension())?
        };
        Ok(PreparedOperation { op: self.op, value: self.value, identities, password })
    }
}

/// INDIGO IAM's messages for a user name and an email address that belong to another user.
#[derive(Default)]
pub(super) struct ConflictMessages {
    name_taken: String,
    email_taken: String,
}

/// Updates a user's fields, reporting a conflicting user name or email address with the given INDIGO IAM message.
pub(super) fn set_fields(
    tx: &mut Tx<'_>,
    call: &AuthenticatedCall,
    realm: &StoredRecord<Realms>,
    id: UserId,
    fields: &UserPatch,
    messages: ConflictMessages,
) -> Result<StoredRecord<Users>, HandlerError<IamError>> {
    let provenance = if call.caller.user_id() == Some(id) { Provenance::SelfService } else { Provenance::Provisioning };
    match user::update(tx, realm, id, fields, None, provenance, &call.caller)?.into_inner() {
        Ok(changed) => Ok(changed),
        Err(UpdateUserError::NotFound) => Err(user_not_found(&id.to_string()).into()),
        Err(UpdateUserError::NameTaken) => Err(IamError::conflict(messages.name_taken).into()),
        Err(UpdateUserError::EmailTaken) => Err(IamError::conflict(messages.email_taken).into()),
        Err(other) => Err(IamError::from(DomainError::from(other)).into()),
    }
}

/// Returns the messages for a user name and an email address that belong to another user, when a user is replaced.
pub(super) fn conflict_messages(fields: &UserPatch) -> ConflictMessages {
    let (name, email) = user_name_and_email(fields);
    ConflictMessages {
        name_taken: format!("username {name} already assigned to another user"),
        email_taken: format!("email {email} already assigned to another user"),
    }
}

fn user_name_and_email(fields: &UserPatch) -> (String, String) {
    let email = fields.emails.iter().flatten().next().map_or_default(|email| email.value.clone());
    (fields.user_name.clone().unwrap_or_default(), email)
}

/// Applies all operations to a user atomically.
pub(in crate::scim) async fn patch_user(
    call: &AuthenticatedCall,
    target: PatchTarget,
    patch: PatchUserRequest,
) -> Result<(), IamError> {
    let (PatchTarget::AnyUser(id) | PatchTarget::OwnRecord(id)) = target;
    let validated = match patch.operations.len() {
        0 => Err(IamError::bad_request(
            "Invalid Scim Patch Request: [scimUserPatchRequest.operations : must not be empty]",
        )),
        1..=MAX_OPERATIONS => patch.operations.iter().try_for_each(|operation| operation.validate(target)),
        _ => Err(IamError::bad_request(format!("A request must have at most {MAX_OPERATIONS} operations"))),
    };
    let mut operations = Vec::new();
    if validated.is_ok() {
        for operation in patch.operations {
            operations.push(operation.prepare(call).await?);
        }
    }
    let transaction = call.transact(|tx| {
        let access = call.authorize_read(tx, target.permission())?;
        let mut user = access.user(id)?.ok_or_else(|| user_not_found(&id.to_string()))?;
        validated.clone()?;
        let realm = call.load_realm(tx)?;
        for operation in &operations {
            user = operation.apply(tx, call, target, &realm, &user)?;
        }
        Ok(())
    });
    transaction.await.map(drop)
}

impl PreparedOperation {
    fn apply(
        &self,
        tx: &mut Tx<'_>,
        call: &AuthenticatedCall,
        target: PatchTarget,
        realm: &StoredRecord<Realms>,
        user: &StoredRecord<Users>,
    ) -> Result<StoredRecord<Users>, HandlerError<IamError>> {
        let id = user.id();
        if self.op == PatchOp::Remove {
            identities::remove(tx, &realm.key, id, &user.row, self.value.extension(), &call.caller)?;
            if self.value.photos.is_some() {
                let photos = Some(user.row.photos.iter().skip(1).cloned().collect());
                let fields = UserPatch { photos, ..UserPatch::default() };
                set_fields(tx, call, realm, id, &fields, ConflictMessages::default())?;
            }
        } else {
            let mut fields = self.value.to_patch(&user.row)?;
            if let PatchTarget::OwnRecord(_) = target {
                fields = require_unchanged_email(fields, &user.row)?;
            }
            if fields != UserPatch::default() {
                let (name, email) = user_name_and_email(&fields);
                let messages = ConflictMessages {
                    name_taken: format!("Username {name} already bound to another user"),
                    email_taken: format!("Email {email} already bound to another user"),
                };
                let changed = set_fields(tx, call, realm, id, &fields, messages)?;
                if let Some(password) = &self.password {
                    password.set(tx, call, realm, &changed)?;
                }
            } else if let Some(password) = &self.password {
                password.set(tx, call, realm, user)?;
            }
            self.identities.add(tx, &realm.key, id, &call.caller)?;
        }
        // Reload the user, so that later operations see this one's changes.
        Ok(call.authorize_read(tx, target.permission())?.user(id)?.ok_or_else(|| user_not_found(&id.to_string()))?)
    }
}
