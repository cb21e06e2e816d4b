//! Checks that a restored realm signs tokens that others can verify.

use std::time::Duration;

use http::header::HOST;
use jsonwebtoken::jwk::JwkSet;
use jsonwebtoken::{DecodingKey, Validation, decode, decode_header};
use reqwest::{Client, RequestBuilder, redirect, retry};
use serde_json::{Value, json};
use woad_admin_api::client::CREATE;

use crate::admin::ApiCall;
use crate::commands::backup::restored_copy::RestoredCopy;
use crate::table::{array_field, format_cell};

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// The scope of the test token. It grants nothing useful, and every realm knows it.
const SCOPE: &str = "storage.read:/restore-drill";

/// Creates a client in the copy, requests a token with it, and verifies the token as a relying party would: with only
/// the published keys.
pub(super) async fn sign_and_verify(copy: &RestoredCopy, realm: &Value) -> Result<(), String> {
    let fields = json!({ "client_name": "restore drill", "grant_types": ["client_credentials"], "scope": SCOPE });
    let body = json!({ "client": fields }).as_object().cloned().unwrap_or_default();
    let created = copy.operator.call(ApiCall::with_fields(&CREATE, &[&format_cell(realm, "id")], body)).await;
    let created = created.map_err(|failure| failure.to_string())?;
    let id = created.pointer("/client/client_id").or_else(|| created.get("client_id")).and_then(Value::as_str);
    let secret = created.get("client_secret").and_then(Value::as_str);
    let (Some(id), Some(secret)) = (id, secret) else { return Err("the new client has no secret".to_owned()) };

    let http =
        Client::builder().timeout(RESPONSE_TIMEOUT).no_proxy().redirect(redirect::Policy::none()).retry(retry::never());
    let http = http.build().map_err(|error| error.to_string())?;
    let hosts = array_field(realm, "hosts");
    let host = hosts.first().and_then(Value::as_str).ok_or("the realm has no host name")?;
    // Send the realm's host name only in the header, so that there is no DNS lookup and the request goes to the copy.
    let url = |path: &str| format!("http://{}{path}", copy.http_address);
    let form = [("grant_type", "client_credentials"), ("scope", SCOPE)];
    let issued =
        send_for_json(http.post(url("/token")).header(HOST, host).basic_auth(id, Some(secret)).form(&form)).await?;
    let keys = send_for_json(http.get(url("/jwk")).header(HOST, host)).await?;
    let token = issued.get("access_token").and_then(Value::as_str).ok_or("no access token was issued")?;
    verify_token(token, keys, &format_cell(realm, "issuer"))
}

async fn send_for_json(request: RequestBuilder) -> Result<Value, String> {
    let response = request.send().await.map_err(|error| error.to_string())?;
    let status = response.status();
    let path = response.url().path().to_owned();
    let body: Value = response.json().await.unwrap_or_default();
    if status.is_success() {
        return Ok(body);
    }
    // Never include the whole body, which might contain a secret.
    Err(format!("{path} responded with {status} {}", body.get("error_description").map_or_default(Value::to_string)))
}

fn verify_token(token: &str, keys: Value, issuer: &str) -> Result<(), String> {
    let keys: JwkSet = serde_json::from_value(keys).map_err(|_| "the published key set is invalid".to_owned())?;
    let header = decode_header(token).map_err(|error| error.to_string())?;
    let key = header.kid.as_deref().and_then(|kid| keys.find(kid)).ok_or("the token's key is not published")?;
    let key = DecodingKey::from_jwk(key).map_err(|error| error.to_string())?;
    let mut validation = Validation::new(header.alg);
    validation.validate_aud = false;
    validation.set_issuer(&[issuer]);
    let decoded = decode::<Value>(token, &key, &validation);
    decoded.map(drop).map_err(|error| format!("the token failed verification: {error}"))
}
