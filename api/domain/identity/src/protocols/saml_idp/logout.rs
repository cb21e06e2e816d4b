//! Single logout between Woad and SAML applications.
//!
//! An application with a SOAP endpoint is notified by [back-channel logout](crate::authentication::backchannel_logout) like any client,
//! however the session ends. The others can only be reached through the browser of a user who signs out, which visits
//! them in a [`LogoutRound`].

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde::{Deserialize, Serialize};
use woad_saml::{LocalIdp, LogoutRequest, NameId, ReceivedMessage, SamlError};

use super::provider::load_provider;
use super::request::{MAX_RELAY_STATE_BYTES, SamlRequestError, find_sender};
use crate::access::Caller;
use crate::authentication::backchannel_logout;
use crate::authentication::continuation::{self, ContinuationKind};
use crate::authentication::session::{self, LiveSession};
use crate::clients::client::{self, Clients};
use crate::events::outbox::LogoutContent;
use crate::ids::{ClientId, RealmId, UserId};
use crate::protocols::oauth::authorize::REQUEST_LIFETIME;
use crate::realms::realm::{self, Realms};
use crate::text::hex;
use crate::tokens::token::pairwise;
use crate::{RecordKey as _, TxResult, fail};

/// Maximum size of a round in bytes. It is carried in a cookie, which holds 4,096 bytes after encoding, so beyond about
/// a dozen applications the earliest are not notified.
const MAX_ROUND_BYTES: usize = 2800;

/// Builds the session index that an application sees: the session's `sid` and the user's ID, encrypted separately for
/// each session and application. The session can thus be found without a cookie, and the index reveals nothing about
/// the user.
pub(super) fn build_session_index(
    read: &dyn Read,
    user_key: &(RealmId, UserId),
    client: &str,
    sid: &str,
) -> Result<String, AbortError> {
    // Shibboleth's service provider cannot find a session whose index contains a dot.
    Ok(format!("{sid}_{}", pairwise::to_subject(read, &user_key.0, &session_sector(client, sid), user_key.1)?))
}

fn session_sector(client: &str, sid: &str) -> String {
    format!("saml {client} {sid}")
}

fn find_client(read: &dyn Read, realm: &RealmId, client: &str) -> Result<Option<StoredRecord<Clients>>, AbortError> {
    ClientId::parse(client).map_or(Ok(None), |id| client::get(read, realm, &id))
}

/// Builds the body of one attempt to deliver this logout message by SOAP. Returns `None` if the client was deleted or
/// its logout URL has changed.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn build_soap_request(
    read: &dyn Read,
    realm: &str,
    logout: &LogoutContent,
    random: [u8; 16],
) -> Result<Option<String>, AbortError> {
    let (Ok(realm), Ok(user), Some(name)) = (RealmId::parse(realm), UserId::parse(&logout.user), &logout.name_id)
    else {
        return Ok(None);
    };
    let client =
        find_client(read, &realm, &logout.client)?.filter(|client| client.row.backchannel_logout_uri == logout.url);
    let idp = realm::get(read, &realm)?.map(|realm| load_provider(read, &realm)).transpose()?.flatten();
    let (Some(idp), Some(saml)) = (idp, client.and_then(|client| client.row.saml)) else { return Ok(None) };
    let index = build_session_index(read, &(realm, user), &logout.client, &logout.sid)?;
    let id = format!("_{}", hex(random));
    Ok(idp
        .single_logout(&saml.service_provider)
        .build_soap_request(&logout.url, name, &index, &id, read.now().seconds())
        .ok())
}

/// The destination of the browser at the end of a round.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum LogoutDestination {
    /// A URL.
    At(String),
    /// The client that requested the logout, with the ID of its request and its relay state.
    #[serde(rename = "Answer")]
    Response(String, String, String),
}

/// The applications that a browser must visit after its session has ended, and its final destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogoutRound {
    /// The clients still to be notified, each with the user's name ID, its format and the session index.
    #[serde(rename = "left")]
    remaining_clients: Vec<[String; 4]>,
    #[serde(rename = "end")]
    destination: LogoutDestination,
}

/// The next redirect of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogoutStep {
    /// An application's URL and name, with the rest of the round for when the browser returns.
    Notify(String, String, LogoutRound),
    /// The final URL; `None` if the application that requested the logout accepts no response.
    Finish(Option<String>),
}

impl LogoutRound {
    fn build(
        read: &dyn Read,
        user_key: &(RealmId, UserId),
        sid: &str,
        destination: LogoutDestination,
    ) -> Result<Self, AbortError> {
        let mut round = Self { remaining_clients: Vec::new(), destination };
        for participant in
            backchannel_logout::get(read, user_key)?.into_iter().filter(|participant| participant.sid == sid)
        {
            let (Some(name), Some(client)) =
                (participant.name_id.clone(), find_client(read, &user_key.0, &participant.client)?)
            else {
                continue;
            };
            let accepts_redirects = client.row.saml.is_some_and(|saml| !saml.service_provider.logout_url.is_empty());
            if accepts_redirects && client.row.backchannel_logout_uri.is_empty() {
                let index = build_session_index(read, user_key, &participant.client, participant.client_sid())?;
                round.remaining_clients.push([participant.client, name.value, name.format, index]);
            }
        }
        while round.to_bytes().len() > MAX_ROUND_BYTES && !round.remaining_clients.is_empty() {
            round.remaining_clients.remove(0);
        }
        Ok(round)
    }

    /// Builds the round for a session that is about to end, finishing at `next`. Returns `None` if no application needs
    /// to be notified through the browser.
    ///
    /// # Errors
    /// When storage fails.
    pub fn for_ending_session(read: &dyn Read, session: &LiveSession, next: &str) -> Result<Option<Self>, AbortError> {
        let round = Self::build(read, &session.user().key, &session.sid(), LogoutDestination::At(next.to_owned()))?;
        Ok((!round.remaining_clients.is_empty()).then_some(round))
    }

    fn to_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Encodes the round as a continuation for the browser to carry.
    ///
    /// # Errors
    /// When storage fails.
    pub fn to_continuation(&self, read: &dyn Read, realm: &RealmId) -> Result<String, AbortError> {
        continuation::sign(read, realm, ContinuationKind::SamlLogouts, &self.to_bytes())
    }

    /// Decodes a round that a browser carried. Returns `None` if it is forged or too old.
    ///
    /// # Errors
    /// When storage fails.
    pub fn from_continuation(read: &dyn Read, realm: &RealmId, text: &str) -> Result<Option<Self>, AbortError> {
        let verified = continuation::verify(read, realm, ContinuationKind::SamlLogouts, text, REQUEST_LIFETIME)?;
        Ok(verified.and_then(|verified| serde_json::from_slice(&verified.payload).ok()))
    }

    /// Returns the browser's next redirect, with a message of this ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(
        mut self,
        read: &dyn Read,
        realm: &RealmId,
        idp: &LocalIdp,
        id: &str,
    ) -> Result<LogoutStep, AbortError> {
        let now = read.now().seconds();
        while let Some([client, value, format, index]) = self.remaining_clients.pop() {
            let Some(StoredRecord { row, .. }) = find_client(read, realm, &client)? else { continue };
            let name = NameId { value, format, ..NameId::default() };
            if let Some(url) = row
                .saml
                .and_then(|saml| idp.single_logout(&saml.service_provider).build_request_url(&name, &index, id, now))
            {
                return Ok(LogoutStep::Notify(url, row.client_name, self));
            }
        }
        Ok(LogoutStep::Finish(match self.destination {
            LogoutDestination::At(url) => Some(url),
            LogoutDestination::Response(client, request, relay_state) => {
                (find_client(read, realm, &client)?.and_then(|client| client.row.saml)).and_then(|saml| {
                    idp.single_logout(&saml.service_provider).build_response_url(&request, &relay_state, id, now)
                })
            }
        }))
    }
}

/// Finds the session that a request identifies by its first session index or, without one, the browser's session.
fn find_target_session(
    read: &dyn Read,
    (realm, client): &(RealmId, ClientId),
    request: &LogoutRequest,
    browser_session: Option<&LiveSession>,
) -> Result<Option<(UserId, String)>, AbortError> {
    let Some(index) = request.session_indexes.first() else {
        return Ok(browser_session.map(|session| (session.user().key.1, session.sid())));
    };
    let Some((sid, Ok(encrypted_id))) = index.rsplit_once('_').map(|(sid, id)| (sid, UserId::parse(id))) else {
        return Ok(None);
    };
    Ok(Some((pairwise::to_user_id(read, realm, &session_sector(client.as_str(), sid), encrypted_id)?, sid.to_owned())))
}

/// Handles an application's signed logout request. It can only terminate a session in which the application received
/// this name ID.
///
/// # Errors
/// Inner error: see [`SamlRequestError`]. Outer error: when storage fails.
pub fn handle_request(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    idp: &LocalIdp,
    received: &ReceivedMessage,
    browser_session: Option<&LiveSession>,
    caller: &Caller,
) -> TxResult<LogoutRound, SamlRequestError> {
    let client = match find_sender(tx, &realm.key, received)? {
        Ok(client) => client,
        Err(error) => return fail(error),
    };
    let Some(saml) = &client.row.saml else { return fail(SamlRequestError::UnknownIssuer) };
    let request = match idp.single_logout(&saml.service_provider).verify_request(received, tx.now().seconds()) {
        Ok(request) if request.id.len() <= MAX_RELAY_STATE_BYTES => request,
        Ok(_) => return fail(SamlError::TooLarge("1024 bytes of an ID").into()),
        Err(failure) => return fail(failure.into()),
    };
    let destination =
        LogoutDestination::Response(client.client_id().to_string(), request.id.clone(), received.relay_state.clone());
    if let Some((user, sid)) = find_target_session(tx, &client.key, &request, browser_session)? {
        let user_key = (realm.key.clone(), user);
        let mut participants = backchannel_logout::get(tx, &user_key)?;
        let is_named = |name: &NameId| name.value == request.name_id.value;
        let is_target = |participant: &backchannel_logout::SessionParticipant| {
            (participant.sid == sid || participant.client_sid() == sid)
                && participant.client == client.client_id().as_str()
                && participant.name_id.as_ref().is_some_and(is_named)
        };
        if let Some(position) = participants.iter().position(is_target) {
            let sid = participants.remove(position).sid;
            backchannel_logout::put(tx, &user_key, participants)?;
            let round = LogoutRound::build(tx, &user_key, &sid, destination)?;
            session::terminate_for_client(tx, &user_key, &sid, caller)?;
            return Ok(TxDecision::Commit(Ok(round)));
        }
    }
    Ok(TxDecision::NoWrite(Ok(LogoutRound { remaining_clients: Vec::new(), destination })))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The browser carries a round from node to node, also between releases during an upgrade.
    #[test]
    fn round_keeps_its_released_json() {
        for json in [
            r#"{"left":[["wiki","name","format","index"]],"end":{"Answer":["portal","_1","state"]}}"#,
            r#"{"left":[],"end":{"At":"/logout"}}"#,
        ] {
            let round: LogoutRound = serde_json::from_str(json).unwrap();
            assert_eq!(serde_json::to_string(&round).unwrap(), json);
        }
    }
}
