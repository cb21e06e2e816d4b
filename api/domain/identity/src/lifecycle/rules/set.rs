//! Giving a realm rules of use, and taking them away.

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

/// Why the rules of a realm are what they were.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RulesError {
    /// There are none to be changed.
    #[error("this realm has no rules of use")]
    None,
    /// Nodes of the release before would let everybody go on without a signature.
    #[error("there can be rules of use once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
    /// They can't be like this.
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

/// The rules that a realm would have after a change. Changes nothing.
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

/// Gives the realm rules, or changes them.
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

/// Takes the rules away: nobody has to sign any more.
///
/// # Errors
/// Inner: there are none.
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

/// Gives a realm without rules those of another server, where they came at `since_ms`: signatures from then on count, and who has
/// none is stopped, as there.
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
