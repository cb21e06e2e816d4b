//! Groups, memberships and membership requests.

use woad_authorization::policy::MembershipPolicies;
use woad_enrolment::group_request::{self, GroupRequestDecision};
use woad_enrolment::membership_expiry;
use woad_identity::lifecycle::group_request::{GroupRequestState, GroupRequests};
use woad_identity::users::group::{self, GroupPatch, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{GroupId, RequestId};

use super::Performer::{GroupManager, Member, UserAdministrator};
use super::{Call, Effect, Operation};
use crate::outcome::StepResult;
use crate::world::{DAY_MS, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("delete group <group>", GroupManager, 2, |world, call| {
        let id = call.group(0)?;
        world.change(|tx, realm| group::delete(tx, &realm.key, id, &call.caller))
    }),
    Operation::new("delete group <group> with its members", GroupManager, 2, |world, call| {
        let id = call.group(0)?;
        world.change(|tx, realm| group::delete_with_members(tx, &realm.key, id, &call.caller))
    }),
    Operation::new("rename group <group> to <new-group>", UserAdministrator, 7, |world, call| {
        let (id, patch) = (call.group(0)?, GroupPatch { name: Some(call.word(1).into()), ..GroupPatch::default() });
        world.change(|tx, realm| group::update(tx, &realm.key, id, &patch, None, &call.caller))
    })
    .with_effect(Effect::Rename),
    Operation::new("create group <new-group>", UserAdministrator, 2, |world, call| create(world, call, None)),
    Operation::new("create group <new-group> in <group>", GroupManager, 2, |world, call| {
        create(world, call, Some(call.group(1)?))
    }),
    Operation::new("move <group> into <group>", UserAdministrator, 5, |world, call| {
        set_parent(world, call, Some(call.group(1)?))
    })
    .with_effect(Effect::Move),
    Operation::new("move <group> to the top", UserAdministrator, 2, |world, call| set_parent(world, call, None))
        .with_effect(Effect::Move),
    Operation::new("add <user> to <group> <period>", GroupManager, 16, |world, call| {
        let (user, id, period) = (call.user(0)?, call.group(1)?, Some(call.period(2)));
        world.change(|tx, realm| {
            group::add_member(tx, &realm.key, user, id, period, Provenance::Administrator, &call.caller)
        })
    }),
    Operation::new("extend the membership of <user> in <group>", GroupManager, 2, |world, call| {
        let (user, id, end) = (call.user(0)?, call.group(1)?, world.now() + 60 * DAY_MS);
        world.change(|tx, realm| membership_expiry::extend(tx, &realm.key, user, id, end, &call.caller))
    }),
    Operation::new("remove <user> from <group>", GroupManager, 4, |world, call| {
        let (user, id) = (call.user(0)?, call.group(1)?);
        world.change(|tx, realm| group::remove_member(tx, &realm.key, user, id, &call.caller))
    }),
    Operation::new("leave <group>", Member, 8, |world, call| {
        let (user, id) = (call.actor()?, call.group(0)?);
        let free =
            world.query(|view, realm| MembershipPolicies::load(view, &realm.key, user))?.groups_free_of_denials();
        world.change(|tx, realm| group_request::leave(tx, &realm.key, id, &free, &call.caller))
    }),
    Operation::new("ask to join <group>", Member, 4, |world, call| {
        let (group, id) = (call.group(0)?, RequestId::from_random(world.random()));
        world.change(|tx, realm| group_request::create_request(tx, realm, group, "Please", id, &call.caller))
    }),
    Operation::new("<approve|approve|reject> the membership request", GroupManager, 5, |world, call| {
        let (id, random) = (pending_request(world)?, world.random());
        let decision = match call.word(0) {
            "approve" => GroupRequestDecision::Approve { expires_ms: None },
            _ => GroupRequestDecision::Reject { reason: "No".into() },
        };
        world.change(|tx, realm| group_request::decide(tx, realm, id, &decision, random, &call.caller))
    }),
    Operation::new("withdraw the membership request", Member, 1, |world, call| {
        let id = pending_request(world)?;
        world.change(|tx, realm| group_request::withdraw(tx, &realm.key, id, &call.caller))
    }),
];

/// Returns a group with the name in the first argument.
pub(super) fn new_group(world: &mut World, call: &Call<'_>, parent: Option<GroupId>) -> NewGroup {
    NewGroup {
        id: GroupId::from_random(world.random()),
        name: call.word(0).into(),
        parent,
        description: String::new(),
        labels: Vec::new(),
        attributes: Vec::new(),
        external_id: String::new(),
        source: None,
    }
}

fn create(world: &mut World, call: &Call<'_>, parent: Option<GroupId>) -> StepResult {
    let new = new_group(world, call, parent);
    world.change(|tx, realm| group::create(tx, &realm.key, &new, &call.caller))
}

fn set_parent(world: &mut World, call: &Call<'_>, parent: Option<GroupId>) -> StepResult {
    let id = call.group(0)?;
    world.change(|tx, realm| group::set_parent(tx, &realm.key, id, parent, &call.caller))
}

fn pending_request(world: &World) -> StepResult<RequestId> {
    Ok(world.latest::<GroupRequests>(|request| request.state == GroupRequestState::Pending.stored())?.key.1)
}
