//! Creates one-time links.

use std::time::Duration;

use raft_store_core::{AbortError, Read, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::record::{LinkKind, OneTimeLink, OneTimeLinks};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::authentication::password::{self, LocalPasswordError};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::text::mailbox;
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::user;
use crate::{TxResult, fail};

/// The maximum lifetime of a link for a user who has a password. See [`LinkKind::max_lifetime`].
pub const MAX_LIFETIME: Duration = Duration::from_secs(3600);

/// An error from creating a one-time link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateLinkError {
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The user is not active, so no link would work.
    #[error("the user is not active")]
    UserInactive,
    /// The user's identity source allows no local password.
    #[error(transparent)]
    LocalPasswordForbidden(#[from] LocalPasswordError),
    /// The lifetime is too long or too short.
    #[error("the lifetime of a link must be between one second and one hour, or up to seven days for a new account")]
    InvalidLifetime,
    /// A link with this token already exists.
    #[error("a link with this token already exists")]
    AlreadyExists,
}

impl ClassifiedError for CreateLinkError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::UserInactive => (ErrorClass::Conflict, "inactive"),
            Self::LocalPasswordForbidden(error) => error.kind(),
            Self::InvalidLifetime => (ErrorClass::Invalid, "invalid-lifetime"),
            Self::AlreadyExists => (ErrorClass::AlreadyExists, "exists"),
        }
    }
}

/// A newly created link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CreatedLink {
    /// When the link expires.
    pub expires_at: Timestamp,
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
    hash: TokenHash,
    lifetime: Duration,
    caller: &Caller,
) -> TxResult<CreatedLink, CreateLinkError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(user))?;
    if lifetime > kind.max_lifetime() || lifetime < Duration::from_secs(1) {
        return fail(CreateLinkError::InvalidLifetime);
    }
    let Some(account) = user::get(tx, realm, user)? else { return fail(CreateLinkError::UserNotFound) };
    if access_blocker::find(tx, &account, AccessMethod::OneTimeLink)?.is_some() {
        return fail(CreateLinkError::UserInactive);
    }
    if password::find_forbidding_source(tx, &account)?.is_some() {
        return fail(LocalPasswordError.into());
    }
    let expires_at = tx.now().plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX));
    let row = OneTimeLink {
        user: user.0.to_vec(),
        kind: kind.stored(),
        created_ms: tx.now().0,
        expires_ms: expires_at.0,
        created_revision: tx.revision().0,
        mailbox_digest: match kind {
            LinkKind::NewAccount | LinkKind::ForgottenPassword => {
                account.row.primary_email().map_or_else(Vec::new, |email| mailbox::digest(&email.value))
            }
            LinkKind::FirstAdministrator | LinkKind::SetPassword => Vec::new(),
        },
    };
    if tx.insert::<OneTimeLinks>((realm.clone(), hash), row)?.is_err() {
        return fail(CreateLinkError::AlreadyExists);
    }
    let changes = json!({"kind": kind.name(), "expires_ms": expires_at.0});
    write_access.record_event(tx, "link.create", &user.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(CreatedLink { expires_at })))
}

/// Writes as much as [`create`] does, but for no user, so the link never works. This keeps the duration of a request
/// from revealing whether an account exists.
///
/// # Errors
/// When storage fails.
pub fn create_decoy(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    kind: LinkKind,
    hash: TokenHash,
    lifetime: Duration,
    caller: &Caller,
) -> Result<(), AbortError> {
    let expires_ms = tx.now().plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX)).0;
    let row = OneTimeLink { user: vec![0; 16], kind: kind.stored(), expires_ms, ..OneTimeLink::default() };
    // If the key is taken, there is nothing to hide.
    let _ = tx.insert::<OneTimeLinks>((realm.clone(), hash), row)?;
    WriteAccess::from_verified_secret(realm, caller).record_event(
        tx,
        "link.create",
        "unknown",
        json!({"kind": kind.name()}),
    )
}
