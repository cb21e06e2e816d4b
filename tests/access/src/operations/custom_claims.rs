//! Custom claims, whose expressions refer to groups and roles, and default audiences.

use woad_identity::clients::client::ClientPatch;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};

use super::Performer::{Administrator, ClientAdministrator};
use super::{Call, Operation, clients};
use crate::outcome::StepResult;
use crate::world::World;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("give <client> a claim for the group <group>", Administrator, 1, |world, call| {
        set(world, call, &ClaimOwner::Client(call.client(0)?), "member", format!("'{}' in groups", call.group_name(1)?))
    }),
    Operation::new("give <client> a claim for the role <role>", Administrator, 1, |world, call| {
        set(world, call, &ClaimOwner::Client(call.client(0)?), "member", format!("'{}' in roles", call.role(1)?.name()))
    }),
    Operation::new("set the scope claim for the group <group>", Administrator, 1, |world, call| {
        set(world, call, &ClaimOwner::Scope("openid".into()), "staff", format!("'{}' in groups", call.group_name(0)?))
    }),
    Operation::new("delete the claim of <client>", Administrator, 2, |world, call| {
        let owner = ClaimOwner::Client(call.client(0)?);
        world.change(|tx, realm| custom_claim::delete(tx, &realm.key, &owner, "member", &call.caller))
    }),
    Operation::new("delete the scope claim", Administrator, 2, |world, call| {
        let owner = ClaimOwner::Scope("openid".into());
        world.change(|tx, realm| custom_claim::delete(tx, &realm.key, &owner, "staff", &call.caller))
    }),
    Operation::new("make <client> its own default audience", ClientAdministrator, 1, |world, call| {
        clients::update(
            world,
            call,
            &ClientPatch { default_audiences: Some(vec![call.word(0).into()]), ..ClientPatch::default() },
        )
    }),
];

fn set(world: &mut World, call: &Call<'_>, owner: &ClaimOwner, name: &str, expression: String) -> StepResult {
    let definition =
        ClaimDefinition { expression, value_type: "boolean".into(), destinations: vec!["access_token".into()] };
    world.change(|tx, realm| custom_claim::set(tx, &realm.key, owner, name, &definition, &call.caller))
}
