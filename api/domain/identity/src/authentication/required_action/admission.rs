//! The last step of a sign-in, once the user has nothing left to do: the realm's sign-in hooks and rules.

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

/// Returns `earlier` or, if there is no such action, the one that the realm's hooks and rules require. A rule's second
/// factor comes before the hooks, which see only complete authentications. Its denial comes after them, because they
/// may set an attribute that it reads.
pub(crate) fn or_admission_step(
    earlier: Option<AccessBlocker>,
    read: &impl Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    passed_hooks: &[String],
) -> Result<Option<AccessBlocker>, AbortError> {
    if earlier.is_some() {
        return Ok(earlier);
    }
    let outcome = sign_in_rule::check(read, realm, subject, None)?.map(|decision| decision.outcome);
    Ok(if outcome == Some(RuleOutcome::MfaRequired) {
        let has_factor = !factor::get(read, &realm.key, subject.user)?.is_empty();
        Some(if has_factor { AccessBlocker::FactorNotVerified } else { AccessBlocker::FactorMissing })
    } else if hook::find_for_sign_in(read, realm, subject, to_method(subject)?, passed_hooks)?.is_some() {
        Some(AccessBlocker::HookPending)
    } else {
        outcome.map(|_| AccessBlocker::DeniedByRule)
    })
}
