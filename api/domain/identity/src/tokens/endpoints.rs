//! Where a realm's endpoints are.

use crate::federation::CONFIGURATION_PATH;

/// The authorization endpoint. Like all paths here, at the issuer's host.
pub const AUTHORIZATION_PATH: &str = "/authorize";
/// Where clients push authorization requests (RFC 9126).
pub const PUSH_PATH: &str = "/par";
/// Where tokens are issued.
pub const TOKEN_PATH: &str = "/token";
/// Where devices ask for codes (RFC 8628).
pub const DEVICE_AUTHORIZATION_PATH: &str = "/devicecode";
/// Where people enter the code that a device shows.
pub const DEVICE_PATH: &str = "/device";
/// Where a client reads about the user of a token.
pub const USERINFO_PATH: &str = "/userinfo";
/// Where people sign out.
pub const END_SESSION_PATH: &str = "/logout";
/// Where the public keys are.
pub const JWKS_PATH: &str = "/jwk";
/// Where clients are registered.
pub const REGISTRATION_PATH: &str = "/iam/api/client-registration";
/// Where tokens are introspected.
pub const INTROSPECTION_PATH: &str = "/introspect";
/// Where tokens are revoked.
pub const REVOCATION_PATH: &str = "/revoke";

/// Where the discovery document is: also below the issuer's path, if it has one.
pub const DISCOVERY_PATH: &str = "/.well-known/openid-configuration";
/// The same by RFC 8414, which the issuer's path follows.
const METADATA_PATH: &str = "/.well-known/oauth-authorization-server";

/// What is below an issuer's path, and leads to ours: the addresses that applications of Keycloak have in their settings.
const BELOW_ISSUER: [(&str, &str); 13] = [
    (CONFIGURATION_PATH, CONFIGURATION_PATH),
    (DISCOVERY_PATH, DISCOVERY_PATH),
    (METADATA_PATH, METADATA_PATH),
    ("/protocol/openid-connect/auth", AUTHORIZATION_PATH),
    ("/protocol/openid-connect/auth/device", DEVICE_AUTHORIZATION_PATH),
    ("/protocol/openid-connect/certs", JWKS_PATH),
    ("/protocol/openid-connect/ext/par/request", PUSH_PATH),
    ("/protocol/openid-connect/logout", END_SESSION_PATH),
    ("/protocol/openid-connect/revoke", REVOCATION_PATH),
    ("/protocol/openid-connect/token", TOKEN_PATH),
    ("/protocol/openid-connect/token/introspect", INTROSPECTION_PATH),
    ("/protocol/openid-connect/userinfo", USERINFO_PATH),
    ("/account", "/account"),
];

/// Scheme and host of an issuer, and its path without a final `/`.
fn split(issuer: &str) -> (&str, &str) {
    let issuer = issuer.strip_suffix('/').unwrap_or(issuer);
    issuer.match_indices('/').nth(2).map_or((issuer, ""), |(at, _)| issuer.split_at(at))
}

/// An endpoint's URL: the issuer's scheme and host, and the path.
#[must_use]
pub fn endpoint(issuer: &str, path: &str) -> String {
    format!("{}{path}", split(issuer).0)
}

/// The endpoint to which a path leads that is below this issuer's own.
#[must_use]
pub fn below_issuer(issuer: &str, path: &str) -> Option<&'static str> {
    let own = Some(split(issuer).1).filter(|own| !own.is_empty())?;
    if path.strip_prefix(METADATA_PATH) == Some(own) {
        return Some(METADATA_PATH);
    }
    let rest = path.strip_prefix(own)?;
    BELOW_ISSUER.iter().find(|(below, _)| *below == rest).map(|(_, ours)| *ours)
}

/// Whether a URL is that of the endpoint at `path`, by either of its addresses.
pub(crate) fn is_endpoint(issuer: &str, url: &str, path: &str) -> bool {
    url.strip_prefix(split(issuer).0).is_some_and(|named| named == path || below_issuer(issuer, named) == Some(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keycloaks_addresses_are_below_an_issuers_own_path_alone() {
        let issuer = "https://a.example/realms/x";
        assert_eq!(endpoint(issuer, TOKEN_PATH), "https://a.example/token");
        for (path, ours) in [
            ("/realms/x/protocol/openid-connect/token", Some(TOKEN_PATH)),
            ("/.well-known/oauth-authorization-server/realms/x", Some(METADATA_PATH)),
            ("/realms/y/protocol/openid-connect/token", None),
            ("/realms/xx/account", None),
            ("/realms/x/token", None),
        ] {
            assert_eq!(below_issuer(issuer, path), ours, "{path}");
        }
        assert_eq!(below_issuer("https://a.example/", "/protocol/openid-connect/token"), None);
    }
}
