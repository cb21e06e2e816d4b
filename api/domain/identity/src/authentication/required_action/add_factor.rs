//! The sign-in step in which a user adds a second factor, because they must or want to.
//!
//! A sign-in reaches this step with only a password only if the user has no factor. Otherwise the existing factor is
//! verified first.

use std::time::Duration;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, Tx, TxDecision};

use super::STEP_TIMEOUT_MS;
use super::record::{PendingSignIn, SignInPurpose, advance};
use super::validation::{InvalidPendingSignInError, LivePendingSignIn, validate};
use crate::access::{Caller, WriteAccess};
use crate::authentication::continuation::{self, ContinuationKind};
use crate::authentication::factor::{self, AddFactorError, FirstFactorOptions, NewPasskey, RecoveryCodes, TotpSecret};
use crate::authentication::session::{Amr, AuthenticationEvidence};
use crate::authentication::sign_in_rule;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::text::mailbox;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::AccessBlocker;
use crate::{RecordKey as _, TxResult, fail};

/// The factor that a user adds.
#[derive(Clone, Copy)]
pub enum NewFactor<'a> {
    /// The authenticator app that has the secret from [`get_or_store_app_secret`], confirmed by one of its codes.
    App(&'a str),
    /// A passkey that was created for a [challenge](factor::issue_challenge) of this sign-in.
    Passkey(&'a NewPasskey),
}

impl std::fmt::Debug for NewFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NewFactor")
    }
}

/// An error from the step that adds a factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddFactorStepError {
    /// No sign-in is waiting for a new factor, or it [needs an email confirmation](needs_email_confirmation) first.
    #[error(transparent)]
    InvalidSignIn(#[from] InvalidPendingSignInError),
    /// The factor could not be added.
    #[error(transparent)]
    AddFailed(#[from] AddFactorError),
}

/// Returns whether this sign-in may add a factor only after its user has opened the link with the secret from
/// [`create_email_secret`].
///
/// # Errors
/// When storage fails.
pub fn needs_email_confirmation(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    pending: &LivePendingSignIn,
) -> Result<bool, AbortError> {
    let user = &pending.user;
    let record = &pending.record;
    let subject = UserAuthentication { user: user.id(), amr: &record.methods()?, upstream_acr: record.upstream_acr() };
    Ok(pending.required_action == Some(AccessBlocker::FactorMissing)
        && !record.email_confirmed
        && factor::first_factor_needs_email(&realm.row, user)
        && factor::get(read, &realm.key, user.id())?.is_empty()
        && (factor::is_required(read, &realm.row, user)?
            || sign_in_rule::requires_second_factor(read, realm, subject)?))
}

/// Returns the sign-in with this token, if it may add a factor now.
fn find_ready_to_add(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
) -> Result<Option<LivePendingSignIn>, AbortError> {
    Ok(match validate(read, &realm.key, token)? {
        Ok(pending)
            if pending.required_action == Some(AccessBlocker::FactorMissing)
                && !needs_email_confirmation(read, realm, &pending)? =>
        {
            Some(pending)
        }
        _ => None,
    })
}

/// Creates the secret for the emailed link. It is valid only in the browser that has this token, so an owner who opens
/// the link elsewhere does not admit an attacker who has stolen their password. It is also valid only while the account
/// has the `address` to which it is sent.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn create_email_secret(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    address: &str,
) -> Result<String, AbortError> {
    let mut payload = TokenHash::digest(token.as_bytes()).as_bytes().to_vec();
    // Nodes of release 0.3 reject a link that includes its mailbox.
    if read.level() >= raft_store_core::ClusterLevel::RELEASE_0_4 {
        payload.extend(mailbox::digest(address));
    }
    continuation::sign(read, &realm.key, ContinuationKind::FirstFactor, &payload)
}

/// Records that the emailed link was opened. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: [`InvalidPendingSignInError`], also when the link belongs to another sign-in.
pub fn confirm_email(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    secret: &str,
    next: TokenHash,
) -> TxResult<(), InvalidPendingSignInError> {
    let verified = continuation::verify(
        tx,
        &realm.key,
        ContinuationKind::FirstFactor,
        secret,
        Duration::from_millis(STEP_TIMEOUT_MS),
    )?;
    let browser = TokenHash::digest(token.as_bytes());
    let Some(sent_to) = verified.as_ref().and_then(|verified| verified.payload.strip_prefix(browser.as_bytes())) else {
        return fail(InvalidPendingSignInError);
    };
    let has_mailbox = |pending: &LivePendingSignIn| {
        sent_to.is_empty() || pending.user.row.emails.iter().any(|email| mailbox::digest(&email.value) == sent_to)
    };
    match validate(tx, &realm.key, token)? {
        Ok(pending) if has_mailbox(&pending) && needs_email_confirmation(tx, realm, &pending)? => {
            advance(tx, &realm.key, token, next, PendingSignIn { email_confirmed: true, ..pending.record }, &[])?;
            Ok(TxDecision::Commit(Ok(())))
        }
        _ => fail(InvalidPendingSignInError),
    }
}

/// Returns the secret for the app that this sign-in adds. The first call stores `fresh`; later calls return the same
/// secret on every node, whatever codes are entered.
///
/// # Errors
/// Inner error: [`InvalidPendingSignInError`].
pub fn get_or_store_app_secret(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    fresh: &TotpSecret,
) -> TxResult<TotpSecret, InvalidPendingSignInError> {
    let Some(pending) = find_ready_to_add(tx, realm, token)? else { return fail(InvalidPendingSignInError) };
    let key = (realm.key.clone(), pending.user.id(), *token);
    if let Some(secret) = factor::load_pending_secret(tx, &key)? {
        return Ok(TxDecision::NoWrite(Ok(secret)));
    }
    factor::store_pending_secret(tx, key, fresh)?;
    Ok(TxDecision::Commit(Ok(fresh.clone())))
}

/// Adds a factor, which is then treated as verified. Returns whether it is the user's first factor, in which case
/// `codes` become their recovery codes and their other sessions are terminated. The sign-in continues under `next`, the
/// hash of a fresh token.
///
/// # Errors
/// Inner error: see [`AddFactorStepError`]. Nothing is written in that case.
pub fn add_factor(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    next: TokenHash,
    new: NewFactor<'_>,
    codes: &RecoveryCodes,
    caller: &Caller,
) -> TxResult<bool, AddFactorStepError> {
    let Some(pending) = find_ready_to_add(tx, realm, token)? else { return fail(InvalidPendingSignInError.into()) };
    let user = pending.user.id();
    let session = TokenHash::from_stored(&pending.record.session);
    let caller = caller.as_user(user);
    let write_access = WriteAccess::from_verified_secret(&realm.key, &caller);
    let options = FirstFactorOptions { recovery_codes: Some(codes), keep_session: session.as_ref() };
    let (added, method) = match new {
        NewFactor::App(code) => (
            factor::add_app(tx, &(realm.key.clone(), user, *token), code, options, &write_access)?,
            Amr::OneTimePassword,
        ),
        NewFactor::Passkey(new) => {
            (factor::add_passkey(tx, realm, user, token, new, options, &write_access)?, Amr::Passkey)
        }
    };
    let is_first = match added {
        Ok(is_first) => is_first,
        Err(reason) => return fail(reason.into()),
    };
    let mut record = PendingSignIn { purpose: SignInPurpose::Session.stored(), ..pending.record };
    // An additional factor proves nothing new, and must not make an old sign-in look recent.
    if !Amr::is_multi_factor(&record.methods()?) {
        // A sign-in at a provider can be of any age, so a first factor must not do so either.
        let upstream = record.evidence.iter().find(|evidence| evidence.upstream.is_some());
        let time = upstream.map_or(tx.now(), |evidence| Timestamp(evidence.authenticated_at_ms));
        record.evidence.push(AuthenticationEvidence::new(method, time));
    }
    advance(tx, &realm.key, token, next, record, &[])?;
    Ok(TxDecision::Commit(Ok(is_first)))
}
