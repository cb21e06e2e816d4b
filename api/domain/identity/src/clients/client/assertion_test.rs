//! Tests of client authentication by assertion, and of the metadata that it needs.

use std::sync::{Arc, OnceLock};

use aws_lc_rs::hmac;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::KeySize;
use aws_lc_rs::signature::{self, EcdsaKeyPair, Ed25519KeyPair, KeyPair as _, RsaKeyPair};
use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use raft_store_core::{Read, TxDecision};
use rcgen::{CertificateParams, KeyPair, PublicKeyData as _};
use serde_json::{Value, json};

use super::public_key::PublicKey;
use super::*;
use crate::realms::realm::{RealmPatch, SettingsPatch};
use crate::restore::testing::{begin_restore, fork_restore_point};
use crate::testing::{SECRET, START, TestRealm, id, root, vo};

const ISSUER: &str = "https://vo.example.org/";

/// One key of each type, generated once.
struct TestKeys {
    rsa: RsaKeyPair,
    p256: EcdsaKeyPair,
    p384: EcdsaKeyPair,
    p521: EcdsaKeyPair,
    ed25519: Ed25519KeyPair,
}

fn keys() -> &'static TestKeys {
    static KEYS: OnceLock<TestKeys> = OnceLock::new();
    KEYS.get_or_init(|| TestKeys {
        rsa: RsaKeyPair::generate(KeySize::Rsa2048).unwrap(),
        p256: EcdsaKeyPair::generate(&signature::ECDSA_P256_SHA256_FIXED_SIGNING).unwrap(),
        p384: EcdsaKeyPair::generate(&signature::ECDSA_P384_SHA384_FIXED_SIGNING).unwrap(),
        p521: EcdsaKeyPair::generate(&signature::ECDSA_P521_SHA512_FIXED_SIGNING).unwrap(),
        ed25519: Ed25519KeyPair::generate().unwrap(),
    })
}

fn base64url(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

/// Returns the public JWK of each key.
fn jwks() -> Vec<Value> {
    let keys = keys();
    let rsa = keys.rsa.public_key();
    let n = rsa.modulus();
    let e = rsa.exponent();
    let ec_jwk = |crv: &str, pair: &EcdsaKeyPair| {
        let point = &pair.public_key().as_ref()[1..];
        let (x, y) = point.split_at(point.len() / 2);
        json!({"kty": "EC", "crv": crv, "x": base64url(x), "y": base64url(y)})
    };
    vec![
        json!({"kty": "RSA", "n": base64url(n.big_endian_without_leading_zero()), "e": base64url(e.big_endian_without_leading_zero())}),
        ec_jwk("P-256", &keys.p256),
        ec_jwk("P-384", &keys.p384),
        ec_jwk("P-521", &keys.p521),
        json!({"kty": "OKP", "crv": "Ed25519", "x": base64url(keys.ed25519.public_key().as_ref())}),
    ]
}

pub(super) fn key_set_json() -> String {
    json!({ "keys": jwks() }).to_string()
}

fn sign_message(alg: AssertionAlg, message: &[u8]) -> Vec<u8> {
    let keys = keys();
    let random = SystemRandom::new();
    let sign_rsa = |algorithm: &'static dyn signature::RsaEncoding| {
        let mut out = vec![0; keys.rsa.public_modulus_len()];
        keys.rsa.sign(algorithm, &random, message, &mut out).unwrap();
        out
    };
    let sign_ec = |pair: &EcdsaKeyPair| pair.sign(&random, message).unwrap().as_ref().to_vec();
    let sign_hmac = |algorithm| hmac::sign(&hmac::Key::new(algorithm, SECRET.as_bytes()), message).as_ref().to_vec();
    match alg {
        AssertionAlg::Hs256 => sign_hmac(hmac::HMAC_SHA256),
        AssertionAlg::Hs384 => sign_hmac(hmac::HMAC_SHA384),
        AssertionAlg::Hs512 => sign_hmac(hmac::HMAC_SHA512),
        AssertionAlg::Rs256 => sign_rsa(&signature::RSA_PKCS1_SHA256),
        AssertionAlg::Rs384 => sign_rsa(&signature::RSA_PKCS1_SHA384),
        AssertionAlg::Rs512 => sign_rsa(&signature::RSA_PKCS1_SHA512),
        AssertionAlg::Ps256 => sign_rsa(&signature::RSA_PSS_SHA256),
        AssertionAlg::Ps384 => sign_rsa(&signature::RSA_PSS_SHA384),
        AssertionAlg::Ps512 => sign_rsa(&signature::RSA_PSS_SHA512),
        AssertionAlg::Es256 => sign_ec(&keys.p256),
        AssertionAlg::Es384 => sign_ec(&keys.p384),
        AssertionAlg::Es512 => sign_ec(&keys.p521),
        AssertionAlg::EdDsa | AssertionAlg::Ed25519 => keys.ed25519.sign(message).as_ref().to_vec(),
    }
}

/// Returns valid assertion claims with these members changed. Null removes a member.
fn claims(changes: &Value) -> String {
    let now = START.seconds();
    let mut claims = json!({
        "iss": "robot", "sub": "robot", "aud": ISSUER, "jti": "one", "iat": now, "exp": now + 300,
    });
    for (name, value) in changes.as_object().unwrap() {
        if value.is_null() {
            claims.as_object_mut().unwrap().remove(name);
        } else {
            claims[name] = value.clone();
        }
    }
    claims.to_string()
}

fn jwt(alg: AssertionAlg, header: &str, claims: &str) -> String {
    let signing = format!("{}.{}", base64url(header.as_bytes()), base64url(claims.as_bytes()));
    let signature = base64url(&sign_message(alg, signing.as_bytes()));
    format!("{signing}.{signature}")
}

fn assertion(alg: AssertionAlg, changes: &Value) -> String {
    jwt(alg, &json!({"alg": alg.name()}).to_string(), &claims(changes))
}

fn es256(changes: &Value) -> String {
    assertion(AssertionAlg::Es256, changes)
}

impl TestRealm {
    /// Authenticates with an assertion and returns the method that was used.
    fn authenticate_with_assertion(&self, text: &str) -> Result<AuthMethod, ClientAuthError> {
        let assertion = Assertion::parse(text)?;
        let presented =
            PresentedCredentials { client_id: assertion.client_id(), proof: ClientProof::Assertion(&assertion, None) };
        let realm = self.realm();
        let client = self.transact(|tx| {
            let result = authenticate_once(tx, &realm, &presented)?;
            Ok(if result.is_ok() { TxDecision::Commit(result) } else { TxDecision::NoWrite(result) })
        });
        client.map(|client| client.method())
    }

    /// Creates a fixture with a client `robot` that has a key of each type.
    pub(super) fn with_keys(fields: &Value) -> Self {
        let fixture = Self::new();
        let mut patch = json!({"token_endpoint_auth_method": "private_key_jwt", "jwk": key_set_json()});
        patch.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        fixture.add_client("robot", "openid", serde_json::from_value(patch).unwrap());
        fixture
    }

    pub(super) fn update_robot(&self, fields: Value) -> Result<Client, ClientOperationError<InvalidClientError>> {
        let realm = self.realm();
        let patch = serde_json::from_value(fields).unwrap();
        self.transact(|tx| update(tx, &realm, &id("robot"), &patch, &root()))
    }

    pub(super) fn enable_certificates(&self) {
        let settings = SettingsPatch { certificate_host: Some("vo.example.org".into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        self.transact(|tx| crate::realms::realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    }
}

#[test]
fn an_assertion_of_each_algorithm_authenticates_only_once() {
    for alg in AssertionAlg::ALL {
        let fixture = TestRealm::with_keys(&json!({"token_endpoint_auth_method": alg.method().name()}));
        let text = assertion(*alg, &json!({}));
        assert_eq!(fixture.authenticate_with_assertion(&text), Ok(alg.method()), "{alg:?}");
        assert_eq!(fixture.authenticate_with_assertion(&text), Err(AssertionError::Replayed.into()), "{alg:?}");
        assert_eq!(
            fixture.authenticate_with_assertion(&assertion(*alg, &json!({"jti": "two"}))),
            Ok(alg.method()),
            "{alg:?}"
        );
        assert!(fixture.authenticate_with_secret("robot").is_err(), "a secret is not accepted instead of an assertion");
        // An algorithm other than the registered one.
        let other = AssertionAlg::ALL.iter().find(|other| *other != alg && other.method() == alg.method()).unwrap();
        fixture.update_robot(json!({"token_endpoint_auth_signing_alg": other.name()})).unwrap();
        let third = assertion(*alg, &json!({"jti": "three"}));
        assert_eq!(fixture.authenticate_with_assertion(&third), Err(ClientAuthError::WrongMethod), "{alg:?}");
    }
}

#[test]
fn an_assertion_needs_this_audience_and_valid_times() {
    use AssertionError::{Expired, InvalidClaims, InvalidSubject, LifetimeTooLong, NotYetValid, WrongAudience};
    let fixture = TestRealm::with_keys(&json!({}));
    let now = START.seconds();
    let token = "https://vo.example.org/token";
    let long = "x".repeat(1_025);
    let table: Vec<(Value, Option<AssertionError>)> = vec![
        (json!({"aud": ISSUER}), None),
        (json!({"aud": "https://vo.example.org"}), None),
        (json!({"aud": token}), None),
        (json!({"aud": "https://vo.example.org/token/"}), None),
        (json!({"aud": [ISSUER, token]}), None),
        (json!({"aud": [ISSUER, "https://other.example"]}), Some(WrongAudience)),
        (json!({"aud": "https://other.example"}), Some(WrongAudience)),
        (json!({"aud": "https://vo.example.org.evil.example/"}), Some(WrongAudience)),
        (json!({"aud": "https://vo.example.org//"}), Some(WrongAudience)),
        (json!({"aud": "https://vo.example.org/introspect"}), Some(WrongAudience)),
        (json!({"aud": []}), Some(WrongAudience)),
        (json!({"aud": ""}), Some(WrongAudience)),
        (json!({"aud": null}), Some(InvalidClaims)),
        (json!({"aud": {"a": 1}}), Some(InvalidClaims)),
        (json!({"sub": "other"}), Some(InvalidSubject)),
        (json!({"iss": ISSUER}), Some(InvalidSubject)),
        (json!({"sub": null}), Some(InvalidClaims)),
        (json!({"jti": null}), Some(InvalidClaims)),
        (json!({"jti": ""}), Some(InvalidClaims)),
        (json!({"jti": 5}), Some(InvalidClaims)),
        (json!({"jti": long}), Some(InvalidClaims)),
        (json!({"exp": now - 59}), None),
        (json!({"exp": now - 60}), Some(Expired)),
        (json!({"exp": 0}), Some(Expired)),
        (json!({"exp": now + 3660}), None),
        (json!({"exp": now + 3661}), Some(LifetimeTooLong)),
        (json!({"exp": now + 315_360_000}), Some(LifetimeTooLong)),
        (json!({"exp": f64::from(u32::try_from(now).unwrap()) + 30.5}), None),
        (json!({"exp": null}), Some(InvalidClaims)),
        (json!({"exp": -5}), Some(InvalidClaims)),
        (json!({"exp": "2030"}), Some(InvalidClaims)),
        (json!({"exp": [now + 30]}), Some(InvalidClaims)),
        (json!({"exp": 1e300}), Some(InvalidClaims)),
        (json!({"iat": null}), None),
        (json!({"iat": now + 60}), None),
        (json!({"iat": now + 61}), Some(NotYetValid)),
        (json!({"nbf": now + 61}), Some(NotYetValid)),
        (json!({"nbf": "now"}), Some(InvalidClaims)),
    ];
    for (position, (mut changes, error)) in table.into_iter().enumerate() {
        if changes.get("jti").is_none() {
            changes["jti"] = format!("{position}").into();
        }
        let expected = error.map_or(Ok(AuthMethod::PrivateKeyJwt), |error| Err(error.into()));
        assert_eq!(fixture.authenticate_with_assertion(&es256(&changes)), expected, "{changes:.80}");
    }
    for claims in
        ["{}", "[]", "null", r#"{"exp":1e999}"#, &claims(&json!({})).replace("\"jti\"", "\"sub\":\"x\",\"jti\"")]
    {
        let text = jwt(AssertionAlg::Es256, r#"{"alg":"ES256"}"#, claims);
        assert_eq!(fixture.authenticate_with_assertion(&text), Err(InvalidClaims.into()), "{claims}");
    }
    let null = claims(&json!({})).replace(&format!("\"iat\":{now}"), "\"iat\":null");
    assert_eq!(
        fixture.authenticate_with_assertion(&jwt(AssertionAlg::Es256, r#"{"alg":"ES256"}"#, &null)),
        Err(InvalidClaims.into())
    );
}

#[test]
fn an_assertion_not_signed_by_the_clients_key_is_rejected() {
    let fixture = TestRealm::with_keys(&json!({}));
    let valid_assertion = es256(&json!({}));
    let (signing, signature) = valid_assertion.rsplit_once('.').unwrap();
    let jwt_with_header = |header: &str| jwt(AssertionAlg::Es256, header, &claims(&json!({})));
    let public = jwks()[1].to_string();
    let forge_jwt = |key: &str| {
        let signing = format!("{}.{}", base64url(br#"{"alg":"HS256"}"#), base64url(claims(&json!({})).as_bytes()));
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes()), signing.as_bytes());
        format!("{signing}.{}", base64url(tag.as_ref()))
    };
    let table: Vec<(&str, String, ClientAuthError)> = vec![
        ("no signature", format!("{signing}."), ClientAuthError::WrongKey),
        ("zeros", format!("{signing}.{}", base64url(&[0; 64])), ClientAuthError::WrongKey),
        ("cut", format!("{signing}.{}", &signature[..84]), ClientAuthError::WrongKey),
        ("another kind of key", jwt_with_header(r#"{"alg":"RS256"}"#), ClientAuthError::WrongKey),
        ("another curve", jwt_with_header(r#"{"alg":"ES384"}"#), ClientAuthError::WrongKey),
        ("the public key as a secret", forge_jwt(&public), ClientAuthError::WrongMethod),
        ("none", jwt_with_header(r#"{"alg":"none"}"#), AssertionError::UnsupportedAlgorithm.into()),
        ("nOnE", jwt_with_header(r#"{"alg":"nOnE"}"#), AssertionError::UnsupportedAlgorithm.into()),
        ("no algorithm", jwt_with_header("{}"), AssertionError::Malformed.into()),
        ("two algorithms", jwt_with_header(r#"{"alg":"RS256","alg":"ES256"}"#), AssertionError::Malformed.into()),
        ("crit", jwt_with_header(r#"{"alg":"ES256","crit":["b64"],"b64":false}"#), AssertionError::Malformed.into()),
        ("an access token", jwt_with_header(r#"{"alg":"ES256","typ":"at+jwt"}"#), AssertionError::Malformed.into()),
        ("two parts", signing.to_owned(), AssertionError::Malformed.into()),
        ("five parts", format!("{valid_assertion}.a.b"), AssertionError::Malformed.into()),
        ("padded", format!("{valid_assertion}="), AssertionError::Malformed.into()),
        ("empty", String::new(), AssertionError::Malformed.into()),
        ("9 KiB", format!("{}.{signing}.{signature}", "a".repeat(9 * 1024)), AssertionError::TooLarge.into()),
        ("an unknown client", es256(&json!({"iss": "ghost", "sub": "ghost"})), ClientAuthError::UnknownClient),
    ];
    for (name, text, error) in table {
        assert_eq!(fixture.authenticate_with_assertion(&text), Err(error), "{name}");
    }
    // References to external keys are not followed.
    let header = r#"{"alg":"ES256","jku":"https://a.example/","jwk":{"kty":"oct"},"x5u":"x","typ":"JWT"}"#;
    let text = jwt(AssertionAlg::Es256, header, &claims(&json!({})));
    assert_eq!(fixture.authenticate_with_assertion(&text), Ok(AuthMethod::PrivateKeyJwt));
}

#[test]
fn a_key_is_found_by_its_id() {
    let key_with_id = |kid: &str, key: usize| {
        let mut key = jwks()[key].clone();
        key["kid"] = kid.into();
        key
    };
    let other = json!({"kty": "EC", "crv": "P-256", "x": base64url(&[1; 32]), "y": base64url(&[2; 32])});
    let own_key = key_with_id("mine", 1);
    let unnamed = jwks()[1].clone();
    let wrong_key_error = Err(ClientAuthError::WrongKey);
    let correct = Ok(AuthMethod::PrivateKeyJwt);
    let set_alg = |mut key: Value, alg: &str| {
        key["alg"] = alg.into();
        key
    };
    let set_use = |mut key: Value, purpose: &str| {
        key["use"] = purpose.into();
        key
    };
    for (position, (keys, kid, expected)) in [
        (vec![own_key.clone()], Some("mine"), correct),
        (vec![own_key.clone()], Some("../../dev/null"), wrong_key_error),
        (vec![own_key.clone()], None, correct),
        (vec![unnamed.clone()], Some("mine"), correct),
        (vec![key_with_id("mine", 4), key_with_id("new", 1)], Some("mine"), wrong_key_error),
        (vec![other, own_key.clone()], None, correct),
        (vec![set_alg(own_key.clone(), "ES256")], None, correct),
        (vec![set_alg(own_key.clone(), "ES384"), jwks()[0].clone()], None, wrong_key_error),
        (vec![set_use(own_key, "enc"), jwks()[0].clone()], None, wrong_key_error),
    ]
    .into_iter()
    .enumerate()
    {
        let fixture = TestRealm::with_keys(&json!({"jwk": json!({"keys": keys}).to_string()}));
        let header = kid.map_or(json!({"alg": "ES256"}), |kid| json!({"alg": "ES256", "kid": kid}));
        let text = jwt(AssertionAlg::Es256, &header.to_string(), &claims(&json!({})));
        assert_eq!(fixture.authenticate_with_assertion(&text), expected, "{position}");
    }
}

#[test]
fn only_one_of_two_replicas_accepts_an_assertion() {
    let fixture = TestRealm::with_keys(&json!({}));
    let assertion = Assertion::parse(&es256(&json!({}))).unwrap();
    let presented = PresentedCredentials { client_id: "robot", proof: ClientProof::Assertion(&assertion, None) };
    let realm = fixture.realm();
    let use_assertion =
        |tx: &mut raft_store_core::Tx<'_>| Ok(TxDecision::Commit(authenticate_once(tx, &realm, &presented)?.unwrap()));
    assert!(
        fixture.has_conflict(use_assertion, use_assertion),
        "the second transaction is retried and finds the assertion used"
    );
    let result = fixture.store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap();
    assert_eq!(
        result,
        Err(ClientAuthError::AssertionNotAccepted),
        "a read-only check cannot record the assertion's use"
    );
}

/// The record is deleted when the assertion expires, and not earlier.
#[test]
fn an_assertion_is_remembered_until_it_expires() {
    let fixture = TestRealm::with_keys(&json!({}));
    let text = es256(&json!({}));
    fixture.authenticate_with_assertion(&text).unwrap();
    fixture.advance_seconds(300 + 59);
    assert_eq!(fixture.authenticate_with_assertion(&text), Err(AssertionError::Replayed.into()));
    fixture.advance_seconds(1);
    assert_eq!(fixture.authenticate_with_assertion(&text), Err(AssertionError::Expired.into()));
}

#[test]
fn an_assertion_cannot_be_replayed_after_a_restore() {
    let old = TestRealm::with_keys(&json!({}));
    old.advance_seconds(10);
    let at_the_point = fork_restore_point(&old);
    let text = es256(&json!({}));
    old.authenticate_with_assertion(&text).unwrap();
    let new = begin_restore(&at_the_point, 1);
    let forgotten = Err(AssertionError::BeforeRestore.into());
    assert_eq!(new.authenticate_with_assertion(&text), forgotten);
    assert_eq!(
        new.authenticate_with_assertion(&es256(&json!({"iat": null}))),
        forgotten,
        "the assertion's issue time is unknown"
    );
    let now = new.store.with_view(|view| Ok(view.now())).unwrap().seconds();
    assert!(new.authenticate_with_assertion(&es256(&json!({"iat": now}))).is_ok());
}

#[test]
fn keys_are_accepted_in_pem_and_jwk_form() {
    let fixture = TestRealm::new();
    let to_pem = |label: &str, der: &[u8]| {
        format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", BASE64_STANDARD.encode(der))
    };
    let pair = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let certificate = CertificateParams::default().self_signed(&pair).unwrap();
    let public = to_pem("PUBLIC KEY", &pair.subject_public_key_info());
    for keys in [public.clone(), certificate.pem(), format!("{public}\n{}", certificate.pem()), key_set_json()] {
        fixture.add_client("robot", "openid", ClientPatch { jwk: Some(keys.clone()), ..ClientPatch::default() });
        let stored = fixture.update_robot(json!({"token_endpoint_auth_method": "private_key_jwt"})).unwrap().jwk;
        assert!(KeySet::parse(&stored).is_ok(), "{stored}");
        assert!(!keys.starts_with("---") || stored.starts_with(r#"{"keys":[{"kty":"EC","crv":"P-256""#), "{stored}");
        fixture.transact(|tx| delete(tx, &vo(), &id("robot"), &root())).unwrap();
    }
    for (bad, reason) in [
        (to_pem("PRIVATE KEY", &pair.serialize_der()), "must contain only public keys"),
        (to_pem("RSA PUBLIC KEY", b"x"), "must be a JSON Web Key Set, or public keys or certificates in PEM"),
        (
            "-----BEGIN PUBLIC KEY-----\n".to_owned(),
            "must be a JSON Web Key Set, or public keys or certificates in PEM",
        ),
    ] {
        let fields = json!({"client_name": "robot", "grant_types": ["client_credentials"], "jwk": bad});
        match fixture.create_client("robot", serde_json::from_value(fields).unwrap()) {
            Err(CreateClientError::Invalid(error)) => {
                assert_eq!((error.field, error.reason), ("jwk", reason), "{bad:.40}");
            }
            other => panic!("{bad:.40}: {other:?}"),
        }
    }
}

/// Covers keys that are weak, oversized or missing.
#[test]
fn unusable_keys_are_rejected() {
    let rsa_jwk = |bytes: usize, e: &[u8]| json!({"kty": "RSA", "n": base64url(&vec![0xff; bytes]), "e": base64url(e)});
    for key in [
        rsa_jwk(128, &[1, 0, 1]),
        rsa_jwk(2048, &[1, 0, 1]),
        rsa_jwk(256, &[1]),
        rsa_jwk(256, &[2]),
        rsa_jwk(256, &[1, 0, 0, 0, 0, 0, 0, 0, 1]),
        json!({"kty": "RSA", "n": 5, "e": "AQAB"}),
        json!({"kty": "EC", "crv": "P-256", "x": base64url(&[1; 32]), "y": base64url(&[1; 32])}),
        json!({"kty": "EC", "crv": "P-256", "x": base64url(&[1; 33]), "y": base64url(&[1; 32])}),
        json!({"kty": "EC", "crv": "secp256k1", "x": base64url(&[1; 32]), "y": base64url(&[1; 32])}),
        json!({"kty": "OKP", "crv": "X25519", "x": base64url(&[1; 32])}),
    ] {
        assert!(PublicKey::from_jwk(key.as_object().unwrap()).is_err(), "{key:.80}");
        assert_eq!(KeySet::parse(&key.to_string()), Err(KeySetError::NoSigningKey), "{key:.80}");
    }
    let oversized_key_set = json!({"keys": vec![jwks()[1].clone(); 33]}).to_string();
    assert_eq!(KeySet::parse(&oversized_key_set), Err(KeySetError::TooManyKeys));
}

#[test]
fn an_authentication_method_requires_its_credentials() {
    let fixture = TestRealm::with_keys(&json!({}));
    let rejected_field = |fields: Value| match fixture.update_robot(fields.clone()) {
        Err(ClientOperationError::Other(invalid)) => invalid.field,
        other => panic!("{fields}: {other:?}"),
    };
    let method = "token_endpoint_auth_method";
    assert_eq!(rejected_field(json!({"jwk": ""})), method);
    assert_eq!(rejected_field(json!({"jwk": r#"{"keys":[]}"#})), "jwk");
    assert_eq!(rejected_field(json!({method: "tls_client_auth"})), method);
    assert_eq!(
        rejected_field(json!({method: "tls_client_auth", "tls_client_auth_san_dns": "a.example"})),
        method,
        "the realm has no certificate host"
    );
    fixture.enable_certificates();
    assert_eq!(rejected_field(json!({"tls_client_auth_subject_dn": "x"})), "tls_client_auth_subject_dn");
    assert_eq!(rejected_field(json!({"tls_client_auth_san_ip": "x"})), "tls_client_auth_san_ip");
    let conflicting_metadata = json!({"tls_client_auth_subject_dn": "CN=a", "tls_client_auth_san_dns": "a.example"});
    assert_eq!(rejected_field(conflicting_metadata), "tls_client_auth_san_dns");
    let alg = "token_endpoint_auth_signing_alg";
    for name in ["none", "HS256", "es256"] {
        assert_eq!(rejected_field(json!({alg: name})), alg, "{name}");
    }
    // Each key source, and each certificate name, replaces the previous one.
    let row = fixture.update_robot(json!({alg: "ES256", "jwks_uri": "https://a.example/jwks"})).unwrap();
    assert_eq!((row.jwk.as_str(), row.assertion_alg().unwrap()), ("", Some(AssertionAlg::Es256)));
    let row = fixture.update_robot(json!({method: "tls_client_auth", "tls_client_auth_san_dns": "A.example"})).unwrap();
    assert_eq!(row.assertion_alg().unwrap(), None, "the new method uses no assertions");
    assert_eq!(row.certificate_name().unwrap(), Some((CertificateName::Dns, "a.example")));
    let row = fixture.update_robot(json!({"tls_client_auth_subject_dn": "/C=IT/CN=a"})).unwrap();
    assert_eq!(row.certificate_name().unwrap(), Some((CertificateName::Subject, "CN=a,C=IT")));
    let displayed = serde_json::to_value(to_object(&id("robot"), &row).unwrap()).unwrap();
    assert_eq!(displayed["tls_client_auth_subject_dn"], "CN=a,C=IT");
    assert!(displayed.get("tls_client_auth_san_dns").is_none());
    let events = fixture.events();
    assert_eq!(
        events.last().unwrap()["changes"]["tls_client_auth_subject_dn"],
        "CN=a,C=IT",
        "the change is in the audit log"
    );
}

#[test]
fn fetched_keys_are_valid_only_for_the_uri_they_came_from() {
    let fixture = TestRealm::with_keys(&json!({"jwk": "", "jwks_uri": "https://a.example/jwks"}));
    let keys = Arc::new(KeySet::parse(&key_set_json()).unwrap());
    let realm = fixture.realm();
    let auth_method = fixture.store.with_view(|view| load_auth_method(view, &vo(), "robot")).unwrap().unwrap();
    assert_eq!(auth_method.jwks_uri.as_deref(), Some("https://a.example/jwks"));
    let text = es256(&json!({}));
    let assertion = Assertion::parse(&text).unwrap();
    let is_accepted = |uri: Option<&str>| {
        let fetched = uri.map(|uri| FetchedKeys { uri: uri.into(), keys: Arc::clone(&keys) });
        let presented =
            PresentedCredentials { client_id: "robot", proof: ClientProof::Assertion(&assertion, fetched.as_ref()) };
        fixture.transact(|tx| Ok(TxDecision::NoWrite(authenticate_once(tx, &realm, &presented)?))).is_ok()
    };
    assert!(is_accepted(Some("https://a.example/jwks")));
    assert!(!is_accepted(Some("https://b.example/jwks")) && !is_accepted(None));
}
