//! Logout at a client's request (OpenID Connect RP-Initiated Logout 1.0): determines whose session is meant, and where
//! the browser may be redirected afterwards.
//!
//! An ID token may be too long for a URL. For such tokens, [`short_hint`] creates a shorter equivalent.

use raft_store_core::{Abort, Read, Stored};

use crate::authorize::{MAX_WAIT, RedirectUrl};
use crate::client;
use crate::continuation::{self, Kind};
use crate::ids::{ClientId, RealmId, UserId};
use crate::keys::KeyCache;
use crate::realm::Realms;
use crate::token::{IdTokenClaims, verify_id_token};

/// Maximum length of `state` in bytes. It is returned in full.
const MAX_STATE: usize = 2 * 1024;

/// The parameters of a logout request, as sent.
#[derive(Clone, Copy, Default)]
pub struct LogoutAsk<'a> {
    /// `id_token_hint`, or its [`short_hint`].
    pub id_token_hint: Option<&'a str>,
    /// `post_logout_redirect_uri`.
    pub post_logout_redirect_uri: Option<&'a str>,
    /// `client_id`.
    pub client_id: Option<&'a str>,
    /// `state`.
    pub state: Option<&'a str>,
}

impl std::fmt::Debug for LogoutAsk<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("LogoutAsk").field("client_id", &self.client_id).finish_non_exhaustive()
    }
}

/// A validated logout request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Logout {
    /// The user identified by a valid ID token hint, whose session may be terminated immediately. If `None`, the user
    /// must be asked first.
    pub user: Option<UserId>,
    /// The requesting client, if known.
    pub client: Option<ClientId>,
    /// The URL to redirect the browser to afterwards; `None` for Woad's own page. It must match a URI that the client
    /// registered, byte for byte.
    pub redirect: Option<RedirectUrl>,
}

/// Evaluates a logout request. Invalid or inconsistent parameters are ignored.
///
/// # Errors
/// When storage fails.
pub fn evaluate(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    ask: &LogoutAsk<'_>,
) -> Result<Logout, Abort> {
    let hinted = match ask.id_token_hint {
        Some(token) if token.contains('.') => verify_id_token(read, realm, keys, token)?.ok().map(Hint::of),
        Some(short) => Hint::open(read, &realm.key, short)?,
        None => None,
    };
    let named = ask.client_id.and_then(|id| ClientId::parse(id).ok());
    let client = match (&hinted, named) {
        // A hint for one client together with the `client_id` of another proves nothing about either.
        (Some(hint), Some(named)) if hint.client != named => return Ok(Logout::default()),
        (Some(hint), _) => Some(hint.client.clone()),
        (None, named) => named,
    };
    let redirect = match (&client, ask.post_logout_redirect_uri) {
        (Some(client), Some(uri)) => redirect(read, &realm.key, client, uri, ask.state)?,
        _ => None,
    };
    Ok(Logout { user: hinted.map(|hint| hint.user), client, redirect })
}

/// The claims of an ID token hint that are used here.
struct Hint {
    user: UserId,
    client: ClientId,
}

impl Hint {
    fn of(claims: IdTokenClaims) -> Self {
        Self { user: claims.user, client: claims.client }
    }

    fn open(read: &impl Read, realm: &RealmId, text: &str) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, realm, Kind::Logout, text, MAX_WAIT)?;
        Ok(opened.and_then(|opened| {
            let text = String::from_utf8(opened.payload).ok()?;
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
pub fn short_hint(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    id_token: &str,
) -> Result<Option<String>, Abort> {
    let Ok(claims) = verify_id_token(read, realm, keys, id_token)? else { return Ok(None) };
    let payload = format!("{} {}", claims.user, claims.client);
    continuation::write(read, &realm.key, Kind::Logout, payload.as_bytes()).map(Some)
}

fn redirect(
    read: &impl Read,
    realm: &RealmId,
    client: &ClientId,
    uri: &str,
    state: Option<&str>,
) -> Result<Option<RedirectUrl>, Abort> {
    let Some(client) = client::get(read, realm, client)?.filter(|client| client.row.active) else { return Ok(None) };
    if !client.row.post_logout_redirect_uris.iter().any(|known| known == uri) {
        return Ok(None);
    }
    let state = state.filter(|state| state.len() <= MAX_STATE).map(|state| ("state", state));
    Ok(Some(RedirectUrl::new(uri, state.as_slice())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::authorize::testing::{ANNA, Flow, WEB, parameter};
    use crate::client::ClientPatch;
    use crate::keys::IdTokenSigner;
    use crate::testing::vo;
    use crate::token::{IdTokenAsk, id_token};

    const BYE: &str = "https://rp.example/bye?x=1";

    /// Returns Anna's ID token for `web`, and her access token.
    fn hints(flow: &Flow) -> (String, String) {
        let permit = flow.redeem(&flow.code(WEB)).unwrap().permit;
        let access = flow.access_token(&permit);
        let alg = flow.world.realm().row.access_token_alg().unwrap();
        let signer = flow.world.store.look(|view| flow.world.keys.signer(view, &vo(), alg)).unwrap().unwrap();
        let ask = IdTokenAsk { nonce: None, auth_time: false, access_token: &access };
        (id_token(&permit, &ask, &IdTokenSigner::of_key(signer), [1; 16]).unwrap(), access)
    }

    fn asked(flow: &Flow, ask: &LogoutAsk<'_>) -> Logout {
        let realm = flow.world.realm();
        flow.world.store.look(|view| evaluate(view, &realm, &flow.world.keys, ask)).unwrap()
    }

    fn flow() -> Flow {
        let flow = Flow::new();
        let uris = Some(vec![BYE.to_owned()]);
        flow.patch("web", &ClientPatch { post_logout_redirect_uris: uris, ..ClientPatch::default() });
        flow
    }

    #[test]
    fn an_id_token_tells_whose_session_is_meant_also_after_its_end() {
        let flow = flow();
        let (hint, access) = hints(&flow);
        flow.world.pass(86_400);
        let ask = LogoutAsk {
            id_token_hint: Some(&hint),
            post_logout_redirect_uri: Some(BYE),
            state: Some("a b\r\n"),
            ..LogoutAsk::default()
        };
        let logout = asked(&flow, &ask);
        assert_eq!((logout.user, logout.client.as_ref().map(ClientId::as_str)), (Some(ANNA), Some("web")));
        let url = logout.redirect.unwrap();
        assert!(url.as_str().starts_with(BYE) && parameter(&url, "state").as_deref() == Some("a b\r\n"));
        for bad in [access.as_str(), "x", &hint[..hint.len() - 1]] {
            assert_eq!(asked(&flow, &LogoutAsk { id_token_hint: Some(bad), ..ask }), Logout::default(), "{bad:.20}");
        }
    }

    #[test]
    fn a_short_hint_stands_for_an_id_token_for_a_while() {
        let flow = flow();
        let (hint, access) = hints(&flow);
        let realm = flow.world.realm();
        let short =
            |text: &str| flow.world.store.look(|view| short_hint(view, &realm, &flow.world.keys, text)).unwrap();
        let stands = short(&hint).unwrap();
        let meant = |hint: &str| asked(&flow, &LogoutAsk { id_token_hint: Some(hint), ..LogoutAsk::default() });
        assert_eq!(meant(&stands), meant(&hint));
        assert_eq!((meant(&stands).user, stands.len() < 200), (Some(ANNA), true));
        assert_eq!((short(&access), short("x"), short(&stands)), (None, None, None));
        flow.world.pass(MAX_WAIT.as_secs() + 1);
        assert_eq!(meant(&stands), Logout::default());
    }

    #[test]
    fn the_browser_goes_only_where_the_client_registered() {
        let flow = flow();
        let (hint, _) = hints(&flow);
        let redirect = |hint: Option<&str>, client: Option<&str>, uri: &str| {
            let ask =
                LogoutAsk { id_token_hint: hint, client_id: client, post_logout_redirect_uri: Some(uri), state: None };
            asked(&flow, &ask).redirect
        };
        assert!(redirect(Some(&hint), None, BYE).is_some());
        assert!(redirect(Some(&hint), Some("web"), BYE).is_some());
        assert!(redirect(None, Some("web"), BYE).is_some(), "after the person was asked");
        for uri in
            ["https://rp.example/bye", "https://rp.example/cb", "https://evil.example/", "", "//rp.example/bye?x=1"]
        {
            assert_eq!(redirect(Some(&hint), None, uri), None, "{uri}");
        }
        for (hint, client) in [(None, None), (None, Some("other")), (Some(&*hint), Some("other")), (None, Some("a b"))]
        {
            assert_eq!(redirect(hint, client, BYE), None, "{client:?}");
        }
        flow.world.disable("web");
        assert_eq!(redirect(None, Some("web"), BYE), None);
    }

    #[test]
    fn a_hint_of_one_client_under_the_name_of_another_means_nobody() {
        let flow = flow();
        let (hint, _) = hints(&flow);
        let ask = LogoutAsk { id_token_hint: Some(&hint), client_id: Some("other"), ..LogoutAsk::default() };
        assert_eq!(asked(&flow, &ask), Logout::default());
    }
}
