//! An attempt to sign in: it is counted, then the password is verified, then the session begins.

use http::header::USER_AGENT;
use raft_store_core::TxDecision;
use woad_connectors::Asker;
use woad_http::{Unavailable, cookie};
use woad_identity::UserId;
use woad_identity::opaque::OpaqueToken;
use woad_identity::realm;
use woad_identity::refusal::RefusalKind;
use woad_identity::session::{Amr, SessionSeed};
use woad_identity::signin::{self, Attempt, NewSession, Progress, Proof, SignInRefused, Throttled};
use zeroize::Zeroizing;

use crate::error::PageError;
use crate::visit::Visit;

/// Why a sign-in failed, as the log says it.
#[derive(Debug, thiserror::Error)]
pub(super) enum NotSignedIn {
    #[error(transparent)]
    Throttled(#[from] Throttled),
    #[error(transparent)]
    Refused(#[from] SignInRefused),
    #[error("realm is gone")]
    RealmGone,
    #[error("an identity manager gives no answer")]
    ManagerDown,
}

/// Counts an attempt, before its password is verified.
pub(crate) async fn begin(visit: &Visit, login: &str) -> Result<Result<Attempt, Throttled>, PageError> {
    let caller = visit.call.caller(None);
    let device = visit.call.cookie(cookie::DEVICE);
    visit.transact(|tx| signin::begin(tx, &visit.call.realm.key, login, device, &caller)).await
}

/// Verifies a password that is kept here.
pub(crate) async fn prove(visit: &Visit, attempt: &Attempt, password: Zeroizing<String>) -> Result<Proof, PageError> {
    let proof = visit.services.prove::<Unavailable>(&visit.call.context.request(), attempt, password).await;
    proof.map_err(|why| visit.unavailable(why))
}

/// Counts a refusal for the realm's audit chain. A login name that belongs to no user is not recorded: people type
/// passwords there.
pub(crate) fn note(visit: &Visit, kind: RefusalKind, user: Option<UserId>) {
    let subject = user.map(|user| user.to_string()).unwrap_or_default();
    visit.services.refusals.note(Some(&visit.call.realm.key), kind, &subject, visit.call.context.client());
}

/// The values of a new session in this browser, and its token. `amr` is what has just been proved, and `going` the continuation
/// of what waits for the sign-in.
pub(crate) fn new_session(
    visit: &Visit,
    amr: Vec<Amr>,
    going: Option<&str>,
) -> Result<(OpaqueToken, NewSession), PageError> {
    let token = OpaqueToken::from_random(&visit.random()?);
    let agent = visit.call.parts.headers.get(USER_AGENT);
    let seed = SessionSeed {
        hash: token.hash(),
        amr,
        address: visit.call.context.client(),
        user_agent: agent.and_then(|agent| agent.to_str().ok()).unwrap_or_default().to_owned(),
    };
    let going = going.unwrap_or_default().to_owned();
    Ok((token, NewSession { seed, old: visit.call.presented_session, device: visit.random()?, going }))
}

/// Counts the attempt, verifies the password, and begins the session or, where something is missing, a pending sign-in.
pub(super) async fn sign_in(
    visit: &Visit,
    login: &str,
    password: Zeroizing<String>,
    going: Option<&str>,
) -> Result<Result<(OpaqueToken, Progress), NotSignedIn>, PageError> {
    let turn = visit.services.passwords.turn().await.map_err(|full| visit.unavailable(full))?;
    let mut attempt = match begin(visit, login).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            note(visit, RefusalKind::SignInDelayed, None);
            return Ok(Err(throttled.into()));
        }
    };
    let (asker, whom) = (Asker::of(&visit.services, &visit.call.context), (&visit.call.realm.key, login));
    let proof = match woad_connectors::prove(&asker, whom, (&mut attempt, turn), password).await {
        Ok(proof) => proof,
        Err(fault) if fault.is_ours() => return Err(visit.unavailable(fault)),
        Err(_) => return Ok(Err(NotSignedIn::ManagerDown)),
    };
    let (token, new) = new_session(visit, vec![Amr::Password], going)?;
    let caller = visit.call.caller(None);
    let done = visit
        .transact(|tx| {
            let Some(realm) = realm::get(tx, &visit.call.realm.key)? else {
                return Ok(TxDecision::NoWrite(Err(NotSignedIn::RealmGone)));
            };
            Ok(match signin::complete(tx, &realm, &attempt, &proof, &new, &caller)? {
                TxDecision::Commit(done) => TxDecision::Commit(done.map_err(NotSignedIn::from)),
                TxDecision::NoWrite(done) => TxDecision::NoWrite(done.map_err(NotSignedIn::from)),
            })
        })
        .await?;
    if done.is_err() {
        note(visit, RefusalKind::SignIn, attempt.user());
    }
    Ok(done.map(|progress| (token, progress)))
}
