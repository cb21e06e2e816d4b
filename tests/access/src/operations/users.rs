//! Accounts, their status and their administrative roles.

use woad_enrolment::deletion_request::{self, DeletionDecision};
use woad_identity::UserId;
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::deletion_request::{DeletionRequest, DeletionRequests};
use woad_identity::lifecycle::erasure;
use woad_identity::lifecycle::import::{self, ImportedFactors, ImportedUser};
use woad_identity::users::admin_role::{self, Role};
use woad_identity::users::user::{self, Attribute, Email, NewUser, Provenance, UserPatch};

use super::Performer::{Administrator, GroupManager, Member, Operator, UserAdministrator};
use super::{Call, Effect, Operation};
use crate::checks::check_blocked;
use crate::model::Condition;
use crate::outcome::{StepResult, Violation};
use crate::world::World;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("import user <new-user>", Operator, 2, import_user),
    Operation::new("create user <new-user>", UserAdministrator, 6, |world, call| {
        let new = NewUser {
            id: UserId::from_random(world.random()),
            fields: new_user_fields(call),
            provenance: Provenance::Administrator,
        };
        let password = world.new_password();
        world.change(|tx, realm| user::create(tx, realm, &new, Some(&password), &call.caller))
    }),
    Operation::new("make <holder> <admin-role> <term>", Administrator, 10, |world, call| {
        let (holder, role) = (call.holder(0)?, parse_role(call.word(1)));
        world.change(|tx, realm| admin_role::grant(tx, &realm.key, role, holder, call.end_time(2), &call.caller))
    }),
    Operation::new("make <holder> manager of <group> <term>", Administrator, 4, |world, call| {
        let (holder, role) = (call.holder(0)?, Role::Manager(call.group(1)?));
        world.change(|tx, realm| admin_role::grant(tx, &realm.key, role, holder, call.end_time(2), &call.caller))
    }),
    Operation::new("revoke an administrative role of <holder>", Administrator, 5, |world, call| {
        let holder = call.holder(0)?;
        let role = call.facts.assignments.keys().rev().find_map(|(candidate, role)| match role {
            admin_role::AnyRole::Administrative(role) if *candidate == holder => Some(*role),
            _ => None,
        });
        let role = crate::outcome::require(role, "such role")?;
        world.change(|tx, realm| admin_role::revoke(tx, &realm.key, role, holder, &call.caller))
    }),
    Operation::new("rename user <user> to <new-user>", UserAdministrator, 3, |world, call| {
        update(world, call, &UserPatch { user_name: Some(call.word(1).into()), ..UserPatch::default() })
    })
    .with_effect(Effect::Rename),
    Operation::new("turn the attribute of <user> <on|on|off>", Administrator, 3, |world, call| {
        let (name, value) = Condition::ATTRIBUTE;
        let attribute =
            (call.word(1) == "on").then(|| Attribute { name: name.into(), value: value.into(), provenance: 0 });
        update(world, call, &UserPatch { attributes: Some(attribute.into_iter().collect()), ..UserPatch::default() })
    }),
    Operation::new("mark <user> as a <service|personal> account", UserAdministrator, 2, |world, call| {
        update(world, call, &UserPatch { service_account: Some(call.word(1) == "service"), ..UserPatch::default() })
    }),
    Operation::new("read the record of <user>", GroupManager, 2, read_record),
    Operation::new("keep the account of <user> <term>", UserAdministrator, 5, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| user::set_end_time(tx, &realm.key, id, call.end_time(1), &call.caller))
    }),
    Operation::new("suspend <user>", UserAdministrator, 3, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| user::suspend(tx, &realm.key, id, &call.caller))?;
        Ok(check_blocked(world, id)?)
    }),
    Operation::new("resume <user>", UserAdministrator, 6, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| user::resume(tx, &realm.key, id, &call.caller))
    }),
    Operation::new("delete user <user>", UserAdministrator, 1, |world, call| {
        let id = call.user(0)?;
        world.change(|tx, realm| user::delete(tx, &realm.key, id, &call.caller))?;
        Ok(check_blocked(world, id)?)
    }),
    Operation::new("request the deletion of the account", Member, 2, |world, call| {
        let (id, random) = (call.actor()?, world.random());
        world.change(|tx, realm| deletion_request::create(tx, realm, id, random, &call.caller))
    }),
    Operation::new("cancel the deletion request", Member, 1, |world, call| {
        let id = call.actor()?;
        world.change(|tx, realm| deletion_request::cancel(tx, &realm.key, id, &call.caller))
    }),
    Operation::new("<approve|reject> the deletion request", UserAdministrator, 1, |world, call| {
        let (id, random) = (world.latest::<DeletionRequests>(DeletionRequest::is_pending)?.key.1, world.random());
        let decision =
            if call.word(0) == "approve" { DeletionDecision::Approve } else { DeletionDecision::Reject("No") };
        world.change(|tx, realm| deletion_request::decide(tx, realm, id, decision, random, &call.caller))?;
        if decision == DeletionDecision::Approve {
            check_blocked(world, id)?;
        }
        Ok(())
    }),
    Operation::new("erase <user>", Administrator, 1, |world, call| {
        let (id, pseudonym) = (call.user(0)?, UserId::from_random(world.random()));
        world.change(|tx, realm| erasure::erase(tx, &realm.key, id, pseudonym, &call.caller))?;
        Ok(check_blocked(world, id)?)
    }),
    Operation::new("readmit <new-user>", Administrator, 3, |world, call| {
        world.change(|tx, realm| erasure::readmit(tx, &realm.key, call.word(0), &call.caller))
    }),
];

fn parse_role(name: &str) -> Role {
    Role::from_name(&name.replace("user-", "people-"), None).unwrap()
}

pub(super) fn with_email(address: String) -> UserPatch {
    UserPatch {
        emails: Some(vec![Email { value: address, primary: true, ..Email::default() }]),
        ..UserPatch::default()
    }
}

pub(super) fn new_user_fields(call: &Call<'_>) -> UserPatch {
    UserPatch {
        user_name: Some(call.word(0).into()),
        birthdate: Some("1990-01-01".into()),
        ..with_email(call.address(0))
    }
}

/// Updates the user whom the first argument names.
pub(super) fn update(world: &mut World, call: &Call<'_>, patch: &UserPatch) -> StepResult {
    let id = call.user(0)?;
    let is_self_service = call.authority.user == Some(id) && !call.authority.is_administrator();
    let provenance = if is_self_service { Provenance::SelfService } else { Provenance::Administrator };
    world.change(|tx, realm| user::update(tx, realm, id, patch, None, provenance, &call.caller))
}

fn import_user(world: &mut World, call: &Call<'_>) -> StepResult {
    let imported = ImportedUser {
        id: UserId::from_random(world.random()),
        fields: new_user_fields(call),
        created_ms: 1,
        end_time_ms: 0,
        last_login_ms: 1,
        aup_signed_ms: 0,
        password: Some(world.new_password()),
        is_password_temporary: false,
        factors: ImportedFactors::default(),
    };
    world.change(|tx, realm| import::create_user(tx, realm, &imported, &call.caller))?;
    let (portal, scopes) =
        (crate::world::PORTAL.parse().unwrap(), woad_identity::tokens::scope::ScopeList::parse("openid").unwrap());
    world.change(|tx, realm| import::create_consent(tx, &realm.key, imported.id, &portal, &scopes, 0, &call.caller))
}

/// A read changes no fact, so this operation checks its own result.
fn read_record(world: &mut World, call: &Call<'_>) -> StepResult {
    let id = call.user(0)?;
    let record = world.query(|view, realm| {
        access::authorize_read(view, &realm.key, &call.caller, Permission::ReadUser(id))?.user(id)
    })?;
    let can_read = call.authority.user == Some(id)
        || call.authority.has(Role::Reader)
        || call.authority.has(Role::UserAdministrator);
    if record.is_some_and(|record| !record.row.birthdate.is_empty()) && !can_read {
        return Err(Violation::new("escalation", format!("the actor read the personal data of {id:?}")).into());
    }
    Ok(())
}
