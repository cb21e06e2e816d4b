//! Tokens in INDIGO IAM's JSON format, without their values.

use raft_store_core::{AbortError, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::RecordKey as _;
use woad_identity::clients::client::Clients;
use woad_identity::protocols::oauth::refresh::ActiveRefreshToken;
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery::endpoint_url;
use woad_identity::tokens::grant::GrantSubject;
use woad_identity::users::user::Users;

/// A refresh token. Fields that are not set are omitted.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct RefreshTokenView {
    /// The ID of the grant, which does not change when the token is rotated.
    id: String,
    scopes: Vec<String>,
    /// The expiry time, in milliseconds since the Unix epoch.
    expiration: u64,
    client_id: String,
    /// The user name of the token's subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    user_id: Option<String>,
    client: TokenClientView,
    /// Omitted if the token's subject is a service.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<TokenUserView>,
}

/// The client that holds a token.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ClientOfToken")]
struct TokenClientView {
    /// The same as `clientId`.
    id: String,
    client_id: String,
    client_name: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    contacts: Vec<String>,
    /// The client's home page.
    #[serde(rename = "$ref", skip_serializing_if = "String::is_empty")]
    url: String,
}

/// The user for whom a token was issued. The user name appears twice because INDIGO IAM releases spell the field
/// differently.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "UserOfToken")]
struct TokenUserView {
    id: String,
    #[serde(rename = "userName")]
    user_name: String,
    username: String,
    #[serde(rename = "$ref")]
    url: String,
}

impl From<&StoredRecord<Clients>> for TokenClientView {
    fn from(client: &StoredRecord<Clients>) -> Self {
        let id = client.client_id().to_string();
        Self {
            id: id.clone(),
            client_id: id,
            client_name: client.row.client_name.clone(),
            contacts: client.row.contacts.clone(),
            url: client.row.client_uri.clone(),
        }
    }
}

impl TokenUserView {
    fn new(realm: &Realm, account: &StoredRecord<Users>) -> Self {
        let id = account.id().to_string();
        let name = account.row.user_name.clone();
        Self {
            url: endpoint_url(&realm.issuer, &format!("/scim/Users/{id}")),
            id,
            user_name: name.clone(),
            username: name,
        }
    }
}

impl RefreshTokenView {
    pub(super) fn from_token(realm: &Realm, token: &ActiveRefreshToken) -> Result<Self, AbortError> {
        let grant = token.family.row.grant()?;
        let user = match &token.subject {
            GrantSubject::User(account) => Some(TokenUserView::new(realm, account)),
            GrantSubject::Client(_) => None,
        };
        Ok(Self {
            id: token.family.id().to_string(),
            scopes: grant.scopes()?.iter().map(|scope| scope.as_str().to_owned()).collect(),
            expiration: token.family.row.expires_ms,
            client_id: grant.client_id.clone(),
            user_id: user.as_ref().map(|user| user.user_name.clone()),
            client: (&token.client).into(),
            user,
        })
    }
}
