//! What follows a proof: a session, or a pending sign-in where something is missing.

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

/// The values of the session that a sign-in begins.
#[derive(Clone, Debug)]
pub struct NewSession {
    /// The session. Where something is missing, the pending sign-in has this token instead.
    pub seed: SessionSeed,
    /// The session that the browser had before; it ends.
    pub old: Option<TokenHash>,
    /// Fresh randomness: the id for a browser without a valid device cookie.
    pub device: [u8; 16],
    /// Where the person is going: a [continuation](crate::continuation); empty: to their account.
    pub going: String,
}

/// A completed sign-in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedIn {
    /// The new session.
    pub session: LiveSession,
    /// The cookie that identifies the browser at later sign-ins, for [`super::DEVICE_REMEMBERED`].
    pub device: DeviceToken,
    /// When they signed in before, if ever.
    pub before: Option<Timestamp>,
}

/// How far a sign-in came.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The person is signed in.
    SignedIn(Box<SignedIn>),
    /// They have to do this first, in the pending sign-in that has the token of [`NewSession::seed`].
    Missing(Obstacle),
}

/// Somebody who has proved who they are.
pub(super) struct Arrived<'a> {
    pub(super) person: Stored<Users>,
    /// When they signed in before, if ever.
    pub(super) before: Option<Timestamp>,
    /// What they have to do before they get a session.
    pub(super) missing: Option<Obstacle>,
    /// Their browser, if they signed in with it before.
    pub(super) device: Option<DeviceId>,
    /// The certificate that signed them in.
    pub(super) certificate: Option<&'a CertificateIdentity>,
    /// The identity manager that vouched for them.
    pub(super) manager: Option<&'a ManagerId>,
}

fn names(methods: &[Amr]) -> Value {
    methods.iter().map(|amr| amr.name()).collect()
}

/// Begins their session, or a pending sign-in.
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

/// Begins the session of somebody who has done all that was missing. `device` is the cookie of a browser that may have signed in
/// before.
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
