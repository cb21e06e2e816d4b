//! From a provider's word to a session.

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

/// What is done for somebody whom a provider has vouched for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reception {
    /// They have linked this account to one that is not the manager's. Nothing that it says of them is taken.
    Linked,
    /// What it says of them is taken; if they have no account, one is made.
    Taken,
    /// They get no account by themselves.
    Stranger,
}

/// Decides that, so that no group is made for somebody who gets no account. Without a proved address people apply for one where
/// the realm takes applications, which has the address confirmed.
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

/// Begins the session, or a pending sign-in, of whoever has linked this account; `None`: nobody has, or the manager was changed.
///
/// # Errors
/// Inner: what stops them that they can't do anything about; nothing is written then.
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
        // One that can't be learnt, past the limit say, keeps nobody out.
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

/// Writes into the audit chain that a provider named no groups at a sign-in, and whether that was for there being too many.
///
/// # Errors
/// When storage fails.
pub fn note_missing_groups(
    tx: &mut Tx<'_>,
    (source, account): (&Source, &LinkedIdentity),
    too_many: bool,
    caller: &Caller,
) -> Result<TxDecision<()>, Abort> {
    // Strangers could fill the chain.
    let Some(person) = domain::user::by_identity(tx, &source.realm, account.identity())? else {
        return Ok(TxDecision::NoWrite(()));
    };
    let result = if too_many { "refused" } else { source.text(idm::GROUPS_ABSENT) };
    let (by, changes) = (source.acting(caller), json!({ "user": person.key.1.to_string(), "result": result }));
    domain::record(tx, &domain::proven(&source.realm, &by), "idm.groups_missing", source.id.as_str(), changes)?;
    Ok(TxDecision::Commit(()))
}
