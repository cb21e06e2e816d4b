//! The web service that tells a person's groups and attributes: what we read from one, and answer as one.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read};
use serde::{Deserialize, Serialize};
use woad_identity::client::{AuthMethod, AuthenticatedClient};
use woad_identity::obstacle::{self, Way};
use woad_identity::{RealmId, UserId, domain};

/// The scope that a client needs to ask us.
const SCOPE: &str = "scim:read";

/// A group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Named {
    /// Its name; with `/`, its way down a tree.
    pub name: String,
}

/// The answer about one person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Told {
    /// Their groups.
    pub groups: Vec<Named>,
    /// Their attributes.
    pub authorizations: BTreeMap<String, Vec<String>>,
}

/// Why a client is told nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTold {
    /// It may not ask.
    #[error("The client needs a secret, the grant client_credentials and the scope {SCOPE}")]
    NotAllowed,
    /// There is no such person, or they may not work.
    #[error("There is no such active user")]
    NoSuchUser,
}

/// What we tell a client of the person with this user name or id.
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
