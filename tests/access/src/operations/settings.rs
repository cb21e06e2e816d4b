//! The realm's settings and its acceptable use policy.

use raft_store_core::TxDecision;
use serde_json::{Value, json};
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::realms::realm::{self, Issuer, IssuerChange, RealmPatch};

use super::Performer::{Administrator, Operator};
use super::{Call, Operation};
use crate::outcome::StepResult;
use crate::world::World;

const OTHER_ISSUER: &str = "https://moved.example.org/";

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("delete and recover the realm", Operator, 1, |world, call| {
        world.change(|tx, realm| match realm::delete(tx, &realm.key, 3_600, &call.caller)? {
            TxDecision::Commit(_) => realm::recover(tx, &realm.key, &call.caller),
            rejection @ TxDecision::NoWrite(_) => Ok(rejection),
        })
    }),
    Operation::new("change the issuer and change it back", Operator, 1, |world, call| {
        let mut original = String::new();
        world.change(|tx, realm| {
            original.clone_from(&realm.row.issuer);
            realm::set_issuer(tx, &realm.key, &issuer_change(OTHER_ISSUER), &call.caller)
        })?;
        world.change(|tx, realm| realm::set_issuer(tx, &realm.key, &issuer_change(&original), &call.caller))?;
        world.change(|tx, realm| realm::retire_issuer(tx, &realm.key, OTHER_ISSUER, &call.caller))
    }),
    Operation::new("require MFA for <nobody|administrators|roles|everybody>", Administrator, 4, |world, call| {
        set(world, call, "second_factor_for", call.word(0))
    }),
    Operation::new(
        "set <default_groups|registration_groups|second_factor_groups> to group <group>",
        Administrator,
        7,
        |world, call| set(world, call, call.word(0), call.group_name(1)?),
    ),
    Operation::new("allow trusted devices for <0|30> days", Administrator, 1, |world, call| {
        set(world, call, "trusted_device_days", call.word(0).parse::<u32>().unwrap())
    }),
    Operation::new("set default_groups to the name <new-group>", Administrator, 1, |world, call| {
        set(world, call, "default_groups", call.word(0))
    }),
    Operation::new("clear <default_groups|second_factor_groups|mail_language>", Administrator, 1, |world, call| {
        set(world, call, call.word(0), "")
    }),
    Operation::new("set mail_language to en", Administrator, 1, |world, call| set(world, call, "mail_language", "en")),
    Operation::new("let users edit their attribute", Administrator, 1, |world, call| {
        set(world, call, "editable_fields", "email attribute:site")
    }),
    Operation::new("set registration to <off|approval|open>", Administrator, 2, |world, call| {
        set(world, call, "registration", call.word(0))
    }),
    Operation::new("open client registration to <people|anyone|anyone>", Operator, 2, |world, call| {
        set(world, call, "client_registration", call.word(0))
    }),
    Operation::new("offer <scope> to registered clients", Operator, 1, |world, call| {
        set(world, call, "registration_scopes", call.word(0))
    }),
    Operation::new("set <end_grace_days|removal_days|membership_days> to <0|5|30>", Administrator, 3, |world, call| {
        set(world, call, call.word(0), call.word(1).parse::<u32>().unwrap())
    }),
    Operation::new("publish version <1|2> of the AUP", Administrator, 2, |world, call| {
        let url = Some(format!("https://example.org/aup/{}", call.word(0)));
        let patch = AupPatch { url, validity_days: Some(0), ..AupPatch::default() };
        world.change(|tx, realm| aup::set(tx, &realm.key, &patch, &call.caller))
    }),
    Operation::new("require new AUP signatures", Administrator, 1, |world, call| {
        let patch = AupPatch { renewal: SignatureRenewal::Immediately, ..AupPatch::default() };
        world.change(|tx, realm| aup::set(tx, &realm.key, &patch, &call.caller))
    }),
    Operation::new("<record|reset> the AUP signature of <user>", Administrator, 2, |world, call| {
        let user = call.user(1)?;
        world.change(|tx, realm| match call.word(0) {
            "record" => aup::sign_on_behalf(tx, &realm.key, user, None, &call.caller),
            _ => aup::require_new_signature(tx, &realm.key, user, &call.caller),
        })
    }),
    Operation::new("delete the AUP", Administrator, 2, |world, call| {
        world.change(|tx, realm| aup::remove(tx, &realm.key, &call.caller))
    }),
];

fn issuer_change(url: &str) -> IssuerChange {
    IssuerChange { issuer: Issuer::parse(url).unwrap(), accept_seconds: None }
}

pub(super) fn set(world: &mut World, call: &Call<'_>, name: &str, value: impl Into<Value>) -> StepResult {
    let patch = RealmPatch {
        settings: serde_json::from_value(json!({ name: value.into() })).unwrap(),
        ..RealmPatch::default()
    };
    world.change(|tx, realm| realm::update(tx, &realm.key, &patch, None, &call.caller))
}
