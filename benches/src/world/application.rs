//! A confidential web application that users sign in to with the authorization code flow.

use http::Request;
use http::header::AUTHORIZATION;
use serde_json::json;
use woad_tests::{Admin, Application, Kind, Realm, Tokens};

use super::browser::Browser;
use super::realm::{basic, form};

/// The redirect URI. Nothing listens there, because the redirect is never followed.
const REDIRECT_URI: &str = "https://application.example/callback";
/// The requested scopes. A refresh returns an access token and an ID token.
const SCOPE: &str = "openid profile offline_access wlcg.groups";

/// The effect of a refresh on the presented refresh token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Refresh {
    /// It is replaced by a new one, which takes one durable transaction.
    Rotates,
    /// It stays valid, so nothing is written.
    Keeps,
}

/// Registers the application as a client.
pub(crate) async fn register(admin: &Admin, realm: &Realm, refresh: Refresh) -> anyhow::Result<Application> {
    let client = json!({
        "client_name": "application",
        "grant_types": ["authorization_code", "refresh_token"],
        "response_types": ["code"],
        "redirect_uris": [REDIRECT_URI],
        "scope": SCOPE,
        "reuse_refresh_token": refresh == Refresh::Keeps,
        "id_token_signed_response_alg": "ES256",
    });
    let client = realm.client_of(admin, &json!({ "client": client })).await?;
    Ok(Application::of(client, REDIRECT_URI, Kind::Confidential))
}

/// Obtains an authorization code for the signed-in user.
pub(crate) async fn code(of: &Application, browser: &mut Browser) -> anyhow::Result<String> {
    let page = browser.open(&of.authorize(SCOPE, &[])).await?;
    of.code_in(&browser.approve(page).await?)
}

/// Obtains tokens for the signed-in user: gets a code through the browser, then redeems it over the same connection.
pub(crate) async fn tokens(of: &Application, browser: &mut Browser) -> anyhow::Result<Tokens> {
    let code = code(of, browser).await?;
    let request = Request::post("/token").header(AUTHORIZATION, basic(&of.client));
    Tokens::of(browser.transport.send(request, Some(form(&of.redemption(&code)))).await?)
}
