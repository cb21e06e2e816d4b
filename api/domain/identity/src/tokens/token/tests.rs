use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Read, sweep};
use serde_json::{Value, json};

use super::*;
use crate::clients::client::{self, ClientPatch};
use crate::realms::realm::Settings;
use crate::testing::{TestRealm, id, key_pair, new_realm, root, vo};
use crate::tokens::keys::{KeyState, Signer, SigningAlg, SigningKeys, TokenVerificationError};

fn introspecting_client() -> ClientPatch {
    ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() }
}

/// Creates a fixture with the client `robot`, which gets tokens, and `storage`, which introspects them.
fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid storage.read:/ wlcg.groups iam:admin.read", ClientPatch::default());
    fixture.add_client("storage", "openid storage.read:/data", introspecting_client());
    fixture
}

fn claims(prepared: &PreparedToken) -> Value {
    serde_json::from_slice(prepared.claims()).unwrap()
}

fn verification_error(fixture: &TestRealm, token: &str) -> TokenVerificationError {
    let realm = fixture.realm();
    fixture.store.with_view(|view| verify(view, &realm, &fixture.keys, token)).unwrap().unwrap_err()
}

#[test]
fn only_requested_and_held_scopes_are_issued() {
    let fixture = setup();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let request_scopes =
        |requested| fixture.prepare_token(&robot, requested, &[], None).map(|token| token.scopes.to_string());
    assert_eq!(request_scopes(None).unwrap(), "openid storage.read:/ wlcg.groups");
    assert_eq!(request_scopes(Some("storage.read:/a iam:admin.read")).unwrap(), "storage.read:/a iam:admin.read");
    for requested in
        ["email", "storage.modify:/", "storage.read:/../a", "storage.read", "iam:admin.write", "wlcg.groups:x"]
    {
        assert!(matches!(request_scopes(Some(requested)), Err(IssueTokenError::Scope(_))), "{requested}");
    }
}

#[test]
fn client_can_only_use_its_own_grant_types() {
    let fixture = TestRealm::new();
    let grants = Some(vec!["urn:ietf:params:oauth:grant-type:device_code".to_owned()]);
    fixture.add_client("device", "openid", ClientPatch { grant_types: grants, ..ClientPatch::default() });
    let error =
        fixture.prepare_token(&fixture.authenticate_with_secret("device").unwrap(), None, &[], None).unwrap_err();
    assert_eq!(error, IssueTokenError::GrantTypeNotAllowed(client::GrantType::ClientCredentials));
    assert_eq!(error.to_string(), "Unauthorized grant type: client_credentials");
}

#[test]
fn public_client_gets_no_token_for_itself() {
    let fixture = TestRealm::new();
    let method = Some("none".to_owned());
    fixture.add_client("app", "openid", ClientPatch { token_endpoint_auth_method: method, ..ClientPatch::default() });
    let app = fixture.authenticate_client("app", None, client::AuthMethod::None).unwrap();
    assert_eq!(fixture.prepare_token(&app, None, &[], None).unwrap_err(), IssueTokenError::PublicClient);
}

#[test]
fn expires_in_only_shortens_and_the_realm_bounds_it() {
    let fixture = TestRealm::new();
    let validity_patch =
        |seconds| ClientPatch { access_token_validity_seconds: Some(seconds), ..ClientPatch::default() };
    fixture.add_client("plain", "openid", ClientPatch::default());
    fixture.add_client("long", "openid", validity_patch(7_200));
    for (client, requested, lives) in
        [("plain", None, 3_600), ("plain", Some(60), 60), ("plain", Some(9_999), 3_600), ("long", None, 7_200)]
    {
        let token =
            fixture.prepare_token(&fixture.authenticate_with_secret(client).unwrap(), None, &[], requested).unwrap();
        let claims = claims(&token);
        assert_eq!(token.expires_in, lives);
        assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), u64::from(lives));
    }
}

#[test]
fn client_can_get_rfc_9068_access_tokens() {
    let fixture = TestRealm::new();
    let patch = ClientPatch { rfc9068_access_tokens: Some(true), ..ClientPatch::default() };
    fixture.add_client("new", "openid", patch);
    let decode_header = |token: &str| BASE64_URL_SAFE_NO_PAD.decode(token.split('.').next().unwrap()).unwrap();
    let token = fixture.issue_token("new");
    assert_eq!(String::from_utf8(decode_header(&token)).unwrap(), r#"{"kid":"es1","alg":"ES256","typ":"at+jwt"}"#);
    assert_eq!(
        claims(&fixture.prepare_token(&fixture.authenticate_with_secret("new").unwrap(), None, &[], None).unwrap())["aud"],
        "https://vo.example.org/"
    );
    assert!(fixture.is_active(&token));
}

#[test]
fn a_token_too_large_to_introspect_is_not_issued() {
    let fixture = setup();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let many_scopes: Vec<String> = (0..200).map(|i| format!("storage.read:/a-rather-long-folder-name/{i}")).collect();
    assert_eq!(
        fixture.prepare_token(&robot, Some(&many_scopes.join(" ")), &[], None).unwrap_err(),
        IssueTokenError::TooLarge
    );
}

#[test]
fn issuing_writes_nothing() {
    let fixture = setup();
    let before = fixture.revision();
    let token = fixture.issue_token("robot");
    assert!(fixture.is_active(&token));
    assert_eq!(fixture.revision(), before);
}

#[test]
fn introspection_returns_only_what_the_caller_may_see() {
    let fixture = setup();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let prepared =
        fixture.prepare_token(&robot, Some("openid storage.read:/data/x storage.read:/home"), &["a b"], None).unwrap();
    let response = fixture.introspect("storage", &fixture.sign(&prepared));
    assert_eq!(
        response.to_string(),
        format!(
            r#"{{"active":true,"scope":"openid storage.read:/data/x","client_id":"robot","token_type":"Bearer","exp":1700003600,"iat":1700000000,"sub":"robot","aud":["a","b"],"iss":"https://vo.example.org/","jti":"{}"}}"#,
            prepared.jti
        )
    );
}

/// INDIGO IAM's EGI-SVG-2023-53: a token allows no more than its client may have now.
#[test]
fn scopes_removed_from_a_client_are_removed_from_its_tokens() {
    let fixture = setup();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let token = fixture.sign(&fixture.prepare_token(&robot, Some("openid storage.read:/data"), &[], None).unwrap());
    let realm = fixture.realm();
    let patch = ClientPatch { scope: Some("openid".into()), ..ClientPatch::default() };
    fixture.transact(|tx| client::update(tx, &realm, &id("robot"), &patch, &root())).unwrap();
    assert_eq!(fixture.introspect("storage", &token)["scope"], "openid");
    let read_scopes = |view: &raft_store_core::View<'_>| {
        let token = verify(view, &realm, &fixture.keys, &token)?.unwrap();
        effective_scopes(view, &realm, &check_active(view, &vo(), &token)?.unwrap(), &token)
    };
    assert_eq!(fixture.store.with_view(read_scopes).unwrap().to_string(), "openid");
}

#[test]
fn introspection_needs_permission() {
    let fixture = setup();
    let realm = fixture.realm();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let token = fixture.issue_token("robot");
    let response = fixture.store.with_view(|view| introspect(view, &realm, &fixture.keys, &robot, &token)).unwrap();
    assert_eq!(response, Err(IntrospectionDenial::NotAllowed));
}

#[test]
fn introspection_can_be_limited_to_the_callers_audience() {
    let fixture = setup();
    let own_audience_only = ClientPatch { introspect_own_audience_only: Some(true), ..introspecting_client() };
    fixture.add_client("narrow", "openid", own_audience_only);
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    let token_for_audience = |aud: &[&str]| fixture.sign(&fixture.prepare_token(&robot, None, aud, None).unwrap());
    assert_eq!(fixture.introspect("narrow", &token_for_audience(&["narrow"]))["active"], true);
    assert_eq!(fixture.introspect("narrow", &token_for_audience(&["other"])), json!({"active": false}));
    assert_eq!(fixture.introspect("narrow", &token_for_audience(&[])), json!({"active": false}));
    assert_eq!(fixture.introspect("storage", &token_for_audience(&["other"]))["active"], true);
}

#[test]
fn token_expires_by_cluster_time() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    fixture.advance_seconds(3_599);
    assert!(fixture.is_active(&token));
    fixture.advance_seconds(1);
    assert_eq!(fixture.introspect("storage", &token), json!({"active": false}));
}

#[test]
fn revoked_token_is_inactive_and_remembered_until_it_expires() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let other = fixture.issue_token("storage");
    assert_eq!(fixture.revoke("robot", &token), RevocationOutcome::Revoked);
    assert!(!fixture.is_active(&token));
    assert!(fixture.is_active(&other));
    let before = fixture.revision();
    assert_eq!(fixture.revoke("robot", &token), RevocationOutcome::AlreadyInactive(InactiveTokenReason::Revoked));
    assert_eq!(fixture.revision(), before, "revoking twice writes once");

    let tables = crate::tables();
    let count_swept = |fixture: &TestRealm| {
        let now = fixture.store.with_view(|view| Ok(view.now())).unwrap();
        let snapshot = fixture.store.kv().snapshot();
        let attempt = raft_store_core::AttemptId([0; 16]);
        sweep::build_next_entry(&snapshot, &tables, 1, now, attempt, now.plus_ms(1_000))
            .unwrap()
            .map(|entry| entry.mutations.len())
    };
    fixture.advance_seconds(3_600 + revoked_token::SKEW_SECONDS - 1);
    assert_eq!(count_swept(&fixture), None);
    fixture.advance_seconds(1);
    assert_eq!(count_swept(&fixture), Some(1));
}

#[test]
fn revoking_another_clients_token_does_nothing() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let before = fixture.revision();
    assert_eq!(fixture.revoke("storage", &token), RevocationOutcome::ClientMismatch);
    assert_eq!(fixture.revoke("storage", "nonsense"), RevocationOutcome::Unknown(TokenVerificationError::Malformed));
    fixture.advance_seconds(4_000);
    assert_eq!(fixture.revoke("robot", &token), RevocationOutcome::AlreadyInactive(InactiveTokenReason::Expired));
    assert_eq!(fixture.revision(), before);
}

#[test]
fn disabling_a_client_revokes_its_tokens_permanently() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    fixture.disable_client("robot");
    assert_eq!(fixture.introspect("storage", &token), json!({"active": false}));
    fixture.transact(|tx| client::set_active(tx, &vo(), &id("robot"), true, &root())).unwrap();
    assert!(!fixture.is_active(&token), "enabling the client does not reactivate its tokens");
    assert!(fixture.is_active(&fixture.issue_token("robot")), "a token issued after the revocation is active");
}

#[test]
fn token_issued_from_a_state_before_reactivation_is_inactive() {
    let fixture = setup();
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    fixture.disable_client("robot");
    fixture.transact(|tx| client::set_active(tx, &vo(), &id("robot"), true, &root())).unwrap();
    let enabled = fixture.revision();
    let prepared = fixture.prepare_token(&robot, None, &[], None).unwrap();
    let token_at_revision = |revision: u64| {
        let jti = Jti { revision: raft_store_core::Revision(revision), ..prepared.jti };
        let mut claims = claims(&prepared);
        claims["jti"] = jti.to_string().into();
        let signer =
            fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
        signer.sign_jwt(claims.to_string().as_bytes()).unwrap()
    };
    assert!(!fixture.is_active(&token_at_revision(enabled.0 - 1)));
    assert!(
        fixture.is_active(&token_at_revision(enabled.0)),
        "tokens issued after the client is enabled again are active"
    );
}

#[test]
fn revoking_all_tokens_of_a_realm_is_one_write() {
    let fixture = setup();
    let tokens = [fixture.issue_token("robot"), fixture.issue_token("storage")];
    let before = fixture.revision();
    fixture.store.run(|tx| revoke_all(tx, &vo(), &root())).unwrap();
    assert_eq!(fixture.revision().0, before.0 + 1);
    assert!(tokens.iter().all(|token| !fixture.is_active(token)));
    assert!(fixture.is_active(&fixture.issue_token("robot")));
}

#[test]
fn revoking_a_grant_revokes_only_its_tokens() {
    let fixture = setup();
    let prepared = fixture.prepare_token(&fixture.authenticate_with_secret("robot").unwrap(), None, &[], None).unwrap();
    let signer = fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    let token_of_grant = |grant: u8| {
        let mut claims = claims(&prepared);
        claims["jti"] = Jti { grant_id: Some(GrantId([grant; 16])), ..prepared.jti }.to_string().into();
        signer.sign_jwt(claims.to_string().as_bytes()).unwrap()
    };
    fixture.commit(|tx| revoke_grant_tokens(tx, &vo(), GrantId([1; 16])).unwrap());
    assert!(!fixture.is_active(&token_of_grant(1)));
    assert!(fixture.is_active(&token_of_grant(2)));
}

#[test]
fn forged_and_foreign_tokens_are_rejected() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let [header, body, signature] = token.split('.').collect::<Vec<_>>().try_into().unwrap();
    let encode = |json: &str| BASE64_URL_SAFE_NO_PAD.encode(json);
    let with_header = |json: &str| format!("{}.{body}.{signature}", encode(json));
    let changed = String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(body).unwrap()).unwrap().replace("robot", "admin");

    for (bad, reason) in [
        (String::new(), TokenVerificationError::Malformed),
        ("a.b".into(), TokenVerificationError::Malformed),
        (format!("{token}.x"), TokenVerificationError::Malformed),
        ("x".repeat(8193), TokenVerificationError::TooLarge),
        (format!("{header}.{}.{signature}", encode(&changed)), TokenVerificationError::Signature),
        (format!("{header}.{body}."), TokenVerificationError::Signature),
        (with_header(r#"{"alg":"ES256"}"#), TokenVerificationError::UnknownKey),
        (with_header(r#"{"kid":"other","alg":"ES256"}"#), TokenVerificationError::UnknownKey),
        (with_header(r#"{"kid":"../../dev/null","alg":"ES256"}"#), TokenVerificationError::UnknownKey),
        (with_header(r#"{"kid":"rsa1","alg":"RS256"}"#), TokenVerificationError::Signature),
        (with_header(r#"{"kid":"rsa1","alg":"ES256"}"#), TokenVerificationError::Algorithm),
        (with_header(r#"{"kid":"es1","alg":"RS256"}"#), TokenVerificationError::Algorithm),
        (with_header(r#"{"kid":"es1","alg":"HS256"}"#), TokenVerificationError::Algorithm),
        (with_header(r#"{"kid":"rsa1","alg":"PS256"}"#), TokenVerificationError::Algorithm),
        (with_header(r#"{"kid":"es1","alg":"none"}"#), TokenVerificationError::Malformed),
        (with_header(r#"{"kid":"es1","alg":"NoNe"}"#), TokenVerificationError::Malformed),
        (with_header(r#"{"kid":"es1","alg":"ES256","jku":"http://127.0.0.1/"}"#), TokenVerificationError::Header),
        (with_header(r#"{"kid":"es1","alg":"ES256","crit":["b64"],"b64":false}"#), TokenVerificationError::Header),
        (with_header(r#"{"kid":"es1","alg":"ES256","crit":["b64"],"b64":true}"#), TokenVerificationError::Header),
        (with_header(r#"{"kid":"es1","alg":"ES256","typ":"logout+jwt"}"#), TokenVerificationError::Header),
    ] {
        assert_eq!(verification_error(&fixture, &bad), reason, "{bad:.80}");
        assert_eq!(fixture.introspect("storage", &bad), json!({"active": false}));
    }
    for removed_bytes in 1..=40 {
        let truncated_token = &token[..token.len() - removed_bytes];
        assert!(!fixture.is_active(truncated_token), "cut {removed_bytes}");
    }
    for joined in [format!("{token}{token}"), format!("{token}="), format!(" {token}"), token.to_uppercase()] {
        assert!(!fixture.is_active(&joined), "{joined:.80}");
    }
}

#[test]
fn signed_claims_of_the_wrong_type_are_rejected() {
    let fixture = setup();
    let prepared = fixture.prepare_token(&fixture.authenticate_with_secret("robot").unwrap(), None, &[], None).unwrap();
    let signer = fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    let sign = |claims: &Value| signer.sign_jwt(claims.to_string().as_bytes()).unwrap();
    for claim in ["iss", "sub", "exp", "iat", "jti", "client_id"] {
        let mut missing = claims(&prepared);
        missing.as_object_mut().unwrap().remove(claim);
        assert!(!fixture.is_active(&sign(&missing)), "{claim} missing");
        for value in [json!(null), json!([]), json!(-1), json!(1.5), json!({}), json!(true)] {
            let mut altered_claims = claims(&prepared);
            altered_claims[claim] = value.clone();
            assert!(!fixture.is_active(&sign(&altered_claims)), "{claim} = {value}");
        }
    }
    for (claim, number) in [("exp", "1e400"), ("exp", "1e12"), ("exp", "99999999999999999999"), ("iat", "\"0\"")] {
        let json = claims(&prepared).to_string();
        let (before, after) = json.split_once(&format!("\"{claim}\":17000")).unwrap();
        let after = after.trim_start_matches(|c: char| c.is_ascii_digit());
        let token = signer.sign_jwt(format!("{before}\"{claim}\":{number}{after}").as_bytes()).unwrap();
        assert!(!fixture.is_active(&token), "{claim} = {number}");
    }
    let token_with_claim = |claim: &str, value: Value| {
        let mut changed = claims(&prepared);
        changed[claim] = value;
        sign(&changed)
    };
    assert_eq!(
        verification_error(&fixture, &token_with_claim("iss", json!("https://vo.example.org"))),
        TokenVerificationError::Issuer
    );
    assert_eq!(
        verification_error(&fixture, &token_with_claim("iss", json!(["https://vo.example.org/"]))),
        TokenVerificationError::Malformed
    );
    assert_eq!(
        verification_error(&fixture, &token_with_claim("jti", json!("7a2c6ff6-7d54-4a4b-9b1f-0e1c9b1a2d3e"))),
        TokenVerificationError::Jti
    );
    assert!(!fixture.is_active(&token_with_claim("nbf", json!(1_700_000_001))));
    assert!(!fixture.is_active(&token_with_claim("nbf", json!("0"))));
    assert!(!fixture.is_active(&token_with_claim("client_id", json!("stranger"))));
}

#[test]
fn hmac_with_the_public_key_is_rejected() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let body = token.split('.').nth(1).unwrap();
    let header = BASE64_URL_SAFE_NO_PAD.encode(r#"{"kid":"es1","alg":"HS256"}"#);
    let message = format!("{header}.{body}");
    let key = aws_lc_rs::hmac::Key::new(aws_lc_rs::hmac::HMAC_SHA256, key_pair()[0].public_jwk.as_bytes());
    let tag = aws_lc_rs::hmac::sign(&key, message.as_bytes());
    let forged = format!("{message}.{}", BASE64_URL_SAFE_NO_PAD.encode(tag.as_ref()));
    assert_eq!(verification_error(&fixture, &forged), TokenVerificationError::Algorithm);
}

#[test]
fn token_signed_by_another_key_with_the_same_id_is_rejected() {
    let fixture = setup();
    let foreign_key = crate::tokens::keys::generate(SigningAlg::Es256, crate::ids::Kid::parse("es1").unwrap()).unwrap();
    let signer = Signer::parse(SigningAlg::Es256, foreign_key.kid.clone(), &foreign_key.private_key).unwrap();
    let prepared = fixture.prepare_token(&fixture.authenticate_with_secret("robot").unwrap(), None, &[], None).unwrap();
    assert_eq!(verification_error(&fixture, &prepared.sign(&signer).unwrap()), TokenVerificationError::Signature);
}

#[test]
fn token_is_inactive_once_its_key_is_retired() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    fixture.commit(|tx| {
        let key = (vo(), crate::ids::Kid::parse("es1").unwrap());
        let mut row = tx.get::<SigningKeys>(&key).unwrap().unwrap().row;
        row.state = KeyState::Retired.stored();
        tx.put::<SigningKeys>(key, row).unwrap().unwrap();
    });
    assert_eq!(verification_error(&fixture, &token), TokenVerificationError::UnknownKey);
}

#[test]
fn rs256_realms_sign_with_their_rsa_key() {
    let mut realm = new_realm("vo");
    realm.settings = Settings { access_token_alg: SigningAlg::Rs256, ..Settings::default() };
    let fixture = TestRealm::from_realm(&realm);
    fixture.add_client("robot", "openid", introspecting_client());
    let token = fixture.issue_token("robot");
    let header = BASE64_URL_SAFE_NO_PAD.decode(token.split('.').next().unwrap()).unwrap();
    assert_eq!(header, br#"{"kid":"rsa1","alg":"RS256"}"#);
    assert_eq!(fixture.introspect("robot", &token)["active"], true);
}
