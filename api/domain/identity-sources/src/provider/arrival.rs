//! An identity that was authenticated at a provider but is not linked to any local user.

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

/// How long the user has to fill in the registration form or to sign in to an existing account.
const LIFE: Duration = Duration::from_secs(30 * 60);

/// An authenticated upstream identity without a local account. The browser keeps it in a cookie.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    /// The provider's display name.
    pub provider: String,
    issuer: String,
    subject: String,
    is_saml: bool,
    /// The user name at the provider.
    pub login: String,
    /// The full name at the provider; may be empty.
    pub name: String,
    /// The email address at the provider, verified or not; may be empty.
    pub email: String,
    /// Whether the source's settings allow the user to register with this identity.
    pub may_apply: bool,
}

impl Arrival {
    /// Creates the value for a user whom a provider has just authenticated.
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

    /// Returns a label by which the user recognises the upstream account: its email address, or else its user name.
    #[must_use]
    pub fn called(&self) -> &str {
        if self.email.is_empty() { &self.login } else { &self.email }
    }

    /// Returns the upstream account in the form in which it is linked to a user.
    #[must_use]
    pub fn account(&self) -> LinkedIdentity {
        let (issuer, subject) = (self.issuer.clone(), self.subject.clone());
        let kind = if self.is_saml { LinkedIdentity::SAML } else { LinkedIdentity::OIDC };
        LinkedIdentity { kind, issuer, subject, ..LinkedIdentity::default() }
    }

    /// Encodes this value for the cookie.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn write(&self, read: &impl Read, realm: &RealmId) -> Result<String, Abort> {
        continuation::write(read, realm, Kind::Arrival, &serde_json::to_vec(self).unwrap_or_default())
    }

    /// Decodes the cookie's value. Returns `None` if it is missing, invalid or expired.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn open(read: &impl Read, realm: &RealmId, text: Option<&str>) -> Result<Option<Self>, Abort> {
        let opened = text.map(|text| continuation::open(read, realm, Kind::Arrival, text, LIFE)).transpose()?.flatten();
        Ok(opened.and_then(|opened| serde_json::from_slice(&opened.payload).ok()))
    }
}

/// Links the upstream account to the caller's account. The caller is signed in in the same browser, so both accounts
/// are authenticated.
///
/// # Errors
/// Inner: see [`LinkError`]; nothing is written in that case.
pub fn link(tx: &mut Tx<'_>, realm: &RealmId, arrival: &Arrival, caller: &Caller) -> Decided<(), LinkError> {
    let id = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a user session")))?;
    // Users have this permission only in a browser session.
    access::may(tx, realm, caller, Right::LinkCertificate(id))?;
    let linked =
        user::link_identity(tx, realm, id, &arrival.account(), Provenance::Themselves, &domain::entrusted(caller))?;
    Ok(linked.map(|linked| linked.map(drop)))
}
