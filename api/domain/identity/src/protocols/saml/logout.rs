//! Logout between us and SAML applications.
//!
//! One with an address for SOAP is told [like any client](crate::backchannel), however the session ends. The others can be reached
//! only by the browser of somebody who signs out, which makes a [`Round`] of them.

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

/// Bytes of a round. It travels in a cookie, which holds 4,096 after encoding: past a dozen applications, the earliest are not told.
const MAX_ROUND: usize = 2800;

/// What an application calls a session: its `sid`, and the person's id, enciphered anew for each session and application. So the
/// session is found without a cookie, and the index tells nothing of the person.
pub(super) fn session_index(
    read: &impl Read,
    person: &(RealmId, UserId),
    client: &str,
    sid: &str,
) -> Result<String, Abort> {
    // Shibboleth's service provider does not find a session again whose index has a dot.
    Ok(format!("{sid}_{}", pairwise::subject(read, &person.0, &sector(client, sid), person.1)?))
}

fn sector(client: &str, sid: &str) -> String {
    format!("saml {client} {sid}")
}

fn get(read: &impl Read, realm: &RealmId, client: &str) -> Result<Option<Stored<Clients>>, Abort> {
    ClientId::parse(client).map_or(Ok(None), |id| client::get(read, realm, &id))
}

/// The body of one attempt to deliver this message by SOAP; `None`: the client is gone or has another address now.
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

/// Where a round ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum End {
    /// At an address.
    At(String),
    /// At the client that has asked, with the id of its request and its relay state.
    Answer(String, String, String),
}

/// The way of a browser whose session has ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// Each client that is yet to be told, with the person's name, its format and the session's index there.
    left: Vec<[String; 4]>,
    end: End,
}

/// The next address of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// That of an application, with its name, and what is left of the round when the browser comes back.
    Tell(String, String, Round),
    /// The last; `None`: the application that has asked takes no answer.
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

    /// That of a session which is about to end, up to `next`; `None`: nobody waits for its browser.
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

    /// As a browser carries it.
    ///
    /// # Errors
    /// When storage fails.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, Kind::SamlLogouts, &self.bytes())
    }

    /// What a browser has carried; `None`: it is forged, or too old.
    ///
    /// # Errors
    /// When storage fails.
    pub fn open(read: &impl Read, realm: &RealmId, text: &str) -> Result<Option<Self>, Abort> {
        let opened = continuation::open(read, realm, Kind::SamlLogouts, text, MAX_WAIT)?;
        Ok(opened.and_then(|opened| serde_json::from_slice(&opened.payload).ok()))
    }

    /// Where the browser goes now, with a message of this id.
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

/// The session that a request names by its first index, else the browser's.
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

/// Carries out an application's signed request. It can end only a session in which it was told of somebody by that name.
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
