//! A user's sessions, as listed for that user.

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read, Revision, StoredRecord};

use super::record::{Sessions, SessionsOfUser};
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::RealmNotBefore;
use crate::restore;
use crate::users::user::UserNotBefore;

/// The length of a session's public ID in bytes: too long to guess, although knowing the ID gives no access.
const ID_LEN: usize = 12;

/// A session's public ID: a prefix of its token's hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionId([u8; ID_LEN]);

impl SessionId {
    /// Returns the ID of the session that is stored under this hash.
    #[must_use]
    pub fn from_hash(hash: &TokenHash) -> Self {
        let mut out = [0; ID_LEN];
        out.iter_mut().zip(hash.as_bytes()).for_each(|(to, from)| *to = *from);
        Self(out)
    }

    /// Parses the format that [`fmt::Display`] writes. Returns `None` for anything else.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        BASE64_URL_SAFE_NO_PAD.decode(text).ok()?.try_into().ok().map(Self)
    }
}

impl fmt::Display for SessionId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&BASE64_URL_SAFE_NO_PAD.encode(self.0))
    }
}

/// Lists the valid sessions of a user, most recently used first.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<StoredRecord<Sessions>>, AbortError> {
    let realm_not_before = read.marker::<RealmNotBefore>(realm)?;
    let not_before = read.marker::<UserNotBefore>(&(realm.clone(), user))?.max(realm_not_before);
    let mut valid = Vec::new();
    for session in list_records(read, realm, user)? {
        let created_revision = Revision(session.row.created_revision);
        if not_before.is_none_or(|not_before| not_before <= created_revision)
            && restore::is_session_retained(read, created_revision)?
        {
            valid.push(session);
        }
    }
    Ok(valid)
}

/// Lists all session records of a user, including those that are no longer valid, most recently used first.
pub(super) fn list_records(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<StoredRecord<Sessions>>, AbortError> {
    let mut sessions = read.all::<SessionsOfUser>(&(realm.clone(), user))?;
    sessions
        .sort_by(|left, right| right.row.last_seen_ms.cmp(&left.row.last_seen_ms).then(left.key.1.cmp(&right.key.1)));
    Ok(sessions)
}
