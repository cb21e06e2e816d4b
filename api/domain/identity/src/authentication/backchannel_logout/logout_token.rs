//! Logout tokens (OpenID Connect Back-Channel Logout 1.0 §2.4).

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read};
use serde_json::json;

use crate::clients::client;
use crate::events::outbox::LogoutContent;
use crate::ids::{ClientId, RealmId, UserId};
use crate::realms::realm;
use crate::tokens::keys::KeyCache;
use crate::tokens::token::pairwise;

/// The lifetime of a logout token, in seconds.
const LIFETIME_SECONDS: u64 = 120;

/// Creates the logout token for one attempt to deliver a message, signed like the client's ID tokens. Clients reject a
/// `jti` that they have seen before, so `random` must be fresh each time. Returns `None` if the client was deleted, has
/// another logout URI by now, or has no signing key.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn sign_logout_token(
    read: &dyn Read,
    realm: &str,
    keys: &KeyCache,
    logout: &LogoutContent,
    random: [u8; 16],
) -> Result<Option<String>, AbortError> {
    let (Ok(realm), Ok(id)) = (RealmId::parse(realm), ClientId::parse(&logout.client)) else { return Ok(None) };
    let client = client::get(read, &realm, &id)?
        .filter(|client| client.row.backchannel_logout_uri == logout.url && client.row.saml.is_none());
    let (Some(realm), Some(client)) = (realm::get(read, &realm)?, client) else { return Ok(None) };
    let Ok(signer) = keys.id_token_signer(read, &realm.row, &client)? else { return Ok(None) };
    let Ok(user) = UserId::parse(&logout.user) else { return Ok(None) };
    let subject = pairwise::to_subject(read, &realm.key, &client.row.pairwise_sector, user)?;
    let now = read.now().seconds();
    let claims = json!({
        "iss": realm.row.issuer,
        "sub": subject.to_string(),
        "aud": logout.client,
        "iat": now,
        "exp": now + LIFETIME_SECONDS,
        "jti": BASE64_URL_SAFE_NO_PAD.encode(random),
        "sid": logout.sid,
        "events": { "http://schemas.openid.net/event/backchannel-logout": {} },
    });
    Ok(signer.sign_with_typ("logout+jwt", claims.to_string().as_bytes()).ok())
}
