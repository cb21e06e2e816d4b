//! Validates refresh tokens.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::GRACE_MS;
use super::record::{RefreshFamilies, RefreshFamily};
use super::token::{RefreshToken, SECRET_LEN, TagKey, TokenSecret};
use crate::clients::client::{AuthMethod, Clients};
use crate::ids::RealmId;
use crate::tokens::grant::{self, GrantSubject, InactiveGrantReason};
use crate::tokens::token::GrantId;
use crate::users::access_blocker::AccessMethod;

/// The reason a refresh token is invalid. It is used for logging, and for the one case that clients may learn.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RefreshTokenError {
    /// The token was not issued by this realm, or its family has expired or was revoked.
    #[error("unknown refresh token")]
    NotFound,
    /// The token was replaced by rotation.
    #[error("refresh token replaced")]
    Replaced,
    /// The token's grant is no longer valid.
    #[error(transparent)]
    GrantInactive(#[from] InactiveGrantReason),
}

/// An active refresh token, read from one consistent view of the store.
#[derive(Clone, Debug)]
pub struct ActiveRefreshToken {
    /// The token's family.
    pub family: StoredRecord<RefreshFamilies>,
    /// The client that the token was issued to.
    pub client: StoredRecord<Clients>,
    /// The user or client that is the subject of its tokens.
    pub subject: GrantSubject,
}

/// The position of a token in its family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenPosition {
    /// The current token.
    Current,
    /// The predecessor of the current token.
    Previous,
    /// A token that was replaced earlier.
    Older,
}

/// A token of this realm, with its family and its position in it.
pub(super) struct RefreshTokenLookup {
    pub(super) key: TagKey,
    pub(super) id: GrantId,
    pub(super) secret: TokenSecret,
    pub(super) position: TokenPosition,
    pub(super) family: StoredRecord<RefreshFamilies>,
}

impl RefreshTokenLookup {
    /// Builds a token of the same family with this secret.
    pub(super) fn to_token(&self, secret: &TokenSecret) -> RefreshToken {
        self.key.build_token(self.id, secret)
    }
}

/// Finds a token's family. Returns `None` if this realm did not issue the token, or if the family has expired or was
/// revoked.
pub(super) fn find(read: &dyn Read, realm: &RealmId, token: &str) -> Result<Option<RefreshTokenLookup>, AbortError> {
    let key = TagKey::load(read, realm)?;
    let Some((id, secret)) = key.parse(token) else { return Ok(None) };
    let Some(family) = read.get::<RefreshFamilies>(&(realm.clone(), id))? else { return Ok(None) };
    let position = if secret.matches_hash(&family.row.current_hash) {
        TokenPosition::Current
    } else if secret.matches_hash(&family.row.previous_hash) {
        TokenPosition::Previous
    } else {
        TokenPosition::Older
    };
    Ok(Some(RefreshTokenLookup { key, id, secret, position, family }))
}

/// Finds the family of a token, whether or not the token is still valid.
pub(crate) fn find_family(read: &dyn Read, realm: &RealmId, token: &str) -> Result<Option<RefreshFamily>, AbortError> {
    Ok(find(read, realm, token)?.map(|lookup| lookup.family.row))
}

/// Returns whether the token that was just replaced may still return its successor.
pub(super) fn is_in_grace_period(read: &dyn Read, family: &RefreshFamily, method: AuthMethod) -> bool {
    // Without a client secret, the second presenter may be an attacker, so public clients get no grace period.
    method != AuthMethod::None && read.now().0 < family.rotated_ms.saturating_add(GRACE_MS)
}

/// Derives a family's first token again from the same random bytes, as long as it is still the current one. This is for
/// a client that may have lost the response.
pub(crate) fn reissue_first_token(
    read: &dyn Read,
    realm: &RealmId,
    id: GrantId,
    random: &[u8; SECRET_LEN],
) -> Result<Option<RefreshToken>, AbortError> {
    let Some(family) = read.get::<RefreshFamilies>(&(realm.clone(), id))? else { return Ok(None) };
    let secret = TokenSecret::from_random(random);
    let is_current = secret.matches_hash(&family.row.current_hash);
    is_current.then(|| Ok(TagKey::load(read, realm)?.build_token(id, &secret))).transpose()
}

/// Validates a refresh token and returns its family. `read` must be linearizable.
///
/// # Errors
/// Inner error: see [`RefreshTokenError`]. Outer error: when storage fails, or this node is sealed.
pub fn validate(
    read: &dyn Read,
    realm: &RealmId,
    token: &str,
) -> Result<Result<ActiveRefreshToken, RefreshTokenError>, AbortError> {
    let Some(lookup) = find(read, realm, token)? else { return Ok(Err(RefreshTokenError::NotFound)) };
    if lookup.position != TokenPosition::Current {
        return Ok(Err(RefreshTokenError::Replaced));
    }
    Ok(match grant::validate(read, realm, lookup.family.row.grant()?, AccessMethod::RefreshToken)? {
        Ok((client, subject)) => Ok(ActiveRefreshToken { family: lookup.family, client, subject }),
        Err(reason) => Err(reason.into()),
    })
}
