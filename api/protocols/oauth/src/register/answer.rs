//! The client information response: a client as its owner sees it (RFC 7591 §3.2.1, RFC 7592 §3).

use axum::Json;
use raft_store_core::Stored;
use serde::Serialize;
use serde_json::Value;
use woad_identity::client::ClientObject;
use woad_identity::client::registration::{Fresh, Registered};
use woad_identity::discovery::{REGISTRATION_PATH, endpoint};
use woad_identity::realm::Realms;

/// INDIGO's client object plus the fields that only the RFCs define. Secrets are included only once, when they are new.
#[derive(Serialize)]
pub(super) struct Answer {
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

fn answer(realm: &Stored<Realms>, client: &ClientObject) -> Answer {
    Answer {
        jwks: serde_json::from_str(&client.jwk).ok(),
        client_id_issued_at: client.created_at / 1000,
        client_secret: None,
        client_secret_expires_at: None,
        registration_access_token: None,
        registration_client_uri: endpoint(&realm.row.issuer, &format!("{REGISTRATION_PATH}/{}", client.client_id)),
        warning: None,
        client: client.clone(),
    }
}

/// Builds the response for a client, without its secrets.
pub(super) fn shown(realm: &Stored<Realms>, client: &ClientObject) -> Json<Answer> {
    Json(answer(realm, client))
}

/// Builds the response for a newly registered client. Boolean flags are included only if they differ from their usual
/// values: `oidc-agent` cannot parse `true` and `false` here, and would lose the registration access token.
pub(super) fn made(realm: &Stored<Realms>, registered: &Registered, fresh: &Fresh) -> Json<Value> {
    let Json(answer) = after(realm, registered, fresh, true);
    // Strings, numbers and lists of them always serialise to JSON.
    let mut answer = serde_json::to_value(answer).unwrap_or_default();
    if let Value::Object(members) = &mut answer {
        members.retain(|name, value| *value != Value::Bool(matches!(&**name, "active" | "dynamically_registered")));
    }
    Json(answer)
}

/// Builds the response for a client that was just registered or updated, with its new secrets. `with_token` is set if
/// it has a new registration access token.
pub(super) fn after(realm: &Stored<Realms>, registered: &Registered, fresh: &Fresh, with_token: bool) -> Json<Answer> {
    let refused = &registered.refused_scopes;
    let warning = || format!("These scopes were omitted because only an operator can assign them to a client: {refused}");
    Json(Answer {
        client_secret: registered.with_secret.then(|| fresh.secret.reveal().to_owned()),
        client_secret_expires_at: registered.with_secret.then_some(0),
        registration_access_token: with_token.then(|| fresh.token.reveal().to_owned()),
        warning: (!refused.is_empty()).then(warning),
        ..answer(realm, &registered.client)
    })
}
