//! A sign-in attempt: it is counted, then the password is verified, and then the session is created.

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

/// The reason why a sign-in failed, for the log.
#[derive(Debug, thiserror::Error)]
pub(super) enum NotSignedIn {
    #[error(transparent)]
    Throttled(#[from] Throttled),
    #[error(transparent)]
    Refused(#[from] SignInRefused),
    #[error("realm no longer exists")]
    RealmGone,
    #[error("an identity source is not responding")]
    ManagerDown,
}

/// Counts an attempt, before its password is verified.
pub(crate) async fn begin(visit: &Visit, login: &str) -> Result<Result<Attempt, Throttled>, PageError> {
    let caller = visit.call.caller(None);
    let device = visit.call.cookie(cookie::DEVICE);
    visit.transact(|tx| signin::begin(tx, &visit.call.realm.key, login, device, &caller)).await
}

/// Verifies a locally stored password.
pub(crate) async fn prove(visit: &Visit, attempt: &Attempt, password: Zeroizing<String>) -> Result<Proof, PageError> {
    let proof = visit.services.prove::<Unavailable>(&visit.call.context.request(), attempt, password).await;
    proof.map_err(|why| visit.unavailable(why))
}

/// Counts a rejected attempt for the realm's audit chain. A username that belongs to no user is not recorded, because
/// users sometimes type their password into that field.
pub(crate) fn note(visit: &Visit, kind: RefusalKind, user: Option<UserId>) {
    let subject = user.map(|user| user.to_string()).unwrap_or_default();
    visit.services.refusals.note(Some(&visit.call.realm.key), kind, &subject, visit.call.context.client());
}

/// Builds a new session for this browser and returns it with its token. `amr` lists the authentication methods just
/// verified, and `going` is the continuation to resume after the sign-in.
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

/// Counts the attempt, verifies the password, and creates the session or, if an action is still required, a pending
/// sign-in.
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
