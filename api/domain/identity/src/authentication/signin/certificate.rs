//! Signing in with a certificate.

use raft_store_core::{Abort, Level, Read, Stored, Tx, TxDecision};

use super::device::DeviceToken;
use super::enter::{Arrived, NewSession, Progress, enter};
use super::last_login;
use crate::access::Caller;
use crate::ids::RealmId;
use crate::obstacle::{self, Obstacle, Way};
use crate::realm::Realms;
use crate::user::{self, CertificateIdentity, Users};
use crate::{Decided, refuse};

/// Why a certificate signs nobody in. Whoever presents it has proved its key, so they may know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateRefused {
    /// It belongs to no account.
    #[error("certificate not linked")]
    NotLinked,
    /// Something stops them that they can't do anything about.
    #[error("user stopped: {0}")]
    Stopped(Obstacle),
    /// Nodes of the release before could not read such a session.
    #[error("the cluster's upgrade is not finalised")]
    NotYet,
}

impl CertificateRefused {
    /// The reason in one word, for metrics.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Self::NotLinked => "not_linked",
            Self::Stopped(Obstacle::Suspended | Obstacle::Ended) => "inactive",
            Self::Stopped(obstacle) => obstacle.name(),
            Self::NotYet => "not_yet",
        }
    }
}

/// Whether people can sign in with certificates: from the cluster's second level on.
#[must_use]
pub fn takes_certificates(read: &impl Read) -> bool {
    read.level() >= Level::CERTIFICATE_SESSIONS
}

/// Whose certificate it is. `way` is the first thing that they want to do with it.
pub(crate) fn owner(
    read: &impl Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
    way: Way,
) -> Result<Result<Stored<Users>, CertificateRefused>, Abort> {
    if !takes_certificates(read) {
        return Ok(Err(CertificateRefused::NotYet));
    }
    let Some(person) = user::by_certificate(read, realm, certificate)? else {
        return Ok(Err(CertificateRefused::NotLinked));
    };
    // What only keeps back a session or a token is asked for before there is one.
    Ok(match obstacle::before_what_is_there(read, &person, way)? {
        None => Ok(person),
        Some(obstacle) => Err(CertificateRefused::Stopped(obstacle)),
    })
}

/// The user name of whoever this certificate would sign in. The caller has verified it, and knows that its key was proved.
///
/// # Errors
/// When storage fails. Inner: see [`CertificateRefused`].
pub fn owner_of_certificate(
    read: &impl Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
) -> Result<Result<String, CertificateRefused>, Abort> {
    Ok(owner(read, realm, certificate, Way::PendingSignIn)?.map(|person| person.row.user_name))
}

/// Begins a session of whoever has this certificate or, where something is missing, a pending sign-in. Keeps the certificate's new
/// end if it is a renewed one. The caller has verified it, and knows that its key was proved. `device` is the cookie of a browser that may have signed in before.
///
/// # Errors
/// Inner: see [`CertificateRefused`]; nothing is written then.
pub fn with_certificate(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    certificate: &CertificateIdentity,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Progress, CertificateRefused> {
    let person = match owner(tx, &realm.key, certificate, Way::PendingSignIn)? {
        Ok(person) => user::renewed(tx, person, certificate)?,
        Err(refused) => return refuse(refused),
    };
    let id = person.key.1;
    let before = last_login::last_login(tx, &realm.key, id)?;
    let missing = obstacle::between_in(tx, &realm.row, &person, Way::Certificate)?;
    if missing.is_none() {
        last_login::remember(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::open(tx, &realm.key, id, text)).transpose()?.flatten();
    let arrived = Arrived { person, before, missing, device, certificate: Some(certificate), manager: None };
    Ok(TxDecision::Commit(Ok(enter(tx, realm, arrived, new, caller)?)))
}
