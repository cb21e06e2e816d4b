//! The client information response: a client as its owner sees it (RFC 7591 §3.2.1, RFC 7592 §3).

use axum::Json;
use raft_store_core::StoredRecord;
use serde::Serialize;
use serde_json::Value;
use woad_identity::clients::client::ClientObject;
use woad_identity::clients::client::registration::{NewCredentials, RegisteredClient};
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::discovery::{REGISTRATION_PATH, endpoint_url};

/// INDIGO's client object plus the fields that only the RFCs define. Secrets are included only once, when they are new.
#[derive(Serialize)]
pub(super) struct ClientInformationResponse {
    #[serde(flatten)]
    client: ClientObject,
    /// The same keys as in `jwk`, as a JSON object instead of a string.
    #[serde(skip_serializing_if = "Option::is_none")]
    jwks: Option<Value>,
    /// In seconds since the Unix epoch.
    client_id_issued_at: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    client_secret: Option<String>,
    /// Zero means that the secret never expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_secret_expires_at: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    registration_access_token: Option<String>,
    registration_client_uri: String,
    /// Describes any part of the request that was not applied.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
}

fn build_response(realm: &StoredRecord<Realms>, client: &ClientObject) -> ClientInformationResponse {
    ClientInformationResponse {
        jwks: serde_json::from_str(&client.jwk).ok(),
        client_id_issued_at: client.created_at / 1000,
        client_secret: None,
        client_secret_expires_at: None,
        registration_access_token: None,
        registration_client_uri: endpoint_url(&realm.row.issuer, &format!("{REGISTRATION_PATH}/{}", client.client_id)),
        warning: None,
        client: client.clone(),
    }
}

/// Builds the response for a client, without its secrets.
pub(super) fn without_secrets(realm: &StoredRecord<Realms>, client: &ClientObject) -> Json<ClientInformationResponse> {
    Json(build_response(realm, client))
}

/// Builds the response for a newly registered client. Boolean flags are included only if they differ from their usual
/// values: `oidc-agent` cannot parse `true` and `false` here, and would lose the registration access token.
pub(super) fn for_new_client(
    realm: &StoredRecord<Realms>,
    registered: &RegisteredClient,
    credentials: &NewCredentials,
) -> Json<Value> {
    let with_token = true;
    let Json(response) = with_new_secrets(realm, registered, credentials, with_token);
    // Strings, numbers and lists of them always serialise to JSON.
    let mut response = serde_json::to_value(response).unwrap_or_default();
    if let Value::Object(fields) = &mut response {
        fields.retain(|name, value| *value != Value::Bool(matches!(&**name, "active" | "dynamically_registered")));
    }
    Json(response)
}

/// Builds the response for a client that was just registered or updated, with its new secrets. `with_token` is set if
/// it has a new registration access token.
pub(super) fn with_new_secrets(
    realm: &StoredRecord<Realms>,
    registered: &RegisteredClient,
    credentials: &NewCredentials,
    with_token: bool,
) -> Json<ClientInformationResponse> {
    let rejected_scopes = &registered.rejected_scopes;
    let format_warning =
        || format!("These scopes were omitted because only an administrator can assign them: {rejected_scopes}");
    Json(ClientInformationResponse {
        client_secret: registered.uses_secret.then(|| credentials.secret.reveal().to_owned()),
        client_secret_expires_at: registered.uses_secret.then_some(0),
        registration_access_token: with_token.then(|| credentials.token.reveal().to_owned()),
        warning: (!rejected_scopes.is_empty()).then(format_warning),
        ..build_response(realm, &registered.client)
    })
}
