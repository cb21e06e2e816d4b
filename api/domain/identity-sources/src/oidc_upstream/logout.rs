//! Signs a user out at their OpenID provider (RP-Initiated Logout 1.0 §2).

use raft_store_core::{AbortError, Read, SealedValue, StoredRecord, Tx};
use url::Url;
use woad_identity::authentication::session::LiveSession;
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery;
use woad_identity::users::user::Users;
use woad_settings::source_setting;

use super::metadata::ProviderMetadata;
use crate::source::SourceConfig;

/// The size of the largest ID token that is sent as a hint, because servers commonly limit a URL to 8 KiB.
const MAX_HINT_BYTES: usize = 6 * 1024;

/// Seals an ID token for use as the hint at sign-out. The result is empty if no hint will be sent.
pub(super) fn seal_hint(
    tx: &mut Tx<'_>,
    source: &SourceConfig,
    user: &StoredRecord<Users>,
    id_token: &str,
) -> Result<Vec<u8>, AbortError> {
    if !source.is_on(source_setting::PROVIDER_LOGOUT) || id_token.len() > MAX_HINT_BYTES {
        return Ok(Vec::new());
    }
    Ok(tx.seal::<Users>(&user.key, id_token.as_bytes())?.0)
}

/// Builds the URL that signs a session's user out at the provider. Returns `None` if it has no such endpoint.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn build_logout_url(
    read: &dyn Read,
    realm: &Realm,
    source: &SourceConfig,
    metadata: &ProviderMetadata,
    session: &LiveSession,
) -> Result<Option<String>, AbortError> {
    let Some(mut url) = Url::parse(&metadata.end_session_endpoint).ok().filter(|url| url.scheme() == "https") else {
        return Ok(None);
    };
    let return_url = discovery::endpoint_url(&realm.issuer, &format!("/login/with/{}/signed-out", source.id));
    url.query_pairs_mut()
        .append_pair("client_id", source.text(source_setting::CLIENT_ID))
        .append_pair("post_logout_redirect_uri", &return_url);
    if let Some(upstream) = session.upstream().filter(|upstream| !upstream.sealed_id_token.is_empty()) {
        let id_token = read.unseal::<Users>(&session.user().key, &SealedValue(upstream.sealed_id_token.clone()))?;
        url.query_pairs_mut().append_pair("id_token_hint", &String::from_utf8_lossy(&id_token));
    }
    Ok(Some(url.into()))
}
