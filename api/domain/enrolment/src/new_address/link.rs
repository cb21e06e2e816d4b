//! The secret in the confirmation link, which encodes the user and the new address.

use std::time::Duration;

use raft_store_core::{Abort, Read, Revision};
use woad_identity::continuation::{self, Kind};
use woad_identity::restore::life_of;
use woad_identity::user::UserNotBefore;
use woad_identity::{RealmId, UserId, mail_mark};

use super::mark;

/// The lifetime of the link.
pub const LIFE: Duration = Duration::from_secs(86_400);

/// A requested change of email address that has not been confirmed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wish {
    /// The user who requested the change.
    pub person: UserId,
    /// The new address, as the user typed it.
    pub address: String,
}

impl Wish {
    /// Seals the change into a link secret. `born` is the revision at which it was requested.
    pub(super) fn seal(&self, read: &impl Read, realm: &RealmId, born: Revision) -> Result<String, Abort> {
        let payload = [&self.person.0[..], &born.0.to_be_bytes(), self.address.as_bytes()].concat();
        continuation::write(read, realm, Kind::Address, &payload)
    }

    fn of(payload: &[u8]) -> Option<(Self, Revision)> {
        let (person, rest) = payload.split_first_chunk::<16>()?;
        let (born, address) = rest.split_first_chunk::<8>()?;
        let address = std::str::from_utf8(address).ok()?.to_owned();
        Some((Self { person: UserId(*person), address }, Revision(u64::from_be_bytes(*born))))
    }
}

/// Returns the change that an emailed link confirms, or `None` if the link was not issued by Woad, has expired, was
/// used, or has been superseded. The link is revoked with the user's sessions when their password changes or they are
/// signed out everywhere. This function changes nothing, because programs such as mail filters open links before users
/// do.
///
/// # Errors
/// When storage fails.
pub fn look(read: &impl Read, realm: &RealmId, secret: &str) -> Result<Option<Wish>, Abort> {
    let Some(opened) = continuation::open(read, realm, Kind::Address, secret, LIFE)? else { return Ok(None) };
    let Some((wish, born)) = Wish::of(&opened.payload) else { return Ok(None) };
    let newest = mail_mark::get(read, realm, &mark(wish.person))?.map(|mark| mark.through);
    let ended = read.marker::<UserNotBefore>(&(realm.clone(), wish.person))?;
    let counts =
        newest == Some(born.0) && ended.is_none_or(|at| born >= at) && life_of(born) == life_of(read.revision());
    Ok(counts.then_some(wish))
}
