//! Mock OpenID Federation entities, whose statements are hosted on one server.

use std::sync::Arc;

use anyhow::Result;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use reqwest::Url;
use serde_json::{Value, json};
use woad_tests::DocumentServer;
use woad_tests::saml::unix_now;

use crate::fixture::merge;

pub(crate) const STATEMENT_TYPE: &str = "entity-statement+jwt";

pub(crate) struct MockEntity {
    pub(crate) id: String,
    name: &'static str,
    key: EcdsaKeyPair,
    server: Arc<DocumentServer>,
}

impl MockEntity {
    /// Creates an entity with a new key. It has not published anything yet.
    pub(crate) fn new(server: &Arc<DocumentServer>, name: &'static str) -> Result<Self> {
        let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING)?;
        Ok(Self { id: server.put(&format!("/{name}"), String::new()), name, key, server: Arc::clone(server) })
    }

    pub(crate) fn jwks(&self) -> Value {
        let point = self.key.public_key().as_ref();
        let [x, y] = [&point[1..33], &point[33..]].map(|half| BASE64_URL_SAFE_NO_PAD.encode(half));
        json!({ "keys": [{ "kty": "EC", "crv": "P-256", "x": x, "y": y, "kid": self.name }] })
    }

    /// Formats the entity as a trust anchor with pinned keys, as the settings expect it.
    pub(crate) fn to_pinned_anchor(&self) -> String {
        format!("{} {:#}", self.id, self.jwks())
    }

    /// Signs a JWT as this entity. It is valid for ten minutes unless `claims` overrides that.
    pub(crate) fn sign(&self, typ: &str, claims: &Value) -> Result<String> {
        let claims =
            merge(&json!({ "iss": self.id, "iat": unix_now(), "exp": unix_now() + 600, "jti": random_id()? }), claims);
        let header = json!({ "alg": "ES256", "kid": self.name, "typ": typ });
        let input = [header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        Ok(format!("{input}.{}", BASE64_URL_SAFE_NO_PAD.encode(self.key.sign(&SystemRandom::new(), input.as_bytes())?)))
    }

    /// Builds the entity's self-signed entity configuration.
    pub(crate) fn build_configuration(&self, superiors: &[&Self], extra: &Value) -> Result<String> {
        let claims = json!({
            "sub": self.id, "jwks": self.jwks(), "authority_hints": superiors.iter().map(|superior| &superior.id).collect::<Vec<_>>(),
            "metadata": { "federation_entity": { "federation_fetch_endpoint": format!("{}/fetch", self.id) } },
        });
        self.sign(STATEMENT_TYPE, &merge(&claims, extra))
    }

    pub(crate) fn publish(&self, superiors: &[&Self], extra: &Value) -> Result<()> {
        self.server
            .put(&format!("/{}/.well-known/openid-federation", self.name), self.build_configuration(superiors, extra)?);
        Ok(())
    }

    /// Publishes a subordinate statement that the entity `id` has the keys `jwks`.
    pub(crate) fn publish_statement(&self, id: &str, jwks: &Value, extra: &Value) -> Result<()> {
        self.serve_at_fetch_endpoint(id, self.sign(STATEMENT_TYPE, &merge(&json!({ "sub": id, "jwks": jwks }), extra))?)
    }

    /// Makes the fetch endpoint return any statement when it is asked about the entity `id`.
    pub(crate) fn serve_at_fetch_endpoint(&self, id: &str, statement: String) -> Result<()> {
        let url = Url::parse_with_params(&self.id, [("sub", id)])?;
        self.server.put(&format!("/{}/fetch?{}", self.name, url.query().unwrap_or_default()), statement);
        Ok(())
    }

    pub(crate) fn publish_subordinate(&self, subordinate: &Self, extra: &Value) -> Result<()> {
        self.publish_statement(&subordinate.id, &subordinate.jwks(), extra)
    }
}

fn random_id() -> Result<String> {
    Ok(BASE64_URL_SAFE_NO_PAD.encode(aws_lc_rs::rand::generate::<[u8; 16]>(&SystemRandom::new())?.expose()))
}
