//! Determines the profile of a client's tokens.

use raft_store_core::AbortError;

use super::profile::JwtProfile;
use crate::clients::client::Client;
use crate::realms::realm::Realm;
use crate::tokens::scope::ScopeList;

impl JwtProfile {
    /// Returns the profile of a client's tokens. `client_scopes` are the client's scopes, which callers have parsed.
    ///
    /// # Errors
    /// When the realm's record holds a value this version does not know.
    pub fn for_client(client: &Client, client_scopes: &ScopeList, realm: &Realm) -> Result<Self, AbortError> {
        Ok(if client.keycloak_claims {
            Self::KcStandard
        } else {
            Self::choose(client_scopes, realm.default_profile()?)
        })
    }
}
