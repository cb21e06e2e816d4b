//! Determines what an issued token still allows.

use raft_store_core::{Abort, Read, Stored};
use serde_json::Value;

use super::affiliation::VOPERSON_ID;
use super::claims::{AccessClaims, VerifiedToken};
use super::judge::{still_given, still_held};
use super::live::Live;
use super::person::{Person, ROLES, ROLES_OF};
use super::profile::{Profile, WLCG_VERSION_CLAIM};
use crate::realm::Realms;
use crate::scope::ScopeList;

impl AccessClaims {
    /// Returns the scopes as issued. A malformed claim allows nothing.
    pub(crate) fn scopes(&self) -> ScopeList {
        self.scope.as_deref().map(ScopeList::parse).and_then(Result::ok).unwrap_or_default()
    }

    /// Returns the strings of an array claim, or nothing if the claim is of another type.
    pub(super) fn names(&self, claim: &str) -> Vec<String> {
        let values = self.rest.get(claim).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
        values.iter().filter_map(Value::as_str).map(str::to_owned).collect()
    }
}

impl Profile {
    /// Returns the profile that a token was issued with.
    pub(super) fn of_token(claims: &AccessClaims) -> Self {
        let told = |claim| claims.rest.contains_key(claim);
        if told(WLCG_VERSION_CLAIM) {
            Self::Wlcg
        } else if told(VOPERSON_ID) {
            Self::Aarc
        } else if told(ROLES) && !told(ROLES_OF) {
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
pub fn present_scopes(
    read: &impl Read,
    realm: &Stored<Realms>,
    live: &Live,
    token: &VerifiedToken,
) -> Result<ScopeList, Abort> {
    let scopes = token.claims.scopes();
    match &live.user {
        None => still_held(read, realm, (&live.client, token.service.as_ref()), &scopes),
        Some(user) => {
            let person = Person::behind(read, realm, user.clone(), &token.claims)?;
            still_given(read, realm, &live.client, &person, &scopes)
        }
    }
}
