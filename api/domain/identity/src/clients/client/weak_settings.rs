//! The security weaknesses that a client's own record reveals.

use raft_store_core::AbortError;
use url::{Host, Url};

use super::{Client, GrantType};
use crate::access;
use crate::tokens::scope::system::ScopePrivilege;
use crate::tokens::token::JwtProfile;

/// The maximum access token lifetime that the WLCG profile allows, in seconds.
pub const LONG_TOKEN_SECONDS: u32 = 6 * 3600;

/// Returns whether authorization codes sent to this URI would cross a network unencrypted.
fn is_plain_http(uri: &str) -> bool {
    Url::parse(uri).is_ok_and(|url| {
        let is_local = match url.host() {
            Some(Host::Ipv4(address)) => address.is_loopback(),
            Some(Host::Ipv6(address)) => address.is_loopback(),
            host => host == Some(Host::Domain("localhost")),
        };
        url.scheme() == "http" && !is_local
    })
}

impl Client {
    /// Returns whether the client authenticates with a shared secret.
    ///
    /// # Errors
    /// When the record is corrupt.
    pub fn uses_shared_secret(&self) -> Result<bool, AbortError> {
        Ok(self.auth_method()?.needs_secret() && self.saml.is_none())
    }

    /// Returns the code of each weakness that depends only on this record, and whether the client has it.
    ///
    /// # Errors
    /// When the record is corrupt.
    pub fn check_weak_settings(&self) -> Result<[(&'static str, bool); 7], AbortError> {
        let has_secret = self.uses_shared_secret()?;
        let is_service = self.allows_grant(GrantType::ClientCredentials);
        let has_users = self.saml.is_none() && self.grant_types.len() > usize::from(is_service);
        let is_privileged =
            self.scope.split_whitespace().any(|scope| ScopePrivilege::from_scope(scope) == ScopePrivilege::RealmWrite);
        Ok([
            ("password-grant", self.allows_grant(GrantType::Password)),
            // Public clients always require PKCE.
            ("no-pkce", has_secret && self.allows_grant(GrantType::AuthorizationCode) && !self.requires_pkce()),
            ("plain-http", self.redirect_uris.iter().any(|uri| is_plain_http(uri))),
            ("power-by-secret", has_secret && is_privileged && is_service),
            ("all-roles", has_users && self.has_all_role_audiences()),
            ("unverified-sector", access::has_unverified_sector(self)),
            ("stale-answers", self.max_staleness_seconds != 0),
        ])
    }

    /// Returns whether a setting is weak, or may be weak depending on other records.
    pub(crate) fn needs_security_check(&self) -> bool {
        !self.check_weak_settings().is_ok_and(|checks| checks.iter().all(|(_, is_weak)| !is_weak))
            || self.access_token_validity_seconds > LONG_TOKEN_SECONDS
            || (self.dynamically_registered && self.can_act_for_itself())
            || self.scope.split_whitespace().any(|scope| scope == JwtProfile::Wlcg.name())
            || !self.role_audiences.is_empty()
            || !self.access_roles.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::super::{AuthMethod, CodeChallengeMethod};
    use super::*;

    #[test]
    fn optional_pkce_is_a_weakness_however_it_is_stored() {
        for (method, is_weak) in
            [(0, true), (CodeChallengeMethod::None.stored(), true), (CodeChallengeMethod::S256.stored(), false)]
        {
            let client = Client {
                token_endpoint_auth_method: AuthMethod::ClientSecretBasic.stored(),
                grant_types: vec![GrantType::AuthorizationCode.stored()],
                code_challenge_method: method,
                ..Client::default()
            };
            assert!(client.check_weak_settings().unwrap().contains(&("no-pkce", is_weak)), "{method}");
        }
    }
}
