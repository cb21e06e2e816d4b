//! The secret of the mailed link: who wants which address.

use std::time::Duration;

use raft_store_core::{Abort, Read, Revision};
use woad_identity::continuation::{self, Kind};
use woad_identity::restore::life_of;
use woad_identity::user::UserNotBefore;
use woad_identity::{RealmId, UserId, mail_mark};

use super::mark;

/// How long the link works.
pub const LIFE: Duration = Duration::from_secs(86_400);

/// An address that somebody wants to have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wish {
    /// Who.
    pub person: UserId,
    /// The address, as they typed it.
    pub address: String,
}

impl Wish {
    /// Seals it. `born` is the state in which it was made.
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

/// What a mailed link is for; `None`: it is none of ours, is over or was used, or there is a newer one. It ends with the person's
/// sessions when they have another password, or are signed out everywhere. Changes nothing: programs, such as mail filters, open
/// links before people do.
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
