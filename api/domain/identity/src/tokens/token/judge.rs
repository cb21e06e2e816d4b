//! The evaluation behind every token decision and its explanation.

use raft_store_core::{Abort, Read, Stored};

use super::decide::IssueRefused;
use super::group_limit::GroupLimit;
use super::owner_limits;
use super::person::Person;
use super::profile::Profile;
use crate::client::{self, AuthMethod, Clients, GrantType};
use crate::ids::{ClientId, UserId};
use crate::obstacle::{self, Stopped, Way};
use crate::policy::{DecidedBy, Policies, Rule};
use crate::realm::Realms;
use crate::role::{self, Role};
use crate::scope::system::{Power, own_part};
use crate::scope::{Held, MAX_SCOPES, Scope, ScopeList, ScopeRefused, capability_set, decided_by, offer};
use crate::user;

/// The scope that no policy can deny, because it reveals nothing but the user's ID.
pub(super) const OPENID: &str = "openid";

/// The origin of the scopes to evaluate.
#[derive(Clone, Copy, Debug)]
pub(super) enum Asked<'a> {
    /// A request: if the client does not hold one of the scopes, the whole request is rejected.
    Request(Option<&'a ScopeList>),
    /// An earlier grant: scopes that the client no longer holds are dropped.
    Grant(&'a ScopeList),
}

/// The input of an evaluation.
#[derive(Clone, Copy, Debug)]
pub(super) struct Case<'a> {
    pub(super) client: &'a Stored<Clients>,
    pub(super) method: AuthMethod,
    pub(super) user: Option<UserId>,
    /// The only groups of the user that apply; `None` means all.
    pub(super) groups: Option<&'a GroupLimit>,
    /// Whether the subject comes from an exchanged token. With `user: None`, the subject is another client.
    pub(super) exchanged: bool,
    /// The other client that is the subject, if any.
    pub(super) service: Option<&'a ClientId>,
    pub(super) grant: GrantType,
    pub(super) asked: Asked<'a>,
}

/// The reason a scope is granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GivenBecause {
    /// The token is the client's own, and the client holds the scope.
    ClientHolds,
    /// The scope is `openid`, which no policy can deny.
    OpenId,
    /// A policy permits the scope.
    Policy(DecidedBy),
}

/// The reason a scope is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DroppedBecause {
    /// The scope is privileged, and the user has no role that covers it fully. Or the token is limited to some of the
    /// user's groups, and a privilege over an account or the realm would give access to the others.
    NoRole,
    /// A policy denies the scope.
    Policy(DecidedBy),
    /// No policy applies to the scope.
    NoPolicy,
    /// The client no longer holds the scope.
    ClientHoldsNoMore,
    /// The client's owners chose the scope, and one of them is blocked or none is left.
    OwnerInactive,
}

/// The verdict on one scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The scope is in the token.
    Given(GivenBecause),
    /// The scope is omitted from the token, without an error.
    Dropped(DroppedBecause),
    /// The scope causes the whole request to be rejected.
    Refused(ScopeRefused),
}

impl Verdict {
    pub(super) const HELD: Self = Self::Given(GivenBecause::ClientHolds);

    pub(super) const fn is_given(&self) -> bool {
        matches!(self, Self::Given(_))
    }
}

/// The result of evaluating a [`Case`].
#[derive(Clone, Debug)]
pub(super) struct Judgement {
    /// The reason no token is issued, regardless of the scopes.
    pub(super) refused: Option<IssueRefused>,
    /// Every requested scope with its verdict, in order.
    pub(super) scopes: Vec<(Scope, Verdict)>,
    pub(super) profile: Profile,
    pub(super) person: Option<Person>,
}

impl Judgement {
    /// Returns the granted scopes, or the first reason no token is issued.
    pub(super) fn scopes(&self) -> Result<ScopeList, IssueRefused> {
        if let Some(refused) = &self.refused {
            return Err(refused.clone());
        }
        let refused = self.scopes.iter().find_map(|(_, verdict)| match verdict {
            Verdict::Refused(refused) => Some(refused.clone()),
            Verdict::Given(_) | Verdict::Dropped(_) => None,
        });
        match (refused, self.given()) {
            (Some(refused), _) => Err(refused.into()),
            // Capability sets can expand to more scopes than a request may contain.
            (None, given) if given.len() > MAX_SCOPES => Err(IssueRefused::TooLarge),
            (None, given) => Ok(given),
        }
    }

    fn given(&self) -> ScopeList {
        let given = self.scopes.iter().filter(|(_, verdict)| verdict.is_given());
        given.map(|(scope, _)| scope.clone()).collect()
    }
}

/// Evaluates a token request. The client must belong to this realm, and both must be read from the same state.
pub(super) fn judge(read: &impl Read, realm: &Stored<Realms>, case: &Case<'_>) -> Result<Judgement, Abort> {
    let (held, own) = (case.client.row.scopes()?, realm.row.path_scopes.as_slice());
    let profile = Profile::choose(&held, realm.row.default_profile()?);
    let (person, person_refused) = person(read, realm, case)?;
    let mut refused = client_refused(case).or(person_refused);
    let scopes = match (case.user, &person) {
        (None, _) => {
            let mut weighed = weigh((&held, own), case.asked, |_| Verdict::HELD);
            let service = case.service.map_or(Ok(None), |id| client::get(read, &realm.key, id))?;
            // The owners are not present, just like a user whose token is refreshed.
            let subject = (service.as_ref().unwrap_or(case.client), Way::RefreshToken);
            if !owner_limits::apply(read, realm, subject, &mut weighed)? {
                refused.get_or_insert(IssueRefused::OwnerInactive);
            }
            weighed
        }
        (Some(_), Some(person)) => {
            let (policies, roles) = (person.policies(read, realm)?, roles(read, realm, person, &held)?);
            let of_held = |scope: &Scope| allowed(&policies, person, &roles, scope);
            let weighed = weigh((&held, own), case.asked, of_held);
            // A grant holds the scopes that its user saw, and nothing is added later.
            if matches!(case.asked, Asked::Request(_)) {
                let weighed = with_capability_sets(weighed, (person, &policies), (&held, own), of_held);
                with_own_parts(weighed, of_held)?
            } else {
                weighed
            }
        }
        // The user does not exist, so no scopes are granted.
        (Some(_), None) => Vec::new(),
    };
    Ok(Judgement { refused, scopes, profile, person })
}

/// Returns the scopes of an issued token that its client and its user may still have, in the token's order.
pub(super) fn still_given(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &Stored<Clients>,
    person: &Person,
    scopes: &ScopeList,
) -> Result<ScopeList, Abort> {
    let held = client.row.scopes()?;
    let (policies, roles) = (person.policies(read, realm)?, roles(read, realm, person, &held)?);
    let weighed =
        weigh((&held, &realm.row.path_scopes), Asked::Grant(scopes), |scope| allowed(&policies, person, &roles, scope));
    let given = weighed.into_iter().filter(|(_, verdict)| verdict.is_given());
    Ok(given.map(|(scope, _)| scope).collect())
}

/// Returns the scopes of an issued client token that are still allowed, in the token's order. For an exchanged token,
/// `service` is the subject.
pub(super) fn still_held(
    read: &impl Read,
    realm: &Stored<Realms>,
    (client, service): (&Stored<Clients>, Option<&ClientId>),
    scopes: &ScopeList,
) -> Result<ScopeList, Abort> {
    let held = client.row.scopes()?;
    let held = Held::new(&held, &realm.row.path_scopes);
    let scopes = scopes.iter().filter(|scope| held.allow(scope)).cloned().collect();
    let service = service.map_or(Ok(None), |id| client::get(read, &realm.key, id))?;
    owner_limits::remaining(read, realm, service.as_ref().unwrap_or(client), scopes)
}

fn client_refused(case: &Case<'_>) -> Option<IssueRefused> {
    let client = &case.client.row;
    if !client.active {
        return Some(IssueRefused::Suspended);
    }
    let fits = match case.grant {
        GrantType::ClientCredentials => case.user.is_none() && !case.exchanged,
        GrantType::AuthorizationCode | GrantType::DeviceCode | GrantType::Password => {
            case.user.is_some() && !case.exchanged
        }
        GrantType::RefreshToken => case.user.is_some() || case.exchanged,
        // The exchange of a token, or of a user's certificate.
        GrantType::TokenExchange => case.exchanged || case.user.is_some(),
        _ => false,
    };
    if !fits || !client.may_use(case.grant) {
        return Some(IssueRefused::Grant(case.grant));
    }
    (case.user.is_none() && case.method == AuthMethod::None).then_some(IssueRefused::PublicClient)
}

/// Loads the token's user, with the reason they may not get a token, if there is one.
fn person(
    read: &impl Read,
    realm: &Stored<Realms>,
    case: &Case<'_>,
) -> Result<(Option<Person>, Option<IssueRefused>), Abort> {
    let Some(id) = case.user else { return Ok((None, None)) };
    let Some(user) = user::get(read, &realm.key, id)? else { return Ok((None, Some(IssueRefused::UserGone))) };
    let obstacle = obstacle::between_in(read, &realm.row, &user, Way::of_grant(case.grant, case.exchanged))?;
    let refused = obstacle.map(|obstacle| Stopped::new(&user, obstacle).into());
    Ok((Some(Person::of(read, realm, user)?.within(case.groups)), refused))
}

fn weigh(
    (held, own): (&ScopeList, &[String]),
    asked: Asked<'_>,
    of_held: impl Fn(&Scope) -> Verdict,
) -> Vec<(Scope, Verdict)> {
    let offers = match asked {
        Asked::Request(requested) => offer(held, requested, own),
        // An empty list means that no scope was left in the grant, not that all are requested.
        Asked::Grant(scopes) if scopes.is_empty() => Vec::new(),
        Asked::Grant(scopes) => offer(held, Some(scopes), own),
    };
    let verdict = |scope: &Scope, refused: Result<(), ScopeRefused>| match (refused, asked) {
        (Ok(()), _) => of_held(scope),
        (Err(refused), Asked::Request(_)) => Verdict::Refused(refused),
        (Err(_), Asked::Grant(_)) => Verdict::Dropped(DroppedBecause::ClientHoldsNoMore),
    };
    offers
        .into_iter()
        .map(|(scope, refused)| {
            let verdict = verdict(&scope, refused);
            (scope, verdict)
        })
        .collect()
}

/// Adds the scopes of each granted capability set, as far as the client holds them. Privileged scopes must be requested
/// explicitly.
fn with_capability_sets(
    mut weighed: Vec<(Scope, Verdict)>,
    (person, policies): (&Person, &Policies),
    (held, own): (&ScopeList, &[String]),
    of_held: impl Fn(&Scope) -> Verdict,
) -> Vec<(Scope, Verdict)> {
    let mut more = Vec::new();
    for (scope, verdict) in weighed.iter_mut().filter(|(_, verdict)| verdict.is_given()) {
        let Some(name) = capability_set(scope) else { continue };
        let Some(group) = person.group_named(name) else {
            *verdict = Verdict::Refused(ScopeRefused::NotMember(scope.clone()));
            continue;
        };
        let (permitted, held) = (policies.permitted_to(group, held), Held::new(held, own));
        more.extend(permitted.iter().filter(|one| held.allow(one) && Power::of(one.as_str()) == Power::None).cloned());
    }
    for scope in more {
        if weighed.iter().all(|(known, _)| *known != scope) {
            let verdict = of_held(&scope);
            weighed.push((scope, verdict));
        }
    }
    weighed
}

/// Adds the self-service scopes that replace scopes for which the user lacks a role.
fn with_own_parts(
    mut weighed: Vec<(Scope, Verdict)>,
    of_held: impl Fn(&Scope) -> Verdict,
) -> Result<Vec<(Scope, Verdict)>, Abort> {
    let is_named = |part: &str| weighed.iter().any(|(scope, _)| scope.as_str() == part);
    let lack_role = weighed.iter().filter(|(_, verdict)| *verdict == Verdict::Dropped(DroppedBecause::NoRole));
    let parts = lack_role.filter_map(|(scope, _)| own_part(scope.as_str())).filter(|part| !is_named(part));
    let parts: ScopeList = parts.map(Scope::parse).collect::<Result<_, _>>().map_err(|_| Abort::corrupt("self-service scope"))?;
    weighed.extend(parts.iter().map(|part| (part.clone(), of_held(part))));
    Ok(weighed)
}

/// Loads the roles that determine which of a client's scopes a user may have. Most clients hold no scope that needs a
/// role.
pub(super) fn roles(
    read: &impl Read,
    realm: &Stored<Realms>,
    person: &Person,
    held: &ScopeList,
) -> Result<Vec<Role>, Abort> {
    let takes_role = |scope: &Scope| !matches!(Power::of(scope.as_str()), Power::None | Power::Own);
    if person.is_limited() || !held.iter().any(takes_role) {
        return Ok(Vec::new());
    }
    let mut roles: Vec<Role> = role::in_record(person.row()).collect();
    if !roles.contains(&Role::Administrator) {
        roles.extend(role::given(read, &realm.key, person.id())?.into_iter().map(|held| held.role));
    }
    Ok(roles)
}

/// Decides whether a user with these roles may have a scope that the client holds.
pub(super) fn allowed(policies: &Policies, person: &Person, roles: &[Role], scope: &Scope) -> Verdict {
    if scope.as_str() == OPENID {
        return Verdict::Given(GivenBecause::OpenId);
    }
    let fits = match Power::of(scope.as_str()) {
        Power::None => true,
        _ if person.is_limited() => false,
        Power::Own => true,
        Power::Reading | Power::Whole => roles.iter().any(|role| role.gives_scope(scope.as_str())),
    };
    if !fits {
        return Verdict::Dropped(DroppedBecause::NoRole);
    }
    match policies.decide(&decided_by(scope)) {
        None => Verdict::Dropped(DroppedBecause::NoPolicy),
        Some(by) if by.rule == Rule::Permit => Verdict::Given(GivenBecause::Policy(by)),
        Some(by) => Verdict::Dropped(DroppedBecause::Policy(by)),
    }
}
