//! Generates the directory that Keycloak would export for a fictional realm `x`.

use std::num::NonZeroU32;

use anyhow::{Context as _, Result};
use aws_lc_rs::encoding::AsDer as _;
use aws_lc_rs::pbkdf2;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls_pki_types::PrivateKeyDer;
use rustls_pki_types::pem::PemObject as _;
use serde_json::{Value, json};
use woad_tests::{PASSWORD, TestVo};

use crate::fixture::Fixture;

pub(crate) const SECRET: &str = "the-secret-of-the-app-at-keycloak";
pub(crate) const REDIRECT_URI: &str = "https://app.example.org/back";
const SALT: &[u8] = b"salt of sixteen.";
/// The Argon2 hash of [`PASSWORD`] with [`SALT`], computed by the reference implementation.
const ARGON2_HASH: &str = "G0l16VOUQO/d0Fm1aUvARIMf/0JT5ADVc410rNQsrVM=";

pub(crate) fn id(number: u8) -> String {
    format!("dddddddd-0000-4000-8000-{number:012}")
}

/// Builds a credential. Two of its members hold JSON encoded as a string.
pub(crate) fn credential(kind: &str, secret: &Value, data: &Value) -> Value {
    json!({ "type": kind, "secretData": secret.to_string(), "credentialData": data.to_string() })
}

fn password_credential(value: &str, data: &Value) -> Value {
    credential("password", &json!({ "value": value, "salt": BASE64_STANDARD.encode(SALT) }), data)
}

/// Builds a credential for the default password, hashed with one of Keycloak's PBKDF2 variants.
pub(crate) fn pbkdf2_credential(name: &str, iterations: u32) -> Result<Value> {
    let algorithm = if name == "pbkdf2" { pbkdf2::PBKDF2_HMAC_SHA1 } else { pbkdf2::PBKDF2_HMAC_SHA256 };
    let mut hash = [0; 64];
    pbkdf2::derive(
        algorithm,
        NonZeroU32::new(iterations).context("the iteration count is zero")?,
        SALT,
        PASSWORD.as_bytes(),
        &mut hash,
    );
    Ok(password_credential(&BASE64_STANDARD.encode(hash), &json!({ "algorithm": name, "hashIterations": iterations })))
}

pub(crate) fn user(number: u8, name: &str, credentials: &[Value]) -> Value {
    json!({
        "id": id(number), "username": name, "email": format!("{name}@example.org"), "emailVerified": true, "firstName": "Test",
        "lastName": name, "enabled": true, "createdTimestamp": 1_700_000_000_000_u64, "notBefore": 0, "credentials": credentials,
        "realmRoles": ["default-roles-x"], "groups": [],
    })
}

fn users() -> Result<[Vec<Value>; 3]> {
    let parameters =
        json!({ "type": ["id"], "version": ["1.3"], "memory": ["7168"], "parallelism": ["1"], "hashLength": ["32"] });
    let argon2 = password_credential(
        ARGON2_HASH,
        &json!({ "algorithm": "argon2", "hashIterations": 5, "additionalParameters": parameters }),
    );
    let cheap = pbkdf2_credential("pbkdf2-sha256", 27_500)?;
    let mut mira = user(1, "mira", &[argon2]);
    mira["groups"] = json!(["/staff/ops"]);
    mira["attributes"] = json!({ "room": ["12"] });
    mira["federatedIdentities"] = json!([{ "identityProvider": "google", "userId": "1044" }]);
    let mut locked = user(3, "locked", std::slice::from_ref(&cheap));
    locked["enabled"] = false.into();
    let with_app = |number, name, seed, digits, encoding: Option<&str>| {
        let data = json!({ "subType": "totp", "digits": digits, "period": 30, "algorithm": "HmacSHA1", "secretEncoding": encoding });
        user(number, name, &[cheap.clone(), credential("otp", &json!({ "value": seed }), &data)])
    };
    let apps = vec![
        with_app(4, "plain", "This is a seed for t", 6, None),
        with_app(5, "encoded", "KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU", 6, Some("BASE32")),
        with_app(6, "eight", "This is a seed for t", 8, None),
    ];
    let expensive = user(
        7,
        "costly",
        &[password_credential(ARGON2_HASH, &json!({ "algorithm": "pbkdf2-sha512", "hashIterations": 5_000_000 }))],
    );
    let service =
        json!({ "id": id(8), "username": "service-account-app", "enabled": true, "serviceAccountClientId": "app" });
    Ok([vec![mira, user(2, "bert", std::slice::from_ref(&cheap)), locked], apps, vec![expensive, service]])
}

/// Returns the private signing key and the key ID that Keycloak gives it.
pub(crate) fn signing_key() -> Result<(String, String)> {
    use aws_lc_rs::signature::{KeyPair as _, RsaKeyPair};
    let der = PrivateKeyDer::from_pem_file(TestVo::test_data_dir().join("pki/user2.key.pem"))?;
    let public = RsaKeyPair::from_pkcs8(der.secret_der())?.public_key().as_der()?;
    let hash = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, public.as_ref());
    Ok((BASE64_STANDARD.encode(der.secret_der()), base64::prelude::BASE64_URL_SAFE_NO_PAD.encode(hash)))
}

pub(crate) fn realm() -> Result<Value> {
    let app = json!({
        "clientId": "app", "secret": SECRET, "enabled": true, "clientAuthenticatorType": "client-secret", "protocol": "openid-connect",
        "rootUrl": "https://app.example.org", "redirectUris": ["/back", "https://app.example.org/any/*"], "standardFlowEnabled": true,
        "serviceAccountsEnabled": true, "defaultClientScopes": ["profile", "email", "roles"], "optionalClientScopes": ["offline_access"],
    });
    let ldap = json!({
        "vendor": ["other"], "connectionUrl": ["ldaps://ldap.example.org"], "bindDn": ["cn=keycloak,dc=lab"], "bindCredential": [SECRET],
        "usersDn": ["dc=lab"], "userObjectClasses": ["inetOrgPerson"], "usernameLDAPAttribute": ["uid"], "uuidLDAPAttribute": ["entryUUID"],
    });
    Ok(json!({
        "realm": "x", "enabled": true, "accessTokenLifespan": 300,
        "roles": { "realm": [{ "name": "offline_access" }, { "name": "default-roles-x" }, { "name": "editor" }], "client": { "app": [] } },
        "groups": [{ "id": id(20), "name": "staff", "path": "/staff", "subGroups": [{ "id": id(21), "name": "ops", "path": "/staff/ops" }] }],
        "clients": [app, { "clientId": "admin-cli", "publicClient": true }, { "clientId": "wiki", "protocol": "saml" }],
        "identityProviders": [{ "alias": "google", "providerId": "google", "config": { "clientId": "ours", "clientSecret": SECRET } }],
        "components": {
            "org.keycloak.keys.KeyProvider": [
                { "name": "rsa", "providerId": "rsa-generated", "config": { "privateKey": [signing_key()?.0], "priority": ["100"], "keyUse": ["SIG"] } },
                { "name": "hmac", "providerId": "hmac-generated", "config": { "secret": [SECRET] } },
            ],
            "org.keycloak.storage.UserStorageProvider": [{ "id": id(30), "name": "Lab LDAP", "providerId": "ldap", "config": ldap }],
        },
    }))
}

/// Writes the directory `export`.
pub(crate) fn write(fixture: &Fixture) -> Result<()> {
    fixture.cluster.register_secret(SECRET);
    fixture.write_file("export/x-realm.json", realm()?.to_string())?;
    fixture.write_file("export/master-realm.json", json!({ "realm": "master" }).to_string())?;
    for (number, users) in users()?.iter().enumerate() {
        fixture.write_file(
            &format!("export/x-users-{number}.json"),
            json!({ "realm": "x", "users": users }).to_string(),
        )?;
    }
    Ok(())
}
