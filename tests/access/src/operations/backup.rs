//! Backup and restore, and the other steps that check the realm as a whole.

use woad_identity::restore::{self, HeldEndTimes, HeldRoleEnds};

use super::Performer::{Administrator, OnlyOperator};
use super::{Call, Effect, Operation};
use crate::checks;
use crate::model::Facts;
use crate::outcome::{StepResult, require};
use crate::simulation::Checking;
use crate::world::World;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("rehearse a restore", OnlyOperator, 6, |world, call| restore_backup(&mut world.fork(), call)),
    Operation::new("restore the backup", OnlyOperator, 2, restore_backup).with_effect(Effect::Restore),
    Operation::new("<apply|drop> a held end time", Administrator, 2, |world, call| {
        let key = world.latest::<HeldEndTimes>(|_| true)?.key;
        match call.word(0) {
            "apply" => world.change(|tx, _| restore::apply_held_end_time(tx, &key, &call.caller)),
            _ => world.change(|tx, _| restore::drop_held_end_time(tx, &key, &call.caller)),
        }
    }),
    Operation::new("<apply|drop> the held end of a role", Administrator, 2, |world, call| {
        let key = world.latest::<HeldRoleEnds>(|_| true)?.key;
        match call.word(0) {
            "apply" => world.change(|tx, _| restore::apply_held_role_end(tx, &key, &call.caller)),
            _ => world.change(|tx, _| restore::drop_held_role_end(tx, &key, &call.caller)),
        }
    }),
    Operation::new("create a backup", OnlyOperator, 4, |world, _| {
        world.backup = Some(world.snapshot());
        Ok(())
    }),
    Operation::new("copy the realm", OnlyOperator, 0, |world, call| match call.checking {
        Checking::On => Ok(checks::check_copy(world, call.facts)?),
        Checking::Off => Ok(()),
    }),
    Operation::new("check self-service", OnlyOperator, 0, |world, call| match call.checking {
        Checking::On => Ok(checks::check_self_service(world)?),
        Checking::Off => Ok(()),
    }),
];

/// Restores the backup, and then backs up the restored cluster.
fn restore_backup(world: &mut World, call: &Call<'_>) -> StepResult {
    let listed = world.restore(&*require(world.backup.clone(), "backup")?)?;
    world.backup = Some(world.snapshot());
    if call.checking == Checking::On {
        checks::check_restore(call.facts, &world.read(Facts::load), &listed)?;
    }
    Ok(())
}
