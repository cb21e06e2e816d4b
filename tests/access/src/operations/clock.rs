//! The passing of time, and the jobs that act on deadlines.

use woad_enrolment::account_expiry;
use woad_identity::lifecycle::expiry::ExpiryStates;

use super::Operation;
use super::Performer::{Administrator, Clock};
use crate::world::DAY_MS;

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("advance 12 minutes", Clock, 2, |world, _| {
        world.advance_clock(12 * 60_000);
        Ok(())
    }),
    // Every deadline is a whole number of days after it was set, so only this operation passes one.
    Operation::new("advance <1|3|3|31> days", Clock, 7, |world, call| {
        world.write_scheduled_events()?;
        world.advance_clock(call.word(0).parse::<u64>().unwrap() * DAY_MS);
        Ok(())
    }),
    Operation::new("run the jobs", Clock, 10, |world, _| world.run_jobs()),
    Operation::new("approve the pending expiry", Administrator, 1, |world, call| {
        let state = world.latest::<ExpiryStates>(|_| true)?;
        let expiries = [(state.key.1, state.row.stage().unwrap())];
        world.commit(|tx, realm| account_expiry::approve(tx, &realm.key, &expiries, &call.caller)).map(drop)
    }),
];
