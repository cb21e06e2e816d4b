//! The HTTP endpoint that returns a user's groups and attributes. Woad both queries such endpoints and serves one.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read};
use serde::{Deserialize, Serialize};
use woad_identity::clients::client::{AuthMethod, AuthenticatedClient};
use woad_identity::users::access_blocker::{self, AccessMethod};
use woad_identity::{RealmId, RecordKey as _, UserId, unchecked};

/// The scope that a client needs to query Woad's endpoint.
const REQUIRED_SCOPE: &str = "scim:read";

/// A group in an endpoint response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EndpointGroup {
    /// The group's name. A name with `/` is a path in a group tree.
    pub name: String,
}

/// An endpoint's response for one user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct EndpointResponse {
    /// The user's groups.
    pub groups: Vec<EndpointGroup>,
    /// The user's attributes.
    pub authorizations: BTreeMap<String, Vec<String>>,
}

/// An error from querying Woad's endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EndpointError {
    /// The client is not allowed to query the endpoint.
    #[error("The client must be confidential, with the grant client_credentials and the scope {REQUIRED_SCOPE}")]
    NotAllowed,
    /// The user does not exist, or their access is blocked.
    #[error("There is no such active user")]
    UserNotFound,
}

/// Returns the groups and attributes of the user with this user name or ID, for an authenticated client.
///
/// # Errors
/// Inner error: see [`EndpointError`]. Outer error: when storage fails.
pub fn build_response(
    read: &dyn Read,
    realm: &RealmId,
    client: &AuthenticatedClient,
    userid: &str,
) -> Result<Result<EndpointResponse, EndpointError>, AbortError> {
    let can_read = client.record().allows_grant(woad_identity::clients::client::GrantType::ClientCredentials)
        && client.record().scopes()?.has(REQUIRED_SCOPE);
    if client.method() == AuthMethod::None || !can_read {
        return Ok(Err(EndpointError::NotAllowed));
    }
    let stored = match UserId::parse(userid) {
        Ok(id) => unchecked::user::get(read, realm, id)?,
        Err(_) => unchecked::user::find_by_name(read, realm, userid)?,
    };
    let Some(user) = stored else { return Ok(Err(EndpointError::UserNotFound)) };
    if access_blocker::find(read, &user, AccessMethod::AccessToken)?.is_some() {
        return Ok(Err(EndpointError::UserNotFound));
    }
    let groups = unchecked::group::effective_groups(read, realm, user.id())?;
    Ok(Ok(EndpointResponse {
        groups: groups.into_iter().map(|group| EndpointGroup { name: group.full_name }).collect(),
        authorizations: user
            .row
            .attributes
            .into_iter()
            .map(|attribute| (attribute.name, vec![attribute.value]))
            .collect(),
    }))
}
