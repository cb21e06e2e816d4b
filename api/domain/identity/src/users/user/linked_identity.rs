//! Links and unlinks accounts at other providers. Certificates and SSH keys are also identities, and share the errors
//! and the last step of these operations. Each identity belongs to at most one user.

use raft_store_core::{AbortError, Index as _, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::certificate_identity::CertificateError;
use super::create::ERASED_MESSAGE;
use super::equivalent_identity::find_by_equivalent_identity;
use super::lookup;
use super::parts::{LinkedIdentity, Provenance};
use super::record::{User, UserByLinkedIdentity, Users};
use super::ssh_public_key::SshKeyError;
use super::update::write;
use super::validation::{self, InvalidUserError, limits};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::erasure;
use crate::{TxResult, fail};

/// The kind of an identity that can be linked to a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdentityKind {
    /// An X.509 certificate.
    Certificate,
    /// An SSH public key.
    SshKey,
    /// An account at an `OpenID` provider.
    OpenIdConnect,
    /// An account at a SAML identity provider.
    Saml,
}

impl IdentityKind {
    const fn name(self) -> &'static str {
        match self {
            Self::Certificate => "certificate",
            Self::SshKey => "ssh_key",
            Self::OpenIdConnect => "oidc",
            Self::Saml => "saml",
        }
    }

    /// Returns the kind that has this number in [`LinkedIdentity::kind`].
    pub(crate) const fn from_linked_kind(kind: i32) -> Option<Self> {
        match kind {
            LinkedIdentity::OIDC => Some(Self::OpenIdConnect),
            LinkedIdentity::SAML => Some(Self::Saml),
            _ => None,
        }
    }
}

/// An error from linking an identity to a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkIdentityError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// Another user has this identity, or an equivalent one. The error does not reveal which user.
    #[error("another account has this identity{hint}", hint = if *.0 == IdentityKind::Saml { ", in this or another spelling" } else { "" })]
    Taken(IdentityKind),
    /// The identity belonged to an erased user.
    #[error("this certificate, key or account {}", ERASED_MESSAGE)]
    Erased(IdentityKind),
    /// The user already has [`limits::IDENTITIES`] identities of this kind.
    #[error("a user can have at most {} identities of each kind", limits::IDENTITIES)]
    TooMany(IdentityKind),
    /// The certificate is invalid.
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    /// The SSH key is invalid.
    #[error(transparent)]
    SshKey(#[from] SshKeyError),
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidUserError),
}

impl ClassifiedError for LinkIdentityError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::Taken(_) => (ErrorClass::AlreadyExists, "identity-taken"),
            Self::Erased(_) => (ErrorClass::AlreadyExists, "erased"),
            Self::TooMany(_) | Self::Certificate(_) | Self::SshKey(_) => (ErrorClass::Invalid, "invalid-user"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// An error from unlinking an identity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnlinkIdentityError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The user does not have this identity.
    #[error("the user does not have this identity")]
    NotLinked,
}

impl ClassifiedError for UnlinkIdentityError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::NotLinked => (ErrorClass::NotFound, "no-such-identity"),
        }
    }
}

/// Links an identity at another provider, unless the user already has it. The time and provenance in `new` are ignored.
///
/// # Errors
/// Returns [`LinkIdentityError`] as the inner error, in which case nothing is written.
pub fn link_identity(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &LinkedIdentity,
    provenance: Provenance,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(id))?;
    access::deny_skipped_factor(tx, realm, caller, id)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(LinkIdentityError::NotFound) };
    let Some(kind) = IdentityKind::from_linked_kind(new.kind) else {
        return fail(InvalidUserError { field: "linked.kind", reason: "must be oidc or saml" }.into());
    };
    for (field, value) in [("linked.issuer", &new.issuer), ("linked.subject", &new.subject)] {
        if let Err(invalid) = validation::check_text(field, value, limits::IDENTITY) {
            return fail(invalid.into());
        }
        if value.is_empty() {
            return fail(InvalidUserError { field, reason: "must not be empty" }.into());
        }
    }
    let mut row = stored.row.clone();
    if !row.linked.iter().any(|linked| linked.identity_key() == new.identity_key()) {
        // The new spelling would divert sign-ins from the other account. An import keeps such pairs, and a sign-in has
        // already resolved them. The read is unguarded: concurrent links at worst create a pair for the report.
        if matches!(provenance, Provenance::Administrator | Provenance::Provisioning)
            && find_by_equivalent_identity(tx.unguarded(), realm, new)?
                .iter()
                .any(|(user, stored)| user.key.1 != id && stored.identity_key() != new.identity_key())
        {
            return fail(LinkIdentityError::Taken(kind));
        }
        let created_ms = tx.now().0;
        row.linked.push(LinkedIdentity { created_ms, provenance: provenance.to_stored(), ..new.clone() });
    }
    let count = row.linked.iter().filter(|linked| linked.kind == new.kind).count();
    commit_link(tx, stored, row, count, kind, &write_access)
}

pub(super) fn commit_link(
    tx: &mut Tx<'_>,
    stored: StoredRecord<Users>,
    row: User,
    count: usize,
    kind: IdentityKind,
    write_access: &WriteAccess<'_>,
) -> TxResult<StoredRecord<Users>, LinkIdentityError> {
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if count > limits::IDENTITIES {
        return fail(LinkIdentityError::TooMany(kind));
    }
    let (realm, id) = &stored.key;
    let before = UserByLinkedIdentity::keys(&stored.key, &stored.row);
    let now = UserByLinkedIdentity::keys(&stored.key, &row);
    let is_existing = now.iter().all(|key| before.contains(key));
    for (_, kind_byte, first, second) in now.into_iter().filter(|key| !before.contains(key)) {
        if erasure::is_identity_of_erased(tx, realm, &(kind_byte, first, second))? {
            return fail(LinkIdentityError::Erased(kind));
        }
    }
    let id = *id;
    match write(tx, stored.key, row)? {
        Some(stored) => {
            let changes = match kind {
                IdentityKind::Certificate if is_existing => json!({ "kind": kind.name(), "existing": true }),
                _ => json!({ "kind": kind.name() }),
            };
            write_access.record_event(tx, "user.link_identity", &id.to_string(), changes)?;
            Ok(TxDecision::Commit(Ok(stored)))
        }
        None => fail(LinkIdentityError::Taken(kind)),
    }
}

/// Removes a link to an identity at another provider.
///
/// # Errors
/// Returns [`UnlinkIdentityError`] as the inner error, in which case nothing is written.
pub fn unlink_identity(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &LinkedIdentity,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UnlinkIdentityError> {
    let kind = IdentityKind::from_linked_kind(identity.kind).unwrap_or(IdentityKind::OpenIdConnect);
    unlink_with(tx, realm, id, kind, caller, |row| {
        row.linked.retain(|linked| linked.identity_key() != identity.identity_key());
    })
}

pub(super) fn unlink_with(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    kind: IdentityKind,
    caller: &Caller,
    remove: impl FnOnce(&mut User),
) -> TxResult<StoredRecord<Users>, UnlinkIdentityError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageLinks(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UnlinkIdentityError::NotFound) };
    let mut row = stored.row.clone();
    remove(&mut row);
    if row == stored.row {
        return fail(UnlinkIdentityError::NotLinked);
    }
    write_access.record_event(tx, "user.unlink_identity", &id.to_string(), json!({ "kind": kind.name() }))?;
    match write(tx, stored.key, row)? {
        Some(stored) => Ok(TxDecision::Commit(Ok(stored))),
        // Cannot happen: nothing was added that another user could have.
        None => Err(AbortError::corrupt("user index")),
    }
}
