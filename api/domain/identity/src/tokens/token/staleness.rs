//! Determines what may be said about a token from state that is not current (docs/internals/adr/0084).

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::Deserialize;

use super::active::InactiveTokenReason;
use super::introspect::IntrospectionInactiveReason;
use super::jti::Jti;
use crate::protocols::oauth::refresh;

/// Claims of an access token that are read without checking its signature.
#[derive(Deserialize)]
struct UnverifiedClaims {
    client_id: String,
    jti: String,
}

fn peek_claims(token: &str) -> Option<UnverifiedClaims> {
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?).ok()
}

/// Returns the client ID in an access token without verifying the token. Anyone can forge this value.
#[must_use]
pub fn peek_client_id(token: &str) -> Option<String> {
    peek_claims(token).map(|claims| claims.client_id)
}

/// Returns whether the result of introspecting `token` in a view whose token revision is `revision` may be reported only
/// if that view is linearizable. `inactive` is `None` if the token is active. Older state may miss a revocation, but must
/// not decide on a token that it cannot know.
#[must_use]
pub fn needs_current_state(token: &str, inactive: Option<&IntrospectionInactiveReason>, revision: u64) -> bool {
    if refresh::is_refresh_token(token) {
        // A refresh token does not show when it was issued, so an unknown one may be new.
        return inactive.is_some();
    }
    // The signing key or the issuer may be new, or this node's clock may be slightly behind the issuing node's.
    if let Some(
        IntrospectionInactiveReason::Invalid(_)
        | IntrospectionInactiveReason::AccessToken(InactiveTokenReason::NotYetValid),
    ) = inactive
    {
        return true;
    }
    // The signature was verified. State that is as new as the token has its client, user and groups.
    let jti = peek_claims(token).and_then(|claims| Jti::parse(&claims.jti).ok());
    jti.is_none_or(|jti| jti.revision.0 > revision)
}
