//! Where a realm's endpoints are.

/// The authorization endpoint. Like all paths here, below the issuer.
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

/// An endpoint's URL: the issuer without a final `/`, plus the path.
#[must_use]
pub fn endpoint(issuer: &str, path: &str) -> String {
    format!("{}{path}", issuer.strip_suffix('/').unwrap_or(issuer))
}
