//! Clients in INDIGO IAM's representation.

use raft_store_core::AbortError;
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::ClientId;
use woad_identity::clients::client::{Client, ClientObject, ClientSecret, to_object};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::protocols::oauth::device;
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery::{REGISTRATION_PATH, endpoint_url};

/// The lifetimes of a client's tokens and device codes, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TokenLifetimes {
    pub(super) access_token: u32,
    pub(super) refresh_token: u32,
    pub(super) id_token: u32,
    pub(super) device_code: u32,
}

impl TokenLifetimes {
    /// Returns the realm's defaults, which apply to clients without their own values.
    pub(super) const fn from_realm(realm: &Realm) -> Self {
        Self {
            access_token: realm.access_token_seconds,
            refresh_token: realm.refresh_token_seconds,
            id_token: realm.id_token_seconds,
            device_code: device::DEFAULT_LIFETIME_SECONDS,
        }
    }
}

/// A client. Unset fields are omitted.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct ClientView {
    #[serde(flatten)]
    client: ClientObject,
    /// Always 0: the secret never expires.
    client_secret_expires_at: u64,
    /// The URL at which a dynamically registered client is managed.
    #[serde(skip_serializing_if = "Option::is_none")]
    registration_client_uri: Option<String>,
    /// The client secret. Present only when it is new.
    #[serde(skip_serializing_if = "Option::is_none")]
    client_secret: Option<String>,
    /// The registration access token. Present only when it is new.
    #[serde(skip_serializing_if = "Option::is_none")]
    registration_access_token: Option<String>,
}

impl ClientView {
    /// Builds the view of a client, with its effective lifetimes and without its secrets.
    pub(super) fn from_client(realm: &Realm, id: &ClientId, row: &Client) -> Result<Self, AbortError> {
        let mut client = to_object(id, row)?;
        let defaults = TokenLifetimes::from_realm(realm);
        client.access_token_validity_seconds.get_or_insert(defaults.access_token);
        client.refresh_token_validity_seconds.get_or_insert(defaults.refresh_token);
        client.id_token_validity_seconds.get_or_insert(defaults.id_token);
        client.device_code_validity_seconds.get_or_insert(defaults.device_code);
        let registration_uri = || endpoint_url(&realm.issuer, &format!("{REGISTRATION_PATH}/{}", client.client_id));
        Ok(Self {
            registration_client_uri: client.dynamically_registered.then(registration_uri),
            client,
            client_secret_expires_at: 0,
            client_secret: None,
            registration_access_token: None,
        })
    }

    pub(super) fn with_secret(self, secret: &ClientSecret) -> Self {
        Self { client_secret: Some(secret.reveal().to_owned()), ..self }
    }

    pub(super) fn with_token(self, token: &OpaqueToken) -> Self {
        Self { registration_access_token: Some(token.reveal().to_owned()), ..self }
    }
}

/// A client as shown to its owner. Unset fields are omitted.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "OwnClientView")]
pub(super) struct OwnedClientView {
    client_id: String,
    client_name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    client_description: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    redirect_uris: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    post_logout_redirect_uris: Vec<String>,
    #[serde(skip_serializing_if = "String::is_empty")]
    scope: String,
    /// The creation time, in ms since 1970.
    created_at: u64,
    /// The day on which the client was last issued a token.
    #[serde(skip_serializing_if = "Option::is_none")]
    last_used: Option<String>,
    active: bool,
    up_scoping_enabled: bool,
    /// The time of the last status change, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    status_changed_on: Option<u64>,
    #[serde(skip_serializing_if = "String::is_empty")]
    status_changed_by: String,
}

impl From<ClientObject> for OwnedClientView {
    fn from(client: ClientObject) -> Self {
        Self {
            client_id: client.client_id,
            client_name: client.client_name,
            client_description: client.client_description,
            redirect_uris: client.redirect_uris,
            post_logout_redirect_uris: client.post_logout_redirect_uris,
            scope: client.scope,
            created_at: client.created_at,
            last_used: client.last_used,
            active: client.active,
            up_scoping_enabled: client.up_scoping_enabled,
            status_changed_on: client.status_changed_on,
            status_changed_by: client.status_changed_by,
        }
    }
}

/// A client in the legacy format.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "OldClientView")]
pub(super) struct LegacyClientView {
    /// The same as `clientId`.
    id: String,
    client_id: String,
    client_name: String,
    redirect_uris: Vec<String>,
    grant_types: Vec<&'static str>,
    scope: Vec<String>,
}

impl From<ClientObject> for LegacyClientView {
    fn from(client: ClientObject) -> Self {
        Self {
            id: client.client_id.clone(),
            client_id: client.client_id,
            client_name: client.client_name,
            redirect_uris: client.redirect_uris,
            grant_types: client.grant_types,
            scope: client.scope.split_whitespace().map(str::to_owned).collect(),
        }
    }
}
