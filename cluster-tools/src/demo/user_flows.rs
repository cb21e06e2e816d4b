//! The demo's user flows: signing in with a browser, and using the resulting tokens.

use std::time::Instant;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use reqwest::{StatusCode, Url};
use serde_json::Value;
use uuid::Uuid;

use super::browser::Browser;
use super::error::DemoError;
use super::node::DemoNode;
use super::oauth::{self, TimedResponse, describe_response, no_response_error};
use super::steps::DemoCredentials;
use super::users::DemoUser;

/// The redirect URI of the demo's client. Nothing listens there.
pub(super) const REDIRECT_URI: &str = "http://127.0.0.1:9/callback";
/// The scopes that the client requests.
pub(super) const SCOPE: &str = "openid profile email offline_access wlcg.groups";

/// The tokens issued to the client for a user.
pub(super) struct UserTokens {
    pub(super) access: String,
    pub(super) refresh: String,
}

/// A node's response to the refresh token of a suspended user.
pub(super) enum RefreshOutcome {
    /// The token is still valid.
    Accepted,
    /// The token is rejected. Holds a description of the error.
    Rejected(String),
}

/// Signs a user in through one node's pages. Returns the authorization code, the PKCE verifier, and the requests made.
pub(super) async fn sign_in(
    node: &DemoNode,
    client: &str,
    user: &DemoUser,
) -> Result<TimedResponse<(String, String, Vec<String>)>, DemoError> {
    const REQUEST_LABEL: &str = "GET /authorize";
    let started = Instant::now();
    let unexpected_response = |detail: &str| DemoError::UnexpectedResponse {
        number: node.number,
        request: REQUEST_LABEL,
        detail: detail.to_owned(),
    };
    let verifier = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
    let challenge = URL_SAFE_NO_PAD.encode(digest(&SHA256, verifier.as_bytes()));
    let state = Uuid::new_v4().simple().to_string();
    let nonce = Uuid::new_v4().simple().to_string();
    let parameters = [
        ("response_type", "code"),
        ("client_id", client),
        ("redirect_uri", REDIRECT_URI),
        ("scope", SCOPE),
        ("state", &state),
        ("nonce", &nonce),
        ("code_challenge", &challenge),
        ("code_challenge_method", "S256"),
    ];
    let start = Url::parse_with_params(&format!("{}/authorize", node.url), parameters)
        .map_err(|_| unexpected_response("invalid URL"))?;
    let mut browser = Browser::new(node, user);
    let callback = browser.navigate_until(start, REDIRECT_URI).await?;
    let callback_parameter =
        |name: &str| callback.query_pairs().find(|(key, _)| key == name).map(|(_, value)| value.into_owned());
    if let Some(error) = callback_parameter("error") {
        return Err(unexpected_response(&format!("the client receives the error {error}")));
    }
    if callback_parameter("state").as_deref() != Some(&state) || callback_parameter("iss").is_none() {
        return Err(unexpected_response("the client receives a different state, or no issuer"));
    }
    let code = callback_parameter("code").ok_or_else(|| unexpected_response("the client receives no code"))?;
    Ok(TimedResponse { value: (code, verifier, browser.visited), elapsed: started.elapsed() })
}

/// Signs a user in to the account page. Returns the requests made.
pub(super) async fn open_account_page(
    node: &DemoNode,
    user: &DemoUser,
) -> Result<TimedResponse<Vec<String>>, DemoError> {
    let started = Instant::now();
    let url = format!("{}/account", node.url);
    let invalid_url = |_| DemoError::CheckFailed(format!("{url} is not a valid URL"));
    let start = Url::parse(&url).map_err(invalid_url)?;
    let mut browser = Browser::new(node, user);
    // The account page redirects to the login page, which redirects back.
    browser.navigate_until(start, &url).await?;
    Ok(TimedResponse { value: browser.visited, elapsed: started.elapsed() })
}

/// Signs an administrator in and opens the admin console. Returns the requests made.
pub(super) async fn open_console(
    node: &DemoNode,
    administrator: &DemoUser,
) -> Result<TimedResponse<Vec<String>>, DemoError> {
    let started = Instant::now();
    let url = console_url(node);
    let start = Url::parse(&url).map_err(|_| DemoError::CheckFailed(format!("{url} is not a valid URL")))?;
    let mut browser = Browser::new(node, administrator);
    let callback = browser.navigate_until(start, &url).await?;
    browser.open(&callback).await?;
    Ok(TimedResponse { value: browser.visited, elapsed: started.elapsed() })
}

/// Returns the URL of the admin console's start page on a node.
pub(super) fn console_url(node: &DemoNode) -> String {
    format!("{}/overview", node.url)
}

/// Sends a request to the token endpoint, and returns the status and body.
async fn post_token_request(node: &DemoNode, form: &[(&str, &str)]) -> Result<(StatusCode, Value), DemoError> {
    const PATH: &str = "/token";
    let request = node.client.post(format!("{}{PATH}", node.url)).form(form);
    let response = request.send().await.map_err(|error| no_response_error(node, PATH, &error))?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_response_error(node, PATH, &error))?;
    Ok((status, serde_json::from_slice(&body).unwrap_or_default()))
}

/// Extracts the tokens from a token response.
fn parse_tokens(node: &DemoNode, status: StatusCode, response: &Value) -> Result<UserTokens, DemoError> {
    let text_field = |name: &str| response.get(name).and_then(Value::as_str).map(str::to_owned);
    if let (Some(access), Some(refresh), Some(_)) =
        (text_field("access_token"), text_field("refresh_token"), text_field("id_token"))
    {
        return Ok(UserTokens { access, refresh });
    }
    let detail = describe_response(status, response.to_string().as_bytes());
    Err(DemoError::UnexpectedResponse { number: node.number, request: "POST /token", detail })
}

/// Exchanges an authorization code for tokens.
pub(super) async fn exchange_code(
    node: &DemoNode,
    client: &str,
    code: &str,
    verifier: &str,
) -> Result<TimedResponse<UserTokens>, DemoError> {
    let started = Instant::now();
    let form = [
        ("grant_type", "authorization_code"),
        ("client_id", client),
        ("code", code),
        ("redirect_uri", REDIRECT_URI),
        ("code_verifier", verifier),
    ];
    let (status, response) = post_token_request(node, &form).await?;
    Ok(TimedResponse { value: parse_tokens(node, status, &response)?, elapsed: started.elapsed() })
}

/// Tries to use a refresh token.
pub(super) async fn refresh(
    node: &DemoNode,
    client: &str,
    refresh: &str,
) -> Result<TimedResponse<RefreshOutcome>, DemoError> {
    let started = Instant::now();
    let form = [("grant_type", "refresh_token"), ("client_id", client), ("refresh_token", refresh)];
    let (status, response) = post_token_request(node, &form).await?;
    let value = if status == StatusCode::OK {
        RefreshOutcome::Accepted
    } else if status == StatusCode::BAD_REQUEST
        && response.get("error").and_then(Value::as_str) == Some("invalid_grant")
    {
        RefreshOutcome::Rejected(describe_response(status, response.to_string().as_bytes()))
    } else {
        let detail = describe_response(status, response.to_string().as_bytes());
        return Err(DemoError::UnexpectedResponse { number: node.number, request: "POST /token", detail });
    };
    Ok(TimedResponse { value, elapsed: started.elapsed() })
}

/// Fetches the userinfo for an access token. Returns `None` if the token is rejected.
pub(super) async fn fetch_userinfo(node: &DemoNode, access: &str) -> Result<TimedResponse<Option<Value>>, DemoError> {
    const PATH: &str = "/userinfo";
    let started = Instant::now();
    let request = node.client.get(format!("{}{PATH}", node.url)).bearer_auth(access);
    let response = request.send().await.map_err(|error| no_response_error(node, PATH, &error))?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_response_error(node, PATH, &error))?;
    let value = match status {
        StatusCode::OK => serde_json::from_slice(&body).ok(),
        StatusCode::UNAUTHORIZED => None,
        _ => {
            return Err(DemoError::UnexpectedResponse {
                number: node.number,
                request: PATH,
                detail: describe_response(status, &body),
            });
        }
    };
    Ok(TimedResponse { value, elapsed: started.elapsed() })
}

/// Checks whether a node reports a user's token as active.
pub(super) async fn check_active(
    node: &DemoNode,
    credentials: &DemoCredentials,
    token: &str,
) -> Result<TimedResponse<bool>, DemoError> {
    let response = oauth::introspect(node, credentials, token).await?;
    Ok(TimedResponse { value: response.value.get("active") == Some(&Value::Bool(true)), elapsed: response.elapsed })
}
