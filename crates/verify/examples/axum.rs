//! An axum storage service that grants access to the paths that a token allows.

use std::env::var;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use woad_verify::{Refused, Request, Settings, Verifier};

const ADDRESS: &str = "https://storage.example.org";

async fn read(State(verifier): State<Verifier>, method: Method, uri: Uri, headers: HeaderMap) -> StatusCode {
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
        Ok(token) if token.allows("storage.read", uri.path()) => StatusCode::OK,
        Ok(_) => StatusCode::FORBIDDEN,
        Err(Refused::Stale) => StatusCode::SERVICE_UNAVAILABLE,
        Err(_) => StatusCode::UNAUTHORIZED,
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let settings = Settings::new(&var("ISSUER")?, ADDRESS, &var("CLIENT_ID")?, &var("CLIENT_SECRET")?);
    let verifier = Verifier::new(settings, reqwest::Client::new());
    tokio::spawn(verifier.clone().keep_fresh());
    let listener = tokio::net::TcpListener::bind(format!("127.0.0.1:{}", var("PORT")?)).await?;
    Ok(axum::serve(listener, Router::new().route("/{*path}", axum::routing::get(read)).with_state(verifier)).await?)
}
