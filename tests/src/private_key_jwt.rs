//! An OAuth client that authenticates with a private key instead of a secret.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use rcgen::{KeyPair, PKCS_ED25519, SigningKey as _};
use serde_json::{Value, json};

use crate::admin_client::AdminClient;
use crate::endpoint::HttpsEndpoint;
use crate::realm::Realm;
use crate::response::HttpResponse;

const ASSERTION_LIFETIME_SECONDS: u64 = 600;

/// A client that authenticates with `private_key_jwt`.
#[derive(Clone, Debug)]
pub struct PrivateKeyJwtClient {
    /// The client ID.
    pub id: String,
    issuer: String,
    key: Arc<KeyPair>,
}

impl PrivateKeyJwtClient {
    /// Generates a key pair and registers a client with the public key.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create(admin: &AdminClient, realm: &Realm, id: &str) -> Result<Self> {
        let key = KeyPair::generate_for(&PKCS_ED25519)?;
        let mut body = Realm::client_body(id);
        let client = body.get_mut("client").and_then(Value::as_object_mut).context("no client")?;
        client.insert("token_endpoint_auth_method".to_owned(), "private_key_jwt".into());
        client.insert("jwk".to_owned(), key.public_key_pem().into());
        realm.create_client_from(admin, &body).await?;
        Ok(Self { id: id.to_owned(), issuer: realm.issuer.clone(), key: Arc::new(key) })
    }

    /// Signs a client assertion. `jti` distinguishes it from all earlier assertions.
    ///
    /// # Errors
    /// When signing fails.
    pub fn sign_assertion(&self, jti: &str) -> Result<String> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs();
        let claims = json!({
            "iss": self.id, "sub": self.id, "aud": self.issuer, "jti": jti, "iat": now, "exp": now + ASSERTION_LIFETIME_SECONDS,
        });
        self.sign(&json!({"alg": "EdDSA"}), &claims)
    }

    /// Signs a DPoP proof for the token endpoint (RFC 9449).
    ///
    /// # Errors
    /// When reading the clock or signing fails.
    pub fn sign_dpop_proof(&self, jti: &str) -> Result<String> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs();
        let jwk =
            json!({"kty": "OKP", "crv": "Ed25519", "x": BASE64_URL_SAFE_NO_PAD.encode(self.key.public_key_raw())});
        let htu = format!("{}/token", self.issuer.trim_end_matches('/'));
        let claims = json!({"jti": jti, "htm": "POST", "htu": htu, "iat": now});
        self.sign(&json!({"typ": "dpop+jwt", "alg": "EdDSA", "jwk": jwk}), &claims)
    }

    fn sign(&self, header: &Value, claims: &Value) -> Result<String> {
        let encode = |part: String| BASE64_URL_SAFE_NO_PAD.encode(part);
        let signing_input = format!("{}.{}", encode(header.to_string()), encode(claims.to_string()));
        let signature = BASE64_URL_SAFE_NO_PAD.encode(self.key.sign(signing_input.as_bytes())?);
        Ok(format!("{signing_input}.{signature}"))
    }

    /// Builds the form of a token request with a client assertion.
    #[must_use]
    pub const fn token_form(assertion: &str) -> [(&str, &str); 3] {
        [
            ("grant_type", "client_credentials"),
            ("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"),
            ("client_assertion", assertion),
        ]
    }

    /// Sends a token request with a client assertion.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn request_token(&self, endpoint: &HttpsEndpoint, assertion: &str) -> Result<HttpResponse> {
        endpoint.post_form("/token", &Self::token_form(assertion)).await
    }
}
