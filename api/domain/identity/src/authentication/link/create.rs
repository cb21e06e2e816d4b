//! Creates one-time links.

use std::time::Duration;

use raft_store_core::{Abort, Read, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::record::{LinkKind, OneTimeLink, OneTimeLinks};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::obstacle::{self, Way};
use crate::opaque::TokenHash;
use crate::password::{self, LocalPasswordError};
use crate::text::mailbox;
use crate::{Decided, refuse, user};

/// The maximum lifetime of a link for a user who has a password. See [`LinkKind::longest`].
pub const MAX_LIFETIME: Duration = Duration::from_secs(3600);

/// An error from creating a one-time link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateLinkError {
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The user is not active, so no link would work.
    #[error("the user is not active")]
    Inactive,
    /// The user's identity source allows no local password.
    #[error(transparent)]
    Forbidden(#[from] LocalPasswordError),
    /// The lifetime is too long or too short.
    #[error("the lifetime of a link must be between one second and one hour, or up to seven days for a new account")]
    Lifetime,
    /// A link with this token already exists.
    #[error("a link with this token already exists")]
    Exists,
}

impl Refusal for CreateLinkError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::Inactive => (Class::Conflict, "inactive"),
            Self::Forbidden(error) => error.kind(),
            Self::Lifetime => (Class::Invalid, "invalid-lifetime"),
            Self::Exists => (Class::Taken, "exists"),
        }
    }
}

/// A newly created link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkMade {
    /// When the link expires.
    pub expires: Timestamp,
}

/// Creates a link with the given lifetime, stored under the hash of a fresh token. The link is invalidated early
/// whenever all of the user's access is revoked: by a suspension, or when the user sets a password through another
/// link.
///
/// # Errors
/// Inner error: see [`CreateLinkError`]. Nothing is written in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    kind: LinkKind,
    (hash, lifetime): (TokenHash, Duration),
    caller: &Caller,
) -> Decided<LinkMade, CreateLinkError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if lifetime > kind.longest() || lifetime < Duration::from_secs(1) {
        return refuse(CreateLinkError::Lifetime);
    }
    let Some(person) = user::get(tx, realm, user)? else { return refuse(CreateLinkError::NoSuchUser) };
    if obstacle::between(tx, &person, Way::OneTimeLink)?.is_some() {
        return refuse(CreateLinkError::Inactive);
    }
    if password::forbidden_by(tx, &person)?.is_some() {
        return refuse(LocalPasswordError.into());
    }
    let expires = tx.now().plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX));
    let row = OneTimeLink {
        user: user.0.to_vec(),
        kind: kind.stored(),
        created_ms: tx.now().0,
        expires_ms: expires.0,
        born_revision: tx.revision().0,
        proves: match kind {
            LinkKind::NewAccount | LinkKind::ForgottenPassword => {
                person.row.primary_email().map_or_else(Vec::new, |to| mailbox::digest(&to.value))
            }
            LinkKind::FirstAdministrator | LinkKind::SetPassword => Vec::new(),
        },
    };
    if tx.insert::<OneTimeLinks>((realm.clone(), hash), row)?.is_err() {
        return refuse(CreateLinkError::Exists);
    }
    let changes = json!({"kind": kind.name(), "expires_ms": expires.0});
    allowed.record(tx, "link.create", &user.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(LinkMade { expires })))
}

/// Writes as much as [`create`] does, but for no user, so the link never works. This keeps the duration of a request
/// from revealing whether an account exists.
///
/// # Errors
/// When storage fails.
pub fn pretend(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    kind: LinkKind,
    (hash, lifetime): (TokenHash, Duration),
    caller: &Caller,
) -> Result<(), Abort> {
    let expires_ms = tx.now().plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX)).0;
    let row = OneTimeLink { user: vec![0; 16], kind: kind.stored(), expires_ms, ..OneTimeLink::default() };
    // If the key is taken, there is nothing to hide.
    let _ = tx.insert::<OneTimeLinks>((realm.clone(), hash), row)?;
    Allowed::proven(realm, caller).record(tx, "link.create", "unknown", json!({"kind": kind.name()}))
}
