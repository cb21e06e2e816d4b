//! The place of the realm's sign-in hooks and rules among the steps of a sign-in.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::authentication::factor;
use crate::authentication::hook;
use crate::authentication::sign_in_rule::{self, RuleOutcome};
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{AccessBlocker, AccessMethod};

pub(super) fn to_method(subject: UserAuthentication<'_>) -> Result<AccessMethod, AbortError> {
    let first = subject.amr.first().ok_or_else(|| AbortError::corrupt("sign-in without an authentication method"))?;
    Ok(AccessMethod::from_amr(*first))
}

/// Returns the action that the realm's rules require.
fn find_rule_action(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
) -> Result<Option<AccessBlocker>, AbortError> {
    let Some(decision) = sign_in_rule::check(read, realm, subject, None)? else { return Ok(None) };
    Ok(Some(if decision.outcome != RuleOutcome::MfaRequired {
        AccessBlocker::DeniedByRule
    } else if factor::get(read, &realm.key, subject.user)?.is_empty() {
        AccessBlocker::FactorMissing
    } else {
        AccessBlocker::FactorNotVerified
    }))
}

/// Returns the next action: `earlier`, the one that the realm's rules require, or the question to its hooks.
///
/// Every factor that the user has comes first. The hooks follow, and then a rule's denial, because a hook may set an
/// attribute that the rule reads. The actions that change the account come last, so that a denied user changes
/// nothing. Only a denial that a second factor could lift waits for them.
pub(crate) fn or_admission_step(
    earlier: Option<AccessBlocker>,
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    passed_hooks: &[String],
) -> Result<Option<AccessBlocker>, AbortError> {
    use AccessBlocker::{
        AupUnsigned, DeniedByRule, FactorMissing, FactorNotVerified, ProfileIncomplete, TemporaryPassword,
    };
    if !matches!(earlier, None | Some(TemporaryPassword | FactorMissing | AupUnsigned | ProfileIncomplete)) {
        return Ok(earlier);
    }
    let rule_action = find_rule_action(read, realm, subject)?;
    Ok(if rule_action == Some(FactorNotVerified) {
        rule_action
    } else if hook::find_for_sign_in(read, realm, subject, to_method(subject)?, passed_hooks)?.is_some() {
        Some(AccessBlocker::HookPending)
    } else if rule_action.is_some() && sign_in_rule::find_final_denial(read, realm, subject)?.is_some() {
        Some(DeniedByRule)
    } else if rule_action == Some(FactorMissing) && earlier != Some(TemporaryPassword) {
        rule_action
    } else {
        earlier.or(rule_action)
    })
}
