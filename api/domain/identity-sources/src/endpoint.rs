//! The HTTP endpoint that returns a user's groups and attributes. Woad both queries such endpoints and serves one.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read};
use serde::{Deserialize, Serialize};
use woad_identity::client::{AuthMethod, AuthenticatedClient};
use woad_identity::obstacle::{self, Way};
use woad_identity::{RealmId, UserId, domain};

/// The scope that a client needs to query Woad's endpoint.
const SCOPE: &str = "scim:read";

/// A group in an endpoint response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Named {
    /// The group's name. A name with `/` is a path in a group tree.
    pub name: String,
}

/// An endpoint's response for one user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Told {
    /// The user's groups.
    pub groups: Vec<Named>,
    /// The user's attributes.
    pub authorizations: BTreeMap<String, Vec<String>>,
}

/// An error from querying Woad's endpoint.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTold {
    /// The client is not allowed to query the endpoint.
    #[error("The client needs a secret, the grant client_credentials and the scope {SCOPE}")]
    NotAllowed,
    /// The user does not exist, or their access is blocked.
    #[error("There is no such active user")]
    NoSuchUser,
}

/// Returns the groups and attributes of the user with this user name or ID, for an authenticated client.
///
/// # Errors
/// Inner: see [`NotTold`]. Outer: when storage fails.
pub fn tell(
    read: &impl Read,
    realm: &RealmId,
    client: &AuthenticatedClient,
    userid: &str,
) -> Result<Result<Told, NotTold>, Abort> {
    let may_read = client.record().may_use(woad_identity::client::GrantType::ClientCredentials)
        && client.record().scopes()?.has(SCOPE);
    if client.method() == AuthMethod::None || !may_read {
        return Ok(Err(NotTold::NotAllowed));
    }
    let found = match UserId::parse(userid) {
        Ok(id) => domain::user::get(read, realm, id)?,
        Err(_) => domain::user::by_name(read, realm, userid)?,
    };
    let Some(person) = found else { return Ok(Err(NotTold::NoSuchUser)) };
    if obstacle::between(read, &person, Way::AccessToken)?.is_some() {
        return Ok(Err(NotTold::NoSuchUser));
    }
    let groups = domain::group::groups_of(read, realm, person.key.1)?;
    Ok(Ok(Told {
        groups: groups.into_iter().map(|group| Named { name: group.full_name }).collect(),
        authorizations: person.row.attributes.into_iter().map(|one| (one.name, vec![one.value])).collect(),
    }))
}
