//! Which account is that of somebody whom an identity manager names. An e-mail address never decides that.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::user::{LinkedIdentity, Managed, Provenance, User, Users};
use woad_identity::{ManagerId, domain};
use woad_settings::idm;

use crate::mapping::Person;
use crate::names;
use crate::source::{LOCAL, Source};

/// Why somebody has no account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeftOut {
    /// They are unknown here, and none is made for them.
    #[error("has no account here")]
    Stranger,
    /// They are disabled there, or don't meet the rule of who may come in.
    #[error("is disabled there, or may not come in")]
    Inactive,
    /// Somebody has their user name.
    #[error("somebody has this user name")]
    NameTaken,
    /// Somebody has their e-mail address.
    #[error("somebody has this e-mail address: move that account here, or see equal_addresses")]
    AddressTaken,
    /// The name, the address or the account there was that of somebody who was erased.
    #[error("was erased")]
    Erased,
    /// The account that would move has a name that differs in the case of letters.
    #[error("an account's name differs only in case: move it by hand, with its id there")]
    Ambiguous,
    /// The account that would move has a role.
    #[error("the account has a role: move it by hand, with its id there")]
    HasRole,
    /// Somebody else's account at the provider has the same id.
    #[error("another account there has the same id")]
    IdTaken,
    /// A record can't hold it.
    #[error("can't be made an account")]
    Invalid,
}

/// Who somebody is here.
pub(crate) enum Known {
    /// One of the manager's people.
    Own(Stored<Users>),
    /// Somebody else who has linked this account at the provider.
    Linked(Stored<Users>),
    /// Somebody who is to come to the manager.
    Moving(Stored<Users>),
    /// Nobody.
    New,
}

/// Whether the person's identity manager has linked an account at its provider.
fn has_signed_in(row: &User) -> bool {
    row.linked.iter().any(|account| account.provenance == Provenance::Upstream.stored())
}

/// `account` is the one at a provider that they have proved.
pub(crate) fn recognise(
    read: &impl Read,
    source: &Source,
    person: &Person,
    account: Option<&LinkedIdentity>,
) -> Result<Result<Known, LeftOut>, Abort> {
    let by_identity = |identity| domain::user::by_identity(read, &source.realm, identity);
    if let Some(found) = account.map(|account| by_identity(account.identity())).transpose()?.flatten() {
        return Ok(Ok(if found.row.is_of(&source.id) { Known::Own(found) } else { Known::Linked(found) }));
    }
    if let Some(found) = by_identity(Managed::by_external_id(&source.id, &person.external_id))? {
        // After a change of the issuer, the same id may be somebody else's.
        let is_anothers = account.is_some() && has_signed_in(&found.row);
        return Ok(if is_anothers { Err(LeftOut::IdTaken) } else { Ok(Known::Own(found)) });
    }
    // Any institute of a federation could send any name.
    if source.is_on(idm::FEDERATION) { Ok(Ok(Known::New)) } else { by_name(read, source, person) }
}

/// Somebody of the same name whom an administrator has moved here without an id, or whose manager is the one to move from.
fn by_name(read: &impl Read, source: &Source, person: &Person) -> Result<Result<Known, LeftOut>, Abort> {
    let from = source.text(idm::MOVE_FROM);
    let plain = names::usable(&person.login, &source.id);
    let there = ManagerId::parse(from).ok().map(|from| names::suffixed(&plain, &from));
    for name in [plain].into_iter().chain(there) {
        let Some(found) = domain::user::by_name(read, &source.realm, &name)? else { continue };
        let (is_meant, login) = match &found.row.managed {
            None => (from == LOCAL, &found.row.user_name),
            Some(its) if its.manager == source.id.as_str() => {
                (its.external_id.is_empty() && !its.provisioned, &its.login)
            }
            Some(its) => (its.manager == from, &its.login),
        };
        if !is_meant {
            continue;
        }
        if *login != person.login {
            return Ok(Err(LeftOut::Ambiguous));
        }
        let is_privileged = woad_identity::access::is_privileged_user(read, &found)?;
        return Ok(if is_privileged { Err(LeftOut::HasRole) } else { Ok(Known::Moving(found)) });
    }
    Ok(Ok(Known::New))
}
