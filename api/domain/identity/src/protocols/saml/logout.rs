//! Single logout between Woad and SAML applications.
//!
//! An application with a SOAP endpoint is notified by [back-channel logout](crate::backchannel) like any client,
//! however the session ends. The others can only be reached through the browser of a user who signs out, which visits
//! them in a [`Round`].

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde::{Deserialize, Serialize};
use woad_saml::{Fault, IdentityProvider, LogoutRequest, NameId, Received};

use super::provider::provider;
use super::request::{MAX_RELAY_STATE, Refused, sender};
use crate::access::Caller;
use crate::authorize::MAX_WAIT;
use crate::client::{self, Clients};
use crate::continuation::{self, Kind};
use crate::ids::{ClientId, RealmId, UserId};
use crate::outbox::Logout;
use crate::realm::{self, Realms};
use crate::session::{self, LiveSession};
use crate::text::hex;
use crate::token::pairwise;
use crate::{Decided, backchannel, refuse};

/// Maximum size of a round in bytes. It is carried in a cookie, which holds 4,096 bytes after encoding, so beyond about
/// a dozen applications the earliest are not notified.
const MAX_ROUND: usize = 2800;

/// Builds the session index that an application sees: the session's `sid` and the user's ID, encrypted separately for
/// each session and application. The session can thus be found without a cookie, and the index reveals nothing about
/// the user.
pub(super) fn session_index(
    read: &impl Read,
    person: &(RealmId, UserId),
    client: &str,
    sid: &str,
) -> Result<String, Abort> {
    // Shibboleth's service provider cannot find a session whose index contains a dot.
    Ok(format!("{sid}_{}", pairwise::subject(read, &person.0, &sector(client, sid), person.1)?))
}

fn sector(client: &str, sid: &str) -> String {
    format!("saml {client} {sid}")
}

fn get(read: &impl Read, realm: &RealmId, client: &str) -> Result<Option<Stored<Clients>>, Abort> {
    ClientId::parse(client).map_or(Ok(None), |id| client::get(read, realm, &id))
}

/// Builds the body of one attempt to deliver this logout message by SOAP. Returns `None` if the client was deleted or
/// its logout URL has changed.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn by_soap(read: &impl Read, realm: &str, logout: &Logout, random: [u8; 16]) -> Result<Option<String>, Abort> {
    let (Ok(realm), Ok(user), Some(name)) = (RealmId::parse(realm), UserId::parse(&logout.user), &logout.name_id)
    else {
        return Ok(None);
    };
    let client = get(read, &realm, &logout.client)?.filter(|client| client.row.backchannel_logout_uri == logout.url);
    let us = realm::get(read, &realm)?.map(|realm| provider(read, &realm)).transpose()?.flatten();
    let (Some(us), Some(saml)) = (us, client.and_then(|client| client.row.saml)) else { return Ok(None) };
    let (index, id) = (session_index(read, &(realm, user), &logout.client, &logout.sid)?, format!("_{}", hex(random)));
    Ok(us.logouts(&saml.application).ask_by_soap(&logout.url, (name, &index), &id, read.now().seconds()).ok())
}

/// The destination of the browser at the end of a round.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum End {
    /// A URL.
    At(String),
    /// The client that requested the logout, with the ID of its request and its relay state.
    Answer(String, String, String),
}

/// The applications that a browser must visit after its session has ended, and its final destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// The clients still to be notified, each with the user's name ID, its format and the session index.
    left: Vec<[String; 4]>,
    end: End,
}

/// The next redirect of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// An application's URL and name, with the rest of the round for when the browser returns.
    Tell(String, String, Round),
    /// The final URL; `None` if the application that requested the logout accepts no response.
    End(Option<String>),
}

impl Round {
    fn of(read: &impl Read, person: &(RealmId, UserId), sid: &str, end: End) -> Result<Self, Abort> {
        let mut round = Self { left: Vec::new(), end };
        for one in backchannel::get(read, person)?.into_iter().filter(|one| one.sid == sid) {
            let (Some(name), Some(client)) = (one.name_id.clone(), get(read, &person.0, &one.client)?) else {
                continue;
            };
            let takes_redirects = client.row.saml.is_some_and(|saml| !saml.application.logout_url.is_empty());
            if takes_redirects && client.row.backchannel_logout_uri.is_empty() {
                let index = session_index(read, person, &one.client, one.client_sid())?;
                round.left.push([one.client, name.value, name.format, index]);
            }
        }
        while round.bytes().len() > MAX_ROUND && !round.left.is_empty() {
            round.left.remove(0);
        }
        Ok(round)
    }

    /// Builds the round for a session that is about to end, finishing at `next`. Returns `None` if no application needs
    /// to be notified through the browser.
    ///
    /// # Errors
    /// When storage fails.
    pub fn before(read: &impl Read, session: &LiveSession, next: &str) -> Result<Option<Self>, Abort> {
        let round = Self::of(read, &session.user().key, &session.sid(), End::At(next.to_owned()))?;
        Ok((!round.left.is_empty()).then_some(round))
    }

    fn bytes(&self) -> Vec<u8> {
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// Encodes the round as a continuation for the browser to carry.
    ///
    /// # Errors
    /// When storage fails.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, Kind::SamlLogouts, &self.bytes())
    }

    /// Decodes a round that a browser carried. Returns `None` if it is forged or too old.
    ///
    /// # Errors
    /// When storage fails.
    pub fn open(read: &impl Read, realm: &RealmId, text: &str) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, realm, Kind::SamlLogouts, text, MAX_WAIT)?;
        Ok(opened.and_then(|opened| serde_json::from_slice(&opened.payload).ok()))
    }

    /// Returns the browser's next redirect, with a message of this ID.
    ///
    /// # Errors
    /// When storage fails.
    pub fn step(mut self, read: &impl Read, realm: &RealmId, us: &IdentityProvider, id: &str) -> Result<Step, Abort> {
        let now = read.now().seconds();
        while let Some([client, value, format, index]) = self.left.pop() {
            let Some(Stored { row, .. }) = get(read, realm, &client)? else { continue };
            let name = NameId { value, format, ..NameId::default() };
            if let Some(address) = row.saml.and_then(|saml| us.logouts(&saml.application).ask((&name, &index), id, now))
            {
                return Ok(Step::Tell(address, row.client_name, self));
            }
        }
        Ok(Step::End(match self.end {
            End::At(address) => Some(address),
            End::Answer(client, request, relay_state) => (get(read, realm, &client)?
                .and_then(|client| client.row.saml))
            .and_then(|saml| us.logouts(&saml.application).done((&request, &relay_state), id, now)),
        }))
    }
}

/// Finds the session that a request identifies by its first session index or, without one, the browser's session.
fn meant(
    read: &impl Read,
    (realm, client): &(RealmId, ClientId),
    request: &LogoutRequest,
    browsers: Option<&LiveSession>,
) -> Result<Option<(UserId, String)>, Abort> {
    let Some(index) = request.session_indexes.first() else {
        return Ok(browsers.map(|session| (session.user().key.1, session.sid())));
    };
    let Some((sid, Ok(hidden))) = index.rsplit_once('_').map(|(sid, id)| (sid, UserId::parse(id))) else {
        return Ok(None);
    };
    Ok(Some((pairwise::person(read, realm, &sector(client.as_str(), sid), hidden)?, sid.to_owned())))
}

/// Handles an application's signed logout request. It can only terminate a session in which the application received
/// this name ID.
///
/// # Errors
/// Inner: see [`Refused`]. Outer: when storage fails.
pub fn requested(
    tx: &mut Tx<'_>,
    (realm, us): (&Stored<Realms>, &IdentityProvider),
    received: &Received,
    browsers: Option<&LiveSession>,
    caller: &Caller,
) -> Decided<Round, Refused> {
    let client = match sender(tx, &realm.key, received)? {
        Ok(client) => client,
        Err(refused) => return refuse(refused),
    };
    let Some(saml) = &client.row.saml else { return refuse(Refused::Issuer) };
    let request = match us.logouts(&saml.application).verify(received, tx.now().seconds()) {
        Ok(request) if request.id.len() <= MAX_RELAY_STATE => request,
        Ok(_) => return refuse(Fault::TooLarge("1024 bytes of an ID").into()),
        Err(fault) => return refuse(fault.into()),
    };
    let end = End::Answer(client.key.1.to_string(), request.id.clone(), received.relay_state.clone());
    if let Some((user, sid)) = meant(tx, &client.key, &request, browsers)? {
        let person = (realm.key.clone(), user);
        let mut all = backchannel::get(tx, &person)?;
        let is_named = |name: &NameId| name.value == request.name_id.value;
        let own = |one: &backchannel::Participant| {
            (one.sid == sid || one.client_sid() == sid)
                && one.client == client.key.1.as_str()
                && one.name_id.as_ref().is_some_and(is_named)
        };
        if let Some(place) = all.iter().position(own) {
            let sid = all.remove(place).sid;
            backchannel::put(tx, &person, all)?;
            let round = Round::of(tx, &person, &sid, end)?;
            session::end_from_client(tx, &person, &sid, caller)?;
            return Ok(TxDecision::Commit(Ok(round)));
        }
    }
    Ok(TxDecision::NoWrite(Ok(Round { left: Vec::new(), end })))
}
