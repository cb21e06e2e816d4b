//! The command-line options for the fields of a client.

use std::path::{Path, PathBuf};

use clap::Args;
use clap::builder::{OsStringValueParser, TypedValueParser as _};
use serde::Serialize;
use serde_json::{Map, Value};

use crate::commands::declared_fields::{ClientFields, DeclaredArgs};
use crate::commands::grant_type::parse_grant_type;
use crate::commands::scope_list::parse_scopes;
use crate::error::CliError;
use crate::input::{self, serialize_repeated};
use crate::table::format_cell;

/// Client fields, named as in INDIGO IAM. An empty value unsets a field or clears a list. Lists are replaced as a
/// whole.
#[derive(Args, Serialize)]
pub(super) struct ClientFieldArgs {
    /// JSON file with any fields of INDIGO IAM's client object; - for standard input. Options override the file.
    #[arg(long, alias = "from", value_name = "FILE")]
    #[serde(skip)]
    file: Option<PathBuf>,
    /// Display name of the client.
    #[arg(long = "name", value_name = "TEXT")]
    client_name: Option<String>,
    /// All scopes of the client, separated by spaces.
    #[arg(long, value_name = "SCOPES", value_parser = parse_scopes)]
    scope: Option<String>,
    /// Grant type, such as `authorization_code` or `device_code`; can be repeated.
    #[arg(long = "grant-type", value_name = "TYPE", value_parser = parse_grant_type)]
    #[serde(serialize_with = "serialize_repeated")]
    grant_types: Vec<String>,
    /// Client authentication method: `client_secret_basic`, `client_secret_post`, `client_secret_jwt`,
    /// `private_key_jwt`, `tls_client_auth`, `self_signed_tls_client_auth`, `workload_identity` or none.
    #[arg(long = "auth-method", value_name = "METHOD")]
    token_endpoint_auth_method: Option<String>,
    /// File with the client's public keys, as PEM (from `openssl pkey -pubout`) or as a JSON Web Key Set; - for
    /// standard input. A new client then defaults to `private_key_jwt`.
    #[arg(long, value_name = "FILE", value_parser = OsStringValueParser::new().map(PathBuf::from))]
    #[serde(skip)]
    jwks: Option<PathBuf>,
    /// File with the client ID metadata document; - for standard input. Other options override it, and Woad does not
    /// fetch it from the client's URL.
    #[arg(long, value_name = "FILE")]
    #[serde(skip)]
    metadata_document: Option<PathBuf>,
    /// File with the client's SAML metadata; - for standard input. The client then uses only SAML, with the endpoints
    /// from that file.
    #[arg(long, value_name = "FILE")]
    #[serde(skip)]
    saml_metadata: Option<PathBuf>,
    /// URL from which the client's SAML metadata is fetched now and every hour. An empty value stops the refresh.
    #[arg(long, value_name = "URL")]
    saml_metadata_url: Option<String>,
    /// Entity ID of a SAML application that has no metadata.
    #[arg(long, value_name = "URI")]
    saml_entity_id: Option<String>,
    /// URL at which a SAML application that has no metadata receives responses (its assertion consumer service).
    #[arg(long, value_name = "URL")]
    saml_acs_url: Option<String>,
    /// SAML name ID format: persistent, transient, email or username. An empty value uses the format that the client
    /// requests.
    #[arg(long, value_name = "KIND")]
    saml_name_id: Option<String>,
    /// SAML attribute to send instead of the default ones, such as `memberOf=groups`; can be repeated.
    #[arg(long = "saml-attribute", value_name = "ATTRIBUTE=CLAIM")]
    #[serde(serialize_with = "serialize_repeated")]
    saml_attributes: Vec<String>,
    /// Whether to encrypt the SAML assertions for this client.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    saml_encrypt: Option<bool>,
    /// Whether a SAML request for a password sign-in also admits users who signed in another way, such as with a
    /// passkey.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    saml_minimum_context: Option<bool>,
    /// URL at which the client publishes its keys, instead of --jwks.
    #[arg(long, value_name = "URL", conflicts_with = "jwks")]
    jwks_uri: Option<String>,
    /// The only algorithm accepted for the client's assertions, such as ES256.
    #[arg(long = "assertion-alg", value_name = "ALG")]
    token_endpoint_auth_signing_alg: Option<String>,
    /// Subject DN of the client certificate. A new client then defaults to `tls_client_auth`.
    #[arg(long = "tls-subject", value_name = "DN")]
    tls_client_auth_subject_dn: Option<String>,
    /// DNS name in the client certificate, instead of the subject.
    #[arg(long = "tls-dns", value_name = "HOST")]
    tls_client_auth_san_dns: Option<String>,
    /// URI in the client certificate, instead of the subject.
    #[arg(long = "tls-uri", value_name = "URI")]
    tls_client_auth_san_uri: Option<String>,
    /// IP address in the client certificate, instead of the subject.
    #[arg(long = "tls-ip", value_name = "ADDRESS")]
    tls_client_auth_san_ip: Option<String>,
    /// Email address in the client certificate, instead of the subject.
    #[arg(long = "tls-email", value_name = "EMAIL")]
    tls_client_auth_san_email: Option<String>,
    /// Email address of a contact for the client; can be repeated.
    #[arg(long = "contact", value_name = "EMAIL")]
    #[serde(serialize_with = "serialize_repeated")]
    contacts: Vec<String>,
    /// Set to S256 to require PKCE. Public clients must always use it.
    #[arg(long = "pkce", value_name = "METHOD")]
    code_challenge_method: Option<String>,
    /// Signing algorithm for ID tokens: RS256 (which applications expect by default), ES256, PS256, HS256 (with the
    /// client secret), their longer variants, or EdDSA.
    #[arg(long = "id-token-alg", value_name = "ALG")]
    id_token_signed_response_alg: Option<String>,
    /// Signing algorithm for userinfo responses, with the same choices as for ID tokens. Without it, they are plain
    /// JSON.
    #[arg(long = "userinfo-alg", value_name = "ALG")]
    userinfo_signed_response_alg: Option<String>,
    #[command(flatten)]
    #[serde(skip)]
    declared: DeclaredArgs<ClientFields>,
}

impl ClientFieldArgs {
    pub(super) fn read_fields(&self) -> Result<Map<String, Value>, CliError> {
        let mut fields = input::merge_fields(self.file.as_deref(), self)?;
        fields.extend(self.declared.values.clone());
        if let Some(path) = &self.saml_metadata {
            fields.insert("saml_metadata".to_owned(), input::read_text(path)?.as_str().into());
        }
        if let Some(path) = &self.metadata_document {
            fields.insert("metadata_document".to_owned(), input::read_text(path)?.as_str().into());
        }
        if let Some(path) = &self.jwks {
            fields.insert("jwk".to_owned(), read_public_keys(path)?.into());
        }
        Ok(fields)
    }

    /// Returns the authentication method that the key or certificate options imply for a new client.
    pub(super) fn implied_auth_method(&self) -> Option<&'static str> {
        if self.declared.values.get("workload_issuer").is_some_and(|name| name != "") {
            return Some("workload_identity");
        }
        let certificate = [
            &self.tls_client_auth_subject_dn,
            &self.tls_client_auth_san_dns,
            &self.tls_client_auth_san_uri,
            &self.tls_client_auth_san_ip,
            &self.tls_client_auth_san_email,
        ];
        if certificate.into_iter().any(Option::is_some) {
            return Some("tls_client_auth");
        }
        (self.jwks.is_some() || self.jwks_uri.is_some()).then_some("private_key_jwt")
    }
}

impl ClientFieldArgs {
    /// Returns a hint if an update may not have the effect that these options suggest.
    pub(super) fn update_hint(&self, client: &Value) -> Option<String> {
        let method = format_cell(client, "token_endpoint_auth_method");
        match (self.token_endpoint_auth_method.as_deref(), self.implied_auth_method()) {
            (Some("client_secret_jwt"), _) => {
                Some("to sign with its secret, the client needs a new one: woadctl client rotate-secret".to_owned())
            }
            (None, Some(other)) if method == "none" || method.starts_with("client_secret") => {
                Some(format!("the client still authenticates with {method}; pass --auth-method {other} to change that"))
            }
            _ => None,
        }
    }
}

/// Reads a file of public keys. An empty path gives an empty string, which unsets the keys. A private key is rejected,
/// so that it never leaves this machine.
pub(in crate::commands) fn read_public_keys(path: &Path) -> Result<String, CliError> {
    if path.as_os_str().is_empty() {
        return Ok(String::new());
    }
    let text = input::read_text(path)?;
    if text.contains("PRIVATE KEY-----") {
        let display_path = path.display();
        let reason = format!(
            "{display_path} contains a private key; `openssl pkey -in {display_path} -pubout` prints the public key"
        );
        return Err(CliError::Usage(reason));
    }
    Ok(text.to_string())
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use serde_json::json;

    use super::*;

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        fields: ClientFieldArgs,
    }

    fn parse_fields(argv: &[&str]) -> Result<Value, CliError> {
        let line = TestCli::try_parse_from(["x"].iter().chain(argv)).unwrap();
        line.fields.read_fields().map(Value::Object)
    }

    #[test]
    fn options_map_to_fields() {
        let argv = ["--name", "a", "--grant-type", "client_credentials", "--allow-introspection", "--scope", ""];
        let expected = json!({
            "client_name": "a", "scope": "", "grant_types": ["client_credentials"], "allow_introspection": true
        });
        assert_eq!(parse_fields(&argv).unwrap(), expected);
        let uri = "--post-logout-redirect-uri";
        let argv = ["--redirect-uri", "", uri, "https://a/1", uri, "https://a/2"];
        let expected = json!({"redirect_uris": [], "post_logout_redirect_uris": ["https://a/1", "https://a/2"]});
        assert_eq!(parse_fields(&argv).unwrap(), expected);
    }

    #[test]
    fn public_keys_are_read_and_private_keys_are_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key.pem");
        let path = path.to_str().unwrap();
        std::fs::write(path, "-----BEGIN PUBLIC KEY-----\nAQ==\n-----END PUBLIC KEY-----\n").unwrap();
        assert!(parse_fields(&["--jwks", path]).unwrap()["jwk"].as_str().unwrap().contains("AQ=="));
        assert_eq!(parse_fields(&["--jwks", ""]).unwrap(), json!({"jwk": ""}));
        std::fs::write(path, "-----BEGIN EC PRIVATE KEY-----\ns3cret\n-----END EC PRIVATE KEY-----\n").unwrap();
        let text = parse_fields(&["--jwks", path]).unwrap_err().to_string();
        assert!(text.contains("-pubout") && !text.contains("s3cret"), "{text}");
    }

    #[test]
    fn options_override_the_file_and_a_bad_file_is_not_quoted() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("client.json");
        std::fs::write(&path, r#"{"client_name":"a","default_max_age":5}"#).unwrap();
        let path = path.to_str().unwrap();
        let fields = parse_fields(&["--file", path, "--name", "b"]).unwrap();
        assert_eq!(fields, json!({"client_name": "b", "default_max_age": 5}));

        std::fs::write(path, r#"{"client_secret": s3cret}"#).unwrap();
        let text = parse_fields(&["--file", path]).unwrap_err().to_string();
        assert!(text.contains("line 1") && !text.contains("s3cret"), "{text}");
    }
}
