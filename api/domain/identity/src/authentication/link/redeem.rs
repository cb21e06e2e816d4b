//! Validates and redeems one-time links.

use raft_store_core::{Abort, Read, Revision, Stored, Tx, TxDecision};
use serde_json::json;

use super::record::{LinkKind, OneTimeLinks};
use crate::access::{Allowed, Caller};
use crate::ids::{RealmId, UserId};
use crate::obstacle::{self, Way};
use crate::opaque::TokenHash;
use crate::password::{self, PasswordHash};
use crate::realm::RealmNotBefore;
use crate::signin;
use crate::text::mailbox;
use crate::user::{self, UserNotBefore, Users};
use crate::{Decided, refuse, restore};

/// The link does not exist or is no longer valid. Callers cannot tell which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the link is unknown, already used or expired")]
pub struct NoLink;

/// A link that is valid in the state from which it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveLink {
    /// The link's purpose.
    pub kind: LinkKind,
    /// The user whose password the link sets.
    pub user: Stored<Users>,
}

/// Validates a link without consuming it, because programs such as email scanners open links before users do.
///
/// # Errors
/// Inner error: [`NoLink`]. Outer error: when storage fails.
pub fn look(read: &impl Read, realm: &RealmId, hash: &TokenHash) -> Result<Result<LiveLink, NoLink>, Abort> {
    let Some(Stored { row, .. }) = read.get::<OneTimeLinks>(&(realm.clone(), *hash))? else {
        return Ok(Err(NoLink));
    };
    let id = row.user()?;
    if !restore::counts(read, Revision(row.born_revision))? {
        return Ok(Err(NoLink));
    }
    let ended = |marker: Option<Revision>| marker.is_some_and(|at| Revision(row.born_revision) < at);
    if ended(read.marker::<RealmNotBefore>(realm)?) || ended(read.marker::<UserNotBefore>(&(realm.clone(), id))?) {
        return Ok(Err(NoLink));
    }
    let Some(user) = user::get(read, realm, id)? else { return Ok(Err(NoLink)) };
    if obstacle::between(read, &user, Way::OneTimeLink)?.is_some() || password::forbidden_by(read, &user)?.is_some() {
        return Ok(Err(NoLink));
    }
    if !row.proves.is_empty() && !user.row.emails.iter().any(|email| mailbox::digest(&email.value) == row.proves) {
        return Ok(Err(NoLink));
    }
    let kind = row.kind()?;
    if kind == LinkKind::NewAccount && password::stored(read, realm, id)?.is_some() {
        return Ok(Err(NoLink));
    }
    Ok(Ok(LiveLink { kind, user }))
}

/// Consumes a link and sets the password, which revokes the user's sessions, refresh families and tokens, and all their
/// other links. If a link is used twice concurrently, only one use succeeds. Returns the user whose password was set.
///
/// # Errors
/// Inner error: [`NoLink`].
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    hash: &TokenHash,
    new: &PasswordHash,
    caller: &Caller,
) -> Decided<UserId, NoLink> {
    let link = match look(tx, realm, hash)? {
        Ok(link) => link,
        Err(none) => return refuse(none),
    };
    let user = link.user.key.1;
    let at = (realm.clone(), *hash);
    let proves = tx.get::<OneTimeLinks>(&at)?.map(|stored| stored.row.proves).unwrap_or_default();
    tx.delete::<OneTimeLinks>(&at)?;
    let caller = caller.as_user(user);
    let allowed = Allowed::proven(realm, &caller);
    allowed.record(tx, "link.redeem", &user.to_string(), json!({"kind": link.kind.name()}))?;
    user::prove_address(tx, realm, user, |address| mailbox::digest(address) == proves, &allowed)?;
    signin::forgive(tx, realm, user)?;
    password::change(tx, realm, user, new, &allowed)?;
    Ok(TxDecision::Commit(Ok(user)))
}
