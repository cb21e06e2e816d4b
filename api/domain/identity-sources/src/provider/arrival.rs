//! Somebody who has proved an account at a provider that is linked to nobody here.

use std::time::Duration;

use raft_store_core::{Abort, Denied, Read, Tx};
use serde::{Deserialize, Serialize};
use woad_identity::access::{self, Right};
use woad_identity::continuation::{self, Kind};
use woad_identity::user::{self, LinkError, LinkedIdentity, Provenance};
use woad_identity::{Caller, Decided, RealmId, domain};
use woad_settings::idm;

use super::id_token::Vouched;
use crate::mapping::Person;
use crate::source::Source;

/// How long they have to fill in a form, or to sign in as before.
const LIFE: Duration = Duration::from_secs(30 * 60);

/// What their browser keeps of it, in a cookie.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    /// What the provider is called.
    pub provider: String,
    issuer: String,
    subject: String,
    is_saml: bool,
    /// Their user name there.
    pub login: String,
    /// Their whole name there; may be empty.
    pub name: String,
    /// Their address there, proved or not; may be empty.
    pub email: String,
    /// Whether the manager's settings let them apply for an account with it.
    pub may_apply: bool,
}

impl Arrival {
    /// Of somebody for whom a provider has just vouched.
    #[must_use]
    pub fn new(source: &Source, vouched: &Vouched, person: &Person) -> Self {
        let (LinkedIdentity { kind, issuer, subject, .. }, (name, email)) =
            (vouched.account.clone(), person.name_and_address());
        let may_apply = source.text(idm::NEWCOMERS) != "refuse" && !source.is_on(idm::SCIM);
        Self {
            provider: source.name().to_owned(),
            issuer,
            subject,
            is_saml: kind == LinkedIdentity::SAML,
            login: person.login.clone(),
            name,
            email,
            may_apply,
        }
    }

    /// What they would know their account there by.
    #[must_use]
    pub fn called(&self) -> &str {
        if self.email.is_empty() { &self.login } else { &self.email }
    }

    /// The account there.
    #[must_use]
    pub fn account(&self) -> LinkedIdentity {
        let (issuer, subject) = (self.issuer.clone(), self.subject.clone());
        let kind = if self.is_saml { LinkedIdentity::SAML } else { LinkedIdentity::OIDC };
        LinkedIdentity { kind, issuer, subject, ..LinkedIdentity::default() }
    }

    /// As the cookie's value.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, Kind::Arrival, &serde_json::to_vec(self).unwrap_or_default())
    }

    /// From the cookie's value; `None`: there is none, or it is too old.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn open(read: &impl Read, realm: &RealmId, text: Option<&str>) -> Result<Option<Self>, Abort> {
        let opened = text.map(|text| continuation::open(read, realm, Kind::Arrival, text, LIFE)).transpose()?.flatten();
        Ok(opened.and_then(|opened| serde_json::from_slice(&opened.payload).ok()))
    }
}

/// Links the account there to that of the caller, who is signed in in the same browser: so both are proved.
///
/// # Errors
/// Inner: see [`LinkError`]; nothing is written then.
pub fn link(tx: &mut Tx<'_>, realm: &RealmId, arrival: &Arrival, caller: &Caller) -> Decided<(), LinkError> {
    let id = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a person's session")))?;
    // People have this right only in a browser.
    access::may(tx, realm, caller, Right::LinkCertificate(id))?;
    let linked =
        user::link_identity(tx, realm, id, &arrival.account(), Provenance::Themselves, &domain::entrusted(caller))?;
    Ok(linked.map(|linked| linked.map(drop)))
}
