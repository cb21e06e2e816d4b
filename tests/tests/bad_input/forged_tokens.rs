use anyhow::{Context as _, Result};
use aws_lc_rs::hmac;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as B64;
use serde_json::{Value, json};

use crate::fixture::Fixture;

/// A JWT split into its parts, with the header and claims decoded.
struct JwtParts {
    header: Value,
    claims: Value,
    signing_input: String,
    signature: String,
}

impl JwtParts {
    fn parse(token: &str) -> Result<Self> {
        let (signing_input, signature) = token.rsplit_once('.').context("no signature")?;
        let (header, claims) = signing_input.split_once('.').context("no claims")?;
        let decode = |part: &str| -> Result<Value> { Ok(serde_json::from_slice(&B64.decode(part)?)?) };
        let header = decode(header)?;
        let claims = decode(claims)?;
        Ok(Self { header, claims, signing_input: signing_input.to_owned(), signature: signature.to_owned() })
    }

    fn with_header(&self, changes: &Value) -> String {
        encode_signing_input(&merge_objects(&self.header, changes), &self.claims)
    }

    fn with_claims(&self, changes: &Value) -> String {
        format!("{}.{}", encode_signing_input(&self.header, &merge_objects(&self.claims, changes)), self.signature)
    }
}

fn merge_objects(base: &Value, changes: &Value) -> Value {
    let mut merged = base.as_object().cloned().unwrap_or_default();
    merged.extend(changes.as_object().cloned().unwrap_or_default());
    Value::Object(merged)
}

fn encode_signing_input(header: &Value, claims: &Value) -> String {
    format!("{}.{}", B64.encode(header.to_string()), B64.encode(claims.to_string()))
}

fn sign_hs256(signing_input: &str, key: &[u8]) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), signing_input.as_bytes());
    format!("{signing_input}.{}", B64.encode(tag))
}

/// Returns the public key in every encoding that a verifier might mistake for an HMAC secret.
fn public_key_encodings(jwk: &Value) -> Result<Vec<Vec<u8>>> {
    let decode_member =
        |name: &str| -> Result<Vec<u8>> { Ok(B64.decode(jwk.get(name).and_then(Value::as_str).unwrap_or_default())?) };
    let x = decode_member("x")?;
    let y = decode_member("y")?;
    let point = [&[4][..], &x, &y].concat();
    Ok(vec![x, point, jwk.to_string().into_bytes(), Vec::new()])
}

/// Builds a token whose header embeds a new key, and signs it with that key.
fn sign_with_embedded_key(parts: &JwtParts) -> Result<String> {
    let random = SystemRandom::new();
    let document = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &random)?;
    let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, document.as_ref())?;
    let point = key.public_key().as_ref();
    let jwk = json!({"kty": "EC", "crv": "P-256", "x": B64.encode(&point[1..33]), "y": B64.encode(&point[33..65])});
    let signing_input =
        parts.with_header(&json!({"jwk": jwk, "jku": "https://127.0.0.1:1/jwk", "x5u": "https://127.0.0.1:1/"}));
    let signature = key.sign(&random, signing_input.as_bytes())?;
    Ok(format!("{signing_input}.{}", B64.encode(signature.as_ref())))
}

pub(crate) async fn forged_truncated_and_foreign_tokens_are_inactive(fixture: &mut Fixture) -> Result<()> {
    let https = fixture.target().https.clone();
    let token = https.obtain_token(&fixture.client).await?;
    let parts = JwtParts::parse(&token)?;
    let jwks = https.get("/jwk").await?.expect_status(200)?.json()?;
    let keys = jwks.get("keys").and_then(Value::as_array).context("no keys")?.clone();
    let jwk = keys.iter().find(|key| key.get("kid") == parts.header.get("kid")).context("the key is not published")?;
    let rsa = keys.iter().find(|key| key.get("kty") == Some(&json!("RSA"))).context("no RSA key")?;
    let foreign_client = fixture.cluster.create_client(0, &fixture.other_realm, "caller").await?;
    let foreign_token = https.with_other_host().obtain_token(&foreign_client).await?;
    let JwtParts { signing_input, signature, .. } = &parts;

    let mut table: Vec<(String, String)> = Vec::new();
    for alg in ["none", "None", "NONE", ""] {
        let unsigned = parts.with_header(&json!({"alg": alg}));
        table.push((format!("alg {alg:?}"), format!("{unsigned}.")));
        table.push((format!("alg {alg:?} and the old signature"), format!("{unsigned}.{signature}")));
    }
    for (index, key) in public_key_encodings(jwk)?.iter().enumerate() {
        table.push((
            format!("HS256 with the public key {index}"),
            sign_hs256(&parts.with_header(&json!({"alg": "HS256"})), key),
        ));
    }
    let modulus = B64.decode(rsa.get("n").and_then(Value::as_str).unwrap_or_default())?;
    let confused = parts.with_header(&json!({"alg": "HS256", "kid": rsa.get("kid")}));
    table.push(("HS256 with the RSA modulus".to_owned(), sign_hs256(&confused, &modulus)));
    for changes in [
        json!({"alg": "RS256"}),
        json!({"alg": "ES384"}),
        json!({"kid": rsa.get("kid")}),
        json!({"kid": "../../etc/passwd"}),
        json!({"kid": "' OR 1=1"}),
        json!({"kid": "k".repeat(10_000)}),
        json!({"kid": null}),
        json!({"crit": ["exp"]}),
        json!({"b64": false, "crit": ["b64"]}),
    ] {
        let name: String = format!("header {changes}").chars().take(60).collect();
        table.push((name, format!("{}.{signature}", parts.with_header(&changes))));
    }
    for changes in [json!({"exp": 9_999_999_999_u64}), json!({"sub": "other"}), json!({"scope": "iam:admin.write"})] {
        table.push((format!("claims {changes}"), parts.with_claims(&changes)));
    }
    let zero = B64.encode([0; 64]);
    let truncate = |count: usize| token.chars().take(token.len() - count).collect::<String>();
    for (name, forged) in [
        ("its own key", sign_with_embedded_key(&parts)?),
        ("another realm's", foreign_token.clone()),
        ("no signature", format!("{signing_input}.")),
        ("no third part", signing_input.clone()),
        ("a zero signature", format!("{signing_input}.{zero}")),
        ("an empty signature encoded", format!("{signing_input}.=")),
        ("padding", format!("{token}==")),
        ("a fourth part", format!("{token}.x")),
        ("five parts", format!("{token}.x.y")),
        ("one less", truncate(1)),
        ("half", truncate(token.len() / 2)),
        ("dots", "..".to_owned()),
        ("many dots", ".".repeat(5_000)),
        ("a word", "token".to_owned()),
        ("twice", format!("{token}{token}")),
        ("a space before", format!(" {token}")),
        ("a space behind", format!("{token} ")),
        ("9 KiB", format!("{token}{}", "A".repeat(9 * 1024))),
        ("60 KiB", "A".repeat(60 * 1024)),
        ("emoji", "\u{1f511}".to_owned()),
    ] {
        table.push((name.to_owned(), forged));
    }
    for (name, forged) in table {
        let response = https.introspect(&fixture.client, &forged).await?;
        fixture.check(
            &name,
            response.status == 200 && response.body == r#"{"active":false}"#,
            &format!("{} {}", response.status, response.body),
        );
        let response = https.revoke(&fixture.client, &forged).await?;
        fixture.check(
            &format!("revoke {name}"),
            response.status == 200 && response.body.is_empty(),
            &format!("{} {}", response.status, response.body),
        );
    }
    for (name, endpoint, client, token) in [
        ("the real one", &https, &fixture.client.clone(), &token),
        ("the foreign one at home", &https.with_other_host(), &foreign_client, &foreign_token),
    ] {
        let response = endpoint.introspect(client, token).await?;
        fixture.check(name, response.active() == Some(true), &response.body);
    }
    Ok(())
}

pub(crate) async fn client_revokes_only_its_own_tokens_and_introspects_only_with_permission(
    fixture: &mut Fixture,
) -> Result<()> {
    let https = fixture.target().https.clone();
    let admin = &fixture.cluster.nodes[0].admin;
    let body = json!({"client_id": "plain", "client": {
        "client_name": "no introspection", "grant_types": ["client_credentials"], "scope": "storage.read:/",
    }});
    let created = admin.post("/v1/realms/main/clients", &body).await?.expect_status(201)?.json()?;
    let secret = created.get("client_secret").and_then(Value::as_str).context("no secret")?.to_owned();
    let unprivileged_client = woad_tests::Client { id: "plain".to_owned(), secret };
    let token = https.obtain_token(&fixture.client).await?;
    let response = https.introspect(&unprivileged_client, &token).await?;
    fixture.check_response("introspection by a client that may not", &response, 403, "access_denied");
    let response = https.revoke(&unprivileged_client, &token).await?;
    fixture.check_response("another client's token", &response, 200, "");
    let response = https.introspect(&fixture.client, &token).await?;
    fixture.check("it stays active", response.active() == Some(true), &response.body);
    Ok(())
}
