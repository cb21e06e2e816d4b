//! The sign-in step in which the realm's hooks are asked, and the end of a sign-in that they or a rule deny.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::admission::to_method;
use super::record::{PendingSignIn, PendingSignIns, advance};
use super::validation::{InvalidPendingSignInError, LivePendingSignIn, validate};
use crate::authentication::hook::{self, HookAnswers, HookQuery};
use crate::authentication::sign_in_rule::{self, RuleDecision};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::AccessBlocker;
use crate::users::user::UpdateUserError;
use crate::{RecordKey as _, TxResult, fail};

/// The part of the admission that a pending sign-in has reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AdmissionStep {
    /// These hooks must be asked.
    AskHooks(Box<HookQuery>),
    /// This rule denies the user.
    Denied(RuleDecision),
    /// The sign-in is at another step, or can be finished.
    Other,
}

impl LivePendingSignIn {
    /// Returns the part of the admission that the sign-in has reached.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find_admission_step(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<AdmissionStep, AbortError> {
        let amr = self.record.methods()?;
        let subject = UserAuthentication { user: self.user.id(), amr: &amr, upstream_acr: self.record.upstream_acr() };
        let step = match self.required_action {
            Some(AccessBlocker::HookPending) => {
                hook::find_for_sign_in(read, realm, subject, to_method(subject)?, &self.record.passed_hooks)?
                    .map(AdmissionStep::AskHooks)
            }
            Some(AccessBlocker::DeniedByRule) => {
                let current = sign_in_rule::check(read, realm, subject, None)?;
                sign_in_rule::find_final_denial(read, realm, subject)?.or(current).map(AdmissionStep::Denied)
            }
            _ => None,
        };
        Ok(step.unwrap_or(AdmissionStep::Other))
    }

    /// Returns the hook whose external step the browser has returned from, if `state` is the one that it left with.
    #[must_use]
    pub fn find_returning_hook(&self, state: &str) -> Option<&str> {
        let is_expected =
            TokenHash::from_presented(state).is_some_and(|hash| hash.as_bytes() == self.record.step_state.as_slice());
        is_expected.then_some(self.record.step_hook.as_str())
    }
}

/// An error from recording the answers of hooks.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PassHooksError {
    /// The sign-in has ended, or another request has advanced it.
    #[error(transparent)]
    InvalidSignIn(#[from] InvalidPendingSignInError),
    /// The user cannot have the attributes that a hook returned.
    #[error(transparent)]
    Attributes(#[from] UpdateUserError),
}

/// Records the hooks that have admitted the user, and stores their attributes. `external_step` is the hook that sends
/// the browser away, with the hash of a fresh state. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: see [`PassHooksError`]. Nothing is written in that case.
pub fn pass_hooks(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    answers: &HookAnswers,
    external_step: Option<(&str, TokenHash)>,
    next: TokenHash,
) -> TxResult<(), PassHooksError> {
    let Ok(pending) = validate(tx, &realm.key, token)? else { return fail(InvalidPendingSignInError.into()) };
    let user = pending.user.id();
    if let Err(error) = hook::store_attributes(tx, realm, user, &answers.to_attributes())?.into_inner() {
        return fail(error.into());
    }
    let (step_hook, step_state) =
        external_step.map_or_default(|(hook, state)| (hook.to_owned(), state.as_bytes().to_vec()));
    let repeats_step = !step_hook.is_empty() && step_hook == pending.record.step_hook;
    let mut record = PendingSignIn { step_hook, step_state, ..pending.record };
    record.passed_hooks.extend(answers.list_passed(user));
    // Each repetition extends the sign-in, so the answers of the other hooks would otherwise count indefinitely.
    if repeats_step {
        record.passed_hooks.clear();
    }
    advance(tx, &realm.key, token, next, record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Ends a sign-in that was denied, so that its browser cannot ask the hooks again.
///
/// # Errors
/// When storage fails.
pub fn discard(tx: &mut Tx<'_>, realm: &RealmId, token: &TokenHash) -> Result<TxDecision<()>, AbortError> {
    tx.delete::<PendingSignIns>(&(realm.clone(), *token))?;
    Ok(TxDecision::Commit(()))
}
