//! The administrators' decisions on a run: approving it, or exempting an account or client.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::client::{self, registration};
use woad_identity::domain::{self, user as people};
use woad_identity::ending::{self, Endings, IGNORE, Stage, Whose};
use woad_identity::realm::Realms;
use woad_identity::user::{self, Label, Provenance, UpdateUserError, UserPatch};
use woad_identity::{Caller, Class, ClientId, Decided, RealmId, Refusal, UserId};

/// An error from exempting an account or client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SpareError {
    /// The client does not exist.
    #[error("no such client")]
    NoSuchClient,
    /// The end time has passed, and takes effect by itself because the realm has no grace period.
    #[error("the user's end time has passed, and this realm has no grace period: set a new end time")]
    EndDate,
    /// The user's record cannot be updated.
    #[error(transparent)]
    Update(#[from] UpdateUserError),
}

impl Refusal for SpareError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchClient => (Class::NotFound, "no-such-client"),
            Self::EndDate => (Class::Conflict, "end-date-passed"),
            Self::Update(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Update(error) = self { error.field() } else { None }
    }
}

/// Approves the next stage of these expiries and returns how many were approved. An expiry that has moved to another
/// stage in the meantime is skipped.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn approve(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    ends: &[(Whose, Stage)],
    caller: &Caller,
) -> Result<TxDecision<usize>, Abort> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let mut approved = 0_usize;
    for (whose, stage) in ends {
        let Some(mut row) = ending::get(tx, realm, whose)? else { continue };
        if row.approved || row.stage()? != *stage {
            continue;
        }
        row.approved = true;
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Endings>((realm.clone(), whose.clone()), row)?;
        approved += 1;
    }
    if approved == 0 {
        return Ok(TxDecision::NoWrite(0));
    }
    domain::record(tx, &allowed, "ending.approve", realm.as_str(), json!({ "ends": approved }))?;
    Ok(TxDecision::Commit(approved))
}

/// Exempts an account or a client from the lifecycle. A user gets INDIGO IAM's label `lifecycle.ignore` and stays
/// exempt as long as they have it. For a client, this counts as a use. An account or client that the lifecycle
/// suspended is resumed.
///
/// # Errors
/// Inner: see [`SpareError`]; nothing is written in that case.
pub fn spare(tx: &mut Tx<'_>, realm: &Stored<Realms>, whose: &Whose, caller: &Caller) -> Decided<(), SpareError> {
    access::may(tx, &realm.key, caller, Right::Administer)?;
    let ending = ending::get(tx, &realm.key, whose)?;
    let stage = ending.map(|ending| ending.stage()).transpose()?;
    let is_out = matches!(stage, Some(Stage::Suspended | Stage::PendingRemoval));
    let spared = match whose {
        Whose::Person(id) => spare_person(tx, realm, *id, is_out, caller)?,
        Whose::Client(id) => spare_client(tx, realm, id, is_out, caller)?,
    };
    if let Err(error) = spared {
        return Ok(TxDecision::NoWrite(Err(error)));
    }
    ending::forget(tx, &realm.key, whose.clone())?;
    Ok(TxDecision::Commit(Ok(())))
}

fn spare_person(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: UserId,
    is_out: bool,
    caller: &Caller,
) -> Result<Result<(), SpareError>, Abort> {
    let Some(person) = people::get(tx, &realm.key, id)? else { return Ok(Err(UpdateUserError::NotFound.into())) };
    if people::has_ended(&person.row, tx.now()) && realm.row.end_grace_days == 0 {
        return Ok(Err(SpareError::EndDate));
    }
    let is_other = |label: &&Label| !ending::is_of_stage(label) && !ending::is_exempt(std::slice::from_ref(*label));
    let mut labels: Vec<Label> = person.row.labels.iter().filter(is_other).cloned().collect();
    labels.push(Label { name: IGNORE.to_owned(), ..Label::default() });
    let patch = UserPatch { labels: Some(labels), active: is_out.then_some(true), ..UserPatch::default() };
    let updated = user::update(tx, realm, id, &patch, None, Provenance::Administrator, caller)?.into_inner();
    Ok(updated.map(|_| ()).map_err(SpareError::from))
}

fn spare_client(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: &ClientId,
    is_out: bool,
    caller: &Caller,
) -> Result<Result<(), SpareError>, Abort> {
    let is_there = access::see(tx, &realm.key, caller, Right::ReadRealm)?.client(id)?.is_some();
    if !is_there {
        return Ok(Err(SpareError::NoSuchClient));
    }
    if is_out {
        let _is_there = client::set_active(tx, &realm.key, id, true, caller)?.into_inner();
    }
    registration::note_use(tx, realm, id)?;
    Ok(Ok(()))
}
