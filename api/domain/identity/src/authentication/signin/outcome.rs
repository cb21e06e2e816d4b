//! The outcome of a successful authentication: a session, or a pending sign-in if an action is required.

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, Tx};
use serde_json::{Map, Value, json};

use super::device_cookie::{DeviceId, DeviceToken};
use super::{last_login, recent};
use crate::RecordKey as _;
use crate::access::{Caller, WriteAccess};
use crate::authentication::required_action::{self, PendingSignIn};
use crate::authentication::session::{self, Amr, AuthenticationEvidence, LiveSession, SessionParams};
use crate::ids::{ClientId, SourceId};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::users::access_blocker::AccessBlocker;
use crate::users::user::{CertificateIdentity, Users};

/// The parameters of the session that a sign-in creates.
#[derive(Clone, Debug)]
pub struct NewSession {
    /// The session's parameters. If an action is required, the pending sign-in gets this token instead.
    pub params: SessionParams,
    /// The browser's previous session, which is terminated.
    pub previous_session: Option<TokenHash>,
    /// Fresh random bytes: the ID for a browser without a valid device cookie.
    pub new_device_id: [u8; 16],
    /// The user's destination, as a [continuation](crate::authentication::continuation); empty for their account page.
    pub return_to: String,
    /// The client that requested the sign-in. It is only displayed among the user's recent sign-ins.
    pub client: Option<ClientId>,
}

/// The result of a sign-in that needs no further step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompletedSignIn {
    /// The new session.
    pub session: LiveSession,
    /// The cookie that identifies the browser at later sign-ins, for [`super::DEVICE_COOKIE_LIFETIME`].
    pub device: DeviceToken,
    /// The time of the user's previous sign-in, if any.
    pub previous_login: Option<Timestamp>,
}

/// The state of a sign-in after authentication.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SignInProgress {
    /// The user is signed in.
    SignedIn(Box<CompletedSignIn>),
    /// The user must complete this action first, in the pending sign-in that has the token of [`NewSession::params`].
    ActionRequired(AccessBlocker),
}

/// A user who has just authenticated, and the circumstances of the sign-in.
pub(super) struct SignInContext<'a> {
    pub(super) user: StoredRecord<Users>,
    /// The time of the user's previous sign-in, if any.
    pub(super) previous_login: Option<Timestamp>,
    /// The action that the user must complete before they get a session.
    pub(super) required_action: Option<AccessBlocker>,
    /// The user's browser, if they have signed in with it before.
    pub(super) device: Option<DeviceId>,
    /// The certificate that authenticated the user.
    pub(super) certificate: Option<&'a CertificateIdentity>,
    /// The identity source that authenticated the user.
    pub(super) source: Option<&'a SourceId>,
}

fn amr_names(methods: &[Amr]) -> Value {
    methods.iter().map(|amr| amr.name()).collect()
}

/// Creates the user's session, or a pending sign-in if an action is required.
pub(super) fn start_session_or_pending(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    context: SignInContext<'_>,
    new: &NewSession,
    caller: &Caller,
) -> Result<SignInProgress, AbortError> {
    let evidence = new.params.amr.iter().map(|amr| AuthenticationEvidence::new(*amr, tx.now())).collect();
    start_with_evidence(tx, realm, context, new, evidence, caller)
}

/// Like [`start_session_or_pending`], with the given evidence for the methods in `new`.
pub(super) fn start_with_evidence(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    context: SignInContext<'_>,
    new: &NewSession,
    evidence: Vec<AuthenticationEvidence>,
    caller: &Caller,
) -> Result<SignInProgress, AbortError> {
    let Some(required_action) = context.required_action else {
        let mut new = new.clone();
        new.params.amr.clear();
        let completed = begin_session(tx, realm, context, &new, &evidence, caller)?;
        return Ok(SignInProgress::SignedIn(Box::new(completed)));
    };
    let user = context.user.id();
    let row =
        PendingSignIn { user: user.0.to_vec(), evidence, return_to: new.return_to.clone(), ..PendingSignIn::default() };
    required_action::create(tx, &realm.key, new.params.hash, row)?;
    let mut changes = Map::new();
    changes.insert("missing".into(), required_action.name().into());
    changes.insert("amr".into(), amr_names(&new.params.amr));
    changes.extend(context.source.map(|id| ("identity_manager".into(), id.as_str().into())));
    let changes = Value::Object(changes);
    WriteAccess::from_verified_secret(&realm.key, &caller.as_user(user)).record_event(
        tx,
        "sign_in.incomplete",
        &user.to_string(),
        changes,
    )?;
    Ok(SignInProgress::ActionRequired(required_action))
}

/// Creates the session of a user who has completed all required actions. `device` is the cookie of a browser that may
/// have signed in before.
pub(crate) fn complete_pending(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    new: &NewSession,
    evidence: &[AuthenticationEvidence],
    device: Option<&str>,
    caller: &Caller,
) -> Result<CompletedSignIn, AbortError> {
    let id = user.id();
    let previous_login = last_login::last_login(tx, &realm.key, id)?;
    last_login::record_login(tx, &realm.key, id)?;
    let device = device.map(|text| DeviceToken::verify(tx, &realm.key, id, text)).transpose()?.flatten();
    let context =
        SignInContext { user, previous_login, required_action: None, device, certificate: None, source: None };
    begin_session(tx, realm, context, new, evidence, caller)
}

fn begin_session(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    context: SignInContext<'_>,
    new: &NewSession,
    earlier: &[AuthenticationEvidence],
    caller: &Caller,
) -> Result<CompletedSignIn, AbortError> {
    let id = context.user.id();
    let previous_login = context.previous_login;
    let device = DeviceToken::issue(tx, &realm.key, id, &context.device.unwrap_or(new.new_device_id))?;
    let session = session::create(tx, realm, context.user, &new.params, new.previous_session.as_ref(), earlier)?;
    recent::record_success(tx, &realm.key, id, session.amr(), new.client.as_ref())?;
    let mut changes = Map::new();
    changes.insert("session".into(), session.id().to_string().into());
    changes.insert("amr".into(), amr_names(session.amr()));
    // At a first sign-in every browser is new.
    if context.device.is_none() && previous_login.is_some() {
        changes.insert("new_browser".into(), true.into());
    }
    changes.extend(context.source.map(|id| ("identity_manager".into(), id.as_str().into())));
    if let Some(certificate) = context.certificate {
        let names = json!({ "subject": certificate.subject.as_str(), "issuer": certificate.issuer.as_str() });
        changes.insert("certificate".into(), names);
    }
    WriteAccess::from_verified_secret(&realm.key, &caller.as_user(id)).record_event(
        tx,
        "session.start",
        &id.to_string(),
        changes.into(),
    )?;
    Ok(CompletedSignIn { session, device, previous_login })
}
