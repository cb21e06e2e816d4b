//! Sign-in with a client certificate.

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

/// The reason why a certificate cannot sign a user in. It is safe to reveal, because the presenter has proved
/// possession of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateRefused {
    /// The certificate is not linked to any account.
    #[error("certificate not linked")]
    NotLinked,
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    Stopped(Obstacle),
    /// The upgrade is not finalised, and nodes of the previous release could not read such a session.
    #[error("the cluster's upgrade is not finalised")]
    NotYet,
}

impl CertificateRefused {
    /// Returns the reason as a single word, for metrics.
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

/// Returns whether users can sign in with certificates, which requires cluster level 2.
#[must_use]
pub fn takes_certificates(read: &impl Read) -> bool {
    read.level() >= Level::CERTIFICATE_SESSIONS
}

/// Returns the user who owns a certificate. `way` is the access method that they first want to use it for.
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
    // A blocker that only prevents new sessions and tokens, such as an unsigned AUP, is ignored here. It is checked
    // before one is issued.
    Ok(match obstacle::before_what_is_there(read, &person, way)? {
        None => Ok(person),
        Some(obstacle) => Err(CertificateRefused::Stopped(obstacle)),
    })
}

/// Returns the name of the user whom this certificate would sign in. The caller has verified the certificate and the
/// possession of its key.
///
/// # Errors
/// When storage fails. Inner error: see [`CertificateRefused`].
pub fn owner_of_certificate(
    read: &impl Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
) -> Result<Result<String, CertificateRefused>, Abort> {
    Ok(owner(read, realm, certificate, Way::PendingSignIn)?.map(|person| person.row.user_name))
}

/// Creates a session for the owner of this certificate, or a pending sign-in if an action is required. Stores the
/// certificate's new expiry if it was renewed. The caller has verified the certificate and the possession of its key.
/// `device` is the cookie of a browser that may have signed in before.
///
/// # Errors
/// Inner error: see [`CertificateRefused`]. Nothing is written in that case.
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
