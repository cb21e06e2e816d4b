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
use woad_tests::{Browser, BrowserPage, HttpsEndpoint};

/// The line printed before the result.
const DONE: &str = "done";

async fn send(http: &reqwest::Client, request: HttpRequest) -> Result<HttpResponse, reqwest::Error> {
    let received = http.execute(request.try_into()?).await?;
    let status = received.status();
    let headers = received.headers().clone();
    let mut response = HttpResponse::new(received.bytes().await?.to_vec());
    *response.status_mut() = status;
    *response.headers_mut() = headers;
    Ok(response)
}

/// Opens the URL in the user's browser, signs in if prompted, and gives consent.
async fn sign_in_and_approve(browser: &mut Browser, url: &str, input: &TestInput) -> Result<BrowserPage> {
    let path = url.strip_prefix(input.text("issuer")?).context("the URL is not under the issuer")?;
    let page = browser.open(path).await?;
    let page = browser.log_in(page, input.text("user")?, input.text("password")?).await?;
    browser.approve_consent(page).await
}

struct TestInput(Value);

impl TestInput {
    fn text(&self, name: &str) -> Result<&str> {
        self.0.get(name).and_then(Value::as_str).with_context(|| format!("no {name}"))
    }
}

#[tokio::main]
async fn main() -> Result<()> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let input = TestInput(serde_json::from_str(&line)?);
    let issuer = input.text("issuer")?;
    let ca_pem = fs::read_to_string(input.text("authority")?)?;
    let port = issuer.rsplit(':').next().and_then(|port| port.parse().ok()).context("no port")?;
    let proxy = HttpsEndpoint::behind_proxy(SocketAddr::from(([127, 0, 0, 1], port)), &ca_pem, issuer)?;
    let mut browser = Browser::for_node(&proxy, issuer);
    let http = reqwest::Client::builder()
        .tls_certs_only([reqwest::Certificate::from_pem(ca_pem.as_bytes())?])
        .no_proxy()
        // Each request may reach a different node.
        .pool_max_idle_per_host(0)
        .redirect(reqwest::redirect::Policy::none())
        .build()?;
    let http_client = |request| send(&http, request);

    let provider = ProviderMetadataWithLogout::discover_async(IssuerUrl::new(issuer.to_owned())?, &http_client).await?;
    let end_session_endpoint =
        provider.additional_metadata().end_session_endpoint.clone().context("no end_session_endpoint")?;
    let id = input.text("client_id")?.to_owned();
    let secret = input.text("client_secret")?.to_owned();
    let client = CoreClient::from_provider_metadata(provider, ClientId::new(id), Some(ClientSecret::new(secret)))
        .set_redirect_uri(RedirectUrl::new(input.text("redirect_uri")?.to_owned())?);

    let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
    let flow = CoreAuthenticationFlow::AuthorizationCode;
    let mut request =
        client.authorize_url(flow, CsrfToken::new_random, Nonce::new_random).set_pkce_challenge(challenge);
    for scope in input.text("scope")?.split(' ').filter(|scope| *scope != "openid") {
        request = request.add_scope(Scope::new(scope.to_owned()));
    }
    let (url, state, nonce) = request.url();
    let callback = sign_in_and_approve(&mut browser, url.as_str(), &input).await?;
    ensure!(callback.redirect_url()?.starts_with(input.text("redirect_uri")?), "the browser is at {callback:?}");
    ensure!(callback.parameter("state") == *state.secret(), "the state differs: {callback:?}");

    let code = AuthorizationCode::new(callback.parameter("code"));
    let tokens = client.exchange_code(code)?.set_pkce_verifier(verifier).request_async(&http_client).await?;
    let id_token = tokens.id_token().context("no ID token")?;
    let claims = id_token.claims(&client.id_token_verifier(), &nonce)?;
    let subject = claims.subject().clone();
    let userinfo: CoreUserInfoClaims =
        client.user_info(tokens.access_token().clone(), Some(subject.clone()))?.request_async(&http_client).await?;

    let refresh = tokens.refresh_token().context("no refresh token")?;
    let refreshed = client.exchange_refresh_token(refresh)?.request_async(&http_client).await?;
    ensure!(
        refreshed.access_token().secret() != tokens.access_token().secret(),
        "the refresh returned the same access token"
    );
    let refreshed_userinfo: CoreUserInfoClaims = client
        .user_info(refreshed.access_token().clone(), Some(subject))
        .context("no userinfo")?
        .request_async(&http_client)
        .await?;
    ensure!(refreshed_userinfo.subject() == userinfo.subject(), "the subject changed after the refresh");

    let post_logout_uri = input.text("post_logout_redirect_uri")?;
    let logout_url = LogoutRequest::from(end_session_endpoint)
        .set_id_token_hint(id_token)
        .set_post_logout_redirect_uri(PostLogoutRedirectUrl::new(post_logout_uri.to_owned())?)
        .http_get_url();
    let logout_page =
        browser.open(logout_url.as_str().strip_prefix(issuer).context("the URL is not under the issuer")?).await?;
    ensure!(logout_page.redirect_url()?.starts_with(post_logout_uri), "logout redirected to {logout_page:?}");

    println!("{DONE}\n{}", json!({"claims": claims, "userinfo": userinfo}));
    Ok(())
}
