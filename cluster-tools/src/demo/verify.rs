//! Verifies tokens as a relying party would, using only the published keys.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use jsonwebtoken::jwk::JwkSet;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use serde::Deserialize;
use serde_json::Value;

use super::error::DemoError;
use super::oauth::SCOPE;
use super::steps::DemoCredentials;

/// The audience of a WLCG token that has no specific audience.
const ANY_AUDIENCE: &str = "https://wlcg.cern.ch/jwt/v1/any";
/// The version of the WLCG profile.
const WLCG_VERSION: &str = "1.0";
/// Allowed clock skew in seconds. The nodes share this machine's clock, so a larger difference means that the token is
/// wrong.
const CLOCK_SKEW_SECONDS: u64 = 5;
/// The maximum lifetime of an access token in the WLCG profile, in seconds.
const MAX_LIFETIME_SECONDS: u64 = 6 * 3600;

/// Verifies tokens against the expected issuer, keys and audience.
#[derive(Clone)]
pub(super) struct TokenVerifier {
    keys: JwkSet,
    issuer: String,
    client_id: String,
}

#[derive(Deserialize)]
struct Claims {
    #[serde(rename = "wlcg.ver")]
    wlcg_ver: String,
    sub: String,
    client_id: String,
    scope: String,
    jti: String,
    iat: u64,
    nbf: u64,
    exp: u64,
}

/// Details of a verified token, for the demo's output.
pub(super) struct VerifiedToken {
    pub(super) alg: &'static str,
    pub(super) kid: String,
    pub(super) lifetime_seconds: u64,
}

impl TokenVerifier {
    /// Creates a verifier from a published JWK set.
    pub(super) fn new(keys: Value, credentials: &DemoCredentials) -> Result<Self, DemoError> {
        let invalid_key_set = |_| DemoError::CheckFailed("the published key set is not a valid JWK set".to_owned());
        let keys: JwkSet = serde_json::from_value(keys).map_err(invalid_key_set)?;
        Ok(Self { keys, issuer: credentials.issuer.clone(), client_id: credentials.client_id.clone() })
    }

    /// Returns the number of keys.
    pub(super) fn key_count(&self) -> usize {
        self.keys.keys.len()
    }

    /// Verifies a token that a node has just issued.
    pub(super) fn verify(&self, number: u8, token: &str) -> Result<VerifiedToken, DemoError> {
        self.verify_with_age(number, token, Duration::ZERO)
    }

    /// Verifies a token that a node issued `age` ago.
    pub(super) fn verify_with_age(&self, number: u8, token: &str, age: Duration) -> Result<VerifiedToken, DemoError> {
        self.check(token, age).map_err(|reason| DemoError::InvalidToken { number, reason })
    }

    fn check(&self, token: &str, age: Duration) -> Result<VerifiedToken, String> {
        let header = decode_header(token).map_err(|error| error.to_string())?;
        let alg = match header.alg {
            Algorithm::ES256 => "ES256",
            Algorithm::RS256 => "RS256",
            other => return Err(format!("signed with {other:?}")),
        };
        let kid = header.kid.ok_or("its header has no key ID")?;
        let key = self.keys.find(&kid).ok_or("its key is not in the published key set")?;
        let key = DecodingKey::from_jwk(key).map_err(|error| error.to_string())?;
        let mut validation = Validation::new(header.alg);
        validation.set_required_spec_claims(&["exp", "nbf", "iss", "aud", "sub"]);
        validation.validate_nbf = true;
        validation.leeway = CLOCK_SKEW_SECONDS;
        validation.set_issuer(&[&self.issuer]);
        validation.set_audience(&[ANY_AUDIENCE]);
        let claims = decode::<Claims>(token, &key, &validation).map_err(|error| error.to_string())?.claims;

        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_err(|error| error.to_string())?.as_secs();
        let lifetime = claims.exp.saturating_sub(claims.iat);
        let checks = [
            (claims.wlcg_ver == WLCG_VERSION, "wlcg.ver"),
            (claims.sub == self.client_id, "sub"),
            (claims.client_id == self.client_id, "client_id"),
            (claims.scope == SCOPE, "scope"),
            (!claims.jti.is_empty(), "jti"),
            (claims.iat.abs_diff(now.saturating_sub(age.as_secs())) <= CLOCK_SKEW_SECONDS, "iat"),
            (claims.nbf <= claims.iat, "nbf"),
            ((1..=MAX_LIFETIME_SECONDS).contains(&lifetime), "exp"),
        ];
        match checks.into_iter().find(|(passed, _)| !passed) {
            Some((_, claim)) => Err(format!("its claim {claim} has an unexpected value")),
            None => Ok(VerifiedToken { alg, kid, lifetime_seconds: lifetime }),
        }
    }
}

#[cfg(test)]
mod tests {
    use jsonwebtoken::{EncodingKey, Header, encode};
    use rcgen::{KeyPair, PublicKeyData as _};
    use serde_json::json;

    use super::*;

    fn base64url(bytes: &[u8]) -> String {
        const ALPHABET: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        let mut out = String::new();
        for chunk in bytes.chunks(3) {
            let group = chunk.iter().fold(0u32, |group, byte| group << 8 | u32::from(*byte)) << (8 * (3 - chunk.len()));
            for index in 0..=chunk.len() {
                out.push(char::from(ALPHABET[(group >> (18 - 6 * index)) as usize & 63]));
            }
        }
        out
    }

    struct TestIssuer {
        key: KeyPair,
        verifier: TokenVerifier,
    }

    impl TestIssuer {
        fn new() -> Self {
            let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
            let point = key.der_bytes();
            let x = base64url(&point[1..33]);
            let y = base64url(&point[33..]);
            let jwk = json!({"keys": [{"kty": "EC", "crv": "P-256", "kid": "k", "alg": "ES256", "x": x, "y": y}]});
            let credentials = DemoCredentials {
                realm: "demo".to_owned(),
                issuer: "https://127.0.0.1:1/".to_owned(),
                client_id: "c".to_owned(),
                secret: String::new(),
            };
            Self { key, verifier: TokenVerifier::new(jwk, &credentials).unwrap() }
        }

        fn claims() -> Value {
            let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs();
            json!({
                "wlcg.ver": "1.0", "sub": "c", "client_id": "c", "scope": SCOPE, "jti": "j", "iss": "https://127.0.0.1:1/",
                "aud": ANY_AUDIENCE, "iat": now, "nbf": now - 60, "exp": now + 3600
            })
        }

        fn sign(&self, claims: &Value) -> String {
            let header = Header { kid: Some("k".to_owned()), ..Header::new(Algorithm::ES256) };
            encode(&header, claims, &EncodingKey::from_ec_der(&self.key.serialize_der())).unwrap()
        }
    }

    #[test]
    fn valid_token_verifies() {
        let issuer = TestIssuer::new();
        let verified = issuer.verifier.verify(1, &issuer.sign(&TestIssuer::claims())).unwrap();
        assert_eq!((verified.alg, verified.lifetime_seconds), ("ES256", 3600));
    }

    #[test]
    fn older_token_verifies_given_its_age() {
        let issuer = TestIssuer::new();
        let mut claims = TestIssuer::claims();
        claims["iat"] = json!(claims["iat"].as_u64().unwrap() - 30);
        let token = issuer.sign(&claims);
        assert!(issuer.verifier.verify(1, &token).is_err());
        assert!(issuer.verifier.verify_with_age(1, &token, Duration::from_secs(30)).is_ok());
    }

    #[test]
    fn token_with_one_wrong_claim_is_rejected() {
        let issuer = TestIssuer::new();
        for (claim, wrong_value) in [
            ("wlcg.ver", json!("2.0")),
            ("sub", json!("other")),
            ("client_id", json!("other")),
            ("scope", json!("storage.read:/")),
            ("iss", json!("https://127.0.0.1:1")),
            ("aud", json!("other")),
            ("iat", json!(1)),
            ("exp", json!(1)),
            ("exp", json!(u32::MAX)),
            ("nbf", json!(u32::MAX)),
            ("jti", json!("")),
        ] {
            let mut claims = TestIssuer::claims();
            claims[claim] = wrong_value.clone();
            assert!(issuer.verifier.verify(1, &issuer.sign(&claims)).is_err(), "{claim} = {wrong_value}");
        }
    }

    #[test]
    fn a_foreign_or_forged_signature_does_not_verify() {
        let issuer = TestIssuer::new();
        let other = TestIssuer::new();
        assert!(issuer.verifier.verify(1, &other.sign(&TestIssuer::claims())).is_err());
        let token = issuer.sign(&TestIssuer::claims());
        let unsigned = &token[..=token.rfind('.').unwrap()];
        assert!(issuer.verifier.verify(1, unsigned).is_err());
        assert!(issuer.verifier.verify(1, "x").is_err());
    }
}
