//! The paths and URLs of a realm's endpoints.

use crate::protocols::openid_federation::CONFIGURATION_PATH;

/// The authorization endpoint. Like all paths here, it is relative to the issuer's host.
pub const AUTHORIZATION_PATH: &str = "/authorize";
/// The pushed authorization request endpoint (RFC 9126).
pub const PAR_PATH: &str = "/par";
/// The token endpoint.
pub const TOKEN_PATH: &str = "/token";
/// The device authorization endpoint (RFC 8628).
pub const DEVICE_AUTHORIZATION_PATH: &str = "/devicecode";
/// The page on which users enter the code that a device shows.
pub const DEVICE_PATH: &str = "/device";
/// The userinfo endpoint.
pub const USERINFO_PATH: &str = "/userinfo";
/// The end session (logout) endpoint.
pub const END_SESSION_PATH: &str = "/logout";
/// The endpoint that publishes the public keys (JWKS).
pub const JWKS_PATH: &str = "/jwk";
/// The dynamic client registration endpoint.
pub const REGISTRATION_PATH: &str = "/iam/api/client-registration";
/// The token introspection endpoint.
pub const INTROSPECTION_PATH: &str = "/introspect";
/// The token revocation endpoint.
pub const REVOCATION_PATH: &str = "/revoke";

/// The discovery document. It is also served below the issuer's path, if the issuer has a path.
pub const DISCOVERY_PATH: &str = "/.well-known/openid-configuration";
/// The discovery document's path according to RFC 8414. The issuer's path is appended to it.
const METADATA_PATH: &str = "/.well-known/oauth-authorization-server";

/// Paths below an issuer's path and the endpoints they map to. These are the URLs that clients of Keycloak have in
/// their settings.
const ISSUER_RELATIVE_PATHS: [(&str, &str); 13] = [
    (CONFIGURATION_PATH, CONFIGURATION_PATH),
    (DISCOVERY_PATH, DISCOVERY_PATH),
    (METADATA_PATH, METADATA_PATH),
    ("/protocol/openid-connect/auth", AUTHORIZATION_PATH),
    ("/protocol/openid-connect/auth/device", DEVICE_AUTHORIZATION_PATH),
    ("/protocol/openid-connect/certs", JWKS_PATH),
    ("/protocol/openid-connect/ext/par/request", PAR_PATH),
    ("/protocol/openid-connect/logout", END_SESSION_PATH),
    ("/protocol/openid-connect/revoke", REVOCATION_PATH),
    ("/protocol/openid-connect/token", TOKEN_PATH),
    ("/protocol/openid-connect/token/introspect", INTROSPECTION_PATH),
    ("/protocol/openid-connect/userinfo", USERINFO_PATH),
    ("/account", "/account"),
];

/// Splits an issuer into its scheme and host, and its path without a trailing `/`.
fn split_issuer(issuer: &str) -> (&str, &str) {
    let issuer = issuer.strip_suffix('/').unwrap_or(issuer);
    issuer.match_indices('/').nth(2).map_or((issuer, ""), |(offset, _)| issuer.split_at(offset))
}

/// Builds an endpoint's URL from the issuer's scheme and host, and `path`.
#[must_use]
pub fn endpoint_url(issuer: &str, path: &str) -> String {
    format!("{}{path}", split_issuer(issuer).0)
}

/// Maps a path below the issuer's own path to the endpoint that serves it.
#[must_use]
pub fn resolve_issuer_relative(issuer: &str, path: &str) -> Option<&'static str> {
    let issuer_path = Some(split_issuer(issuer).1).filter(|issuer_path| !issuer_path.is_empty())?;
    if path.strip_prefix(METADATA_PATH) == Some(issuer_path) {
        return Some(METADATA_PATH);
    }
    let rest = path.strip_prefix(issuer_path)?;
    ISSUER_RELATIVE_PATHS.iter().find(|(relative, _)| *relative == rest).map(|(_, canonical)| *canonical)
}

/// Returns whether `url` is either of the two URLs of the endpoint at `path`.
pub(crate) fn is_endpoint(issuer: &str, url: &str, path: &str) -> bool {
    url.strip_prefix(split_issuer(issuer).0)
        .is_some_and(|url_path| url_path == path || resolve_issuer_relative(issuer, url_path) == Some(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keycloak_paths_resolve_only_below_the_issuer_path() {
        let issuer = "https://a.example/realms/x";
        assert_eq!(endpoint_url(issuer, TOKEN_PATH), "https://a.example/token");
        for (path, canonical) in [
            ("/realms/x/protocol/openid-connect/token", Some(TOKEN_PATH)),
            ("/.well-known/oauth-authorization-server/realms/x", Some(METADATA_PATH)),
            ("/realms/y/protocol/openid-connect/token", None),
            ("/realms/xx/account", None),
            ("/realms/x/token", None),
        ] {
            assert_eq!(resolve_issuer_relative(issuer, path), canonical, "{path}");
        }
        assert_eq!(resolve_issuer_relative("https://a.example/", "/protocol/openid-connect/token"), None);
    }
}
