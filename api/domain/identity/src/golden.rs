//! Golden files for formats that others depend on byte for byte. A difference is a change to a wire or storage format,
//! and needs a migration or a release note before the file is updated.

use std::path::Path;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use data_encoding::HEXLOWER;
use prost::Message;
use raft_store_core::ClusterLevel;
use serde_json::json;

use crate::clients::client::{Client, ClientPatch};
use crate::realms::realm::secrets::RealmSecret;
use crate::realms::realm::{Issuer, Realm};
use crate::testing::{START, TestRealm, new_realm, vo};
use crate::tokens::discovery;
use crate::tokens::keys::SigningKey;
use crate::tokens::realm_scope;
use crate::tokens::scope_policy::ScopePolicy;
use crate::tokens::token::JwtProfile;
use crate::tokens::token::revoked_token::RevokedToken;
use crate::tokens::token::testing::TokenFixture;

/// Compares `actual` with `golden/<name>`. `WOAD_GOLDEN=write` rewrites the file.
pub(crate) fn compare(name: &str, actual: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("golden").join(name);
    if std::env::var_os("WOAD_GOLDEN").is_some_and(|value| value == "write") {
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, actual).unwrap();
    }
    let expected = std::fs::read_to_string(&path).unwrap();
    assert_eq!(actual, expected, "{name}");
}

#[test]
fn discovery_documents() {
    for (name, issuer) in [("slash", "https://vo.example.org/"), ("bare", "https://vo.example.org")] {
        let mut realm = new_realm("vo");
        realm.issuer = Issuer::parse(issuer).unwrap();
        let fixture = TestRealm::from_realm(&realm);
        let known_scopes = fixture.store.with_view(|view| realm_scope::list_known(view, &vo())).unwrap();
        let document = discovery::build_document(&fixture.realm().row, ClusterLevel::SUPPORTED, &known_scopes);
        let json = serde_json::to_string_pretty(&document).unwrap();
        compare(&format!("discovery-{name}.json"), &format!("{json}\n"));
    }
}

#[test]
fn claims_of_each_profile() {
    for (name, profile, include_nbf) in [
        ("iam", JwtProfile::Iam, false),
        ("iam-nbf", JwtProfile::Iam, true),
        ("wlcg", JwtProfile::Wlcg, false),
        ("aarc", JwtProfile::Aarc, false),
        ("kc", JwtProfile::Kc, false),
    ] {
        let mut realm = new_realm("vo");
        realm.settings.default_profile = profile;
        realm.settings.include_nbf = include_nbf;
        let fixture = TestRealm::from_realm(&realm);
        fixture.add_client("robot", "openid storage.read:/", ClientPatch::default());
        let robot = fixture.authenticate_with_secret("robot").unwrap();
        let mut lines = String::new();
        for (scopes, audience) in [(None, &[][..]), (Some("storage.read:/a"), &["one"]), (None, &["one two"])] {
            let token = fixture.prepare_token(&robot, scopes, audience, None).unwrap();
            lines.push_str(std::str::from_utf8(token.claims()).unwrap());
            lines.push('\n');
        }
        compare(&format!("claims-{name}.jsonl"), &lines);
    }
}

#[test]
fn tokens_of_a_user() {
    let base_scopes = "openid profile email attr wlcg.groups:/cms/uscms storage.read:/";
    let aarc = "openid profile email eduperson_scoped_affiliation eduperson_entitlement eduperson_assurance";
    for (name, profile, include_authn_info, scopes) in [
        ("iam", JwtProfile::Iam, false, base_scopes),
        ("iam-telling", JwtProfile::Iam, true, base_scopes),
        ("wlcg", JwtProfile::Wlcg, false, base_scopes),
        ("aarc", JwtProfile::Aarc, false, aarc),
        ("kc", JwtProfile::Kc, false, base_scopes),
    ] {
        let mut realm = new_realm("vo");
        realm.settings.default_profile = profile;
        realm.settings.include_authn_info = include_authn_info;
        let fixture = TokenFixture::new(&realm, &format!("{base_scopes} wlcg.groups {aarc}"));
        let permit = fixture.permit(scopes);
        let id_token = fixture.issue_id_token_with_nonce_and_auth_time(&permit, "a nonce");
        let id_claims = BASE64_URL_SAFE_NO_PAD.decode(id_token.split('.').nth(1).unwrap()).unwrap();
        let lines = [
            fixture.claims_text(&permit),
            String::from_utf8(id_claims).unwrap(),
            fixture.userinfo(&fixture.issue_access_token(scopes)).unwrap().to_string(),
        ];
        compare(&format!("person-{name}.jsonl"), &(lines.join("\n") + "\n"));
    }
}

pub(crate) fn hex(bytes: &[u8]) -> String {
    HEXLOWER.encode(bytes)
}

/// Returns a client with every field set.
fn full_client() -> Client {
    let fixture = TestRealm::new();
    let fields: ClientPatch = serde_json::from_value(json!({
        "client_name": "Whole client", "client_description": "Every field is set",
        "redirect_uris": ["https://a.example/cb"], "client_uri": "https://a.example/",
        "tos_uri": "https://a.example/tos", "policy_uri": "https://a.example/policy",
        "jwk": r#"{"keys":[{"kty":"EC","crv":"P-256","x":"AQ","y":"AQ"}]}"#, "contacts": ["a@a.example"],
        "grant_types": ["authorization_code", "client_credentials"], "response_types": ["code"],
        "token_endpoint_auth_method": "client_secret_jwt", "scope": "openid storage.read:/",
        "access_token_validity_seconds": 1, "refresh_token_validity_seconds": 2, "id_token_validity_seconds": 3,
        "device_code_validity_seconds": 4, "default_max_age": 5, "reuse_refresh_token": true,
        "allow_introspection": true, "clear_access_tokens_on_refresh": true, "require_auth_time": true,
        "code_challenge_method": "S256", "up_scoping_enabled": true,
        "post_logout_redirect_uris": ["https://a.example/bye"], "introspect_own_audience_only": true,
        "id_token_signed_response_alg": "ES256", "userinfo_signed_response_alg": "PS256",
    }))
    .unwrap();
    let mut client = fixture.create_client("whole", fields).unwrap().client;
    client.jwks_uri = "https://a.example/jwks".into();
    client.dynamically_registered = true;
    client.last_used_ms = START.0 + 1;
    client.client_secret_expires_ms = START.0 + 2;
    client.status_changed_ms = START.0 + 3;
    client.status_changed_by = "root".into();
    client.status_changed_revision = 4;
    client.registration_access_token_hash = vec![1; 4];
    client
}

#[test]
fn bytes_of_each_record() {
    let key = SigningKey {
        alg: 1,
        state: 1,
        public_jwk: "{}".into(),
        private_key: vec![1, 2],
        created_ms: 3,
        ..SigningKey::default()
    };
    let policy = ScopePolicy {
        description: "Everything is set".into(),
        rule: 2,
        matching: 3,
        account: vec![1; 16],
        group: vec![2; 16],
        scopes: vec!["openid".into(), "compute\\..*".into()],
        all_scopes: true,
        created_ms: 1,
        modified_ms: 2,
        ..ScopePolicy::default()
    };
    let revoked = RevokedToken { client_id: "robot".into(), expires_ms: 1, revoked_ms: 2 };
    let realm: Realm = TestRealm::new().realm().row;
    let records = [
        ("realm", realm.encode_to_vec()),
        ("realm secrets", RealmSecret { client_secret_key: vec![1, 2, 3] }.encode_to_vec()),
        ("signing key", key.encode_to_vec()),
        ("client", Client { has_role_audiences: false, ..full_client() }.encode_to_vec()),
        ("revoked token", revoked.encode_to_vec()),
        ("ended grant", crate::tokens::token::RevokedGrant { expires_ms: 1 }.encode_to_vec()),
        ("scope policy", policy.encode_to_vec()),
    ];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records.txt", &lines);
}

#[test]
fn the_client_object_shows_every_field_but_secrets() {
    let object = crate::clients::client::to_object(&crate::testing::id("whole"), &full_client()).unwrap();
    compare("client-object.json", &format!("{}\n", serde_json::to_string_pretty(&object).unwrap()));
}
