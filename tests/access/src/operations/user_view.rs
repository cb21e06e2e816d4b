//! Views of another user's own pages.

use woad_enrolment::deletion_request;
use woad_identity::authentication::session::user_view;
use woad_identity::users::user::{self, Provenance};
use woad_identity::{Caller, UserId};

use super::Performer::{Administrator, UserAdministrator};
use super::users::with_email;
use super::{Call, Operation, settings};
use crate::outcome::{StepResult, Violation, attempt};
use crate::world::{SecretKind, World};

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("allow views as a user for <0|15|15> minutes", Administrator, 1, |world, call| {
        settings::set(world, call, "view_as_user_minutes", call.word(0).parse::<u32>().unwrap())
    }),
    Operation::new("view the pages of <user> for a moment", UserAdministrator, 2, view),
];

/// A view changes no fact, so this operation checks its own result.
fn view(world: &mut World, call: &Call<'_>) -> StepResult {
    let id = call.user(0)?;
    world.change(|tx, realm| user_view::start(tx, &realm.key, id, &call.caller))?;
    if !call.authority.can_control_user(call.facts, id) {
        return Err(Violation::new("escalation", format!("the actor viewed the pages of {id:?}")).into());
    }
    let own = world.validate_session(&call.secret(world, SecretKind::Session)?)?;
    let viewed = world.query(|view, _| user_view::resolve(view, &own))?.unwrap();
    check_read_only(&mut world.fork(), id, &Caller::session(&viewed, None, ""))?;
    world.change(|tx, realm| user_view::stop(tx, &realm.key, &call.caller))
}

fn check_read_only(world: &mut World, id: UserId, viewer: &Caller) -> StepResult {
    let patch = with_email("viewer@example.org".into());
    let before = world.revision();
    attempt(world.change(|tx, realm| user::update(tx, realm, id, &patch, None, Provenance::SelfService, viewer)))?;
    attempt(world.change(|tx, realm| deletion_request::create(tx, realm, id, [0; 10], viewer)))?;
    if world.revision() != before {
        return Err(Violation::new("escalation", format!("a view as {id:?} changed something")).into());
    }
    Ok(())
}
