//! Tests of sender-constrained tokens, bound to a DPoP key or a client certificate.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_http::{Metrics, Services};
use woad_identity::consent::Remember;

use crate::assertion_test::GRANT;
use crate::certificate_test;
use crate::people_testing::{APP, VERIFIER, WEB, WEB_SCOPES};
use crate::signing_testing::{Key, with};
use crate::testing::{Answer, FORM, HOST_NAME, NOW_MS, OAuthError, World, basic, secret};

const NOW: u64 = NOW_MS / 1000;

fn hash(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes))
}

impl Key {
    fn thumbprint(&self) -> String {
        hash(self.jwk.to_string().as_bytes())
    }

    /// Returns a DPoP proof for the token endpoint, with these header and claim overrides.
    fn proof_with(&self, header: &Value, claims: &Value) -> String {
        static MADE: AtomicU32 = AtomicU32::new(0);
        let jti = MADE.fetch_add(1, Ordering::Relaxed).to_string();
        let usual = json!({"jti": jti, "htm": "POST", "htu": format!("https://{HOST_NAME}/token"), "iat": NOW});
        self.sign(&with(json!({"typ": "dpop+jwt", "alg": "ES256", "jwk": self.jwk}), header), &with(usual, claims))
    }

    fn proof(&self) -> String {
        self.proof_with(&json!({}), &json!({}))
    }

    fn for_userinfo(&self, token: &str) -> String {
        let claims =
            json!({"htm": "GET", "htu": format!("https://{HOST_NAME}/userinfo"), "ath": hash(token.as_bytes())});
        self.proof_with(&json!({}), &claims)
    }
}

impl World {
    /// Posts a form with DPoP proofs, as the public client `app` or as a confidential client.
    async fn proving(&self, path: &str, client: &str, form: &str, proofs: &[&str]) -> Answer {
        let authorization = basic(client, &secret(client));
        let mut headers = vec![("content-type", FORM)];
        headers.extend((client != "app").then_some(("authorization", authorization.as_str())));
        headers.extend(proofs.iter().map(|proof| ("dpop", *proof)));
        self.call("POST", path, &headers, &format!("{form}&client_id={client}")).await
    }

    /// Redeems a code with a DPoP proof as `app` or `web`, and returns the token response.
    async fn bound(&self, client: &str, key: &Key) -> Value {
        let (query, scopes, more) = match client {
            "app" => (APP, "openid offline_access", format!("https://app.example/cb&code_verifier={VERIFIER}")),
            _ => (WEB, WEB_SCOPES, "https://rp.example/cb".to_owned()),
        };
        let code = self.code(&self.sign_in(), query, scopes).await;
        let form = format!("grant_type=authorization_code&code={code}&redirect_uri={more}");
        let answer = self.proving("/token", client, &form, &[&key.proof()]).await;
        assert_eq!((answer.status, &answer.json()["token_type"]), (200, &json!("DPoP")), "{}", answer.text);
        answer.json()
    }
}

fn text<'a>(tokens: &'a Value, name: &str) -> &'a str {
    tokens[name].as_str().unwrap()
}

#[tokio::test]
async fn a_bound_token_opens_nothing_without_a_fresh_proof_of_its_key() {
    let (world, key) = (World::with_people(), Key::new());
    let tokens = world.bound("web", &key).await;
    let token = text(&tokens, "access_token");
    let told = world.introspect(token).await;
    assert_eq!((&told["token_type"], &told["cnf"]), (&json!("DPoP"), &json!({"jkt": key.thumbprint()})));

    let ask = async |scheme: &str, token: &str, proof: Option<&str>| {
        let authorization = format!("{scheme} {token}");
        let headers: Vec<_> =
            [("authorization", authorization.as_str())].into_iter().chain(proof.map(|it| ("dpop", it))).collect();
        world.call("GET", "/userinfo", &headers, "").await
    };
    let used = key.for_userinfo(token);
    assert_eq!(ask("DPoP", token, Some(&used)).await.status, 200);
    for (name, scheme, proof, error) in [
        ("a bearer", "Bearer", None, "invalid_token"),
        ("a bearer with a proof", "Bearer", Some(key.for_userinfo(token)), "invalid_token"),
        ("no proof", "DPoP", None, "invalid_dpop_proof"),
        ("a used proof", "DPoP", Some(used), "invalid_dpop_proof"),
        ("another key", "DPoP", Some(Key::new().for_userinfo(token)), "invalid_token"),
        ("another token's", "DPoP", Some(key.for_userinfo("another")), "invalid_dpop_proof"),
        ("another request's", "DPoP", Some(key.proof()), "invalid_dpop_proof"),
    ] {
        let answer = ask(scheme, token, proof.as_deref()).await;
        assert_eq!(answer.error(), (401, error.to_owned()), "{name}");
        assert!(answer.header("www-authenticate").starts_with("DPoP "), "{name}");
    }
    let unbound = world.tokens().await;
    let unbound = text(&unbound, "access_token");
    assert_eq!(ask("DPoP", unbound, Some(&key.for_userinfo(unbound))).await.status, 401);
}

#[tokio::test]
async fn a_proof_that_is_not_for_this_request_gives_no_token() {
    let (world, key) = (World::new(), Key::new());
    let (nothing, url) = (json!({}), format!("https://{HOST_NAME}/token"));
    let (header, claims) =
        (|header: Value| key.proof_with(&header, &nothing), |claims: Value| key.proof_with(&nothing, &claims));
    let before = world.revision();
    for (name, proof) in [
        ("no JWT", "x".to_owned()),
        ("no type", header(json!({"typ": null}))),
        ("no algorithm", header(json!({"alg": "none"}))),
        ("a secret", header(json!({"alg": "HS256"}))),
        ("no key", header(json!({"jwk": null}))),
        ("another's key", header(json!({"jwk": Key::new().jwk}))),
        ("a private key", header(json!({"jwk": with(key.jwk.clone(), &json!({"d": "AA"}))}))),
        ("no id", claims(json!({"jti": null}))),
        ("small letters", claims(json!({"htm": "post"}))),
        ("a query", claims(json!({"htu": format!("{url}?a=b")}))),
        ("another path", claims(json!({"htu": format!("{url}s")}))),
        ("another host", claims(json!({"htu": "https://elsewhere.example/token"}))),
        ("without TLS", claims(json!({"htu": url.replace("https", "http")}))),
        ("an hour ago", claims(json!({"iat": NOW - 3600}))),
        ("in an hour", claims(json!({"iat": NOW + 3600}))),
    ] {
        let answer = world.proving("/token", "reader", GRANT, &[&proof]).await;
        assert_eq!(answer.error(), (400, "invalid_dpop_proof".to_owned()), "{name}");
    }
    assert_eq!(world.proving("/token", "reader", GRANT, &[&key.proof(), &key.proof()]).await.status, 400);
    assert_eq!(world.revision(), before);
    let spelled = claims(json!({"htu": format!("HTTPS://{}:443/token", HOST_NAME.to_uppercase())}));
    assert_eq!(world.proving("/token", "reader", GRANT, &[&spelled]).await.json()["token_type"], "DPoP");
}

#[tokio::test]
async fn a_proof_is_remembered_at_every_node_for_as_long_as_it_would_be_accepted() {
    let (mut world, key) = (World::new(), Key::new());
    let ahead = key.proof_with(&json!({}), &json!({"iat": NOW + 60}));
    assert_eq!(world.proving("/token", "reader", GRANT, &[&ahead]).await.status, 200);
    world.router =
        crate::router(Services::new(world.store(), Metrics::register(&prometheus::Registry::new()).unwrap()));
    for (seconds, words) in [(119, "was used before"), (1, "within a minute")] {
        world.pass(Duration::from_secs(seconds));
        let answer = world.proving("/token", "reader", GRANT, &[&ahead]).await;
        assert!(answer.status == 400 && answer.text.contains(words), "{}", answer.text);
    }
}

#[tokio::test]
async fn a_proof_is_used_up_also_where_nothing_else_is_written_but_not_by_strangers() {
    let (world, key) = (World::with_people(), Key::new());
    world.change("web", json!({"reuse_refresh_token": true}));
    let form =
        format!("grant_type=refresh_token&refresh_token={}", text(&world.bound("web", &key).await, "refresh_token"));
    // A client that authenticates may change its key.
    let proof = Key::new().proof();
    assert_eq!(world.proving("/token", "web", &form, &[&proof]).await.status, 200);
    assert_eq!(world.proving("/token", "web", &form, &[&proof]).await.error(), (400, "invalid_dpop_proof".to_owned()));
    let before = world.revision();
    for form in [GRANT, "grant_type=refresh_token&refresh_token=x"] {
        assert_eq!(world.proving("/token", "app", form, &[&key.proof()]).await.status, 400);
    }
    assert_eq!(world.revision(), before);
}

#[tokio::test]
async fn the_refresh_token_of_a_public_client_is_bound_and_a_thief_can_neither_use_nor_end_it() {
    let (world, key) = (World::with_people(), Key::new());
    let refresh = |tokens: &Value| format!("grant_type=refresh_token&refresh_token={}", text(tokens, "refresh_token"));
    let first = refresh(&world.bound("app", &key).await);
    let second = refresh(&world.proving("/token", "app", &first, &[&key.proof()]).await.json());
    for form in [&first, &second] {
        for proofs in [&[][..], &[Key::new().proof().as_str()]] {
            assert_eq!(world.proving("/token", "app", form, proofs).await.error(), (400, "invalid_grant".to_owned()));
        }
    }
    assert_eq!(world.proving("/token", "app", &second, &[&key.proof()]).await.status, 200);
}

#[tokio::test]
async fn a_code_is_bound_to_the_key_that_its_request_names_or_is_pushed_with() {
    let (world, key) = (World::with_people(), Key::new());
    let cookie = world.sign_in();
    world.consent(&cookie, WEB, WEB_SCOPES, Remember::UntilRevoked);
    let for_push = || key.proof_with(&json!({}), &json!({"htu": format!("https://{HOST_NAME}/par")}));
    let request = WEB.replace("client_id=web&", "");
    let other = format!("{request}&dpop_jkt={}", Key::new().thumbprint());
    assert_eq!(world.proving("/par", "web", &other, &[&for_push()]).await.status, 400);
    let pushed = world.proving("/par", "web", &request, &[&for_push()]).await.json();
    let pushed = format!("client_id=web&request_uri={}", text(&pushed, "request_uri"));
    for query in [pushed, format!("{WEB}&dpop_jkt={}", key.thumbprint())] {
        let code = world.authorize(&query, Some(&cookie)).await.parameter("code").unwrap();
        let form = format!("grant_type=authorization_code&code={code}&redirect_uri=https://rp.example/cb");
        for (proofs, status) in [(&[][..], 400), (&[Key::new().proof().as_str()], 400), (&[key.proof().as_str()], 200)]
        {
            assert_eq!(world.proving("/token", "web", &form, proofs).await.status, status);
        }
    }
}

#[tokio::test]
async fn a_client_whose_tokens_have_to_be_bound_gets_no_other() {
    let world = World::new();
    for (client, field, words) in [
        ("reader", "dpop_bound_access_tokens", "DPoP"),
        ("watcher", "tls_client_certificate_bound_access_tokens", "certificate"),
    ] {
        world.change(client, json!({field: true}));
        let answer = world.form("/token", client, GRANT).await;
        assert!(answer.status == 400 && answer.text.contains(words), "{}", answer.text);
    }
    assert_eq!(world.proving("/token", "reader", GRANT, &[&Key::new().proof()]).await.status, 200);
}

#[tokio::test]
async fn a_bound_token_is_exchanged_only_with_its_proof() {
    let (world, key) = (World::with_fts(), Key::new());
    let tokens = world.bound("web", &key).await;
    let grant = "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&scope=openid";
    let form = format!("{grant}&subject_token={}", text(&tokens, "access_token"));
    for proofs in [&[][..], &[Key::new().proof().as_str()]] {
        let answer = world.proving("/token", "fts", &form, proofs).await;
        assert!(answer.status == 400 && answer.text.contains("subject_token is bound"), "{}", answer.text);
    }
    let answer = world.proving("/token", "fts", &form, &[&key.proof()]).await;
    assert_eq!(answer.json()["token_type"], "DPoP", "{}", answer.text);
}

#[tokio::test]
async fn a_token_that_is_bound_to_a_certificate_counts_only_on_a_connection_with_it() {
    let mut world = World::with_people();
    world.change("web", json!({"tls_client_certificate_bound_access_tokens": true}));
    let (plain, own) = (world.router.clone(), certificate_test::chain(&certificate_test::data().join("alice.pem")));
    let with = |chain: &[_]| plain.clone().layer(axum::Extension(woad_http::ClientChain::of_handshake(Some(chain))));
    world.router = with(&own);
    let tokens = world.tokens().await;
    let token = text(&tokens, "access_token");
    assert_eq!(tokens["token_type"], "Bearer");
    assert_eq!(world.introspect(token).await["cnf"], json!({"x5t#S256": hash(&own[0])}));
    assert_eq!(world.userinfo(token).await.status, 200);
    for router in [with(&certificate_test::chain(&certificate_test::data().join("proxy.pem"))), plain.clone()] {
        world.router = router;
        assert_eq!(world.userinfo(token).await.error(), (401, "invalid_token".to_owned()));
    }
}

#[tokio::test]
async fn a_proof_of_any_key_does_not_stand_in_for_a_required_certificate() {
    let world = World::with_people();
    world.change("reader", json!({"tls_client_certificate_bound_access_tokens": true}));
    let answer = world.proving("/token", "reader", GRANT, &[&Key::new().proof()]).await;
    assert_eq!(answer.error(), (400, "invalid_request".to_owned()), "{}", answer.text);
}
