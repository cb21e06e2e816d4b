//! A confidential web application that users sign in to with the authorization code flow.

use http::Request;
use http::header::AUTHORIZATION;
use serde_json::json;
use woad_tests::{AdminClient, ClientType, Realm, TestApplication, TokenSet};

use super::browser::Browser;
use super::realm::{basic_auth_header, encode_form};

/// The redirect URI. Nothing listens there, because the redirect is never followed.
const REDIRECT_URI: &str = "https://application.example/callback";
/// The requested scopes. A refresh returns an access token and an ID token.
const SCOPE: &str = "openid profile offline_access wlcg.groups";

/// The effect of a refresh on the presented refresh token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RefreshMode {
    /// It is replaced by a new one, which takes one durable transaction.
    Rotate,
    /// It stays valid, so nothing is written.
    Reuse,
}

/// Registers the application as a client.
pub(crate) async fn register_application(
    admin: &AdminClient,
    realm: &Realm,
    mode: RefreshMode,
) -> anyhow::Result<TestApplication> {
    let client = json!({
        "client_name": "application",
        "grant_types": ["authorization_code", "refresh_token"],
        "response_types": ["code"],
        "redirect_uris": [REDIRECT_URI],
        "scope": SCOPE,
        "reuse_refresh_token": mode == RefreshMode::Reuse,
        "id_token_signed_response_alg": "ES256",
    });
    let client = realm.create_client_from(admin, &json!({ "client": client })).await?;
    Ok(TestApplication::from_client(client, REDIRECT_URI, ClientType::Confidential))
}

/// Obtains an authorization code for the signed-in user.
pub(crate) async fn obtain_code(application: &TestApplication, browser: &mut Browser) -> anyhow::Result<String> {
    let page = browser.open(&application.authorization_url(SCOPE, &[])).await?;
    application.extract_code(&browser.approve_consent(page).await?)
}

/// Obtains tokens for the signed-in user: gets a code through the browser, then redeems it over the same connection.
pub(crate) async fn obtain_tokens(application: &TestApplication, browser: &mut Browser) -> anyhow::Result<TokenSet> {
    let code = obtain_code(application, browser).await?;
    let request = Request::post("/token").header(AUTHORIZATION, basic_auth_header(&application.client));
    TokenSet::from_response(
        browser.transport.send(request, Some(encode_form(&application.code_grant_form(&code)))).await?,
    )
}
