//! Tests of sender-constrained tokens, bound to a DPoP key or a client certificate.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_http::{Metrics, Services};
use woad_identity::tokens::consent::ConsentDuration;

use crate::assertion_test::GRANT;
use crate::certificate_test;
use crate::signing_testing::{ClientKey, merge_json};
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt, TestResponse, basic, secret};
use crate::user_testing::{APP, VERIFIER, WEB, WEB_SCOPES};

const NOW: u64 = NOW_MS / 1000;

fn hash(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes))
}

impl ClientKey {
    fn thumbprint(&self) -> String {
        hash(self.jwk.to_string().as_bytes())
    }

    /// Returns a DPoP proof for the token endpoint, with these header and claim overrides.
    pub(crate) fn proof_with(&self, header: &Value, claims: &Value) -> String {
        static COUNTER: AtomicU32 = AtomicU32::new(0);
        let jti = COUNTER.fetch_add(1, Ordering::Relaxed).to_string();
        let defaults = json!({"jti": jti, "htm": "POST", "htu": format!("https://{HOST_NAME}/token"), "iat": NOW});
        self.sign(
            &merge_json(json!({"typ": "dpop+jwt", "alg": "ES256", "jwk": self.jwk}), header),
            &merge_json(defaults, claims),
        )
    }

    fn proof(&self) -> String {
        self.proof_with(&json!({}), &json!({}))
    }

    fn userinfo_proof(&self, token: &str) -> String {
        let claims =
            json!({"htm": "GET", "htu": format!("https://{HOST_NAME}/userinfo"), "ath": hash(token.as_bytes())});
        self.proof_with(&json!({}), &claims)
    }
}

impl Fixture {
    /// Posts a form with DPoP proofs, as the public client `app` or as a confidential client.
    async fn post_with_proofs(&self, path: &str, client: &str, form: &str, proofs: &[&str]) -> TestResponse {
        let authorization = basic(client, &secret(client));
        let mut headers = vec![("content-type", FORM_CONTENT_TYPE)];
        headers.extend((client != "app").then_some(("authorization", authorization.as_str())));
        headers.extend(proofs.iter().map(|proof| ("dpop", *proof)));
        self.call("POST", path, &headers, &format!("{form}&client_id={client}")).await
    }

    /// Redeems a code with a DPoP proof as `app` or `web`, and returns the token response.
    async fn bound_tokens(&self, client: &str, key: &ClientKey) -> Value {
        let (query, scopes, extra) = match client {
            "app" => (APP, "openid offline_access", format!("https://app.example/cb&code_verifier={VERIFIER}")),
            _ => (WEB, WEB_SCOPES, "https://rp.example/cb".to_owned()),
        };
        let code = self.obtain_code(&self.sign_in(), query, scopes).await;
        let form = format!("grant_type=authorization_code&code={code}&redirect_uri={extra}");
        let response = self.post_with_proofs("/token", client, &form, &[&key.proof()]).await;
        assert_eq!((response.status, &response.json()["token_type"]), (200, &json!("DPoP")), "{}", response.text);
        response.json()
    }
}

fn string_field<'a>(tokens: &'a Value, name: &str) -> &'a str {
    tokens[name].as_str().unwrap()
}

#[tokio::test]
async fn bound_token_requires_fresh_proof_of_its_key() {
    let fixture = Fixture::with_user();
    let key = ClientKey::new();
    let tokens = fixture.bound_tokens("web", &key).await;
    let token = string_field(&tokens, "access_token");
    let introspection = fixture.introspect(token).await;
    assert_eq!(
        (&introspection["token_type"], &introspection["cnf"]),
        (&json!("DPoP"), &json!({"jkt": key.thumbprint()}))
    );

    let send_request = async |scheme: &str, token: &str, proof: Option<&str>| {
        let authorization = format!("{scheme} {token}");
        let headers: Vec<_> =
            [("authorization", authorization.as_str())].into_iter().chain(proof.map(|value| ("dpop", value))).collect();
        fixture.call("GET", "/userinfo", &headers, "").await
    };
    let used = key.userinfo_proof(token);
    assert_eq!(send_request("DPoP", token, Some(&used)).await.status, 200);
    for (name, scheme, proof, error) in [
        ("a bearer", "Bearer", None, "invalid_token"),
        ("a bearer with a proof", "Bearer", Some(key.userinfo_proof(token)), "invalid_token"),
        ("no proof", "DPoP", None, "invalid_dpop_proof"),
        ("a used proof", "DPoP", Some(used), "invalid_dpop_proof"),
        ("another key", "DPoP", Some(ClientKey::new().userinfo_proof(token)), "invalid_token"),
        ("another token's", "DPoP", Some(key.userinfo_proof("another")), "invalid_dpop_proof"),
        ("another request's", "DPoP", Some(key.proof()), "invalid_dpop_proof"),
    ] {
        let response = send_request(scheme, token, proof.as_deref()).await;
        assert_eq!(response.error(), (401, error.to_owned()), "{name}");
        assert!(response.header("www-authenticate").starts_with("DPoP "), "{name}");
    }
    let unbound = fixture.obtain_user_tokens().await;
    let unbound = string_field(&unbound, "access_token");
    assert_eq!(send_request("DPoP", unbound, Some(&key.userinfo_proof(unbound))).await.status, 401);
}

#[tokio::test]
async fn proof_for_another_request_yields_no_token() {
    let fixture = Fixture::new();
    let key = ClientKey::new();
    let empty = json!({});
    let url = format!("https://{HOST_NAME}/token");
    let proof_with_header = |header: Value| key.proof_with(&header, &empty);
    let proof_with_claims = |claims: Value| key.proof_with(&empty, &claims);
    let before = fixture.revision();
    for (name, proof) in [
        ("no JWT", "x".to_owned()),
        ("no type", proof_with_header(json!({"typ": null}))),
        ("no algorithm", proof_with_header(json!({"alg": "none"}))),
        ("a secret", proof_with_header(json!({"alg": "HS256"}))),
        ("no key", proof_with_header(json!({"jwk": null}))),
        ("another's key", proof_with_header(json!({"jwk": ClientKey::new().jwk}))),
        ("a private key", proof_with_header(json!({"jwk": merge_json(key.jwk.clone(), &json!({"d": "AA"}))}))),
        ("no id", proof_with_claims(json!({"jti": null}))),
        ("lower-case method", proof_with_claims(json!({"htm": "post"}))),
        ("the path only in the query", proof_with_claims(json!({"htu": format!("https://{HOST_NAME}/?/token")}))),
        ("another path", proof_with_claims(json!({"htu": format!("{url}s")}))),
        ("another host", proof_with_claims(json!({"htu": "https://elsewhere.example/token"}))),
        ("without TLS", proof_with_claims(json!({"htu": url.replace("https", "http")}))),
        ("an hour ago", proof_with_claims(json!({"iat": NOW - 3600}))),
        ("in an hour", proof_with_claims(json!({"iat": NOW + 3600}))),
    ] {
        let response = fixture.post_with_proofs("/token", "reader", GRANT, &[&proof]).await;
        assert_eq!(response.error(), (400, "invalid_dpop_proof".to_owned()), "{name}");
    }
    assert_eq!(fixture.post_with_proofs("/token", "reader", GRANT, &[&key.proof(), &key.proof()]).await.status, 400);
    assert_eq!(fixture.revision(), before);
    let non_canonical_proof =
        proof_with_claims(json!({"htu": format!("HTTPS://{}:443/token?a=b#c", HOST_NAME.to_uppercase())}));
    assert_eq!(
        fixture.post_with_proofs("/token", "reader", GRANT, &[&non_canonical_proof]).await.json()["token_type"],
        "DPoP"
    );
}

#[tokio::test]
async fn proof_replay_is_detected_on_every_node_while_it_is_valid() {
    let mut fixture = Fixture::new();
    let key = ClientKey::new();
    let ahead = key.proof_with(&json!({}), &json!({"iat": NOW + 60}));
    assert_eq!(fixture.post_with_proofs("/token", "reader", GRANT, &[&ahead]).await.status, 200);
    fixture.router =
        crate::router(Services::new(fixture.store(), Metrics::register(&prometheus::Registry::new()).unwrap()));
    for (seconds, expected) in [(119, "was already used"), (1, "within a minute")] {
        fixture.advance_time(Duration::from_secs(seconds));
        let response = fixture.post_with_proofs("/token", "reader", GRANT, &[&ahead]).await;
        assert!(response.status == 400 && response.text.contains(expected), "{}", response.text);
    }
}

#[tokio::test]
async fn proof_is_consumed_without_other_writes_but_not_by_unauthenticated_callers() {
    let fixture = Fixture::with_user();
    let key = ClientKey::new();
    fixture.update_client("web", json!({"reuse_refresh_token": true}));
    let form = format!(
        "grant_type=refresh_token&refresh_token={}",
        string_field(&fixture.bound_tokens("web", &key).await, "refresh_token")
    );
    // A client that authenticates may change its key.
    let proof = ClientKey::new().proof();
    assert_eq!(fixture.post_with_proofs("/token", "web", &form, &[&proof]).await.status, 200);
    assert_eq!(
        fixture.post_with_proofs("/token", "web", &form, &[&proof]).await.error(),
        (400, "invalid_dpop_proof".to_owned())
    );
    let before = fixture.revision();
    for form in [GRANT, "grant_type=refresh_token&refresh_token=x"] {
        assert_eq!(fixture.post_with_proofs("/token", "app", form, &[&key.proof()]).await.status, 400);
    }
    assert_eq!(fixture.revision(), before);
}

#[tokio::test]
async fn public_client_refresh_token_is_bound_and_thief_cannot_use_or_revoke_it() {
    let fixture = Fixture::with_user();
    let key = ClientKey::new();
    let refresh =
        |tokens: &Value| format!("grant_type=refresh_token&refresh_token={}", string_field(tokens, "refresh_token"));
    let first = refresh(&fixture.bound_tokens("app", &key).await);
    let second = refresh(&fixture.post_with_proofs("/token", "app", &first, &[&key.proof()]).await.json());
    for form in [&first, &second] {
        for proofs in [&[][..], &[ClientKey::new().proof().as_str()]] {
            assert_eq!(
                fixture.post_with_proofs("/token", "app", form, proofs).await.error(),
                (400, "invalid_grant".to_owned())
            );
        }
    }
    assert_eq!(fixture.post_with_proofs("/token", "app", &second, &[&key.proof()]).await.status, 200);
}

#[tokio::test]
async fn code_is_bound_to_key_from_request_or_par_proof() {
    let fixture = Fixture::with_user();
    let key = ClientKey::new();
    let cookie = fixture.sign_in();
    fixture.consent(&cookie, WEB, WEB_SCOPES, ConsentDuration::UntilRevoked);
    let par_proof = || key.proof_with(&json!({}), &json!({"htu": format!("https://{HOST_NAME}/par")}));
    let request = WEB.replace("client_id=web&", "");
    let other = format!("{request}&dpop_jkt={}", ClientKey::new().thumbprint());
    assert_eq!(fixture.post_with_proofs("/par", "web", &other, &[&par_proof()]).await.status, 400);
    let pushed = fixture.post_with_proofs("/par", "web", &request, &[&par_proof()]).await.json();
    let pushed = format!("client_id=web&request_uri={}", string_field(&pushed, "request_uri"));
    for query in [pushed, format!("{WEB}&dpop_jkt={}", key.thumbprint())] {
        let code = fixture.authorize(&query, Some(&cookie)).await.redirect_parameter("code").unwrap();
        let form = format!("grant_type=authorization_code&code={code}&redirect_uri=https://rp.example/cb");
        for (proofs, status) in
            [(&[][..], 400), (&[ClientKey::new().proof().as_str()], 400), (&[key.proof().as_str()], 200)]
        {
            assert_eq!(fixture.post_with_proofs("/token", "web", &form, proofs).await.status, status);
        }
    }
}

#[tokio::test]
async fn client_requiring_bound_tokens_gets_no_bearer_token() {
    let fixture = Fixture::new();
    for (client, field, expected) in [
        ("reader", "dpop_bound_access_tokens", "DPoP"),
        ("watcher", "tls_client_certificate_bound_access_tokens", "certificate"),
    ] {
        fixture.update_client(client, json!({field: true}));
        let response = fixture.post_form("/token", client, GRANT).await;
        assert!(response.status == 400 && response.text.contains(expected), "{}", response.text);
    }
    assert_eq!(fixture.post_with_proofs("/token", "reader", GRANT, &[&ClientKey::new().proof()]).await.status, 200);
}

#[tokio::test]
async fn bound_token_is_exchanged_only_with_its_proof() {
    let fixture = Fixture::with_fts();
    let key = ClientKey::new();
    let tokens = fixture.bound_tokens("web", &key).await;
    let grant = "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&scope=openid";
    let form = format!("{grant}&subject_token={}", string_field(&tokens, "access_token"));
    for proofs in [&[][..], &[ClientKey::new().proof().as_str()]] {
        let response = fixture.post_with_proofs("/token", "fts", &form, proofs).await;
        assert!(response.status == 400 && response.text.contains("subject_token is bound"), "{}", response.text);
    }
    let response = fixture.post_with_proofs("/token", "fts", &form, &[&key.proof()]).await;
    assert_eq!(response.json()["token_type"], "DPoP", "{}", response.text);
}

#[tokio::test]
async fn certificate_bound_token_is_valid_only_with_that_certificate() {
    let mut fixture = Fixture::with_user();
    fixture.update_client("web", json!({"tls_client_certificate_bound_access_tokens": true}));
    let base_router = fixture.router.clone();
    let alice_chain = certificate_test::load_chain(&certificate_test::testdata_dir().join("alice.pem"));
    let router_with_chain = |chain: &[_]| {
        base_router.clone().layer(axum::Extension(woad_http::ClientCertChain::from_handshake(Some(chain))))
    };
    fixture.router = router_with_chain(&alice_chain);
    let tokens = fixture.obtain_user_tokens().await;
    let token = string_field(&tokens, "access_token");
    assert_eq!(tokens["token_type"], "Bearer");
    assert_eq!(fixture.introspect(token).await["cnf"], json!({"x5t#S256": hash(&alice_chain[0])}));
    assert_eq!(fixture.userinfo(token).await.status, 200);
    for router in [
        router_with_chain(&certificate_test::load_chain(&certificate_test::testdata_dir().join("proxy.pem"))),
        base_router.clone(),
    ] {
        fixture.router = router;
        assert_eq!(fixture.userinfo(token).await.error(), (401, "invalid_token".to_owned()));
    }
}

#[tokio::test]
async fn each_token_of_a_client_is_bound_to_the_certificate_of_its_request() {
    let mut fixture = Fixture::with_user();
    fixture.update_client("reader", json!({"tls_client_certificate_bound_access_tokens": true}));
    let base_router = fixture.router.clone();
    for file in ["alice.pem", "proxy.pem", "alice.pem"] {
        let chain = certificate_test::load_chain(&certificate_test::testdata_dir().join(file));
        let certificates = woad_http::ClientCertChain::from_handshake(Some(&chain));
        fixture.router = base_router.clone().layer(axum::Extension(certificates));
        let token = fixture.obtain_client_token("reader", "").await;
        assert_eq!(fixture.introspect(&token).await["cnf"], json!({"x5t#S256": hash(&chain[0])}), "{file}");
    }
    fixture.router = base_router;
    assert_eq!(fixture.post_form("/token", "reader", GRANT).await.error(), (400, "invalid_request".to_owned()));
}

#[tokio::test]
async fn dpop_proof_does_not_replace_required_certificate() {
    let fixture = Fixture::with_user();
    fixture.update_client("reader", json!({"tls_client_certificate_bound_access_tokens": true}));
    let response = fixture.post_with_proofs("/token", "reader", GRANT, &[&ClientKey::new().proof()]).await;
    assert_eq!(response.error(), (400, "invalid_request".to_owned()), "{}", response.text);
}

#[tokio::test]
async fn required_nonce_is_offered_and_expires() {
    let fixture = Fixture::with_user();
    let key = ClientKey::new();
    let tokens = fixture.bound_tokens("web", &key).await;
    fixture.patch_client("web", &serde_json::from_value(json!({"require_dpop_nonce": true})).unwrap());

    let token = string_field(&tokens, "access_token");
    let userinfo = async |nonce: &str, iat: u64| {
        let url = format!("https://{HOST_NAME}/userinfo");
        let claims = json!({"htm": "GET", "htu": url, "ath": hash(token.as_bytes()), "nonce": nonce, "iat": iat});
        let (authorization, proof) = (format!("DPoP {token}"), key.proof_with(&json!({}), &claims));
        fixture.call("GET", "/userinfo", &[("authorization", &authorization), ("dpop", &proof)], "").await
    };
    let challenge = userinfo("guessed", NOW).await;
    assert_eq!(challenge.error(), (401, "use_dpop_nonce".to_owned()));
    assert!(challenge.header("www-authenticate").starts_with("DPoP "));
    let nonce = challenge.header("dpop-nonce");

    let form = format!("grant_type=refresh_token&refresh_token={}", string_field(&tokens, "refresh_token"));
    let rejected = fixture.post_with_proofs("/token", "web", &form, &[&key.proof()]).await;
    assert_eq!((rejected.error(), rejected.header("dpop-nonce")), ((400, "use_dpop_nonce".to_owned()), nonce));
    let proof = key.proof_with(&json!({}), &json!({"nonce": nonce}));
    assert_eq!(fixture.post_with_proofs("/token", "web", &form, &[&proof]).await.status, 200);

    fixture.advance_time(Duration::from_secs(300));
    assert_eq!(userinfo(nonce, NOW + 300).await.status, 200);
    fixture.advance_time(Duration::from_secs(300));
    assert_eq!(userinfo(nonce, NOW + 600).await.error(), (401, "use_dpop_nonce".to_owned()));
}
