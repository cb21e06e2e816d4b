//! Creates a session for a user whom a provider has authenticated.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::obstacle::Obstacle;
use woad_identity::realm::{Admission, Realm, Realms};
use woad_identity::signin::{self, NewSession, Progress};
use woad_identity::user::{self, LinkedIdentity, Provenance};
use woad_identity::{Caller, Decided, domain, session};
use woad_settings::idm;

use super::id_token::Vouched;
use crate::mapping::Person;
use crate::recognise::{Known, recognise};
use crate::source::Source;
use crate::take::vouch;

/// The action to take for a user whom a provider has authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reception {
    /// The upstream account is linked to a user who does not belong to this source. None of its attributes are
    /// imported.
    Linked,
    /// The attributes are imported, and an account is created if the user has none.
    Taken,
    /// No account is created automatically.
    Stranger,
}

/// Decides how to handle an authenticated user, so that no groups are created for a user who gets no account. If the
/// realm accepts registration requests, a user without a verified email address must register, which confirms the
/// address.
///
/// # Errors
/// When storage fails.
pub fn reception(
    read: &impl Read,
    realm: &Realm,
    source: &Source,
    (person, account): (&Person, &LinkedIdentity),
) -> Result<Reception, Abort> {
    let applies = person.proved_address().is_none() && realm.registration()? != Admission::Off;
    let is_made = source.text(idm::NEWCOMERS) == "create" && !source.is_on(idm::SCIM) && !applies;
    Ok(match recognise(read, source, person, Some(account))? {
        Ok(Known::Linked(_)) => Reception::Linked,
        Ok(Known::Own(_) | Known::Moving(_)) => Reception::Taken,
        Ok(Known::New) if is_made => Reception::Taken,
        Ok(Known::New) | Err(_) => Reception::Stranger,
    })
}

/// Starts a session, or a pending sign-in, for the user linked to this upstream account. Returns `None` if no user is
/// linked or the source's settings have changed.
///
/// # Errors
/// Inner: an access blocker that the user cannot resolve themselves; nothing is written in that case.
pub fn enter(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (source, vouched): (&Source, &Vouched),
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Option<Progress>, Obstacle> {
    let mut person = match domain::user::by_identity(tx, &realm.key, vouched.account.identity())? {
        Some(person) if source.is_current(tx)? => vouch(tx, source, person)?,
        _ => return Ok(TxDecision::NoWrite(Ok(None))),
    };
    let provenance = if person.row.is_of(&source.id) { Provenance::Upstream } else { Provenance::Themselves };
    for other in &vouched.identifiers {
        // An identifier that cannot be linked, for example because of the limit, does not block the sign-in.
        if let Ok(learnt) =
            user::link_identity(tx, &realm.key, person.key.1, other, provenance, &source.acting(caller))?.into_inner()
        {
            person = learnt;
        }
    }
    let decision = signin::with_provider(tx, realm, (person, &source.id), new, device, caller)?;
    if let (TxDecision::Commit(_), Some(there)) = (&decision, &vouched.session) {
        session::began_at(tx, &realm.key, &new.seed.hash, there)?;
    }
    Ok(decision.map(|done| done.map(Some)))
}

/// Records in the audit log that a provider sent no groups at a sign-in, and whether that was because there were too
/// many.
///
/// # Errors
/// When storage fails.
pub fn note_missing_groups(
    tx: &mut Tx<'_>,
    (source, account): (&Source, &LinkedIdentity),
    too_many: bool,
    caller: &Caller,
) -> Result<TxDecision<()>, Abort> {
    // Skip unknown users, who could otherwise flood the audit log.
    let Some(person) = domain::user::by_identity(tx, &source.realm, account.identity())? else {
        return Ok(TxDecision::NoWrite(()));
    };
    let result = if too_many { "refused" } else { source.text(idm::GROUPS_ABSENT) };
    let (by, changes) = (source.acting(caller), json!({ "user": person.key.1.to_string(), "result": result }));
    domain::record(tx, &domain::proven(&source.realm, &by), "idm.groups_missing", source.id.as_str(), changes)?;
    Ok(TxDecision::Commit(()))
}
