//! Matches a user from an identity source to a local account. Email addresses are never used for matching.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::user::{LinkedIdentity, Managed, Provenance, User, Users};
use woad_identity::{ManagerId, domain};
use woad_settings::idm;

use crate::mapping::Person;
use crate::names;
use crate::source::{LOCAL, Source};

/// The reason why a user from an identity source has no account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeftOut {
    /// The user is unknown, and no account is created for them.
    #[error("has no account in this realm")]
    Stranger,
    /// The user is disabled at the source or does not satisfy the admission rule.
    #[error("is disabled at the identity source, or does not satisfy the require setting")]
    Inactive,
    /// Another user has the user name.
    #[error("another user has this user name")]
    NameTaken,
    /// Another user has the email address.
    #[error("another user has this email address: move that account to this identity source, or see equal_addresses")]
    AddressTaken,
    /// The user name, email address or upstream account belonged to a user who was erased.
    #[error("was erased")]
    Erased,
    /// The name of the account to move differs only in case.
    #[error("an account's name differs only in case: move it manually, specifying its external id")]
    Ambiguous,
    /// The account to move has a role.
    #[error("the account has a role: move it manually, specifying its external id")]
    HasRole,
    /// A different account at the provider has the same ID.
    #[error("another account at the identity source has the same id")]
    IdTaken,
    /// The data is not valid for a user record.
    #[error("has data that is not valid for an account")]
    Invalid,
}

/// The local account that matches a user from an identity source.
pub(crate) enum Known {
    /// A user who belongs to the source.
    Own(Stored<Users>),
    /// A user who does not belong to the source but has linked this upstream account.
    Linked(Stored<Users>),
    /// A user who is to be moved to the source.
    Moving(Stored<Users>),
    /// No account matches.
    New,
}

/// Returns whether the user's identity source has linked an account at its provider.
fn has_signed_in(row: &User) -> bool {
    row.linked.iter().any(|account| account.provenance == Provenance::Upstream.stored())
}

/// Finds the local account of a user from an identity source. `account` is the upstream account with which they
/// authenticated.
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
        // After the issuer has changed, the same ID may belong to a different user.
        let is_anothers = account.is_some() && has_signed_in(&found.row);
        return Ok(if is_anothers { Err(LeftOut::IdTaken) } else { Ok(Known::Own(found)) });
    }
    // Never match by name in a federation, where any IdP could send any name.
    if source.is_on(idm::FEDERATION) { Ok(Ok(Known::New)) } else { by_name(read, source, person) }
}

/// Finds a user with the same name whom an administrator moved to this source without an external ID, or who belongs to
/// the source in `move_from`.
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
