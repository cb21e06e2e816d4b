//! Tests of TLS client certificates at the token endpoint: they authenticate a client or identify a user.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use axum::Extension;
use serde_json::json;
use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy};
use woad_http::{ClientCertChain, ClientCertValidator, ClientCertificates, Metrics, Services};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, CertificateIdentity, NewCertificate, Provenance};
use woad_identity::{Caller, GroupId};
use woad_test_realm::vo;

use crate::assertion_test::{GRANT, post, register};
use crate::exchange_test;
use crate::testing::{ANNA, Fixture, HOST_NAME, OAuthErrorExt};

pub(crate) fn testdata_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../web/pages/testdata")
}

/// Returns a fixture whose connections present the certificate chain in `file`.
fn fixture_with_certificate(file: &str) -> Fixture {
    let trust = CaTrustStore::open(
        &testdata_dir().join("authorities"),
        ExpiredCrlPolicy::Use,
        rustls::pki_types::UnixTime::now(),
    )
    .unwrap();
    let trust = Arc::new(trust);
    let validator = ClientCertValidator::new(Arc::new(move || Some(Arc::clone(&trust))), Arc::new(|_| {}));
    let mut fixture = Fixture::new();
    let settings = SettingsPatch { certificate_host: Some(HOST_NAME.to_owned()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.realm.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let services = Services::new(fixture.store(), Metrics::register(&prometheus::Registry::new()).unwrap());
    let services = services.with_certificates(Some(Arc::new(ClientCertificates::new(validator, None))));
    let chain = ClientCertChain::from_handshake(Some(&load_chain(&testdata_dir().join(file))));
    fixture.router = crate::router(services).layer(Extension(chain));
    fixture
}

pub(crate) fn load_chain(path: &Path) -> Vec<rustls::pki_types::CertificateDer<'static>> {
    use rustls::pki_types::pem::PemObject as _;
    rustls::pki_types::CertificateDer::pem_file_iter(path).unwrap().map(Result::unwrap).collect()
}

#[tokio::test]
async fn certificate_authenticates_the_matching_client() {
    let alice_pem = std::fs::read_to_string(testdata_dir().join("alice.pem")).unwrap();
    for (file, status) in [("alice.pem", 200), ("proxy.pem", 401), ("revoked.pem", 401)] {
        let fixture = fixture_with_certificate(file);
        let subject_metadata = json!({"token_endpoint_auth_method": "tls_client_auth",
            "tls_client_auth_subject_dn": "/C=IT/O=Test Grid/CN=Alice Example"});
        register(&fixture, "named", &subject_metadata);
        let response = post(&fixture, "/token", &format!("{GRANT}&client_id=named")).await;
        assert_eq!(response.status, status, "{file}: {}", response.text);
        register(
            &fixture,
            "keyed",
            &json!({"token_endpoint_auth_method": "self_signed_tls_client_auth", "jwk": alice_pem}),
        );
        let response = post(&fixture, "/token", &format!("{GRANT}&client_id=keyed")).await;
        assert_eq!(response.status, status, "{file}: {}", response.text);
        // Neither a secret nor the client ID alone is enough, and a certificate does not replace a secret.
        assert_eq!(fixture.post_form("/token", "named", GRANT).await.status, 401);
        assert_eq!(post(&fixture, "/token", &format!("{GRANT}&client_id=reader")).await.status, 401);
    }
    let discovery = fixture_with_certificate("alice.pem").get("/.well-known/openid-configuration").await.json();
    let aliases = discovery["mtls_endpoint_aliases"]["token_endpoint"].as_str();
    assert_eq!(aliases, Some(format!("https://{HOST_NAME}/token").as_str()));
}

const EXCHANGE: &str = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange&client_id=cli\
                        &subject_token_type=urn%3Ax-woad%3Atoken-type%3Atls-certificate";

/// Like [`fixture_with_certificate`], plus the user Anna, to whom Alice's certificate is linked, and the public client
/// `cli`.
fn fixture_with_linked_certificate(file: &str) -> Fixture {
    let fixture = fixture_with_certificate(file);
    fixture.insert_anna();
    let alice = load_chain(&testdata_dir().join("alice.pem")).remove(0);
    let identity = CertificateIdentity::from_presented(&alice).unwrap();
    let new = NewCertificate { identity, label: "Grid".into(), primary: true };
    fixture
        .run_operation(|tx| user::add_certificate(tx, &vo(), ANNA, &new, Provenance::Administrator, &Caller::system()));
    let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token"];
    let fields = json!({"grant_types": grants, "token_endpoint_auth_method": "none",
        "scope": "openid storage.read:/ offline_access", "allow_introspection": false});
    register(&fixture, "cli", &fields);
    fixture
}

#[tokio::test]
async fn certificate_or_its_proxy_yields_token_for_its_owner() {
    for file in ["alice.pem", "proxy.pem"] {
        let fixture = fixture_with_linked_certificate(file);
        let response = post(&fixture, "/token", &format!("{EXCHANGE}&audience=https%3A%2F%2Fse.example.org")).await;
        assert_eq!(response.status, 200, "{file}: {}", response.text);
        let body = response.json();
        assert_eq!((&body["scope"], body.get("refresh_token")), (&json!("openid storage.read:/"), None), "{file}");
        assert_eq!(body["issued_token_type"], "urn:ietf:params:oauth:token-type:jwt");
        let token = fixture.introspect(body["access_token"].as_str().unwrap()).await;
        assert_eq!((&token["sub"], &token["aud"]), (&json!(ANNA.to_string()), &json!(["https://se.example.org"])));
    }
}

#[tokio::test]
async fn other_certificates_are_rejected_with_a_reason() {
    let fixture_without_mtls = Fixture::with_user();
    register(&fixture_without_mtls, "cli", &json!({"token_endpoint_auth_method": "none"}));
    for (fixture, extra, error, reason) in [
        (fixture_with_linked_certificate("revoked.pem"), "", "invalid_request", "revoked"),
        (fixture_with_linked_certificate("limited.pem"), "", "invalid_request", "limited proxy"),
        (
            fixture_with_linked_certificate("alice.pem"),
            "&subject_token=x",
            "invalid_request",
            "subject_token must be omitted",
        ),
        (fixture_with_linked_certificate("alice.pem"), "&actor_token=x", "invalid_request", "actor_token"),
        (fixture_with_linked_certificate("alice.pem"), "&scope=email", "invalid_scope", "'email' not allowed"),
        (fixture_without_mtls, "", "invalid_request", "mtls_endpoint_aliases"),
    ] {
        let response = post(&fixture, "/token", &format!("{EXCHANGE}{extra}")).await;
        assert_eq!(response.error(), (400, error.to_owned()), "{}", response.text);
        assert!(response.text.contains(reason), "{reason}: {}", response.text);
    }
}

/// Each client is named after its token profile.
const PROFILES: [&str; 4] = ["iam", "wlcg", "aarc", "kc"];

#[tokio::test]
async fn voms_proxy_limits_groups_in_every_profile_and_in_exchange() {
    // The proxy's attribute certificate lists `/test.vo` and `/test.vo/production`.
    let fixture = fixture_with_linked_certificate("../../../../tests/voms/proxies/vomsproxy_cserver.pem");
    for (id, name, parent) in
        [(1, "test.vo", None), (2, "production", Some(1)), (3, "secretary", Some(1)), (4, "payroll", None)]
    {
        let id = GroupId([id; 16]);
        let parent = parent.map(|parent| GroupId([parent; 16]));
        let new = NewGroup { id, name: name.to_owned(), parent, ..NewGroup::default() };
        fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
        let provenance = Provenance::Administrator;
        fixture.run_operation(|tx| group::add_member(tx, &vo(), ANNA, id, None, provenance, &Caller::system()));
    }
    let scopes = "openid profile wlcg.groups entitlements storage.read:/";
    fixture.create_fts_client(&format!("{scopes} offline_access"));
    for profile in PROFILES {
        let grants = ["urn:ietf:params:oauth:grant-type:token-exchange"];
        let fields = json!({"grant_types": grants, "token_endpoint_auth_method": "none",
            "scope": format!("{profile} {scopes} wlcg.groups:/test.vo/secretary"), "allow_introspection": false});
        register(&fixture, profile, &fields);
        let form = EXCHANGE.replace("client_id=cli", &format!("client_id={profile}"));
        let extra = format!("&scope={}", scopes.replace(' ', "+"));
        let response = post(&fixture, "/token", &format!("{form}{extra}+wlcg.groups:/test.vo/secretary")).await;
        assert_eq!(response.status, 200, "{profile}: {}", response.text);
        let first = response.json();
        let subject = first["access_token"].as_str().unwrap();
        let exchange = format!("{}&subject_token={subject}", exchange_test::EXCHANGE);
        let second = fixture.post_form("/token", "fts", &exchange).await;
        assert_eq!(second.status, 200, "{profile}: {}", second.text);
        let offline_response =
            fixture.post_form("/token", "fts", &format!("{exchange}&scope=openid+offline_access")).await;
        assert_eq!(offline_response.error(), (400, "access_denied".to_owned()), "{}", offline_response.text);
        for token in [&first["access_token"], &second.json()["access_token"]] {
            let text = token.as_str().unwrap();
            let bearer = format!("Bearer {text}");
            let userinfo = fixture.call("GET", "/userinfo", &[("authorization", &bearer)], "").await;
            let all_claims = [exchange_test::decode_claims(token), userinfo.json(), fixture.introspect(text).await];
            let all_claims = json!(all_claims).to_string();
            assert!(all_claims.contains("production"), "{profile}: {all_claims}");
            let claims = all_claims.replace("wlcg.groups:/test.vo/secretary", "");
            assert!(!claims.contains("secretary") && !claims.contains("payroll"), "{profile}: {all_claims}");
        }
        let id_token = exchange_test::decode_claims(&first["id_token"]).to_string();
        assert!(!id_token.contains("secretary") && !id_token.contains("payroll"), "{profile}: {id_token}");
    }
}
