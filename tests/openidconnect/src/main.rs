//! A relying party built on the `openidconnect` crate: discovery, code flow with PKCE, ID token verification, userinfo,
//! refresh and logout. The test that runs it passes the issuer and the credentials on one line of standard input, and
//! reads the results from standard output.

use std::net::SocketAddr;
use std::{fs, io};

use anyhow::{Context as _, Result, ensure};
use openidconnect::core::{CoreAuthenticationFlow, CoreClient, CoreUserInfoClaims};
use openidconnect::{
    AuthorizationCode, ClientId, ClientSecret, CsrfToken, HttpRequest, HttpResponse, IssuerUrl, LogoutRequest, Nonce,
    OAuth2TokenResponse as _, PkceCodeChallenge, PostLogoutRedirectUrl, ProviderMetadataWithLogout, RedirectUrl, Scope,
    TokenResponse as _,
};
use serde_json::{Value, json};
use woad_tests::{Browser, Endpoint, Page};

/// The line printed before the result.
const DONE: &str = "done";

async fn send(http: &reqwest::Client, request: HttpRequest) -> Result<HttpResponse, reqwest::Error> {
    let answer = http.execute(request.try_into()?).await?;
    let (status, headers) = (answer.status(), answer.headers().clone());
    let mut response = HttpResponse::new(answer.bytes().await?.to_vec());
    *response.status_mut() = status;
    *response.headers_mut() = headers;
    Ok(response)
}

/// Opens the URL in the user's browser, signs in if prompted, and gives consent.
async fn sign_in_and_approve(browser: &mut Browser, url: &str, asked: &Asked) -> Result<Page> {
    let path = url.strip_prefix(asked.text("issuer")?).context("not the issuer's")?;
    let page = browser.open(path).await?;
    let page = browser.log_in(page, asked.text("user")?, asked.text("password")?).await?;
    browser.approve(page).await
}

struct TestInput(Value);

impl Asked {
    fn text(&self, name: &str) -> Result<&str> {
        self.0.get(name).and_then(Value::as_str).with_context(|| format!("no {name}"))
    }
}

#[tokio::main]
async fn main() -> Result<()> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let asked = Asked(serde_json::from_str(&line)?);
    let issuer = asked.text("issuer")?;
    let authority = fs::read_to_string(asked.text("authority")?)?;
    let port = issuer.rsplit(':').next().and_then(|port| port.parse().ok()).context("no port")?;
    let gate = Endpoint::behind_proxy(SocketAddr::from(([127, 0, 0, 1], port)), &authority, issuer)?;
    let mut browser = Browser::at(&gate, issuer);
    let http = reqwest::Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(authority.as_bytes())?])
        .no_proxy()
        // Each request may reach a different node.
        .pool_max_idle_per_host(0)
        .redirect(reqwest::redirect::Policy::none())
        .build()?;
    let http = |request| send(&http, request);

    let provider = ProviderMetadataWithLogout::discover_async(IssuerUrl::new(issuer.to_owned())?, &http).await?;
    let leave = provider.additional_metadata().end_session_endpoint.clone().context("no end_session_endpoint")?;
    let (id, secret) = (asked.text("client_id")?.to_owned(), asked.text("client_secret")?.to_owned());
    let client = CoreClient::from_provider_metadata(provider, ClientId::new(id), Some(ClientSecret::new(secret)))
        .set_redirect_uri(RedirectUrl::new(asked.text("redirect_uri")?.to_owned())?);

    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let flow = CoreAuthenticationFlow::AuthorizationCode;
    let mut request =
        client.authorize_url(flow, CsrfToken::new_random, Nonce::new_random).set_pkce_challenge(challenge);
    for scope in asked.text("scope")?.split(' ').filter(|scope| *scope != "openid") {
        request = request.add_scope(Scope::new(scope.to_owned()));
    }
    let (url, state, nonce) = request.url();
    let back = visit(&mut browser, url.as_str(), &asked).await?;
    ensure!(back.left()?.starts_with(asked.text("redirect_uri")?), "the browser stands at {back:?}");
    ensure!(back.parameter("state") == *state.secret(), "another state: {back:?}");

    let code = AuthorizationCode::new(back.parameter("code"));
    let tokens = client.exchange_code(code)?.set_pkce_verifier(verifier).request_async(&http).await?;
    let id_token = tokens.id_token().context("no ID token")?;
    let claims = id_token.claims(&client.id_token_verifier(), &nonce)?;
    let subject = claims.subject().clone();
    let userinfo: CoreUserInfoClaims =
        client.user_info(tokens.access_token().clone(), Some(subject.clone()))?.request_async(&http).await?;

    let refresh = tokens.refresh_token().context("no refresh token")?;
    let refreshed = client.exchange_refresh_token(refresh)?.request_async(&http).await?;
    ensure!(refreshed.access_token().secret() != tokens.access_token().secret(), "the same access token again");
    let again: CoreUserInfoClaims = client
        .user_info(refreshed.access_token().clone(), Some(subject))
        .context("no userinfo")?
        .request_async(&http)
        .await?;
    ensure!(again.subject() == userinfo.subject(), "another person after the refresh");

    let goodbye = asked.text("post_logout_redirect_uri")?;
    let leave = LogoutRequest::from(leave)
        .set_id_token_hint(id_token)
        .set_post_logout_redirect_uri(PostLogoutRedirectUrl::new(goodbye.to_owned())?)
        .http_get_url();
    let left = browser.open(leave.as_str().strip_prefix(issuer).context("not the issuer's")?).await?;
    ensure!(left.left()?.starts_with(goodbye), "logout ends at {left:?}");

    println!("{DONE}\n{}", json!({"claims": claims, "userinfo": userinfo}));
    Ok(())
}
