//! Every active user, whatever their history, can sign in, add a factor, and change their password and email address.

use woad_identity::UserId;
use woad_identity::authentication::required_action::SignInPurpose;

use crate::model::Facts;
use crate::outcome::{CheckResult, StepResult, Violation, require};
use crate::world::{DAY_MS, FactorKind, World};

pub(crate) fn check_self_service(world: &World) -> CheckResult {
    let mut world = world.fork();
    // Earlier steps may have triggered sign-in delays and email rate limits.
    world.advance_clock(DAY_MS);
    let facts = world.read(Facts::load);
    facts.users.keys().filter(|user| facts.is_active(**user)).try_for_each(|user| check_user(&mut world, &facts, *user))
}

fn expect_success<T>(result: StepResult<T>, user: UserId, action: &str) -> Result<T, Violation> {
    result.map_err(|error| Violation::new("self-service", format!("{user:?} cannot {action}: {error}")))
}

fn check_user(world: &mut World, facts: &Facts, user: UserId) -> CheckResult {
    let account = &facts.users[&user];
    let is_local_with_email = account.source.is_none() && facts.has_setting("mail_language", "en");
    if account.credentials.password.is_none() && is_local_with_email && !account.credentials.emails.is_empty() {
        let result = world.request_password_reset(user).and_then(|link| world.redeem_password_link(&link));
        expect_success(result, user, "set a password by email")?;
    }
    let facts = &world.read(Facts::load);
    let mut session = None;
    for method in World::available_methods(facts, user) {
        session = Some(expect_success(world.sign_in(user, method), user, &format!("sign in by {method:?}"))?);
    }
    // A user who has no credential and cannot get one by email needs an administrator.
    let Some(mut session) = session else { return Ok(()) };
    for kind in [FactorKind::Passkey, FactorKind::App] {
        session = expect_success(
            world.step_up(&session, SignInPurpose::NewFactor, kind),
            user,
            &format!("add a factor ({kind:?})"),
        )?;
    }
    let address = format!("{user}@new.example");
    if is_local_with_email {
        let result = world.request_email_change(&session, &address).and_then(|link| world.confirm_email_change(&link));
        expect_success(result, user, "change their email address")?;
    }
    let old_password = &facts.users[&user].credentials.password;
    let has_local_password =
        old_password.is_some() && facts.source_of(user).is_none_or(|source| !source.checks_passwords);
    if has_local_password {
        let result = world.sign_in_by_any_method(facts, user).and_then(|session| world.change_password(&session));
        expect_success(result, user, "change their password")?;
    }
    expect_success(world.sign_in_by_any_method(facts, user), user, "sign in again")?;
    let stored = world.read(Facts::load).users.remove(&user).map(|account| account.credentials).filter(|stored| {
        stored.has_app
            && !stored.passkeys.is_empty()
            && stored.emails.contains(&address) == is_local_with_email
            && (!has_local_password || stored.password != *old_password)
    });
    expect_success(require(stored, "record of one of them"), user, "keep their changes").map(drop)
}
