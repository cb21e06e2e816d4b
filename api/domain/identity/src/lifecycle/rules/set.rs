//! Creating, updating and deleting a realm's AUP.

use raft_store_core::{Abort, Read, Table as _, Tx, TxDecision};
use serde_json::json;

use super::change::{Renewal, RulesFault, RulesPatch};
use super::record::{RuleReminders, UsageRules};
use super::terms::Terms;
use super::{Rules, get};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::realm::{self, Realm, Realms};
use crate::{Decided, refuse};

/// An error from changing a realm's AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RulesError {
    /// The realm has no AUP.
    #[error("this realm has no acceptable use policy")]
    None,
    /// Nodes of the previous release would let every user continue without a signature.
    #[error("an acceptable use policy can be set once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
    /// The AUP is invalid.
    #[error(transparent)]
    Fault(#[from] RulesFault),
}

impl Refusal for RulesError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::None => (Class::NotFound, "no-rules"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
            Self::Fault(_) => (Class::Invalid, "invalid-rules"),
        }
    }
}

/// Returns the AUP that a realm would have after a change, without changing anything.
///
/// # Errors
/// Inner: see [`RulesError`]. Outer: when storage fails.
pub fn plan(read: &impl Read, realm: &RealmId, patch: &RulesPatch) -> Result<Result<Rules, RulesError>, Abort> {
    if read.level() < UsageRules::SINCE {
        return Ok(Err(RulesError::TooEarly));
    }
    let before = get(read, realm)?;
    Ok(patch.apply(before.as_ref(), read.now()).map_err(RulesError::from))
}

/// Creates or updates the realm's AUP.
///
/// # Errors
/// Inner: see [`RulesError`]; nothing is written then.
pub fn set(tx: &mut Tx<'_>, realm: &RealmId, patch: &RulesPatch, caller: &Caller) -> Decided<Rules, RulesError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let before = get(tx, realm)?;
    let rules = match plan(tx, realm, patch)? {
        Ok(rules) => rules,
        Err(error) => return refuse(error),
    };
    if before.as_ref() == Some(&rules) {
        return Ok(TxDecision::NoWrite(Ok(rules)));
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<UsageRules>(realm.clone(), rules.row.clone())?;
    put_terms(tx, realm, Some(rules.terms))?;
    let what = match before {
        None => "rules.create",
        Some(_) if patch.renewal == Renewal::AtOnce => "rules.touch",
        Some(_) => "rules.update",
    };
    let signed_again = before.is_none_or(|before| before.terms.since_ms != rules.terms.since_ms);
    let changes = json!({
        "validity_days": rules.terms.validity_days,
        "sign_by_ms": signed_again.then_some(rules.terms.until_ms),
    });
    allowed.record(tx, what, realm.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(rules)))
}

/// Deletes the realm's AUP, so that users no longer have to sign.
///
/// # Errors
/// Inner: the realm has no AUP.
pub fn remove(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Decided<(), RulesError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if get(tx, realm)?.is_none() {
        return refuse(RulesError::None);
    }
    tx.delete::<UsageRules>(realm)?;
    tx.delete::<RuleReminders>(realm)?;
    put_terms(tx, realm, None)?;
    allowed.record(tx, "rules.delete", realm.as_str(), serde_json::Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

fn put_terms(tx: &mut Tx<'_>, realm: &RealmId, rules: Option<Terms>) -> Result<(), Abort> {
    let Some(stored) = realm::get(tx, realm)? else { return Ok(()) };
    tx.put::<Realms>(realm.clone(), Realm { rules, ..stored.row })?.map_err(|_| Abort::corrupt("realm index"))
}

/// Imports another server's AUP, which took effect there at `since_ms`, into a realm that has none. Signatures from
/// then on are valid, and users without one are blocked, as on that server.
///
/// # Errors
/// Inner: see [`RulesError`]; nothing is written then.
pub fn take_over(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (patch, since_ms): (&RulesPatch, u64),
    caller: &Caller,
) -> Decided<(), RulesError> {
    access::may(tx, realm, caller, Right::Operate)?;
    let terms = match set(tx, realm, patch, caller)?.into_inner() {
        Ok(rules) => rules.terms,
        Err(error) => return refuse(error),
    };
    let since_ms = since_ms.clamp(super::ASKED_AGAIN + 1, terms.since_ms);
    put_terms(tx, realm, Some(Terms { since_ms, until_ms: since_ms, ..terms }))?;
    Ok(TxDecision::Commit(Ok(())))
}
