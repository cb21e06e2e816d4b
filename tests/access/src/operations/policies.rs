//! Scope policies, Cedar policies and token exchange policies.

use std::collections::BTreeMap;

use woad_authorization::policy::{self, PolicyChange, PolicySetFiles};
use woad_identity::protocols::oauth::exchange::policy::{
    self as exchange, ClientSelector, ExchangePolicies, ExchangePolicyFields,
};
use woad_identity::tokens::scope_policy::{self, PolicyFields, PolicyRule, ScopePolicies, UserSelector};
use woad_identity::transaction_step::OperationError;

use super::Performer::Administrator;
use super::{Call, Operation};
use crate::model::Condition;
use crate::outcome::StepResult;
use crate::world::World;

const CEDAR_SCHEMA: &str = "entity User in [Group, Role] { site?: String }; entity Page;
action read appliesTo { principal: User, resource: Page };";

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("<permit|deny|deny> <scope> to group <group>", Administrator, 6, |world, call| {
        create_scope_policy(world, call, UserSelector::Group(call.group(2)?))
    }),
    Operation::new("<permit|deny> <scope> to user <user>", Administrator, 2, |world, call| {
        create_scope_policy(world, call, UserSelector::Account(call.user(2)?))
    }),
    Operation::new("<permit|deny> <scope> to <everybody|attribute-holders>", Administrator, 2, |world, call| {
        create_scope_policy(world, call, UserSelector::AllUsers)
    }),
    Operation::new("<invert|delete> the last scope policy", Administrator, 2, |world, call| {
        let stored = world.latest::<ScopePolicies>(|policy| !policy.all_scopes)?;
        let ((realm, id), mut fields) = (stored.key, stored.row.to_fields().unwrap());
        fields.rule = invert(fields.rule);
        match call.word(0) {
            "invert" => world.change(|tx, _| scope_policy::update(tx, &realm, id, &fields, None, &call.caller)),
            _ => world.change(|tx, _| scope_policy::delete(tx, &realm, id, None, &call.caller)),
        }
    }),
    Operation::new("let <client> permit everybody", Administrator, 2, |world, call| {
        save_cedar_policy(world, call, call.word(0), "permit", &Condition::Everybody)
    }),
    Operation::new("let <client> <permit|forbid|forbid> group <group>", Administrator, 6, |world, call| {
        save_cedar_policy(world, call, call.word(0), call.word(1), &Condition::Group(call.group(2)?))
    }),
    Operation::new("let <client> <permit|forbid> attribute-holders", Administrator, 1, |world, call| {
        save_cedar_policy(world, call, call.word(0), call.word(1), &Condition::Attribute)
    }),
    Operation::new("<permit|forbid> the holders of <role>", Administrator, 3, |world, call| {
        let role = call.role(1)?;
        save_cedar_policy(world, call, role.application(), call.word(0), &Condition::AppRole(role.clone()))
    }),
    Operation::new("roll the policies of <client> back to version <1|2|3>", Administrator, 1, |world, call| {
        change_cedar_files(
            world,
            call,
            call.word(0),
            &PolicyChange { from_version: call.word(1).parse().ok(), ..PolicyChange::default() },
        )
    }),
    Operation::new(
        "<permit|permit|deny> exchange from <any-client> to <any-client>",
        Administrator,
        4,
        |world, call| {
            let fields = ExchangePolicyFields {
                description: String::new(),
                rule: parse_rule(call),
                origin: ClientSelector::ById(call.client(1)?),
                destination: ClientSelector::ById(call.client(2)?),
                scopes: Vec::new(),
            };
            world.change(|tx, realm| exchange::create(tx, &realm.key, &fields, &call.caller))
        },
    ),
    Operation::new("<invert|delete> the last exchange policy", Administrator, 1, |world, call| {
        let stored = world.latest::<ExchangePolicies>(|_| true)?;
        let ((realm, id), mut fields) = (stored.key, stored.row.to_fields().unwrap());
        fields.rule = invert(fields.rule);
        match call.word(0) {
            "invert" => world.change(|tx, _| exchange::update(tx, &realm, id, &fields, None, &call.caller)),
            _ => world.change(|tx, _| exchange::delete(tx, &realm, id, &call.caller)),
        }
    }),
];

fn parse_rule(call: &Call<'_>) -> PolicyRule {
    if call.word(0) == "permit" { PolicyRule::Permit } else { PolicyRule::Deny }
}

fn invert(rule: PolicyRule) -> PolicyRule {
    if rule == PolicyRule::Permit { PolicyRule::Deny } else { PolicyRule::Permit }
}

fn create_scope_policy(world: &mut World, call: &Call<'_>, selector: UserSelector) -> StepResult {
    let (name, value) = Condition::ATTRIBUTE;
    let fields = PolicyFields {
        rule: parse_rule(call),
        selector,
        attribute: (call.word(2) == "attribute-holders").then(|| (name.into(), value.into())),
        scopes: Some(vec![call.word(1).into()]),
        ..PolicyFields::permit_all()
    };
    world.change(|tx, realm| scope_policy::create(tx, &realm.key, &fields, &call.caller))
}

/// Replaces a client's only `permit` or its only `forbid`.
fn save_cedar_policy(
    world: &mut World,
    call: &Call<'_>,
    client: &str,
    effect: &str,
    condition: &Condition,
) -> StepResult {
    let expression = match condition {
        Condition::Everybody => "true".to_owned(),
        Condition::User(id) => format!("principal == User::\"{id}\""),
        Condition::Group(id) => format!("principal in Group::\"{}\"", call.facts.group_names[id]),
        Condition::AppRole(role) => format!("principal in Role::\"{}\"", role.name()),
        Condition::Attribute => format!("principal has {}", Condition::ATTRIBUTE.0),
    };
    let text =
        format!("{}\n{effect} (principal, action, resource) when {{ {expression} }};\n", condition.to_cedar_comment());
    let files = BTreeMap::from([
        ("app.cedarschema".into(), Some(CEDAR_SCHEMA.into())),
        (format!("{effect}.cedar"), Some(text)),
    ]);
    change_cedar_files(world, call, client, &PolicyChange { files, ..PolicyChange::default() })
}

fn change_cedar_files(world: &mut World, call: &Call<'_>, client: &str, change: &PolicyChange) -> StepResult {
    world.apply(|tx, realm| {
        let files = PolicySetFiles::read_for_change(tx, &realm.key, client, change, &call.caller)?;
        let validated = change.validate(files).map_err(|error| OperationError::Rejected(error.into()))?;
        policy::save(tx, &realm.key, client, &validated, &call.caller)
    })
}
