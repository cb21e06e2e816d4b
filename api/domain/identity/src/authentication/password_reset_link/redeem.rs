//! Validates and redeems one-time links.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{LinkKind, OneTimeLinks};
use crate::access::{Caller, WriteAccess};
use crate::authentication::factor;
use crate::authentication::password::{self, PasswordHash};
use crate::authentication::signin;
use crate::ids::{RealmId, UserId};
use crate::mutant::Mutant;
use crate::opaque_token::TokenHash;
use crate::realms::realm::RealmNotBefore;
use crate::text::mailbox;
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::user::{self, UserNotBefore, Users};
use crate::{RecordKey as _, TxResult, fail, restore};

/// The link does not exist or is no longer valid. Callers cannot tell which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the link is unknown, already used or expired")]
pub struct InvalidLinkError;

/// A link that is valid in the state from which it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveLink {
    /// The link's purpose.
    pub kind: LinkKind,
    /// The user whose password the link sets.
    pub user: StoredRecord<Users>,
}

impl LiveLink {
    /// Returns whether the user has neither a password nor a second factor yet.
    ///
    /// # Errors
    /// When storage fails.
    pub fn sets_first_credential(&self, read: &dyn Read) -> Result<bool, AbortError> {
        let (realm, user) = &self.user.key;
        Ok(read.get::<password::Passwords>(&self.user.key)?.is_none() && factor::get(read, realm, *user)?.is_empty())
    }
}

/// Validates a link without consuming it, because programs such as email scanners open links before users do.
///
/// # Errors
/// Inner error: [`InvalidLinkError`]. Outer error: when storage fails.
pub fn validate(
    read: &dyn Read,
    realm: &RealmId,
    hash: &TokenHash,
) -> Result<Result<LiveLink, InvalidLinkError>, AbortError> {
    let Some(StoredRecord { row, .. }) = read.get::<OneTimeLinks>(&(realm.clone(), *hash))? else {
        return Ok(Err(InvalidLinkError));
    };
    let id = row.user()?;
    if !restore::is_revision_retained(read, Revision(row.created_revision))? {
        return Ok(Err(InvalidLinkError));
    }
    let is_revoked =
        |marker: Option<Revision>| marker.is_some_and(|not_before| Revision(row.created_revision) < not_before);
    if is_revoked(read.marker::<RealmNotBefore>(realm)?)
        || is_revoked(read.marker::<UserNotBefore>(&(realm.clone(), id))?)
    {
        return Ok(Err(InvalidLinkError));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(InvalidLinkError)) };
    if access_blocker::find(read, &user, AccessMethod::OneTimeLink)?.is_some()
        || password::find_forbidding_source(read, &user)?.is_some()
    {
        return Ok(Err(InvalidLinkError));
    }
    if !row.mailbox_digest.is_empty()
        && !Mutant::LinkOutlivesAddress.is_active()
        && !user.row.emails.iter().any(|email| mailbox::digest(&email.value) == row.mailbox_digest)
    {
        return Ok(Err(InvalidLinkError));
    }
    let kind = row.kind()?;
    if kind == LinkKind::NewAccount && password::load_hash(read, realm, id)?.is_some() {
        return Ok(Err(InvalidLinkError));
    }
    Ok(Ok(LiveLink { kind, user }))
}

/// Consumes a link and sets the password, which revokes the user's sessions, refresh families and tokens, and all their
/// other links. If a link is used twice concurrently, only one use succeeds. Returns the user whose password was set.
///
/// # Errors
/// Inner error: [`InvalidLinkError`].
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    hash: &TokenHash,
    new_hash: &PasswordHash,
    caller: &Caller,
) -> TxResult<UserId, InvalidLinkError> {
    let link = match validate(tx, realm, hash)? {
        Ok(link) => link,
        Err(error) => return fail(error),
    };
    let user = link.user.id();
    let link_key = (realm.clone(), *hash);
    let mailbox_digest = tx.get::<OneTimeLinks>(&link_key)?.map_or_default(|stored| stored.row.mailbox_digest);
    tx.delete::<OneTimeLinks>(&link_key)?;
    let caller = caller.as_user(user);
    let write_access = WriteAccess::from_verified_secret(realm, &caller);
    write_access.record_event(tx, "link.redeem", &user.to_string(), json!({"kind": link.kind.name()}))?;
    user::mark_email_verified(tx, realm, user, |address| mailbox::digest(address) == mailbox_digest, &write_access)?;
    signin::reset_account_counter(tx, realm, user)?;
    password::change(tx, realm, user, new_hash, &write_access)?;
    Ok(TxDecision::Commit(Ok(user)))
}
