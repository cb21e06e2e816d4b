//! Validates refresh tokens.

use raft_store_core::{Abort, Read, Stored};

use super::GRACE_MS;
use super::record::{RefreshFamilies, RefreshFamily};
use super::token::{RefreshToken, SECRET_LEN, Secret, TagKey};
use crate::client::{AuthMethod, Clients};
use crate::grant::{self, Behind, GrantDead};
use crate::ids::RealmId;
use crate::obstacle::Way;
use crate::token::GrantId;

/// The reason a refresh token is invalid. It is used for logging, and for the one case that clients may learn.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RefreshFault {
    /// The token was not issued by this realm, or its family has expired or was revoked.
    #[error("unknown refresh token")]
    Unknown,
    /// The token was replaced by rotation.
    #[error("refresh token replaced")]
    Replaced,
    /// The token's grant is no longer valid.
    #[error(transparent)]
    Dead(#[from] GrantDead),
}

/// An active refresh token, read from one state.
#[derive(Clone, Debug)]
pub struct LiveRefresh {
    /// The token's family.
    pub family: Stored<RefreshFamilies>,
    /// The client that the token was issued to.
    pub client: Stored<Clients>,
    /// The user or service that is the subject of its tokens.
    pub behind: Behind,
}

/// The position of a token in its family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// The current token.
    Current,
    /// The predecessor of the current token.
    Previous,
    /// A token that was replaced earlier.
    Older,
}

/// A token of this realm, with its family and its position in it.
pub(super) struct Found {
    pub(super) key: TagKey,
    pub(super) id: GrantId,
    pub(super) secret: Secret,
    pub(super) place: Place,
    pub(super) family: Stored<RefreshFamilies>,
}

impl Found {
    /// Builds a token of the same family with this secret.
    pub(super) fn token(&self, secret: &Secret) -> RefreshToken {
        self.key.token(self.id, secret)
    }
}

/// Finds a token's family. Returns `None` if this realm did not issue the token, or if the family has expired or was
/// revoked.
pub(super) fn find(read: &impl Read, realm: &RealmId, token: &str) -> Result<Option<Found>, Abort> {
    let key = TagKey::load(read, realm)?;
    let Some((id, secret)) = key.parse(token) else { return Ok(None) };
    let Some(family) = read.get::<RefreshFamilies>(&(realm.clone(), id))? else { return Ok(None) };
    let place = if secret.is_kept_as(&family.row.current) {
        Place::Current
    } else if secret.is_kept_as(&family.row.previous) {
        Place::Previous
    } else {
        Place::Older
    };
    Ok(Some(Found { key, id, secret, place, family }))
}

/// Finds the family of a token, whether or not the token is still valid.
pub(crate) fn family_of(read: &impl Read, realm: &RealmId, token: &str) -> Result<Option<RefreshFamily>, Abort> {
    Ok(find(read, realm, token)?.map(|found| found.family.row))
}

/// Returns whether the token that was just replaced may still return its successor.
pub(super) fn in_grace(read: &impl Read, family: &RefreshFamily, method: AuthMethod) -> bool {
    // Without a client secret, the second presenter may be an attacker, so public clients get no grace period.
    method != AuthMethod::None && read.now().0 < family.rotated_ms.saturating_add(GRACE_MS)
}

/// Derives a family's first token again from the same random bytes, as long as it is still the current one. This is for
/// a client that may have lost the response.
pub(crate) fn first_again(
    read: &impl Read,
    realm: &RealmId,
    id: GrantId,
    random: &[u8; SECRET_LEN],
) -> Result<Option<RefreshToken>, Abort> {
    let Some(family) = read.get::<RefreshFamilies>(&(realm.clone(), id))? else { return Ok(None) };
    let secret = Secret::from_random(random);
    let current = secret.is_kept_as(&family.row.current);
    current.then(|| Ok(TagKey::load(read, realm)?.token(id, &secret))).transpose()
}

/// Validates a refresh token and returns its family. `read` must be linearizable.
///
/// # Errors
/// Inner: see [`RefreshFault`]. Outer: when storage fails, or this node is sealed.
pub fn look(read: &impl Read, realm: &RealmId, token: &str) -> Result<Result<LiveRefresh, RefreshFault>, Abort> {
    let Some(found) = find(read, realm, token)? else { return Ok(Err(RefreshFault::Unknown)) };
    if found.place != Place::Current {
        return Ok(Err(RefreshFault::Replaced));
    }
    Ok(match grant::behind(read, realm, found.family.row.grant()?, Way::RefreshToken)? {
        Ok((client, behind)) => Ok(LiveRefresh { family: found.family, client, behind }),
        Err(dead) => Err(dead.into()),
    })
}
