//! Session IDs by sector. With a shared `sid`, clients could match users despite pairwise subjects (OpenID Connect Core
//! §8).

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};

use super::record::get;
use crate::clients::client::Client;
use crate::clients::client::Clients;
use crate::ids::UserId;
use crate::tokens::token::pairwise;

/// Returns the `sid` by which a client knows a user's session. A client that has already received a `sid` keeps it.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn client_sid(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    user: UserId,
    sid: &str,
) -> Result<String, AbortError> {
    let (realm, id) = &client.key;
    let participants = get(read, &(realm.clone(), user))?;
    if let Some(participant) =
        participants.iter().find(|candidate| candidate.sid == sid && candidate.client == id.as_str())
    {
        return Ok(participant.client_sid().to_owned());
    }
    let sector = if client.row.saml.is_some() { format!("saml {id}") } else { client.row.pairwise_sector.clone() };
    // Nodes of release 0.3 would put the session's own `sid` into logout messages.
    if sector.is_empty() || read.level() < ClusterLevel::RELEASE_0_4 {
        return Ok(sid.to_owned());
    }
    Ok(pairwise::to_subject(read, realm, &format!("sid {sid} {sector}"), user)?.to_string())
}

/// Returns whether a client's ID tokens or SAML assertions identify the session.
#[must_use]
pub const fn receives_sid(client: &Client) -> bool {
    !client.backchannel_logout_uri.is_empty() || client.saml.is_some()
}
