//! Logout at a client's request (OpenID Connect RP-Initiated Logout 1.0): determines whose session is meant, and where
//! the browser may be redirected afterwards.
//!
//! An ID token may be too long for a URL. For such tokens, [`create_short_hint`] creates a shorter equivalent.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::authentication::continuation::{self, ContinuationKind};
use crate::clients::client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::authorize::{REQUEST_LIFETIME, RedirectUrl};
use crate::realms::realm::Realms;
use crate::tokens::keys::KeyCache;
use crate::tokens::token::{IdTokenClaims, verify_id_token};

/// Maximum length of `state` in bytes. It is returned in full.
const MAX_STATE_LEN: usize = 2 * 1024;

/// The parameters of a logout request, as sent.
#[derive(Clone, Copy, Default)]
pub struct LogoutParams<'a> {
    /// `id_token_hint`, or its [`create_short_hint`].
    pub id_token_hint: Option<&'a str>,
    /// The URI to which the client wants the browser sent after the logout.
    pub post_logout_redirect_uri: Option<&'a str>,
    /// The client that requests the logout.
    pub client_id: Option<&'a str>,
    /// An opaque value that is passed back to `post_logout_redirect_uri`.
    pub state: Option<&'a str>,
}

impl std::fmt::Debug for LogoutParams<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("LogoutParams").field("client_id", &self.client_id).finish_non_exhaustive()
    }
}

/// A validated logout request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ValidatedLogout {
    /// The user identified by a valid ID token hint, whose session may be terminated immediately. If `None`, the user
    /// must be asked first.
    pub user: Option<UserId>,
    /// The requesting client, if known.
    pub client: Option<ClientId>,
    /// The URL to redirect the browser to afterwards; `None` for Woad's own page. It must match a URI that the client
    /// registered, byte for byte.
    pub redirect: Option<RedirectUrl>,
}

/// Evaluates a logout request. With invalid or inconsistent parameters, the user is asked to confirm.
///
/// # Errors
/// When storage fails.
pub fn evaluate(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    params: &LogoutParams<'_>,
) -> Result<ValidatedLogout, AbortError> {
    let hinted = match params.id_token_hint {
        Some(token) if token.contains('.') => {
            verify_id_token(read, realm, keys, token)?.ok().map(LogoutHint::from_claims)
        }
        Some(short) => LogoutHint::from_short_hint(read, &realm.key, short)?,
        None => None,
    };
    let requested_client = params.client_id.and_then(|id| ClientId::parse(id).ok());
    let client = match (&hinted, requested_client) {
        // A hint for one client together with the `client_id` of another proves nothing about either.
        (Some(hint), Some(requested_client)) if hint.client != requested_client => {
            return Ok(ValidatedLogout::default());
        }
        (Some(hint), _) => Some(hint.client.clone()),
        (None, requested_client) => requested_client,
    };
    let redirect = match (&client, params.post_logout_redirect_uri) {
        (Some(client), Some(uri)) => build_redirect(read, &realm.key, client, uri, params.state)?,
        _ => None,
    };
    // A request with an error must not sign the user out without confirmation (RP-Initiated Logout §4).
    let is_redirect_rejected = redirect.is_none() && params.post_logout_redirect_uri.is_some_and(|uri| !uri.is_empty());
    let user = hinted.filter(|_| !is_redirect_rejected).map(|hint| hint.user);
    Ok(ValidatedLogout { user, client, redirect })
}

/// The claims of an ID token hint that are used here.
struct LogoutHint {
    user: UserId,
    client: ClientId,
}

impl LogoutHint {
    fn from_claims(claims: IdTokenClaims) -> Self {
        Self { user: claims.user, client: claims.client }
    }

    fn from_short_hint(read: &dyn Read, realm: &RealmId, text: &str) -> Result<Option<Self>, AbortError> {
        let verified = continuation::verify(read, realm, ContinuationKind::Logout, text, REQUEST_LIFETIME)?;
        Ok(verified.and_then(|verified| {
            let text = String::from_utf8(verified.payload).ok()?;
            let (user, client) = text.split_once(' ')?;
            Some(Self { user: UserId::parse(user).ok()?, client: ClientId::parse(client).ok()? })
        }))
    }
}

/// Creates a string of a few hundred bytes that can replace an ID token as `id_token_hint` for a limited time. Returns
/// `None` if this realm did not issue the token.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn create_short_hint(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    id_token: &str,
) -> Result<Option<String>, AbortError> {
    let Ok(claims) = verify_id_token(read, realm, keys, id_token)? else { return Ok(None) };
    let payload = format!("{} {}", claims.user, claims.client);
    continuation::sign(read, &realm.key, ContinuationKind::Logout, payload.as_bytes()).map(Some)
}

fn build_redirect(
    read: &dyn Read,
    realm: &RealmId,
    client: &ClientId,
    uri: &str,
    state: Option<&str>,
) -> Result<Option<RedirectUrl>, AbortError> {
    let Some(client) = client::get(read, realm, client)? else { return Ok(None) };
    let is_registered = client.row.post_logout_redirect_uris.iter().any(|registered| registered == uri);
    if !is_registered || !client.row.is_usable(read, realm)? {
        return Ok(None);
    }
    let state = state.filter(|state| state.len() <= MAX_STATE_LEN).map(|state| ("state", state));
    Ok(Some(RedirectUrl::new(uri, state.as_slice())))
}

#[cfg(test)]
mod tests {
    use raft_store_core::DAY_SECS;

    use super::*;
    use crate::clients::client::ClientPatch;
    use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY, query_parameter};
    use crate::testing::vo;
    use crate::tokens::keys::IdTokenSigner;
    use crate::tokens::token::{IdTokenRequest, issue_id_token};

    const BYE: &str = "https://rp.example/bye?x=1";

    /// Returns Anna's ID token for `web`, and her access token.
    fn issue_tokens(flow: &FlowFixture) -> (String, String) {
        let permit = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap().permit;
        let access = flow.issue_access_token(&permit);
        let alg = flow.fixture.realm().row.access_token_alg().unwrap();
        let signer = flow.fixture.store.with_view(|view| flow.fixture.keys.signer(view, &vo(), alg)).unwrap().unwrap();
        let params = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: &access };
        (issue_id_token(&permit, &params, &IdTokenSigner::from_key(signer), [1; 16]).unwrap(), access)
    }

    fn evaluate_params(flow: &FlowFixture, params: &LogoutParams<'_>) -> ValidatedLogout {
        let realm = flow.fixture.realm();
        flow.fixture.store.with_view(|view| evaluate(view, &realm, &flow.fixture.keys, params)).unwrap()
    }

    fn setup() -> FlowFixture {
        let flow = FlowFixture::new();
        let uris = Some(vec![BYE.to_owned()]);
        flow.patch_client("web", &ClientPatch { post_logout_redirect_uris: uris, ..ClientPatch::default() });
        flow
    }

    #[test]
    fn id_token_hint_identifies_the_user_even_after_it_expires() {
        let flow = setup();
        let (hint, access) = issue_tokens(&flow);
        flow.fixture.advance_seconds(DAY_SECS);
        let params = LogoutParams {
            id_token_hint: Some(&hint),
            post_logout_redirect_uri: Some(BYE),
            state: Some("a b\r\n"),
            ..LogoutParams::default()
        };
        let logout = evaluate_params(&flow, &params);
        assert_eq!((logout.user, logout.client.as_ref().map(ClientId::as_str)), (Some(ANNA), Some("web")));
        let url = logout.redirect.unwrap();
        assert!(url.as_str().starts_with(BYE) && query_parameter(&url, "state").as_deref() == Some("a b\r\n"));
        for bad in [access.as_str(), "x", &hint[..hint.len() - 1]] {
            assert_eq!(
                evaluate_params(&flow, &LogoutParams { id_token_hint: Some(bad), ..params }),
                ValidatedLogout::default(),
                "{bad:.20}"
            );
        }
    }

    #[test]
    fn short_hint_replaces_an_id_token_for_a_limited_time() {
        let flow = setup();
        let (hint, access) = issue_tokens(&flow);
        let realm = flow.fixture.realm();
        let shorten_hint = |text: &str| {
            flow.fixture.store.with_view(|view| create_short_hint(view, &realm, &flow.fixture.keys, text)).unwrap()
        };
        let stands = shorten_hint(&hint).unwrap();
        let evaluate_hint =
            |hint: &str| evaluate_params(&flow, &LogoutParams { id_token_hint: Some(hint), ..LogoutParams::default() });
        assert_eq!(evaluate_hint(&stands), evaluate_hint(&hint));
        assert_eq!((evaluate_hint(&stands).user, stands.len() < 200), (Some(ANNA), true));
        assert_eq!((shorten_hint(&access), shorten_hint("x"), shorten_hint(&stands)), (None, None, None));
        flow.fixture.advance_seconds(REQUEST_LIFETIME.as_secs() + 1);
        assert_eq!(evaluate_hint(&stands), ValidatedLogout::default());
    }

    #[test]
    fn only_registered_post_logout_redirect_uris_are_used() {
        let flow = setup();
        let (hint, _) = issue_tokens(&flow);
        let redirect_for = |hint: Option<&str>, client: Option<&str>, uri: &str| {
            let params = LogoutParams {
                id_token_hint: hint,
                client_id: client,
                post_logout_redirect_uri: Some(uri),
                state: None,
            };
            evaluate_params(&flow, &params).redirect
        };
        assert!(redirect_for(Some(&hint), None, BYE).is_some());
        assert!(redirect_for(Some(&hint), Some("web"), BYE).is_some());
        assert!(redirect_for(None, Some("web"), BYE).is_some(), "after the user confirmed");
        for uri in
            ["https://rp.example/bye", "https://rp.example/cb", "https://evil.example/", "", "//rp.example/bye?x=1"]
        {
            assert_eq!(redirect_for(Some(&hint), None, uri), None, "{uri}");
        }
        for (hint, client) in [(None, None), (None, Some("other")), (Some(&*hint), Some("other")), (None, Some("a b"))]
        {
            assert_eq!(redirect_for(hint, client, BYE), None, "{client:?}");
        }
        flow.fixture.disable_client("web");
        assert_eq!(redirect_for(None, Some("web"), BYE), None);
    }

    #[test]
    fn unregistered_redirect_uri_needs_the_users_confirmation() {
        let flow = setup();
        let (hint, _) = issue_tokens(&flow);
        for (uri, user) in [(None, Some(ANNA)), (Some(""), Some(ANNA)), (Some("https://rp.example/other"), None)] {
            let params =
                LogoutParams { id_token_hint: Some(&hint), post_logout_redirect_uri: uri, ..LogoutParams::default() };
            assert_eq!(evaluate_params(&flow, &params).user, user, "{uri:?}");
        }
    }

    #[test]
    fn hint_of_one_client_with_the_id_of_another_identifies_no_user() {
        let flow = setup();
        let (hint, _) = issue_tokens(&flow);
        let params = LogoutParams { id_token_hint: Some(&hint), client_id: Some("other"), ..LogoutParams::default() };
        assert_eq!(evaluate_params(&flow, &params), ValidatedLogout::default());
    }
}
