use raft_store_core::{ClusterLevel, Revision};
use serde_json::json;
use woad_settings::{CLIENT_FIELDS, FieldType};

use super::*;
use crate::RecordKey as _;
use crate::testing::{SECRET, START, TestRealm, id, root, vo};

fn patch(json: serde_json::Value) -> ClientPatch {
    serde_json::from_value(json).unwrap()
}

#[test]
fn declared_fields_are_stored_and_returned() {
    // The access lists refer to other records: see `access/client_access_test.rs`.
    let fields = CLIENT_FIELDS.iter().filter(|field| !matches!(field.value, FieldType::Texts("GROUP" | "ROLE")));
    // Origins cannot be combined with pushed or signed requests.
    let fields = fields.filter(|field| field.name != "forward_auth_origins");
    // These require particular authentication methods.
    let fields = fields.filter(|field| !["fapi2", "workload_issuer", "workload_claims"].contains(&field.name));
    let sent = fields.map(|field| {
        let value = match field.value {
            FieldType::Switch => json!(true),
            FieldType::Number | FieldType::Seconds | FieldType::Milliseconds => json!(7),
            FieldType::Text("HOST") => json!("a.example"),
            FieldType::Text("SCOPES") => json!("openid"),
            FieldType::Texts("FIELD") => json!(["scope"]),
            FieldType::Texts("CLIENT") => json!(["*"]),
            FieldType::Texts("SCOPE=AUDIENCE") => json!(["openid=api"]),
            FieldType::Text(_) => json!("https://a.example/"),
            FieldType::Texts(_) => json!(["https://a.example/cb"]),
        };
        (field.name.to_owned(), value)
    });
    let mut sent: serde_json::Map<_, _> = sent.collect();
    sent.extend([
        ("client_name".to_owned(), json!("Whole")),
        ("grant_types".to_owned(), json!(["client_credentials"])),
    ]);
    let client = TestRealm::new().create_client("whole", patch(sent.clone().into())).unwrap().client;
    let displayed = serde_json::to_value(to_object(&id("whole"), &client).unwrap()).unwrap();
    for (name, value) in sent {
        assert_eq!(displayed[&name], value, "{name}");
    }
}

#[test]
fn a_client_authenticates_with_its_secret_in_header_or_form() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let robot = fixture.authenticate_with_secret("robot").unwrap();
    assert_eq!((robot.id().as_str(), robot.realm()), ("robot", &vo()));
    let posted = fixture.authenticate_client("robot", Some(SECRET), AuthMethod::ClientSecretPost).unwrap();
    assert_eq!(posted.method(), AuthMethod::ClientSecretPost);

    let oversized = "x".repeat(100_000);
    for (client, secret, method, error) in [
        ("robot", Some("wrong"), AuthMethod::ClientSecretBasic, ClientAuthError::WrongSecret),
        ("robot", Some(""), AuthMethod::ClientSecretBasic, ClientAuthError::WrongSecret),
        ("robot", Some(oversized.as_str()), AuthMethod::ClientSecretBasic, ClientAuthError::WrongSecret),
        ("robot", Some(SECRET), AuthMethod::ClientSecretJwt, ClientAuthError::WrongMethod),
        ("robot", Some(SECRET), AuthMethod::PrivateKeyJwt, ClientAuthError::WrongMethod),
        ("robot", None, AuthMethod::None, ClientAuthError::WrongMethod),
        ("unknown", Some(SECRET), AuthMethod::ClientSecretBasic, ClientAuthError::UnknownClient),
        ("no body\0", Some(SECRET), AuthMethod::ClientSecretBasic, ClientAuthError::UnknownClient),
        ("", Some(""), AuthMethod::ClientSecretPost, ClientAuthError::UnknownClient),
    ] {
        assert_eq!(fixture.authenticate_client(client, secret, method).unwrap_err(), error, "{client} {method:?}");
    }
}

#[test]
fn suspension_is_reported_only_with_the_right_secret() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture.disable_client("robot");
    assert_eq!(fixture.authenticate_with_secret("robot"), Err(ClientAuthError::Suspended));
    let guess = fixture.authenticate_client("robot", Some("guess"), AuthMethod::ClientSecretBasic);
    assert_eq!(guess, Err(ClientAuthError::WrongSecret));
}

#[test]
fn a_public_client_has_no_secret() {
    let fixture = TestRealm::new();
    let created = fixture
        .create_client(
            "app",
            patch(json!({
                "client_name": "An app", "grant_types": ["authorization_code"],
                "redirect_uris": ["http://127.0.0.1/cb"], "token_endpoint_auth_method": "none",
            })),
        )
        .unwrap();
    assert!(!created.uses_secret);
    assert!(created.client.secrets.is_empty());
    assert_eq!(created.client.scope, "openid profile email address phone");
    assert_eq!(fixture.authenticate_client("app", None, AuthMethod::None).unwrap().method(), AuthMethod::None);
    assert!(fixture.authenticate_client("app", Some(SECRET), AuthMethod::None).is_err());
    assert!(fixture.authenticate_client("app", Some(""), AuthMethod::ClientSecretPost).is_err());
}

#[test]
fn secrets_are_never_stored_or_shown() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture.add_client(
        "signer",
        "openid",
        ClientPatch { token_endpoint_auth_method: Some("client_secret_jwt".into()), ..ClientPatch::default() },
    );
    assert!(!fixture.state_contains(SECRET.as_bytes()));
    let signer = fixture.store.with_view(|view| get(view, &vo(), &id("signer"))).unwrap().unwrap().row;
    let robot = fixture.store.with_view(|view| get(view, &vo(), &id("robot"))).unwrap().unwrap().row;
    assert!(!signer.sealed_secret.is_empty());
    assert!(robot.sealed_secret.is_empty());
    assert_ne!(signer.secrets[0].hash, robot.secrets[0].hash, "one secret hashes differently for each client");
    let displayed = format!("{robot:?} {:?} {:?}", robot.secrets, ClientSecret::from_random(&[1; 64]));
    assert!(!displayed.contains(SECRET) && !displayed.contains("hash"), "{displayed}");
    let object = serde_json::to_string(&to_object(&id("robot"), &robot).unwrap()).unwrap();
    assert!(!object.contains("secret\"") && !object.contains("hash"), "{object}");
}

#[test]
fn a_new_secret_revokes_the_old_one() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let token = fixture.issue_token("robot");
    let new_secret = ClientSecret::from_random(&[2; 64]);
    let rotate =
        |revocation| fixture.transact(|tx| rotate_secret(tx, &vo(), &id("robot"), &new_secret, revocation, &root()));
    rotate(RevocationScope::SecretOnly).unwrap();
    assert_eq!(fixture.authenticate_with_secret("robot"), Err(ClientAuthError::WrongSecret));
    assert!(fixture.authenticate_client("robot", Some(new_secret.reveal()), AuthMethod::ClientSecretBasic).is_ok());
    assert!(fixture.is_active(&token));
    rotate(RevocationScope::IncludingTokens).unwrap();
    assert!(!fixture.is_active(&token));
}

#[test]
fn a_secret_may_expire() {
    let fixture = TestRealm::new();
    let mut row = fixture.add_client("robot", "openid", ClientPatch::default());
    row.client_secret_expires_ms = START.plus_ms(1_000).0;
    fixture.commit(|tx| tx.put::<Clients>((vo(), id("robot")), row.clone()).unwrap().unwrap());
    assert!(fixture.authenticate_with_secret("robot").is_ok());
    fixture.advance_seconds(1);
    assert_eq!(fixture.authenticate_with_secret("robot"), Err(ClientAuthError::WrongSecret));
}

#[test]
fn an_update_keeps_omitted_fields_and_is_audited() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let change = patch(json!({"allow_introspection": true, "scope": "openid storage.read:/%61"}));
    let realm = fixture.realm();
    let row = fixture.transact(|tx| update(tx, &realm, &id("robot"), &change, &root())).unwrap();
    assert_eq!((row.client_name.as_str(), row.scope.as_str()), ("Client robot", "openid storage.read:/a"));
    assert!(fixture.authenticate_with_secret("robot").is_ok());
    let event = fixture.events().pop().unwrap();
    assert_eq!(event["what"], "client.update");
    assert_eq!(event["changes"], json!({"scope": "openid storage.read:/a", "allow_introspection": true}));

    let before = fixture.revision();
    fixture.transact(|tx| update(tx, &realm, &id("robot"), &change, &root())).unwrap();
    assert_eq!(fixture.revision(), before, "an update that changes nothing writes nothing");
}

#[test]
fn a_method_without_secret_drops_it() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let realm = fixture.realm();
    let set_auth_method = |name: &str| {
        let change = patch(json!({"token_endpoint_auth_method": name}));
        fixture.transact(|tx| update(tx, &realm, &id("robot"), &change, &root())).unwrap()
    };
    assert!(set_auth_method("none").secrets.is_empty());
    set_auth_method("client_secret_basic");
    assert_eq!(fixture.authenticate_with_secret("robot"), Err(ClientAuthError::WrongSecret));
}

#[test]
fn errors_name_the_invalid_field() {
    let fixture = TestRealm::new();
    let long = "x".repeat(2_100);
    for (field, value) in [
        ("client_name", json!("")),
        ("client_name", json!("a\u{202e}bcd")),
        ("client_name", json!("x".repeat(257))),
        ("client_description", json!("x".repeat(1025))),
        ("redirect_uris", json!(["javascript:alert(1)"])),
        ("redirect_uris", json!(["https://a.example/#x"])),
        ("redirect_uris", json!(vec!["https://a.example/"; 101])),
        ("post_logout_redirect_uris", json!(["http://a.example/"])),
        ("client_uri", json!("javascript:alert(1)")),
        ("tos_uri", json!(format!("https://a.example/{long}"))),
        ("policy_uri", json!("x")),
        ("jwks_uri", json!("http://169.254.169.254/")),
        ("jwks_uri", json!("http://localhost:8080/jwks")),
        ("jwk", json!("not json")),
        ("jwk", json!(r#"{"keys":[{"kty":"RSA","n":"AQ","e":"AQ","d":"AQ"}]}"#)),
        ("jwk", json!(r#"{"kty":"oct","k":"AQ"}"#)),
        ("jwk", json!(format!(r#"{{"keys":[{{"kty":"{}"}}]}}"#, long.repeat(4)))),
        ("contacts", json!(["a\u{202e}b"])),
        ("grant_types", json!([])),
        ("grant_types", json!(["client-credentials"])),
        ("grant_types", json!(["authorization_code"])),
        ("response_types", json!(["none of these"])),
        ("token_endpoint_auth_method", json!("self_signed_tls_client_auth")),
        ("code_challenge_method", json!("s256")),
        ("scope", json!("a\tb")),
        ("scope", json!("storage.read:/a/../b")),
        ("scope", json!("storage.read")),
        ("scope", json!("wlcg.groups:cms")),
        ("access_token_validity_seconds", json!(21_601)),
        ("refresh_token_validity_seconds", json!(34_560_001)),
    ] {
        let displayed = value.to_string();
        let mut fields = json!({"client_name": "A client", "grant_types": ["client_credentials"]});
        fields[field] = value;
        let blamed = if displayed.contains("authorization_code") { "redirect_uris" } else { field };
        match fixture.create_client("robot", patch(fields)) {
            Err(CreateClientError::Invalid(error)) => assert_eq!(error.field, blamed, "{displayed:.60}"),
            other => panic!("{field} {displayed:.60}: {other:?}"),
        }
    }
    for field in ["scope", "grant_types", "allow_introspection", "access_token_validity_seconds"] {
        let null = json!({field: null});
        assert!(serde_json::from_value::<ClientPatch>(null).is_err(), "null would neither set nor unset {field}");
    }
    assert!(serde_json::from_value::<ClientPatch>(json!({"client_secret": "mine"})).is_err());
    assert!(serde_json::from_value::<ClientPatch>(json!({"active": true})).is_err());
}

#[test]
fn every_grant_that_indigo_knows_can_be_stored() {
    let fixture = TestRealm::new();
    let grants: Vec<String> = GrantType::ALL.iter().map(|grant| grant.name().to_owned()).collect();
    let fields = ClientPatch {
        grant_types: Some(grants.clone()),
        redirect_uris: Some(vec!["edu.kit.data.oidc-agent:/redirect".into()]),
        ..ClientPatch::default()
    };
    let row = fixture.add_client("everything", "openid", fields);
    assert_eq!(to_object(&id("everything"), &row).unwrap().grant_types, grants);
}

#[test]
fn a_deleted_client_is_gone_and_its_tokens_stay_revoked() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let token = fixture.issue_token("robot");
    fixture.transact(|tx| delete(tx, &vo(), &id("robot"), &root())).unwrap();
    assert_eq!(fixture.authenticate_with_secret("robot"), Err(ClientAuthError::UnknownClient));
    assert_eq!(fixture.transact(|tx| delete(tx, &vo(), &id("robot"), &root())), Err(ClientNotFoundError));
    fixture.add_client("robot", "openid", ClientPatch::default());
    assert!(!fixture.is_active(&token), "a new client with the same id does not reactivate the tokens");
    assert!(fixture.is_active(&fixture.issue_token("robot")));
}

#[test]
fn ids_are_unique_and_clients_are_listed_by_pages() {
    let fixture = TestRealm::new();
    for name in ["c", "a", "b"] {
        fixture.add_client(name, "openid", ClientPatch::default());
    }
    let again =
        fixture.create_client("a", patch(json!({"client_name": "Again", "grant_types": ["client_credentials"]})));
    assert_eq!(again.unwrap_err(), CreateClientError::AlreadyExists);
    let list_page = |after: Option<&str>| -> Vec<String> {
        let after = after.map(id);
        let page = fixture.store.with_view(|view| list(view, &vo(), after.as_ref(), 2)).unwrap();
        page.iter().map(|client| client.client_id().to_string()).collect()
    };
    assert_eq!(list_page(None), ["a", "b"]);
    assert_eq!(list_page(Some("b")), ["c"]);
}

/// OpenID Connect Dynamic Client Registration §2. A record from before this setting existed keeps the realm's
/// algorithm.
#[test]
fn id_tokens_are_signed_with_rs256_by_default() {
    let fixture = TestRealm::new();
    let realm = fixture.realm();
    let signing_alg = |row: &Client| row.id_token_alg(&realm.row).unwrap().name();
    let row = fixture.add_client("web", "openid", ClientPatch::default());
    assert_eq!(signing_alg(&row), "RS256");
    let set_alg = |alg: &str| {
        let patch = ClientPatch { id_token_signed_response_alg: Some(alg.into()), ..ClientPatch::default() };
        fixture.transact(|tx| update(tx, &realm, &id("web"), &patch, &root()))
    };
    assert_eq!(signing_alg(&set_alg("ES256").unwrap()), "ES256");
    assert_eq!(signing_alg(&set_alg("").unwrap()), "RS256");
    let error = set_alg("none").unwrap_err().to_string();
    assert!(error.starts_with("invalid id_token_signed_response_alg: must be one of RS256, RS384, "), "{error}");
    let old = Client { id_token_signed_response_alg: 0, ..row };
    assert_eq!((signing_alg(&old), to_object(&id("web"), &old).unwrap().id_token_signed_response_alg), ("ES256", None));
}

#[test]
fn disabling_is_remembered_and_repeating_it_writes_nothing() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture.disable_client("robot");
    let before: Revision = fixture.revision();
    fixture.disable_client("robot");
    assert_eq!(fixture.revision(), before);
    let row = fixture.store.with_view(|view| get(view, &vo(), &id("robot"))).unwrap().unwrap().row;
    assert_eq!((row.status_changed_ms, row.status_changed_by.as_str()), (START.0, "root"));
}

/// If a member occurs twice, one parser takes the first and another the last.
#[test]
fn a_key_set_is_stored_as_it_was_checked() {
    let fixture = TestRealm::new();
    let duplicate_keys_json = r#"{"keys":[{"kty":"RSA","d":"AQ"}], "keys":[{"kty":"RSA","n":"AQ","e":"AQ"}]}"#;
    let row = fixture.add_client(
        "signer",
        "openid",
        ClientPatch { jwk: Some(duplicate_keys_json.into()), ..ClientPatch::default() },
    );
    assert_eq!(row.jwk, r#"{"keys":[{"kty":"RSA","n":"AQ","e":"AQ"}]}"#);
}

/// Revoked tokens stay invalid even if the client is later enabled, recreated or given a new secret.
#[test]
fn revoked_tokens_never_become_valid_again() {
    let fixture = TestRealm::new();
    let mut revoked = Vec::new();
    let create_client = || drop(fixture.add_client("robot", "openid", ClientPatch::default()));
    let new_secret = ClientSecret::from_random(&[1; 64]);
    create_client();
    for round in 0..6 {
        let token = fixture.issue_token("robot");
        assert!(fixture.is_active(&token), "round {round}");
        revoked.push(token);
        match round % 3 {
            0 => {
                fixture.disable_client("robot");
                fixture.transact(|tx| set_active(tx, &vo(), &id("robot"), true, &root())).unwrap();
            }
            1 => {
                fixture.transact(|tx| delete(tx, &vo(), &id("robot"), &root())).unwrap();
                create_client();
            }
            _ => {
                let revocation = RevocationScope::IncludingTokens;
                fixture
                    .transact(|tx| rotate_secret(tx, &vo(), &id("robot"), &new_secret, revocation, &root()))
                    .unwrap();
            }
        }
        assert!(revoked.iter().all(|token| !fixture.is_active(token)), "round {round}");
    }
}

#[test]
fn a_token_issued_at_the_revision_of_the_revocation_is_invalid() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let token = fixture.issue_token("robot");
    fixture.disable_client("robot");
    fixture.transact(|tx| set_active(tx, &vo(), &id("robot"), true, &root())).unwrap();
    assert!(!fixture.is_active(&token));
}

#[test]
fn new_fields_can_be_set_only_after_the_upgrade_is_finalised() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let row = fixture.store.with_view(|view| get(view, &vo(), &id("robot"))).unwrap().unwrap().row;
    let realm = fixture.realm().row;
    for (field, value, since) in [
        ("requests_per_minute", json!(60), 2),
        ("userinfo_signed_response_alg", json!("ES256"), 3),
        ("max_staleness_seconds", json!(30), 4),
    ] {
        let patch = patch(json!({ field: value }));
        let apply_at_level = |level| {
            patch.apply(&mut row.clone(), &realm, ClusterLevel(level)).unwrap().map_err(|invalid| invalid.field)
        };
        assert_eq!((apply_at_level(since - 1), apply_at_level(since)), (Err(field), Ok(())));
    }
}

#[test]
fn staleness_is_limited_and_reported_as_a_weakness() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let row = fixture.store.with_view(|view| get(view, &vo(), &id("robot"))).unwrap().unwrap().row;
    let realm = fixture.realm().row;
    let is_weak = |seconds: u32| {
        let mut row = row.clone();
        let patch = patch(json!({ "max_staleness_seconds": seconds }));
        let applied = patch.apply(&mut row, &realm, ClusterLevel::RELEASE_0_4).unwrap();
        applied.ok().map(|()| row.check_weak_settings().unwrap().contains(&("stale-answers", true)))
    };
    assert_eq!([0, MAX_STALENESS_SECONDS, MAX_STALENESS_SECONDS + 1].map(is_weak), [Some(false), Some(true), None]);
}
