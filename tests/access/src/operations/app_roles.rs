//! Application roles, their approval, and access reviews.

use woad_authorization::review::{self, CreateAccessReviewRequest, ReviewDecision};
use woad_authorization::role::{self, RoleSettings};
use woad_identity::users::access_review::{AccessReviews, ReviewItems};
use woad_identity::users::app_role::RoleProposals;

use super::Performer::{Administrator, GroupManager};
use super::{Call, Operation};
use crate::outcome::{StepResult, require};
use crate::world::{DAY_MS, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("delete role <role>", Administrator, 3, |world, call| {
        let name = call.role(0)?;
        world.apply(|tx, realm| role::delete(tx, &realm.key, &name, &call.caller))
    }),
    Operation::new("define role <new-role>", Administrator, 6, |world, call| {
        define(world, call, &RoleSettings::default())
    }),
    Operation::new("let <role> include <role>", Administrator, 6, |world, call| {
        redefine(world, call, vec![call.word(1).into()])
    }),
    Operation::new("clear the includes of <role>", Administrator, 4, |world, call| redefine(world, call, Vec::new())),
    Operation::new("<require|require|waive> approval of <role>", Administrator, 3, |world, call| {
        let name = call.role(1)?;
        world.apply(|tx, realm| {
            let Some((settings, _)) = role::find_with_groups(tx, &realm.key, &name, &call.caller)? else {
                return Ok(());
            };
            role::define(
                tx,
                &realm.key,
                &name,
                &RoleSettings { needs_approval: call.word(0) == "require", ..settings },
                &call.caller,
            )
        })
    }),
    Operation::new("grant <role> to <holder> <period>", Administrator, 14, |world, call| {
        let (name, holder) = (call.role(0)?, call.holder(1)?);
        world.apply(|tx, realm| role::grant(tx, &realm.key, &name, holder, call.period(2), &call.caller))
    }),
    Operation::new("<approve|approve|reject> the proposed role", Administrator, 4, |world, call| {
        let (realm, holder, name) = world.latest::<RoleProposals>(|_| true)?.key;
        world.apply(|tx, _| match call.word(0) {
            "approve" => role::approve(tx, &realm, &name, holder, None, &call.caller),
            _ => role::reject(tx, &realm, &name, holder, &call.caller),
        })
    }),
    Operation::new("revoke <role> from <holder>", Administrator, 4, |world, call| {
        let (name, holder) = (call.role(0)?, call.holder(1)?);
        world.apply(|tx, realm| role::revoke(tx, &realm.key, &name, holder, &call.caller))
    }),
    Operation::new("review the roles of <client>", Administrator, 1, |world, call| {
        start_review(world, call, Some(call.word(0)), None)
    }),
    Operation::new("review the members of <group>", Administrator, 2, |world, call| {
        start_review(world, call, None, Some(call.group_name(0)?))
    }),
    Operation::new("<keep|revoke> an item of the review", GroupManager, 3, |world, call| {
        let (realm, id, holder, name) = world.latest::<ReviewItems>(|item| item.decision.is_empty())?.key;
        let decision = if call.word(0) == "keep" { ReviewDecision::Keep } else { ReviewDecision::Revoke };
        world.apply(|tx, _| review::submit_decision(tx, &realm, id, holder, &name, decision, &call.caller))
    }),
    Operation::new("<extend|cancel|approve|approve> the review", Administrator, 3, |world, call| {
        let (realm, id) = world.latest::<AccessReviews>(|review| review.closed_ms == 0)?.key;
        let end = world.now() + 4 * DAY_MS;
        world.apply(|tx, _| match call.word(0) {
            "extend" => review::extend(tx, &realm, id, end, &call.caller),
            "cancel" => review::cancel(tx, &realm, id, &call.caller),
            _ => review::approve(tx, &realm, id, &call.caller),
        })
    }),
];

fn define(world: &mut World, call: &Call<'_>, settings: &RoleSettings) -> StepResult {
    let name = call.role(0)?;
    world.apply(|tx, realm| role::define(tx, &realm.key, &name, settings, &call.caller))
}

/// Replaces the roles that an existing role includes.
fn redefine(world: &mut World, call: &Call<'_>, includes: Vec<String>) -> StepResult {
    let name = call.role(0)?;
    require(call.facts.rules.get(&crate::model::Rule::AppRole(name.clone())), "such role")?;
    define(
        world,
        call,
        &RoleSettings { includes, needs_approval: call.facts.needs_approval(&name), ..RoleSettings::default() },
    )
}

fn start_review(world: &mut World, call: &Call<'_>, client: Option<&str>, group: Option<&str>) -> StepResult {
    let request = CreateAccessReviewRequest {
        name: "Review".into(),
        client_id: client.map(str::to_owned),
        group: group.map(str::to_owned),
        ends_ms: world.now() + 2 * DAY_MS,
        revokes_unanswered: true,
    };
    world.apply(|tx, realm| review::create(tx, &realm.key, &request, &call.caller))
}
