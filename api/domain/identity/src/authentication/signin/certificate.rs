//! Sign-in with a client certificate.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Tx, TxDecision};

use super::device_cookie::DeviceToken;
use super::last_login;
use super::outcome::{NewSession, SignInContext, SignInProgress, start_session_or_pending};
use crate::access::Caller;
use crate::authentication::required_action::or_admission_step;
use crate::ids::RealmId;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::{self, CertificateIdentity, Users};
use crate::{RecordKey as _, TxResult, fail};

/// The reason why a certificate cannot sign a user in. It is safe to reveal, because the presenter has proved
/// possession of the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateSignInError {
    /// The certificate is not linked to any account.
    #[error("certificate not linked")]
    NotLinked,
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    UserBlocked(AccessBlocker),
    /// The upgrade is not finalised, and nodes of the previous release could not read such a session.
    #[error("the cluster's upgrade is not finalised")]
    UpgradeNotFinalised,
}

impl CertificateSignInError {
    /// Returns the reason as a single word, for metrics.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Self::NotLinked => "not_linked",
            Self::UserBlocked(AccessBlocker::Suspended | AccessBlocker::Expired) => "inactive",
            Self::UserBlocked(blocker) => blocker.name(),
            Self::UpgradeNotFinalised => "not_yet",
        }
    }
}

/// Returns whether users can sign in with certificates, which requires cluster level 2.
#[must_use]
pub fn accepts_certificates(read: &dyn Read) -> bool {
    read.level() >= ClusterLevel::CERTIFICATE_SESSIONS
}

/// Returns the user who owns a certificate. `access_method` is the access method that they first want to use it for.
pub(crate) fn find_certificate_owner(
    read: &dyn Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
    access_method: AccessMethod,
) -> Result<Result<StoredRecord<Users>, CertificateSignInError>, AbortError> {
    if !accepts_certificates(read) {
        return Ok(Err(CertificateSignInError::UpgradeNotFinalised));
    }
    let Some(user) = user::find_by_certificate(read, realm, certificate)? else {
        return Ok(Err(CertificateSignInError::NotLinked));
    };
    // A blocker that only prevents new sessions and tokens, such as an unsigned AUP, is ignored here. It is checked
    // before one is issued.
    Ok(match access_blocker::find_for_existing_grant(read, &user, access_method)? {
        None => Ok(user),
        Some(blocker) => Err(CertificateSignInError::UserBlocked(blocker)),
    })
}

/// Returns the name of the user whom this certificate would sign in. The caller has verified the certificate and the
/// possession of its key.
///
/// # Errors
/// When storage fails. Inner error: see [`CertificateSignInError`].
pub fn certificate_owner_name(
    read: &dyn Read,
    realm: &RealmId,
    certificate: &CertificateIdentity,
) -> Result<Result<String, CertificateSignInError>, AbortError> {
    Ok(find_certificate_owner(read, realm, certificate, AccessMethod::PendingSignIn)?.map(|user| user.row.user_name))
}

/// Creates a session for the owner of this certificate, or a pending sign-in if an action is required. Stores the
/// certificate's new expiry if it was renewed. The caller has verified the certificate and the possession of its key.
/// `device` is the cookie of a browser that may have signed in before.
///
/// # Errors
/// Inner error: see [`CertificateSignInError`]. Nothing is written in that case.
pub fn with_certificate(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    certificate: &CertificateIdentity,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInProgress, CertificateSignInError> {
    let user = match find_certificate_owner(tx, &realm.key, certificate, AccessMethod::PendingSignIn)? {
        Ok(user) => user::record_renewal(tx, user, certificate)?,
        Err(error) => return fail(error),
    };
    let id = user.id();
    let previous_login = last_login::last_login(tx, &realm.key, id)?;
    let required_action = access_blocker::find_in_realm(tx, &realm.row, &user, AccessMethod::Certificate)?;
    let subject = UserAuthentication { user: id, amr: &new.params.amr, upstream_acr: "" };
    let required_action = or_admission_step(required_action, tx, realm, subject, &[])?;
    if required_action.is_none() {
        last_login::record_login(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::verify(tx, &realm.key, id, text)).transpose()?.flatten();
    let context =
        SignInContext { user, previous_login, required_action, device, certificate: Some(certificate), source: None };
    Ok(TxDecision::Commit(Ok(start_session_or_pending(tx, realm, context, new, caller)?)))
}
