//! Backup and restore, and the other steps that check the realm as a whole.

use woad_identity::realms::realm::SETTLE_MS;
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
    Operation::new("restore the realm alone", OnlyOperator, 2, restore_realm).with_effect(Effect::Restore),
    Operation::new("move the realm to a new cluster", OnlyOperator, 2, move_realm).with_effect(Effect::Restore),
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

/// Restores the realm into its running cluster, and then backs up that cluster.
fn restore_realm(world: &mut World, call: &Call<'_>) -> StepResult {
    // Whatever expires while the realm is out of service does so in the last state too.
    let last = Facts { now: world.now() + SETTLE_MS, ..call.facts.clone() };
    let listed = world.restore_realm(&*require(world.backup.clone(), "backup")?)?;
    world.backup = Some(world.snapshot());
    if call.checking == Checking::On {
        checks::check_restore(&last, &world.read(Facts::load), &listed)?;
    }
    Ok(())
}

/// Moves the realm, which must change no decision, and then backs up the new cluster.
fn move_realm(world: &mut World, call: &Call<'_>) -> StepResult {
    let before = world.read(Facts::load);
    world.move_realm()?;
    world.backup = Some(world.snapshot());
    if call.checking == Checking::On {
        let after = world.read(Facts::load);
        checks::check_restore(&before, &after, &[])?;
        checks::check_restore(&after, &before, &[])?;
    }
    Ok(())
}
