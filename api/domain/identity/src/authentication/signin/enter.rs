//! The outcome of a successful authentication: a session, or a pending sign-in if an action is required.

use raft_store_core::{Abort, Read, Stored, Timestamp, Tx};
use serde_json::{Map, Value, json};

use super::device::{DeviceId, DeviceToken};
use super::last_login;
use crate::access::{Allowed, Caller};
use crate::ids::ManagerId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::pending::{self, PendingSignIn};
use crate::realm::Realms;
use crate::session::{self, Amr, Evidence, LiveSession, SessionSeed};
use crate::user::{CertificateIdentity, Users};

/// The parameters of the session that a sign-in creates.
#[derive(Clone, Debug)]
pub struct NewSession {
    /// The session's parameters. If an action is required, the pending sign-in gets this token instead.
    pub seed: SessionSeed,
    /// The browser's previous session, which is terminated.
    pub old: Option<TokenHash>,
    /// Fresh random bytes: the id for a browser without a valid device cookie.
    pub device: [u8; 16],
    /// The user's destination, as a [continuation](crate::continuation); empty for their account page.
    pub going: String,
}

/// A completed sign-in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedIn {
    /// The new session.
    pub session: LiveSession,
    /// The cookie that identifies the browser at later sign-ins, for [`super::DEVICE_REMEMBERED`].
    pub device: DeviceToken,
    /// The time of the user's previous sign-in, if any.
    pub before: Option<Timestamp>,
}

/// The state of a sign-in after authentication.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The user is signed in.
    SignedIn(Box<SignedIn>),
    /// The user must complete this action first, in the pending sign-in that has the token of [`NewSession::seed`].
    Missing(Obstacle),
}

/// A user who has just authenticated, and the circumstances of the sign-in.
pub(super) struct Arrived<'a> {
    pub(super) person: Stored<Users>,
    /// The time of the user's previous sign-in, if any.
    pub(super) before: Option<Timestamp>,
    /// The action that the user must complete before they get a session.
    pub(super) missing: Option<Obstacle>,
    /// The user's browser, if they have signed in with it before.
    pub(super) device: Option<DeviceId>,
    /// The certificate that authenticated the user.
    pub(super) certificate: Option<&'a CertificateIdentity>,
    /// The identity source that authenticated the user.
    pub(super) manager: Option<&'a ManagerId>,
}

fn names(methods: &[Amr]) -> Value {
    methods.iter().map(|amr| amr.name()).collect()
}

/// Creates the user's session, or a pending sign-in if an action is required.
pub(super) fn enter(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    arrived: Arrived<'_>,
    new: &NewSession,
    caller: &Caller,
) -> Result<Progress, Abort> {
    let Some(missing) = arrived.missing else {
        let signed_in = begin_session(tx, realm, arrived, (new, &[]), caller)?;
        return Ok(Progress::SignedIn(Box::new(signed_in)));
    };
    let (user, now) = (arrived.person.key.1, tx.now());
    let row = PendingSignIn {
        user: user.0.to_vec(),
        evidence: new.seed.amr.iter().map(|amr| Evidence::new(*amr, now)).collect(),
        going: new.going.clone(),
        ..PendingSignIn::default()
    };
    pending::begin(tx, &realm.key, new.seed.hash, row)?;
    let mut changes = Map::new();
    changes.insert("missing".into(), missing.name().into());
    changes.insert("amr".into(), names(&new.seed.amr));
    changes.extend(arrived.manager.map(|id| ("identity_manager".into(), id.as_str().into())));
    let changes = Value::Object(changes);
    Allowed::proven(&realm.key, &caller.as_user(user)).record(tx, "sign_in.incomplete", &user.to_string(), changes)?;
    Ok(Progress::Missing(missing))
}

/// Creates the session of a user who has completed all required actions. `device` is the cookie of a browser that may
/// have signed in before.
pub(crate) fn resume(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: Stored<Users>,
    (new, evidence): (&NewSession, &[Evidence]),
    device: Option<&str>,
    caller: &Caller,
) -> Result<SignedIn, Abort> {
    let id = person.key.1;
    let before = last_login::last_login(tx, &realm.key, id)?;
    last_login::remember(tx, &realm.key, id)?;
    let device = device.map(|text| DeviceToken::open(tx, &realm.key, id, text)).transpose()?.flatten();
    let arrived = Arrived { person, before, missing: None, device, certificate: None, manager: None };
    begin_session(tx, realm, arrived, (new, evidence), caller)
}

fn begin_session(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    arrived: Arrived<'_>,
    (new, earlier): (&NewSession, &[Evidence]),
    caller: &Caller,
) -> Result<SignedIn, Abort> {
    let (id, before) = (arrived.person.key.1, arrived.before);
    let device = DeviceToken::write(tx, &realm.key, id, &arrived.device.unwrap_or(new.device))?;
    let session = session::begin(tx, realm, arrived.person, &new.seed, new.old.as_ref(), earlier)?;
    let mut changes = Map::new();
    changes.insert("session".into(), session.id().to_string().into());
    changes.insert("amr".into(), names(session.amr()));
    // At a first sign-in every browser is new.
    if arrived.device.is_none() && before.is_some() {
        changes.insert("new_browser".into(), true.into());
    }
    changes.extend(arrived.manager.map(|id| ("identity_manager".into(), id.as_str().into())));
    if let Some(certificate) = arrived.certificate {
        let names = json!({ "subject": certificate.subject.as_str(), "issuer": certificate.issuer.as_str() });
        changes.insert("certificate".into(), names);
    }
    Allowed::proven(&realm.key, &caller.as_user(id)).record(tx, "session.start", &id.to_string(), changes.into())?;
    Ok(SignedIn { session, device, before })
}
