//! `PATCH` of a user, by a provisioning caller or by the user themselves.

use raft_store_core::{Stored, Tx};
use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::realm::Realms;
use woad_identity::step::Stop;
use woad_identity::text::fold;
use woad_identity::user::{self, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_identity::{DomainError, UserId};
use woad_scim_resources::limits::MAX_OPERATIONS;

use super::identities::{self, Identities};
use super::not_found;
use super::password::NewPassword;
use super::sent::SentPerson;
use crate::operation::MemberCall;
use crate::scim::Op;

/// The changes to a user. `path` is ignored if present.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(in crate::scim) struct PersonPatch {
    /// The operations. Unlike in the standard, this member's name is in lower case.
    #[serde(alias = "Operations")]
    operations: Vec<PersonOperation>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct PersonOperation {
    op: Op,
    /// A partial user.
    #[serde(default)]
    value: SentPerson,
}

/// The record that is patched, and in which capacity.
#[derive(Clone, Copy, Debug)]
pub(in crate::scim) enum Whose {
    /// Any user's record, changed by a caller who provisions users.
    Anybody(UserId),
    /// The caller's own record: name, picture, postal address, SSH keys, and removal of linked accounts.
    Own(UserId),
}

/// An operation with the validation and password hashing that are done before the transaction.
struct Prepared {
    op: Op,
    value: SentPerson,
    identities: Identities,
    password: Option<NewPassword>,
}

impl Whose {
    const fn right(self) -> Right {
        match self {
            Self::Anybody(_) => Right::Provision,
            Self::Own(id) => Right::ChangeProfile(id),
        }
    }
}

/// The extent to which users may change a part of their own record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Own {
    No,
    /// Users may only send the current value, as forms do.
    Same,
    /// Users may only remove it.
    Removed,
    Yes,
}

/// INDIGO IAM's name for changing the email address.
const NEW_EMAIL: &str = "Replace user email";

fn not_supported(what: &str) -> IamError {
    IamError::bad(format!("{what} not supported"))
}

/// Checks that the email address is the user's current one, and removes it from the patch.
fn with_same_email(fields: UserPatch, before: &User) -> Result<UserPatch, IamError> {
    let new = fields.emails.iter().flatten().next().map(|email| fold::email(&email.value));
    if new.is_some() && new != before.primary_email().map(|email| fold::email(&email.value)) {
        return Err(not_supported(NEW_EMAIL));
    }
    Ok(UserPatch { emails: None, ..fields })
}

impl PersonOperation {
    /// Rejects an operation that contains no field, or a field that it cannot change.
    fn check(&self, whose: Whose) -> Result<(), IamError> {
        let (value, more) = (&self.value, self.value.extension());
        let name = value.name.as_ref();
        let emails = value.emails.as_ref().is_some_and(|emails| !emails.is_empty());
        // Each row: whether the field is present, INDIGO IAM's name for the change, whether it can be removed, and
        // self-service access.
        let parts = [
            (name.is_some_and(|name| name.given_name.is_some()), "Replace user given name", false, Own::Yes),
            (name.is_some_and(|name| name.family_name.is_some()), "Replace user family name", false, Own::Yes),
            (value.photos.is_some(), "Replace user picture", true, Own::Yes),
            (value.addresses.is_some(), "Replace user address", false, Own::Yes),
            (emails, NEW_EMAIL, false, Own::Same),
            (value.password.is_some(), "Replace user password", false, Own::No),
            (value.user_name.is_some(), "Replace user username", false, Own::No),
            (value.active.is_some(), "Replace user active status", false, Own::No),
            (more.service_account().is_some(), "Replace user service account status", false, Own::No),
            (more.affiliation().is_some(), "Replace user affiliation", false, Own::No),
            (more.ssh_keys.is_some(), "Add ssh key to user", true, Own::Yes),
            (more.oidc_ids.is_some(), "Add OpenID Connect account to user", true, Own::Removed),
            (more.saml_ids.is_some(), "Add SAML account to user", true, Own::Removed),
            (more.certificates.is_some(), "Add x509 certificate to user", true, Own::No),
        ];
        let removes = self.op == Op::Remove;
        let named = || parts.iter().filter(|(is_named, ..)| *is_named);
        let is_own = |own: Own| matches!(own, Own::Yes | Own::Same) || (own == Own::Removed && removes);
        if let Whose::Own(_) = whose
            && let Some((_, what, ..)) = named().find(|(.., own)| !is_own(*own))
        {
            return Err(not_supported(what));
        }
        if named().next().is_some() && named().all(|(_, _, removable, _)| *removable || !removes) {
            return Ok(());
        }
        let op = match self.op {
            Op::Add => "add",
            Op::Remove => "remove",
            Op::Replace => "replace",
        };
        Err(IamError::bad(format!("{op} operation not supported")))
    }

    async fn prepared(self, call: &MemberCall) -> Result<Prepared, IamError> {
        let password = if self.op == Op::Remove { None } else { self.value.password.as_ref() };
        let password = NewPassword::of(call, password).await?;
        let identities =
            if self.op == Op::Remove { Identities::default() } else { Identities::to_add(self.value.extension())? };
        Ok(Prepared { op: self.op, value: self.value, identities, password })
    }
}

/// Updates a user's fields, reporting a conflicting user name or email address with the given INDIGO IAM message.
pub(super) fn set_fields(
    tx: &mut Tx<'_>,
    call: &MemberCall,
    realm: &Stored<Realms>,
    id: UserId,
    fields: &UserPatch,
    (name, email): (String, String),
) -> Result<Stored<Users>, Stop<IamError>> {
    let by = if call.caller.person() == Some(id) { Provenance::Themselves } else { Provenance::Provisioning };
    match user::update(tx, realm, id, fields, None, by, &call.caller)?.into_inner() {
        Ok(changed) => Ok(changed),
        Err(UpdateUserError::NotFound) => Err(not_found(&id.to_string()).into()),
        Err(UpdateUserError::NameTaken) => Err(IamError::conflict(name).into()),
        Err(UpdateUserError::EmailTaken) => Err(IamError::conflict(email).into()),
        Err(other) => Err(IamError::from(DomainError::from(other)).into()),
    }
}

/// Returns the messages for a user name and an email address that belong to another user, when a user is replaced.
pub(super) fn taken_words(fields: &UserPatch) -> (String, String) {
    let (name, email) = named(fields);
    (
        format!("username {name} already assigned to another user"),
        format!("email {email} already assigned to another user"),
    )
}

fn named(fields: &UserPatch) -> (String, String) {
    let email = fields.emails.iter().flatten().next().map(|email| email.value.clone()).unwrap_or_default();
    (fields.user_name.clone().unwrap_or_default(), email)
}

/// Applies all operations to a user atomically.
pub(in crate::scim) async fn change(call: &MemberCall, whose: Whose, patch: PersonPatch) -> Result<(), IamError> {
    let (Whose::Anybody(id) | Whose::Own(id)) = whose;
    let checked = match patch.operations.len() {
        0 => Err(IamError::bad("Invalid Scim Patch Request: [scimUserPatchRequest.operations : must not be empty]")),
        1..=MAX_OPERATIONS => patch.operations.iter().try_for_each(|operation| operation.check(whose)),
        _ => Err(IamError::bad(format!("A request has at most {MAX_OPERATIONS} operations"))),
    };
    let mut operations = Vec::new();
    if checked.is_ok() {
        for operation in patch.operations {
            operations.push(operation.prepared(call).await?);
        }
    }
    let done = call.transact(|tx| {
        let seen = call.see(tx, whose.right())?;
        let mut person = seen.user(id)?.ok_or_else(|| not_found(&id.to_string()))?;
        checked.clone()?;
        let realm = call.realm(tx)?;
        for operation in &operations {
            person = operation.apply(tx, call, whose, &realm, &person)?;
        }
        Ok(())
    });
    done.await.map(drop)
}

impl Prepared {
    fn apply(
        &self,
        tx: &mut Tx<'_>,
        call: &MemberCall,
        whose: Whose,
        realm: &Stored<Realms>,
        person: &Stored<Users>,
    ) -> Result<Stored<Users>, Stop<IamError>> {
        let id = person.key.1;
        if self.op == Op::Remove {
            identities::remove(tx, (&realm.key, id), &person.row, self.value.extension(), &call.caller)?;
            if self.value.photos.is_some() {
                let photos = Some(person.row.photos.iter().skip(1).cloned().collect());
                let fields = UserPatch { photos, ..UserPatch::default() };
                set_fields(tx, call, realm, id, &fields, Default::default())?;
            }
        } else {
            let mut fields = self.value.fields(&person.row)?;
            if let Whose::Own(_) = whose {
                fields = with_same_email(fields, &person.row)?;
            }
            if fields != UserPatch::default() {
                let (name, email) = named(&fields);
                let words = (
                    format!("Username {name} already bound to another user"),
                    format!("Email {email} already bound to another user"),
                );
                let changed = set_fields(tx, call, realm, id, &fields, words)?;
                if let Some(password) = &self.password {
                    password.set(tx, call, realm, &changed)?;
                }
            } else if let Some(password) = &self.password {
                password.set(tx, call, realm, person)?;
            }
            self.identities.add(tx, &realm.key, id, &call.caller)?;
        }
        // Reload the user, so that later operations see this one's changes.
        Ok(call.see(tx, whose.right())?.user(id)?.ok_or_else(|| not_found(&id.to_string()))?)
    }
}
