//! Tests for tokens that the realm's own key signed in a form that the realm never uses, or that were modified after
//! signing. They must be rejected even if another defence fails, such as through a leaked signing oracle or a lenient
//! parser.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE, BASE64_URL_SAFE_NO_PAD};
use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::clients::client;
use crate::clients::client::ClientPatch;
use crate::testing::{TestRealm, key_pair, new_realm, vo};
use crate::tokens::keys::TokenVerificationError;

const HEADER: &str = r#"{"kid":"es1","alg":"ES256"}"#;

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    fixture
}

fn encode(part: impl AsRef<[u8]>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(part)
}

/// Returns the claims of a valid token as text.
fn valid_claims(fixture: &TestRealm) -> String {
    let prepared = fixture.prepare_token(&fixture.authenticate_with_secret("robot").unwrap(), None, &[], None).unwrap();
    String::from_utf8(prepared.claims().to_vec()).unwrap()
}

/// Creates a signature `r ‖ s` with the realm's key, where `s` may have the low or the high form.
fn raw_signature(message: &str) -> Vec<u8> {
    let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &key_pair()[0].private_key).unwrap();
    pair.sign(&SystemRandom::new(), message.as_bytes()).unwrap().as_ref().to_vec()
}

/// Creates a validly signed token with this header and these claims. Signs repeatedly until `s` has the low form.
fn sign_token(header: &str, claims: &str) -> String {
    let message = format!("{}.{}", encode(header), encode(claims));
    loop {
        let signature = raw_signature(&message);
        if signature[32] < 0x7f {
            return format!("{message}.{}", encode(signature));
        }
    }
}

fn verification_error(fixture: &TestRealm, token: &str) -> Option<TokenVerificationError> {
    let realm = fixture.realm();
    fixture.store.with_view(|view| verify(view, &realm, &fixture.keys, token)).unwrap().err()
}

#[test]
fn token_with_unexpected_header_parameters_is_rejected() {
    let fixture = setup();
    let claims = valid_claims(&fixture);
    assert_eq!(verification_error(&fixture, &sign_token(HEADER, &claims)), None, "the signature itself is valid");
    for extra in [
        r#""b64":false"#,
        r#""crit":[]"#,
        r#""crit":["exp"]"#,
        r#""crit":["b64"],"b64":false"#,
        r#""jku":"http://127.0.0.1:1/""#,
        r#""x5u":"http://127.0.0.1:1/""#,
        r#""jwk":{"kty":"EC","crv":"P-256","x":"AA","y":"AA"}"#,
        r#""x5c":["AA"]"#,
        r#""x5t":"AA""#,
        r#""typ":"JWT""#,
        r#""typ":"AT+JWT""#,
        r#""typ":null"#,
        r#""typ":"logout+jwt""#,
        r#""cty":"JWT""#,
        r#""zip":"DEF""#,
        r#""enc":"A128GCM""#,
        r#""nonce":"x""#,
        r#""kid":"es1""#,
        r#""alg":"ES256""#,
        r#""anything":1"#,
    ] {
        let header = format!(r#"{{"kid":"es1","alg":"ES256",{extra}}}"#);
        let error = verification_error(&fixture, &sign_token(&header, &claims));
        assert!(
            matches!(error, Some(TokenVerificationError::Header | TokenVerificationError::Malformed)),
            "{extra}: {error:?}"
        );
    }
    // A key ID is only looked up by its exact value.
    for kid in ["../../dev/null", "' OR 1=1 --", r"es1\u0000", "es1 ", "ES1", "", &"k".repeat(5_000), r"\ud800"] {
        let header = format!(r#"{{"kid":"{kid}","alg":"ES256"}}"#);
        assert!(verification_error(&fixture, &sign_token(&header, &claims)).is_some(), "{kid:.40}");
    }
    for kid in ["null", "7", "[\"es1\"]", "{}"] {
        let header = format!(r#"{{"kid":{kid},"alg":"ES256"}}"#);
        assert!(verification_error(&fixture, &sign_token(&header, &claims)).is_some(), "{kid}");
    }
}

/// A time must be a whole number of seconds, or the token is rejected.
#[test]
fn times_are_whole_numbers() {
    let fixture = setup();
    let claims = valid_claims(&fixture).replace("\"iat\"", "\"nbf\":1699999000,\"iat\"");
    assert_eq!(verification_error(&fixture, &sign_token(HEADER, &claims)), None);
    for name in ["exp", "nbf", "iat"] {
        let (before, after) = claims.split_once(&format!("\"{name}\":")).unwrap();
        let after = after.trim_start_matches(|c: char| c.is_ascii_digit());
        for value in [
            "null",
            "true",
            "\"1700003600\"",
            "\"\"",
            "[]",
            "[1700003600]",
            "{}",
            "-1",
            "-0.0",
            "1.5",
            "1e3",
            "1e400",
            "1700003600.0",
            "18446744073709551616",
            "99999999999999999999999999",
            "NaN",
            "Infinity",
            "0x10",
            "01",
            "",
        ] {
            let changed = format!("{before}\"{name}\":{value}{after}");
            assert!(verification_error(&fixture, &sign_token(HEADER, &changed)).is_some(), "{name} = {value}");
        }
        for huge in ["18446744073709551615", "9007199254740993"] {
            let changed = sign_token(HEADER, &format!("{before}\"{name}\":{huge}{after}"));
            assert_eq!(fixture.is_active(&changed), name != "nbf", "{name} = {huge} does not wrap");
        }
    }
}

/// A repeated claim, null, and a value of another type are rejected.
#[test]
fn repeated_and_null_claims_are_rejected() {
    let fixture = setup();
    let claims = valid_claims(&fixture);
    let token_with_claim = |extra: &str| sign_token(HEADER, &format!("{{{extra},{}", &claims[1..]));
    assert_eq!(verification_error(&fixture, &token_with_claim(r#""more":1"#)), None);
    for extra in [
        r#""sub":"admin""#,
        r#""iss":"https://vo.example.org/""#,
        r#""exp":1900000000"#,
        r#""jti":"x""#,
        r#""scope":"scim:write""#,
        r#""client_id":"admin""#,
        r#""more":1,"more":2"#,
        r#""nbf":null"#,
        r#""aud":null"#,
        r#""aud":7"#,
        r#""aud":[7]"#,
        r#""aud":{"x":1}"#,
    ] {
        assert!(verification_error(&fixture, &token_with_claim(extra)).is_some(), "{extra}");
    }
    let scopeless = claims.replace(r#""scope":"openid""#, r#""scope":null"#);
    assert_ne!(scopeless, claims);
    assert!(verification_error(&fixture, &sign_token(HEADER, &scopeless)).is_some());
    for text in [format!("{claims} x"), format!("[{claims}]"), format!("\u{feff}{claims}"), "7".into(), String::new()] {
        assert!(verification_error(&fixture, &sign_token(HEADER, &text)).is_some(), "{text:.20}");
    }
    let deep = token_with_claim(&format!(r#""more":{}{}"#, "[".repeat(1_000), "]".repeat(1_000)));
    assert_eq!(verification_error(&fixture, &deep), Some(TokenVerificationError::Malformed));
}

/// Of all encodings of a signature, only the one that we produce is accepted.
#[test]
fn an_ecdsa_signature_has_one_form() {
    let fixture = setup();
    let token = sign_token(HEADER, &valid_claims(&fixture));
    let (message, signature) = token.rsplit_once('.').unwrap();
    let signature = BASE64_URL_SAFE_NO_PAD.decode(signature).unwrap();
    let token_with_signature = |signature: &[u8]| format!("{message}.{}", encode(signature));
    assert_eq!(verification_error(&fixture, &token_with_signature(&signature)), None);

    let der = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, &key_pair()[0].private_key).unwrap();
    let der = der.sign(&SystemRandom::new(), message.as_bytes()).unwrap();
    let (r, s) = signature.split_at(32);
    let padded = [&[0][..], r, &[0], s].concat();
    for bad in
        [der.as_ref(), &[0; 64], &[0xff; 64], &signature[..63], &[&signature[..], &[0]].concat(), &padded, r, &[]]
    {
        assert_eq!(
            verification_error(&fixture, &token_with_signature(bad)),
            Some(TokenVerificationError::Signature),
            "{} bytes",
            bad.len()
        );
    }
    // A signature whose `s` has the high form, which some implementations accept as well.
    let high = loop {
        let other = raw_signature(message);
        if other[32] > 0x80 {
            break other;
        }
    };
    assert_eq!(verification_error(&fixture, &token_with_signature(&high)), Some(TokenVerificationError::Signature));
    for _ in 0..32 {
        assert_eq!(
            verification_error(&fixture, &fixture.issue_token("robot")),
            None,
            "issued signatures always have the low form of s"
        );
    }
}

/// A token is accepted in one spelling only.
#[test]
fn token_has_only_one_accepted_encoding() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let [header, body, signature] = token.split('.').collect::<Vec<_>>().try_into().unwrap();
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(signature).unwrap();
    // 64 bytes leave four bits of the last character unused. Every other value of those bits is rejected.
    let alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    let last = alphabet.find(signature.chars().last().unwrap()).unwrap();
    for extra in 1..16 {
        let other = alphabet.as_bytes()[(last & !15) | ((last + extra) & 15)];
        let changed = format!("{header}.{body}.{}{}", &signature[..signature.len() - 1], char::from(other));
        assert!(verification_error(&fixture, &changed).is_some(), "{extra}");
    }
    let json = json!({"payload": body, "signatures": [{"protected": header, "signature": signature}]});
    let flat = json!({"payload": body, "protected": header, "signature": signature});
    for changed in [
        format!("{header}.{body}.{}", BASE64_URL_SAFE.encode(&bytes)),
        format!("{header}.{body}.{}", BASE64_STANDARD.encode([&bytes[..61], &[0xfb, 0xff, 0xfe]].concat())),
        format!("{header}=.{body}.{signature}"),
        format!("{token}."),
        format!(".{token}"),
        format!("{token}.{signature}"),
        format!("{header}.{body}..{signature}"),
        format!("{header}..{signature}"),
        format!("{header}. {body}.{signature}"),
        format!("{token}\n"),
        format!("{token}\u{200b}"),
        format!("Bearer {token}"),
        json.to_string(),
        flat.to_string(),
    ] {
        assert!(verification_error(&fixture, &changed).is_some(), "{changed:.60}");
    }
}

/// Claims are compared as a whole: another realm with the very same keys accepts none of our tokens.
#[test]
fn realms_with_the_same_key_reject_each_others_tokens() {
    let fixture = setup();
    let token = fixture.issue_token("robot");
    let create = |tx: &mut raft_store_core::Tx<'_>| {
        crate::realms::realm::create(tx, &new_realm("atlas"), key_pair(), &[7; 32], &crate::testing::root())
    };
    fixture.transact(create).unwrap();
    let atlas = crate::ids::RealmId::parse("atlas").unwrap();
    let atlas = fixture.store.with_view(|view| crate::realms::realm::get(view, &atlas)).unwrap().unwrap();
    let result = fixture.store.with_view(|view| verify(view, &atlas, &fixture.keys, &token)).unwrap();
    assert_eq!(result.unwrap_err(), TokenVerificationError::Issuer);
    let proof = client::ClientProof::Secret(crate::testing::SECRET, client::AuthMethod::ClientSecretBasic);
    let presented = client::PresentedCredentials { client_id: "robot", proof };
    let other_realm_result =
        fixture.store.with_view(|view| client::authenticate(view, &atlas.key, &presented)).unwrap();
    assert_eq!(other_realm_result.unwrap_err(), client::ClientAuthError::UnknownClient);
    // Revoking all tokens of the other realm does not revoke ours either.
    fixture.store.run(|tx| revoke_all(tx, &atlas.key, &crate::testing::root())).unwrap();
    assert!(fixture.is_active(&token));
    fixture.store.run(|tx| revoke_all(tx, &vo(), &crate::testing::root())).unwrap();
    assert!(!fixture.is_active(&token));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(512))]

    /// No text makes verification panic, and none that we did not sign passes it.
    #[test]
    fn arbitrary_text_never_verifies(
        text in prop_oneof![
            ".*",
            "[A-Za-z0-9_-]{0,80}(\\.[A-Za-z0-9_-]{0,80}){0,4}",
            "eyJraWQiOiJlczEiLCJhbGciOiJFUzI1NiJ9\\.[A-Za-z0-9_-]{0,80}\\.[A-Za-z0-9_-]{86}",
        ],
    ) {
        let fixture = shared_fixture();
        let realm = fixture.realm();
        prop_assert!(fixture.store.with_view(|view| verify(view, &realm, &fixture.keys, &text)).unwrap().is_err());
    }

    /// Changing any one character makes a token invalid.
    #[test]
    fn changed_character_invalidates_a_token(position: prop::sample::Index, other in "[A-Za-z0-9_.=+/-]") {
        let fixture = shared_fixture();
        let token = fixture.issue_token("robot");
        let offset = position.index(token.len());
        prop_assume!(token[offset..=offset] != other[..]);
        let changed = format!("{}{other}{}", &token[..offset], &token[offset + 1..]);
        prop_assert!(!fixture.is_active(&changed), "{}", offset);
    }
}

fn shared_fixture() -> &'static TestRealm {
    static FIXTURE: std::sync::OnceLock<TestRealm> = std::sync::OnceLock::new();
    FIXTURE.get_or_init(setup)
}
