//! Applies a realm's sign-in rules to a token that could otherwise be issued.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::expression_user::UserAuthentication;
use super::issuance_error::IssueTokenError;
use super::subject::TokenSubject;
use crate::access::ClientAccessDenial;
use crate::authentication::sign_in_rule::{self, RuleDecision, RuleOutcome, RuleTarget};
use crate::clients::client;
use crate::realms::realm::Realms;

fn to_error(read: &dyn Read, target: RuleTarget<'_>, decision: RuleDecision) -> Result<IssueTokenError, AbortError> {
    if decision.outcome == RuleOutcome::MfaRequired {
        return Ok(IssueTokenError::SecondFactorRequiredByRule(Box::new(decision)));
    }
    let owner = decision.client.as_ref().map(|id| client::get(read, &target.client.key.0, id)).transpose()?.flatten();
    let client = Box::new(owner.unwrap_or_else(|| target.client.clone()));
    Ok(ClientAccessDenial { client, rule: Some(Box::new(decision)) }.into())
}

/// Returns the error of the first sign-in rule that does not admit an existing user to a client.
pub(crate) fn check_user_rules(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    user: UserAuthentication<'_>,
    target: RuleTarget<'_>,
) -> Result<Option<IssueTokenError>, AbortError> {
    sign_in_rule::check(read, realm, user, Some(target))?.map(|decision| to_error(read, target, decision)).transpose()
}

/// Works like [`check_user_rules`] for any subject. A service that users control needs all its owners to be admitted.
pub(super) fn check_rules(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: &TokenSubject,
    target: RuleTarget<'_>,
) -> Result<Option<IssueTokenError>, AbortError> {
    let flags = realm.row.extension_use();
    if !flags.realm_rules && !flags.client_rules {
        return Ok(None);
    }
    if let Some(user) = subject.to_authentication() {
        return check_user_rules(read, realm, user, target);
    }
    let other = subject.other_client().map(|id| client::get(read, &realm.key, id)).transpose()?.flatten();
    let denial = sign_in_rule::check_owners(read, realm, other.as_ref().unwrap_or(target.client), target)?;
    denial.map(|decision| to_error(read, target, decision)).transpose()
}
