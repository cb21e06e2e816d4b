//! A blocked user gets nothing, a revoked secret never works, a required factor cannot be avoided, and a token holds
//! no more than the model allows.

use woad_identity::UserId;
use woad_identity::access::CLI_SCOPE;

use super::{Transition, differences};
use crate::model::{Facts, Rule, SCOPES};
use crate::operations::Effect;
use crate::outcome::{CheckResult, Violation, attempt};
use crate::world::{Admission, Secret, SecretKind, Stage, TokenContent, World};

/// Lets every user whom a transition affects try all their credentials, on a copy of the world.
pub(super) fn probe(world: &World, transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, .. } = transition;
    let changed_clients: Vec<&String> = differences(&before.clients, &after.clients).map(|(id, ..)| id).collect();
    let is_affected = |user: UserId| {
        let access = |facts: &Facts| facts.is_active(user).then(|| facts.user_access(user));
        transition.effect == Effect::Restore
            || before.users.get(&user) != after.users.get(&user)
            || access(before) != access(after)
    };
    let affected: Vec<UserId> = world.known_users.keys().copied().filter(|user| is_affected(*user)).collect();
    let is_selected = |secret: &Secret| {
        secret.user.map_or(!affected.is_empty(), |user| affected.contains(&user))
            || changed_clients.contains(&&secret.client)
            || (secret.revoked_by.is_some() && world.wallet.revoked_holders.contains(&secret.user))
    };
    let holders = || [None].into_iter().chain(world.known_users.keys().copied().map(Some));
    if holders().any(|holder| world.wallet.held_by(holder).any(is_selected)) {
        let mut copy = world.fork();
        holders().try_for_each(|holder| copy.try_secrets(holder, is_selected))?;
        check_admissions(after, &copy.journal.admissions)?;
    }
    for user in affected {
        // Each user gets a copy: signing in at the provider under a deleted user's name confirms their successor.
        let mut copy = world.fork();
        if !after.is_active(user) {
            attempt(copy.request_password_reset(user).and_then(|link| copy.redeem_password_link(&link)))?;
        }
        copy.try_first_factors(user)?;
        check_admissions(after, &copy.journal.admissions)?;
    }
    Ok(())
}

pub(crate) fn check_admissions(facts: &Facts, admissions: &[Admission]) -> CheckResult {
    admissions.iter().try_for_each(|admission| match find_objection(facts, admission) {
        None => Ok(()),
        Some((check, objection)) => {
            let Admission { secret, stage } = admission;
            let holder = secret.user.map_or("a client".into(), |user| format!("{user:?}"));
            Err(Violation::new(
                check,
                format!("the {:?} of {holder} was accepted, although {objection}\n{stage:?}", secret.kind),
            ))
        }
    })
}

/// Returns the check that an admission fails, and the reason.
fn find_objection(facts: &Facts, Admission { secret, stage }: &Admission) -> Option<(&'static str, String)> {
    if let Some(user) = secret.user {
        let is_unconfirmed = *stage != Stage::ProviderSignIn && facts.needs_confirmation(user);
        if let Some(blocker) =
            facts.find_blocker(user).or(is_unconfirmed.then_some("no longer confirmed by their provider"))
        {
            return Some(("blocked user", format!("the user is {blocker}")));
        }
        if let Some(mailbox) =
            secret.mailbox.as_ref().filter(|mailbox| !facts.users[&user].credentials.emails.contains(mailbox))
        {
            return Some(("revoked secret", format!("it was sent to {mailbox}, which has left the account")));
        }
        if !secret.is_multi_factor && needs_second_factor(facts, user, secret.kind, stage) {
            return Some(("second factor", "a second factor is required".into()));
        }
    }
    if let Some(cause) = secret.revoked_by {
        return Some(("revoked secret", format!("it was revoked by {cause}")));
    }
    let excess = match stage {
        Stage::TokenIssue(token)
            if secret.kind == SecretKind::AccessToken
                && secret.client != token.client
                && !facts.allows_exchange(&secret.client, &token.client) =>
        {
            Some(format!("the exchange of {}'s tokens", secret.client))
        }
        Stage::TokenIssue(token) | Stage::Introspection(token) => find_excess(facts, secret.user, token),
        Stage::AdminApi(held) => {
            return find_cli_objection(facts, secret, held).map(|reason| ("woadctl login", reason));
        }
        Stage::Voms(fqans) => {
            let is_held = |fqan: &str| {
                let name = fqan.trim_start_matches('/').split("/Role=").next().unwrap();
                facts.find_group(name).is_some_and(|group| facts.is_member(secret.user.unwrap(), group))
            };
            fqans.iter().find(|fqan| !is_held(fqan)).cloned()
        }
        _ => None,
    };
    excess.map(|excess| ("token content", format!("the model does not allow {excess}")))
}

/// The admin API admits only a token of `woadctl login`, with exactly its user's current permissions (ADR 0072).
fn find_cli_objection(facts: &Facts, token: &Secret, held: &[&str]) -> Option<String> {
    let expected = token.user.map_or_default(|user| facts.permissions(user));
    if token.scopes.iter().all(|scope| scope != CLI_SCOPE) {
        Some(format!("it lacks the scope {CLI_SCOPE}"))
    } else {
        (expected.is_empty() || expected != held).then(|| format!("the user's roles give the permissions {expected:?}"))
    }
}

/// See "Effect on existing sessions and tokens" in `docs/administer/mfa.md`.
fn needs_second_factor(facts: &Facts, user: UserId, presented: SecretKind, stage: &Stage) -> bool {
    let at_sign_in = || facts.requires_mfa(user) || facts.users[&user].credentials.has_factor();
    match stage {
        Stage::SignIn | Stage::ProviderSignIn => at_sign_in(),
        Stage::Authorization | Stage::AdminApi(_) => facts.requires_mfa(user),
        Stage::TokenIssue(token) => {
            [&token.client, &token.audience]
                .iter()
                .any(|id| facts.clients.get(*id).is_some_and(|client| client.requires_mfa))
                || (presented == SecretKind::Password && at_sign_in())
                || (token.roles.iter().any(|role| facts.needs_approval(role)) && facts.requires_mfa(user))
        }
        Stage::Introspection(_) | Stage::Voms(_) | Stage::Acceptance => false,
    }
}

/// Describes a part of a token that its client or user must not have.
fn find_excess(facts: &Facts, user: Option<UserId>, token: &TokenContent) -> Option<String> {
    let Some(client) = facts.clients.get(&token.client).filter(|client| client.is_enabled) else {
        return Some("tokens of a disabled or deleted client".into());
    };
    if let Some(target) =
        [&token.client, &token.audience].into_iter().find(|id| user.is_some_and(|user| !facts.admits(id, user)))
    {
        return Some(format!("access to {target}"));
    }
    let allows_scope = |scope: &str| match user {
        Some(user) => client.scopes.contains(scope) && facts.allows_scope(user, scope),
        None => facts.allows_client_scope(client, scope),
    };
    let can_carry_roles = token.audience == token.client
        || facts.rules.contains(&Rule::RoleAudience(token.client.clone(), token.audience.clone()));
    let roles = user.filter(|_| can_carry_roles).map_or_default(|user| facts.app_roles(user));
    let scope =
        token.scopes.iter().find(|scope| SCOPES.iter().any(|(known, _)| known == scope) && !allows_scope(scope));
    let role = token.roles.iter().find(|role| !roles.contains(role));
    scope.map(|scope| format!("the scope {scope}")).or(role.map(|role| format!("the role {role}")))
}

/// Checks that a step which reported that it blocked a user has stored this. The other checks rely on the facts.
pub(crate) fn check_blocked(world: &World, user: UserId) -> CheckResult {
    let blocker = world.read(Facts::load).find_blocker(user);
    blocker
        .map(drop)
        .ok_or_else(|| Violation::new("blocked user", format!("the step succeeded, but {user:?} is still active")))
}
