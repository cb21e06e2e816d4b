//! Runs a verifier set against mock issuers. `tests/python/several_issuers.py` does the same for the Python package.
#![cfg(test)]

use std::time::Duration;

use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair as _};
use axum::Router;
use axum::routing::{get, post};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use jsonwebtoken::get_current_timestamp;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::time::{sleep, timeout};
use woad_verify::{Refused, Request, Settings, Verifier, VerifierSet};

struct MockIssuer {
    url: String,
    key: Ed25519KeyPair,
}

impl MockIssuer {
    /// Creates an issuer that never responds to the connections on its listener.
    async fn bind() -> (Self, TcpListener) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        (Self { url, key: Ed25519KeyPair::generate().unwrap() }, listener)
    }

    async fn start() -> Self {
        let (issuer, listener) = Self::bind().await;
        let x = BASE64_URL_SAFE_NO_PAD.encode(issuer.key.public_key());
        let keys = json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "alg": "EdDSA", "kid": "1", "x": x}]});
        let list = json!({
            "iss": issuer.url, "aud": "api", "iat": get_current_timestamp(), "since": 0, "page": "", "position": 0,
            "next": null, "sector": "", "not_before": {}, "lost": [],
        });
        let router = Router::new()
            .route("/jwk", get(keys.to_string()))
            .route("/revocations", post(issuer.sign("revocations+jwt", &list)));
        tokio::spawn(axum::serve(listener, router).into_future());
        issuer
    }

    fn sign(&self, kind: &str, claims: &Value) -> String {
        let header = json!({"alg": "EdDSA", "kid": "1", "typ": kind});
        let text = [&header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        format!("{text}.{}", BASE64_URL_SAFE_NO_PAD.encode(self.key.sign(text.as_bytes())))
    }
}

fn create_verifier(issuer: &str) -> Verifier {
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let http = reqwest::Client::builder().tls_certs_only([]).no_proxy().build().unwrap();
    Verifier::new(Settings::new(issuer, "storage", "api", "secret"), http)
}

/// Validates a token that `signer` signed with this `iss`, and returns its issuer.
fn check(set: &VerifierSet, signer: &MockIssuer, iss: &str) -> Result<String, Refused> {
    let exp = get_current_timestamp() + 600;
    let claims = json!({"iss": iss, "sub": "a", "client_id": "a", "aud": "storage", "jti": "w1.1.a.b", "exp": exp});
    let authorization = &format!("Bearer {}", signer.sign("at+jwt", &claims));
    set.check(&Request { authorization, ..Request::default() }).map(|token| token.issuer().to_owned())
}

#[tokio::test]
async fn token_is_validated_only_with_the_keys_of_its_issuer() {
    let (cms, atlas) = (MockIssuer::start().await, MockIssuer::start().await);
    let set = VerifierSet::new([create_verifier(&cms.url), create_verifier(&atlas.url)]).unwrap();
    assert!(set.refresh().await.is_empty());
    assert_eq!(check(&set, &cms, &cms.url), Ok(cms.url.clone()));
    assert_eq!(check(&set, &atlas, &atlas.url), Ok(atlas.url.clone()));
    assert_eq!(check(&set, &cms, &atlas.url), Err(Refused::Invalid));

    let (unknown, listener) = MockIssuer::bind().await;
    assert_eq!(check(&set, &unknown, &unknown.url), Err(Refused::Invalid));
    assert!(timeout(Duration::from_millis(50), listener.accept()).await.is_err());
}

#[tokio::test]
async fn unresponsive_issuer_delays_no_other() {
    let (cms, (silent, listener)) = (MockIssuer::start().await, MockIssuer::bind().await);
    let set = VerifierSet::new([create_verifier(&silent.url), create_verifier(&cms.url)]).unwrap();
    tokio::spawn(set.clone().keep_fresh());
    let refreshed = async {
        let _connection = listener.accept().await.unwrap();
        while check(&set, &cms, &cms.url).is_err() {
            sleep(Duration::from_millis(10)).await;
        }
    };
    // The request to the silent issuer times out after ten seconds.
    timeout(Duration::from_secs(9), refreshed).await.unwrap();
    assert_eq!(check(&set, &silent, &silent.url), Err(Refused::Stale));
}

#[tokio::test]
async fn mistyped_issuer_is_reported_with_both_spellings() {
    let cms = MockIssuer::start().await;
    let mistyped = format!("{}/", cms.url);
    let set = VerifierSet::new([create_verifier(&mistyped), create_verifier(&cms.url)]).unwrap();
    let errors = set.refresh().await;
    assert_eq!(errors.len(), 1);
    for issuer in [&mistyped, &cms.url] {
        assert!(errors[&mistyped].to_string().contains(&format!("\"{issuer}\"")), "{errors:?}");
    }
    assert!(check(&set, &cms, &cms.url).is_ok());
}

#[test]
fn duplicate_issuer_is_rejected() {
    let error = VerifierSet::new(["https://iam.example.org"; 2].map(create_verifier)).unwrap_err();
    assert!(error.to_string().contains("https://iam.example.org"));
}
