//! Making a one-time link.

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

/// The longest lifetime of a link for somebody who has a password: see [`LinkKind::longest`].
pub const MAX_LIFETIME: Duration = Duration::from_secs(3600);

/// Why no link was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateLinkError {
    /// There is no such user.
    #[error("no such user")]
    NoSuchUser,
    /// The user is not active, so that no link would work.
    #[error("the user is not active")]
    Inactive,
    /// The user's identity source allows no local password.
    #[error(transparent)]
    Forbidden(#[from] LocalPasswordError),
    /// The lifetime is too long or too short.
    #[error("a link lives between one second and one hour, that to a new account seven days")]
    Lifetime,
    /// A link of this token exists.
    #[error("a link of this token exists")]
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

/// A link that was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkMade {
    /// When it ends.
    pub expires: Timestamp,
}

/// Makes a link that is stored under the hash of a fresh token, and lives for the given time. It ends early with
/// everything else that is ended for the user: by suspension, or when the user sets a password by another link.
///
/// # Errors
/// Inner: see [`CreateLinkError`]; nothing is written then.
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

/// Writes as much as [`create`] does, for nobody: the link never works. So the time that a request takes does not tell whether
/// somebody is a member.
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
    // Taken: then there is nothing to hide.
    let _ = tx.insert::<OneTimeLinks>((realm.clone(), hash), row)?;
    Allowed::proven(realm, caller).record(tx, "link.create", "unknown", json!({"kind": kind.name()}))
}
