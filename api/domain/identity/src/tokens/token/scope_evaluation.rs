//! Evaluates which scopes a token gets, with a reason for each. The decision to issue a token and its explanation share
//! this evaluation, which also runs the checks of the client and the user.

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};

use super::client_and_user_checks::{check_client, load_user};
use super::group_limit::{GroupLimit, to_access_subject};
use super::issuance_error::IssueTokenError;
use super::owner_limits;
use super::profile::JwtProfile;
use super::user_claims::TokenUser;
use crate::access::{self, AccessSubject, NO_EXPIRY};
use crate::clients::client::{self, AuthMethod, Clients, GrantType};
use crate::ids::{ClientId, UserId};
use crate::realms::realm::Realms;
use crate::tokens::scope::system::{ScopePrivilege, self_service_scope};
use crate::tokens::scope::{
    HeldScopes, MAX_SCOPES, Scope, ScopeList, ScopeRequestError, capability_set_group, check_requested, governing_scope,
};
use crate::tokens::scope_policy::{ApplicablePolicies, PolicyRule, ScopePolicyDecision};
use crate::users::access_blocker::AccessMethod;
use crate::users::admin_role::{self, Role};

/// The scope that no policy can deny, because it reveals nothing but the user's ID.
pub(super) const OPENID: &str = "openid";

/// The origin of the scopes to evaluate.
#[derive(Clone, Copy, Debug)]
pub(super) enum ScopeSource<'a> {
    /// A request: if the client does not hold one of the scopes, the whole request is rejected.
    Request(Option<&'a ScopeList>),
    /// An earlier grant: scopes that the client no longer holds are dropped.
    Grant(&'a ScopeList),
}

/// The input of an evaluation.
#[derive(Clone, Copy, Debug)]
pub(super) struct EvaluationInput<'a> {
    pub(super) client: &'a StoredRecord<Clients>,
    pub(super) auth_method: AuthMethod,
    pub(super) user: Option<UserId>,
    /// The only groups of the user that apply; `None` means all.
    pub(super) group_limit: Option<&'a GroupLimit>,
    /// Whether the subject comes from an exchanged token. With `user: None`, the subject is another client.
    pub(super) exchanged: bool,
    /// The other client that is the subject, if any.
    pub(super) subject_client: Option<&'a ClientId>,
    pub(super) grant_type: GrantType,
    pub(super) audiences: &'a [String],
    pub(super) scopes: ScopeSource<'a>,
}

/// The reason a scope is granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopeGrantReason {
    /// The token is the client's own, and the client holds the scope.
    HeldByClient,
    /// The scope is `openid`, which no policy can deny.
    OpenId,
    /// A policy permits the scope.
    Policy(ScopePolicyDecision),
}

/// The reason a scope is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScopeDropReason {
    /// The scope is privileged, and the user has no role that covers it fully. Or the token is limited to some of the
    /// user's groups, and a privilege over an account or the realm would give access to the others.
    MissingRole,
    /// A policy denies the scope.
    Policy(ScopePolicyDecision),
    /// No policy applies to the scope.
    NoPolicy,
    /// The client no longer holds the scope.
    NoLongerHeldByClient,
    /// The client's owners chose the scope, and one of them is blocked or none is left.
    OwnerInactive,
}

/// The verdict on one scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScopeVerdict {
    /// The scope is in the token.
    Granted(ScopeGrantReason),
    /// The scope is omitted from the token, without an error.
    Dropped(ScopeDropReason),
    /// The scope causes the whole request to be rejected.
    Rejected(ScopeRequestError),
}

impl ScopeVerdict {
    pub(super) const HELD: Self = Self::Granted(ScopeGrantReason::HeldByClient);

    pub(super) const fn is_granted(&self) -> bool {
        matches!(self, Self::Granted(_))
    }
}

/// The result of evaluating a [`EvaluationInput`].
#[derive(Clone, Debug)]
pub(super) struct TokenEvaluation {
    /// The reason no token is issued, regardless of the scopes.
    pub(super) error: Option<IssueTokenError>,
    /// Every requested scope with its verdict, in order.
    pub(super) scopes: Vec<(Scope, ScopeVerdict)>,
    pub(super) profile: JwtProfile,
    pub(super) user: Option<TokenUser>,
    /// When the subject's access to the client or to an audience expires.
    pub(super) access_expiry: Timestamp,
}

impl TokenEvaluation {
    /// Returns the granted scopes, or the first reason no token is issued.
    pub(super) fn outcome(&self) -> Result<ScopeList, IssueTokenError> {
        if let Some(error) = &self.error {
            return Err(error.clone());
        }
        let error = self.scopes.iter().find_map(|(_, verdict)| match verdict {
            ScopeVerdict::Rejected(error) => Some(error.clone()),
            ScopeVerdict::Granted(_) | ScopeVerdict::Dropped(_) => None,
        });
        match (error, self.granted_scopes()) {
            (Some(error), _) => Err(error.into()),
            // Capability sets can expand to more scopes than a request may contain.
            (None, granted) if granted.len() > MAX_SCOPES => Err(IssueTokenError::TooLarge),
            (None, granted) => Ok(granted),
        }
    }

    fn granted_scopes(&self) -> ScopeList {
        let granted = self.scopes.iter().filter(|(_, verdict)| verdict.is_granted());
        granted.map(|(scope, _)| scope.clone()).collect()
    }
}

/// Evaluates a token request. The client must belong to this realm, and both must be read from the same state.
pub(super) fn evaluate(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    input: &EvaluationInput<'_>,
) -> Result<TokenEvaluation, AbortError> {
    let client_scopes = input.client.row.scopes()?;
    let path_scopes = realm.row.path_scopes.as_slice();
    let profile = JwtProfile::for_client(&input.client.row, &client_scopes, &realm.row)?;
    let (token_user, user_error) = load_user(read, realm, input)?;
    let subject_client = input.subject_client.map_or(Ok(None), |id| client::get(read, &realm.key, id))?;
    let service = subject_client.as_ref().unwrap_or(input.client);
    let subject = input.user.map_or(AccessSubject::Client(service), |user| to_access_subject(user, input.group_limit));
    let (access_expiry, access_error) = match access::check_client_access(read, input.client, input.audiences, subject)?
    {
        Ok(expiry) => (expiry, None),
        Err(denial) => (NO_EXPIRY, Some(denial.into())),
    };
    let mut error = check_client(input).or(user_error).or(access_error);
    let with_defaults = match input.scopes {
        ScopeSource::Request(requested) => input.client.row.add_default_scopes(requested, &client_scopes, path_scopes),
        ScopeSource::Grant(_) => None,
    };
    let source = match &with_defaults {
        None => input.scopes,
        // An empty request would stand for all scopes of the client.
        Some(scopes) if scopes.is_empty() => ScopeSource::Grant(scopes),
        Some(scopes) => ScopeSource::Request(Some(scopes)),
    };
    let scopes = match (input.user, &token_user) {
        (None, _) => {
            let mut verdicts = evaluate_scopes(&client_scopes, path_scopes, source, |_| ScopeVerdict::HELD);

            // The owners are not present, just like a user whose token is refreshed.
            if !owner_limits::apply(read, realm, service, AccessMethod::RefreshToken, &mut verdicts)? {
                error.get_or_insert(IssueTokenError::OwnerInactive);
            }
            verdicts
        }
        (Some(_), Some(token_user)) => {
            let policies = token_user.load_policies(read, realm)?;
            let roles = load_roles(read, realm, token_user, &client_scopes)?;
            let evaluate_held = |scope: &Scope| evaluate_for_user(&policies, token_user, &roles, scope);
            let verdicts = evaluate_scopes(&client_scopes, path_scopes, source, evaluate_held);
            // A grant holds the scopes that its user saw, and nothing is added later.
            if matches!(input.scopes, ScopeSource::Request(_)) {
                let verdicts =
                    expand_capability_sets(verdicts, token_user, &policies, &client_scopes, path_scopes, evaluate_held);
                add_self_service_scopes(verdicts, evaluate_held)?
            } else {
                verdicts
            }
        }
        // The user does not exist, so no scopes are granted.
        (Some(_), None) => Vec::new(),
    };
    Ok(TokenEvaluation { error, scopes, profile, user: token_user, access_expiry })
}

/// Returns the scopes of an issued token that its client and its user may still have, in the token's order.
pub(super) fn current_user_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    token_user: &TokenUser,
    scopes: &ScopeList,
) -> Result<ScopeList, AbortError> {
    let client_scopes = client.row.scopes()?;
    let policies = token_user.load_policies(read, realm)?;
    let roles = load_roles(read, realm, token_user, &client_scopes)?;
    let verdicts = evaluate_scopes(&client_scopes, &realm.row.path_scopes, ScopeSource::Grant(scopes), |scope| {
        evaluate_for_user(&policies, token_user, &roles, scope)
    });
    let granted = verdicts.into_iter().filter(|(_, verdict)| verdict.is_granted());
    Ok(granted.map(|(scope, _)| scope).collect())
}

/// Returns the scopes of an issued client token that are still allowed, in the token's order. For an exchanged token,
/// `subject_client` is the subject.
pub(super) fn current_client_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    subject_client: Option<&ClientId>,
    scopes: &ScopeList,
) -> Result<ScopeList, AbortError> {
    let client_scopes = client.row.scopes()?;
    let held_scopes = HeldScopes::new(&client_scopes, &realm.row.path_scopes);
    let scopes = scopes.iter().filter(|scope| held_scopes.allows(scope)).cloned().collect();
    let subject_client = subject_client.map_or(Ok(None), |id| client::get(read, &realm.key, id))?;
    owner_limits::remaining_scopes(read, realm, subject_client.as_ref().unwrap_or(client), scopes)
}

fn evaluate_scopes(
    client_scopes: &ScopeList,
    path_scopes: &[String],
    source: ScopeSource<'_>,
    evaluate_held: impl Fn(&Scope) -> ScopeVerdict,
) -> Vec<(Scope, ScopeVerdict)> {
    let checked = match source {
        ScopeSource::Request(requested) => check_requested(client_scopes, requested, path_scopes),
        // An empty list means that no scope was left in the grant, not that all are requested.
        ScopeSource::Grant(scopes) if scopes.is_empty() => Vec::new(),
        ScopeSource::Grant(scopes) => check_requested(client_scopes, Some(scopes), path_scopes),
    };
    let decide_scope = |scope: &Scope, error: Result<(), ScopeRequestError>| match (error, source) {
        (Ok(()), _) => evaluate_held(scope),
        (Err(error), ScopeSource::Request(_)) => ScopeVerdict::Rejected(error),
        (Err(_), ScopeSource::Grant(_)) => ScopeVerdict::Dropped(ScopeDropReason::NoLongerHeldByClient),
    };
    checked
        .into_iter()
        .map(|(scope, error)| {
            let verdict = decide_scope(&scope, error);
            (scope, verdict)
        })
        .collect()
}

/// Adds the scopes of each granted capability set, as far as the client holds them. Privileged scopes must be requested
/// explicitly.
fn expand_capability_sets(
    mut verdicts: Vec<(Scope, ScopeVerdict)>,
    token_user: &TokenUser,
    policies: &ApplicablePolicies,
    client_scopes: &ScopeList,
    path_scopes: &[String],
    evaluate_held: impl Fn(&Scope) -> ScopeVerdict,
) -> Vec<(Scope, ScopeVerdict)> {
    let mut additional = Vec::new();
    for (scope, verdict) in verdicts.iter_mut().filter(|(_, verdict)| verdict.is_granted()) {
        let Some(name) = capability_set_group(scope) else { continue };
        let Some(group) = token_user.find_group(name) else {
            *verdict = ScopeVerdict::Rejected(ScopeRequestError::NotMember(scope.clone()));
            continue;
        };
        let permitted = policies.scopes_permitted_to(group, client_scopes);
        let held_scopes = HeldScopes::new(client_scopes, path_scopes);
        additional.extend(
            permitted
                .iter()
                .filter(|candidate| {
                    held_scopes.allows(candidate)
                        && ScopePrivilege::from_scope(candidate.as_str()) == ScopePrivilege::None
                })
                .cloned(),
        );
    }
    for scope in additional {
        if verdicts.iter().all(|(existing, _)| *existing != scope) {
            let verdict = evaluate_held(&scope);
            verdicts.push((scope, verdict));
        }
    }
    verdicts
}

/// Adds the self-service scopes that replace scopes for which the user lacks a role.
fn add_self_service_scopes(
    mut verdicts: Vec<(Scope, ScopeVerdict)>,
    evaluate_held: impl Fn(&Scope) -> ScopeVerdict,
) -> Result<Vec<(Scope, ScopeVerdict)>, AbortError> {
    let is_named = |part: &str| verdicts.iter().any(|(scope, _)| scope.as_str() == part);
    let lack_role =
        verdicts.iter().filter(|(_, verdict)| *verdict == ScopeVerdict::Dropped(ScopeDropReason::MissingRole));
    let parts = lack_role.filter_map(|(scope, _)| self_service_scope(scope.as_str())).filter(|part| !is_named(part));
    let parts: ScopeList =
        parts.map(Scope::parse).collect::<Result<_, _>>().map_err(|_| AbortError::corrupt("self-service scope"))?;
    verdicts.extend(parts.iter().map(|part| (part.clone(), evaluate_held(part))));
    Ok(verdicts)
}

/// Loads the roles that determine which of a client's scopes a user may have. Most clients hold no scope that needs a
/// role.
pub(super) fn load_roles(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    token_user: &TokenUser,
    client_scopes: &ScopeList,
) -> Result<Vec<Role>, AbortError> {
    let needs_role = |scope: &Scope| {
        !matches!(ScopePrivilege::from_scope(scope.as_str()), ScopePrivilege::None | ScopePrivilege::OwnAccount)
    };
    if token_user.is_limited() || !client_scopes.iter().any(needs_role) {
        return Ok(Vec::new());
    }
    let mut roles: Vec<Role> = admin_role::in_user_record(token_user.row()).collect();
    if !roles.contains(&Role::Administrator) {
        roles
            .extend(admin_role::effective_grants(read, &realm.key, token_user.id())?.into_iter().map(|held| held.role));
    }
    Ok(roles)
}

/// Decides whether a user with these roles may have a scope that the client holds.
pub(super) fn evaluate_for_user(
    policies: &ApplicablePolicies,
    token_user: &TokenUser,
    roles: &[Role],
    scope: &Scope,
) -> ScopeVerdict {
    if scope.as_str() == OPENID {
        return ScopeVerdict::Granted(ScopeGrantReason::OpenId);
    }
    let is_allowed = match ScopePrivilege::from_scope(scope.as_str()) {
        ScopePrivilege::None => true,
        _ if token_user.is_limited() => false,
        ScopePrivilege::OwnAccount => true,
        ScopePrivilege::RealmRead | ScopePrivilege::RealmWrite => {
            roles.iter().any(|role| role.grants_scope(scope.as_str()))
        }
    };
    if !is_allowed {
        return ScopeVerdict::Dropped(ScopeDropReason::MissingRole);
    }
    match policies.decide(&governing_scope(scope)) {
        None => ScopeVerdict::Dropped(ScopeDropReason::NoPolicy),
        Some(decision) if decision.rule == PolicyRule::Permit => {
            ScopeVerdict::Granted(ScopeGrantReason::Policy(decision))
        }
        Some(decision) => ScopeVerdict::Dropped(ScopeDropReason::Policy(decision)),
    }
}
