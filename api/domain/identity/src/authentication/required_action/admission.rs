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
    read: &impl Read,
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
/// The hooks come after every factor that the user has. They come before a new password or factor, so that whoever they
/// deny cannot change the account's credentials, and before a rule's denial, because they may set an attribute that the
/// rule reads.
pub(crate) fn or_admission_step(
    earlier: Option<AccessBlocker>,
    read: &impl Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    passed_hooks: &[String],
) -> Result<Option<AccessBlocker>, AbortError> {
    let action = if earlier.is_some() { earlier } else { find_rule_action(read, realm, subject)? };
    let follows_hooks = matches!(
        action,
        None | Some(AccessBlocker::TemporaryPassword | AccessBlocker::FactorMissing | AccessBlocker::DeniedByRule)
    );
    if follows_hooks && hook::find_for_sign_in(read, realm, subject, to_method(subject)?, passed_hooks)?.is_some() {
        return Ok(Some(AccessBlocker::HookPending));
    }
    Ok(action)
}
