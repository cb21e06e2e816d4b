//! Holds a verified SAML response between the cross-site POST and the redirect of the browser that requested it.

use raft_store_core::{AbortError, Read as _, SealedValue, Timestamp, Tx, TxDecision};
use serde::{Deserialize, Serialize};
use woad_identity::opaque_token::TokenHash;
use woad_identity::users::identity_source::{PostedSamlResponse, PostedSamlResponses};
use woad_identity::{RealmId, unchecked};
use woad_saml::VerifiedAssertion;
use woad_settings::source_setting;

use crate::oidc_upstream::{CallbackError, UpstreamLoginState};
use crate::source::SourceConfig;

/// How long a response is kept for the redirect, in ms.
const LIFETIME_MS: u64 = 300_000;

/// A verified SAML response that an IdP posted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedResponse {
    /// The IdP's assertion.
    pub assertion: VerifiedAssertion,
    /// The unsigned relay state that accompanied the response.
    pub relay_state: String,
}

/// Records that the IdP's message with this ID was used, until `expires_at` in seconds. Returns `false` if it was used
/// before.
pub(super) fn mark_used(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    issuer: &str,
    id: &str,
    expires_at: u64,
) -> Result<bool, AbortError> {
    unchecked::mark_used(tx, realm, &format!("saml {issuer}"), id, Timestamp(expires_at * 1000))
}

/// Stores a response under a new token. Returns `false` if its assertion was used before or has expired in the
/// meantime.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn store(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    response: &VerifiedResponse,
    token: TokenHash,
) -> Result<TxDecision<bool>, AbortError> {
    let VerifiedAssertion { issuer, id, expires_at, .. } = &response.assertion;
    if expires_at * 1000 <= tx.now().0 || !mark_used(tx, realm, issuer, id, *expires_at)? {
        return Ok(TxDecision::NoWrite(false));
    }
    let key = (realm.clone(), token);
    let SealedValue(sealed) =
        tx.seal::<PostedSamlResponses>(&key, &serde_json::to_vec(response).unwrap_or_default())?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PostedSamlResponses>(
        key,
        PostedSamlResponse { sealed_content: sealed, expires_ms: tx.now().0 + LIFETIME_MS },
    )?;
    Ok(TxDecision::Commit(true))
}

/// Removes and returns the response stored under a token.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: TokenHash,
) -> Result<TxDecision<Option<VerifiedResponse>>, AbortError> {
    let key = (realm.clone(), token);
    let Some(stored) = tx.get::<PostedSamlResponses>(&key)? else { return Ok(TxDecision::NoWrite(None)) };
    let plaintext = tx.unseal::<PostedSamlResponses>(&key, &SealedValue(stored.row.sealed_content))?;
    tx.delete::<PostedSamlResponses>(&key)?;
    Ok(TxDecision::Commit(serde_json::from_slice(&plaintext).ok()))
}

impl VerifiedResponse {
    /// Validates that the response matches this browser's request, comes from the IdP that the request was sent to, and
    /// that the user authenticated as requested.
    ///
    /// # Errors
    /// See [`CallbackError`].
    pub fn validate(&self, source: &SourceConfig, login_state: &UpstreamLoginState) -> Result<(), CallbackError> {
        let assertion = &self.assertion;
        let contexts = source.text(source_setting::AUTHN_CONTEXTS);
        if !login_state.is_own_request(&assertion.in_response_to, &assertion.issuer) {
            Err(CallbackError::StateMismatch)
        } else if login_state.min_auth_time.is_some_and(|time| !assertion.is_authenticated_since(time)) {
            Err(CallbackError::NotReauthenticated)
        } else if !contexts.is_empty() && !contexts.split(' ').any(|class| class == assertion.authn_context_class) {
            Err(CallbackError::AuthnContextMismatch)
        } else {
            Ok(())
        }
    }
}
