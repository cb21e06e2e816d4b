//! The administration of identity sources: the directory `dir`, the OpenID provider `uni` and the SCIM client `hr`.

use woad_authorization::organisation::{self, SetOrganisationRequest};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::identity_source::ScimKeys;
use woad_identity_sources::{SourceChange, move_user, scim_keys, sync_runs};

use super::Performer::Administrator;
use super::{Call, Operation};
use crate::outcome::StepResult;
use crate::world::{DAY_MS, PROVIDER_ISSUER, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("delete source <source>", Administrator, 2, |world, call| {
        let id = call.source(0)?;
        world.change(|tx, realm| woad_identity_sources::delete(tx, &realm.key, &id, &call.caller))
    }),
    Operation::new("create source <new-source>", Administrator, 3, create),
    Operation::new("issue a SCIM key", Administrator, 2, add_scim_key),
    Operation::new("let source <source> map team to <group>", Administrator, 3, |world, call| {
        save(world, call, None, &[("group_map", &format!("team={}", call.group_name(1)?))])
    }),
    Operation::new("give source <source> the default group <group>", Administrator, 2, |world, call| {
        save(world, call, None, &[("default_groups", call.group_name(1)?)])
    }),
    Operation::new("let source <source> take users from <local|dir|hr>", Administrator, 2, |world, call| {
        save(world, call, None, &[("move_from", call.word(1))])
    }),
    Operation::new(
        "configure source <source> with <enabled|local_passwords> <true|true|false>",
        Administrator,
        2,
        |world, call| save(world, call, None, &[(call.word(1), call.word(2))]),
    ),
    Operation::new("move user <user> to source <local|local|dir|uni>", Administrator, 3, |world, call| {
        let (user, source) = (call.user(0)?, call.source(1).ok().filter(|_| call.word(1) != "local"));
        world.change(|tx, realm| {
            move_user(tx, &realm.key, user, source.as_ref().map(|id| (id, call.word(0))), &call.caller)
        })
    }),
    Operation::new("make <group> the organisation of <source>", Administrator, 2, |world, call| {
        let request = SetOrganisationRequest {
            name: "Institute".into(),
            domains: Vec::new(),
            identity_source: Some(call.word(1).into()),
            logo: None,
        };
        let group = call.group_name(0)?;
        world.apply(|tx, realm| organisation::set(tx, &realm.key, group, &request, &call.caller))
    }),
    Operation::new("dissolve the organisation <group>", Administrator, 1, |world, call| {
        let group = call.group_name(0)?;
        world.apply(|tx, realm| organisation::delete(tx, &realm.key, group, true, &call.caller))
    }),
    Operation::new("approve the suspensions of <source>", Administrator, 1, |world, call| {
        let id = call.source(0)?;
        world.change(|tx, realm| sync_runs::request_sync(tx, &realm.key, &id, false, 20, &call.caller))
    }),
    Operation::new("revoke the SCIM key", Administrator, 1, |world, call| {
        let (realm, id, hash) = world.latest::<ScimKeys>(|_| true)?.key;
        world.change(|tx, _| scim_keys::remove(tx, &realm, &id, &scim_keys::format_id(&hash), &call.caller))
    }),
];

fn create(world: &mut World, call: &Call<'_>) -> StepResult {
    match call.word(0) {
        "dir" => save(
            world,
            call,
            Some("openldap"),
            &[("servers", "ldaps://ldap.example"), ("base", "dc=lab"), ("groups_from", "groups")],
        ),
        "uni" => {
            let settings = [
                ("issuer", PROVIDER_ISSUER),
                ("client_id", "woad"),
                ("client_secret", "secret"),
                ("groups_from", "groups"),
                ("newcomers", "create"),
            ];
            save(world, call, Some("oidc"), &settings)
        }
        _ => save(world, call, Some("scim"), &[]).and_then(|()| add_scim_key(world, call)),
    }
}

fn save(world: &mut World, call: &Call<'_>, preset: Option<&str>, values: &[(&str, &str)]) -> StepResult {
    let values = values.iter().map(|(name, value)| ((*name).to_owned(), Some((*value).to_owned().into())));
    let (id, change) = (
        call.source(0)?,
        SourceChange { preset: preset.map(str::to_owned), values: values.collect(), if_revision: None },
    );
    world.change(|tx, realm| woad_identity_sources::save(tx, &realm.key, &id, &change, &call.caller))
}

fn add_scim_key(world: &mut World, call: &Call<'_>) -> StepResult {
    let key = OpaqueToken::from_random(&world.random());
    world.change(|tx, realm| scim_keys::add(tx, &realm.key, &"hr".parse().unwrap(), &key, 365 * DAY_MS, &call.caller))
}
