//! The authorization code flow that ends with a cookie on the application's origin. PKCE binds it to the browser, which
//! keeps the verifier in another cookie.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use percent_encoding::{AsciiSet, CONTROLS, percent_encode};
use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::check::admit;
use super::cookie::{CookieContent, ProtectedOrigin};
use super::error::ForwardAuthDenial;
use crate::authentication::hook::{self, HookAnswers};
use crate::clients::client::FORWARD_AUTH_CALLBACK_PATH;
use crate::ids::{ClientId, RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::{RedirectUrl, pkce};
use crate::protocols::oauth::code::Codes;
use crate::realms::realm::Realms;
use crate::tokens::endpoints::{AUTHORIZATION_PATH, endpoint_url};
use crate::tokens::grant::Grant;
use crate::tokens::token::IssueTokenError;
use crate::{TxResult, fail};

/// Maximum length of the path and query to return to, which is the limit of `state`.
const MAX_RETURN_PATH_BYTES: usize = 2048;
const INVISIBLE: &AsciiSet = &CONTROLS.add(b' ');

/// The result of redeeming a code.
pub struct CompletedSignIn {
    /// The client and origin for which the cookie is valid.
    pub target: ProtectedOrigin,
    /// The user who signed in.
    pub user: UserId,
    /// The cookie's value.
    pub cookie: String,
}

impl CompletedSignIn {
    /// Returns the URL that the user had requested. It is on the application's origin, whatever `state` is.
    #[must_use]
    pub fn return_url(&self, state: &str) -> String {
        format!("{}{}", self.target.origin, to_return_path(state.as_bytes()))
    }
}

/// Converts a path and query to visible ASCII. Returns `/` if they cannot be carried through a sign-in.
fn to_return_path(path: &[u8]) -> String {
    let path = percent_encode(path, INVISIBLE).to_string();
    if path.starts_with('/') && path.len() <= MAX_RETURN_PATH_BYTES { path } else { "/".to_owned() }
}

/// Returns the URL at which a browser signs in before it returns to `path`, which includes the query.
#[must_use]
pub fn authorization_url(issuer: &str, target: &ProtectedOrigin, path: &[u8], verifier: &str) -> RedirectUrl {
    let redirect_uri = format!("{}{FORWARD_AUTH_CALLBACK_PATH}", target.origin);
    let challenge = BASE64_URL_SAFE_NO_PAD.encode(TokenHash::digest(verifier.as_bytes()).as_bytes());
    let state = to_return_path(path);
    let parameters = [
        ("response_type", "code"),
        ("client_id", target.client.as_str()),
        ("redirect_uri", redirect_uri.as_str()),
        ("code_challenge", challenge.as_str()),
        ("code_challenge_method", "S256"),
        ("state", state.as_str()),
    ];
    RedirectUrl::new(&endpoint_url(issuer, AUTHORIZATION_PATH), &parameters)
}

/// Finds the client and the user of a code that has not been redeemed.
///
/// # Errors
/// When storage fails.
pub fn find_code_parties(
    read: &dyn Read,
    realm: &RealmId,
    code: &str,
) -> Result<Option<(ClientId, UserId)>, AbortError> {
    let Some(hash) = TokenHash::from_presented(code) else { return Ok(None) };
    let Some(code) = read.get::<Codes>(&(realm.clone(), hash))? else { return Ok(None) };
    let grant = code.row.grant()?;
    Ok(Some((grant.client()?, grant.user()?)))
}

/// Redeems a code, once, if one of the browser's verifiers matches it. `nonce` must be fresh random bytes.
///
/// # Errors
/// Inner error: the code is invalid, or the cookie would not pass a check, which would cause a redirect loop. Outer
/// error: when storage fails, or this node is sealed.
pub fn redeem_code(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    code: &str,
    verifiers: &[&str],
    nonce: [u8; 12],
    answers: &HookAnswers,
) -> TxResult<CompletedSignIn, ForwardAuthDenial> {
    let query = hook::find_for_code(tx, realm, code, "forward_auth", answers)?;
    let Some(hash) = TokenHash::from_presented(code) else { return fail(ForwardAuthDenial::InvalidCode) };
    let Some(code) = tx.get::<Codes>(&(realm.key.clone(), hash))? else { return fail(ForwardAuthDenial::InvalidCode) };
    let is_valid = !code.row.forward_auth_sid.is_empty()
        && verifiers.iter().any(|verifier| pkce::verify(verifier, &code.row.code_challenge));
    let Some(origin) = code.row.redirect_uri.strip_suffix(FORWARD_AUTH_CALLBACK_PATH).filter(|_| is_valid) else {
        return fail(ForwardAuthDenial::InvalidCode);
    };
    // A cookie holds at most 4 KiB, so the parts of the grant that no check reads are omitted.
    let grant = Grant { audience: Vec::new(), claims: None, upstream_acr: String::new(), ..code.row.grant()?.clone() };
    let target = ProtectedOrigin { client: grant.client()?, origin: origin.to_owned() };
    let has_hooks =
        crate::clients::client::get(tx, &realm.key, &target.client)?.is_some_and(|client| client.row.has_token_hooks);
    let hooks_passed_ms = if has_hooks { tx.now().0 } else { 0 };
    let mut content =
        CookieContent { grant, sid: code.row.forward_auth_sid.clone(), session_hash: Vec::new(), hooks_passed_ms };
    let admitted = match admit(tx, realm, &target, &content)? {
        Ok(admitted) => admitted,
        Err(denial) => return fail(denial),
    };
    if let Some(query) = query {
        return fail(IssueTokenError::from(query).into());
    }
    content.grant.scope = admitted.scopes.to_string();
    content.session_hash = admitted.session.hash().as_bytes().to_vec();
    let cookie = content.encrypt(tx, &realm.key, &target, nonce)?;
    tx.delete::<Codes>(&code.key)?;
    Ok(TxDecision::Commit(Ok(CompletedSignIn { target, user: admitted.session.user().key.1, cookie })))
}
