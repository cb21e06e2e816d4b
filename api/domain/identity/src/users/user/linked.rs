//! The identities that a user can sign in with besides a password: certificates, SSH keys and accounts at other
//! providers. Each belongs to at most one user.

use raft_store_core::{Abort, Index as _, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::certificate::{CertificateFault, CertificateIdentity};
use super::create::ERASED;
use super::fields::{self, InvalidUser, limits};
use super::lookup;
use super::parts::{Certificate, LinkedIdentity, Provenance, SshKey};
use super::record::{User, UserByLinkedIdentity, Users};
use super::ssh_key::{PublicKey, SshKeyFault};
use super::update::write;
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::{Decided, erasure, refuse};

/// The kind of an identity that can be linked to a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdentityKind {
    /// An X.509 certificate.
    Certificate,
    /// An SSH key.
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
    const fn of_linked(kind: i32) -> Option<Self> {
        match kind {
            LinkedIdentity::OIDC => Some(Self::OpenIdConnect),
            LinkedIdentity::SAML => Some(Self::Saml),
            _ => None,
        }
    }
}

/// A certificate to add.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCertificate {
    /// The certificate's subject and issuer, and its PEM text if known.
    pub identity: CertificateIdentity,
    /// Label shown to users; at most [`limits::IDENTITY_LABEL`] characters.
    pub label: String,
    /// Whether it becomes the user's primary certificate; the first one always does.
    pub primary: bool,
}

/// An SSH key to add.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSshKey {
    /// The key.
    pub key: PublicKey,
    /// Label shown to users; at most [`limits::IDENTITY_LABEL`] characters.
    pub label: String,
    /// Whether it becomes the user's primary key; the first one always does.
    pub primary: bool,
}

/// An error from linking an identity to a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// Another user has this identity. The error does not reveal which user.
    #[error("another account has this identity")]
    Taken(IdentityKind),
    /// The identity belonged to an erased user.
    #[error("this certificate, key or account {}", ERASED)]
    Erased(IdentityKind),
    /// The user already has [`limits::IDENTITIES`] identities of this kind.
    #[error("a user can have at most {} identities of each kind", limits::IDENTITIES)]
    TooMany(IdentityKind),
    /// The certificate is invalid.
    #[error(transparent)]
    Certificate(#[from] CertificateFault),
    /// The SSH key is invalid.
    #[error(transparent)]
    SshKey(#[from] SshKeyFault),
    /// A field has an invalid value.
    #[error(transparent)]
    Invalid(#[from] InvalidUser),
}

impl Refusal for LinkError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-user"),
            Self::Taken(_) => (Class::Taken, "identity-taken"),
            Self::Erased(_) => (Class::Taken, "erased"),
            Self::TooMany(_) | Self::Certificate(_) | Self::SshKey(_) => (Class::Invalid, "invalid-user"),
            Self::Invalid(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// An error from unlinking an identity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnlinkError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The user does not have this identity.
    #[error("the user does not have this identity")]
    NotTheirs,
}

impl Refusal for UnlinkError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-user"),
            Self::NotTheirs => (Class::NotFound, "no-such-identity"),
        }
    }
}

/// Adds a certificate. If the user already has it, updates its label, and makes it primary if `new` asks for that.
///
/// # Errors
/// Returns [`LinkError`] as the inner error, in which case nothing is written.
pub fn add_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &NewCertificate,
    provenance: Provenance,
    caller: &Caller,
) -> Decided<Stored<Users>, LinkError> {
    let allowed = access::may(tx, realm, caller, Right::LinkCertificate(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(LinkError::NotFound) };
    if let Err(invalid) = fields::text("certificates.display", &new.label, limits::IDENTITY_LABEL) {
        return refuse(invalid.into());
    }
    let mut row = stored.row.clone();
    let now = tx.now().0;
    let known = row.certificates.iter_mut().find(|one| new.identity.is_of(one));
    let primary = new.primary || known.as_ref().map_or(stored.row.certificates.is_empty(), |known| known.primary);
    if let Some(known) = known {
        known.label.clone_from(&new.label);
        known.primary = primary;
        if !new.identity.pem.is_empty() {
            known.pem.clone_from(&new.identity.pem);
        }
    } else {
        let usual = new.identity.usual();
        row.certificates.push(Certificate {
            subject: usual.subject.as_str().to_owned(),
            issuer: usual.issuer.as_str().to_owned(),
            label: new.label.clone(),
            pem: new.identity.pem.clone(),
            primary,
            created_ms: now,
            modified_ms: now,
            provenance: provenance.stored(),
        });
    }
    if primary {
        for other in row.certificates.iter_mut().filter(|one| !new.identity.is_of(one)) {
            other.primary = false;
        }
    }
    for (one, before) in row.certificates.iter_mut().zip(&stored.row.certificates) {
        if one != before {
            one.modified_ms = now;
        }
    }
    let count = row.certificates.len();
    added(tx, stored, row, count, IdentityKind::Certificate, &allowed)
}

/// Adds an SSH key. If the user already has it, updates its label, and makes it primary if `new` asks for that.
///
/// # Errors
/// Returns [`LinkError`] as the inner error, in which case nothing is written.
pub fn add_ssh_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &NewSshKey,
    provenance: Provenance,
    caller: &Caller,
) -> Decided<Stored<Users>, LinkError> {
    let allowed = access::may(tx, realm, caller, Right::ChangeLinks(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(LinkError::NotFound) };
    if let Err(invalid) = fields::text("sshKeys.display", &new.label, limits::IDENTITY_LABEL) {
        return refuse(invalid.into());
    }
    let mut row = stored.row.clone();
    let now = tx.now().0;
    let fingerprint = new.key.fingerprint();
    let known = row.ssh_keys.iter_mut().find(|one| one.fingerprint == fingerprint);
    let primary = new.primary || known.as_ref().map_or(stored.row.ssh_keys.is_empty(), |known| known.primary);
    if let Some(known) = known {
        known.label.clone_from(&new.label);
        known.primary = primary;
    } else {
        access::may_add_credential(tx, realm, caller, id)?;
        row.ssh_keys.push(SshKey {
            value: new.key.as_str().to_owned(),
            fingerprint: fingerprint.to_owned(),
            label: new.label.clone(),
            primary,
            created_ms: now,
            modified_ms: now,
            provenance: provenance.stored(),
        });
    }
    if primary {
        for other in row.ssh_keys.iter_mut().filter(|one| one.fingerprint != fingerprint) {
            other.primary = false;
        }
    }
    for (one, before) in row.ssh_keys.iter_mut().zip(&stored.row.ssh_keys) {
        if one != before {
            one.modified_ms = now;
        }
    }
    let count = row.ssh_keys.len();
    added(tx, stored, row, count, IdentityKind::SshKey, &allowed)
}

/// Links an identity at another provider, unless the user already has it. The time and provenance in `new` are ignored.
///
/// # Errors
/// Returns [`LinkError`] as the inner error, in which case nothing is written.
pub fn link_identity(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    new: &LinkedIdentity,
    provenance: Provenance,
    caller: &Caller,
) -> Decided<Stored<Users>, LinkError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(LinkError::NotFound) };
    let Some(kind) = IdentityKind::of_linked(new.kind) else {
        return refuse(InvalidUser { field: "linked.kind", why: "is neither oidc nor saml" }.into());
    };
    for (field, value) in [("linked.issuer", &new.issuer), ("linked.subject", &new.subject)] {
        if let Err(invalid) = fields::text(field, value, limits::IDENTITY) {
            return refuse(invalid.into());
        }
        if value.is_empty() {
            return refuse(InvalidUser { field, why: "must not be empty" }.into());
        }
    }
    let mut row = stored.row.clone();
    if !row.linked.iter().any(|one| one.identity() == new.identity()) {
        let created_ms = tx.now().0;
        row.linked.push(LinkedIdentity { created_ms, provenance: provenance.stored(), ..new.clone() });
    }
    let count = row.linked.iter().filter(|one| one.kind == new.kind).count();
    added(tx, stored, row, count, kind, &allowed)
}

fn added(
    tx: &mut Tx<'_>,
    stored: Stored<Users>,
    row: User,
    count: usize,
    kind: IdentityKind,
    allowed: &Allowed<'_>,
) -> Decided<Stored<Users>, LinkError> {
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if count > limits::IDENTITIES {
        return refuse(LinkError::TooMany(kind));
    }
    let (realm, id) = &stored.key;
    let (before, now) =
        (UserByLinkedIdentity::keys(&stored.key, &stored.row), UserByLinkedIdentity::keys(&stored.key, &row));
    for (_, kind_byte, first, second) in now.into_iter().filter(|key| !before.contains(key)) {
        if erasure::is_identity_of_erased(tx, realm, &(kind_byte, first, second))? {
            return refuse(LinkError::Erased(kind));
        }
    }
    let id = *id;
    match write(tx, stored.key, row)? {
        Some(stored) => {
            let changes = json!({ "kind": kind.name() });
            allowed.record(tx, "user.link_identity", &id.to_string(), changes)?;
            Ok(TxDecision::Commit(Ok(stored)))
        }
        None => refuse(LinkError::Taken(kind)),
    }
}

/// Removes the certificate with this subject and issuer. If it was the primary one, the first of the others becomes
/// primary.
///
/// # Errors
/// Returns [`UnlinkError`] as the inner error, in which case nothing is written.
pub fn remove_certificate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &CertificateIdentity,
    caller: &Caller,
) -> Decided<Stored<Users>, UnlinkError> {
    removed(tx, realm, id, IdentityKind::Certificate, caller, |row| {
        row.certificates.retain(|one| !identity.is_of(one));
        if !row.certificates.iter().any(|one| one.primary)
            && let Some(first) = row.certificates.first_mut()
        {
            first.primary = true;
        }
    })
}

/// Removes the SSH key with this fingerprint. If it was the primary one, the first of the others becomes primary.
///
/// # Errors
/// Returns [`UnlinkError`] as the inner error, in which case nothing is written.
pub fn remove_ssh_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    fingerprint: &str,
    caller: &Caller,
) -> Decided<Stored<Users>, UnlinkError> {
    removed(tx, realm, id, IdentityKind::SshKey, caller, |row| {
        row.ssh_keys.retain(|one| one.fingerprint != fingerprint);
        if !row.ssh_keys.iter().any(|one| one.primary)
            && let Some(first) = row.ssh_keys.first_mut()
        {
            first.primary = true;
        }
    })
}

/// Removes a link to an identity at another provider.
///
/// # Errors
/// Returns [`UnlinkError`] as the inner error, in which case nothing is written.
pub fn unlink_identity(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    identity: &LinkedIdentity,
    caller: &Caller,
) -> Decided<Stored<Users>, UnlinkError> {
    let kind = IdentityKind::of_linked(identity.kind).unwrap_or(IdentityKind::OpenIdConnect);
    removed(tx, realm, id, kind, caller, |row| row.linked.retain(|one| one.identity() != identity.identity()))
}

fn removed(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    kind: IdentityKind,
    caller: &Caller,
    remove: impl FnOnce(&mut User),
) -> Decided<Stored<Users>, UnlinkError> {
    let allowed = access::may(tx, realm, caller, Right::ChangeLinks(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(UnlinkError::NotFound) };
    let mut row = stored.row.clone();
    remove(&mut row);
    if row == stored.row {
        return refuse(UnlinkError::NotTheirs);
    }
    allowed.record(tx, "user.unlink_identity", &id.to_string(), json!({ "kind": kind.name() }))?;
    match write(tx, stored.key, row)? {
        Some(stored) => Ok(TxDecision::Commit(Ok(stored))),
        // Cannot happen: nothing was added that another user could have.
        None => Err(Abort::corrupt("user index")),
    }
}
