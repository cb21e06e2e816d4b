//! Keeps administrators from saving rules of the realm that would lock them out.

use raft_store_core::{AbortError, Read};

use super::decision::{RuleDecision, RuleOutcome};
use super::definition::SignInRuleError;
use super::evaluate::{evaluate_lists, find_denial_with_every_factor};
use super::record::StoredRule;
use crate::RecordKey as _;
use crate::access::Caller;
use crate::authentication::{factor, session};
use crate::ids::RealmId;
use crate::realms::realm;
use crate::tokens::custom_claim::EvaluationFailure;
use crate::tokens::token::UserAuthentication;
use crate::users::user;

/// Returns the lock-out that replacing the realm's rules would cause. One that already exists is not reported, so that
/// it can be repaired in several steps.
pub(super) fn find_new(
    read: &dyn Read,
    realm: &RealmId,
    [old, new]: [&[StoredRule]; 2],
    caller: &Caller,
) -> Result<Option<SignInRuleError>, AbortError> {
    if let Some(rule) = find_rule_denying_caller(read, realm, new, caller)?
        && find_rule_denying_caller(read, realm, old, caller)?.is_none()
    {
        return Ok(Some(SignInRuleError::AuthorLockedOut(rule)));
    }
    let is_new = do_administrators_need_email(read, realm, new)? && !do_administrators_need_email(read, realm, old)?;
    Ok(is_new.then_some(SignInRuleError::NoAdministratorFactor))
}

/// Whether every administrator would have to add a first factor after an emailed link. If that email does not arrive,
/// nobody is left to change the rules.
fn do_administrators_need_email(read: &dyn Read, realm: &RealmId, rules: &[StoredRule]) -> Result<bool, AbortError> {
    let Some(realm) = realm::get(read, realm)? else { return Ok(false) };
    let (administrators, lists) = (user::active_administrators(read, &realm.key)?, [(None, rules.to_vec())]);
    for administrator in &administrators {
        let subject = UserAuthentication::with_password(administrator.id(), false);
        let needs_email = factor::first_factor_needs_email(&realm.row, administrator)
            && factor::get(read, &realm.key, subject.user)?.is_empty()
            && RuleOutcome::combine(&evaluate_lists(read, &realm, subject, None, &lists)?) == RuleOutcome::MfaRequired;
        if !needs_email {
            return Ok(false);
        }
    }
    Ok(!administrators.is_empty())
}

/// Returns the name of the rule that would deny the caller if these were the realm's rules, and the caller signed in
/// again in the same way. Returns `None` for a caller who is not a user.
fn find_rule_denying_caller(
    read: &dyn Read,
    realm: &RealmId,
    rules: &[StoredRule],
    caller: &Caller,
) -> Result<Option<String>, AbortError> {
    let (Some(user), Some(realm)) = (caller.user_id(), realm::get(read, realm)?) else { return Ok(None) };
    let (amr, upstream_acr) = match (caller.session_hash(), caller.access_token()) {
        (Some(hash), _) => session::validate(read, &realm.key, hash)?
            .map_or_default(|session| (session.amr().to_vec(), session.upstream_acr().to_owned())),
        (None, Some(token)) => (token.authentication().1, token.upstream_acr().to_owned()),
        (None, None) => return Ok(None),
    };
    let subject = UserAuthentication { user, amr: &amr, upstream_acr: &upstream_acr };
    let lists = [(None, rules.to_vec())];
    let denial = match evaluate_lists(read, &realm, subject, None, &lists)?.pop() {
        Some(decision) if decision.outcome == RuleOutcome::MfaRequired => {
            find_denial_with_every_factor(read, &realm, subject, &lists)?
        }
        decision => decision.filter(|decision| decision.outcome.is_denial()),
    };
    let is_certain = |denial: &RuleDecision| denial.outcome != RuleOutcome::Failed(EvaluationFailure::UnknownLogin);
    Ok(denial.filter(is_certain).map(|denial| denial.rule))
}
