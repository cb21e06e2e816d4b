//! Sends requests to a provider, authenticated as its client.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, RSA_PKCS1_SHA256, RsaKeyPair};
use base64::Engine as _;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use http::StatusCode;
use rustls_pki_types::PrivatePkcs8KeyDer;
use rustls_pki_types::pem::PemObject as _;
use serde_json::{Map, Value, json};
use url::form_urlencoded::{Serializer, byte_serialize};
use woad_identity::text::to_single_line;
use woad_identity_sources::federation::entity_configuration;
use woad_identity_sources::{InvalidSettingError, SourceConfig, source_setting};
use zeroize::Zeroizing;

use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;

/// The lifetime of the JWTs that we sign, in seconds.
const JWT_LIFETIME_SECS: u64 = 300;

type FormParams = Vec<(&'static str, String)>;

/// Signs a JWT with these claims using our private key: RS256 or ES256, depending on the key.
fn sign_jwt(source: &SourceConfig, claims: &Value) -> Option<String> {
    if source.is_federated() {
        return entity_configuration::parse_client_key(source)?.sign("JWT", claims);
    }
    let der = PrivatePkcs8KeyDer::from_pem_slice(source.secret(source_setting::PRIVATE_KEY).as_bytes()).ok()?;
    let signing_input = |alg: &str| {
        let mut header = Map::from_iter([("alg".to_owned(), alg.into())]);
        header.extend(
            Some(source.text(source_setting::KEY_ID))
                .filter(|id| !id.is_empty())
                .map(|id| ("kid".to_owned(), id.into())),
        );
        [Value::Object(header).to_string(), claims.to_string()]
            .map(|part| BASE64_URL_SAFE_NO_PAD.encode(part))
            .join(".")
    };
    let (input, signature) = if let Ok(key) = RsaKeyPair::from_pkcs8(der.secret_pkcs8_der()) {
        let input = signing_input("RS256");
        let mut signature = vec![0; key.public_modulus_len()];
        key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), input.as_bytes(), &mut signature).ok()?;
        (input, signature)
    } else {
        let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, der.secret_pkcs8_der()).ok()?;
        let input = signing_input("ES256");
        let signature = key.sign(&SystemRandom::new(), input.as_bytes()).ok()?.as_ref().to_vec();
        (input, signature)
    };
    Some(format!("{input}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature)))
}

/// Returns the `Authorization` header and the form parameters for client authentication.
fn build_credentials(
    source: &SourceConfig,
    audience: &str,
    now_secs: u64,
) -> Result<(String, FormParams), ConnectorError> {
    let id = source.text(source_setting::CLIENT_ID);
    let secret = source.secret(source_setting::CLIENT_SECRET);
    let reason = "must be an RSA or P-256 private key in PEM (PKCS 8) format".to_owned();
    let sign = |claims| {
        sign_jwt(source, &claims).ok_or(InvalidSettingError { setting: source_setting::PRIVATE_KEY.name, reason })
    };
    let client_id = ("client_id", id.to_owned());
    let parameters = match source.text(source_setting::CLIENT_AUTH) {
        "post" => vec![client_id, ("client_secret", secret.to_owned())],
        "apple" => {
            let team = source.text(source_setting::TEAM_ID);
            let apple = source.text(source_setting::ISSUER);
            vec![
                client_id,
                (
                    "client_secret",
                    sign(json!({
                        "iss": team, "sub": id, "aud": apple,
                        "iat": now_secs, "exp": now_secs + JWT_LIFETIME_SECS
                    }))?,
                ),
            ]
        }
        "private-key" | "federation" => {
            let jti = uuid::Uuid::new_v4().to_string();
            let assertion = sign(json!({
                "iss": id, "sub": id, "aud": audience, "jti": jti,
                "iat": now_secs, "exp": now_secs + JWT_LIFETIME_SECS
            }))?;
            let kind = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer".to_owned();
            vec![client_id, ("client_assertion_type", kind), ("client_assertion", assertion)]
        }
        _ => {
            // RFC 6749 §2.3.1.
            let pair = [id, secret].map(|part| byte_serialize(part.as_bytes()).collect::<String>()).join(":");
            return Ok((format!("Basic {}", BASE64_STANDARD.encode(pair)), Vec::new()));
        }
    };
    Ok((String::new(), parameters))
}

impl SourceConnector {
    /// Checks that the client credentials can be built.
    pub(crate) fn test_credentials(&self) -> Result<(), ConnectorError> {
        build_credentials(self.source(), "", 0).map(drop)
    }

    /// Posts a form with our client credentials and parses a successful response. `audience` is used for a client
    /// assertion.
    pub(super) async fn post(
        &self,
        url: &str,
        audience: &str,
        form: &[(&str, &str)],
        now_secs: u64,
    ) -> Result<Map<String, Value>, ConnectorError> {
        let (authorization, credential_params) = build_credentials(self.source(), audience, now_secs)?;
        let authorization = Zeroizing::new(authorization);
        let form = Serializer::new(String::new()).extend_pairs(form).extend_pairs(credential_params).finish();
        let response = self
            .send_https(HttpsRequest {
                url,
                authorization: &authorization,
                form: &Zeroizing::new(form),
                client_identity_pem: "",
            })
            .await?;
        let body: Option<Map<String, Value>> = serde_json::from_slice(&response.body).ok();
        // GitHub returns errors with status 200.
        let error = body.as_ref().and_then(|body| body.get("error")?.as_str()).map(|error| to_single_line(error, 80));
        match (body, error) {
            (Some(body), None) if response.status == StatusCode::OK => Ok(body),
            (_, error) => Err(ConnectorError::BadResponse(format!(
                "{url} responded with {}: {}",
                response.status,
                error.as_deref().unwrap_or("the body is not JSON")
            ))),
        }
    }
}
