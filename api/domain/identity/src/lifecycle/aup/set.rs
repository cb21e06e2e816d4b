//! Creates and updates a realm's AUP.

use raft_store_core::{AbortError, Read, Table as _, Tx, TxDecision};
use serde_json::json;

use super::patch::{AupPatch, InvalidAupError, SignatureRenewal};
use super::record::AupDocuments;
use super::terms::AupTerms;
use super::{AcceptableUsePolicy, get};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::realms::realm::{self, Realm, Realms};
use crate::{TxResult, fail};

/// An error from changing a realm's AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AupError {
    /// The realm has no AUP.
    #[error("this realm has no acceptable use policy")]
    NotFound,
    /// Nodes of the previous release would let every user continue without a signature.
    #[error(
        "an acceptable use policy can be set once the cluster's upgrade is finalised: run `woadctl upgrade finalise`"
    )]
    UpgradeNotFinalised,
    /// The AUP is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidAupError),
}

impl ClassifiedError for AupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-rules"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::Invalid(_) => (ErrorClass::Invalid, "invalid-rules"),
        }
    }
}

/// Returns the AUP that a realm would have after a change, without changing anything.
///
/// # Errors
/// Inner error: see [`AupError`]. Outer error: when storage fails.
pub fn plan(
    read: &dyn Read,
    realm: &RealmId,
    patch: &AupPatch,
) -> Result<Result<AcceptableUsePolicy, AupError>, AbortError> {
    if read.level() < AupDocuments::SINCE {
        return Ok(Err(AupError::UpgradeNotFinalised));
    }
    let before = get(read, realm)?;
    Ok(patch.apply(before.as_ref(), read.now()).map_err(AupError::from))
}

/// Creates or updates the realm's AUP.
///
/// # Errors
/// Inner error: see [`AupError`]; nothing is written then.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    patch: &AupPatch,
    caller: &Caller,
) -> TxResult<AcceptableUsePolicy, AupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let before = get(tx, realm)?;
    let rules = match plan(tx, realm, patch)? {
        Ok(rules) => rules,
        Err(error) => return fail(error),
    };
    if before.as_ref() == Some(&rules) {
        return Ok(TxDecision::NoWrite(Ok(rules)));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<AupDocuments>(realm.clone(), rules.document.clone())?;
    put_terms(tx, realm, Some(rules.terms))?;
    let action = match before {
        None => "rules.create",
        Some(_) if patch.renewal == SignatureRenewal::Immediately => "rules.touch",
        Some(_) => "rules.update",
    };
    let needs_new_signatures = before.is_none_or(|before| before.terms.effective_at_ms != rules.terms.effective_at_ms);
    let changes = json!({
        "validity_days": rules.terms.validity_days,
        "sign_by_ms": needs_new_signatures.then_some(rules.terms.grace_until_ms),
    });
    write_access.record_event(tx, action, realm.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(rules)))
}

pub(super) fn put_terms(tx: &mut Tx<'_>, realm: &RealmId, rules: Option<AupTerms>) -> Result<(), AbortError> {
    let Some(stored) = realm::get(tx, realm)? else { return Ok(()) };
    tx.put::<Realms>(realm.clone(), Realm { rules, ..stored.row })?.map_err(|_| AbortError::corrupt("realm index"))
}
