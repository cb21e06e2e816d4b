//! Evaluates the lists that apply to a request: the realm's, the client's, and those of the audiences.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::decision::{RuleDecision, RuleOutcome};
use super::definition::{self, RuleAction, RuleDefinition, SignInRuleError};
use super::record::{self, StoredRule};
use crate::RecordKey as _;
use crate::access::{self, Caller, Permission};
use crate::authentication::session::Amr;
use crate::clients::client::{self, Clients, registration};
use crate::ids::ClientId;
use crate::mutant::Mutant;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::{CompiledExpression, EvaluationFailure, ExpressionContext, Variable};
use crate::tokens::scope::{Scope, ScopeList};
use crate::tokens::token::{ExpressionUser, UserAuthentication};
use crate::users::user;

/// The client that a user wants to use.
#[derive(Clone, Copy, Debug)]
pub struct RuleTarget<'a> {
    /// The requesting client.
    pub client: &'a StoredRecord<Clients>,
    /// The audiences of its tokens.
    pub audiences: &'a [String],
    /// The scopes that it would get.
    pub scopes: &'a ScopeList,
}

/// A list with the client that it belongs to.
pub(super) type OwnedList = (Option<ClientId>, Vec<StoredRule>);

fn load_lists(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    target: Option<RuleTarget<'_>>,
) -> Result<Vec<OwnedList>, AbortError> {
    let flags = realm.row.extension_use();
    let mut lists = Vec::new();
    if flags.realm_rules {
        lists.push((None, record::load(read, &realm.key, None)?));
    }
    if let Some(target) = target.filter(|_| flags.client_rules) {
        let audiences = if Mutant::AudienceRulesIgnored.is_active() { &[] } else { target.audiences };
        let others = client::load_audiences(read, target.client, audiences)?;
        for owner in std::iter::once(target.client).chain(&others).filter(|client| client.row.has_sign_in_rules) {
            lists.push((Some(owner.client_id().clone()), record::load(read, &realm.key, Some(owner.client_id()))?));
        }
    }
    Ok(lists)
}

/// Whether a stored condition depends on how the user authenticated.
pub(super) fn reads_login(rule: &StoredRule) -> bool {
    CompiledExpression::from_stored(&rule.condition)
        .is_ok_and(|condition| condition.uses(Variable::Amr) || condition.uses(Variable::Acr))
}

/// Returns the decision of each list that has one.
pub(super) fn evaluate_lists(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    target: Option<RuleTarget<'_>>,
    lists: &[OwnedList],
) -> Result<Vec<RuleDecision>, AbortError> {
    if lists.is_empty() {
        return Ok(Vec::new());
    }
    let owners: Vec<&ClientId> = lists.iter().filter_map(|(owner, _)| owner.as_ref()).collect();
    let user = ExpressionUser::load(read, realm, subject, &owners)?;
    let user = user.ok_or_else(|| AbortError::corrupt("sign-in rules for a user who does not exist"))?;
    let client_id = target.map_or("", |target| target.client.client_id().as_str());
    let scopes: Vec<&str> = target.iter().flat_map(|target| target.scopes.iter().map(Scope::as_str)).collect();
    let mut decisions = Vec::new();
    for (owner, rules) in lists {
        let context = ExpressionContext::build(client_id, &scopes, &user.to_variables(owner.as_ref()), |_| true);
        for rule in rules {
            let result = if subject.amr.is_empty() && reads_login(rule) {
                Err(EvaluationFailure::UnknownLogin)
            } else {
                CompiledExpression::from_stored(&rule.condition).and_then(|condition| condition.test(&context))
            };
            let outcome = match (result, RuleAction::from_stored(rule.action)?) {
                (Ok(false), _) => continue,
                (Err(failure), _) => RuleOutcome::Failed(failure),
                (Ok(true), RuleAction::Deny) => RuleOutcome::Denied,
                (Ok(true), RuleAction::RequireMfa) if !Amr::is_multi_factor(subject.amr) => RuleOutcome::MfaRequired,
                (Ok(true), RuleAction::Allow | RuleAction::RequireMfa) => RuleOutcome::Allowed,
            };
            decisions.push(RuleDecision {
                client: owner.clone(),
                user: Some(subject.user),
                rule: rule.name.clone(),
                outcome,
                message: rule.message.clone(),
            });
            break;
        }
    }
    Ok(decisions)
}

/// Returns the first decision that does not admit the user, who must exist. Without a target, only the realm's rules
/// apply. Reads nothing in a realm without rules.
pub(crate) fn check(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    target: Option<RuleTarget<'_>>,
) -> Result<Option<RuleDecision>, AbortError> {
    let decisions = evaluate_lists(read, realm, subject, target, &load_lists(read, realm, target)?)?;
    Ok(decisions.into_iter().find(|decision| decision.outcome != RuleOutcome::Allowed))
}

/// Returns a denial that holds whichever second factor the user goes on to present.
pub(super) fn find_denial_with_every_factor(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    lists: &[OwnedList],
) -> Result<Option<RuleDecision>, AbortError> {
    let mut denial = None;
    for factor in [&[Amr::OneTimePassword][..], &[Amr::Passkey], &[Amr::Passkey, Amr::MultiFactor]] {
        let amr = [subject.amr, factor].concat();
        let decisions = evaluate_lists(read, realm, UserAuthentication { amr: &amr, ..subject }, None, lists)?;
        denial = decisions.into_iter().find(|decision| decision.outcome.is_denial());
        if denial.is_none() {
            break;
        }
    }
    Ok(denial)
}

/// Returns the denial by the realm's rules of a user whom they admit neither now nor with any second factor.
pub(crate) fn find_final_denial(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
) -> Result<Option<RuleDecision>, AbortError> {
    let Some(current) = check(read, realm, subject, None)? else { return Ok(None) };
    let later = find_denial_with_every_factor(read, realm, subject, &load_lists(read, realm, None)?)?;
    Ok(later.map(|later| if current.outcome.is_denial() { current } else { later }))
}

/// Whether the realm's rules require a second factor that the user has not presented.
pub(crate) fn requires_second_factor(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
) -> Result<bool, AbortError> {
    Ok(check(read, realm, subject, None)?.is_some_and(|decision| decision.outcome == RuleOutcome::MfaRequired))
}

/// Returns the first denial for an owner of a service that users control. The owners are not present, so no second
/// factor is required, and the rules that read `amr` or `acr` are skipped.
pub(crate) fn check_owners(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    service: &StoredRecord<Clients>,
    target: RuleTarget<'_>,
) -> Result<Option<RuleDecision>, AbortError> {
    if !service.row.is_controlled_by_users() {
        return Ok(None);
    }
    let mut lists = load_lists(read, realm, Some(target))?;
    lists.retain(|(owner, _)| owner.as_ref() != Some(service.client_id()));
    if lists.is_empty() {
        return Ok(None);
    }
    let mut owners = Vec::new();
    for id in registration::list_accountable_owners(read, &realm.key, service.client_id())? {
        owners.extend(user::get(read, &realm.key, id)?.map(|_| id));
    }
    if owners.is_empty() {
        // Anyone can register a client without an owner.
        let outcome = RuleOutcome::Failed(EvaluationFailure::NoUser);
        return Ok(lists.into_iter().filter(|(owner, _)| owner.is_some()).find_map(|(client, rules)| {
            Some(RuleDecision {
                client,
                user: None,
                rule: rules.into_iter().next()?.name,
                outcome,
                message: String::new(),
            })
        }));
    }
    for (_, rules) in &mut lists {
        rules.retain(|rule| !reads_login(rule));
    }
    for user in owners {
        let subject = UserAuthentication { user, amr: &[], upstream_acr: "" };
        let mut decisions = evaluate_lists(read, realm, subject, Some(target), &lists)?.into_iter();
        if let Some(denial) = decisions.find(|decision| decision.outcome.is_denial()) {
            return Ok(Some(denial));
        }
    }
    Ok(None)
}

/// Returns the decision of each list that has one for an existing user.
///
/// # Errors
/// When the caller may not read the realm, or storage fails.
pub fn explain(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: UserAuthentication<'_>,
    target: Option<RuleTarget<'_>>,
    caller: &Caller,
) -> Result<Vec<RuleDecision>, AbortError> {
    access::authorize_read(read, &realm.key, caller, Permission::ReadRealm)?;
    evaluate_lists(read, realm, subject, target, &load_lists(read, realm, target)?)
}

/// A trial of rules, which need not be saved.
#[derive(Clone, Copy, Debug)]
pub struct RuleTrial<'a> {
    /// The user to try the rules on.
    pub subject: UserAuthentication<'a>,
    /// The client that the user signs in to, if any.
    pub client: Option<&'a ClientId>,
    /// The scopes that the client gets; `None` means all that it holds.
    pub scopes: Option<&'a ScopeList>,
    /// The rules that replace the client's, or without a client the realm's.
    pub draft: Option<&'a [RuleDefinition]>,
}

/// Returns the decision of each list that has one, as it would be after saving the draft.
///
/// # Errors
/// Inner error: the draft could not be saved, or the user or the client does not exist.
pub fn try_rules(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    trial: &RuleTrial<'_>,
    caller: &Caller,
) -> Result<Result<Vec<RuleDecision>, SignInRuleError>, AbortError> {
    access::authorize_read(read, &realm.key, caller, Permission::ReadRealm)?;
    if user::get(read, &realm.key, trial.subject.user)?.is_none() {
        return Ok(Err(SignInRuleError::UserNotFound));
    }
    let client = match trial.client.map(|id| client::get(read, &realm.key, id)).transpose()? {
        Some(None) => return Ok(Err(SignInRuleError::ClientNotFound)),
        client => client.flatten(),
    };
    let held = client.as_ref().map(|client| client.row.scopes()).transpose()?.unwrap_or_default();
    let target =
        client.as_ref().map(|client| RuleTarget { client, audiences: &[], scopes: trial.scopes.unwrap_or(&held) });
    let mut lists = load_lists(read, realm, target)?;
    if let Some(draft) = trial.draft {
        let stored = record::load(read, &realm.key, trial.client)?;
        lists.retain(|(owner, _)| owner.as_ref() != trial.client);
        match definition::to_stored(read, &realm.key, trial.client, draft, &stored)? {
            Ok(rules) => lists.push((trial.client.cloned(), rules)),
            Err(error) => return Ok(Err(error)),
        }
    }
    evaluate_lists(read, realm, trial.subject, target, &lists).map(Ok)
}
