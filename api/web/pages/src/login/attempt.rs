//! A sign-in attempt: it is counted, then the password is verified, and then the session is created.

use http::header::USER_AGENT;
use raft_store_core::{Freshness, TxDecision};
use woad_connectors::SourceRequestContext;
use woad_http::metrics::SignInOutcome;
use woad_http::{UnavailableError, cookie};
use woad_identity::UserId;
use woad_identity::authentication::session::{Amr, SessionParams};
use woad_identity::authentication::signin::{
    self, NewSession, PasswordProof, PasswordSignInError, SignInAttempt, SignInFailure, SignInProgress, ThrottledError,
};
use woad_identity::events::rejection::RejectionKind;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm;
use woad_identity::tokens::credential_holder::PresentedCredential;
use zeroize::Zeroizing;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

/// The reason why a sign-in failed, for the log.
#[derive(Debug, thiserror::Error)]
pub(super) enum LoginError {
    #[error(transparent)]
    Throttled(#[from] ThrottledError),
    #[error(transparent)]
    Denied(#[from] PasswordSignInError),
    #[error("realm no longer exists")]
    RealmNotFound,
    #[error("an identity source is not responding")]
    SourceUnavailable,
}

/// Counts an attempt, before its password is verified.
pub(crate) async fn begin_attempt(
    page_request: &PageRequest,
    login: &str,
) -> Result<Result<SignInAttempt, ThrottledError>, PageError> {
    let caller = page_request.call.caller(None);
    let device = page_request.call.cookie(cookie::DEVICE);
    page_request.transact(|tx| signin::begin(tx, &page_request.call.realm.key, login, device, &caller)).await
}

/// Verifies a locally stored password.
pub(crate) async fn verify_password(
    page_request: &PageRequest,
    attempt: &SignInAttempt,
    password: Zeroizing<String>,
) -> Result<PasswordProof, PageError> {
    let proof = page_request
        .services
        .verify_password::<UnavailableError>(&page_request.call.context.store_request(), attempt, password)
        .await;
    proof.map_err(|error| page_request.unavailable(error))
}

/// Counts a rejected attempt for the realm's audit chain. A username that belongs to no user is not recorded, because
/// users sometimes type their password into that field.
pub(crate) fn record_rejection(page_request: &PageRequest, kind: RejectionKind, user: Option<UserId>) {
    let subject = user.map_or_default(|user| user.to_string());
    page_request.services.rejections.record(
        Some(&page_request.call.realm.key),
        kind,
        &subject,
        page_request.call.context.client_ip(),
    );
}

/// Counts a failed sign-in, for the audit chain and the user's recent sign-ins.
pub(crate) fn record_failure(
    page_request: &PageRequest,
    user: Option<UserId>,
    reason: SignInFailure,
    return_target: Option<&ReturnTarget>,
) {
    let client = return_target.and_then(ReturnTarget::client_id);
    let call = &page_request.call;
    page_request.services.rejections.record_sign_in(&call.realm.key, user, reason, client, call.context.client_ip());
}

/// Counts a failed sign-in for the user to whom a credential belongs.
pub(crate) async fn record_credential_failure(
    page_request: &PageRequest,
    credential: PresentedCredential<'_>,
    reason: SignInFailure,
    return_target: Option<&ReturnTarget>,
) -> Result<(), PageError> {
    let keys = &page_request.services.keys;
    let holders = page_request
        .view(Freshness::Local, |view| credential.find_holders(view, &page_request.call.realm, keys))
        .await?;
    record_failure(page_request, holders.user.map(|user| user.key.1), reason, return_target);
    Ok(())
}

/// Counts a successful authentication in the metrics.
pub(crate) fn record_progress(page_request: &PageRequest, progress: &SignInProgress) {
    page_request.services.metrics.record_sign_in(match progress {
        SignInProgress::SignedIn(_) => SignInOutcome::SignedIn,
        SignInProgress::ActionRequired(_) => SignInOutcome::Incomplete,
    });
}

/// Returns the browser's user agent; empty if it sent none.
pub(crate) fn user_agent(page_request: &PageRequest) -> String {
    page_request.call.parts.headers.get(USER_AGENT).and_then(|agent| agent.to_str().ok()).unwrap_or_default().to_owned()
}

/// Builds a new session for this browser and returns it with its token. `amr` lists the authentication methods just
/// verified, and `return_target` is the destination after the sign-in.
pub(crate) fn new_session(
    page_request: &PageRequest,
    amr: Vec<Amr>,
    return_target: Option<&ReturnTarget>,
) -> Result<(OpaqueToken, NewSession), PageError> {
    let token = OpaqueToken::from_random(&page_request.random()?);
    let seed = SessionParams {
        hash: token.hash(),
        amr,
        ip: page_request.call.context.client_ip(),
        user_agent: user_agent(page_request),
    };
    let continuation = return_target.map_or_default(ReturnTarget::continuation).to_owned();
    Ok((
        token,
        NewSession {
            params: seed,
            previous_session: page_request.call.presented_session,
            new_device_id: page_request.random()?,
            client: return_target.and_then(ReturnTarget::client_id),
            return_to: continuation,
        },
    ))
}

/// Counts the attempt, verifies the password, and creates the session or, if an action is still required, a pending
/// sign-in.
pub(super) async fn sign_in(
    page_request: &PageRequest,
    login: &str,
    password: Zeroizing<String>,
    return_target: Option<&ReturnTarget>,
) -> Result<Result<(OpaqueToken, SignInProgress), LoginError>, PageError> {
    let hash_slot = page_request
        .services
        .password_pool
        .acquire_sign_in_permit()
        .await
        .map_err(|error| page_request.unavailable(error))?;
    let realm = &page_request.call.realm.key;
    let mut attempt = match begin_attempt(page_request, login).await? {
        Ok(attempt) => attempt,
        Err(throttled) => {
            drop(hash_slot);
            let user =
                page_request.view(Freshness::Local, |view| signin::find_user_by_login(view, realm, login)).await?;
            record_failure(page_request, user, SignInFailure::Throttled, return_target);
            return Ok(Err(throttled.into()));
        }
    };
    let source_context = SourceRequestContext::anonymous(&page_request.services, &page_request.call.context);
    let proof = match woad_connectors::verify_password(&source_context, realm, login, &mut attempt, hash_slot, password)
        .await
    {
        Ok(proof) => proof,
        Err(failure) if failure.is_internal() => return Err(page_request.unavailable(failure)),
        Err(_) => {
            record_failure(page_request, attempt.target_user(), SignInFailure::SourceUnavailable, return_target);
            return Ok(Err(LoginError::SourceUnavailable));
        }
    };
    let (token, session) = new_session(page_request, vec![Amr::Password], return_target)?;
    let caller = page_request.call.caller(None);
    let result = page_request
        .transact(|tx| {
            let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
                return Ok(TxDecision::NoWrite(Err(LoginError::RealmNotFound)));
            };
            Ok(match signin::complete(tx, &realm, &attempt, &proof, &session, &caller)? {
                TxDecision::Commit(result) => TxDecision::Commit(result.map_err(LoginError::from)),
                TxDecision::NoWrite(result) => TxDecision::NoWrite(result.map_err(LoginError::from)),
            })
        })
        .await?;
    if let Err(LoginError::Denied(error)) = result {
        record_failure(page_request, attempt.target_user(), error.into(), return_target);
    }
    Ok(result.map(|progress| (token, progress)))
}
