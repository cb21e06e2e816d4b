//! Determines what an issued token still allows.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::Value;

use super::aarc_claims::VOPERSON_ID;
use super::active::ActiveToken;
use super::profile::JwtProfile;
use super::scope_evaluation::{current_client_scopes, current_user_scopes};
use super::user_claims::{AUTHORIZED_PARTY, ROLES, ROLES_OF, TokenUser};
use super::verify::{AccessClaims, VerifiedToken};
use super::wlcg_claims::WLCG_VERSION_CLAIM;
use crate::realms::realm::Realms;
use crate::tokens::scope::ScopeList;

impl AccessClaims {
    /// Returns the scopes as issued. A malformed claim allows nothing.
    pub(crate) fn scopes(&self) -> ScopeList {
        self.scope.as_deref().map(ScopeList::parse).and_then(Result::ok).unwrap_or_default()
    }

    /// Returns the strings of an array claim, or nothing if the claim is of another type.
    pub(super) fn string_array(&self, claim: &str) -> Vec<String> {
        let values = self.other_claims.get(claim).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
        values.iter().filter_map(Value::as_str).map(str::to_owned).collect()
    }
}

impl JwtProfile {
    /// Returns the profile that a token was issued with.
    pub(super) fn from_claims(claims: &AccessClaims) -> Self {
        let has_claim = |claim| claims.other_claims.contains_key(claim);
        if has_claim(WLCG_VERSION_CLAIM) {
            Self::Wlcg
        } else if has_claim(VOPERSON_ID) {
            Self::Aarc
        } else if has_claim(AUTHORIZED_PARTY) {
            Self::KcStandard
        } else if has_claim(ROLES) && !has_claim(ROLES_OF) {
            Self::Kc
        } else {
            Self::Iam
        }
    }
}

/// Returns the scopes that an active token allows now, in the token's order: those that its client still holds and, for
/// a user's token, that current policies still permit. A former administrator's token has no privileges in the realm.
///
/// # Errors
/// When storage fails.
pub fn effective_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    active: &ActiveToken,
    token: &VerifiedToken,
) -> Result<ScopeList, AbortError> {
    let scopes = token.claims.scopes();
    match &active.user {
        None => current_client_scopes(read, realm, &active.client, token.subject_client.as_ref(), &scopes),
        Some(user) => {
            let token_user = TokenUser::load_for_token(read, realm, user.clone(), &token.claims)?;
            current_user_scopes(read, realm, &active.client, &token_user, &scopes)
        }
    }
}
