//! An axum storage service that grants access to the paths that a token allows.

use std::env::var;

use axum::Router;
use axum::extract::State;
use axum::http::header::WWW_AUTHENTICATE;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use woad_verify::{Refused, Request, Settings, Verifier, WLCG_ANY_AUDIENCE};

const ADDRESS: &str = "https://storage.example.org";

async fn read(State(verifier): State<Verifier>, method: Method, uri: Uri, headers: HeaderMap) -> Response {
    let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let url = format!("{ADDRESS}{}", uri.path());
    let authorization = header("authorization").unwrap_or_default();
    match verifier.check(&Request {
        authorization,
        dpop: header("dpop"),
        method: method.as_str(),
        url: &url,
        certificate: None,
    }) {
        Ok(token) if token.allows("storage.read", uri.path()) => StatusCode::OK.into_response(),
        Ok(_) => StatusCode::FORBIDDEN.into_response(),
        Err(Refused::Stale) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
        Err(error) => (StatusCode::UNAUTHORIZED, [(WWW_AUTHENTICATE, error.challenge(authorization))]).into_response(),
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let mut settings = Settings::new(&var("ISSUER")?, ADDRESS, &var("CLIENT_ID")?, &var("CLIENT_SECRET")?);
    // Omit this line to accept only tokens that were requested for this service.
    settings.audiences.push(WLCG_ANY_AUDIENCE.to_owned());
    let verifier = Verifier::new(settings, reqwest::Client::new());
    tokio::spawn(verifier.clone().keep_fresh());
    let listener = tokio::net::TcpListener::bind(format!("127.0.0.1:{}", var("PORT")?)).await?;
    Ok(axum::serve(listener, Router::new().route("/{*path}", axum::routing::get(read)).with_state(verifier)).await?)
}
