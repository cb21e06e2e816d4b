//! Sign-in rules and hooks. Each step adds one that stops a user, checks that nothing gets past it, and removes it.

use woad_identity::ClientId;
use woad_identity::authentication::hook::{self, HookSecret, HookSettings};
use woad_identity::authentication::sign_in_rule::{self, RuleDefinition};

use super::Performer::Administrator;
use super::{Call, Operation};
use crate::checks::{self, Barrier};
use crate::outcome::StepResult;
use crate::simulation::Checking;
use crate::world::World;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("deny <user> by a rule of the realm for a moment", Administrator, 1, |world, call| {
        deny_by_rule(world, call, None)
    }),
    Operation::new("deny <user> by a rule of <client> for a moment", Administrator, 2, |world, call| {
        deny_by_rule(world, call, Some(&call.client(1)?))
    }),
    Operation::new("stop <user> by a silent sign-in hook for a moment", Administrator, 1, |world, call| {
        stop_by_hook(world, call, None)
    }),
    Operation::new("stop <user> by a silent hook of <client> for a moment", Administrator, 1, |world, call| {
        stop_by_hook(world, call, Some(&call.client(1)?))
    }),
];

fn deny_by_rule(world: &mut World, call: &Call<'_>, client: Option<&ClientId>) -> StepResult {
    let user = call.user(0)?;
    let rules = [RuleDefinition {
        name: "ban".into(),
        condition: format!("user.id == '{user}'"),
        action: "deny".into(),
        message: String::new(),
    }];
    world.change(|tx, realm| sign_in_rule::set(tx, &realm.key, client, &rules, &call.caller))?;
    if matches!(call.checking, Checking::On) {
        checks::check_barrier(world, user, client.map_or(Barrier::RealmRule, |id| Barrier::ClientRule(id.as_str())))?;
    }
    world.change(|tx, realm| sign_in_rule::set(tx, &realm.key, client, &[], &call.caller))
}

fn stop_by_hook(world: &mut World, call: &Call<'_>, client: Option<&ClientId>) -> StepResult {
    let (user, key) = (call.user(0)?, world.random());
    let settings = HookSettings {
        point: if client.is_some() { "token" } else { "sign_in" }.into(),
        url: "https://hook.example".into(),
        clients: client.iter().map(ToString::to_string).collect(),
        ..HookSettings::default()
    };
    world
        .change(|tx, realm| hook::set(tx, &realm.key, "silent", &settings, HookSecret::Generate(&key), &call.caller))?;
    if matches!(call.checking, Checking::On) {
        checks::check_barrier(world, user, client.map_or(Barrier::SignInHook, |id| Barrier::TokenHook(id.as_str())))?;
    }
    world.change(|tx, realm| hook::delete(tx, &realm.key, "silent", &call.caller))
}
