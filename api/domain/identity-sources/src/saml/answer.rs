//! Holds a verified SAML response between the cross-site POST and the redirect of the browser that requested it.

use raft_store_core::{Abort, Read as _, Sealed, Timestamp, Tx, TxDecision};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq as _;
use woad_identity::idm::{PostedAnswer, PostedAnswers};
use woad_identity::opaque::TokenHash;
use woad_identity::{RealmId, domain};
use woad_saml::Assertion;
use woad_settings::idm;

use crate::provider::{Departure, WrongAnswer};
use crate::source::Source;

/// How long a response is kept for the redirect, in ms.
const WAITS_MS: u64 = 300_000;

/// A verified SAML response that an IdP posted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The IdP's assertion.
    pub assertion: Assertion,
    /// The unsigned relay state that accompanied the response.
    pub relay_state: String,
}

/// Records that the IdP's message with this ID was used, until `ends` in seconds. Returns `false` if it was used
/// before.
pub(super) fn use_once(tx: &mut Tx<'_>, realm: &RealmId, (issuer, id): (&str, &str), ends: u64) -> Result<bool, Abort> {
    domain::use_once(tx, realm, &format!("saml {issuer}"), id, Timestamp(ends * 1000))
}

/// Stores a response under a new token. Returns `false` if its assertion was used before or has expired in the
/// meantime.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn keep(tx: &mut Tx<'_>, realm: &RealmId, answer: &Answer, token: TokenHash) -> Result<TxDecision<bool>, Abort> {
    let Assertion { issuer, id, ends, .. } = &answer.assertion;
    if ends * 1000 <= tx.now().0 || !use_once(tx, realm, (issuer, id), *ends)? {
        return Ok(TxDecision::NoWrite(false));
    }
    let key = (realm.clone(), token);
    let Sealed(sealed) = tx.seal::<PostedAnswers>(&key, &serde_json::to_vec(answer).unwrap_or_default())?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<PostedAnswers>(key, PostedAnswer { sealed, ends_ms: tx.now().0 + WAITS_MS })?;
    Ok(TxDecision::Commit(true))
}

/// Removes and returns the response stored under a token.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn take(tx: &mut Tx<'_>, realm: &RealmId, token: TokenHash) -> Result<TxDecision<Option<Answer>>, Abort> {
    let key = (realm.clone(), token);
    let Some(stored) = tx.get::<PostedAnswers>(&key)? else { return Ok(TxDecision::NoWrite(None)) };
    let plain = tx.open::<PostedAnswers>(&key, &Sealed(stored.row.sealed))?;
    tx.delete::<PostedAnswers>(&key)?;
    Ok(TxDecision::Commit(serde_json::from_slice(&plain).ok()))
}

impl Answer {
    /// Validates that the response matches this browser's request, comes from the IdP that the request was sent to, and
    /// that the user authenticated as requested.
    ///
    /// # Errors
    /// See [`WrongAnswer`].
    pub fn check(&self, source: &Source, departure: &Departure) -> Result<(), WrongAnswer> {
        let (assertion, contexts) = (&self.assertion, source.text(idm::AUTHN_CONTEXTS));
        if !bool::from(assertion.request.as_bytes().ct_eq(departure.request_id(&assertion.issuer).as_bytes())) {
            Err(WrongAnswer::State)
        } else if departure.proved_after.is_some_and(|time| !assertion.is_proved_after(time)) {
            Err(WrongAnswer::NotAnew)
        } else if !contexts.is_empty() && !contexts.split(' ').any(|class| class == assertion.context) {
            Err(WrongAnswer::Context)
        } else {
            Ok(())
        }
    }
}
